// Package participant lets a program take part in a run: it sends inputs, lets time pass, and reads
// entities and tables. docs/reference/inputs.md describes the rules.
//
//	p, err := participant.Join(ctx, run, "pilot")
//	for err == nil && !p.Over() {
//		p.Send(participant.Input{Entity: "cart", Name: "push", Values: map[string]any{"right": true}})
//		_, err = p.AdvanceTo(ctx, p.Now().Add(sim.Second), nil)
//	}
package participant

import (
	"context"
	"errors"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// Terms name a participant of a run, and say what happens if it is lost: Silence is the wall time
// for which the run waits without a call from it (0 is no limit). After that, the run goes on
// without it if Release is set, and otherwise stops.
type Terms = gate.Terms

// Run is a run that has participants. Runs and jobs of package session implement it.
type Run interface {
	// Exchange answers a participant. Repeating a request has no further effect, so it is safe
	// after an error. An *Error is final unless it says otherwise.
	Exchange(ctx context.Context, q Request) (*Reply, error)
}

// Input is an input as a participant writes it.
type Input struct {
	// Time is nil for the earliest time that the participant has not let pass.
	Time *sim.Time `json:"time_ns,omitempty"`
	// Entity is a name, or else the ID that it spells. If it is empty, ID is the receiver.
	Entity string       `json:"entity"`
	ID     sim.EntityID `json:"id,omitempty"`
	Name   string       `json:"input"`
	// Values holds numbers in the units of their fields, booleans, and texts. A text for a field of
	// another type is read as in a scenario, such as "12 kt". A number for an entity is its ID.
	Values map[string]any `json:"values,omitempty"`
	// IDs, in place of Entity and ID, make the input a block: each of these entities gets it, or
	// none does. A block has one sequence number, and takes a few bytes for each entity.
	IDs node.Packed[sim.EntityID] `json:"ids,omitzero"`
	// Columns holds fields of a block, with a number for each of IDs. In the Values of a block, a
	// []any has a value for each of IDs, and any other value is for all.
	Columns map[string]node.Packed[float64] `json:"columns,omitzero"`
}

// Request is one call of a participant. Its parts take effect in the order of the fields.
type Request struct {
	Participant string `json:"participant"`
	// Inputs are numbered from Sequence on. Those below Reply.Next are repeats.
	Sequence uint64  `json:"sequence,omitempty"`
	Inputs   []Input `json:"inputs,omitempty"`
	// Again, unless 0, keeps Inputs from taking effect. They are compared, in order, with those
	// that the participant has sent since it last let time pass, from this number on.
	Again uint64 `json:"again,omitempty"`
	// Until promises that no more inputs will come for earlier times, which lets the run go there.
	Until sim.Time `json:"until_ns,omitempty"`
	// Wait delays the reply until the run has come as far as the participant lets it, but at most
	// for a few seconds. Read and Rows are answered only if it has.
	Wait bool               `json:"wait,omitempty"`
	Read *node.ReadQuestion `json:"read,omitempty"`
	Rows []RowsFrom         `json:"rows,omitempty"`
	// Lead counts the run as having come that far when it is within this time of the participant's
	// bound. The participant can then raise its bound before a paced run has to wait for it.
	Lead sim.Duration `json:"lead_ns,omitempty"`
	// Watch asks for rows as soon as there are any, but waits at most for a few seconds. The request
	// must have no other part, and its reply has only Rows. It may overlap other requests.
	Watch *RowsFrom `json:"watch,omitempty"`
	// Leave ends the participant's part. Lost ends it as its terms say for one that has died.
	Leave bool `json:"leave,omitempty"`
	Lost  bool `json:"lost,omitempty"`
	// Describe asks for a Description.
	Describe bool `json:"describe,omitempty"`
	// Federates, unless nil, replaces those that status and the view show for the participant. The
	// first is the run itself.
	Federates *[]Federate `json:"federates,omitempty"`
}

// RowsFrom asks for the rows of a table from a number on. The first row of a run has number 0, and
// a row has the same number after a resume or recovery.
type RowsFrom struct {
	Table string `json:"table"`
	From  int64  `json:"from"`
}

// Reply answers a Request.
type Reply struct {
	// Now is the time before which all events have run.
	Now sim.Time `json:"now_ns"`
	// Over is set if the run ends at Now. It completes its results once its participants have left.
	Over bool `json:"over,omitempty"`
	// Bound is the earliest time for which the participant can send, and Next the number of its
	// next input.
	Bound sim.Time `json:"bound_ns"`
	Next  uint64   `json:"next"`
	// Compared counts the first inputs of a request with Again that are repeats or refused. Again
	// is the number of the first input of the journal that none has repeated, or 0 if none is left.
	Compared int    `json:"compared,omitempty"`
	Again    uint64 `json:"again,omitempty"`
	// Waiting names the participants that hold the run at Now.
	Waiting []string `json:"waiting,omitempty"`
	// Refused lists the inputs of the request that have no effect. All others are in the journal.
	Refused []Refusal      `json:"refused,omitempty"`
	Read    *node.Readings `json:"read,omitempty"`
	// Rows has an entry for each of Request.Rows.
	Rows        []*Rows      `json:"rows,omitempty"`
	Description *Description `json:"description,omitempty"`
}

// Arrived reports whether the run has come as far as the participant lets it.
func (r *Reply) Arrived() bool { return r.IsWithin(0) }

// IsWithin is Arrived for a request with a Lead.
func (r *Reply) IsWithin(lead sim.Duration) bool { return r.Over || r.Now.Add(lead) >= r.Bound }

// Refusal says why an input was refused.
type Refusal struct {
	Sequence uint64 `json:"sequence"`
	Reason   string `json:"reason"`
}

// Error is the refusal of a whole request.
type Error struct {
	Text string
	// Invalid is set if the request can never succeed. Otherwise the run does not allow it.
	Invalid bool
	// Temporary is set if it may succeed when it is repeated, as during a recovery.
	Temporary bool
}

func (e *Error) Error() string { return e.Text }

func isTemporary(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.Temporary
}

// Rows holds consecutive rows of a table. First is the number of the first, counting from 0. Times
// and Entities have an entry for each row, and Data has the rows as sim.Column describes them.
type Rows = record.Rows
