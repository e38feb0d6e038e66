package claims

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

const (
	// sliceTime is the wall time of the runs that a lane takes at once, if they are short.
	sliceTime = 50 * time.Millisecond
	// lastSlices is how long after its time a batch waits for the slices in progress.
	lastSlices = 4 * sliceTime
)

// ErrNotNeeded is the cause with which the context of runs ends once another part has done them.
var ErrNotNeeded = errors.New("another part has done the run")

// hand computes the batches that a part holds, in one lane for each worker. Its methods are for one
// goroutine.
type hand struct {
	worker Worker
	ctx    context.Context
	cancel context.CancelFunc
	size   int
	// wake is signalled when a lane is idle, or a batch complete.
	wake  chan struct{}
	ended sync.WaitGroup
	// prepared is the round that the worker knows.
	prepared *line

	mu      sync.Mutex
	batches []*batch
	// pending has the runs that no lane has begun.
	pending []piece
	lanes   []*lane
	// err is the first error of a lane, which stops all others.
	err error
}

// batch is runs that this part has claimed.
type batch struct {
	line *line
	stretch
	// due is when the batch gives back the runs that it has not begun. It is zero for what a larger
	// batch has kept then.
	due      time.Time
	finished stretches
	// wall is the sum of the times of the finished runs.
	wall time.Duration
	// isInterrupted is set if a run was begun and has no row.
	isInterrupted bool
}

func (b *batch) cost() time.Duration { return max(b.wall/time.Duration(max(b.finished.size(), 1)), 1) }

// piece is pending runs of a batch.
type piece struct {
	batch *batch
	stretch
	// lane, unless nil, has set up the one point of the piece, which may take longer than its runs.
	lane *lane
}

type lane struct {
	// batch is nil between two slices.
	batch  *batch
	slice  stretch
	cancel context.CancelCauseFunc
	// runs and wall sum up the lane's latest consecutive runs, which are of point.
	point, runs int
	wall        time.Duration
}

func newHand(ctx context.Context, w Worker, size int) *hand {
	h := &hand{worker: w, size: size, wake: make(chan struct{}, 1)}
	h.ctx, h.cancel = context.WithCancel(ctx)
	return h
}

func (h *hand) idleLanes() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.size - len(h.lanes)
}

func (h *hand) failure() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.err
}

// held returns the batches that are not settled.
func (h *hand) held() []*batch {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.batches)
}

// unmarked counts the finished runs of those batches. It can be called from any goroutine.
func (h *hand) unmarked() (n int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, b := range h.batches {
		n += b.finished.size()
	}
	return n
}

// tellCosts passes on what the runs of each batch have cost.
func (h *hand) tellCosts(to func(*group, time.Duration)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, b := range h.batches {
		if len(b.finished) > 0 {
			to(b.line.sectionAt(b.from).group, b.cost())
		}
	}
}

// add starts on a batch.
func (h *hand) add(b *batch) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.batches = append(h.batches, b)
	h.pending = append(h.pending, piece{batch: b, stretch: b.stretch})
	for range min(h.size-len(h.lanes), b.size()) {
		l := new(lane)
		h.lanes = append(h.lanes, l)
		h.ended.Go(func() { h.runLane(l) })
	}
}

func (h *hand) runLane(l *lane) {
	defer wait.Signal(h.wake)
	for {
		ctx, runs := h.beginSlice(l)
		if ctx == nil {
			return
		}
		began := time.Now()
		done, err := h.worker.Run(ctx, runs)
		if errors.Is(context.Cause(ctx), ErrNotNeeded) {
			err = nil
		}
		h.endSlice(l, done, time.Since(began), err)
	}
}

// beginSlice gives a lane its next runs: as many as fit into sliceTime, but no more than it has timed
// at their point. If there are none, it ends the lane and returns a nil context.
func (h *hand) beginSlice(l *lane) (ctx context.Context, runs Span) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.pending) == 0 || h.ctx.Err() != nil {
		h.lanes = slices.DeleteFunc(h.lanes, func(other *lane) bool { return other == l })
		return nil, runs
	}
	i := h.pieceFor(l)
	p := &h.pending[i]
	runs = p.batch.line.spanAt(p.from)
	if runs.Point != l.point {
		*l = lane{point: runs.Point}
	}
	fitting := int(sliceTime * time.Duration(l.runs) / max(l.wall, 1))
	n := min(max(min(fitting, l.runs), 1), p.size())
	runs.To = runs.From + n
	l.batch, l.slice = p.batch, stretch{p.from, p.from + n}
	p.from += n
	if p.size() == 0 {
		h.pending = slices.Delete(h.pending, i, i+1)
	}
	ctx, l.cancel = context.WithCancelCause(h.ctx)
	return ctx, runs
}

// pieceFor returns the index of the lane's own piece, or else of a new one, or else of the longest.
func (h *hand) pieceFor(l *lane) int {
	if i := slices.IndexFunc(h.pending, func(p piece) bool { return p.lane == l }); i >= 0 {
		return i
	}
	i := slices.IndexFunc(h.pending, func(p piece) bool { return p.lane == nil })
	if i < 0 {
		longest := slices.MaxFunc(h.pending, func(a, b piece) int { return a.size() - b.size() })
		return slices.Index(h.pending, longest)
	}
	rest := h.pending[i]
	span := rest.batch.line.spanAt(rest.from)
	rest.from += span.To - span.From
	if rest.size() > 0 {
		h.pending[i].to = rest.from
		h.pending = slices.Insert(h.pending, i+1, rest)
	}
	h.pending[i].lane = l
	return i
}

func (h *hand) endSlice(l *lane, done int, wall time.Duration, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	b := l.batch
	l.cancel(nil)
	l.batch = nil
	l.runs += done
	l.wall += wall
	b.finished = union(b.finished, []stretch{{l.slice.from, l.slice.from + done}})
	if done == l.slice.size() {
		b.wall += wall
	} else {
		b.isInterrupted = true
	}
	if err != nil {
		h.err = cmp.Or(h.err, err)
		h.cancel()
	}
	if h.isComplete(b) {
		wait.Signal(h.wake)
	}
}

// isComplete reports whether nothing of a batch is pending or in progress. h.mu must be held.
func (h *hand) isComplete(b *batch) bool {
	return !slices.ContainsFunc(h.pending, func(p piece) bool { return p.batch == b }) &&
		!slices.ContainsFunc(h.lanes, func(l *lane) bool { return l.batch == b })
}

// giveBack drops the pending runs of some batches.
func (h *hand) giveBack(isOver func(*batch) bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.pending = slices.DeleteFunc(h.pending, func(p piece) bool { return isOver(p.batch) })
}

// abandon ends the slices that are no longer needed.
func (h *hand) abandon(isNeeded func(*line, stretch) bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, l := range h.lanes {
		if l.batch != nil && !isNeeded(l.batch.line, l.slice) {
			l.cancel(ErrNotNeeded)
		}
	}
}

// settlement is a batch that has left the hand, and whose claim must go.
type settlement struct {
	*batch
	// kept has the slices that were still in progress, each of which is now a batch.
	kept []stretch
}

// detach removes the batches that are complete, or were due before a time.
func (h *hand) detach(dueBefore time.Time) (all []settlement) {
	h.mu.Lock()
	defer h.mu.Unlock()
	var remaining []*batch
	for _, b := range h.batches {
		if !h.isComplete(b) && (b.due.IsZero() || b.due.After(dueBefore)) {
			remaining = append(remaining, b)
			continue
		}
		h.pending = slices.DeleteFunc(h.pending, func(p piece) bool { return p.batch == b })
		s := settlement{batch: b}
		for _, l := range h.lanes {
			if l.batch == b {
				l.batch = &batch{line: b.line, stretch: l.slice}
				remaining = append(remaining, l.batch)
				s.kept = append(s.kept, l.slice)
			}
		}
		if !slices.Contains(s.kept, b.stretch) { // Otherwise its claim is already that of the one slice.
			all = append(all, s)
		}
	}
	h.batches = remaining
	return all
}

// nextDue returns the next time at which a batch gives back runs or is detached, or latest.
func (h *hand) nextDue(latest time.Time) time.Time {
	now := time.Now()
	for _, b := range h.held() {
		due := b.due
		if !due.IsZero() && !due.After(now) {
			due = due.Add(lastSlices)
		}
		if !due.IsZero() && due.Before(latest) {
			latest = due
		}
	}
	return latest
}
