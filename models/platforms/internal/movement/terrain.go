package movement

import (
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type gridSettings struct {
	File       scenario.Node `doc:"a height grid: a GeoTIFF file, an SRTM tile or an ESRI ASCII grid"`
	Refraction float64       `default:"4/3" above:"0" max:"1000" doc:"on the earth, the effective earth radius factor: 4/3 for radio, 7/6 for light"`
}

// gridTerrain is a platform.Terrain.
type gridTerrain struct {
	heights    platform.Heights
	refraction float64
	// ok is not set after a problem, when other parts may still ask.
	ok bool
}

func GridService() platform.Part {
	return platform.DefineService(platform.About{
		Name: "grid", Role: platform.TerrainRole, Author: builtin.Author, Version: 1,
		Summary: "terrain from a grid of heights",
		Doc: "The ground is interpolated bilinearly between cell centres, and is at sea level outside the grid. Cells without " +
			"data are filled from the ground around them, unless they are the sea. Lines of sight are tested exactly, allowing " +
			"for the curvature of the earth. An end point below the ground is treated as being on the ground.",
		Example: "{is: grid, file: hills.asc}",
	}, installGrid)
}

func installGrid(slot *platform.Slot, set *gridSettings) {
	t := &gridTerrain{refraction: set.Refraction}
	if set.File.Exists() {
		t.heights, t.ok = slot.World().ReadHeights(set.File)
	}
	switch kind := slot.World().Space().Spec().Kind; {
	case kind == sim.Torus:
		slot.Errorf("use a plane or the earth", "a grid does not wrap around a torus")
	case kind != sim.Earth && slot.Setting("refraction").Exists():
		slot.Setting("refraction").Warn(warning.UnusedInput,
			"remove it", "not used, because a plane has no curvature")
	}
	slot.Provide(t)
	type place struct {
		At sim.Vec `param:"at"`
	}
	type line struct {
		From sim.Vec `param:"start"`
		To   sim.Vec `param:"end"`
	}
	platform.Function(slot, "height", "m", "the altitude of the ground at a position",
		func(_ *platform.Platform, a place) float64 { return t.Height(a.At) })
	platform.Function(slot, "clear", "", "whether the line between two positions is clear of the ground",
		func(_ *platform.Platform, a line) bool { return t.Clear(a.From, a.To) })
}

func (t *gridTerrain) Height(at sim.Vec) float64 {
	if !t.ok {
		return 0
	}
	return t.heights.At(at)
}

func (t *gridTerrain) Clear(from, to sim.Vec) bool {
	from.Z, to.Z = max(from.Z, t.Height(from)), max(to.Z, t.Height(to))
	return !t.ok || t.heights.Visible(from, to, t.refraction)
}
