package worldmap

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

const (
	// longestStep and shortestStep bound the straight pieces of a path.
	longestStep, shortestStep = 300, 15
	// surround is how far a path goes beyond the picture. No step from there reaches into it.
	surround = longestStep + 20
)

// Line returns the data of an SVG path through places, or "" if it is not on the map. From each
// place to the next it takes the shorter way in longitude.
func (m *Map) Line(places []sim.Vec) string {
	var b strings.Builder
	for _, line := range m.copies(m.unwrap(places)) {
		beyond := func(i int) bool { return m.global && math.Abs(line[i].X-m.centre.X) > 180 }
		start := 0
		for i := 1; i <= len(line); i++ {
			if i == len(line) || (beyond(i-1) && beyond(i)) {
				b.WriteString(m.path(line[start:i], ""))
				start = i
			}
		}
	}
	return b.String()
}

// Area is like Line for the area within a ring of places, to be filled by the rule evenodd. A ring
// that goes round the earth encloses the nearer pole.
func (m *Map) Area(places []sim.Vec) string {
	ring := m.unwrap(slices.Concat(places, places[:1]))
	if m.flat {
		return m.path(ring, "z")
	}
	flat := closeAtPole(ring)
	if m.global {
		var b strings.Builder
		for _, ring := range m.copies(flat) {
			b.WriteString(m.path(ring, "z"))
		}
		return b.String()
	}
	path := m.path(ring, "z")
	if encloses(flat, sim.Vec{X: m.centre.X + 180, Y: max(-89.999, min(-m.centre.Y, 89.999))}) {
		// The antipode is the rim of the projection, so this ring is inside out.
		path += fmt.Sprintf("M%d %[1]dl%d 0 0 %d-%[2]d 0z", -surround, Width+2*surround, m.Height+2*surround)
	}
	return path
}

// unwrap lets longitudes go beyond 180 rather than jump.
func (m *Map) unwrap(places []sim.Vec) []sim.Vec {
	places = slices.Clone(places)
	for i := 1; i < len(places) && !m.flat; i++ {
		places[i].X -= fp.Unfused(360 * math.Round((places[i].X-places[i-1].X)/360))
	}
	return places
}

// closeAtPole makes an unwrapped ring a polygon in the plane of longitude and latitude.
func closeAtPole(ring []sim.Vec) []sim.Vec {
	first := ring[0]
	last := ring[len(ring)-1]
	north := 0.0
	if math.Abs(last.X-first.X) < 180 {
		return ring
	}
	for _, p := range ring {
		north += p.Y
	}
	pole := math.Copysign(90, north)
	return slices.Concat(ring, []sim.Vec{{X: last.X, Y: pole}, {X: first.X, Y: pole}, first})
}

// encloses reports whether a polygon from closeAtPole holds a place.
func encloses(polygon []sim.Vec, p sim.Vec) (inside bool) {
	for lon := p.X - 720; lon < 720; lon += 360 {
		for i, b := range polygon[1:] {
			if a := polygon[i]; (a.X > lon) != (b.X > lon) && p.Y < a.Y+(lon-a.X)*(b.Y-a.Y)/(b.X-a.X) {
				inside = !inside
			}
		}
	}
	return inside
}

// copies returns a line once for each side of a global map on which a part of it is.
func (m *Map) copies(line []sim.Vec) (all [][]sim.Vec) {
	if !m.global {
		return [][]sim.Vec{line}
	}
	for shift := -720.0; shift <= 720; shift += 360 {
		if slices.ContainsFunc(line, func(p sim.Vec) bool { return math.Abs(p.X+shift-m.centre.X) <= 180 }) {
			shifted := slices.Clone(line)
			for i := range shifted {
				shifted[i].X += shift
			}
			all = append(all, shifted)
		}
	}
	return all
}

// path writes a projected line in relative steps, followed by end.
func (m *Map) path(line []sim.Vec, end string) string {
	pen := pen{m: m, at: m.project(line[0])}
	pen.mark(0)
	for i, p := range line[1:] {
		pen.follow(line[i], p, 24)
	}
	pen.mark(1)
	low, high := pen.marks[0], pen.marks[0]
	for _, p := range pen.marks {
		low = point{min(low.x, p.x), min(low.y, p.y)}
		high = point{max(high.x, p.x), max(high.y, p.y)}
	}
	if low == high || high.x < 0 || high.y < 0 || low.x > Width || low.y > m.Height {
		return ""
	}
	b := fmt.Appendf(nil, "M%d %dl", pen.marks[0].x, pen.marks[0].y)
	for i, p := range pen.marks[1:] {
		b = fmt.Appendf(b, "% d% d", p.x-pen.marks[i].x, p.y-pen.marks[i].y)
	}
	return string(b) + end
}

type point struct{ x, y int }

// pen collects the corners of a path.
type pen struct {
	m     *Map
	at    sim.Vec
	marks []point
}

// follow moves from place a to place b. It halves long steps, which the projection may bend.
func (p *pen) follow(a, b sim.Vec, halvings int) {
	to := p.m.project(b)
	// Far from the picture, a step need only be too short to reach it.
	away := max(-to.X, -to.Y, to.X-Width, to.Y-float64(p.m.Height))
	if halvings > 0 && fp.Norm(to.X-p.at.X, to.Y-p.at.Y) > max(longestStep, away/2) {
		middle := sim.Vec{X: (a.X + b.X) / 2, Y: (a.Y + b.Y) / 2}
		p.follow(a, middle, halvings-1)
		p.follow(middle, b, halvings-1)
		return
	}
	p.at = to
	p.mark(shortestStep)
}

// mark adds a corner if the pen has moved at least so far. What lies outside the surround is moved
// onto its edge, where it takes few corners and encloses the same part of the picture.
func (p *pen) mark(least int) {
	clamp := func(v float64, size int) int { return int(math.Round(max(-surround, min(v, float64(size+surround))))) }
	c := point{clamp(p.at.X, Width), clamp(p.at.Y, p.m.Height)}
	n := len(p.marks)
	if n > 0 {
		a, b := p.marks[max(n-2, 0)], p.marks[n-1]
		if max(c.x-b.x, b.x-c.x, c.y-b.y, b.y-c.y) < least {
			return
		}
		along := func(a, b, c, size int) bool { return a == b && b == c && (c < 0 || c > size) }
		if n > 1 && (along(a.x, b.x, c.x, Width) || along(a.y, b.y, c.y, p.m.Height)) {
			n--
		}
	}
	p.marks = append(p.marks[:n], c)
}
