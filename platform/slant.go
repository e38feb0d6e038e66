package platform

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// This file measures along the straight line between two positions. The earth is a sphere.

func (w *World) readRanges() {
	if node := w.doc.Section("ranges"); node.Exists() && !w.earth {
		node.Warnf("remove it", "not used: only on the earth can ranges be over the ground")
	} else if node.Exists() {
		w.slant = w.choice(node, []string{"ground", "slant"}) == "slant"
	}
}

// Slant reports whether the scenario is on the earth and has "ranges: slant".
func (w *World) Slant() bool { return w.slant }

// Range returns the distance between two positions as sensors and radios count it, in metres.
func (w *World) Range(from, to sim.Vec) float64 {
	if w.slant {
		return fp.Norm(w.levelAndUp(from, to))
	}
	return w.space.Distance(from, to)
}

// Sight returns the length of the straight line from one position to another, and its elevation in
// degrees above the level of the first.
func (w *World) Sight(from, to sim.Vec) (slant, elevation float64) {
	level, up := w.levelAndUp(from, to)
	return fp.Norm(level, up), fp.Atan2(up, level) / degree
}

// levelAndUp splits the straight line between two positions along the vertical of the first.
func (w *World) levelAndUp(from, to sim.Vec) (level, up float64) {
	distance := w.space.Distance(from, to)
	if !w.earth {
		v := w.space.Toward(from, to, 1, 0).Vel
		return distance * fp.Norm(v.X, v.Y), distance * v.Z
	}
	sin, cos := fp.Sincos(distance / spatial.EarthRadius / 2)
	chord := 2 * (spatial.EarthRadius + to.Z) * sin
	return chord * cos, to.Z - from.Z - fp.Unfused(chord*sin)
}

// rangeRate returns how fast the straight line from the platform to a contact grows, in m/s.
func (p *Platform) rangeRate(c *Contact) float64 {
	w, own := p.world, p.Position()
	return -w.approach(own, c.Position, w.space.Velocity(p.core.Motion, p.Now())) -
		w.approach(c.Position, own, w.space.Velocity(c.Motion, c.Time))
}

// approach returns the part of a velocity at one position that points to another.
func (w *World) approach(from, to, v sim.Vec) float64 {
	course, speed := v.X, v.Y*(1+from.Z/spatial.EarthRadius) // that of a motion is over the ground
	if !w.earth {
		course, speed = compass(v.X, v.Y), fp.Norm(v.X, v.Y)
	}
	level, up := w.levelAndUp(from, to)
	if level == 0 && up == 0 {
		return 0
	}
	ahead := speed * fp.Cos((course-w.Bearing(from, to))*degree)
	return (fp.Unfused(ahead*level) + fp.Unfused(v.Z*up)) / fp.Norm(level, up)
}

// aspect returns the angle between a contact's course and its direction to the platform.
func (p *Platform) aspect(c *Contact) float64 {
	return math.Abs(math.Remainder(p.world.Bearing(c.Position, p.Position())-p.world.Course(c.Motion, c.Time), 360))
}
