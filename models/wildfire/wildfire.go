// Package wildfire is a fire that spreads from tree to tree with wind and slope, as a stencil on a
// field.
package wildfire

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/geo/voids"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/sim"
)

// Params are the parameters of the model.
type Params struct {
	Terrain    sim.File `default:"" geo:"field" doc:"elevations as a GeoTIFF, an SRTM tile or an ESRI ASCII grid; flat by default"`
	Side       int      `default:"300" min:"2" max:"16384" unless:"terrain" doc:"cells along each side of flat ground"`
	Density    float64  `default:"0.62" min:"0" max:"1" doc:"probability that a cell has a tree"`
	Neighbours int      `default:"4" min:"4" max:"8" fork:"yes" doc:"number of neighbouring cells that a fire can spread to: 4 or 8"`
	Spread     float64  `default:"1" min:"0" max:"1" fork:"yes" doc:"probability that a burning tree ignites a neighbour, without wind or slope"`
	Wind       float64  `default:"0 m/s" unit:"m/s" min:"0 m/s" max:"100 m/s" fork:"yes" doc:"speed of the wind"`
	WindFrom   float64  `param:"wind_from" default:"270 deg" unit:"deg" min:"0 deg" max:"360 deg" needs:"wind" fork:"yes" doc:"where the wind comes from, clockwise from north"`
	Ignition   string   `default:"west" enum:"west,centre" doc:"what burns at the start: the trees on the western edge, or the cell in the centre"`
}

// The values of a cell.
const (
	bare = iota
	tree
	burning
	burnt
)

// The coefficients of Alexandridis et al.: of the wind's speed, of its speed against the fire, both
// in s/m, and of the slope, in 1/deg.
const (
	windBoost    = 0.045
	windSteering = 0.131
	slopeBoost   = 0.078
)

// Model returns the model.
func Model() sim.Model {
	return sim.Define(sim.Model{
		Name:    "wildfire",
		Summary: "a fire that spreads from tree to tree, faster with the wind and uphill",
		Doc: "In each step of one minute, every burning tree may ignite its neighbours, and then burns out. " +
			"Wind and slope multiply the probability. The run ends when nothing burns.",
		Source: "A. Alexandridis, D. Vakalis, C. Siettos, G. Bafas, A cellular automata model for forest fire spread prediction, " +
			"Applied Mathematics and Computation 204, 2008.",
		Check:   "On flat ground without wind, the fire crosses half of all large squares at the threshold of site percolation, a density of 0.5927.",
		Titles:  resultTitles(),
		Version: 1,

		Corrections: compat.Counted("wildfire"),
	}, setup)
}

// source is a neighbour from which fire may come.
type source struct {
	dx, dy int
	// odds is the probability that it lights the cell on flat ground; it may exceed 1.
	odds float64
}

// lookout is the state of the one entity, which counts the trees that burn.
type lookout struct{ Burning int64 }

type fire struct {
	sources []source
	// terrain is nil on flat ground.
	terrain *sim.Raster
	forest  *sim.CellField
	lit     *sim.Total
}

// readTerrain fills the voids inside a terrain. Beyond a void at the rim there may be sea, or land
// that was not surveyed, and the fire must not burn either.
func readTerrain(b *sim.Builder, file sim.File) (*sim.Raster, error) {
	terrain, err := sim.ReadRasterWithHoles(file, math.NaN())
	if err != nil {
		return nil, err
	}
	filled := voids.Fill(terrain.Values, terrain.Width)
	if filled != (voids.Report{}) {
		b.Uses(feature.Voids)
	}
	if atRim := filled.Sea + filled.Beyond; atRim > 0 {
		b.Warn(warning.Refused, "params.terrain", "%s: there is no data at the rim (%s); crop the terrain, or fill it, "+
			"for example with (GDAL 3.11): gdal raster fill-nodata FILE filled.tif", file.Name, wording.Counted(atRim, "cell"))
	} else if filled.Enclosed > 0 {
		b.Warn(warning.DoubtfulGeography, "params.terrain",
			"%s: voids without data are filled from the ground around them (%s)", file.Name, wording.Counted(filled.Enclosed, "cell"))
	}
	return terrain, nil
}

func setup(b *sim.Builder, p *Params) (err error) {
	if p.Neighbours != 4 && p.Neighbours != 8 {
		return sim.BadParam("params.neighbours", "%d: use 4 or 8", p.Neighbours)
	}
	f, cells := &fire{sources: sources(p)}, sim.Lattice{Width: p.Side, Height: p.Side, Size: 10}
	if p.Terrain.Name != "" {
		if f.terrain, err = readTerrain(b, p.Terrain); err != nil {
			return sim.BadParam("params.terrain", "%v", err)
		}
		cells = f.terrain.Lattice
		low, high := cells.Centre(sim.Cell{}), cells.Centre(sim.Cell{X: cells.Width - 1, Y: cells.Height - 1})
		b.DrawTerrain(sim.Terrain{
			Bounds:  sim.Box{Min: low, Max: high},
			Columns: cells.Width,
			Rows:    cells.Height,
			Height:  f.terrain.AtPosition,
		})
		b.Uses(feature.Heights)
	}
	b.AllowSpeculation()
	b.SetSteps(sim.Minute, sim.AllAtOnce)
	b.SetStopEvery(10 * sim.Minute)
	b.SetEnd(sim.Time(7 * sim.Day))
	f.forest = sim.DefineField(b, "forest", "0 for bare ground, 1 for a tree, 2 while it burns and 3 afterwards", cells)
	sim.DrawField(f.forest,
		sim.Category{Value: tree, Name: "tree", Colour: "green"},
		sim.Category{Value: burning, Name: "burning", Colour: "red"},
		sim.Category{Value: burnt, Name: "burnt", Colour: "grey"})
	f.lit = sim.DefineStepTotal(b, "lit", "1", "trees that catch fire")
	r := b.Stream("trees")
	f.forest.Fill(func(c sim.Cell) float64 {
		switch hasTree := r.Bernoulli(p.Density); {
		case p.Ignition == "west" && c.X == 0 && hasTree, p.Ignition == "centre" && c == sim.Cell{X: cells.Width / 2, Y: cells.Height / 2}:
			return burning
		case hasTree:
			return tree
		}
		return bare
	})
	f.forest.Stencil(sim.DefinePhase(b, "spread"), 1, f.next)
	lookouts := sim.DefineKind[lookout](b, "lookout", "ends the run when the fire is out")
	sim.Draw(lookouts, sim.Style[lookout]{Internal: true})
	sim.OnPhase(lookouts, sim.DefinePhase(b, "watch"), func(c *sim.Context, s *lookout) {
		if s.Burning = f.lit.Read(c).Count; s.Burning == 0 {
			c.Stop()
		}
	})
	sim.Add(lookouts, cells.Centre(sim.Cell{}), lookout{})
	b.Results(f.results)
	b.Pictures(f.pictures)
	return nil
}

func sources(p *Params) (list []source) {
	shape := sim.VonNeumann(1)
	if p.Neighbours == 8 {
		shape = sim.Moore(1)
	}
	east, north := sim.Sincos(p.WindFrom * math.Pi / 180)
	for c := range (sim.Lattice{Width: 3, Height: 3}).Around(sim.Cell{X: 1, Y: 1}, shape) {
		s := source{dx: c.X - 1, dy: c.Y - 1}
		// The cosine of the angle between the way of the fire and that of the wind.
		along := (fp.Unfused(float64(s.dx)*east) + fp.Unfused(float64(s.dy)*north)) / s.distance()
		s.odds = p.Spread * sim.Exp(p.Wind*(windBoost+fp.Unfused(windSteering*(along-1))))
		list = append(list, s)
	}
	return list
}

// distance is in cells.
func (s source) distance() float64 { return math.Sqrt(float64(s.dx*s.dx + s.dy*s.dy)) }

func (f *fire) next(c *sim.Context, w *sim.Window) float64 {
	switch now := w.At(0, 0); now {
	case burning:
		return burnt
	case bare, burnt:
		return now
	}
	for _, s := range f.sources {
		if w.At(s.dx, s.dy) == burning && c.Rand().Bernoulli(s.odds*f.slopeFactor(w.Cell, s)) {
			f.lit.Add(c, 1)
			return burning
		}
	}
	return tree
}

func (f *fire) slopeFactor(to sim.Cell, s source) float64 {
	if f.terrain == nil {
		return 1
	}
	rise := f.terrain.At(to) - f.terrain.At(sim.Cell{X: to.X + s.dx, Y: to.Y + s.dy})
	return sim.Exp(slopeBoost * 180 / math.Pi * sim.Atan2(rise, s.distance()*f.terrain.Size))
}

func (f *fire) results(end *sim.Final) (map[string]any, error) {
	end.WholeRun("burnt", "burnt_share", "crossed")
	forest := f.forest.Of(end)
	trees := 0
	lost := 0
	crossed := 0
	for i, v := range forest.Values {
		if v != bare {
			trees++
		}
		if v >= burning {
			lost++
			if i%forest.Width == forest.Width-1 {
				crossed = 1
			}
		}
	}
	var share any // no value without trees
	if trees > 0 {
		share = float64(lost) / float64(trees)
	}
	return map[string]any{"trees": trees, "burnt": lost, "burnt_share": share, "crossed": crossed}, nil
}
