package node_test

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// core is the state of a plain kind. Hash accumulates everything that the entity learns.
type core struct {
	Hash   uint64
	Flag   bool // padding after it
	Kin    int32
	Timers [3]sim.Ref
	Known  [3]sim.EntityID
	// Published is set once the entity has published. It last did so at time At, at position
	// Anchor.
	Published bool
	Anchor    sim.Vec
	At        sim.Time
	// Retried is 1 + the last step in which the entity acted on an answer.
	Retried sim.Time
	Turns   [len(turnEvents{})]sim.Turn
}

func (s *core) fold(x uint64) { s.Hash = sim.Digest(s.Hash, x, s.Hash>>7) }

func (s *core) foldFloats(list ...float64) {
	for _, x := range list {
		s.fold(math.Float64bits(x))
	}
}

// rich is the state of a rich kind.
type rich struct {
	Core   core
	Name   string
	List   []int16
	Nested []struct{ Inner [2][]uint32 }
	Line   sim.Queue[uint32]
	Stock  stock
	// Histograms is empty unless the recipe has Growth.
	Histograms histograms
}

// coded is the state of a rich kind with a StateCodec.
type coded struct {
	Rich  rich
	Tally tally
}

// extras is what a handler of a rich kind has besides its rich state. tally may be nil.
type extras struct {
	tally   *tally
	request func(job uint32, priority int, patience sim.Duration)
	release func()
}

// tally is a state with its own AppendState and LoadState.
type tally struct{ counts map[uint8]uint8 }

func (t *tally) AppendState(dst []byte) []byte {
	for _, k := range slices.Sorted(maps.Keys(t.counts)) {
		dst = append(dst, k, t.counts[k])
	}
	return dst
}

func (t *tally) LoadState(data []byte) error {
	t.counts = map[uint8]uint8{}
	for ; len(data) >= 2; data = data[2:] {
		t.counts[data[0]] = data[1]
	}
	return nil
}

type (
	letter struct {
		Hash  uint64
		Small uint8 // padding after it
		About sim.EntityID
	}
	parcel struct {
		Words [40]uint64
		Small uint8
	}
	mood struct {
		Level int32
		Age   float64
	}
	wealth   struct{ Coins [4]float64 }
	sighting struct {
		Other sim.EntityID `col:"other"`
		Dist  float64      `col:"distance" unit:"m"`
		Tag   [5]byte      `col:"tag"`
		Note  string       `col:"note" size:"7"`
	}
)

// randomModel is a recipe together with the kinds, events and series declared for it.
type randomModel struct {
	*recipe
	*layers
	reach
	outside outsideEvents
	turns   turnEvents
	space   *spatial.Space
	// buffers is nil unless the recipe has Buffers.
	buffers *buffers
	// adding is the ID of the entity that setup adds next.
	adding sim.EntityID
	// shuffles and gaps count the calls of order and of inAnyOrder.
	shuffles, gaps uint64

	tick, loop, orphan sim.Event[sim.None]
	notes              []sim.Event[letter] // one for each priority
	parcel             sim.Event[parcel]
	served             sim.Event[uint32]

	kinds []randomKind
	sets  []sim.KindSet
	// breeder is a kind whose entities spawn one another without end.
	breeder sim.Kind[sim.None]

	mood   sim.Public[mood]
	level  sim.PublicField
	wealth sim.Public[wealth]
	size   sim.Public[uint16]
	riches sim.NearSum[wealth]

	counter   sim.Counter
	gauge     sim.Gauge
	summed    sim.SummedGauge
	sample    sim.Sample
	labeled   sim.LabeledGauge
	keyed     sim.KeyedSeries
	sightings sim.FullTable[sighting]
}

// randomKind hides whether a kind is plain or rich.
type randomKind struct {
	add   func(sim.Vec) sim.EntityID
	spawn func(c *sim.Context, at sim.Vec, s core, parent *rich) sim.EntityID
}

// agent is the entity that handles an event; rich and extras are nil for a plain kind.
type agent struct {
	*randomModel
	*core
	c      *sim.Context
	r      *sim.Rand
	habits *behaviour
	rich   *rich
	extras *extras
	// isWalker is set for an entity on the grid.
	isWalker bool
	// sight is the range of the entity's kind.
	sight float64
}

func setUpRandom(b *sim.Builder, p *recipe) error { return (&randomModel{recipe: p}).setUp(b) }

func (m *randomModel) setUp(b *sim.Builder) (err error) {
	withResults(b)
	p := m.recipe
	if p.Buffers {
		m.buffers = newBuffers(p.Seed)
		defer m.buffers.finish()
	}
	b.SetSpace(p.Space)
	b.SetLimits(p.Limits)
	b.AllowSpeculation()
	if p.Sequential {
		b.SetSequential()
	}
	if p.StopEvery > 0 {
		b.SetStopEvery(p.StopEvery)
	}
	if p.Space.Kind != sim.NoSpace {
		if m.space, err = spatial.New(p.Space); err != nil {
			return err
		}
	}
	if p.Watching != nil {
		m.setUpWatching(b)
		return nil
	}
	defer m.addBystanders(b)
	if p.Seed%3 > 0 { // the hints are often wrong
		b.ExpectNearbySends(p.Limits.Range)
	}
	if p.Seed%2 == 0 {
		b.ExpectHub(sim.Vec{})
	}
	if m.declare(b); p.Layers != nil {
		m.declareLayers(b)
	}
	order := m.order(len(p.Kinds))
	for _, i := range order {
		if p.Kinds[i].Rich {
			m.declareRich(b, i)
		} else {
			m.declarePlain(b, i)
		}
	}
	m.kinds = inRecipeOrder(m.kinds, order)
	m.sets = inRecipeOrder(m.sets, order)
	m.breeder = sim.DefineKind[sim.None](b, "breeder", "")
	sim.OnStart(m.breeder, func(c *sim.Context, _ *sim.None) { sim.Spawn(c, m.breeder, m.position(c), sim.None{}) })
	r := b.Stream("places")
	for i := range p.Entities {
		m.adding++
		id := m.someKind(r, i).add(m.place(r))
		b.SetWeight(id, oneOf(r, 1, 1, 0, 9.0))
		if r.Bernoulli(0.3) {
			oneOf(r, m.notes...).Init(b, id, oneOf(r, 0, sim.Time(p.Step), p.End-1, p.End, sim.Never), letter{Small: 5})
		}
	}
	if seats := b.Stream("seats"); p.Seed%2 == 0 && !p.Layers.isLong() {
		at := make([]sim.Vec, p.Entities)
		for i := range at {
			at[i] = m.place(seats)
		}
		b.SetSeats(1, len(at), func(i int) sim.Vec { return at[i] })
	}
	if p.Layers != nil && p.Layers.HasGrid {
		m.declareWalkers(b)
	}
	if p.Reach != nil {
		return m.declareReach(b)
	}
	return nil
}

func (m *randomModel) declare(b *sim.Builder) {
	m.notes = make([]sim.Event[letter], sim.Statistics+1)
	m.inAnyOrder(b,
		func() { m.tick = sim.DefineEvent[sim.None](b, m.renamed(b, "event", "tick"), sim.Planned) },
		func() { m.loop = sim.DefineEvent[sim.None](b, "loop", sim.State) },
		func() { m.orphan = sim.DefineEvent[sim.None](b, "orphan", sim.Interaction) },
		func() {
			for _, i := range m.order(len(m.notes)) {
				name := m.renamed(b, "event", "note-"+sim.Priority(i).String())
				m.notes[i] = sim.DefineEvent[letter](b, name, sim.Priority(i))
			}
		},
		func() { m.parcel = sim.DefineEvent[parcel](b, "parcel", sim.State) },
		func() { m.served = sim.DefineEvent[uint32](b, "served", sim.State) },
	)
	sim.ExpectRead(b, m.served, m.notes, func(p *uint32) *int32 { return (*int32)(unsafe.Pointer(p)) })
	if m.Reach != nil {
		m.story = sim.DefineEvent[story](b, "story", sim.State)
	}
	if m.Inputs != nil {
		m.outside.declare(b)
	}
	m.declareTurns(b)
	publics := []func(){
		func() {
			m.mood = sim.DefinePublic[mood](b)
			m.level = m.mood.Field(b, "Level")
		},
		func() { m.wealth, m.riches = sim.DefinePublic[wealth](b), sim.DefineNearSum[wealth](b) },
		func() { m.size = sim.DefinePublic[uint16](b) },
	}
	m.inAnyOrder(b, publics[:max(m.PublicTypes, 1)]...)
	keyName := func(key uint64) string { return fmt.Sprint(key) }
	m.inAnyOrder(b,
		func() { m.counter = sim.DefineCounter(b, m.renamed(b, "series", "counter"), "1", "") },
		func() { m.gauge = sim.DefineGauge(b, "gauge", "1", "", 0) },
		func() { m.summed = sim.DefineSummedGauge(b, "summed", "1", "", m.resolution()) },
		func() { m.sample = sim.DefineSample(b, "sample", "m", "") },
		func() { m.labeled = sim.DefineLabeledGauge(b, "labeled", "1", "", []string{"a", "b", "c"}) },
		func() { m.keyed = sim.DefineKeyedSeries(b, sim.SampleSeries, "keyed", "1", "", keyName) },
		func() { m.sightings = sim.DefineFullTable[sighting](b, "sightings", "") },
	)
}

// declareRich declares a kind whose entities all start from one template, or from their parent.
// Every third has a StateCodec, which keeps its events from running speculatively.
func (m *randomModel) declareRich(b *sim.Builder, i int) {
	if (m.Seed+uint64(i))%3 > 0 {
		declareRichAs(m, b, i, rich{}, func(s *rich) (*rich, *tally) { return s, nil })
		return
	}
	declareRichAs(m, b, i, coded{Tally: tally{map[uint8]uint8{}}}, func(s *coded) (*rich, *tally) { return &s.Rich, &s.Tally })
}

func declareRichAs[S any](m *randomModel, b *sim.Builder, i int, template S, parts func(*S) (*rich, *tally)) {
	richOf := func(s *S) *rich { r, _ := parts(s); return r }
	k := sim.DefineKind[S](b, fmt.Sprint("rich", i), "")
	if m.Seed%2 == 0 {
		sim.Project(k, func(s *S) core {
			shown := richOf(s).Core
			shown.fold(uint64(len(richOf(s).List)))
			return shown
		})
	}
	resource := sim.DefineResource(b, k, sim.ResourceSpec[S, uint32]{
		Name: fmt.Sprint("desk", i), Labels: []string{"desk"}, Servers: []int{1 + i%2},
		Queue: func(s *S) *sim.Queue[uint32] { return &richOf(s).Line },
		Start: func(c *sim.Context, s *S, job uint32, waited sim.Duration) {
			richOf(s).Core.fold(uint64(waited))
			m.served.Schedule(c, c.Rand().ExpDuration(2*m.Step), job)
		},
		Renege: func(_ *sim.Context, s *S, job uint32) { richOf(s).Core.fold(uint64(job)) },
	})
	sim.Handle(k, m.served, func(c *sim.Context, s *S, _ uint32) { resource.Release(c, s) })
	sim.OnFork(k, func(c *sim.Context, s *S) {
		resource.RenewPatience(c, s, func(uint32) sim.Duration { return oneOf(c.Rand(), 0, m.Step, sim.Forever) })
	})
	sight := setRange(m, k, i)
	handleAll(m, k, func(c *sim.Context, s *S) agent {
		r, counts := parts(s)
		x := &extras{tally: counts, release: func() { resource.Release(c, s) }}
		x.request = func(job uint32, priority int, patience sim.Duration) { resource.Request(c, s, job, priority, patience) }
		return agent{m, &r.Core, c, c.Rand(), &m.Kinds[i], r, x, false, sight}
	})
	*richOf(&template) = rich{List: make([]int16, 2, 4), Nested: []struct{ Inner [2][]uint32 }{{[2][]uint32{{1}, {2, 3}}}}}
	m.kinds = append(m.kinds, randomKind{
		add: func(at sim.Vec) sim.EntityID {
			s := template
			if m.buffers != nil {
				richOf(&s).Stock = m.buffers.next(m.adding)
			}
			return sim.Add(k, at, s)
		},
		spawn: func(c *sim.Context, at sim.Vec, s core, parent *rich) sim.EntityID {
			child := template
			r := richOf(&child)
			if parent != nil {
				*r = *parent
			}
			r.Core, r.Line = s, sim.Queue[uint32]{}
			return sim.Spawn(c, k, at, child)
		},
	})
}

func handleAll[S any](m *randomModel, k sim.Kind[S], as func(*sim.Context, *S) agent) {
	if m.sets = append(m.sets, k.Set()); m.layers != nil {
		handleLayers(m.layers, k, m.Edition, as)
	}
	if m.Reach != nil {
		sim.Handle(k, m.story, func(c *sim.Context, s *S, p story) { as(c, s).onStory(p) })
	}
	if m.Inputs != nil {
		handleInputs(&m.outside, k, m.Edition, as)
	}
	changeTurns := handleTurns(m, k, as)
	sim.OnStart(k, func(c *sim.Context, s *S) {
		as(c, s).start()
		changeTurns(c, s, 1)
	})
	sim.OnFork(k, func(c *sim.Context, s *S) {
		visitInFork(as(c, s), k, as)
		as(c, s).onFork()
	})
	sim.Handle(k, m.tick, func(c *sim.Context, s *S, _ sim.None) {
		as(c, s).onTick()
		changeTurns(c, s, 0.1)
	})
	sim.Handle(k, m.loop, func(c *sim.Context, _ *S, _ sim.None) { c.Again(0) })
	for _, e := range m.notes {
		sim.Handle(k, e, func(c *sim.Context, s *S, n letter) { as(c, s).onNote(n) })
	}
	sim.Handle(k, m.parcel, func(c *sim.Context, s *S, p parcel) {
		as(c, s).fold(p.Words[0] + p.Words[39] + uint64(p.Small))
		if c.Rand().Bernoulli(0.2) {
			c.Again(oneOf(c.Rand(), 0, m.Step))
		}
	})
}

func (m *randomModel) place(r *sim.Rand) sim.Vec {
	share := func() float64 {
		switch m.Placing {
		case clustered:
			return oneOf(r, r.Float64(), 0.5+r.Float64()/100)
		case lattice:
			return float64(r.IntN(16)) / 16
		case onePoint:
			return 0.5
		case outside:
			return r.Uniform(-0.3, 1.3)
		}
		return r.Float64()
	}
	if m.space == nil {
		return sim.Vec{}
	}
	lo, hi := m.Space.Bounds.Min, m.Space.Bounds.Max
	if hi.X < lo.X {
		hi.X += 360
	}
	at := sim.Vec{X: lo.X + (hi.X-lo.X)*share(), Y: lo.Y + (hi.Y-lo.Y)*share()}
	if m.Space.Dims == 3 {
		at.Z = lo.Z + (hi.Z-lo.Z)*share()
	}
	return m.space.Wrap(at)
}

func (m *randomModel) position(c *sim.Context) sim.Vec {
	if m.space == nil {
		return sim.Vec{}
	}
	return c.Position()
}

func (a agent) start() {
	a.fold(a.r.Uint64())
	if !a.r.Bernoulli(a.habits.Shy) {
		a.do([]action{glide, hop}[a.r.Pick([]float64{0.1 + a.habits.Weights[glide], a.habits.Weights[hop]})])
	}
	a.useLayers()
	a.tick.Schedule(a.c, oneOf(a.r, 0, a.pause()), sim.None{})
}

// pause returns the time until the next tick.
func (a agent) pause() sim.Duration {
	step := a.Step
	if a.r.Bernoulli(a.habits.Rests) {
		step *= 5
	}
	if a.habits.Lockstep {
		return step - sim.Duration(a.c.Now())%a.Step
	}
	return 1 + a.r.ExpDuration(step)
}

func (a agent) onTick() {
	if len(a.Faults) > 0 && a.c.Now() >= a.FaultsFrom && a.r.IntN(a.FaultOdds) == 0 {
		a.commit(oneOf(a.r, a.Faults...))
	}
	if a.StopEvery > 0 && a.c.Now() >= a.StopFrom && a.r.Bernoulli(0.1) {
		a.c.Stop()
	}
	for range 1 + a.r.IntN(a.habits.PerTick) {
		a.do(action(a.r.Pick(a.habits.Weights)))
	}
	a.useReach()
	if a.useLayers(); a.Rush {
		a.see(a.c.Near(a.sight, a.heed(a.sight, sim.AnyKind)))
	}
	a.c.Again(a.pause())
}

func (a agent) onNote(n letter) {
	a.fold(n.Hash ^ uint64(n.Small)<<40 ^ uint64(a.c.Source()))
	a.learn(n.About)
	a.c.Logf("note from %d", a.c.Source())
	if a.r.Bernoulli(0.1) {
		a.do(oneOf(a.r, lookNear, cancelTimer, action(a.r.Pick(a.habits.Weights))))
	}
}

func (a agent) learn(id sim.EntityID) { a.Known[a.r.IntN(3)] = id }

func (a agent) do(what action) {
	c, r := a.c, a.r
	switch what {
	case tell:
		if to, d, ok := a.route(); ok {
			oneOf(r, a.notes...).Send(c, to, d, letter{a.Hash, 7, oneOf(r, c.Self(), a.Known[0])})
		}
	case sendLarge:
		if to, d, ok := a.route(); ok {
			a.parcel.Send(c, to, d, parcel{Words: [40]uint64{0: a.Hash, 39: 2}, Small: 9})
		}
	case setTimer:
		timer, d := &a.Timers[r.IntN(3)], oneOf(r, 0, 1, a.Step, r.ExpDuration(3*a.Step), sim.Forever)
		if *timer = oneOf(r, a.notes...).ScheduleAt(c, c.Now().Add(d), letter{Small: 1}); r.Bernoulli(0.3) {
			*timer = a.parcel.Schedule(c, d, parcel{Small: 2})
		}
	case cancelTimer:
		a.Flag = c.Cancel(a.Timers[r.IntN(3)])
		a.fold(map[bool]uint64{true: 77}[a.Flag])
		if a.Flag {
			c.RestartStream(r.Uint64())
		}
	case burst:
		for i := range a.Timers {
			a.Timers[i] = oneOf(r, a.notes...).Schedule(c, 0, letter{Small: uint8(i)})
		}
	case spawn:
		a.spawn(a.position(c))
	case remove:
		c.Remove()
	case observe:
		n := r.IntN(5)
		a.counter.Add(c, n)
		a.summed.Add(c, n-2)
		a.gauge.Set(c, r.Normal(0, 1))
		a.labeled.Add(c, int(r.IntN(3)), r.Float64())
		a.keyed.Set(c, uint64(c.Self())%7<<60, c.Now().Seconds())
	case scribble, request:
		if a.rich != nil {
			a.doRich(what)
		}
	default:
		if a.space != nil {
			a.doInSpace(what)
		}
	}
}

func (a agent) doRich(what action) {
	s, r := a.rich, a.r
	if what == request {
		a.extras.request(uint32(a.Hash), int(r.IntN(3)), oneOf(r, 0, a.Step, sim.Forever))
		return
	}
	if a.Growth > 0 {
		a.grow()
	}
	inner := s.Nested[0].Inner[r.IntN(2)]
	a.fold(uint64(s.List[0]) + uint64(inner[0]))
	s.List[0]++
	inner[0]++
	for i := range s.Stock.First {
		s.Stock.First[i]++ // must not show in another entity
	}
	if key, t := uint8(r.IntN(3)), a.extras.tally; t != nil {
		a.fold(uint64(t.counts[0]))
		t.counts[key]++
	}
	s.List = append(s.List[:min(len(s.List), 1+int(r.IntN(5)))], int16(a.Hash))
	s.Name = string(binary.AppendUvarint(nil, a.Hash%1000))
}

// delay returns a delay for a send, often the minimum allowed.
func (a agent) delay() sim.Duration {
	l := a.Limits.Lookahead
	if a.r.Bernoulli(0.02) {
		return sim.Forever
	}
	return oneOf(a.r, l, l+a.r.ExpDuration(a.Step), l+a.Step-sim.Duration(a.c.Now().Add(l))%a.Step)
}

// receiver returns an entity that may be sent to. It may have been removed.
func (a agent) receiver() (sim.EntityID, bool) {
	if a.space != nil && (a.Limits.LocalSends || a.r.Bernoulli(0.3)) {
		seen := a.c.Near(a.sight, a.heed(a.sight, sim.AnyKind))
		if len(seen) == 0 {
			return a.c.Self(), true
		}
		return seen[oneOf(a.r, len(seen)-1, int(a.r.IntN(int64(len(seen)))))].ID, true
	}
	to := oneOf(a.r, a.Known[a.r.IntN(3)], sim.EntityID(1+a.r.IntN(int64(a.Entities))))
	return to, to != 0
}

// spawn spawns a child. Kin limits the size of a family, but not its number of generations.
func (a agent) spawn(at sim.Vec) {
	if a.Kin >= 3 {
		return
	}
	if a.Kin++; a.space != nil && a.Limits.Speed == 0 && a.r.Bernoulli(0.5) {
		at = a.place(a.r)
	}
	child := core{Hash: a.Hash, Kin: a.Kin + 1, Known: a.Known, Turns: a.Turns}
	if a.r.Bernoulli(0.3) {
		child.Kin, a.Kin = a.Kin-1, 3
	}
	id := a.someKind(a.r, math.MaxInt).spawn(a.c, a.nearby(at), child, a.rich)
	if a.learn(id); a.rich != nil {
		a.doRich(scribble)
	}
}

// commit breaks a rule, if the model has the features that the rule concerns.
func (a agent) commit(f violation) {
	c := a.c
	switch f {
	case pastEvent:
		a.tick.Schedule(c, -1, sim.None{})
	case earlySend:
		a.tick.Send(c, sim.EntityID(1+a.r.IntN(int64(a.Entities))), a.Limits.Lookahead-1, sim.None{})
	case farSend:
		a.notes[0].Send(c, oneOf(a.r, sim.EntityID(1+a.r.IntN(int64(a.Entities))), max(a.Known[0], 1)), a.delay(), letter{})
	case unknownReceiver:
		a.notes[0].Send(c, oneOf(a.r, 0, sim.EntityID(a.Entities+1), 1<<60+5), a.delay(), letter{})
	case unhandledEvent:
		if to, ok := a.receiver(); ok {
			a.orphan.Send(c, to, a.delay(), sim.None{})
		}
	case foreignCancel:
		c.Cancel(sim.Ref{At: sim.Never - 1, Key: sim.MakeKey(sim.State, c.Self()+1)})
	case endlessChain:
		a.loop.Schedule(c, 0, sim.None{})
	case endlessSpawning:
		sim.Spawn(c, a.breeder, a.position(c), sim.None{})
	case undeclaredStop:
		c.Stop()
	case modelPanic:
		panic(fmt.Sprint("hash ", a.Hash))
	case badLabel:
		a.labeled.Set(c, 3, 1)
	case idleRelease:
		if a.rich != nil && a.rich.Line.Busy() == 0 {
			a.extras.release()
		}
	default:
		a.commitInSpace(f)
	}
}
