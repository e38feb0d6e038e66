package swarm

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/sim"
)

// After the turns of a phase, each claim on an agent goes to the block that has run that agent's
// turn, and is judged there. The blocks keep their agents until the winners have been told.

// Answer is the outcome of a claim.
type Answer[S any] struct {
	Won bool
	// Target is the agent of Turn.Claim. It is as Kind.Claimed got it if the claim has won, and
	// otherwise as the claimant saw it.
	Target Agent[S]
	// Field and Amount are those of Turn.Take. Field is nil for a claim on an agent.
	Field  *sim.CellField
	Amount float64
}

// claims is what a block stores between the turns of a phase and their settlement.
type claims[S any] struct {
	// Stage is that of the turns.
	Stage stage
	// Made holds the claims of the block's agents, and Received those on them.
	Made     []outcome[S]
	Received []claim[S]
}

type outcome[S any] struct {
	Claimant uint64
	Target   Agent[S]
	Won      bool
}

type claim[S any] struct {
	Target, Lot uint64
	// At is where the target was before its turn.
	At sim.Vec
	By Agent[S]
	// Block holds the claimant, and the claim is Made[Index] there.
	Block sim.EntityID
	Index int
}

// prize tells a block that one of its claims has won.
type prize[S any] struct {
	Index  int
	Target Agent[S]
}

// Claim claims an agent that Near has yielded in this turn, such as to eat it. After all turns of
// the phase, Kind.Claimed grants at most one of the claims on that agent, and Kind.Answer tells
// each claimant.
func (t *Turn[S]) Claim(other Agent[S]) {
	s := t.swarm
	t.checkInTurn("Claim")
	t.checkTarget(other)
	made := &t.extra.Claims.Made
	x := claim[S]{
		Target: other.ID(), Lot: t.Rand().Uint64(), At: other.Position,
		By: t.next[len(t.next)-1], Block: t.context.Self(), Index: len(*made),
	}
	x.By.key = t.key
	*made = append(*made, outcome[S]{Claimant: x.By.ID(), Target: other})

	// A position across a seam has been rounded, so the claim goes to each block that may own it.
	slack := s.layout.slack
	if nearby := t.nearby(); s.divides() && nearby.contains(&x.At) {
		t.claims.addForEach(t.neighboursWithin(x.At, slack), 0, &x)
		return
	}
	s.layout.wrap(&x.At)
	if s.divides() {
		t.farClaims.addForEach(t.rootsWithin(x.At, slack), 0, &x)
	} else {
		t.claims.addForEach(t.rootsWithin(x.At, slack), 0, &x)
	}
}

func (t *Turn[S]) checkTarget(other Agent[S]) {
	t.CountNear()
	isOther := func(i int32) bool {
		seen := &t.outlook.agents[i]
		return seen.key == other.key && seen.Position == other.Position
	}
	if !slices.ContainsFunc(t.near, isOther) {
		fail("Turn.Claim needs another agent as Near has yielded it in this turn, with that position")
	}
	if t.swarm.spec.Kinds[other.Kind()].Claimed == nil {
		fail("it claims %s, which cannot decide on that: set Kind.Claimed", t.swarm.nameOf(other))
	}
}

// Take claims an amount from the cell of a field that contains a position. After all turns of the
// phase, the claims on a cell are granted in a random order while it holds enough, and Kind.Answer
// tells each claimant.
func (t *Turn[S]) Take(field *sim.CellField, at sim.Vec, amount float64) {
	t.checkInTurn("Take")
	if t.swarm.spec.Kinds[t.key%MaxKinds].Answer == nil {
		fail("it claims from a field, but would not learn the outcome: set Kind.Answer")
	}
	t.swarm.events.takes.TakeAt(t.context, &t.takes, t.key>>kindBits, field, at, amount)
}

func (t *Turn[S]) checkInTurn(call string) {
	if t.outlook == nil {
		fail("Turn.%s cannot be used in Kind.Start, Answer or Claimed: make the claim in a turn", call)
	}
}

// sendClaims sends the claims of a phase's turns. All reach their targets' blocks at one time.
func (s *Swarm[S]) sendClaims(c *sim.Context, t *Turn[S], p *phase[S]) {
	t.extra.Claims.Stage = p.stage
	s.events.takes.Await(c, &t.takes)
	quarter := s.untilNext(c) / 4
	due := c.Now().Add(2 * quarter)
	t.claims.send(s.claimSender(c, 2*quarter, due))
	t.farClaims.send(s.claimSender(c, quarter, due))
}

func (s *Swarm[S]) claimSender(c *sim.Context, delay sim.Duration, due sim.Time) func(sim.EntityID, []claim[S]) {
	return func(to sim.EntityID, list []claim[S]) {
		s.events.claims.Send(c, to, delay, letter[claim[S]]{c.Self(), due, list})
	}
}

func (s *Swarm[S]) receiveClaims(c *sim.Context, b *richBlock[S], l letter[claim[S]]) {
	if c.Now() < l.Due {
		t := s.borrow(c, b.state())
		defer s.release(t)
		for i := range l.Items {
			t.claims.addForEach(t.partsIn(c, around(l.Items[i].At, s.layout.slack)), 0, &l.Items[i])
		}
		t.claims.send(s.claimSender(c, l.Due.Sub(c.Now()), l.Due))
		return
	}
	received := &b.Extra.Claims.Received
	if len(*received) == 0 {
		s.events.judge.Schedule(c, 0, sim.None{}) // its class follows that of the other letters
	}
	*received = append(*received, l.Items...)
}

// judge offers each claimed agent its claims in the order of their lots, until it grants one.
func (s *Swarm[S]) judge(c *sim.Context, b *richBlock[S], _ sim.None) {
	list := b.Extra.Claims.Received
	b.Extra.Claims.Received = nil
	slices.SortStableFunc(list, func(x, y claim[S]) int {
		return cmp.Or(cmp.Compare(x.Target, y.Target), cmp.Compare(x.Lot, y.Lot))
	})
	var prizes post[prize[S]]
	t := s.begin(c, b.state(), c.Step(), b.Extra.Claims.Stage+agentsJudge)
	revisit(t, list, func(x *claim[S]) uint64 { return x.Target }, func(a *Agent[S], x *claim[S]) bool {
		decide, before := s.spec.Kinds[a.Kind()].Claimed, *a
		if decide == nil || !decide(t, a, x.By) {
			return decide != nil
		}
		prizes.addForEach([]sim.EntityID{x.Block}, 0, &prize[S]{x.Index, before})
		return false
	})
	s.finish(c, t)
	prizes.send(func(to sim.EntityID, won []prize[S]) { s.events.prizes.Send(c, to, s.untilNext(c), won) })
}

func receivePrizes[S any](_ *sim.Context, b *richBlock[S], prizes []prize[S]) {
	for _, p := range prizes {
		made := &b.Extra.Claims.Made[p.Index]
		made.Won, made.Target = true, p.Target
	}
}

// answerTakes tells agents the outcomes of their claims on fields.
func (s *Swarm[S]) answerTakes(c *sim.Context, b *richBlock[S], answers []sim.AgentAnswer, _ bool) {
	t := s.begin(c, b.state(), c.Step(), b.Extra.Claims.Stage+fieldsAnswer)
	claimant := func(x *sim.AgentAnswer) uint64 { return x.Key }
	revisit(t, answers, claimant, func(a *Agent[S], x *sim.AgentAnswer) bool {
		return t.answer(a, Answer[S]{Won: x.Won, Field: x.Field, Amount: x.Amount})
	})
	s.finish(c, t)
}

// settle tells agents the outcomes of their claims on others, and then dispatches all.
func (s *Swarm[S]) settle(c *sim.Context, b state[S]) {
	if s.sitsOut(c, b, b.Claims.Stage) && len(b.Claims.Made) == 0 {
		return
	}
	made := b.Claims.Made
	b.Claims.Made = nil
	t := s.begin(c, b, c.Step(), b.Claims.Stage+agentsAnswer)
	revisit(t, made, func(x *outcome[S]) uint64 { return x.Claimant }, func(a *Agent[S], x *outcome[S]) bool {
		return t.answer(a, Answer[S]{Won: x.Won, Target: x.Target})
	})
	s.dispatch(c, t)
}

// answer gives an answer to the current agent, and reports whether its kind takes any.
func (t *Turn[S]) answer(a *Agent[S], answer Answer[S]) bool {
	hear := t.swarm.spec.Kinds[t.key%MaxKinds].Answer
	if hear != nil {
		hear(t, a, answer)
	}
	return hear != nil
}

// revisit lets the agents of a block act on the items that concern them, for as long as act returns
// true and the agent is not removed. The items of one agent must be adjacent.
func revisit[S, T any](t *Turn[S], items []T, idOf func(*T) uint64, act func(*Agent[S], *T) bool) {
	defer t.nameAgent()
	firsts := make(map[uint64]int, len(items))
	for i := len(items) - 1; i >= 0; i-- {
		firsts[idOf(&items[i])] = i
	}
	var first int
	actOnAll := func(t *Turn[S], a *Agent[S]) {
		for i := first; i < len(items) && idOf(&items[i]) == t.key>>kindBits && !t.removed; i++ {
			a.key = t.key
			if !act(a, &items[i]) {
				return
			}
		}
	}
	for _, a := range t.block.Agents {
		t.next = append(t.next, a)
		if i, isConcerned := firsts[a.ID()]; isConcerned {
			first = i
			t.run(actOnAll)
		}
	}
}
