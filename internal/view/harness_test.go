package view

import (
	"context"
	"encoding/json"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func TestMain(m *testing.M) {
	tier.CollectLess()
	goleak.VerifyTestMain(m)
}

type setup = func() (*sim.Program, error)

// shipped returns a small scenario of every built-in model.
func shipped() map[string]scenario.Options {
	return map[string]scenario.Options{
		"airspace-us":    {End: "20 min", Set: []string{"params.traffic=0.2"}},
		"crowd":          {End: "15 s", Set: []string{"params.people=200", "params.group_radius=5 m"}},
		"epidemic-world": {End: "8 d", Set: []string{"params.infected=200", "params.travel=0.2", "params.decay=1"}},
		"grid-fault":     {},
		"phold":          {End: "4 s", Set: []string{"params.entities=600", "params.destinations=spatial"}},
		"queue-network":  {End: "1 d", Set: []string{"params.urgent=0.3", "params.warmup=1 h"}},
		"life-r-pentomino": {Set: []string{"params.generations=60", "params.report=[60]",
			"params.width=60", "params.height=60", "params.column=28", "params.row=28"}},
	}
}

func example(name string, o scenario.Options) setup {
	o.Models = models.All()
	return func() (*sim.Program, error) {
		s, err := scenario.Load(name, o)
		if err != nil {
			return nil, err
		}
		return s.Program, nil
	}
}

// custom returns the setup of a test's own model.
func custom(space sim.Space, end sim.Duration, declare func(b *sim.Builder)) setup {
	m := sim.Define(sim.Model{Name: "test"}, func(b *sim.Builder, _ *struct{}) error { declare(b); return nil })
	return func() (*sim.Program, error) { return sim.NewProgram(m, m.NewParams(), space, 1, sim.Time(end)) }
}

// local is a Run in this process.
type local struct {
	lens  node.Lens
	steer chan node.Speed
	// moves is nil unless the run keeps them.
	moves *tracks.Memory
	// done is closed when out and err are set.
	done chan struct{}
	out  *node.Outcome
	err  error

	mu    sync.Mutex
	speed node.Speed
}

func (l *local) Moves() *tracks.Memory { return l.moves }

func (l *local) change(edit func(*node.Speed)) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	edit(&l.speed)
	select {
	case l.steer <- l.speed:
		return nil
	case <-l.done:
		return ErrGone
	}
}

func (l *local) Hold(_ context.Context, until sim.Time) error {
	return l.change(func(s *node.Speed) { s.Paused, s.Until = true, until })
}

func (l *local) Continue(context.Context) error {
	return l.change(func(s *node.Speed) { s.Paused, s.Until = false, 0 })
}

func (l *local) SetPace(_ context.Context, pace float64) error {
	return l.change(func(s *node.Speed) { s.Pace = pace })
}

func (l *local) Look(_ context.Context, q node.Question) (*node.Answer, error) { return l.lens.Look(q) }

func (l *local) Status(context.Context) (s Status, _ error) {
	select {
	case <-l.done:
		if s.Over = true; l.err != nil {
			s.Failure = l.err.Error()
		}
	default:
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	p, _ := l.lens.Progress()
	s.Now, s.Pace, s.Paused, s.Held = p.Now, l.speed.Pace, l.speed.Paused, p.Held && p.Speed == l.speed
	return s, nil
}

// bench is a viewer of a run that starts paused.
type bench struct {
	*Viewer
	t    testing.TB
	run  *local
	prog *sim.Program
}

func watch(t testing.TB, s setup, regions int) *bench {
	t.Helper()
	return watchKeeping(t, s, regions, nil)
}

func watchKeeping(t testing.TB, s setup, regions int, moves *tracks.Memory) *bench {
	t.Helper()
	p := must(s())(t)
	if p.Limits.Lookahead == 0 {
		regions = 1
	}
	recorder := must(record.New(p, record.Options{}))(t)
	l := &local{steer: make(chan node.Speed), done: make(chan struct{}), speed: node.Speed{Paused: true}}
	var sink sim.Sink = recorder
	if l.moves = moves; moves != nil {
		sink, moves.Next = moves, recorder
	}
	ctx, cancel := context.WithCancel(context.Background())
	ready := make(chan struct{})
	started := sync.OnceFunc(func() { close(ready) })
	go func() {
		defer started()
		defer close(l.done)
		l.out, l.err = node.Run(ctx, p, node.Options{Regions: regions, Sink: sink, Paused: true, Steer: l.steer, Lens: &l.lens, Progress: func(node.Progress) { started() }})
	}()
	<-ready
	v := New(Source{Setup: s, Run: l, Records: func(_ context.Context, q record.Query) (*record.Glance, error) { return recorder.Glance(q), nil }})
	t.Cleanup(func() {
		v.Close()
		cancel()
		<-l.done
	})
	return &bench{v, t, l, p}
}

func must[T any](v T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

// give issues a command and does not wait.
func (b *bench) give(c Command) { b.t.Helper(); must(b.Control(b.t.Context(), c))(b.t) }

// do issues a command and waits until the view is paused or has ended.
func (b *bench) do(c Command) *State {
	b.t.Helper()
	b.give(c)
	s := b.await(func(s *State) bool { return s.Phase == Paused || s.Phase == Ended })
	if s.Problem+s.Failure != "" {
		b.t.Fatalf("%+v: %s", c, s.Problem+s.Failure)
	}
	return s
}

func (b *bench) await(ok func(*State) bool) *State {
	b.t.Helper()
	for deadline := time.Now().Add(3 * time.Minute); ; time.Sleep(time.Millisecond) {
		s := must(b.State(b.t.Context()))(b.t)
		if ok(s) {
			return s
		}
		if time.Now().After(deadline) {
			b.t.Fatalf("stuck at %+v", s)
		}
	}
}

func (b *bench) goTo(t sim.Time) *State {
	b.t.Helper()
	return b.do(Command{Action: "goto", To: t.String()})
}

func ask[A any](b *bench, name, query string) *A {
	b.t.Helper()
	answer := new(A)
	if err := json.Unmarshal(must(b.Serve(b.t.Context(), Call{Name: name, Query: query}))(b.t), answer); err != nil {
		b.t.Fatal(err)
	}
	return answer
}

// undisturbed returns the outcome of an unwatched run to the given end, or to the program's own end
// if that is earlier.
func undisturbed(t testing.TB, s setup, end sim.Time) *node.Outcome {
	p := must(s())(t)
	p.End = min(p.End, end)
	return must(node.Run(t.Context(), p, node.Options{}))(t)
}
