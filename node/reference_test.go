package node_test

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// reference is the simplest possible engine: one sorted list of events, queries that scan all
// entities, and no regions. It shares only the event digest with the real engine.
type reference struct {
	prog  *sim.Program
	space *spatial.Space
	ctx   *sim.Context
	queue []refEvent
	ents  map[sim.EntityID]*refEntity
	order []*refEntity
	large [][]byte
	// phasesFrom is the time from which phases have not been opened.
	phasesFrom sim.Time
	// stretches holds the inputs that change the stretch, which the steps follow up to stepStretch.
	stretches   []sim.Input
	stepStretch int64
	// patches and changes are not visible yet.
	patches []sim.Patch
	changes []sim.Change

	// The event being handled, its entity, and the observations that it has made.
	msg   sim.Message
	self  *refEntity
	index uint32

	refOutcome
	observed []sim.Observation
	// instant counts the zero-delay events sent at time instantAt.
	instant   int
	instantAt sim.Time
}

type refEvent struct {
	sim.Message
	to sim.EntityID
}

type refEntity struct {
	id     sim.EntityID
	kind   uint16
	rng    sim.Rand
	seq    uint64
	digest uint64
	state  *sim.Store // with one state
	// born is the time at which it was spawned, or -1.
	born sim.Time
	// motion is the latest publication, made at time at, or else the initial position.
	motion sim.Motion
	at     sim.Time
	pubs   []refPub
	// chain counts the zero-delay events sent to the entity at time last.
	chain          int
	last           sim.Time
	removing, gone bool
}

// refPub is a publication, or the end of one.
type refPub struct {
	visible sim.Time
	hidden  bool
	motion  sim.Motion
	public  sim.Body
	// publicType is that of sim.Seen.
	publicType uint16
}

type refOutcome struct {
	digest, events, dropped uint64
	entities                int
	end                     sim.Time
	stopped                 bool
	tape                    tape
	// positions holds the final positions, without those of tiles.
	positions map[sim.EntityID]sim.Vec
	// births lists all entities that there have been.
	births []*refEntity
	// failure has a phrase of the engine's message as its Reason, and no source line.
	failure *node.Failure
	// failed is the event of the failure.
	failed sim.Message
	// failedDepth is the chain of the failed entity when that event began.
	failedDepth int
}

// chainLimit is Options.ChainLimit for the random models.
const chainLimit = 60

func tolerance(s sim.Space, l sim.Limits) float64 {
	if s.Kind == sim.Earth {
		return 2
	}
	return 1e-6 * (l.Range + l.Speed)
}

func runReference(p *sim.Program) refOutcome {
	r := newReference(p)
	r.runBefore(sim.Never)
	return r.finish()
}

func newReference(p *sim.Program) *reference {
	r := &reference{prog: p, ents: map[sim.EntityID]*refEntity{}}
	r.ctx, r.end = sim.NewContext(r), p.End
	if p.Space.Kind != sim.NoSpace {
		r.space, _ = spatial.New(p.Space)
	}
	for i, kind := range p.EntityKind {
		var pos sim.Vec
		if r.space != nil {
			pos = p.EntityPos[i]
		}
		r.add(sim.EntityID(i+1), kind, pos).load(p.Kinds[kind].InitialStore().Append(nil, p.EntityState[i]))
	}
	for i, tiles := 0, r.ctx.Bind(p); i < len(tiles); i++ {
		tiles[i] = r.ents[p.FirstTile+sim.EntityID(i)].state.At(0)
	}
	for _, ev := range p.Initial {
		r.self = r.ents[ev.Entity]
		r.post(ev.Entity, ev.At, ev.Event, p.Events[ev.Event].Priority, ev.Body)
	}
	r.queueInputs()
	r.stepStretch = stretchOfSteps(p)
	return r
}

func (r *reference) runBefore(t sim.Time) {
	for r.openPhase(t); len(r.queue) > 0 && r.queue[0].Time < min(t, r.end); r.openPhase(t) {
		// The other events at the time of a failure still run: one that fails too may come first.
		if r.failure != nil && (r.queue[0].Time > r.failure.Time || r.prog.Limits.Lookahead == 0) {
			break
		}
		ev := r.queue[0]
		r.queue = r.queue[1:]
		// So that every write takes the way through the engine's interface.
		r.ctx.Protect()
		r.applyWrites(ev.Time + 1)
		r.handle(ev)
	}
}

func (r *reference) finish() refOutcome {
	if r.failure != nil {
		r.end, r.stopped = r.failure.Time, false
	}
	r.applyWrites(r.end)
	r.entities, r.births = r.entities-len(r.prog.Tiles), r.order
	r.positions = map[sim.EntityID]sim.Vec{}
	for _, e := range r.order {
		if !e.gone {
			r.digest += e.sum()
			r.entities++
			if r.space != nil && uint64(e.id-r.prog.FirstTile) >= uint64(len(r.prog.Tiles)) {
				r.positions[e.id] = r.space.Position(e.motion, r.end)
			}
		}
	}
	slices.SortStableFunc(r.observed, func(a, b sim.Observation) int {
		if r.prog.IsSequential() {
			return 0
		}
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Key, b.Key), cmp.Compare(a.Seq, b.Seq), cmp.Compare(a.Index, b.Index))
	})
	_ = r.tape.Observe(slices.DeleteFunc(r.observed, func(o sim.Observation) bool { return o.Time >= r.end }))
	return r.refOutcome
}

func (r *reference) add(id sim.EntityID, kind uint16, pos sim.Vec) *refEntity {
	e := &refEntity{id: id, kind: kind, motion: sim.At(pos), rng: r.prog.Stream(id), state: r.prog.Kinds[kind].NewStore(), last: r.msg.Time, born: -1}
	e.state.Add()
	r.ents[id], r.order = e, append(r.order, e)
	if r.prog.Kinds[kind].Start != nil {
		r.push(refEvent{sim.Message{Time: r.msg.Time, Key: sim.MakeKey(sim.System, id), Seq: sim.StartEvent}, id})
	}
	return e
}

func (e *refEntity) load(encoded []byte) {
	if err := e.state.Load(0, encoded); err != nil {
		panic(err)
	}
}

// sum is the entity's share of the digest.
func (e *refEntity) sum() uint64 {
	buf := e.state.Append(e.rng.AppendState(nil), 0)
	return sim.Finish(sim.Digest(sim.DigestBytes(e.digest^uint64(e.kind), buf), e.seq, 1), e.id)
}

func (r *reference) push(ev refEvent) {
	if ev.Time == sim.Never {
		return
	}
	i, _ := slices.BinarySearchFunc(r.queue, ev, func(a, b refEvent) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Key, b.Key), cmp.Compare(a.Seq, b.Seq))
	})
	r.queue = slices.Insert(r.queue, i, ev)
}

func (r *reference) handle(ev refEvent) {
	if ev.Key == 0 {
		r.lowerStretch(ev.Time)
		return
	}
	e := r.ents[ev.to]
	if e == nil || e.gone || r.refuses(e, &ev) {
		if ev.Key < sim.PhaseKey(0) { // a removed entity just misses its turn
			r.dropped++
		}
		return
	}
	r.msg, r.self, r.index = ev.Message, e, 0
	if r.events++; ev.Time != e.last {
		e.last, e.chain = ev.Time, 0
	}
	body, k, event := ev.Body, r.prog.Kinds[e.kind], ev.Event()
	if event != sim.StartEvent && r.prog.Events[event].Large() {
		body = sim.Body{A: sim.DigestBytes(0, r.Payload(&ev.Message))}
	}
	e.digest = node.FoldEvent(e.digest, &ev.Message, &body)
	r.ctx.Begin(ev.Time, e.id, &e.rng, &r.msg)
	r.observe(sim.TraceSeries, sim.OpAdd, 0, nil)
	handler := k.Start
	defer r.recover(e.chain)
	if event != sim.StartEvent {
		r.require(int(event) < len(k.Handlers) && k.Handlers[event] != nil, "has no handler")
		handler = k.Handlers[event]
	}
	// A deep copy, so that states share no memory whatever package sim does.
	e.load(e.state.Append(nil, 0))
	handler(r.ctx, e.state.At(0), &r.msg)
	if e.removing {
		if k.Leave != nil {
			k.Leave(r.ctx)
		}
		if len(e.pubs) > 0 {
			r.announce(refPub{hidden: true})
		}
		r.digest += e.sum()
		e.gone = true
	}
}

// require fails the run with phrase unless kept is true.
func (r *reference) require(kept bool, phrase string) {
	if !kept {
		panic(phrase)
	}
}

func (r *reference) recover(depth int) {
	v := recover()
	if v == nil {
		return
	}
	e, m := r.self, r.msg
	e.gone = true
	if r.failure == nil || depth < r.failedDepth || (depth == r.failedDepth && m.Before(&r.failed)) {
		r.failedDepth = depth
		r.failed, r.failure = m, &node.Failure{
			Entity: e.id, Kind: r.prog.Kinds[e.kind].Name, Event: r.prog.EventName(m.Event()), Source: m.Source(), Time: m.Time, Reason: fmt.Sprint(v),
		}
	}
}

func (r *reference) post(to sim.EntityID, at sim.Time, event uint16, p sim.Priority, b sim.Body) sim.Ref {
	r.self.seq++
	m := sim.Message{Time: at, Key: sim.MakeKey(p, r.self.id), Seq: r.self.seq<<16 | uint64(event), Body: b}
	r.push(refEvent{m, to})
	return sim.Ref{At: at, Key: m.Key, Seq: m.Seq}
}

// countInstant counts a zero-delay event and enforces the chain limits.
func (r *reference) countInstant(to *refEntity) {
	if r.prog.Limits.Lookahead == 0 {
		if r.instantAt != r.msg.Time {
			r.instantAt, r.instant = r.msg.Time, 0
		}
		alive := len(slices.DeleteFunc(slices.Clone(r.order), func(e *refEntity) bool { return e.gone }))
		r.instant++
		r.require(r.instant <= 4*chainLimit+100*alive, "endless chain")
	}
	to.chain++
	r.require(to.chain <= chainLimit, "endless chain")
}

func (r *reference) Schedule(d sim.Duration, event uint16, p sim.Priority, b sim.Body) sim.Ref {
	if r.require(d >= 0, "in the past"); d == 0 {
		r.countInstant(r.self)
	}
	return r.post(r.self.id, r.msg.Time.Add(d), event, p, b)
}

func (r *reference) Again(d sim.Duration) sim.Ref {
	r.require(r.msg.Event() != sim.StartEvent && r.msg.Priority() <= sim.Statistics, "cannot be repeated")
	return r.Schedule(d, r.msg.Event(), r.msg.Priority(), r.msg.Body)
}

func (r *reference) Send(to sim.EntityID, d sim.Duration, event uint16, p sim.Priority, b sim.Body) {
	if to == r.self.id {
		r.Schedule(d, event, p, b)
		return
	}
	l := r.prog.Limits
	switch r.require(d >= l.Lookahead, "less than the lookahead"); {
	case !l.LocalSends || l.Distant > 0 && d >= l.Distant:
	case r.space != nil:
		_, isVisible := r.See(to)
		r.require(isVisible, "not visible within the range")
	default:
		r.requireEdge(to, d)
	}
	e := r.ents[to]
	if r.require(e != nil || to >= 1<<60, "never existed"); d == 0 && e != nil && !e.gone {
		r.countInstant(e)
	}
	r.post(to, r.msg.Time.Add(d), event, p, b)
}

func (r *reference) requireEdge(to sim.EntityID, d sim.Duration) {
	net := r.prog.Placed
	from, isPlaced := net.NodeOf(r.self.id)
	there, reachesNode := net.NodeOf(to)
	if r.require(isPlaced && reachesNode, "is not placed at a node"); from != there {
		r.require(slices.ContainsFunc(net.Arcs(from), func(a sim.Arc) bool { return a.To == there }), "no edge leads")
		r.require(slices.ContainsFunc(net.Arcs(from), func(a sim.Arc) bool { return a.To == there && a.Delay <= d }), "sooner than the edge")
	}
}

func (r *reference) Cancel(ref sim.Ref) bool {
	source := (&sim.Message{Key: ref.Key}).Source()
	r.require(ref == sim.Ref{} || source == r.self.id, "cannot cancel")
	before := len(r.queue)
	r.queue = slices.DeleteFunc(r.queue, func(ev refEvent) bool { return ev.Key == ref.Key && ev.Seq == ref.Seq })
	return len(r.queue) < before
}

func (r *reference) NewPayload(b *sim.Body, size int) []byte {
	words := make([]uint64, (size+7)/8)
	b.A, r.large = uint64(len(r.large)), append(r.large, unsafe.Slice((*byte)(unsafe.Pointer(&words[0])), size))
	return r.large[b.A]
}

func (r *reference) Payload(m *sim.Message) []byte { return r.large[m.Body.A] }

func isFinite(v sim.Vec) bool { return !math.IsNaN(v.X*0 + v.Y*0 + v.Z*0) }

func (r *reference) Publish(m sim.Motion, public sim.Body) {
	e, now, l := r.self, r.msg.Time, r.prog.Limits
	r.require(r.space != nil, "needs a space")
	r.require(isFinite(m.From) && isFinite(m.Vel), "not finite")
	r.require(m.Start <= now, "in the future")
	if len(e.pubs) == 0 {
		e.at = now
	}
	if l.Speed > 0 {
		r.require(r.space.Speed(m) <= l.Speed*(1+1e-9), "is above")
		far := r.space.Distance(r.space.Position(e.motion, e.at), r.space.Position(m, now))
		r.require(far <= l.Speed*(now.Sub(e.at)+r.sinceLastStep(now)).Seconds()+tolerance(r.prog.Space, l), "jumps")
	}
	r.require(r.prog.Kinds[e.kind].Leave == nil, "cannot publish")
	e.motion, e.at = m, now
	p := refPub{motion: m, public: public}
	if r.prog.PublicTypes() > 1 {
		p.publicType = r.ctx.PublicType()
	}
	r.announce(p)
}

func (r *reference) announce(p refPub) {
	p.visible = r.msg.Time.Add(max(r.prog.Limits.Lookahead, r.prog.Limits.Visibility))
	r.self.seq++
	r.self.pubs = append(r.self.pubs, p)
}

func (r *reference) Hide() {
	r.require(r.space != nil, "needs a space")
	if n := len(r.self.pubs); n > 0 && !r.self.pubs[n-1].hidden {
		r.announce(refPub{hidden: true})
	}
}

func (r *reference) Position() sim.Vec {
	r.require(r.space != nil, "needs a space")
	return r.space.Position(r.self.motion, r.msg.Time)
}

// Near also gives sim.NearSum its meaning, since the reference has no Gather.
func (r *reference) Near(radius float64, kinds sim.KindSet) (list []sim.Seen) {
	here := r.Position()
	r.require(radius <= r.prog.Range(r.self.kind), "exceeds the range")
	for _, e := range r.order {
		n := len(e.pubs)
		for n > 0 && e.pubs[n-1].visible > r.msg.Time {
			n--
		}
		if e == r.self || kinds&(1<<e.kind) == 0 || n == 0 || e.pubs[n-1].hidden {
			continue
		}
		p := &e.pubs[n-1]
		at := r.space.Position(p.motion, r.msg.Time)
		if d := r.space.Distance(here, at); d <= radius {
			list = append(list, sim.Seen{ID: e.id, Distance: d, Position: at, Motion: &p.motion, Kind: e.kind, PublicType: p.publicType, Public: p.public})
		}
	}
	slices.SortFunc(list, func(a, b sim.Seen) int { return cmp.Or(cmp.Compare(a.Distance, b.Distance), cmp.Compare(a.ID, b.ID)) })
	return list
}

func (r *reference) See(id sim.EntityID) (sim.Seen, bool) {
	for _, s := range r.Near(r.prog.Range(r.self.kind), sim.AnyKind) {
		if s.ID == id {
			return s, true
		}
	}
	return sim.Seen{}, false
}

func (r *reference) SeeNear(id sim.EntityID, radius float64, kinds sim.KindSet) (sim.Seen, bool) {
	if s, ok := r.See(id); ok && s.Distance <= radius && kinds>>s.Kind&1 != 0 {
		return s, true
	}
	return sim.Seen{}, false
}

func (r *reference) Nearest(k int, kinds sim.KindSet) []sim.Seen {
	list := r.Near(r.prog.Range(r.self.kind), kinds)
	return list[:max(min(k, len(list)), 0)]
}

func (r *reference) Within(box sim.Box, kinds sim.KindSet) []sim.Seen {
	list := slices.DeleteFunc(r.Near(r.prog.Range(r.self.kind), kinds), func(s sim.Seen) bool { return !r.space.Contains(box, s.Position) })
	slices.SortFunc(list, func(a, b sim.Seen) int { return cmp.Compare(a.ID, b.ID) })
	return list
}

func (r *reference) Spawn(kind uint16, pos sim.Vec) (sim.EntityID, unsafe.Pointer) {
	if l := r.prog.Limits; r.space != nil {
		r.require(isFinite(pos), "not finite")
		r.require(l.Speed == 0 || r.space.Distance(r.Position(), pos) <= l.SpawnRadius+tolerance(r.prog.Space, l), "away from its parent")
	}
	starts := r.prog.Kinds[kind].Start != nil
	r.require(!starts || r.self.chain < chainLimit, "endless chain")
	r.self.seq++
	for r.hasTurnAhead(sim.ChildID(r.self.id, r.self.seq), kind) {
		r.self.seq++
	}
	e := r.add(sim.ChildID(r.self.id, r.self.seq), kind, pos)
	if e.born = r.msg.Time; starts {
		e.chain = r.self.chain + 1
	}
	return e.id, e.state.At(0)
}

func (r *reference) Stop() {
	every := sim.Time(r.prog.StopEvery)
	r.require(every > 0, "SetStopEvery")
	if at := (r.msg.Time/every + 1) * every; at < r.end {
		r.end, r.stopped = at, true
	}
}

func (r *reference) Remove() { r.self.removing = true }

func (r *reference) Observe(series uint16, op sim.Op, v float64) { r.observe(series, op, v, nil) }

func (r *reference) ObserveRow(series uint16, size int) []byte {
	row := make([]byte, size)
	r.observe(series, sim.OpRow, 0, row)
	return row
}

func (r *reference) observe(series uint16, op sim.Op, v float64, row []byte) {
	r.observed = append(r.observed, sim.Observation{Time: r.msg.Time, Key: r.msg.Key, Seq: r.msg.Seq, Entity: r.self.id,
		Value: v, Row: row, Index: r.index, Series: series, Kind: r.self.kind, Op: op})
	r.index++
}
