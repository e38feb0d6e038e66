package node

import (
	"cmp"
	"context"
	"math"
	"unsafe"

	"github.com/simnode/simnode/internal/base/garbage"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/sim"
)

// Beginning summarises the results of a program's setup and start handlers. A fork does not produce
// these results again.
type Beginning struct {
	// States is a hash of the states, positions, publications and observations.
	States uint64
	// Events counts the events that were scheduled or sent. The Body of a large payload is its hash.
	Events map[sim.InitialEvent]int
}

// BeginningOf runs only the start handlers of a program. The program cannot be used afterwards.
// It fails if they would fill the memory.
func BeginningOf(ctx context.Context, p *sim.Program) (*Beginning, error) {
	return StreamBeginning(ctx, p, nil)
}

// StreamBeginning runs only the start handlers of a program, and passes each event to take. Only
// if take is nil does it fill Beginning.Events.
func StreamBeginning(ctx context.Context, p *sim.Program, take func(sim.InitialEvent)) (*Beginning, error) {
	if err := footprint.Check(footprint.Rest(p)); err != nil {
		return nil, err
	}
	ctx, stop := footprint.Watch(ctx, footprint.NewGuard())
	defer stop()
	b, err := beginningOf(ctx, p, take)
	return b, cmp.Or(stop(), err)
}

func beginningOf(ctx context.Context, p *sim.Program, take func(sim.InitialEvent)) (*Beginning, error) {
	var observed observationHash
	s, err := NewStepper(ctx, p, nil, &observed)
	if err != nil {
		return nil, err
	}
	b, r := &Beginning{Events: map[sim.InitialEvent]int{}}, s.r
	if take == nil {
		take = func(e sim.InitialEvent) { b.Events[e]++ }
	}
	copy(r.kinds, withHandlers(r.kinds, func(t eventType, h sim.Handler) sim.Handler {
		if t.event == sim.StartEvent {
			return h
		}
		return func(c *sim.Context, _ unsafe.Pointer, m *sim.Message) { r.passInitial(take, c.Self(), m) }
	}))
	for s.now == 0 && s.End() > 0 {
		if _, err := s.Run(1, nil); err != nil || ctx.Err() != nil {
			return nil, cmp.Or(ctx.Err(), err)
		}
	}
	r.queue.Extract(nil, func(m *sim.Message, cancelled bool) bool {
		if slot := place(m.Dst).slot(); !cancelled && slot < r.ents.used {
			r.passInitial(take, r.ents.at(slot).id, m)
		}
		return true
	})
	// Erase the traces of earlier events and random draws, so that two images differ only in their
	// states.
	r.events = 0
	r.ents.each(func(_ uint32, e *entity) {
		e.rng = p.Stream(e.id)
		e.seq, e.digest = 0, 0
	})
	b.States = observed.sum
	var chunks garbage.Pacer
	err = s.c.eachChunk(s.now, func(_ int, chunk ImageChunk) {
		b.States = sim.DigestBytes(b.States, chunk.Data)
		chunks.Made(cap(chunk.Data))
	})
	if err != nil {
		return nil, err
	}
	for _, series := range p.Series {
		b.States = sim.Digest(b.States, math.Float64bits(series.Start), 0)
	}
	return b, nil
}

// passInitial passes an event of the model to take.
func (r *region) passInitial(take func(sim.InitialEvent), receiver sim.EntityID, m *sim.Message) {
	if m.Priority() > sim.Statistics {
		return // not an event of the model's own
	}
	e := sim.InitialEvent{At: m.Time, Entity: receiver, Event: m.Event(), Body: m.Body}
	if r.isLarge(m) {
		e.Body = sim.Body{A: r.digestBlob(m)}
	}
	take(e)
}

// observationHash is a sink that keeps only a hash.
type observationHash struct{ sum uint64 }

func (h *observationHash) Observe(obs []sim.Observation) error {
	for _, o := range obs {
		h.sum = sim.DigestBytes(sim.Digest(h.sum, uint64(o.Series), math.Float64bits(o.Value)), o.Row)
	}
	return nil
}
