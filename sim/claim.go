package sim

import (
	"fmt"
	"math"
	"reflect"
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/lots"
)

// Answer is the outcome of a claim. Besides Won, it repeats what was claimed.
type Answer struct {
	Won bool
	// Cell is the cell of a claim on a grid or a field.
	Cell Cell
	// Amount is what was claimed of a field.
	Amount float64
	// Target is the entity of a Claim.
	Target EntityID
	// Z is the level of Cell in a field of three dimensions.
	Z int
}

// request is the payload of the event that answers a claim.
type request struct {
	Target EntityID
	Amount float64
	// Y counts the rows through all levels of a field in three dimensions.
	X, Y int32
}

// verdict is the last word of the Body of an answer. It follows the request, so traces omit it. Its
// bits above verdictBits are those of Context.waited, and those of declared.RenumberedShift.
type verdict = uint64

// The outcome of a claim is open when it is made, unless it takes effect at once.
const (
	open verdict = iota
	won
	lost
	verdictBits = 2
)

// waited returns, as bits of a verdict, how many lookaheads after its turn an entity gets an answer
// that is due after d. It is 0 for a claim that no turn has led to. It fails the run if the answer
// would come after the next phase.
func (c *Context) waited(d Duration) verdict {
	class := c.cur.Priority()
	n := verdict(uint32(c.cur.Body.D) >> verdictBits)
	lookahead := c.shared.lookahead
	if lookahead == 0 || (class != phaseClass && (class != answerClass || n == 0)) {
		return 0
	}
	n++
	if d > lookahead {
		n++
	}
	if n > lookaheadsPerPhase {
		panic(breach("the claims that follow from one turn would take %d lookaheads, but a phase has %d (a claim on a cell "+
			"takes one, a claim on an entity two): try again in a later phase, or in the next step", n, lookaheadsPerPhase))
	}
	return n << verdictBits
}

func (r request) body(v verdict) Body {
	return Body{uint64(r.Target), math.Float64bits(r.Amount), uint64(uint32(r.X)) | uint64(uint32(r.Y))<<32, v}
}

// Claimable is what an entity can make a claim on: a Grid, a CellField or a Claim.
type Claimable interface{ answers() *answering }

// answering is the part of a Claimable that delivers answers.
type answering struct {
	event uint16
	// rows is the number of rows on each level of a field in three dimensions, and otherwise 0.
	rows int
	// isAwaited is set if any kind has a handler for the answer.
	isAwaited bool
	// decide reports whether a claim has won, at the time of its answer.
	decide func(c *Context, cell Cell, ticket uint64) bool
}

func (a *answering) answers() *answering { return a }

// answer returns the outcome of a claim that was made with the verdict v.
func (a *answering) answer(c *Context, r *request, v verdict, ticket uint64) Answer {
	answer := Answer{Won: v == won, Cell: Cell{int(r.X), int(r.Y)}, Amount: r.Amount, Target: r.Target}
	if v == open {
		answer.Won = a.decide(c, answer.Cell, ticket)
	}
	if a.rows > 0 {
		answer.Cell.Y, answer.Z = answer.Cell.Y%a.rows, answer.Cell.Y/a.rows
	}
	return answer
}

func newAnswering(b *Builder, name string) answering {
	b.prog.HasClaims = true
	event := b.defineEvent(name+"-answer", answerClass, reflect.TypeFor[request]())
	b.handleByDefault(event, "has made a claim on %s, but has no handler for the answer: set one with OnAnswer", name)
	return answering{event: event}
}

// handleByDefault makes an event fail the run in the kinds that setup gives no handler for it. The
// message starts with the kind.
func (b *Builder) handleByDefault(event uint16, format string, args ...any) {
	b.later = append(b.later, func() {
		for kind, k := range b.prog.Kinds {
			if int(event) >= len(k.Handlers) || k.Handlers[event] == nil {
				b.setHandler(uint16(kind), event, func(*Context, unsafe.Pointer, *Message) {
					if k.Tiles {
						panic(breach("the tiles of %s cannot make claims or be claimed: use entities for claims", k.Name))
					}
					panic(breach("kind %s %s", k.Name, fmt.Sprintf(format, args...)))
				})
			}
		}
	})
}

// await schedules the answer to a claim of the current entity, and returns the claim's ticket.
func (a *answering) await(c *Context, d Duration, r request, v verdict) uint64 {
	return ticket(c.self, c.post(c.self, d, MakeKey(answerClass, c.self), a.event, r.body(v|c.waited(d))))
}

// ticket identifies a claim by the event that will answer it.
func ticket(source EntityID, seq uint64) uint64 { return uint64(ChildID(source, seq)) }

// answeredTicket returns the ticket of the claim that m answers.
func answeredTicket(source EntityID, m *Message) uint64 {
	return ticket(source, m.Seq^m.Body.D>>declared.RenumberedShift)
}

func (c *Context) post(to EntityID, d Duration, key uint64, event uint16, b Body) uint64 {
	c.mustBeWhole("a claim")
	if a, ok := c.eng.(*auditor); ok {
		a.put(entrySend, event, a.payload(a.words(uint64(to), uint64(d)), event, b))
	}
	return c.shared.engine.Post(to, d, key, event, b)
}

// mark records the outcome of a ticket at time t; see shared.marked. A claim is answered at the
// time of its outcome, so nothing of it has to outlive a cut.
func (s *shared) mark(ticket uint64, t Time) {
	if s.markedAt != t {
		s.marked.Clear()
		s.markedAt = t
	}
	s.marked.Set(ticket, 0)
}

func (s *shared) isMarked(ticket uint64, t Time) bool {
	_, ok := s.marked.Get(ticket)
	return ok && s.markedAt == t
}

// OnAnswer sets what entities of kind k do when a claim that they made on a grid, a field or an
// entity is answered. Every claim is answered once, unless the claimant is gone. That of a turn is
// answered before the next phase, or with OneAfterAnother before the next entity's turn.
func OnAnswer[S any](k Kind[S], on Claimable, h func(c *Context, s *S, a Answer)) {
	from := on.answers()
	from.isAwaited = true
	k.b.setHandler(k.id, from.event, func(c *Context, state unsafe.Pointer, m *Message) {
		r := (*request)(unsafe.Pointer(&m.Body))
		a := from.answer(c, r, m.Body.D%(1<<verdictBits), answeredTicket(c.self, m))
		if s := c.shared; s.prog.TraceDetails || s.prog.audit != nil {
			c.Logf("won: %t", a.Won)
		}
		h(c, (*S)(state), a)
		c.shared.hasReserved = false
	})
}

// Claim is a type of claim that entities make on other entities, such as to eat them or to hire
// them. Of the claims that reach an entity at one time, at most one wins.
type Claim struct {
	answering
	// claimed is the event at the target, and granted the one that tells the winner.
	claimed, granted uint16
	b                *Builder
	// delay is that of SetDelay, or 0.
	delay Duration
}

// claimant is the payload of the events of a Claim.
type claimant struct {
	Source EntityID
	Ticket uint64
}

// DefineClaim declares a type of claim on entities.
func DefineClaim(b *Builder, name string) *Claim {
	cl := &Claim{answering: newAnswering(b, name), b: b}
	cl.decide = func(c *Context, _ Cell, ticket uint64) bool { return c.shared.isMarked(ticket, c.now) }
	cl.claimed = b.defineEvent(name, claimClass, reflect.TypeFor[claimant]())
	cl.granted = b.defineEvent(name+"-granted", System, reflect.TypeFor[claimant]())
	b.handleByDefault(cl.claimed, "is the target of claim %s, but cannot decide on it: set a handler with OnClaim", name)
	b.later = append(b.later, func() {
		b.handleInAllKinds(cl.granted, func(c *Context, _ unsafe.Pointer, m *Message) { c.shared.mark(m.Body.B, c.now) })
	})
	return cl
}

// SetDelay makes the claim and its answer each take d instead of one lookahead, if that is longer.
// It is for the setup of a model without steps.
func (cl *Claim) SetDelay(d Duration) {
	b := cl.b
	name := b.prog.Events[cl.claimed].Name
	if b.done {
		panic(breach("claim %s: SetDelay may only be called in setup", name))
	}
	cl.delay = d
	b.later = append(b.later, func() {
		if d < 0 || b.prog.Steps.Every > 0 {
			b.faultf("claim %s cannot have a delay of %v: a delay must be 0 or more, and requires a model without steps", name, d)
		}
	})
}

// On claims an entity. The claim reaches it after one lookahead, and the answer comes after two.
// The claim is lost if the entity is gone by then, refuses it, or has granted another.
//
// If setup calls OnAnswer for no kind and this Claim, there is no answer, which saves its events.
func (cl *Claim) On(c *Context, target EntityID) {
	s := c.shared
	delay := max(s.lookahead, cl.delay)
	var ticket uint64
	if cl.isAwaited {
		ticket = cl.await(c, delay.Mul(2), request{Target: target}, open)
	} else {
		c.waited(delay) // the claim must arrive before the next phase
	}
	lot := lots.Draw(s.prog.LotSeed(c.now), uint64(c.self))
	c.post(target, delay, MakeKey(claimClass, EntityID(lot)), cl.claimed, Body{A: uint64(c.self), B: ticket})
}

// OnClaim sets how entities of kind k decide on a claim. The claims of one time come in an order
// drawn by lot, until h grants one by returning true. Context.Source is the claimant. If h removes
// the entity, all later claims are lost.
func OnClaim[S any](k Kind[S], cl *Claim, h func(c *Context, s *S) bool) {
	k.b.setHandler(k.id, cl.claimed, func(c *Context, state unsafe.Pointer, m *Message) {
		s, taken := c.shared, ticket(c.self, uint64(cl.claimed))
		if s.isMarked(taken, c.now) || !h(c, (*S)(state)) {
			return
		}
		s.mark(taken, c.now)
		if !cl.isAwaited {
			return
		}
		delay := max(s.lookahead, cl.delay)
		if delay == 0 {
			s.mark(m.Body.B, c.now) // the claimant is in this region
			return
		}
		c.post(EntityID(m.Body.A), delay, MakeKey(System, c.self), cl.granted, Body{A: uint64(c.self), B: m.Body.B})
	})
}

// handleInAllKinds gives every kind the handler of an event that package sim sends.
func (b *Builder) handleInAllKinds(event uint16, h Handler) {
	for kind := range b.prog.Kinds {
		b.setHandler(uint16(kind), event, h)
	}
}
