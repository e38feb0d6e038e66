package swarm

import (
	"fmt"

	"github.com/simnode/simnode/sim"
)

// Turn is what an agent acts through. It is valid until the agent's function returns.
type Turn[S any] struct {
	swarm *Swarm[S]
	block *block[S]
	// extra is nil in a plain swarm.
	extra   *extra[S]
	context *sim.Context
	// streams is added to an agent's ID to choose its random stream in this phase.
	streams uint64
	dice    dice
	// owned holds the positions of the agents whose turns the block runs.
	owned box

	// key is that of the current agent after its turn, and 0 between turns.
	key     uint64
	removed bool
	// self is the current agent in its outlook. That is nil where agents cannot look around.
	self    int32
	outlook *outlook[S]
	sight   *sight
	// near is nil until the current agent has asked for its neighbours. nearDice shuffles them.
	near       []int32
	nearDice   dice
	isShuffled bool

	// outlooks has an element for each of Swarm.ranges.
	outlooks []outlook[S]
	// order holds the block's own agents in the order of their turns.
	order []int32
	// sums holds a row for each of those: the sum of each term, and the number of neighbours.
	sums []float64
	// next holds the block's agents after their turns, and born those that they have spawned.
	next, born []Agent[S]
	// growth holds the change in the number of agents, by kind.
	growth [MaxKinds]int
	// takes holds the claims on fields.
	takes sim.ClaimBatch

	// The rest is memory for reuse.
	seen, others, afar []Agent[S]
	laps               []sim.Vec
	receivers          []sim.EntityID
	guide              guide
	trail              trail
	parcels, forwards  post[Agent[S]]
	claims, farClaims  post[claim[S]]
}

func (s *Swarm[S]) newTurn() any {
	return &Turn[S]{swarm: s, outlooks: make([]outlook[S], len(s.ranges))}
}

// Context returns the context for time, series, totals, fields, and events to entities. Its entity
// is the agent's block, so calls such as Remove and Near fail the run.
func (t *Turn[S]) Context() *sim.Context { return t.context }

// Rand returns the agent's own random stream. It depends on the seed, the agent, the step and the
// phase.
func (t *Turn[S]) Rand() *sim.Rand { return t.context.Rand() }

// Spawn adds an agent anywhere, and returns its ID. It is seen, and acts, from the next phase on.
func (t *Turn[S]) Spawn(kind int, at sim.Vec, state S) uint64 {
	t.checkKind("Spawn", kind)
	id := t.block.NextID
	if id > maxID {
		fail("the block has used all of its IDs: revive removed agents with Become instead of Spawn")
	}
	t.block.NextID += t.idStep()
	t.born = append(t.born, Agent[S]{keyOf(id, kind), at, state})
	t.growth[kind]++
	return id
}

func (t *Turn[S]) idStep() uint64 {
	if t.swarm.divides() {
		return t.extra.Division.IDStep
	}
	return uint64(t.swarm.layout.count())
}

// Become changes the agent's kind from the next phase on. It keeps its ID.
func (t *Turn[S]) Become(kind int) {
	t.checkKind("Become", kind)
	t.growth[t.key%MaxKinds]--
	t.growth[kind]++
	t.key = keyOf(t.key>>kindBits, kind)
}

func (t *Turn[S]) checkKind(call string, kind int) {
	if last := len(t.swarm.spec.Kinds) - 1; kind < 0 || kind > last {
		fail("Turn.%s was given kind %d: pass an index in Spec.Kinds, from 0 to %d", call, kind, last)
	}
}

// Remove takes the agent out of the swarm. Others still see it in this phase.
func (t *Turn[S]) Remove() { t.removed = true }

func keyOf(id uint64, kind int) uint64 { return id<<kindBits | uint64(kind) }

// run lets the agent that was last appended to t.next act. act may be nil. The caller must have
// deferred nameAgent.
func (t *Turn[S]) run(act func(t *Turn[S], a *Agent[S])) {
	if act == nil {
		return
	}
	last := len(t.next) - 1
	a := &t.next[last]
	t.key = a.key
	t.near = nil
	t.context.RestartStream(t.streams + t.key>>kindBits)
	act(t, a)
	a.key, t.key = t.key, 0
	if t.removed {
		t.removed = false
		t.growth[a.Kind()]--
		t.next = t.next[:last]
	}
}

// nameAgent adds the current agent to a panic of its function. The stack stays as it is.
func (t *Turn[S]) nameAgent() {
	if t.key == 0 {
		return
	}
	who := t.swarm.nameOf(Agent[S]{key: t.key})
	switch v := recover().(type) {
	case nil: // runtime.Goexit
	case *sim.Breach:
		fail("%s: %s", who, v.Reason)
	default:
		fail("%s: the model panicked: %v", who, v)
	}
}

func (s *Swarm[S]) nameOf(a Agent[S]) string {
	return fmt.Sprintf("agent %d of kind %s", a.ID(), s.spec.Kinds[a.Kind()].Name)
}
