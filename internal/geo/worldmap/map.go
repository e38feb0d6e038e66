// Package worldmap fits an equal-area map to places anywhere on earth, or a plain one to places on
// a plane, and draws on it in SVG.
//
// A place has its longitude in X and its latitude in Y. The picture is measured in tenths of a
// pixel, so that whole numbers are precise enough, and its y points down.
package worldmap

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// Width is the width of every map.
const Width = 10 * picture.Width

const degree = math.Pi / 180

// roundTheWorld is the span of longitudes beyond which no edge is better than the usual one.
const roundTheWorld = 330

// Map is a projection, and the part of it that is shown.
type Map struct {
	Height int
	// Radius is the earth's radius in the units of the picture.
	Radius float64

	// global selects Equal Earth instead of the azimuthal projection.
	global bool
	// flat is set for a plane, whose unit takes the place of the earth's radius.
	flat   bool
	centre sim.Vec
	// sin and cos are those of the centre's latitude.
	sin, cos float64
	// left and top are subtracted from projected coordinates.
	left, top float64
	// reach is the projected distance of the furthest corner from the centre, in earth radii.
	reach float64
}

// Fit returns a map that shows the places, of which there must be some, with a margin.
func Fit(places []sim.Vec) *Map {
	const leastMargin = 0.01 // about 60 km
	return FitClosely(places, leastMargin)
}

// FitPlane is like FitClosely for places on a plane. The margin is in their unit.
func FitPlane(places []sim.Vec, leastMargin float64) *Map {
	return (&Map{flat: true}).frame(places, leastMargin)
}

// FitClosely is like Fit with a margin of at least so many earth radii.
func FitClosely(places []sim.Vec, leastMargin float64) *Map {
	// The azimuthal projection ends at 2, and flattens shapes badly before that.
	const maxReach = 1.7
	lon, span := Longitudes(places)
	south, north := 90.0, -90.0
	for _, p := range places {
		south, north = min(south, p.Y), max(north, p.Y)
	}
	if span > roundTheWorld {
		lon = 0
	}
	m := around(sim.Vec{X: lon, Y: (south + north) / 2}, places, leastMargin)
	if span > 180 {
		if polar := around(sim.Vec{X: lon, Y: math.Copysign(90, south+north)}, places, leastMargin); polar.reach < m.reach {
			m = polar
		}
	}
	if m.reach > maxReach {
		m = &Map{global: true, centre: sim.Vec{X: lon}}
		m.show(0, 0, 2.75, 1.36)
	}
	return m
}

// Longitudes returns the middle and the length of the shortest arc of longitudes with all places.
func Longitudes(places []sim.Vec) (middle, span float64) {
	lons := make([]float64, len(places))
	for i, p := range places {
		lons[i] = math.Remainder(p.X, 360)
	}
	slices.Sort(lons)
	west, span := lons[0], lons[len(lons)-1]-lons[0]
	for i, lon := range lons[1:] {
		if other := lons[i] + 360 - lon; other < span {
			west, span = lon, other
		}
	}
	return math.Remainder(west+fp.Unfused(span/2), 360), span
}

// Bounds returns the smallest box around the places, with a margin in degrees. Across the
// antimeridian, its Min.X exceeds its Max.X.
func Bounds(places []sim.Vec, margin float64) sim.Box {
	b := sim.Box{Min: sim.Vec{X: -180, Y: 90}, Max: sim.Vec{X: 180, Y: -90}}
	for _, p := range places {
		b.Min.Y = min(b.Min.Y, max(p.Y-margin, -90))
		b.Max.Y = max(b.Max.Y, min(p.Y+margin, 90))
	}
	if middle, span := Longitudes(places); span <= roundTheWorld {
		reach := fp.Unfused(span/2) + margin
		b.Min.X, b.Max.X = math.Remainder(middle-reach, 360), math.Remainder(middle+reach, 360)
	}
	return b
}

// around returns an azimuthal map with the given centre that shows the places.
func around(centre sim.Vec, places []sim.Vec, leastMargin float64) *Map {
	m := &Map{centre: centre}
	m.sin, m.cos = fp.Sincos(centre.Y * degree)
	return m.frame(places, leastMargin)
}

// frame selects the part of a new map that has the places.
func (m *Map) frame(places []sim.Vec, leastMargin float64) *Map {
	const margin = 0.07 // of the extent
	m.Radius = 1
	left, top := m.Project(places[0])
	right, bottom := left, top
	for _, p := range places {
		x, y := m.Project(p)
		left = min(left, x)
		right = max(right, x)
		top = min(top, y)
		bottom = max(bottom, y)
	}
	edge := max(margin*max(right-left, bottom-top), leastMargin)
	across, down := fp.Unfused((right-left)/2)+edge, fp.Unfused((bottom-top)/2)+edge
	// Places along a line would give a strip, or a picture that is taller than a screen.
	m.show(fp.Unfused((left+right)/2), fp.Unfused((top+bottom)/2), max(across, down/0.8), max(down, across*0.4))
	return m
}

// show selects a rectangle by its middle and half its sides, in earth radii.
func (m *Map) show(x, y, across, down float64) {
	m.Radius = Width / 2 / across
	m.left = (x - across) * m.Radius
	m.top = (y - down) * m.Radius
	m.Height = int(2 * down * m.Radius)
	m.reach = fp.Norm(math.Abs(x)+across, math.Abs(y)+down)
}

// Widen shows more to the left and the right, if the map's height exceeds a share of its width. It
// leaves a map without a scale alone, whose sides would be distorted.
func (m *Map) Widen(share float64) {
	if float64(m.Height) <= fp.Unfused(share*Width) || !m.HasScale() {
		return
	}
	down := float64(m.Height) / 2 / m.Radius
	m.show((m.left+Width/2)/m.Radius, m.top/m.Radius+down, down/share, down)
}

// HasScale reports whether lengths are within a tenth of true everywhere on the map.
func (m *Map) HasScale() bool { return m.flat || m.reach < 0.8 }

// Shows reports whether a place is on the map.
func (m *Map) Shows(p sim.Vec) bool {
	x, y := m.Project(p)
	return x >= 0 && y >= 0 && x <= Width && y <= float64(m.Height)
}

// Project returns where a place is in the picture.
func (m *Map) Project(p sim.Vec) (x, y float64) {
	if !m.flat {
		p.X = m.centre.X + math.Remainder(p.X-m.centre.X, 360)
	}
	at := m.project(p)
	return at.X, at.Y
}

// project is like Project, but puts a longitude beyond the edge of a global map on that edge.
func (m *Map) project(p sim.Vec) sim.Vec {
	x, y := p.X, p.Y
	east := p.X - m.centre.X
	if m.global {
		x, y = equalEarth(max(-180, min(east, 180))*degree, p.Y*degree)
	} else if !m.flat {
		x, y = m.azimuthal(east*degree, p.Y*degree)
	}
	return sim.Vec{X: fp.Unfused(x*m.Radius) - m.left, Y: fp.Unfused(-y*m.Radius) - m.top}
}

// azimuthal is Lambert's azimuthal equal-area projection (J. Snyder, "Map Projections: A Working
// Manual", 1987, p. 182), by bearing and distance so that it is defined at the antipode too.
func (m *Map) azimuthal(lon, lat float64) (x, y float64) {
	sin, cos := fp.Sincos(lat)
	sinLon, cosLon := fp.Sincos(lon)
	x, y = cos*sinLon, fp.Unfused(m.cos*sin)-fp.Unfused(m.sin*cos*cosLon)
	aside := fp.Norm(x, y)
	chord := fp.Norm(aside, 1-fp.Unfused(m.sin*sin)-fp.Unfused(m.cos*cos*cosLon))
	if aside == 0 {
		return chord, 0
	}
	return x * chord / aside, y * chord / aside
}

// equalEarth is from B. Šavrič, T. Patterson, B. Jenny, "The Equal Earth map projection", 2019.
func equalEarth(lon, lat float64) (x, y float64) {
	k := math.Sqrt(3) / 2
	theta := fp.Asin(k * fp.Sin(lat))
	power := 1.0
	slope := 0.0
	for i, a := range [...]float64{1.340264, -0.081106, 0, 0.000893, 0.003796} {
		y += fp.Unfused(a * power * theta)
		slope += fp.Unfused(float64(2*i+1) * a * power)
		power *= theta * theta
	}
	return lon * fp.Cos(theta) / (k * slope), y
}
