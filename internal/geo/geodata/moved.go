package geodata

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/sim"
)

// This file moves what has been read onto the plane of other files. The originals stay as they are,
// since the runs of a sweep share them.

// Moved returns the file with its positions converted once more, or f itself if by is nil.
func (f *File) Moved(by *crs.Conversion) *File {
	if by == nil {
		return f
	}
	moved := *f
	moved.Conversion = f.Conversion.Then(by)
	moved.Warnings = replaceWarning(f.Warnings, f.Conversion, moved.Conversion)
	moved.Warnings = slices.DeleteFunc(moved.Warnings, func(p *Problem) bool { return p == f.stretch })
	moved.Features = slices.Clone(f.Features)
	for i := range moved.Features {
		feature := &moved.Features[i]
		feature.Points = movedList(feature.Points, by)
		feature.Lines = movedLists(feature.Lines, by)
		feature.Polygons = slices.Clone(feature.Polygons)
		for k, polygon := range feature.Polygons {
			feature.Polygons[k] = movedLists(polygon, by)
		}
	}
	moved.Bounds = boxOf(moved.positions).bounds()
	moved.checkStretch()
	return &moved
}

func movedLists(lists [][]sim.Vec, by *crs.Conversion) [][]sim.Vec {
	lists = slices.Clone(lists)
	for i, list := range lists {
		lists[i] = movedList(list, by)
	}
	return lists
}

// movedList keeps a position that is beyond the range of the conversion. Such a file is refused as
// too far away, but stored work goes on.
func movedList(list []sim.Vec, by *crs.Conversion) []sim.Vec {
	list = slices.Clone(list)
	for i, p := range list {
		if x, y := by.Forward(p.X, p.Y); math.Abs(x)+math.Abs(y) <= maxMetres {
			list[i].X, list[i].Y = x, y
		}
	}
	return list
}

// Moved is File.Moved for a grid. The cells are shared.
func (g *Grid) Moved(by *crs.Conversion) *Grid {
	if by == nil {
		return g
	}
	moved := *g
	moved.Conversion = g.Conversion.Then(by)
	moved.Warnings = replaceWarning(g.Warnings, g.Conversion, moved.Conversion)
	return &moved
}

// replaceWarning returns a copy of the warnings with that of one conversion in place of another's.
func replaceWarning(warnings []*Problem, before, after *crs.Conversion) []*Problem {
	isOld := func(p *Problem) bool { return p.IsOf(before) }
	return appendFlaw(slices.DeleteFunc(slices.Clone(warnings), isOld), after.Warning)
}

// IsOf reports whether p is the warning of a conversion.
func (p *Problem) IsOf(c *crs.Conversion) bool { return c.Warning != nil && p.Text == c.Warning.Text }
