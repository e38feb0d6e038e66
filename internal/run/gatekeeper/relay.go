package gatekeeper

import (
	"context"
	"time"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
)

// Call is a call of a Run in another process: that of the first field that is set, or else Await.
// The keeper of a run on nodes makes it.
type Call struct {
	Commit *gate.Change   `json:"commit,omitempty"`
	Look   *node.Question `json:"look,omitempty"`
	Rows   *RowsCall      `json:"rows,omitempty"`
	// Time is that of Rows and of Await.
	Time     sim.Time      `json:"time,omitempty"`
	Patience time.Duration `json:"patience,omitempty"`
}

// RowsCall holds arguments of Run.Rows.
type RowsCall struct {
	Series int   `json:"series"`
	From   int64 `json:"from"`
	// Watch calls Run.WatchRows instead.
	Watch bool `json:"watch,omitempty"`
}

// Answer holds the result of a Call.
type Answer struct {
	Look    *node.Answer `json:"look,omitempty"`
	Rows    *record.Rows `json:"rows,omitempty"`
	Arrival node.Arrival `json:"arrival,omitzero"`
}

// On makes the call.
func (c *Call) On(ctx context.Context, run Run) (a Answer, err error) {
	switch {
	case c.Commit != nil:
		err = run.Commit(ctx, *c.Commit)
	case c.Look != nil:
		a.Look, err = run.Look(ctx, *c.Look)
	case c.Rows != nil && c.Rows.Watch:
		a.Rows, err = run.WatchRows(ctx, c.Rows.Series, c.Rows.From)
	case c.Rows != nil:
		a.Rows, err = run.Rows(ctx, c.Rows.Series, c.Rows.From, c.Time)
	default:
		a.Arrival, err = run.Await(ctx, c.Time, min(c.Patience, longestWait))
	}
	return a, err
}
