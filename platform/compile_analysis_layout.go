package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// maxLaidOut is about the number of platforms above which the editor gets a sample.
const maxLaidOut = 100_000

// sampled returns how many of an entry's n platforms are made. An analysis makes only the first
// ones, which draw the same positions as in a run.
func (c *compilation) sampled(n int) int {
	if c.analysis == nil {
		return n
	}
	room := max(3*maxLaidOut-c.world.count, 100)
	kept := min(n, maxLaidOut, room)
	c.analysis.Platforms.Total += n - kept
	return kept
}

// layOutShape adds the place, area or route that was just read to the analysis.
func (pr *placeReader) layOutShape(
	section analysis.Section, e scenario.Entry, form sim.FigureShape, rings ...[]sim.Vec,
) {
	handles := pr.handles
	pr.handles = nil
	if pr.analysis == nil {
		return
	}
	listsPositions := section != analysis.Places && e.Value.IsList()
	if listsPositions && len(handles) < len(e.Value.Items()) {
		return // a position has a problem, so the handles would not match the list
	}
	if pr.world.written != nil {
		handles = nil // A handle that is dragged would write the coordinates of the plane.
	}
	shape := analysis.Shape{
		Section:  section,
		Name:     e.Key,
		Included: e.Value.Included(),
		Figures:  []analysis.Drawing{},
		Handles:  append([][2]float64{}, handles...),
	}
	if flat := flatRings(rings); len(flat) > 0 && flat[0] != nil {
		shape.Figures = []analysis.Drawing{
			{Shape: form, Layer: section, Name: e.Key, Points: flat[0], Holes: flat[1:]},
		}
	}
	pr.analysis.Shapes = append(pr.analysis.Shapes, shape)
}

// flatRings returns x and y in turn for each ring.
func flatRings(rings [][]sim.Vec) [][]float64 {
	flat := make([][]float64, len(rings))
	for i, ring := range rings {
		for _, at := range ring {
			flat[i] = append(flat[i], at.X, at.Y)
		}
	}
	return flat
}

// layOutPlatforms adds the platforms at the start to the analysis.
func (c *compiler) layOutPlatforms() {
	platforms := &c.analysis.Platforms
	stride := max(1, (c.world.count+maxLaidOut/2)/maxLaidOut)
	made := map[int]bool{}
	for _, b := range c.roster.batches {
		made[b.index] = true
		platforms.Total += len(b.positions)
		template := slices.Index(c.definitions.list, c.definitions.named(b.template.name))
		for i := 0; i < len(b.positions) && !b.unplaced; i += stride {
			public := b.publicOf(i)
			platforms.Add(analysis.Platform{
				ID:       int(b.first) + i,
				Entry:    b.index,
				Template: template,
				Side:     int(public.Side) - 1,
				Name:     c.world.String(Text(public.Name)),
				At:       b.positions[i],
			})
		}
	}
	// An entry whose template is wrong must stay on the map, to be mended there.
	for i, entry := range c.doc.Section("platforms").Items() {
		node := entry.Get("at")
		if made[i] || !node.Exists() || node.IsText() || c.source.namesFeatures(node) {
			continue
		}
		if at, ok := c.places.position(node); ok {
			platforms.Add(analysis.Platform{Entry: i, Template: -1, Side: -1, At: at})
			platforms.Total++
		}
	}
}
