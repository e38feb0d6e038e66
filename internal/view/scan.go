package view

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"
	"strconv"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// A scan shows the events of a separate replay to a visitor. Questions about past events are
// answered by scans, so that the run itself need record nothing.

// visit is an event of a scan.
type visit struct {
	*node.Handled
	// at is the position after the event, which identifies it.
	at position
	// serial is the entity's last serial before the event.
	serial uint64
	// failure is why the handler has not returned, or empty.
	failure string
	replay  *replay
}

// listen has the replay's listener hear this event's handler.
func (e *visit) listen() { e.replay.listener.On = true }

type visitor interface {
	// begin is called before the handler, and reports whether to call end after it.
	begin(e *visit) bool
	// end reports whether the scan is complete.
	end(e *visit) bool
}

// scanner is the node.Watcher of a scan.
type scanner struct {
	visitor
	visit visit
	to    position
	// begun is set while a call of end is due.
	begun bool
	err   error
}

func (s *scanner) Before(h *node.Handled) {
	defer recoverStyle(&s.err)
	e := &s.visit
	e.Handled = h
	e.serial = h.Serial()
	e.replay.listener.On = false
	e.at.time, e.at.done = e.replay.Now()
	s.begun = s.err == nil && s.begin(e)
}

func (s *scanner) After(*node.Handled) bool {
	defer recoverStyle(&s.err)
	begun := s.begun
	s.begun = false
	return (begun && s.end(&s.visit)) || s.visit.at == s.to
}

// recoverStyle, when deferred, keeps a panic in a model's labels or details from passing for a
// panic of its handler.
func recoverStyle(err *error) {
	if cause := recover(); cause != nil {
		*err = errorf(Refused, "%v: %v", node.ErrStyle, cause)
	}
}

// scan replays from the first origin that can be read, up to a position or a failure. It returns
// the time of that origin.
func (v *Viewer) scan(ctx context.Context, origins []Checkpoint, to position, by visitor) (from sim.Time, err error) {
	if !wait.Send(ctx, v.aside, struct{}{}) {
		return 0, ctx.Err()
	}
	defer func() { <-v.aside }()
	r, err := v.library.open(ctx, origins, nil)
	if err != nil {
		return 0, err
	}
	s := &scanner{visitor: by, visit: visit{replay: r}, to: to}
	until := min(to.time.Add(sim.Duration(min(to.done, 1))), r.prog.Journal.Fence())
	for now, _ := r.Now(); now < min(until, r.End()); now, _ = r.Now() {
		stopped, err := v.library.advance(r, until, s)
		if failure, ok := errors.AsType[*node.Failure](err); ok {
			s.visit.failure = failure.Reason
			s.After(nil)
			return r.from, s.err
		}
		if err = cmp.Or(err, s.err, ctx.Err()); stopped || err != nil {
			return r.from, err
		}
	}
	return r.from, nil
}

// scanBack scans ever earlier and longer stretches before a position, each with a visitor of next,
// until that returns nil or no stretch is left. It returns the time at which the last one began.
func (v *Viewer) scanBack(ctx context.Context, to position, next func() visitor) (from sim.Time, err error) {
	for skip, by := 0, next(); by != nil; skip, by = 2*skip+1, next() {
		origins := v.library.origins(ctx, to.time-sim.Time(1-min(to.done, 1)))
		first := len(origins) - 1
		if from, err = v.scan(ctx, origins[min(skip, first):], to, by); err != nil || from <= origins[first].At {
			break
		}
		to = position{time: from}
	}
	return from, err
}

// positionOf reads the parameters time and done. Without them it returns the position shown.
func (v *Viewer) positionOf(ctx context.Context, d *description, q url.Values) (p position, _ error) {
	if err := v.settle(ctx); err != nil {
		return p, err
	}
	shown, st, err := v.where(ctx)
	if st.Failure != "" && v.shownReplay() == nil { // the run is shown as its failure left it
		shown.time++
	}
	if err != nil || (!q.Has("time") && !q.Has("done")) {
		return shown, err
	}
	if p.time, err = d.timeOf(q.Get("time")); err != nil {
		return p, err
	}
	if p.done, err = strconv.ParseUint(cmp.Or(q.Get("done"), "0"), 10, 64); err != nil {
		return p, errorf(Invalid, "done %q: expected a number of events at that time", clip(q.Get("done")))
	}
	if reached := max(shown.time, st.Now); p.time > reached && !st.Over {
		return p, errorf(Invalid, "the run has reached %v, and %v is later: go to that time first", reached, p.time)
	}
	return p, nil
}

// stretch is the part of a run that a call looks at.
type stretch struct {
	origins []Checkpoint
	from    sim.Time
	to      position
}

// stretchOf reads the parameters from, time and done. Without from, it looks as far as a trace.
func (v *Viewer) stretchOf(ctx context.Context, d *description, q url.Values) (s stretch, err error) {
	if s.to, err = v.positionOf(ctx, d, q); err != nil {
		return s, err
	}
	if q.Get("from") == "" {
		s.origins = v.library.origins(ctx, s.to.time)
		s.origins = s.origins[defaultOrigin(s.origins):]
		return s, nil
	}
	if s.from, err = d.timeOf(q.Get("from")); err == nil && s.from > s.to.time {
		err = errorf(Invalid, "this request looks back from %v, and %v is later: go to a later time first", s.to.time, s.from)
	}
	s.origins = v.library.origins(ctx, s.from)
	return s, err
}

// recent keeps the last items of a sequence.
type recent[T any] struct {
	most, count int
	ring        []T
}

func (r *recent[T]) add(item T) {
	if len(r.ring) < r.most {
		r.ring = append(r.ring, item)
	} else {
		r.ring[r.count%r.most] = item
	}
	r.count++
}

// back returns the item that was added n before the last.
func (r *recent[T]) back(n int) *T { return &r.ring[(r.count-1-n)%r.most] }

// list returns the items in order.
func (r *recent[T]) list() []T {
	oldest := r.count % r.most
	return slices.Concat(r.ring[oldest:], r.ring[:oldest])
}
