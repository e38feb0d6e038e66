package live

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// Relay is the Reader of a job on local nodes. It calls the job's Run on their leader.
type Relay struct {
	JobID string
	// Ask calls a function with a client of the nodes, until they respond or ctx is done.
	Ask func(ctx context.Context, f func(*api.Client) error) error

	// client keeps its connections between calls, of which there may be thousands a second.
	client atomic.Pointer[api.Client]
}

var _ Reader = (*Relay)(nil)

// Close closes the connections. A later call opens new ones.
func (r *Relay) Close() { r.use(nil) }

// use replaces the client. c may be nil.
func (r *Relay) use(c *api.Client) {
	if old := r.client.Swap(c); old != nil {
		old.Close()
	}
}

// call makes a call once. The error is meant for a participant.
func (r *Relay) call(ctx context.Context, c Call) (a Answer, err error) {
	client := r.client.Load()
	if client == nil {
		if err := r.Ask(ctx, func(fresh *api.Client) error { client = fresh; return nil }); err != nil {
			return a, &participant.Error{Text: "the nodes are not responding: " + err.Error(), Temporary: true}
		}
		r.use(client)
	}
	err = client.Relay(ctx, r.JobID, &c, &a)
	refusal, isRefusal := errors.AsType[*api.Error](err)
	if errors.As(err, new(*api.Unreachable)) || (isRefusal && refusal.Kind == api.Unavailable) {
		r.use(nil) // a node that was restarted has another address
	}
	return a, api.ParticipantError(err)
}

// Deliver gives the job a change, and tries again for as long as Ask does.
func (r *Relay) Deliver(ctx context.Context, c gate.Change) error {
	call := Call{Commit: &c}
	if _, err := r.call(ctx, call); err == nil {
		return nil
	}
	return r.Ask(ctx, func(client *api.Client) error { return client.Relay(ctx, r.JobID, &call, new(Answer)) })
}

// Await implements Reader.
func (r *Relay) Await(ctx context.Context, t sim.Time, patience time.Duration) (node.Arrival, error) {
	a, err := r.call(ctx, Call{Time: t, Patience: patience})
	return a.Arrival, cmp.Or(err, ctx.Err())
}

// Gauge implements Gauge.
func (r *Relay) Gauge(ctx context.Context, t sim.Time, patience time.Duration) (governor.Reading, error) {
	a, err := r.call(ctx, Call{Gauge: true, Time: t, Patience: patience})
	return a.Reading, cmp.Or(err, ctx.Err())
}

// Read implements Reader.
func (r *Relay) Read(ctx context.Context, q node.Question) (*node.Answer, error) {
	a, err := r.call(ctx, Call{Look: &q})
	return a.Look, err
}

// Rows implements Reader.
func (r *Relay) Rows(ctx context.Context, series int, from int64, t sim.Time) (*record.Rows, error) {
	a, err := r.call(ctx, Call{Rows: &RowsCall{Series: series, From: from}, Time: t})
	return a.Rows, err
}

// WatchRows implements Reader.
func (r *Relay) WatchRows(ctx context.Context, series int, from int64) (*record.Rows, error) {
	a, err := r.call(ctx, Call{Rows: &RowsCall{Series: series, From: from, Watch: true}})
	return a.Rows, err
}

// Call is a call of a Run in another process: that of the first field that is set, or else Await.
// A Relay makes it.
type Call struct {
	Commit *gate.Change   `json:"commit,omitempty"`
	Look   *node.Question `json:"look,omitempty"`
	Rows   *RowsCall      `json:"rows,omitempty"`
	Gauge  bool           `json:"gauge,omitempty"`
	// Time is that of Rows, Gauge and Await.
	Time     sim.Time      `json:"time,omitempty"`
	Patience time.Duration `json:"patience,omitempty"`
}

// RowsCall holds arguments of Reader.Rows.
type RowsCall struct {
	Series int   `json:"series"`
	From   int64 `json:"from"`
	// Watch calls Reader.WatchRows instead.
	Watch bool `json:"watch,omitempty"`
}

// Answer holds the result of a Call.
type Answer struct {
	Look    *node.Answer     `json:"look,omitempty"`
	Rows    *record.Rows     `json:"rows,omitempty"`
	Arrival node.Arrival     `json:"arrival,omitzero"`
	Reading governor.Reading `json:"reading,omitzero"`
}

// On makes the call.
func (c *Call) On(ctx context.Context, run Run) (a Answer, err error) {
	switch {
	case c.Commit != nil:
		err = run.Admit(ctx, *c.Commit)
	case c.Look != nil:
		a.Look, err = run.Read(ctx, *c.Look)
	case c.Rows != nil && c.Rows.Watch:
		a.Rows, err = run.WatchRows(ctx, c.Rows.Series, c.Rows.From)
	case c.Rows != nil:
		a.Rows, err = run.Rows(ctx, c.Rows.Series, c.Rows.From, c.Time)
	case c.Gauge:
		a.Reading, err = run.Gauge(ctx, c.Time, min(c.Patience, LongestWait))
	default:
		a.Arrival, err = run.Await(ctx, c.Time, min(c.Patience, LongestWait))
	}
	return a, err
}
