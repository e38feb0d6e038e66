package participant

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// Client is one participant's side of a run. It numbers inputs and rows, so that none is lost or
// repeated. After an error, any call may be made again, also once Run has been replaced by the same
// run after a resume. It is not safe for concurrent use.
type Client struct {
	Run         Run
	Description *Description
	// Patience is how long a call is repeated while the run answers that it is temporarily unable,
	// as during a recovery. Join sets it to a minute.
	Patience time.Duration

	name string
	last Reply
	// unsent holds the inputs that the run has not answered, numbered from next on.
	unsent []Input
	next   uint64
	tables []RowsFrom
	// refused holds the refusals that no Step has reported yet.
	refused []Refused
	// again is the Request.Again for the next inputs, or 0 if they are not compared.
	again    uint64
	diverged bool
}

// Step is what has happened since the last one.
type Step struct {
	Refused []Refused
	// Rows holds the new rows of each table that is subscribed to.
	Rows map[string]*Rows
	// Read answers the question of the call, if there was one.
	Read *node.Readings
	// Diverged is set if an input after Redo was not the repeat that the journal led to expect.
	Diverged bool
}

// Refused is an input that has no effect.
type Refused struct {
	Input  Input
	Reason string
}

// retryAfter is the wait before a call is repeated.
const retryAfter = 50 * time.Millisecond

// Join takes the place of a participant of a run, from where that has come to.
func Join(ctx context.Context, run Run, name string) (*Client, error) {
	c := &Client{Run: run, Patience: time.Minute, name: name}
	r, err := c.exchange(ctx, Request{Describe: true})
	if err != nil {
		return nil, err
	}
	c.Description, c.next = r.Description, r.Next
	return c, nil
}

// Redo prepares a client that has just joined for doing a step again that a crash may have cut
// short. Inputs that repeat, in order, those sent since time last passed are passed over. The first
// that differs and all later ones take effect as well as the earlier ones, and a Step says so.
func (c *Client) Redo() { c.again = 1 }

// Now returns the earliest time for which the participant can send, or the end of the run.
func (c *Client) Now() sim.Time {
	if c.last.Over {
		return c.last.Now
	}
	return c.last.Bound
}

// Over reports whether the run has reached its end.
func (c *Client) Over() bool { return c.last.Over }

// Send queues an input for the next call that lets time pass.
func (c *Client) Send(in Input) {
	if in.Time == nil {
		in.Time = new(c.last.Bound)
	}
	c.unsent = append(c.unsent, in.portable())
}

// Subscribe adds the rows of a table to every Step, starting with row number from.
func (c *Client) Subscribe(table string, from int64) error {
	if _, err := c.Description.Table(table); err != nil {
		return err
	}
	c.tables = slices.DeleteFunc(c.tables, func(t RowsFrom) bool { return t.Table == table })
	c.tables = append(c.tables, RowsFrom{table, from})
	return nil
}

// Allow sends the queued inputs and lets the run go to t. It does not wait for the run, and returns
// how far that has come. The next Step reports refusals.
func (c *Client) Allow(ctx context.Context, t sim.Time) (sim.Time, error) {
	r, err := c.send(ctx, Request{Until: t})
	if err != nil {
		return 0, err
	}
	return r.Now, nil
}

// AdvanceTo sends the queued inputs, and waits until all events before t have run or the run is
// over. Unless read is nil, the Step has its answer for that time.
func (c *Client) AdvanceTo(ctx context.Context, t sim.Time, read *node.ReadQuestion) (*Step, error) {
	return c.advance(ctx, Request{Until: t, Read: read})
}

// Approach is like AdvanceTo, but may return as soon as the run is within lead of t. A participant
// that calls it again in time never holds up a paced run.
func (c *Client) Approach(ctx context.Context, t sim.Time, lead sim.Duration) (*Step, error) {
	if !c.Description.Punctual {
		lead = 0
	}
	return c.advance(ctx, Request{Until: t, Lead: lead})
}

func (c *Client) advance(ctx context.Context, q Request) (*Step, error) {
	q.Until = max(q.Until, c.last.Bound)
	q.Wait = true
	q.Rows = c.tables
	r, err := c.send(ctx, q)
	for err == nil && !r.IsWithin(q.Lead) {
		r, err = c.send(ctx, q)
	}
	if err != nil {
		return nil, err
	}
	if len(r.Rows) != len(c.tables) {
		return nil, fmt.Errorf("the run returned rows for %d tables instead of %d", len(r.Rows), len(c.tables))
	}
	for i, rows := range r.Rows {
		if t := c.tables[i]; rows.First > t.From {
			return nil, fmt.Errorf("rows %d to %d of table %s are no longer available, "+
				"because a run keeps only the last %d for its participants: "+
				"advance in shorter steps, and subscribe again from row %d", t.From, rows.First-1, t.Table, record.RecentRows, rows.First)
		}
	}
	step := &Step{Refused: c.refused, Read: r.Read, Rows: map[string]*Rows{}, Diverged: c.diverged}
	c.refused, c.diverged = nil, false
	for i, rows := range r.Rows {
		step.Rows[c.tables[i].Table], c.tables[i].From = rows, rows.First+int64(len(rows.Times))
	}
	return step, nil
}

// Leave sends the queued inputs, and lets the run go on without the participant. It returns the
// refusals that no Step has reported.
func (c *Client) Leave(ctx context.Context) ([]Refused, error) {
	if _, err := c.send(ctx, Request{Leave: true}); err != nil {
		return nil, err
	}
	refused := c.refused
	c.refused = nil
	return refused, nil
}

// Abandon tells the run that the participant is lost, to which its terms apply.
func (c *Client) Abandon(ctx context.Context) error {
	_, err := c.exchange(ctx, Request{Lost: true})
	return err
}

// Show sets the federates that status and the view show for the participant. They are not kept in
// the journal, so call it again from time to time. It counts as a call, and sends no inputs.
func (c *Client) Show(ctx context.Context, federates []Federate) error {
	federates = Abridge(federates)
	last := c.last
	_, err := c.exchange(ctx, Request{Federates: &federates})
	c.last = last // a caller learns of the end together with its last rows
	return err
}

// send makes a request after, or with, the queued inputs.
func (c *Client) send(ctx context.Context, last Request) (*Reply, error) {
	if err := c.dropRepeats(ctx); err != nil {
		return nil, err
	}
	if last.Until > c.last.Bound {
		c.again = 0
	}
	for {
		q, n := Request{}, c.batch()
		final := n == len(c.unsent)
		if final {
			q = last
		}
		q.Sequence, q.Inputs = c.next, c.unsent[:n]
		r, err := c.exchange(ctx, q)
		if err != nil {
			return nil, err
		}
		c.noteRefused(r, n)
		c.unsent, c.next = c.unsent[n:], c.next+uint64(n)
		if final {
			return r, nil
		}
	}
}

// dropRepeats takes those inputs off the queue that Redo passes over.
func (c *Client) dropRepeats(ctx context.Context) error {
	for c.again != 0 && len(c.unsent) > 0 {
		n := c.batch()
		r, err := c.exchange(ctx, Request{Sequence: c.next, Inputs: c.unsent[:n], Again: c.again})
		if err != nil {
			return err
		}
		compared := min(max(r.Compared, 0), n)
		c.noteRefused(r, compared)
		c.unsent, c.again = c.unsent[compared:], r.Again
		if compared < n && r.Again != 0 {
			c.again, c.diverged = 0, true
		}
	}
	return nil
}

// noteRefused keeps a reply's refusals of the first n queued inputs.
func (c *Client) noteRefused(r *Reply, n int) {
	for _, x := range r.Refused {
		if i := x.Sequence - c.next; i < uint64(n) {
			c.refused = append(c.refused, Refused{c.unsent[i], x.Reason})
		}
	}
}

// batch returns how many of the queued inputs fit into a request. It refuses one that fits none.
func (c *Client) batch() (n int) {
	for size := 0; n < len(c.unsent); n++ {
		own := c.sizeOf(&c.unsent[n])
		for n == 0 && own > gate.MaxChange {
			reason := fmt.Sprintf("input %.70s for %.70q is too large: text values are limited to %d bytes",
				c.unsent[0].Name, c.unsent[0].Receiver(), sim.MaxInputText)
			if in := &c.unsent[0]; in.isBlock() {
				reason = in.refusal(gate.ErrLargeBlock).Error()
			}
			c.refused, c.unsent = append(c.refused, Refused{c.unsent[0], reason}), c.unsent[1:]
			if len(c.unsent) == 0 {
				return 0
			}
			own = c.sizeOf(&c.unsent[0])
		}
		if size += own; size > gate.MaxChange {
			break
		}
	}
	return n
}

// sizeOf returns an upper bound on the size of an input, both in a request and in the journal. A
// block within the size limit counts as a full request.
func (c *Client) sizeOf(in *Input) int {
	bound := sim.Input{Participant: c.name, Name: in.Name, Values: []sim.InputValue{{Text: in.Receiver()}}}
	for name, v := range in.Values {
		text, _ := v.(string)
		bound.Values = append(bound.Values, sim.InputValue{Text: name + text})
	}
	for _, info := range c.Description.Inputs {
		for i := 0; info.Name == in.Name && i < len(info.Fields); i++ {
			if f := &info.Fields[i]; f.Default != nil && in.Values[f.Name] == nil {
				bound.Values = append(bound.Values, *f.Default)
			}
		}
	}
	size := gate.SizeOf(&bound) + in.rowsSize()
	if in.isBlock() && size <= gate.MaxBlock {
		return gate.MaxChange
	}
	return size
}

func (c *Client) exchange(ctx context.Context, q Request) (*Reply, error) {
	q.Participant = c.name
	began := time.Now()
	for range wait.Poll(ctx, retryAfter) {
		r, err := c.Run.Exchange(ctx, q)
		if err == nil {
			c.last = Reply{Now: r.Now, Over: r.Over, Bound: r.Bound}
			return r, nil
		}
		if !isTemporary(err) || time.Since(began) >= c.Patience {
			return nil, err
		}
	}
	return nil, ctx.Err()
}
