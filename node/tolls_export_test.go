package node

import (
	"context"
	"slices"
	"time"

	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
)

// Tolls holds the times that the engine's own work takes on a virtual clock.
type Tolls struct {
	// Cut is the pause of any cut. Survey adds to it for each entity, and Move for each migration.
	Cut, Survey, Move time.Duration
	// Ghost is the time to apply a publication from another region.
	Ghost time.Duration
	// Sample is the time of a plan for each of its samples.
	Sample time.Duration
}

// On returns options with which a run pays the tolls.
func (t Tolls) On(o Options) Options {
	o.tolls = t
	return o
}

// Pause returns the time of a cut. By a profile, up to a tenth of its work is serial.
func (t Tolls) Pause(entities, migrated, workers int) time.Duration {
	work := t.Survey*time.Duration(entities) + t.Move*time.Duration(migrated)
	return t.Cut + work/10 + 9*work/10/time.Duration(workers)
}

func (t Tolls) forPlan(c *scheduler, samples [][]loadbalance.Sample) {
	pauseAll(c, t.Sample*time.Duration(len(slices.Concat(samples...))))
}

func (t Tolls) forCut(c *scheduler, migrated int) {
	entities := 0
	for _, r := range c.own {
		entities += r.ents.len()
	}
	pauseAll(c, t.Pause(entities, migrated, c.w.team.Size()))
}

// pauseAll releases the lock, since the virtual clock stands still while anybody waits for a lock.
func pauseAll(c *scheduler, d time.Duration) {
	c.ready.looking++
	c.slices.running++
	c.mu.Unlock()
	time.Sleep(d)
	c.mu.Lock()
	c.slices.running--
	c.ready.looking--
}

func (t Tolls) forBatches(in []*outbox) {
	publications := 0
	for _, o := range in {
		publications += len(o.pubs)
	}
	time.Sleep(t.Ghost * time.Duration(publications))
}

// MeasureTolls times the engine's work on one worker, after it has run a program with a space.
func MeasureTolls(ctx context.Context, p *sim.Program, regions int) (t Tolls, err error) {
	o := Options{Regions: regions, Workers: 1}
	c, err := prepare(ctx, p, o)
	if err == nil {
		_, err = c.runToEnd(ctx, o)
	}
	if err != nil {
		return t, err
	}
	w, received := c.w, uint64(1)
	for _, r := range w.rs {
		received += r.view.receiving.calls
	}
	t.Ghost = c.spent().Ghosts / time.Duration(received)
	each := func(work func() int) time.Duration {
		began := time.Now()
		n := work()
		return time.Since(began) / time.Duration(n)
	}
	t.Survey = each(func() int {
		w.remap(w.placement.Map)
		w.reshape(p.End)
		return w.scenarioEntities
	})
	t.Cut = each(func() int {
		w.reshape(p.End)
		err = c.resetSolver(ctx, p.End)
		return 1
	})

	b := loadbalance.New(loadbalance.Policy{Mode: loadbalance.Auto}, []loadbalance.Node{{Regions: regions, Workers: regions}}, 1, 0)
	counters, samples := c.counters(), w.samples(p.End)
	b.Observe(0, 0, make([]loadbalance.Counters, regions))
	for i := range counters {
		counters[i].Busy = time.Duration(i) * time.Second
	}
	t.Sample = each(func() int {
		w.remap(b.Plan(time.Hour, p.End, w.placement.Map, counters, samples).Map)
		return len(slices.Concat(samples...))
	})
	t.Move = each(func() int { return c.reshape(p.End) })
	return t, err
}
