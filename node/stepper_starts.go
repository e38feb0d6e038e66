package node

import (
	"unsafe"

	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/sim"
)

// startEngine is the engine of start handlers whose events are noted for a sample.
type startEngine struct {
	*region
	starts *schema.Starts
}

// NoteStarts reports to starts what the start handlers schedule and send. Call it before Run.
func (s *Stepper) NoteStarts(starts *schema.Starts) {
	r := s.r
	engine := &startEngine{r, starts}
	for i := range r.kinds {
		start := r.kinds[i].start
		if start == nil {
			continue
		}
		r.kinds[i].start = func(c *sim.Context, state unsafe.Pointer, m *sim.Message) {
			c.Redirect(engine)
			start(c, state, m)
			c.Redirect(r)
		}
	}
}

func (e *startEngine) Schedule(d sim.Duration, event uint16, p sim.Priority, b sim.Body) sim.Ref {
	e.note(e.self.id, d, event, p, b)
	return e.region.Schedule(d, event, p, b)
}

func (e *startEngine) Send(to sim.EntityID, d sim.Duration, event uint16, p sim.Priority, b sim.Body) {
	e.note(to, d, event, p, b)
	e.region.Send(to, d, event, p, b)
}

func (e *startEngine) note(to sim.EntityID, d sim.Duration, event uint16, p sim.Priority, b sim.Body) {
	if p > sim.Statistics {
		return // not an event of the model's own
	}
	if m := (sim.Message{Seq: uint64(event), Body: b}); e.isLarge(&m) {
		b = sim.Body{A: e.digestBlob(&m)}
	}
	spawned := uint64(e.self.id) > uint64(e.world.scenarioEntities)
	e.starts.Add(e.self.kind, spawned, sim.InitialEvent{At: e.now.Add(d), Entity: to, Event: event, Body: b})
}
