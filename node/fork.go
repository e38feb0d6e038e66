package node

import (
	"context"
	"sync"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// Image is a checkpoint in memory. Any number of runs can begin from it at once.
type Image struct {
	At sim.Time `json:"at"`
	// Regions holds the chunks of each region, in the order of RegionChunks.
	Regions [][]ImageChunk `json:"regions"`
}

// ImageChunk is what RegionChunks yields.
type ImageChunk struct {
	Number uint64 `json:"number"`
	Kind   byte   `json:"kind"`
	Data   []byte `json:"data"`
}

// Fork returns a Restore in which every entity starts a new random stream, from the seed of the program.
func (m *Image) Fork() *Restore {
	r := &Restore{At: m.At, reseed: true}
	for _, chunks := range m.Regions {
		r.Regions = append(r.Regions, func(yield func(uint64, byte, []byte) error) error {
			for _, c := range chunks {
				if err := yield(c.Number, c.Kind, c.Data); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return r
}

// Until describes a run that ends on a condition.
type Until struct {
	// Restore and Sink are as in Options.
	Restore *Restore
	Sink    sim.Sink
	// Reached is called at the multiples of Every that follow an event, when the sink has all that came before.
	Every   sim.Duration
	Reached func() bool
}

// RunUntil runs a program in one region until the condition holds, and returns an image of that moment. The image is nil
// if the run ends first. Neither depends on wall time. Outcome.Events leaves out those before u.Restore.
func RunUntil(ctx context.Context, p *sim.Program, u Until) (*Outcome, *Image, error) {
	c, err := prepare(ctx, p, Options{Restore: u.Restore, Sink: u.Sink})
	if err != nil {
		return nil, nil, err
	}
	defer context.AfterFunc(ctx, c.preempt)()
	r := c.w.rs[0]
	out := &Outcome{prog: p, states: c.w.states}
	var worker sync.WaitGroup // a handler may end its goroutine
	worker.Go(func() { out.End, out.Interrupted, err = c.stepUntil(ctx, u) })
	worker.Wait()
	if r.failure != nil {
		return nil, nil, r.failure
	}
	if err != nil {
		return nil, nil, err
	}
	out.Events = r.events
	if out.Digest, err = r.digest(); err != nil || !out.Interrupted {
		return out, nil, err
	}
	image, err := c.image(out.End)
	return out, image, err
}

// stepUntil returns the time at which the condition was reached, or else the end of the run.
func (c *conductor) stepUntil(ctx context.Context, u Until) (t sim.Time, reached bool, err error) {
	r, p := c.w.rs[0], c.w.prog
	end := func() sim.Time {
		if r.stopAsked {
			return min(p.End, lbts.NextMultiple(r.now, p.StopEvery))
		}
		return p.End
	}
	for {
		t = lbts.NextMultiple(r.next(), u.Every)
		for r.next() < min(t, end()) {
			r.pause.Store(r.events + loneTurn)
			if err := ctx.Err(); err != nil {
				return 0, false, err
			}
			if r.run(min(t, end(), lbts.NextMultiple(r.next(), p.StopEvery)), loneTurn); r.failure != nil {
				return 0, false, r.failure
			}
			if r.view != nil {
				r.view.advance(r.now)
			}
			c.collect.add(0, r.obs.obs)
			r.obs.obs = r.obs.obs[:0]
			if _, err := c.collect.take(r.next(), u.Sink); err != nil {
				return 0, false, err
			}
		}
		if t >= end() {
			return end(), false, nil
		}
		if u.Reached() {
			return t, true, nil
		}
	}
}

// image captures a run that has no workers at time t.
func (c *conductor) image(t sim.Time) (*Image, error) {
	c.w.follow()
	k, err := c.capture(1, t)
	if err != nil {
		return nil, err
	}
	m := &Image{At: t, Regions: make([][]ImageChunk, c.w.regions)}
	_, err = k.Write(func(region int, kind byte, data []byte) error {
		m.Regions[region] = append(m.Regions[region], ImageChunk{k.number, kind, data})
		return nil
	})
	return m, err
}
