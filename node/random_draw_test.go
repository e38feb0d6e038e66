package node_test

import (
	"math"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/sim"
)

// recipe describes a random model. Every addition to package sim gets an action or a field here,
// its use in random_model_test.go, and its meaning in reference_test.go.
type recipe struct {
	Seed     uint64
	Space    sim.Space
	Limits   sim.Limits
	End      sim.Time
	Entities int
	Placing  placing
	Kinds    []behaviour
	// Step is the usual time between two ticks of an entity.
	Step sim.Duration
	// PublicTypes is how many types of attributes are declared: 1 to 3. With more than one,
	// lookNear also sums.
	PublicTypes int
	// StopEvery, if not 0, lets entities stop the run from StopFrom on.
	StopEvery sim.Duration
	StopFrom  sim.Time
	// Faults lists the rule violations that about one tick in FaultOdds commits, from FaultsFrom
	// on.
	Faults     []violation
	FaultsFrom sim.Time
	FaultOdds  int64
	Antithetic bool
	Sequential bool
	// Rush is true for the models of drawRush.
	Rush bool
	// Layers is nil but for the models of drawLayeredRecipe.
	Layers *layerRecipe
	// Reach is nil but for the models of drawReachRecipe.
	Reach *reachRecipe
	// Watching is nil but for the models of drawWatchRecipe.
	Watching *watchRecipe
	// Inputs is nil but for the models of drawInputRecipe.
	Inputs []sim.Input
	// Stretch is how far periodic events stretch. It is 0 but for the models of drawStretchRecipe.
	Stretch int
	// Apart, if not 0, is the seed of drawApart.
	Apart uint64
	// Buffers is true for the models of drawBufferRecipe.
	Buffers bool
	// Growth is 0 but for the models of drawGrowingRecipe.
	Growth int64
	// Edition is 0 but for the models of TestRandomModelsResumeAfterEdits.
	Edition edition
	// Shares makes setup give values to a new field that has no default.
	Shares bool
	// Appointments is nil but for the models of TestRandomModelsResumeAfterEditsOfEvents.
	Appointments []appointment
}

// behaviour describes the behaviour of the entities of one kind.
type behaviour struct {
	// Weights holds the relative probability of each action. A tick takes up to PerTick actions.
	Weights []float64
	PerTick int64
	// Lockstep puts ticks on multiples of Step, so that many events fall on one time.
	Lockstep bool
	// Rests is the share of ticks that are followed by a long rest.
	Rests float64
	// Shy is the share of entities that do not publish at their start.
	Shy float64
	// Rich kinds have slices, strings and a resource in their state, and some a StateCodec.
	Rich bool
	// Heading, if not NaN, is the direction of all movement in radians.
	Heading float64
}

type action int

const (
	glide action = iota
	travel
	hop
	creep
	hide
	lookNear
	lookNearest
	lookWithin
	tell
	sendLarge
	setTimer
	cancelTimer
	burst
	spawn
	remove
	observe
	scribble
	request
	actions
)

type placing int

const (
	uniform placing = iota
	clustered
	lattice
	onePoint
	outside
	placings
)

// violation is a way to break the rules.
type violation int

const (
	pastEvent violation = iota
	earlySend
	farSend
	unknownReceiver
	unhandledEvent
	foreignCancel
	endlessChain
	endlessSpawning
	undeclaredStop
	modelPanic
	badLabel
	idleRelease
	wideQuery
	speeding
	farJump
	futureMotion
	infiniteMotion
	farSpawn
	violations
)

func oneOf[T any](r *sim.Rand, list ...T) T { return list[r.IntN(int64(len(list)))] }

// drawRecipe draws a model that may fail, stop early, need a single region, or jump farther than it
// declares.
func drawRecipe(seed uint64) *recipe {
	r := new(sim.NewRand(seed, 99))
	p := &recipe{
		Seed: seed, Step: sim.Second, End: sim.Time(sim.Duration(4+r.IntN(20)) * sim.Second),
		Entities: int(1 + r.IntN(oneOf[int64](r, 6, 30, 60, 60))), PublicTypes: int(1 + r.IntN(3)),
		Placing: oneOf(r, uniform, uniform, placing(r.IntN(int64(placings)))), Antithetic: r.Bernoulli(0.1),
	}
	p.Limits.Lookahead = oneOf(r, 1, sim.Millisecond, 30*sim.Millisecond, 100*sim.Millisecond, 100*sim.Millisecond, sim.Second, 5*sim.Second)
	if r.Bernoulli(0.04) {
		p.Limits.Lookahead = 0
	}
	p.Sequential = p.Entities%2 == 0
	if r.Bernoulli(0.88) {
		p.drawSpace(r)
	}
	for range 1 + r.IntN(4) {
		p.Kinds = append(p.Kinds, drawBehaviour(r))
	}
	if p.Limits.Lookahead > 0 && r.Bernoulli(0.35) {
		p.drawRush(r)
	}
	if r.Bernoulli(0.12) {
		p.StopEvery, p.StopFrom = oneOf(r, sim.Second, 1700*sim.Millisecond, 7*sim.Second), sim.Time(r.IntN(int64(p.End)))
	}
	if r.Bernoulli(0.2) {
		p.FaultsFrom, p.FaultOdds = sim.Time(r.IntN(int64(p.End))), oneOf[int64](r, 1, 3, 30)
		for range 1 + r.IntN(2) {
			p.Faults = append(p.Faults, violation(r.IntN(int64(violations))))
		}
	}
	return p
}

// drawSpace draws a space that is usually many ranges long, so that regions lack ghosts of most
// entities, and often narrow, so that even a few entities meet.
func (p *recipe) drawSpace(r *sim.Rand) {
	l := &p.Limits
	l.Range = oneOf(r, 1, 4, r.Uniform(1, 40))
	length := l.Range * oneOf(r, 2, 8, 16, r.Uniform(5, 60))
	width := oneOf(r, length, max(length/6, 2*l.Range), 2*l.Range)
	if r.Bernoulli(0.85) {
		l.Speed = l.Range * oneOf(r, 0.05, 0.25, 0.5, 1, 3)
		l.Hop = l.Speed * oneOf(r, 0, 0, 0, 1, 30.0)
	}
	l.LocalSends = r.Bernoulli(0.4)
	s := sim.Space{Kind: sim.Plane, Dims: oneOf(r, 2, 2, 3), Bounds: sim.Box{Max: sim.Vec{X: length, Y: width, Z: 2 * l.Range}}}
	switch r.IntN(3) {
	case 0:
		shift := oneOf(r, 0, -length/2, 1e6)
		s.Bounds.Min.X, s.Bounds.Max.X = shift, shift+length
	case 1:
		s.Kind, s.Periodic = sim.Torus, [3]bool{true, r.Bernoulli(0.6), s.Dims == 3 && r.Bernoulli(0.5)}
	case 2:
		// At the smallest scale, the tolerance of 2 m matters.
		scale := oneOf(r, 10, 1e3, min(1e5, 3e7/length, 1.5e7/width))
		l.Range, l.Speed, l.Hop = l.Range*scale, l.Speed*scale, l.Hop*scale
		s = earthPatch(r, length*scale/metresPerDegree, width*scale/metresPerDegree)
	}
	if r.Bernoulli(0.02) {
		l.Range = 0
	}
	p.Space = s
}

// drawRush makes the model use all of its limits at once, which other models rarely do: entities on
// a line move head-on at top speed and query the whole range in every tick. All of them also take
// one or two other kinds of action.
func (p *recipe) drawRush(r *sim.Rand) {
	p.Rush, p.Entities, p.End = true, 20+int(r.IntN(40)), sim.Time(sim.Duration(6+r.IntN(10))*sim.Second)
	p.Placing = uniform
	l := &p.Limits
	l.Lookahead = oneOf(r, 1, 10*sim.Millisecond, 300*sim.Millisecond, 300*sim.Millisecond)
	l.Range, l.Speed = 40, oneOf(r, 3, 10.0)
	if l.Lookahead > 100*sim.Millisecond {
		l.Speed = oneOf(r, 10, 40.0)
	}
	besides := []action{oneOf(r, glide, hop, hop, creep, spawn, spawn), oneOf(r, glide, glide, tell, hide, remove)}
	l.Hop = 0
	if besides[0] == hop {
		l.Hop = oneOf(r, 0, 5*l.Speed)
	}
	length := (60 + 20*l.Speed*l.Lookahead.Seconds() + 2*l.Hop) * oneOf(r, 3, 6.0)
	p.Space = sim.Space{Kind: sim.Torus, Dims: 2, Periodic: [3]bool{true}, Bounds: sim.Box{Max: sim.Vec{X: length, Y: 1}}}
	if besides[0] == creep || r.Bernoulli(0.1) {
		length = (length + 1000) / metresPerDegree
		p.Space = sim.Space{Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Min: sim.Vec{X: -length / 2}, Max: sim.Vec{X: length / 2, Y: 1e-5}}}
	} else if r.Bernoulli(0.3) {
		p.Space.Kind, p.Space.Periodic = sim.Plane, [3]bool{}
	}
	p.Kinds = nil
	for i := range 2 + 2*r.IntN(2) {
		h := behaviour{Weights: make([]float64, actions), PerTick: 1, Heading: float64(i%2) * math.Pi, Shy: oneOf(r, 0, 0.5)}
		h.Weights[lookNearest], h.Weights[besides[0]] = oneOf(r, 1, 10.0), 2
		h.Weights[besides[1]]++
		if besides[0] != hop {
			h.Weights[glide] += 2
		}
		p.Kinds = append(p.Kinds, h)
	}
}

const metresPerDegree = 111_195

// earthPatch returns a part of the earth: anywhere, across the antimeridian, or around a pole.
func earthPatch(r *sim.Rand, length, width float64) sim.Space {
	west := oneOf(r, -length/2, 180-length/2)
	south := max(-width/2, -90)
	box := sim.Box{Min: sim.Vec{X: west, Y: south}, Max: sim.Vec{X: math.Remainder(west+length, 360), Y: -south}}
	if r.Bernoulli(0.25) {
		box = sim.Box{Min: sim.Vec{X: -180, Y: max(90-length/3, -90)}, Max: sim.Vec{X: 180, Y: 90}}
	}
	return sim.Space{Kind: sim.Earth, Dims: 3, Bounds: box}
}

// drawBehaviour omits many actions and makes a few frequent, because bugs stay hidden if every
// entity does a little of everything.
func drawBehaviour(r *sim.Rand) behaviour {
	h := behaviour{
		PerTick: 1 + r.IntN(4), Lockstep: r.Bernoulli(0.5), Rests: oneOf(r, 0, 0, 0.1, 0.4),
		Shy: oneOf(r, 0, 0, 0.2, 1), Rich: r.Bernoulli(0.4), Heading: oneOf(r, math.NaN(), math.NaN(), 0, math.Pi),
	}
	for a := range actions {
		w := oneOf(r, 0, 0, 1, 1, 5.0)
		switch a {
		case lookNear:
			w += 2
		case creep:
			w *= oneOf(r, 0, 0, 1.0)
		case remove, hide:
			w /= 5
		}
		h.Weights = append(h.Weights, w)
	}
	return h
}

// tameRecipe draws a model that runs to its end with any number of regions, and never rolls back.
func tameRecipe(seed uint64) *recipe {
	p := drawRecipe(seed)
	p.Faults, p.StopEvery = nil, 0
	p.Entities += 5
	p.End += sim.Time(6 * sim.Second)
	p.Limits.Lookahead = max(p.Limits.Lookahead, 1)
	p.Kinds[0].Rests = 0.4 // so that checkpoints meet entities that have not changed
	p.Kinds[len(p.Kinds)-1].Weights[tell] += 3
	for i := range p.Kinds {
		if w := p.Kinds[i].Weights; p.Limits.Speed > 0 {
			w[glide], w[hop], w[creep] = w[glide]+w[hop]+1, 0, 0
		}
	}
	return p
}

func tameProgram(t testing.TB, seed uint64) *sim.Program { return tameRecipe(seed).program(t) }

func (p *recipe) program(t testing.TB) *sim.Program { return p.programIn(t, nil) }

// programIn sets the model up with its plain states in a file, which may be nil.
func (p *recipe) programIn(t testing.TB, file *paging.File) *sim.Program {
	model := sim.Define(sim.Model{Name: "random"}, setUpWithAppointments)
	setup := declared.Setup{Antithetic: p.Antithetic, Paging: file}
	prog, err := sim.NewProgramWith(model, p, sim.Space{}, p.Seed, p.End, nil, setup)
	if err != nil {
		t.Fatalf("seed %d: %v", p.Seed, err)
	}
	if p.Inputs != nil {
		prog.Journal = sim.NewJournal(slices.Clone(p.Inputs))
	}
	if p.Apart != 0 {
		prog.Apart = drawApart(p.Apart, prog)
	}
	return prog
}
