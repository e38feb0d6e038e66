package node

import (
	"cmp"
	"slices"
	"sync"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// Fork handlers run within the restore, and change only their own entity and its events. So they are
// never pending, and checkpoints, migration and speculation know nothing of them.

// forkRule is appended to the reason whenever a fork handler fails.
const forkRule = "; a handler of OnFork may only change its state, draw random numbers, and schedule, cancel and " +
	"withdraw its own events: for anything else, schedule an event with no delay"

// fork gives every restored entity a new random stream, and runs the fork handlers.
func (w *world) fork(at sim.Time) error {
	for _, r := range w.rs {
		r.ents.each(func(_ uint32, e *entity) { e.rng = w.prog.Stream(e.id) })
	}
	hooks := &w.prog.Fork
	handlers := slices.Concat(hooks.Handlers, hooks.Adapters)
	if len(handlers) == 0 || at == 0 {
		return nil
	}
	var first *Failure
	for _, r := range w.rs {
		var worker sync.WaitGroup // a handler may exit its goroutine
		worker.Go(func() { r.runForkHandlers(handlers, at) })
		worker.Wait()
		if r.failure != nil && (first == nil || r.failure.before(first)) {
			first = r.failure
		}
	}
	if first == nil {
		return nil
	}
	first.Event, first.Source = "fork", 0
	first.Reason += forkRule
	return first
}

// runForkHandlers goes through the entities by ID, so that every layout reports the same failure.
func (r *region) runForkHandlers(handlers []sim.ForkHandler, at sim.Time) {
	defer r.recoverFailure()
	byKind := make([][]sim.ForkHandler, len(r.kinds))
	for _, h := range handlers {
		byKind[h.Kind] = append(byKind[h.Kind], h)
	}
	var slots []uint32
	r.ents.each(func(slot uint32, e *entity) {
		if byKind[e.kind] != nil {
			slots = append(slots, slot)
		}
	})
	slices.SortFunc(slots, func(a, b uint32) int {
		return cmp.Compare(r.ents.at(a).id, r.ents.at(b).id)
	})
	context := sim.NewContext(&forkEngine{region: r})
	context.Bind(r.world.prog, nil)
	restoredAt := r.now
	r.now, r.msg = at, new(sim.Message)
	for _, slot := range slots {
		e := r.ents.at(slot)
		e.zeroDelays = 0
		r.slot, r.self = slot, e
		*r.msg = sim.Message{
			Time: at, Key: sim.MakeKey(sim.System, e.id), Dst: uint64(makePlace(r.id, slot, e.gen)),
		}
		context.Begin(at, e.id, &e.rng, r.msg)
		for _, h := range byKind[e.kind] {
			h.Run(context, r.kinds[e.kind].store.At(e.state))
		}
	}
	r.now, r.msg = restoredAt, nil
}

// forkEngine is the sim.Engine of fork handlers.
type forkEngine struct {
	region *region
	// scheduled holds, by slot, the events that entities have scheduled for themselves. It is nil
	// until a handler asks for them.
	scheduled [][]sim.Message
}

// Scheduled serves sim.Event.Withdraw.
func (f *forkEngine) Scheduled() []sim.Message {
	r := f.region
	if f.scheduled == nil {
		f.scheduled = make([][]sim.Message, r.ents.used)
		for m := range r.queue.All {
			slot := place(m.Dst).slot()
			if slot < r.ents.used && m.Source() == r.ents.at(slot).id {
				f.scheduled[slot] = append(f.scheduled[slot], *m)
			}
		}
	}
	slices.SortFunc(f.scheduled[r.slot], func(a, b sim.Message) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Key, b.Key), cmp.Compare(a.Seq, b.Seq))
	})
	return f.scheduled[r.slot]
}

func (f *forkEngine) Schedule(d sim.Duration, event uint16, p sim.Priority, b sim.Body) sim.Ref {
	ref := f.region.Schedule(d, event, p, b)
	if f.scheduled != nil {
		own := &f.scheduled[f.region.slot]
		*own = append(*own, sim.Message{Time: ref.At, Key: ref.Key, Seq: ref.Seq, Body: b})
	}
	return ref
}

func (f *forkEngine) Cancel(ref sim.Ref) bool                 { return f.region.Cancel(ref) }
func (f *forkEngine) Position() sim.Vec                       { return f.region.Position() }
func (f *forkEngine) Payload(m *sim.Message) []byte           { return f.region.Payload(m) }
func (f *forkEngine) NewPayload(b *sim.Body, size int) []byte { return f.region.NewPayload(b, size) }

func notInFork(action string) *sim.Breach {
	return &sim.Breach{Reason: "the entity cannot " + action + " here"}
}

func (*forkEngine) Send(sim.EntityID, sim.Duration, uint16, sim.Priority, sim.Body) {
	panic(notInFork("send"))
}

func (*forkEngine) Spawn(uint16, sim.Vec) (sim.EntityID, unsafe.Pointer) {
	panic(notInFork("spawn"))
}

func (*forkEngine) Again(sim.Duration) sim.Ref             { panic(notInFork("call Again")) }
func (*forkEngine) Publish(sim.Motion, sim.Body)           { panic(notInFork("publish")) }
func (*forkEngine) Hide()                                  { panic(notInFork("hide")) }
func (*forkEngine) Near(float64, sim.KindSet) []sim.Seen   { panic(notInFork("query its neighbours")) }
func (*forkEngine) Nearest(int, sim.KindSet) []sim.Seen    { panic(notInFork("query its neighbours")) }
func (*forkEngine) Within(sim.Box, sim.KindSet) []sim.Seen { panic(notInFork("query its neighbours")) }
func (*forkEngine) Remove()                                { panic(notInFork("be removed")) }
func (*forkEngine) Stop()                                  { panic(notInFork("stop the run")) }
func (*forkEngine) Observe(uint16, sim.Op, float64)        { panic(notInFork("observe")) }
func (*forkEngine) ObserveRow(uint16, int) []byte          { panic(notInFork("observe")) }
