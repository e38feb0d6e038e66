package node

import (
	"cmp"
	"context"
	"sync"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// Image is a checkpoint in memory. Any number of runs can resume from it concurrently.
type Image struct {
	At sim.Time `json:"at"`
	// Regions holds the chunks of each region, in the order of RegionChunks.
	Regions [][]ImageChunk `json:"regions"`
}

// ImageChunk is one chunk of an Image, as RegionChunks yields it.
type ImageChunk struct {
	Number uint64 `json:"number"`
	Kind   byte   `json:"kind"`
	Data   []byte `json:"data"`
}

// Fork returns a Restore in which every entity starts a new random stream, from the seed of the
// program, and runs its handlers of sim.OnFork.
func (m *Image) Fork() *Restore {
	r := m.Restore()
	r.reseed = true
	return r
}

// Restore returns a Restore that continues the original run, with the same random streams.
func (m *Image) Restore() *Restore {
	r := &Restore{At: m.At}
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
	// Restore is the checkpoint to resume from, and Sink receives the observations. Either may be
	// nil.
	Restore *Restore
	Sink    sim.Sink
	// Every is the interval of simulated time at which Reached is checked.
	Every sim.Duration
	// Reached reports whether the condition holds. It is called at the first multiple of Every
	// after an event, when the sink has received all earlier observations.
	Reached func() bool
}

// RunUntil runs a program in one region until the condition holds, and returns an image of that
// moment. The image is nil if the run ends first. Neither the outcome nor the image depends on wall
// time. Outcome.Events leaves out the events before u.Restore.
func RunUntil(ctx context.Context, p *sim.Program, u Until) (*Outcome, *Image, error) {
	s, err := NewStepper(ctx, p, u.Restore, u.Sink)
	if err != nil {
		return nil, nil, err
	}
	reached := false
	var worker sync.WaitGroup // a handler may exit its goroutine
	worker.Go(func() { reached, err = s.stepUntil(ctx, u) })
	worker.Wait()
	if s.r.failure != nil {
		return nil, nil, s.r.failure
	}
	if err != nil {
		return nil, nil, err
	}
	out := s.Outcome()
	out.Digest, err = s.Digest()
	out.Events, out.DigestSinceRestore = s.r.events, out.Digest-s.c.w.past.removedDigest
	if err != nil || !reached {
		return out, nil, err
	}
	image, err := s.Image()
	return out, image, err
}

// stepUntil runs until u.Reached returns true or the run ends, and reports whether the condition
// was reached.
func (s *Stepper) stepUntil(ctx context.Context, u Until) (bool, error) {
	defer context.AfterFunc(ctx, s.c.preempt)()
	for {
		t := lbts.NextMultiple(s.r.next(), u.Every)
		for s.now < min(t, s.End()) {
			if err := cmp.Or(ctx.Err(), s.run(t, s.r.events+singleRegionBudget)); err != nil || s.r.failure != nil {
				return false, err
			}
		}
		if s.now >= s.End() {
			return false, nil
		}
		if u.Reached() {
			return true, nil
		}
	}
}
