package claims

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

var errStore = errors.New("the store has failed")

type run struct{ point, replication int }

// world is an object store, a sweep and its parts, for a virtual clock. The parts are real, but a run
// only sleeps, and a file of rows is a list of runs.
type world struct {
	// rounds has the runs that the sweep needs, one step after another.
	rounds  [][]Span
	cost    func(run) time.Duration
	workers int
	// latency is the mean time of a request.
	latency time.Duration
	// failsEvery, unless 0, makes one request in so many fail, before or after it has taken effect.
	failsEvery atomic.Int64
	requests   atomic.Int64
	parts      sync.WaitGroup

	mu    sync.Mutex
	files map[string][]byte
	rows  [][]Span
	// checkpoints has the work that is saved of each run.
	checkpoints map[run]time.Duration
	// begun lists the first runs of all slices, and computed counts all runs that have ended.
	begun    []run
	computed int
	ended    time.Time
	// end is closed when a leader has merged.
	end  chan struct{}
	said []string
}

func newWorld(workers int, cost func(run) time.Duration, rounds ...[]Span) *world {
	return &world{
		rounds: rounds, cost: cost, workers: workers, latency: 30 * time.Millisecond,
		files: map[string][]byte{}, checkpoints: map[run]time.Duration{}, end: make(chan struct{}),
	}
}

func grid(points, from, to int) (all []Span) {
	for point := range points {
		all = append(all, Span{point, from, to})
	}
	return all
}

// total returns the number of runs and the sum of their costs.
func (w *world) total() (runs int, work time.Duration) {
	for _, round := range w.rounds {
		for _, s := range round {
			for i := s.From; i < s.To; i++ {
				runs++
				work += w.cost(run{s.Point, i})
			}
		}
	}
	return runs, work
}

// process is one start of a part. It is the part's Store and its Worker.
type process struct {
	*world
	// slowness multiplies the time of its runs.
	slowness float64
	stop     context.CancelFunc
	isKilled atomic.Bool
	exited   chan struct{}
	outcome  Outcome
	err      error

	// world.mu guards these.
	unsent []Span
	// offered has the checkpoints that the process knows of, or is nil before its first batch.
	offered map[run]time.Duration
	// read is the number of files of rows that it has read, and stored has their runs.
	read   int
	stored map[int]stretches
}

// kill ends the process without a further request.
func (p *process) kill() {
	p.isKilled.Store(true)
	p.stop()
}

// request applies a change to the store in the middle of a request's time.
func (p *process) request(ctx context.Context, change func()) error {
	half := p.latency/4 + rand.N(p.latency/2)
	if err := wait.Sleep(ctx, half); err != nil || p.isKilled.Load() {
		return context.Canceled
	}
	p.requests.Add(1)
	every := p.failsEvery.Load()
	fails := every > 0 && rand.N(every) == 0
	if !fails || rand.N(2) == 0 {
		p.mu.Lock()
		change()
		p.mu.Unlock()
	}
	if err := wait.Sleep(ctx, half); err != nil || !fails {
		return err
	}
	return errStore
}

func (p *process) List(ctx context.Context) (sizes map[string]int64, _ error) {
	err := p.request(ctx, func() {
		sizes = make(map[string]int64, len(p.files))
		for name, content := range p.files {
			sizes[name] = int64(len(content))
		}
		p.requests.Add(int64(len(sizes) / 1000)) // further pages
	})
	return sizes, err
}

func (p *process) Get(ctx context.Context, name string) (content []byte, _ error) {
	err := p.request(ctx, func() { content = p.files[name] })
	return content, err
}

func (p *process) Put(ctx context.Context, name string, content []byte) error {
	return p.request(ctx, func() { p.files[name] = content })
}

func (p *process) Create(ctx context.Context, name string, content []byte) (isCreated bool, _ error) {
	err := p.request(ctx, func() {
		if _, exists := p.files[name]; !exists {
			p.files[name], isCreated = content, true
		}
	})
	return isCreated && err == nil, err
}

func (p *process) Delete(ctx context.Context, name string) error {
	return p.request(ctx, func() { delete(p.files, name) })
}

func (p *process) Prepare(ctx context.Context, _ Round, hasFreed bool) error {
	if p.offered != nil && !hasFreed {
		return nil
	}
	return p.request(ctx, func() { p.offered = maps.Clone(p.checkpoints) })
}

func (p *process) Run(ctx context.Context, runs Span) (done int, err error) {
	first := run{runs.Point, runs.From}
	p.mu.Lock()
	p.begun = append(p.begun, first)
	saved := p.offered[first]
	p.mu.Unlock()
	work := -saved
	for i := runs.From; i < runs.To; i++ {
		work += p.cost(run{runs.Point, i})
	}
	began := time.Now()
	err = wait.Sleep(ctx, time.Duration(float64(work)*p.slowness))
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil {
		p.unsent = append(p.unsent, runs)
		p.computed += runs.To - runs.From
		delete(p.checkpoints, first)
		return runs.To - runs.From, nil
	}
	if took := time.Since(began); runs.To == runs.From+1 && !errors.Is(context.Cause(ctx), ErrNotNeeded) {
		if p.isKilled.Load() {
			took = lastCheckpointWithin(took)
		}
		p.checkpoints[first] = max(p.checkpoints[first], saved+time.Duration(float64(took)/p.slowness))
	}
	return 0, err
}

// lastCheckpointWithin follows the schedule of package sweep.
func lastCheckpointWithin(age time.Duration) (last time.Duration) {
	for next := 30 * time.Second; next <= age; next += min(max(next/10, 30*time.Second), 10*time.Minute) {
		last = next
	}
	return last
}

func (p *process) Publish(ctx context.Context, _ bool) error {
	p.mu.Lock()
	rows := p.unsent
	p.mu.Unlock()
	if len(rows) == 0 {
		return nil
	}
	return p.request(ctx, func() {
		p.rows = append(p.rows, rows)
		p.unsent = p.unsent[len(rows):]
	})
}

// missing reads the new files of rows, and returns the runs of a round that have no row.
func (p *process) missing(round []Span) (lacking []Span) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.requests.Add(int64(1 + len(p.rows)/1000 + len(p.rows) - p.read))
	found := map[int][]stretch{}
	for ; p.read < len(p.rows); p.read++ {
		for _, s := range p.rows[p.read] {
			found[s.Point] = append(found[s.Point], stretch{s.From, s.To})
		}
	}
	for point, list := range found {
		p.stored[point] = union(p.stored[point], list)
	}
	for _, s := range round {
		for _, gap := range p.stored[s.Point].gaps(stretch{s.From, s.To}) {
			lacking = append(lacking, Span{s.Point, gap.from, gap.to})
		}
	}
	return lacking
}

// start starts part i of n. It does what package sweep does with a crew.
func (w *world) start(tb testing.TB, i, n int, slowness float64) *process {
	ctx, stop := context.WithCancel(tb.Context())
	p := &process{world: w, slowness: slowness, stop: stop, exited: make(chan struct{}), stored: map[int]stretches{}}
	o := Options{
		Store: p, Crew: "crew", Index: i, Of: n, Job: "job", Machine: fmt.Sprint(i), Workers: w.workers,
		LostAfter: time.Minute, Member: Member{LostAfter: time.Minute}, Runs: func() int { return 0 },
		Retries: func(err error, failingFor time.Duration) bool {
			return errors.Is(err, errStore) && failingFor < time.Minute
		},
		Notify: func(text string) {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.said = append(w.said, text)
		},
		OnStranger: func(context.Context) error { panic("a stranger") }, OnWaiting: func(bool) {},
	}
	w.parts.Go(func() {
		defer close(p.exited)
		defer stop()
		c, err := Join(ctx, o)
		if p.err = err; err != nil {
			return
		}
		defer c.Leave(ctx)
		for p.err = ErrDeposed; errors.Is(p.err, ErrDeposed); {
			if p.outcome, p.err = c.Follow(ctx, p); p.outcome == Leads {
				p.err = p.lead(ctx, tb, c)
			}
		}
	})
	return p
}

func (p *process) lead(ctx context.Context, tb testing.TB, c *Crew) error {
	for i, round := range p.rounds {
		missing := p.missing(round)
		if len(missing) == 0 {
			continue
		}
		if err := c.Lead(ctx, Round{Runs: missing, IsLast: i == len(p.rounds)-1}, p); err != nil {
			return err
		}
		if missing = p.missing(round); len(missing) > 0 {
			tb.Errorf("a round is over, but lacks %v", missing)
		}
	}
	p.mu.Lock()
	if p.ended.IsZero() && !p.isKilled.Load() {
		p.ended = time.Now()
		close(p.end)
	}
	p.mu.Unlock()
	return c.End(ctx)
}

// schedule keeps a part running as Kubernetes does: until it succeeds, it is started again after a
// delay. disturb is called for each start, and may end the process.
func (w *world) schedule(tb testing.TB, i, n int, slowness float64, disturb func(*process)) {
	w.parts.Go(func() {
		for !wait.IsClosed(w.end) {
			p := w.start(tb, i, n, slowness)
			disturb(p)
			if <-p.exited; p.err == nil && !p.isKilled.Load() {
				return
			}
			wait.Within(tb.Context(), 30*time.Second, w.end)
		}
	})
}

// lasts reports whether the process is still there after a time.
func (p *process) lasts(d time.Duration) bool {
	return !wait.Within(context.Background(), d, p.exited)
}

func (w *world) hasSaid(text string) bool { return strings.Contains(strings.Join(w.said, "\n"), text) }
