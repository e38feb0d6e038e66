package gatekeeper

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

const (
	second = sim.Time(sim.Second)
	end    = 100 * second
)

// carts returns a program with a cart, which takes inputs, and a wall, which takes none.
func carts(t *testing.T) *sim.Program {
	type push struct {
		Force float64      `max:"100" default:"1"`
		For   sim.Duration `default:"1 s"`
		Note  string       `default:"none"`
	}
	type row struct {
		X float64 `col:"x"`
	}
	model := sim.Define(sim.Model{Name: "carts"}, func(b *sim.Builder, _ *struct{}) error {
		cart := sim.DefineKind[int](b, "cart", "")
		wall := sim.DefineKind[int](b, "wall", "")
		sim.Handle(cart, sim.DefineInput[push](b, "push", ""), func(*sim.Context, *int, push) {})
		sim.DefineCounter(b, "pushes", "", "")
		sim.DefineTable[row](b, "track", "")
		b.SetName(sim.Add(cart, sim.Vec{}, 0), "cart")
		b.SetName(sim.Add(wall, sim.Vec{}, 0), "wall")
		return nil
	})
	p, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, end)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// fakeRun is a run without events, which is always as far as its fence and its reach allow.
type fakeRun struct {
	mu    sync.Mutex
	state *gate.State
	// reach is the time up to which the run has had time to come.
	reach sim.Time
	// spawnAt, unless 0, is the time from which Await makes cart 3 exist.
	spawnAt sim.Time
	kinds   map[sim.EntityID]uint16
	commits int
	// broken, unless nil, is the error of every Commit.
	broken error
	stops  []string
}

func newKeeper(t *testing.T, terms ...gate.Terms) (*Keeper, *fakeRun) {
	run := &fakeRun{state: gate.New(terms, 0, nil), reach: end, kinds: map[sim.EntityID]uint16{1: 0, 2: 1}}
	return New(run, run, carts(t)), run
}

func (r *fakeRun) locked(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
}

func (r *fakeRun) Gate() (s *gate.State) {
	r.locked(func() { s = r.state })
	return s
}

func (r *fakeRun) Commit(_ context.Context, c gate.Change) (err error) {
	r.locked(func() {
		if err = r.broken; err == nil {
			r.commits++
			r.state, err = r.state.Apply(c)
		}
	})
	return err
}

func (r *fakeRun) Await(_ context.Context, t sim.Time, patience time.Duration) (at node.Arrival, err error) {
	r.locked(func() {
		at.Now = min(r.state.Fence(), r.reach)
		at.Ending = at.Now == end
		if r.spawnAt > 0 && at.Now >= r.spawnAt {
			r.kinds[3] = 0
		}
		if len(r.stops) > 0 {
			err = errors.New("the run was stopped")
		}
	})
	if at.Now < t && !at.Ending {
		time.Sleep(patience)
	}
	return at, err
}

func (r *fakeRun) Read(_ context.Context, q node.Question) (*node.Answer, error) {
	a := &node.Answer{}
	r.locked(func() {
		for _, id := range q.Name {
			if kind, ok := r.kinds[id]; ok {
				a.Briefs = append(a.Briefs, node.Brief{ID: id, Kind: kind})
			}
		}
	})
	if q.Read != nil {
		a.Read = &node.Readings{Labels: []string{q.At.String()}}
	}
	return a, nil
}

// Rows answers with its arguments.
func (r *fakeRun) Rows(_ context.Context, series int, from int64, t sim.Time) (*record.Rows, error) {
	return &record.Rows{First: from, Times: []sim.Time{t}, Data: []byte{byte(series)}}, nil
}

func (r *fakeRun) Stop(_ context.Context, reason string) error {
	r.locked(func() { r.stops = append(r.stops, reason) })
	return nil
}

func (r *fakeRun) stopped() (reasons []string) {
	r.locked(func() { reasons = slices.Clone(r.stops) })
	return reasons
}

// journal lists the accepted inputs as number@time=force.
func (r *fakeRun) journal() string {
	var list []string
	for _, in := range r.Gate().Since(0) {
		list = append(list, fmt.Sprintf("%d@%v=%g", in.Sequence, in.Time, in.Values[0].Number))
	}
	return strings.Join(list, " ")
}

func push(entity string, at sim.Time, force float64) participant.Input {
	return participant.Input{Time: &at, Entity: entity, Name: "push", Values: map[string]any{"force": force}}
}

func exchange(t *testing.T, k *Keeper, q participant.Request) *participant.Reply {
	t.Helper()
	r, err := k.Exchange(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func refused(r *participant.Reply) (numbers []uint64) {
	for _, x := range r.Refused {
		numbers = append(numbers, x.Sequence)
	}
	return numbers
}

func (*fakeRun) Kept() ([]sim.Time, bool) { return nil, false }

func (*fakeRun) Save(context.Context) error { panic("a run without checkpoints is asked for one") }

func (r *fakeRun) WatchRows(ctx context.Context, series int, from int64) (*record.Rows, error) {
	return r.Rows(ctx, series, from, 0)
}
