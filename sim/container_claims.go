package sim

import (
	"hash/crc32"
	"unsafe"
)

// AgentClaims lets entities that hold many agents claim amounts of any field for those agents. The
// claims of one handler are answered together, so a claim costs no event.
type AgentClaims struct {
	event Event[agentClaimList]
	// salt keeps the lots apart from those of other AgentClaims with the same keys.
	salt EntityID
	// fields finds a field by CellField.hash.
	fields map[uint32]*CellField
}

// AgentAnswer is the outcome of a claim that was made for an agent.
type AgentAnswer struct {
	Answer
	Key   uint64
	Field *CellField
}

// ClaimBatch collects the claims of one handler. The zero value is empty, and so is a batch after
// AgentClaims.Await. It is working memory, and no part of a state.
type ClaimBatch struct {
	claims []agentClaim
	// firstTicket sets the tickets of this handler apart from those of the entity's others.
	firstTicket uint64
}

type agentClaim struct {
	Key, Ticket uint64
	Amount      float64
	X, Y        int32
	// Field is a hash of the field's name, which outlasts a new order of the declarations.
	Field   uint32
	Verdict uint32
}

// agentClaimList is the payload of the event that answers a batch, or a part of a long one.
type agentClaimList struct {
	Claims []agentClaim
	IsLast bool
}

// DefineAgentClaims declares an event of that name, in which entities of kind k get the answers to
// a batch, in the order of the claims. A long batch comes in several calls of h, of which only the
// last has isLast set.
func DefineAgentClaims[S any](k Kind[S], name string,
	h func(c *Context, s *S, answers []AgentAnswer, isLast bool)) *AgentClaims {
	b := k.b
	a := &AgentClaims{
		event:  DefineEvent[agentClaimList](b, name, System),
		salt:   EntityID(crc32.ChecksumIEEE([]byte(name))),
		fields: map[uint32]*CellField{},
	}
	b.later = append(b.later, func() {
		for i := range b.prog.Tiles {
			if f, ok := b.prog.Tiles[i].layer.(*CellField); ok {
				a.fields[f.hash] = f
			}
		}
	})
	Handle(k, a.event, func(c *Context, s *S, list agentClaimList) {
		answers := make([]AgentAnswer, len(list.Claims))
		for i := range answers {
			answers[i] = a.answer(c, &list.Claims[i])
		}
		h(c, s, answers, list.IsLast)
	})
	return a
}

// Take is CellField.Take for an agent, in a turn of a phase. The context may be Restricted.
//
// The agent's lot depends only on the seed, the time and its key, which no other agent may have.
// With OneAfterAnother, the order of the calls decides instead.
func (a *AgentClaims) Take(c *Context, batch *ClaimBatch, key uint64, f *CellField, cell Cell, amount float64) {
	a.take(c, batch, key, f, f.spot2(cell, "Take"), amount)
}

// Take3 is Take in three dimensions.
func (a *AgentClaims) Take3(c *Context, batch *ClaimBatch, key uint64, f *CellField, cell Cell3, amount float64) {
	a.take(c, batch, key, f, f.spot3(cell, "Take"), amount)
}

// TakeAt is Take from the cell that contains a position, in two or three dimensions.
func (a *AgentClaims) TakeAt(c *Context, batch *ClaimBatch, key uint64, f *CellField, p Vec, amount float64) {
	a.take(c, batch, key, f, f.spotAt(p), amount)
}

func (a *AgentClaims) take(c *Context, batch *ClaimBatch, key uint64, f *CellField, at spot, amount float64) {
	if c.cur.Priority() != phaseClass {
		panic(breach("an agent claims from %s outside a phase: make the claim in its turn", f.what))
	}
	r := f.request(at, amount)
	if len(batch.claims) == 0 {
		batch.firstTicket = mix64(uint64(c.now) ^ uint64(a.salt)<<32)
	}
	claim := agentClaim{Key: key, Amount: amount, X: r.X, Y: r.Y, Field: f.hash}
	claim.Ticket = ticket(c.self, batch.firstTicket+uint64(len(batch.claims)))
	switch hasWon := f.write(c, ChildID(a.salt, key), opTake, at, amount, claim.Ticket); {
	case hasWon:
		claim.Verdict = uint32(won)
	case f.visible(c) == c.now:
		claim.Verdict = uint32(lost)
	}
	batch.claims = append(batch.claims, claim)
}

// Await ends a batch, and reports whether it has any claims. Their answers then come after one
// lookahead, or 1 ns, in class System. A turn that has made claims must call it once, with the
// entity's own context.
func (a *AgentClaims) Await(c *Context, batch *ClaimBatch) bool {
	const perEvent = MaxPayload/int(unsafe.Sizeof(agentClaim{})) - 1
	claims := batch.claims
	for first := 0; first < len(claims); first += perEvent {
		end := min(first+perEvent, len(claims))
		a.event.Schedule(c, max(c.shared.lookahead, 1), agentClaimList{claims[first:end], end == len(claims)})
	}
	batch.claims = claims[:0]
	return len(claims) > 0
}

func (a *AgentClaims) answer(c *Context, claim *agentClaim) AgentAnswer {
	f := a.fields[claim.Field]
	if f == nil {
		panic(breach("an agent awaits an answer from a field that has been renamed or dropped: " +
			"undo that edit, and make it at a later checkpoint"))
	}
	r := request{Amount: claim.Amount, X: claim.X, Y: claim.Y}
	return AgentAnswer{f.answer(c, &r, verdict(claim.Verdict), claim.Ticket), claim.Key, f}
}
