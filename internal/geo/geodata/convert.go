package geodata

import (
	"cmp"
	"iter"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/sim"
)

type box struct{ west, south, east, north float64 }

func boxOf(positions iter.Seq[sim.Vec]) box {
	b := box{math.Inf(1), math.Inf(1), math.Inf(-1), math.Inf(-1)}
	for p := range positions {
		b = box{min(b.west, p.X), min(b.south, p.Y), max(b.east, p.X), max(b.north, p.Y)}
	}
	return b
}

func (b box) bounds() sim.Box {
	return sim.Box{Min: sim.Vec{X: b.west, Y: b.south}, Max: sim.Vec{X: b.east, Y: b.north}}
}

func (f *File) positions(yield func(sim.Vec) bool) {
	for i := range f.Features {
		for p := range f.Features[i].positions {
			if !yield(p) {
				return
			}
		}
	}
}

// middle returns the middle of the box around all positions, which may span the 180th meridian.
func (f *File) middle() (x, y float64) {
	b := boxOf(f.positions)
	if f.system.Kind == crs.Degrees && b.east-b.west > 180 {
		pacific := boxOf(func(yield func(sim.Vec) bool) {
			f.positions(func(p sim.Vec) bool { return yield(beside(sim.Vec{X: 180}, p)) })
		})
		if pacific.east-pacific.west < 180 {
			b = pacific
		}
	}
	return (b.west + b.east) / 2, (b.south + b.north) / 2
}

// convert brings the positions from the file's system into the space of the run.
func (f *File) convert() *Problem {
	for i := range f.Features {
		for p := range f.Features[i].positions {
			if text, help := Misplaced(p, false); text != "" {
				return f.Features[i].Problemf(help, "%s", text)
			}
		}
	}
	x, y := f.middle()
	c, flawed := f.system.Into(f.earth, x, y)
	if flawed != nil {
		return &Problem{Text: flawed.Text, Help: flawed.Help}
	}
	f.Conversion = c
	f.Warnings = appendFlaw(f.Warnings, c.Warning)
	if c.IsIdentity() && f.system.HeightUnit == 0 {
		return nil
	}
	heightUnit := cmp.Or(f.system.HeightUnit, 1)
	if math.Abs(heightUnit/crs.Foot-1) < 1e-4 { // The kinds of feet differ by less than a survey errs.
		heightUnit = crs.Foot
	}
	var unsure tally
	for i := range f.Features {
		feature := &f.Features[i]
		if feature.HasAltitude && f.system.Kind == crs.Feet && f.system.HeightUnit == 0 {
			unsure.notef(feature.Line, "if they are feet, specify a vertical coordinate system in the .prj file",
				"%v: its altitudes are read as metres", feature)
		}
		for _, list := range feature.lists() {
			for k, p := range list {
				list[k].X, list[k].Y = c.Forward(p.X, p.Y)
				if math.IsNaN(list[k].X+list[k].Y) || (f.system.Kind == crs.Degrees && math.Abs(p.Y) > 100) {
					return feature.Problemf(
						"is the file's coordinate system correct? For a large part of the world, set space: "+
							"{kind: earth}",
						"the position %s, %s is outside the range of the conversion",
						number(p.X), number(p.Y))
				}
				list[k].Z *= heightUnit
			}
		}
	}
	f.Warnings = unsure.appendTo(f.Warnings)
	return nil
}

// checkStretch warns if a file is too wide for its plane.
func (f *File) checkStretch() {
	if f.earth {
		return
	}
	low, high := f.Bounds.Min, f.Bounds.Max
	c := f.Conversion
	share := max(
		c.Stretch(low.X, low.Y), c.Stretch(low.X, high.Y),
		c.Stretch(high.X, low.Y), c.Stretch(high.X, high.Y),
	)
	if share > crs.MaxStretch {
		f.stretch = problemf(0,
			"crop it to the area of the scenario, or set space: {kind: earth}",
			"in %s, lengths at the edge of the file are off by %.1f %%", c.Plane, 100*share)
		f.Warnings = append(f.Warnings, f.stretch)
	}
}

// Spots returns the points of a feature or, if it has none, the centre of gravity of its largest
// outline. A map may show a place such as a hospital in either way.
func (f *Feature) Spots() []sim.Vec {
	var largest []sim.Vec
	size := 0.0
	for _, p := range f.Polygons {
		if area := twiceArea(p[0]); math.Abs(area) > math.Abs(size) {
			largest, size = p[0], area
		}
	}
	if len(f.Points) > 0 || largest == nil {
		return f.Points
	}
	o := largest[0]
	var x, y float64
	for a, b := range sides(largest) {
		weight := twiceArea([]sim.Vec{o, a, b})
		x += fp.Unfused(weight * (a.X - o.X + b.X - o.X))
		y += fp.Unfused(weight * (a.Y - o.Y + b.Y - o.Y))
	}
	return []sim.Vec{{X: o.X + x/(3*size), Y: o.Y + y/(3*size), Z: o.Z}}
}
