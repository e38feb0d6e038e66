package control

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/tree"
	"github.com/simnode/simnode/sim"
)

// A member sends a parcel only to those for whom it has something. So that each knows how many
// parcels to wait for, the members count them along a tree: the counts go up to the root, and their
// sums come down again.

// rollCall is a message between members. From a child, it counts the parcels that the child and its
// descendants have sent. From the parent, it counts those that all members have sent. Like a Parcel,
// it starts the cut if it overtakes the coordinator's message.
type rollCall struct {
	Header
	number  uint64
	at      sim.Time
	agenda  Agenda
	parcels []tree.Count
}

// roll is a member's state of the roll call of a cut.
type roll struct {
	// sent sums the counts of the member and its children, and heard is their number so far.
	sent  []tree.Count
	heard int
	// isComplete is set once the member knows how many parcels it gets, which is expected.
	isComplete bool
	expected   int
}

// sendParcels sends the parcels that are not empty, and answers the roll call.
func (a *Agent) sendParcels(parcels [][]byte) {
	s := a.assignment
	var sent []tree.Count
	for m, data := range parcels {
		if m != s.me && len(data) > 0 {
			a.sendMember(m, &Parcel{s.memberHeader(), s.cut.number, s.cut.at, s.cut.agenda, data})
			sent = append(sent, tree.Count{Member: m, Messages: 1})
		}
	}
	a.countParcels(sent)
}

// rollCall handles the message of a child or of the parent.
func (a *Agent) rollCall(from int, m *rollCall) {
	s := a.assignment
	if !a.joinCut("roll call", from, m.number, m.at, m.agenda) {
		return
	}
	switch t := tree.Of(len(s.sent)); {
	case from == t.Parent(s.me) && !s.cut.pending && !s.cut.roll.isComplete:
		a.completeRoll(m.parcels)
	case slices.Contains(t.Children(s.me), from):
		a.countParcels(m.parcels)
	default:
		a.fail(fmt.Sprintf("internal error: node %s has called the roll of cut %d out of turn", s.job.Members[from], m.number))
	}
}

// countParcels adds the counts of the member or of a child, and passes the sums on after the last.
func (a *Agent) countParcels(parcels []tree.Count) {
	s := a.assignment
	r, t := &s.cut.roll, tree.Of(len(s.sent))
	r.sent = tree.Add(r.sent, parcels)
	r.heard++
	switch parent := t.Parent(s.me); {
	case r.heard <= len(t.Children(s.me)):
	case parent >= 0:
		a.callRoll(parent, r.sent)
	default:
		a.completeRoll(r.sent)
	}
}

func (a *Agent) completeRoll(all []tree.Count) {
	s := a.assignment
	t := tree.Of(len(s.sent))
	for _, child := range t.Children(s.me) {
		a.callRoll(child, t.Below(child, all))
	}
	s.cut.roll.isComplete = true
	s.cut.roll.expected = int(tree.For(s.me, all))
	a.takeParcels()
}

func (a *Agent) callRoll(to int, parcels []tree.Count) {
	s := a.assignment
	a.sendMember(to, &rollCall{s.memberHeader(), s.cut.number, s.cut.at, s.cut.agenda, parcels})
}

func appendRollCall(dst []byte, m *rollCall) []byte {
	dst = appendAgenda(appendTime(number(dst, m.number), m.at), m.agenda)
	dst = number(dst, uint64(len(m.parcels)))
	for _, c := range m.parcels {
		dst = number(number(dst, uint64(c.Member)), uint64(c.Messages))
	}
	return dst
}

func (r *reader) rollCall(h Header) *rollCall {
	m := &rollCall{Header: h, number: r.number("cut"), at: r.time("time of the cut"), agenda: r.agenda()}
	m.parcels = readList(r, "counts of parcels", MaxMembers, 2, func() tree.Count {
		return tree.Count{Member: r.index("member", MaxMembers), Messages: uint32(r.index("parcels", MaxMembers))}
	})
	return m
}
