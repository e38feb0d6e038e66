package lockstep

import (
	"slices"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// run is a run that the client moves: a *memory or a *joined. Its methods end early with an error
// if the request is interrupted.
type run interface {
	describe() *participant.Description
	// status returns the earliest time for which an input can be sent, or the end once it is over.
	status() (now sim.Time, over bool)
	// send journals the inputs that are good, and returns a refusal for the others.
	send(inputs []participant.Input) error
	// advance runs all events before t, or to the end.
	advance(t sim.Time) error
	read(q *node.ReadQuestion) (*node.Readings, error)
	// subscribe gives a subscription the rows of its table from now on, until it is closed.
	subscribe(to *subscription) error
	outcome() (*outcome, error)
	results() (results, error)
	// close ends the client's part. lost is set if the client has failed.
	close(lost bool) error
}

// outcome identifies what has happened in a run.
type outcome struct {
	Seed    uint64 `json:"seed"`
	Events  uint64 `json:"events"`
	Dropped uint64 `json:"dropped"`
	Digest  string `json:"digest"`
}

// subscription holds the rows of a table that the client has not confirmed. They are numbered from
// 0, so that a reply that was lost to an interrupt loses none.
type subscription struct {
	table  string
	rows   record.Rows
	closed bool
}

// rowsAtOnce bounds the rows of one reply, in bytes.
const rowsAtOnce = 512 << 20

// appendFrom drops the rows before a number, and appends the times, entities and data of the next.
func (s *subscription) appendFrom(b []byte, from int64) (_ []byte, n int, err error) {
	r := &s.rows
	read := int(from - r.First)
	if from < r.First || read > len(r.Times) {
		return nil, 0, usage.Errorf("row %d of table %s: expected %d to %d", from, s.table, r.First, r.First+int64(len(r.Times)))
	}
	size := len(r.Data) / max(len(r.Times), 1)
	*r = record.Rows{First: from, Times: r.Times[read:], Entities: r.Entities[read:], Data: r.Data[read*size:]}
	n = min(len(r.Times), 1+rowsAtOnce/(16+size))
	return append(appendWords(appendWords(b, r.Times[:n]), r.Entities[:n]), r.Data[:n*size]...), n, nil
}

func withoutClosed(list []*subscription) []*subscription {
	return slices.DeleteFunc(list, func(s *subscription) bool { return s.closed })
}
