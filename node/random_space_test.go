package node_test

import (
	"math"

	"github.com/simnode/simnode/sim"
)

func (a agent) doInSpace(what action) {
	c, r, l := a.c, a.r, a.Limits
	switch what {
	case glide:
		a.publish(a.motion(c.Position()))
	case travel:
		a.publish(a.space.Toward(c.Position(), a.place(r), 0.999*a.speed(), c.Now()))
	case hop:
		a.hop()
	case creep:
		// Use up the rounding tolerance repeatedly.
		for range r.IntN(40) {
			at := a.shift(c.Position(), 0.9*tolerance(a.Space, l))
			if a.publish(sim.At(at)); r.Bernoulli(0.02) {
				a.spawn(a.shift(at, 0.9*tolerance(a.Space, l)))
			}
		}
	case hide:
		c.Hide()
	case lookNear:
		radius := a.someRadius()
		kinds := a.heed(radius, a.someKinds())
		a.sum(radius, kinds)
		if a.Seed%4 == 2 {
			a.lookByShortcuts(radius, kinds)
		}
		if a.Seed%4 == 3 {
			a.lookWhere(radius, kinds)
		}
		near := c.Near(radius, kinds)
		if a.Seed%2 == 1 { // a later query must leave the first list alone
			_ = append(c.Nearest(3, a.heed(a.sight, sim.AnyKind)), sim.Seen{})
		}
		a.see(near)
	case lookNearest:
		a.see(c.Nearest(int(r.IntN(6))-1, a.heed(a.sight, a.someKinds())))
	case lookWithin:
		at, half := c.Position(), a.sight*oneOf(r, 0.3, 0.5, 1, 3)
		if a.Space.Kind == sim.Earth {
			half /= metresPerDegree
		}
		box := sim.Box{Min: sim.Vec{X: at.X - half, Y: at.Y - half, Z: at.Z - half}, Max: sim.Vec{X: at.X + half, Y: at.Y + half, Z: at.Z + half}}
		a.see(c.Within(oneOf(r, box, box, box, a.space.Everywhere()), a.heed(a.sight, a.someKinds())))
	}
}

func (a agent) someKinds() sim.KindSet {
	first, second := oneOf(a.r, a.sets...), oneOf(a.r, a.sets...)
	return oneOf(a.r, sim.AnyKind, sim.AnyKind, first|second)
}

func (a agent) sum(radius float64, kinds sim.KindSet) {
	if a.PublicTypes == 1 || a.Hash%2 == 0 {
		return
	}
	all, inner := a.riches.Near(a.c, radius, radius/2, kinds)
	for _, s := range []sim.Summed[wealth]{all, inner} {
		a.foldFloats(float64(s.Count), s.Offset.X, s.Offset.Y, s.Offset.Z, s.Distance)
		a.foldFloats(s.Public.Coins[:]...)
	}
}

func (a agent) see(list []sim.Seen) {
	for i := range list {
		o := &list[i]
		m := a.mood.Of(o)
		a.fold(uint64(o.ID) ^ a.kindName(o.Kind)<<32 ^ uint64(o.Motion.Start) ^ uint64(o.Motion.Stop) ^ uint64(m.Level))
		a.foldFloats(o.Distance, o.Position.X, o.Position.Y, o.Position.Z, o.Motion.From.X, o.Motion.Vel.Y, m.Age)
		if a.PublicTypes > 1 {
			a.foldFloats(a.wealth.Of(o).Coins[3], a.wealth.Of(o).Coins[0])
		}
		if a.PublicTypes > 2 {
			a.fold(uint64(a.size.Of(o)))
		}
	}
	if n := len(list); n > 0 {
		last := &list[n-1]
		a.learn(last.ID)
		a.sample.Observe(a.c, last.Distance)
		a.sightings.Write(a.c, sighting{last.ID, last.Distance, [5]byte{'a' + byte(n)}, "größe"[n%2*4:]})
	}
}

func (a agent) publish(m sim.Motion) {
	if a.isWalker {
		return
	}
	switch a.r.IntN(int64(a.PublicTypes) + 1) {
	case 0:
		a.c.Publish(m)
	case 1:
		a.mood.Publish(a.c, m, mood{a.Kin, a.c.Now().Seconds()})
	case 2:
		a.wealth.Publish(a.c, m, wealth{[4]float64{math.Float64frombits(a.Hash), float64(int64(a.Hash)), 3: 1}})
	case 3:
		a.size.Publish(a.c, m, uint16(a.Hash))
	}
	a.Published, a.Anchor, a.At = true, a.c.Position(), a.c.Now()
}

// speed is the declared one, or some speed if there is no limit.
func (a agent) speed() float64 {
	if a.Limits.Speed == 0 {
		return max(a.Limits.Range, 1)
	}
	return a.Limits.Speed
}

func (a agent) velocity(speed float64) sim.Vec {
	heading := a.habits.Heading
	if math.IsNaN(heading) {
		heading = oneOf(a.r, 0, math.Pi, a.r.Uniform(0, 2*math.Pi))
	}
	switch {
	case a.Space.Kind == sim.Earth:
		return sim.Vec{X: 90 - heading*180/math.Pi, Y: speed, Z: oneOf(a.r, 0, 1.0)}
	case a.Space.Dims == 3 && a.r.Bernoulli(0.2):
		return sim.Vec{X: speed * math.Cos(heading), Z: speed * math.Sin(heading)}
	}
	return sim.Vec{X: speed * math.Cos(heading), Y: speed * math.Sin(heading)}
}

// motion returns a motion that starts now at from: usually at full speed, and sometimes at rest.
func (a agent) motion(from sim.Vec) sim.Motion {
	now := a.c.Now()
	if a.Rush {
		return sim.Motion{Start: now, Stop: sim.Never, From: from, Vel: a.velocity(a.speed())}
	}
	return sim.Motion{
		Start: now, From: from, Vel: a.velocity(a.speed() * oneOf(a.r, 1, 1, a.r.Float64(), 0)),
		Stop: oneOf(a.r, sim.Never, sim.Never, sim.Never, sim.Never, now.Add(a.r.ExpDuration(2*a.Step)), now, 0),
	}
}

// shift returns a position at the given distance from another.
func (a agent) shift(from sim.Vec, metres float64) sim.Vec {
	return a.space.Position(sim.Motion{Stop: sim.Never, From: from, Vel: a.velocity(metres)}, sim.Time(sim.Second))
}

// reach returns where the entity last published, and how far from there it may be by now.
func (a agent) reach() (sim.Vec, float64) {
	if !a.Published {
		return a.c.Position(), 0
	}
	passed := a.c.Now().Sub(a.At)
	if a.Layers.maySkip() {
		passed += a.c.SinceLastStep()
	}
	return a.Anchor, a.Limits.Speed * passed.Seconds()
}

// hop jumps: mostly as far as is allowed, and sometimes by a motion that started in the past.
func (a agent) hop() {
	from, metres := a.reach()
	switch {
	case a.Limits.Speed == 0:
		a.publish(sim.At(a.place(a.r)))
	case a.Rush && a.Limits.Hop > 0: // no farther than declared
		if metres = min(metres, a.Limits.Hop); a.c.Position() == from {
			a.publish(sim.At(a.shift(from, metres)))
		}
	case a.Published && a.r.Bernoulli(0.15):
		a.publish(sim.Motion{Start: a.At, Stop: sim.Never, From: from, Vel: a.velocity(a.speed())})
	default:
		to := from
		if metres > 0 {
			to = a.shift(from, metres*oneOf(a.r, 1, 1, a.r.Float64()))
		}
		a.publish(oneOf(a.r, sim.At(to), sim.At(to), a.motion(to)))
	}
	if a.r.Bernoulli(0.5) {
		a.do(lookNear)
	}
}

// commitInSpace breaks a spatial rule. Without a space, any spatial call breaks one.
func (a agent) commitInSpace(f violation) {
	c := a.c
	here := c.Position()
	switch f {
	case wideQuery:
		c.Near(oneOf(a.r, math.Nextafter(a.sight, math.Inf(1)), math.NaN()), sim.AnyKind)
	case speeding:
		a.publish(sim.Motion{Start: c.Now(), Stop: sim.Never, From: here, Vel: a.velocity(a.speed() * (1 + 1e-8))})
	case farJump:
		from, metres := a.reach()
		a.publish(sim.At(a.shift(from, metres+2*tolerance(a.Space, a.Limits))))
	case futureMotion:
		a.publish(sim.Motion{Start: c.Now() + 1, Stop: sim.Never, From: here})
	case infiniteMotion:
		a.publish(sim.At(sim.Vec{X: oneOf(a.r, math.NaN(), math.Inf(1))}))
	case farSpawn:
		a.spawn(a.shift(here, a.Limits.SpawnRadius+2*tolerance(a.Space, a.Limits)))
	}
}
