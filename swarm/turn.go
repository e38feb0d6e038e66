package swarm

import (
	"iter"

	"github.com/simnode/simnode/sim"
)

// Turn is what an agent acts through. It is valid until the agent's function returns.
type Turn[S any] struct {
	swarm   *Swarm[S]
	block   *block[S]
	context *sim.Context
	// streams is added to an agent's ID to choose its random stream in this step.
	streams uint64
	dice    dice

	// self is the current agent in the index. It is nil at the start of the run.
	self *point
	// near is nil until the current agent has asked for its neighbours.
	near []int32
	// key is that of the current agent after its turn.
	key     uint64
	removed bool

	// seen holds the agents that the block sees, as the last step left them. The first are its own.
	seen  []Agent[S]
	index index
	// next holds the block's agents after their turns, and born those that they have spawned.
	next, born []Agent[S]
	// growth holds the change in the number of agents, by kind.
	growth [MaxKinds]int

	// The rest is memory for reuse.
	order   []int32
	others  []Agent[S]
	laps    []sim.Vec
	viewers []int
	post    post[S]
}

// Context returns the context for time, series, totals, and events to entities. Its entity is the
// agent's block, so calls such as Remove and Near fail the run.
func (t *Turn[S]) Context() *sim.Context { return t.context }

// Rand returns the agent's own random stream. It depends on the seed, the agent and the step.
func (t *Turn[S]) Rand() *sim.Rand { return t.context.Rand() }

// Near yields copies of the other agents that were within sight when the step began, as they were
// then. Their order is random. On a torus, the position of one across a seam lies beyond that
// seam, so that differences of positions are right.
func (t *Turn[S]) Near() iter.Seq[Agent[S]] {
	return func(yield func(Agent[S]) bool) {
		seen := t.seen
		for _, i := range t.neighbours() {
			if !yield(seen[i]) {
				return
			}
		}
	}
}

// CountNear returns the number of agents that Near yields.
func (t *Turn[S]) CountNear() int { return len(t.neighbours()) }

func (t *Turn[S]) neighbours() []int32 {
	if t.self == nil {
		fail("an agent has no neighbours yet in Kind.Start: look around in Kind.Step")
	}
	if t.near == nil {
		t.near = t.index.near(t.self)
		t.dice.shuffle(t.near)
	}
	return t.near
}

// Spawn adds an agent anywhere, and returns its ID. It is seen, and acts, from the next step on.
func (t *Turn[S]) Spawn(kind int, at sim.Vec, state S) uint64 {
	t.checkKind("Spawn", kind)
	id := t.block.NextID
	t.block.NextID += uint64(t.swarm.layout.count())
	t.born = append(t.born, Agent[S]{keyOf(id, kind), at, state})
	t.growth[kind]++
	return id
}

// Become changes the agent's kind from the next step on. It keeps its ID.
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

// Remove takes the agent out of the swarm. Others still see it in this step.
func (t *Turn[S]) Remove() { t.removed = true }

func keyOf(id uint64, kind int) uint64 { return id<<kindBits | uint64(kind) }

// take lets the agent that was last appended to t.next take its turn. act may be nil.
func (t *Turn[S]) take(act func(t *Turn[S], a *Agent[S])) {
	if act == nil {
		return
	}
	last := len(t.next) - 1
	a := &t.next[last]
	t.key = a.key
	t.near = nil
	t.context.RestartStream(t.streams + t.key>>kindBits)
	act(t, a)
	a.key = t.key
	if t.removed {
		t.removed = false
		t.growth[a.Kind()]--
		t.next = t.next[:last]
	}
}
