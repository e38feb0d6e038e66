package gatekeeper

import (
	"context"
	"slices"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// compare answers Request.Again, and changes nothing. Inputs are compared by what they mean, so
// "1 min" repeats 60. A bad one is refused as it was before, and does not end the comparison.
func (k *Keeper) compare(ctx context.Context, q *participant.Request, r *participant.Reply) error {
	state := k.owner.Gate()
	p := state.Find(q.Participant)
	held := openInputs(state, p, q.Again)
	for ; r.Compared < len(q.Inputs) && len(held) > 0; r.Compared++ {
		given := &q.Inputs[r.Compared]
		in, bad := given.Resolve(k.prog, p.Bound)
		if h := held[0]; bad == nil && in.Time == h.Time && in.Entity == h.Entity && in.Name == h.Name && slices.Equal(in.Values, h.Values) {
			held = held[1:]
			continue
		}
		if bad == nil {
			kindOf, err := k.kindsOf(ctx, []sim.Input{in})
			if err != nil {
				return err
			}
			if bad = given.CheckReceivers(k.prog, &in, kindOf); bad == nil {
				break
			}
		}
		r.Refused = append(r.Refused, participant.Refusal{Sequence: q.Sequence + uint64(r.Compared), Reason: bad.Error()})
	}
	if len(held) > 0 {
		r.Again = held[0].Sequence
	}
	return nil
}

// openInputs returns the inputs that a participant has sent since it last let time pass, from a
// number on.
func openInputs(state *gate.State, p *gate.Participant, from uint64) (list []*sim.Input) {
	from = max(from, p.Open)
pages:
	for _, page := range slices.Backward(state.Pages) {
		for i := range slices.Backward(page) {
			switch in := &page[i]; {
			case in.Participant != p.Name:
			case in.Sequence < from || in.Time < p.Bound:
				break pages
			default:
				list = append(list, in)
			}
		}
	}
	slices.Reverse(list)
	return list
}
