package e2e

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

const cartStep = 20 * sim.Millisecond

func carts(t *testing.T, terms ...participant.Terms) session.Options {
	return session.Options{Models: models.All(), File: "cartpole", End: "1 s", Set: []string{"params.carts=3"}, Out: t.TempDir(), Participants: terms}
}

func join(t *testing.T, run session.Run, name string) *participant.Client {
	t.Helper()
	t.Cleanup(func() {
		_ = run.Stop(context.Background())
		_, _ = run.Wait(context.Background())
	})
	c, err := session.Join(t.Context(), run, name)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func advance(t *testing.T, c *participant.Client, to sim.Time) *participant.Step {
	t.Helper()
	s, err := c.AdvanceTo(t.Context(), to, nil)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// digestAfter lets participants leave, and returns the digest of their run.
func digestAfter(t *testing.T, run session.Run, clients ...*participant.Client) string {
	t.Helper()
	for _, c := range clients {
		if _, err := c.Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	s, err := run.Wait(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return s.Digest
}

func push(cart string, right any) participant.Input {
	return participant.Input{Entity: cart, Name: "push", Values: map[string]any{"right": right}}
}

func TestAParticipantThatOnlyStepsGetsTheFreeRun(t *testing.T) {
	for _, file := range []string{"boids", "wolf-sheep", "traffic-town", "wildfire", "lanchester"} {
		o := session.Options{Models: models.All(), File: file, Record: "off", Out: t.TempDir(), End: "30 s"}
		want := digestAfter(t, session.Start(t.Context(), o))
		o.Participants = []participant.Terms{{Name: "stepper"}}
		run := session.Start(t.Context(), o)
		c := join(t, run, "stepper")
		all, _ := c.Description.Question(nil, nil)
		for !c.Over() {
			if _, err := c.AdvanceTo(t.Context(), c.Now().Add(700*sim.Millisecond), all); err != nil {
				t.Fatal(err)
			}
		}
		if got := digestAfter(t, run, c); got != want {
			t.Errorf("%s: digest %s, but %s in a free run", file, got, want)
		}
	}
}

func TestBadInputsAreRefusedByNameAndTheRunGoesOn(t *testing.T) {
	want := digestAfter(t, session.Start(t.Context(), carts(t)))
	run := session.Start(t.Context(), carts(t, participant.Terms{Name: "a"}))
	c := join(t, run, "a")
	advance(t, c, sim.Time(cartStep))
	at := func(t sim.Time) participant.Input {
		in := push("cart-1", true)
		in.Time = &t
		return in
	}
	for reason, in := range map[string]participant.Input{
		`unknown entity "kart-1": did you mean "cart-1"?`: push("kart-1", true),
		`for "4": unknown entity`:                         push("4", true),
		"19ms, is in the past":                            at(sim.Time(19 * sim.Millisecond)),
		"not before the end":                              at(sim.Time(sim.Second)),
		"right: wrong type: expected bool":                push("cart-1", []int{1}),
		`right: "NaN" is not true or false`:               push("cart-1", math.NaN()),
		"right is missing":                                push("cart-1", nil),
		"is too large":                                    push("cart-1", strings.Repeat("x", 10<<20)),
		`unknown input "pusj": did you mean "push"?`:      {Entity: "cart-1", Name: "pusj"},
		`unknown field "rihgt"`:                           {Entity: "cart-1", Name: "push", Values: map[string]any{"rihgt": true}},
	} {
		c.Send(in)
		if s := advance(t, c, c.Now()); len(s.Refused) != 1 || !strings.Contains(s.Refused[0].Reason, reason) {
			t.Errorf("refused: %.200v, want %q", s.Refused, reason)
		}
	}
	if got := digestAfter(t, run, c); got != want {
		t.Errorf("digest %s, but %s without inputs", got, want)
	}
}

func TestSimultaneousInputsAreOrderedByParticipant(t *testing.T) {
	digests := map[string]bool{}
	for _, order := range [][]string{{"a", "b"}, {"b", "a"}} {
		run := session.Start(t.Context(), carts(t, participant.Terms{Name: order[0]}, participant.Terms{Name: order[1]}))
		for _, name := range order {
			c := join(t, run, name)
			c.Send(push("cart-1", name == "a"))
			if _, err := c.Leave(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		digests[digestAfter(t, run)] = true
	}
	if len(digests) != 1 {
		t.Errorf("digests %v", digests)
	}
}

// flaky loses every other reply of a run.
type flaky struct {
	participant.Run
	calls int
}

func (f *flaky) Exchange(ctx context.Context, q participant.Request) (*participant.Reply, error) {
	r, err := f.Run.Exchange(ctx, q)
	if f.calls++; err == nil && f.calls%2 == 1 {
		return nil, errors.New("the reply was lost")
	}
	return r, err
}

// balance keeps one cart upright until a time, and returns the times of the rows that it gets.
func balance(t *testing.T, c *participant.Client, until sim.Time) (rows []sim.Time) {
	q, _ := c.Description.Question([]string{"cart"}, []string{"angle", "spin"})
	for !c.Over() && c.Now() < until {
		to := c.Now().Add(cartStep)
		s, err := c.AdvanceTo(t.Context(), to, q)
		if _, loses := c.Run.(*flaky); err != nil && loses {
			s, err = c.AdvanceTo(t.Context(), to, q)
		}
		if err != nil || len(s.Refused) > 0 {
			t.Fatal(s, err)
		}
		if rows = append(rows, s.Rows["balance"].Times...); !c.Over() {
			c.Send(push("cart-2", s.Read.Values[0][1]+s.Read.Values[1][1] > 0))
		}
	}
	return rows
}

//simnode:race
func TestNoInputOrRowIsLostOrRepeatedOverResumesAndLostReplies(t *testing.T) {
	run := session.Start(t.Context(), carts(t, participant.Terms{Name: "a"}))
	c := join(t, run, "a")
	_ = c.Subscribe("balance", 0)
	wantRows := balance(t, c, sim.Never)
	want := digestAfter(t, run, c)

	o := carts(t, participant.Terms{Name: "a"})
	o.Data = filepath.Join(t.TempDir(), "run")
	run = session.Start(t.Context(), o)
	c = join(t, run, "a")
	_ = c.Subscribe("balance", 0)
	var rows []sim.Time
	// The first stop comes before any event, and the last resume goes back to an older checkpoint.
	for i, until := range []sim.Duration{0, 200 * sim.Millisecond, 600 * sim.Millisecond} {
		rows = append(rows, balance(t, c, sim.Time(until))...)
		_ = run.Stop(t.Context())
		if _, err := run.Wait(t.Context()); !errors.As(err, new(*session.StoppedError)) {
			t.Fatal(err)
		}
		if _, err := c.AdvanceTo(t.Context(), c.Now(), nil); err == nil || !strings.Contains(err.Error(), "stopped") {
			t.Errorf("a step in a stopped run: %v", err)
		}
		run = session.Start(t.Context(), session.Options{Models: o.Models, Data: o.Data, Regions: 3 - i, At: uint64(i / 2)})
		c.Run = &flaky{Run: join(t, run, "a").Run}
	}
	rows = append(rows, balance(t, c, sim.Never)...)
	c.Run = c.Run.(*flaky).Run
	if got := digestAfter(t, run, c); got != want || !slices.Equal(rows, wantRows) || len(rows) < 50 {
		t.Errorf("digest %s and %d rows, want %s and %d", got, len(rows), want, len(wantRows))
	}
}

func TestAParticipantDoesAnUnfinishedStepAgain(t *testing.T) {
	left, right, bad := push("cart-1", false), push("cart-2", true), push("cart-9", true)
	type inputs = []participant.Input
	for name, c := range map[string]struct {
		before, again inputs
		journalled    int
		diverged      bool
	}{
		"nothing was sent":    {nil, inputs{left}, 1, false},
		"the same":            {inputs{left, right}, inputs{left, right}, 2, false},
		"in other words":      {inputs{right}, inputs{push("2", "true")}, 1, false},
		"more":                {inputs{left}, inputs{left, left, right}, 3, false},
		"a bad one between":   {inputs{left, bad, right}, inputs{left, bad, right}, 2, false},
		"the second is other": {inputs{left, right}, inputs{left, left, right}, 4, true},
	} {
		o := carts(t, participant.Terms{Name: "a"})
		run := session.Start(t.Context(), o)
		crashed := join(t, run, "a")
		crashed.Send(left) // the same input in a finished step is no repeat
		advance(t, crashed, sim.Time(cartStep))
		for _, in := range c.before {
			crashed.Send(in)
		}
		refused := advance(t, crashed, crashed.Now()).Refused

		p := join(t, run, "a")
		p.Redo()
		for _, in := range c.again {
			p.Send(in)
		}
		if s := advance(t, p, sim.Time(2*cartStep)); s.Diverged != c.diverged || len(s.Refused) != len(refused) {
			t.Errorf("%s: %+v", name, s)
		}
		digestAfter(t, run, p)
		table, err := os.ReadFile(filepath.Join(o.Out, "inputs.csv"))
		if got := strings.Count(string(table), ",push,") - 1; got != c.journalled {
			t.Errorf("%s: %d inputs, want %d: %v\n%s", name, got, c.journalled, err, table)
		}
	}
}

func TestASilentParticipantIsNamedAndThenReleasedOrStopsTheRun(t *testing.T) {
	for _, release := range []bool{true, false} {
		var mu sync.Mutex
		var notes []string
		o := carts(t, participant.Terms{Name: "mute", Silence: time.Millisecond, Release: release}, participant.Terms{Name: "slow"})
		o.Notify = func(text string) {
			mu.Lock()
			defer mu.Unlock()
			notes = append(notes, text)
		}
		run := session.Start(t.Context(), o)
		if !release {
			s, err := run.Wait(t.Context())
			if err != nil || !s.Interrupted || fmt.Sprint(notes) != "[participant mute was silent for 1ms at 0s; stopping the run]" {
				t.Errorf("the run ends with %+v, %v and says %q", s, err, notes)
			}
			continue
		}
		c := join(t, run, "slow")
		advance(t, c, sim.Time(cartStep))
		ctx, seen := context.WithCancel(t.Context())
		_ = run.Follow(ctx, func(p session.Progress) {
			if p.Reason == "waiting for participant slow" && p.Now == sim.Time(cartStep) {
				seen()
			}
		})
		if _, err := session.Join(t.Context(), run, "mute"); err == nil || !strings.Contains(err.Error(), "was silent for 1ms at 0s, and was released") {
			t.Errorf("joining after the release: %v", err)
		}
		if digestAfter(t, run, c); len(notes) != 1 {
			t.Errorf("the run says %q", notes)
		}
	}
}
