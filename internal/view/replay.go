package view

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

const (
	// imageEvery is the minimum wall time that a replay works between two images. It also works for
	// at least imageShare times the cost of the last image.
	imageEvery = 200 * time.Millisecond
	imageShare = 10
	// imageBytes limits the total memory of all images.
	imageBytes = 256 << 20
)

// replay is a run of the program in one region. mu guards it while it is shown.
type replay struct {
	mu sync.Mutex
	*host.Stepped
	prog     *sim.Program
	listener *sim.Listener
	// from is the time at which the replay started, and imaged the time at which an image was last
	// due.
	from, imaged sim.Time
	// watcher, if not nil, sees the events on the way to a position.
	watcher node.Watcher
	// worked is the wall time spent since the last image, and imaging the time that the image took.
	worked, imaging time.Duration
	// guard stops a replay whose population outgrows the memory.
	guard *footprint.Guard
}

// now returns the replay's position. It is safe to call from other goroutines.
func (r *replay) now() (t sim.Time, done uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.Now()
}

// library tracks the origins from which a replay can start: the start of the run, the run's
// checkpoints, and the images that earlier replays have left in memory.
type library struct {
	source *Source
	// program describes the model, whose drawing all replays share.
	program func() (*description, error)
	// room, unless 0, limits the bytes that a replay may take, for tests.
	room uint64

	mu     sync.Mutex
	images []image // sorted by time
}

type image struct {
	Checkpoint
	bytes int
}

// origins lists the origins at or before t, latest first. The last is the start of the run, which
// has no Read function unless the run is a fork. Those for which the journal lacks the inputs are
// left out, unless there is no other.
func (l *library) origins(ctx context.Context, t sim.Time) []Checkpoint {
	l.mu.Lock()
	var list []Checkpoint
	for _, m := range l.images {
		list = append(list, m.Checkpoint)
	}
	l.mu.Unlock()
	if l.source.Checkpoints != nil {
		stored, _ := l.source.Checkpoints(ctx) // without them, the replay only takes longer
		list = append(list, stored...)
	}
	list = slices.DeleteFunc(list, func(c Checkpoint) bool { return c.At > t || c.At <= l.source.Start.At })
	slices.SortStableFunc(list, func(a, b Checkpoint) int { return cmp.Compare(b.At, a.At) })
	list = append(slices.CompactFunc(list, func(a, b Checkpoint) bool { return a.At == b.At }), l.source.Start)
	if i := slices.IndexFunc(list, func(c Checkpoint) bool { return l.checkInputs(c.At) != nil }); i >= 0 {
		return list[:max(i, 1)]
	}
	return list
}

// checkInputs refuses a replay from t on if the journal has rolled over since.
func (l *library) checkInputs(t sim.Time) error {
	if d, err := l.program(); err == nil && t < d.prog.Journal.Forgotten().Before {
		return errorf(Refused, "the run's journal has rolled over, so the view cannot replay anything before %v: "+
			"go to a later time", d.prog.Journal.Forgotten().Before)
	}
	return nil
}

// open starts a replay at the first origin that can be read. prepare, if not nil, may modify the
// replay's program.
func (l *library) open(ctx context.Context, origins []Checkpoint, prepare func(*replay)) (r *replay, err error) {
	d, err := l.program()
	if err != nil {
		return nil, err
	}
	if d.about.Recording {
		return nil, needsModel()
	}
	if most := l.source.MostEntities; most > 0 && d.population > most {
		return nil, errorf(Refused, "this needs a copy of all %d entities and agents in one process, and a node copies at most %d: "+
			"restore the run from its archive on a separate machine, and use resume --view or view there", d.population, most)
	}
	if err := footprint.Check(d.bytes); err != nil {
		return nil, noRoom(err)
	}
	guard := footprint.NewGuardWithin(l.room)
	asked := ctx
	ctx, stop := footprint.Watch(ctx, guard) // a checkpoint may hold far more than the start
	defer func() {
		if full := stop(); full != nil {
			r, err = nil, noRoom(full)
		} else if asked.Err() != nil { // the replay counts as abandoned
			r, err = nil, asked.Err()
		}
	}()
	for _, from := range origins {
		if err := l.checkInputs(from.At); err != nil {
			return nil, err
		}
		r = &replay{from: from.At, imaged: from.At, guard: guard}
		if r.prog, err = l.source.Setup(); err != nil {
			return nil, err
		}
		if d.drawing().Place != nil {
			r.prog.Layout.Space, r.prog.Layout.Place = d.drawing().Space, d.drawing().Place
		}
		r.listener = r.prog.Listen()
		if prepare != nil {
			prepare(r)
		}
		if from.Read == nil {
			err = r.initStepper(ctx, nil, nil)
		} else {
			err = from.Read(ctx, func(regions *node.Restore, recording []byte) error { return r.initStepper(ctx, regions, recording) })
		}
		if err == nil || ctx.Err() != nil {
			break
		}
	}
	return r, err
}

func noRoom(why error) error {
	return errorf(Refused, "this requires a replay, but %v: "+
		"view the run's directory or output on a machine with more memory", why)
}

func (r *replay) initStepper(ctx context.Context, from *node.Restore, recording []byte) error {
	simulation, err := host.Fork(r.prog, from, recording)
	if err != nil {
		return err
	}
	if r.Stepped, err = simulation.InSteps(ctx); err == nil {
		r.Count()
	}
	return err
}

// advance runs a replay for one time slice towards until, and occasionally stores an image.
func (l *library) advance(r *replay, until sim.Time, w node.Watcher) (stopped bool, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	started := time.Now()
	now, done := r.Now()
	if err := l.checkInputs(now); err != nil {
		return false, err
	}
	if err := r.guard.Check(); err != nil {
		return false, noRoom(err)
	}
	if r.worked > max(imageEvery, imageShare*r.imaging) && now < r.End() {
		if done == 0 {
			l.keep(r)
			r.worked, r.imaging = 0, time.Since(started)
		} else {
			until = min(until, now.Add(1))
		}
	}
	stopped, err = r.Run(until, w)
	r.listener.On = false
	r.worked += time.Since(started)
	return stopped, err
}

// keep stores an image of a replay, unless the replay has just passed one. If the images then
// exceed imageBytes, it evicts those that shorten a replay least.
func (l *library) keep(r *replay) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now, _ := r.Now()
	i, exists := slices.BinarySearchFunc(l.images, now, func(m image, t sim.Time) int { return cmp.Compare(m.At, t) })
	since := r.imaged
	r.imaged = now
	if exists || (i > 0 && l.images[i-1].At > since) {
		return
	}
	d, _ := l.program() // replays exist only if d does
	if footprint.Check(max(d.bytes, r.guard.Grown())) != nil {
		return // an image can be as large as the replay, and only saves time
	}
	regions, err := r.Image()
	if err != nil {
		return // the run's own checkpoints report a state that cannot be encoded
	}
	recording := r.Recorder.Statistics()
	m := image{Checkpoint{At: now, Read: func(_ context.Context, restore func(*node.Restore, []byte) error) error {
		return restore(regions.Restore(), recording)
	}}, len(recording)}
	for _, c := range regions.Regions[0] {
		m.bytes += len(c.Data)
	}
	for l.images = slices.Insert(l.images, i, m); l.bytes() > imageBytes; {
		least := l.leastUseful()
		l.images = slices.Delete(l.images, least, least+1)
	}
}

func (l *library) bytes() (sum int) {
	for _, m := range l.images {
		sum += m.bytes
	}
	return sum
}

// leastUseful returns the index of the image that is closest to its predecessor.
func (l *library) leastUseful() (least int) {
	gap := l.images[0].At
	for i := 1; i < len(l.images); i++ {
		if g := l.images[i].At - l.images[i-1].At; g < gap {
			least, gap = i, g
		}
	}
	return least
}

// position is a place in the order of a replay's events. All events before time have run, and so
// have the first done events at that time.
type position struct {
	time sim.Time
	done uint64
}

func (p position) before(q position) bool {
	return p.time < q.time || (p.time == q.time && p.done < q.done)
}

// reach runs a replay to a position, or to its end if that comes first.
func (l *library) reach(ctx context.Context, r *replay, to position) error {
	for now, _ := r.Now(); now < min(to.time, r.End()); now, _ = r.Now() {
		if _, err := l.advance(r, to.time, r.watcher); err != nil || ctx.Err() != nil {
			return cmp.Or(err, ctx.Err())
		}
	}
	if now, done := r.Now(); now == to.time && done < to.done {
		_, err := l.step(ctx, r, to.done-done)
		return err
	}
	return nil
}

// step runs the given number of events and returns the last, or nil if the replay ends before it.
func (l *library) step(ctx context.Context, r *replay, events uint64) (*node.Event, error) {
	c := &countdown{left: events, also: r.watcher}
	for now, _ := r.Now(); now < r.End() && c.left > 0; now, _ = r.Now() {
		if _, err := l.advance(r, sim.Never, c); err != nil || ctx.Err() != nil {
			return nil, cmp.Or(err, ctx.Err())
		}
	}
	return c.last, nil
}

// countdown stops a replay after a given number of events.
type countdown struct {
	left uint64
	last *node.Event
	also node.Watcher
}

func (c *countdown) Before(e *node.Handled) {
	if c.also != nil {
		c.also.Before(e)
	}
}

func (c *countdown) After(e *node.Handled) bool {
	if c.also != nil {
		c.also.After(e)
	}
	if c.left--; c.left == 0 {
		c.last = new(e.Event())
	}
	return c.left == 0
}
