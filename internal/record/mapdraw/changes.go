package mapdraw

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/worldmap"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

const (
	// framedShare is the share of the greatest difference from which a cropped map shows a link.
	framedShare = 0.2
	// cropMargin is the least margin of a cropped map, in metres.
	cropMargin = 120
	// signSpacing is the least distance between two signs.
	signSpacing = 900

	// The signs are drawn around the origin, in pixels.
	closedSign = `<circle r="9" fill="#c1121f" stroke="#fff" stroke-width="2"/>` +
		`<path d="M-5.5 0h11" stroke="#fff" stroke-width="3.5"/>`
	changedSign = `<path d="M0-9l9 9-9 9-9-9z" fill="#ffd23f" stroke="#222" stroke-width="1.5"/>`
)

// Change is a link that a scenario has closed or altered. Its course is not empty.
type Change struct {
	Course []sim.Vec
	Closed bool
}

// croppedTo returns a sheet around the changes and the larger differences of a comparison. It
// returns s if there are no changes, or if cropping would not enlarge them.
func (s *sheet) croppedTo(c Comparison) *sheet {
	var places []sim.Vec
	for _, change := range c.Changes {
		places = append(places, change.Course...)
	}
	if places == nil {
		return s
	}
	least := framedShare * c.greatest()
	anyClear := slices.ContainsFunc(c.Links, func(d Difference) bool { return d.Clear })
	for _, d := range c.Links {
		if math.Abs(d.Value) >= least && (d.Clear || !anyClear) {
			places = append(places, d.Course...)
		}
	}
	cropped := *s
	if s.globe != nil {
		cropped.Map = worldmap.FitClosely(places, cropMargin/earthRadius)
	} else {
		cropped.Map = worldmap.FitPlane(places, cropMargin)
	}
	if cropped.Radius <= s.Radius {
		return s
	}
	return &cropped
}

// mark draws a dark line along the changed links, with signs on it.
func (s *sheet) mark(changes []Change) (svg string) {
	for _, closed := range []bool{false, true} {
		var strokes []stroke
		for _, c := range changes {
			if c.Closed == closed {
				strokes = s.trace(strokes, s.way(c.Course), 0)
			}
		}
		svg += s.lines(strokes, picture.Ink, 25) + signsAlong(strokes, closed)
	}
	return svg
}

// signsAlong puts signs at the middles of strokes, the longest first. It reorders the strokes.
func signsAlong(strokes []stroke, closed bool) (svg string) {
	sign := changedSign
	if closed {
		sign = closedSign
	}
	slices.SortStableFunc(strokes, func(a, b stroke) int { return cmp.Compare(b.length(), a.length()) })
	var placed []sim.Vec
	for _, k := range strokes {
		at := sim.Vec{X: fp.Unfused((k.x0 + k.x1) / 2), Y: fp.Unfused((k.y0 + k.y1) / 2)}
		isNear := func(p sim.Vec) bool { return fp.Norm(p.X-at.X, p.Y-at.Y) < signSpacing }
		if !slices.ContainsFunc(placed, isNear) {
			placed = append(placed, at)
			svg += fmt.Sprintf(`<g transform="translate(%.0f %.0f) scale(10)">%s</g>`, at.X, at.Y, sign)
		}
	}
	return svg
}

// legendOfChanges returns a second line for the legend, with the signs that the map has.
func legendOfChanges(changes []Change) (svg string) {
	x := 239
	add := func(closed bool, sign, label string) {
		if slices.ContainsFunc(changes, func(c Change) bool { return c.Closed == closed }) {
			svg += fmt.Sprintf(`<g transform="translate(%d 17)">%s</g>`, x, sign) + text(x+15, 22, "", label)
			x += 140
		}
	}
	add(true, closedSign, "closed")
	add(false, changedSign, "changed")
	return svg
}
