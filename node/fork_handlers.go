package node

import (
	"cmp"
	"slices"
	"sync"
	"unsafe"

	"github.com/simnode/simnode/internal/base/exactsum"
	"github.com/simnode/simnode/internal/base/profile"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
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
	handlers := slices.Concat(hooks.Adapters, hooks.Handlers)
	if len(handlers) == 0 || at == 0 {
		return nil
	}
	var first *Failure
	var isRefusal bool
	for _, r := range w.rs {
		var worker sync.WaitGroup // a handler may exit its goroutine
		engine := &forkEngine{region: r}
		worker.Go(func() { r.runForkHandlers(engine, handlers, at) })
		worker.Wait()
		if r.failure != nil && (first == nil || r.failure.before(first)) {
			first = r.failure
			isRefusal = engine.hasRefused
		}
	}
	if first == nil {
		return nil
	}
	if isRefusal {
		return usage.Errorf("cannot fork at %v: %s", at, first.Reason)
	}
	first.Event, first.Source = "fork", 0
	first.Reason += forkRule
	return first
}

// runForkHandlers goes through the entities by ID, so that every layout reports the same failure.
func (r *region) runForkHandlers(engine *forkEngine, handlers []sim.ForkHandler, at sim.Time) {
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
	context := sim.NewContext(engine)
	context.Bind(r.world.prog)
	restoredAt := r.now
	r.now, r.msg = at, new(sim.Message)
	r.depth = 0
	for _, slot := range slots {
		e := r.ents.at(slot)
		e.zeroDelays = 0
		r.slot, r.self = slot, e
		engine.beginEntity()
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
	// pending holds the events that entities had scheduled for themselves when a handler first asked
	// for them. Those of a slot are pending[starts[slot]:starts[slot+1]]. starts is nil until then.
	pending []sim.Message
	starts  []uint32
	// own holds those of the current entity, and the events that it has scheduled since.
	own        []sim.Message
	hasRefused bool
}

// beginEntity fills own for the current entity.
func (f *forkEngine) beginEntity() {
	if f.starts != nil {
		slot := f.region.slot
		f.own = append(f.own[:0], f.pending[f.starts[slot]:f.starts[slot+1]]...)
	}
}

// listPending sorts by counting, since a slice for each entity would take more than its state.
func (f *forkEngine) listPending() {
	r := f.region
	eachOwn := func(visit func(slot uint32, m *sim.Message)) {
		for m := range r.queue.All {
			if slot := place(m.Dst).slot(); slot < r.ents.used && m.Source() == r.ents.at(slot).id {
				visit(slot, m)
			}
		}
	}
	f.starts = make([]uint32, r.ents.used+1)
	eachOwn(func(slot uint32, _ *sim.Message) { f.starts[slot]++ })
	for slot := range r.ents.used {
		f.starts[slot+1] += f.starts[slot]
	}
	f.pending = make([]sim.Message, f.starts[r.ents.used])
	eachOwn(func(slot uint32, m *sim.Message) {
		f.starts[slot]--
		f.pending[f.starts[slot]] = *m
	})
}

// Scheduled serves sim.Event.Withdraw.
func (f *forkEngine) Scheduled() []sim.Message {
	if f.starts == nil {
		f.listPending()
		f.beginEntity()
	}
	slices.SortFunc(f.own, func(a, b sim.Message) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Key, b.Key), cmp.Compare(a.Seq, b.Seq))
	})
	return f.own
}

// StateOf serves sim.StateInFork. The regions run their handlers one after another.
func (f *forkEngine) StateOf(kind uint16, id sim.EntityID) unsafe.Pointer {
	r, slot := f.region.world.locate(id)
	if r == nil || r.ents.at(slot).kind != kind {
		return nil
	}
	return r.kinds[kind].store.At(r.ents.at(slot).state)
}

// Refuse serves sim.Context.RefuseFork.
func (f *forkEngine) Refuse(reason string) {
	f.hasRefused = true
	panic(&sim.Breach{Reason: reason})
}

func (f *forkEngine) Schedule(d sim.Duration, event uint16, p sim.Priority, b sim.Body) sim.Ref {
	ref := f.region.Schedule(d, event, p, b)
	if f.starts != nil {
		f.own = append(f.own, sim.Message{Time: ref.At, Key: ref.Key, Seq: ref.Seq, Body: b})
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

func (*forkEngine) See(sim.EntityID) (sim.Seen, bool) { panic(notInFork("query its neighbours")) }

func (*forkEngine) SeeNear(sim.EntityID, float64, sim.KindSet) (sim.Seen, bool) {
	panic(notInFork("query its neighbours"))
}

func (*forkEngine) NearWhere(float64, sim.KindSet, []sim.Condition) []sim.Seen {
	panic(notInFork("query its neighbours"))
}

func (*forkEngine) CountNear(float64, sim.KindSet, []sim.Condition) int {
	panic(notInFork("query its neighbours"))
}

func (*forkEngine) Gather(float64, sim.KindSet, uint16) []exactsum.Term {
	panic(notInFork("query its neighbours"))
}

func (*forkEngine) Post(sim.EntityID, sim.Duration, uint64, uint16, sim.Body) uint64 {
	panic(notInFork("send"))
}

func (*forkEngine) Self() (uint16, unsafe.Pointer, *sim.Vec) { panic(notInFork("use a layer")) }
func (*forkEngine) Kind() uint16                             { panic(notInFork("use a layer")) }
func (*forkEngine) MissTile(uint32)                          { panic(notInFork("use a layer")) }
func (*forkEngine) TouchTile(uint32)                         { panic(notInFork("use a layer")) }
func (*forkEngine) Change(*sim.Change)                       { panic(notInFork("use a layer")) }
func (*forkEngine) Patch(sim.Patch)                          { panic(notInFork("use a layer")) }

// A fork keeps no memos, and is neither traced nor profiled.

func (*forkEngine) Memos() map[any]any          { return map[any]any{} }
func (*forkEngine) Revision(sim.KindSet) uint64 { return 0 }
func (*forkEngine) Logging() bool               { return false }
func (*forkEngine) Log(string)                  {}
func (*forkEngine) Timer() *profile.Timer       { return nil }
