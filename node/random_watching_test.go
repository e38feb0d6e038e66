package node_test

import (
	"math"
	"testing"

	"github.com/simnode/simnode/sim"
)

// watchRecipe turns a recipe into a model whose events either watch or are blind.
type watchRecipe struct {
	// IsHint declares the kinds with ExpectWatching, and Lies makes that hint wrong at some time.
	IsHint, Lies bool
	// Gaze is the usual time between two events that watch, and Gazes their usual number in a row.
	Gaze  sim.Duration
	Gazes int64
}

//simnode:race
func TestRandomModelsEqualReferenceWithWatching(t *testing.T) { compareSeeds(t, 200, drawWatchRecipe) }

func drawWatchRecipe(seed uint64) *recipe {
	p := drawRecipe(seed)
	r := new(sim.NewRand(seed, 98))
	if p.Space.Kind == sim.NoSpace {
		p.drawSpace(r)
	}
	p.Limits.Lookahead = oneOf(r, 1, 10*sim.Millisecond, 100*sim.Millisecond, 100*sim.Millisecond, sim.Second)
	p.Limits.Hop = 0
	p.Watching = &watchRecipe{IsHint: r.Bernoulli(0.3), Gaze: oneOf(r, p.Step/8, p.Step/2, p.Step), Gazes: oneOf[int64](r, 1, 3, 30)}
	p.Watching.Lies = p.Watching.IsHint && r.Bernoulli(0.5)
	return p
}

// watchModel has actors, and posts that only watch. Without a hint, actors watch too.
type watchModel struct {
	*randomModel
	act, gaze   sim.Event[sim.None]
	timer       sim.Event[parcel]
	glance      sim.Event[uint64]
	actor, post sim.Kind[core]
}

func (m *randomModel) setUpWatching(b *sim.Builder) {
	w := &watchModel{randomModel: m}
	w.act = sim.DefineEvent[sim.None](b, "act", sim.Planned)
	w.gaze = sim.DefineEvent[sim.None](b, "gaze", sim.Priority(m.Seed%5))
	w.timer = sim.DefineEvent[parcel](b, "timer", sim.Priority(m.Seed/5%5))
	w.glance = sim.DefineEvent[uint64](b, "glance", sim.State)
	m.sample = sim.DefineSample(b, "sample", "m", "")
	m.mood = sim.DefinePublic[mood](b)
	w.actor, w.post = sim.DefineKind[core](b, "actor", ""), sim.DefineKind[core](b, "post", "")
	sim.OnStart(w.actor, w.startActor)
	sim.OnStart(w.post, func(c *sim.Context, s *core) {
		s.fold(uint64(len(c.Near(m.Limits.Range, sim.AnyKind)))) // nothing is visible yet
		if m.Seed%4 == 0 {
			c.Near(m.Limits.Range, 0)
		}
		w.gaze.Schedule(c, w.delay(c, m.Watching.Gaze), sim.None{})
	})
	sim.Handle(w.actor, w.act, w.onAct)
	sim.Handle(w.actor, w.timer, func(c *sim.Context, s *core, p parcel) {
		s.fold(p.Words[39])
		w.move(c, s)
	})
	for _, k := range []sim.Kind[core]{w.actor, w.post} {
		sim.Handle(k, w.gaze, func(c *sim.Context, s *core, _ sim.None) { w.onGaze(c, s, k == w.post) })
		sim.Handle(k, w.glance, func(c *sim.Context, s *core, x uint64) {
			s.fold(x)
			w.look(c, s)
		})
		if !m.Watching.IsHint {
			k.SetWatching(w.gaze, w.glance)
		}
	}
	w.post.ExpectWatching()
	r := b.Stream("places")
	for i := range m.Entities {
		sim.Add([]sim.Kind[core]{w.actor, w.actor, w.post}[i%3], m.place(r), core{})
	}
}

// delay often returns 0 or the rest of an interval, so that the events of an entity meet.
func (w *watchModel) delay(c *sim.Context, usual sim.Duration) sim.Duration {
	r := c.Rand()
	return oneOf(r, 0, usual-sim.Duration(c.Now())%usual, 1+r.ExpDuration(usual), 1+r.ExpDuration(usual))
}

func (w *watchModel) startActor(c *sim.Context, s *core) {
	w.move(c, s)
	w.act.Schedule(c, 1+w.delay(c, 2*w.Step), sim.None{})
}

func (w *watchModel) move(c *sim.Context, s *core) {
	m := sim.Motion{Start: c.Now(), Stop: sim.Never, From: c.Position()}
	speed, angle := w.Limits.Speed*c.Rand().Float64(), c.Rand().Uniform(0, 2*math.Pi)
	m.Vel = sim.Vec{X: speed * math.Cos(angle), Y: speed * math.Sin(angle)}.Times(0.99)
	if w.Space.Kind == sim.Earth {
		m.Vel = sim.Vec{X: angle * 180 / math.Pi, Y: 0.99 * speed}
	}
	w.mood.Publish(c, m, mood{Level: int32(s.Hash)})
	w.sample.Observe(c, speed)
}

func (w *watchModel) onAct(c *sim.Context, s *core, _ sim.None) {
	r := c.Rand()
	if len(w.Faults) > 0 && c.Now() >= w.FaultsFrom && r.IntN(3*w.FaultOdds) == 0 {
		panic("a blind event fails")
	}
	if w.StopEvery > 0 && c.Now() >= w.StopFrom {
		c.Stop()
	}
	for range 1 + r.IntN(3) {
		w.actOnce(c, s)
	}
	c.Again(1 + w.delay(c, 2*w.Step))
}

func (w *watchModel) actOnce(c *sim.Context, s *core) {
	r := c.Rand()
	timer := &s.Timers[r.IntN(3)]
	switch x := r.IntN(20); {
	case x < 4:
		w.move(c, s)
	case x < 8 && !w.Watching.IsHint:
		*timer = w.gaze.Schedule(c, w.delay(c, w.Watching.Gaze), sim.None{})
	case x < 11:
		*timer = w.timer.Schedule(c, w.delay(c, 3*w.Step), parcel{Words: [40]uint64{39: s.Hash}})
	case x < 15:
		w.cancel(c, s)
	case x < 17 && s.Kin < 3:
		s.Kin++
		s.fold(uint64(sim.Spawn(c, w.actor, c.Position(), core{Hash: s.Hash, Kin: s.Kin})))
	case x == 17:
		c.Remove()
	case x == 18:
		c.Hide()
	case w.Watching.Lies && r.Bernoulli(0.05):
		w.look(c, s)
	}
}

func (w *watchModel) cancel(c *sim.Context, s *core) {
	if c.Cancel(s.Timers[c.Rand().IntN(3)]) {
		s.fold(5)
	}
}

func (w *watchModel) onGaze(c *sim.Context, s *core, isPost bool) {
	r := c.Rand()
	if len(w.Faults) > 1 && c.Now() >= w.FaultsFrom && r.IntN(9*w.FaultOdds) == 0 {
		panic("an event that watches fails")
	}
	w.look(c, s)
	switch x := r.IntN(10); {
	case x == 0:
		w.glance.Send(c, c.Self(), w.delay(c, w.Watching.Gaze), s.Hash)
	case x == 1:
		w.cancel(c, s)
	case x == 2 && w.Watching.Lies && r.Bernoulli(0.03):
		w.move(c, s)
	}
	if isPost || r.IntN(w.Watching.Gazes) > 0 {
		c.Again(1 + w.delay(c, w.Watching.Gaze))
	}
}

func (w *watchModel) look(c *sim.Context, s *core) {
	seen := c.Near(w.Limits.Range, sim.AnyKind)
	for i := range seen {
		s.fold(uint64(seen[i].ID) ^ uint64(w.mood.Of(&seen[i]).Level))
		s.foldFloats(seen[i].Distance)
	}
	w.sample.Observe(c, float64(len(seen)))
}
