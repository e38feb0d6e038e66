package node_test

import (
	"math"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/sim"
)

// workload is a model whose handlers sleep. Each entity has one event a second, the lookahead.
type workload struct {
	Workers, Entities, Seconds int
	// Cost is the time of an ordinary event.
	Cost time.Duration
	// Heat, if not 0, is the factor on that in a hot spot, which has 5 % of the entities.
	Heat int
	// Lap is the number of seconds in which the hot spot goes round, or 0 if it rests.
	Lap float64
	// Hubs is the number of entities that each have a tenth of all ordinary work.
	Hubs int
	// Births is the share of the entities that one source spawns, within BirthSeconds.
	Births, BirthSeconds float64
	// Irregular makes the times between events exponential.
	Irregular bool
	// Publishes gives the entities ghosts.
	NoSpace, Publishes bool
	// TollFree makes the work of the engine take no time.
	TollFree bool
}

func drawWorkload(seed uint64) workload {
	r := new(sim.NewRand(seed, 71))
	l := workload{
		Workers:   oneOf(r, 4, 8, 16, 32, 64),
		Seconds:   oneOf(r, 20, 40),
		Cost:      time.Microsecond * time.Duration(math.Pow(10, float64(seed%7))),
		Heat:      oneOf(r, 0, 5, 20),
		Lap:       oneOf(r, 0.0, 0, 100, 20),
		Hubs:      oneOf(r, 0, 0, 1, 3),
		Irregular: r.Bernoulli(0.4),
		NoSpace:   r.Bernoulli(0.25),
	}
	l.Publishes = !l.NoSpace && r.Bernoulli(0.4)
	if r.Bernoulli(0.3) {
		l.Births, l.BirthSeconds = oneOf(r, 0.3, 1), oneOf(r, 0.0, 10)
	}
	// Slow events come in smaller models, or the engine's timers would take most of the test's time.
	l.Entities = int(r.Uniform(0.3, 1) * 30_000 / math.Pow(2.2, float64(seed%7)))
	return l
}

type workCell struct {
	At  sim.Vec
	Hub bool
}

// cost returns the time of an event.
func (l workload) cost(c *sim.Context, s *workCell) time.Duration {
	if s.Hub {
		return l.Cost * time.Duration(l.Entities/10)
	}
	batch := int64(max(l.Entities/5000, 1)) // in a large model, one event sleeps for so many
	if c.Rand().IntN(batch) != 0 {
		return 0
	}
	angle := 0.7
	if l.Lap > 0 {
		angle += 2 * math.Pi * c.Now().Seconds() / l.Lap
	}
	if l.Heat > 0 && sim.Hypot(s.At.X-500-300*sim.Cos(angle), s.At.Y-500-300*sim.Sin(angle)) < 126 {
		batch *= int64(l.Heat)
	}
	return l.Cost * time.Duration(batch)
}

// program returns the model, which adds its sleeps to work.
func (l workload) program(t testing.TB, work *atomic.Int64) *sim.Program {
	somewhere := func(r *sim.Rand) sim.Vec { return sim.Vec{X: r.Uniform(0, 1000), Y: r.Uniform(0, 1000)} }
	return programOf(t, sim.Second.Mul(int64(l.Seconds)), func(b *sim.Builder) error {
		limits, scale := sim.Limits{Lookahead: sim.Second}, 0.0
		if !l.NoSpace {
			scale = 1
			b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 1000}}})
		}
		if l.Publishes {
			limits = sim.Limits{Lookahead: sim.Second, Range: 10, Speed: 0.5, SpawnRadius: 2000}
		}
		b.SetLimits(limits)
		cells, source := sim.DefineKind[workCell](b, "cell", ""), sim.DefineKind[int](b, "source", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.OnStart(cells, func(c *sim.Context, _ *workCell) {
			tick.Schedule(c, sim.FromSeconds(c.Rand().Float64()), sim.None{})
		})
		sim.Handle(cells, tick, func(c *sim.Context, s *workCell, _ sim.None) {
			if l.Irregular && !s.Hub {
				c.Again(c.Rand().ExpDuration(sim.Second))
			} else {
				c.Again(sim.Second)
			}
			if l.Publishes {
				c.Publish(sim.At(s.At))
			}
			cost := l.cost(c, s)
			work.Add(int64(cost))
			time.Sleep(cost)
		})

		born := int(l.Births * float64(l.Entities))
		sim.Handle(source, tick, func(c *sim.Context, spawned *int, _ sim.None) {
			at := somewhere(c.Rand())
			sim.Spawn(c, cells, at.Times(scale), workCell{At: at})
			*spawned++
			if *spawned < born {
				c.Again(sim.FromSeconds(l.BirthSeconds / float64(born)))
			}
		})
		if born > 0 {
			tick.Init(b, sim.Add(source, sim.Vec{}, 0), 0, sim.None{})
		}
		r := b.Stream("cells")
		for i := range l.Entities - born + l.Hubs {
			at := somewhere(r)
			sim.Add(cells, at.Times(scale), workCell{at, i < l.Hubs})
		}
		return nil
	})
}
