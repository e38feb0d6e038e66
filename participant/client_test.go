package participant

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/sim"
)

// runFunc is a Run whose answers a test gives.
type runFunc func(q Request) (*Reply, error)

func (f runFunc) Exchange(_ context.Context, q Request) (*Reply, error) { return f(q) }

// joined returns a client that has joined at 1 s, and whose next input has number 5.
func joined(t *testing.T, run runFunc) *Client {
	c, err := Join(t.Context(), runFunc(func(Request) (*Reply, error) {
		return &Reply{Now: second, Bound: second, Next: 5, Description: Describe(carts(t))}, nil
	}), "pilot")
	if err != nil {
		t.Fatal(err)
	}
	c.Run = run
	return c
}

func arrived(q Request) *Reply { return &Reply{Now: max(q.Until, second), Bound: max(q.Until, second)} }

func advance(t *testing.T, c *Client, to sim.Time) *Step {
	t.Helper()
	step, err := c.AdvanceTo(t.Context(), to, nil)
	if err != nil {
		t.Fatal(err)
	}
	return step
}

// Whichever requests and replies get lost, each input keeps its number, fits its request, arrives
// before time passes, and has its refusal reported once.
func TestNoInputIsLostOrRenumbered(t *testing.T) {
	p := carts(t)
	rapid.Check(t, func(draw *rapid.T) {
		total := rapid.IntRange(0, 40).Draw(draw, "inputs")
		failures := rapid.IntRange(0, 5).Draw(draw, "failures")
		seen := map[uint64]bool{}
		c := joined(t, func(q Request) (*Reply, error) {
			r, size := arrived(q), 0
			for i, in := range q.Inputs {
				number := q.Sequence + uint64(i)
				resolved, err := in.Resolve(p, second)
				if err != nil || resolved.Time != second || resolved.Values[1].Whole != int64(number) {
					draw.Fatalf("input %d is %v, for %v: %v; want its own number at 1s",
						number, in.Values["count"], in.Time, err)
				}
				seen[number] = true
				size += gate.SizeOf(&resolved)
				if number%3 == 0 {
					r.Refused = append(r.Refused, Refusal{number, "no"})
				}
			}
			if size > gate.MaxChange || q.Until > 0 && len(seen) < total {
				draw.Fatalf("a request of %d bytes goes to %v after %d of %d inputs, "+
					"want at most %d bytes, and no advance before the last input",
					size, q.Until, len(seen), total, gate.MaxChange)
			}
			if failures > 0 && rapid.Bool().Draw(draw, "lost") {
				failures--
				return nil, errors.New("the connection is lost")
			}
			return r, nil
		})
		var got, want []any
		for i := 5; i < 5+total; i++ {
			c.Send(steer(values{"count": i, "note": strings.Repeat("x", sim.MaxInputText)}))
			if i%3 == 0 {
				want = append(want, i)
			}
		}
		var step *Step
		for step == nil {
			step, _ = c.AdvanceTo(t.Context(), 2*second, nil)
		}
		failures = 0
		for _, x := range step.Refused {
			got = append(got, x.Input.Values["count"])
		}
		if !slices.Equal(got, want) || len(advance(t, c, 3*second).Refused) > 0 {
			draw.Fatalf("refused %v, want %v, once", got, want)
		}
	})
}

func TestManyInputsGoInRequestsThatFitTheGate(t *testing.T) {
	p := carts(t)
	requests := 0
	sent := 0
	c := joined(t, func(q Request) (*Reply, error) {
		change := gate.Change{Participant: q.Participant, Next: q.Sequence + uint64(len(q.Inputs))}
		for i := range q.Inputs {
			in, _ := q.Inputs[i].Resolve(p, 0)
			in.Participant = q.Participant
			in.Sequence = q.Sequence + uint64(i)
			change.Inputs = append(change.Inputs, in)
		}
		requests, sent = requests+1, sent+len(q.Inputs)
		return arrived(q), change.Check()
	})
	for range 4000 {
		c.Send(steer(nil)) // the defaults make up most of its size
	}
	advance(t, c, 2*second)
	if sent != 4000 || requests < 2 || requests > 4 {
		t.Errorf("got %d inputs in %d requests, want 4000 in 2 to 4", sent, requests)
	}
}

func TestInputThatFitsNoRequestIsRefusedWithoutANumber(t *testing.T) {
	var sent []string
	c := joined(t, func(q Request) (*Reply, error) {
		for i, in := range q.Inputs {
			sent = append(sent, fmt.Sprintf("%d:%v", q.Sequence+uint64(i), in.Values["count"]))
		}
		return arrived(q), nil
	})
	huge := steer(values{"note": strings.Repeat("x", gate.MaxChange)})
	for _, in := range []Input{huge, steer(values{"count": 1}), huge, huge, steer(values{"count": 2}), huge} {
		c.Send(in)
	}
	refused, err := c.Leave(t.Context())
	if err != nil || len(refused) != 4 || !strings.Contains(refused[0].Reason, "too large") || fmt.Sprint(sent) != "[5:1 6:2]" {
		t.Errorf("got %v sent, %d refused and error %v, "+
			"want [5:1 6:2] and 4 refused, the first as too large",
			sent, len(refused), err)
	}
}

func TestOnlyTemporaryErrorsAreRepeatedAndOnlyWithinThePatience(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var failure error
		c := joined(t, func(Request) (*Reply, error) { return nil, failure })
		temporary := fmt.Errorf("job: %w", &Error{Text: "recovering", Temporary: true})
		for _, x := range []struct {
			failure, want error
			deadline      time.Duration
			took          time.Duration
		}{
			{&Error{Text: "stopped"}, nil, time.Hour, 0},
			{errors.New("connection refused"), nil, time.Hour, 0},
			{temporary, nil, time.Hour, time.Minute},
			{temporary, context.DeadlineExceeded, 1010 * time.Millisecond, 1010 * time.Millisecond},
		} {
			failure = x.failure
			if x.want == nil {
				x.want = failure
			}
			ctx, cancel := context.WithTimeout(t.Context(), x.deadline)
			began := time.Now()
			if _, err := c.Allow(ctx, 2*second); !errors.Is(err, x.want) || time.Since(began) != x.took {
				t.Errorf("%v after %v, want %v after %v", err, time.Since(began), x.want, x.took)
			}
			cancel()
		}
	})
}

func TestAdvanceToAsksUntilTheRunArrivesOrEnds(t *testing.T) {
	now := second
	c := joined(t, func(q Request) (*Reply, error) {
		now += second
		return &Reply{Now: now, Bound: q.Until, Over: now == 6*second}, nil
	})
	advance(t, c, 4*second)
	if now != 4*second || c.Now() != now || c.Over() {
		t.Errorf("the run is at %v, and the client at %v; want both running at 4s", now, c.Now())
	}
	advance(t, c, end)
	if c.Now() != 6*second || !c.Over() {
		t.Errorf("after an early end the client is at %v, want it over at 6s", c.Now())
	}
}

func TestRowsContinueWhereTheLastStepEnded(t *testing.T) {
	var asked []RowsFrom
	gone := int64(0)
	c := joined(t, func(q Request) (*Reply, error) {
		r := arrived(q)
		asked = append(asked, q.Rows...)
		r.Rows = []*record.Rows{{First: q.Rows[0].From + gone, Times: make([]sim.Time, 2)}}
		return r, nil
	})
	wantError(t, c.Subscribe("pushes", 0), `unknown table "pushes"`)
	if err := errors.Join(c.Subscribe("track", 0), c.Subscribe("track", 3)); err != nil {
		t.Fatal(err)
	}
	advance(t, c, 2*second)
	if step := advance(t, c, 3*second); step.Rows["track"].First != 5 || fmt.Sprint(asked) != "[{track 3} {track 5}]" {
		t.Errorf("asked for %v, want [{track 3} {track 5}] and rows from 5", asked)
	}
	gone = 1
	_, err := c.AdvanceTo(t.Context(), 4*second, nil)
	wantError(t, err, "rows 7 to 7 of table track are no longer available")
}

func TestRedoPassesOverRepeatsAndReportsDivergence(t *testing.T) {
	for _, x := range []struct {
		// The run finds that the first repeats of 3 inputs are in the journal, which has left more.
		repeats int
		left    uint64
		want    string
	}{{3, 0, "5+0 false"}, {3, 4, "5+0 false"}, {1, 0, "5+2 false"}, {1, 4, "5+2 true"}} {
		sent, comparisons := "", 0
		c := joined(t, func(q Request) (*Reply, error) {
			r := arrived(q)
			if q.Again != 0 {
				r.Compared = x.repeats
				r.Again = x.left
				comparisons++
			} else {
				sent = fmt.Sprintf("%d+%d", q.Sequence, len(q.Inputs))
			}
			return r, nil
		})
		c.Redo()
		for range 3 {
			c.Send(steer(nil))
		}
		step := advance(t, c, 2*second)
		if got := fmt.Sprint(sent, " ", step.Diverged); got != x.want {
			t.Errorf("%+v: got %s, want %s", x, got, x.want)
		}
		c.Send(steer(nil))
		if advance(t, c, 3*second).Diverged || comparisons != 1 {
			t.Errorf("%+v: the next step is compared too", x)
		}
	}
}

func TestShowSendsNoInputsAndHidesTheEnd(t *testing.T) {
	var got Request
	c := joined(t, func(q Request) (*Reply, error) { got = q; return &Reply{Now: end, Over: true}, nil })
	c.Send(steer(nil))
	if err := c.Show(t.Context(), nil); err != nil || c.Over() || c.Now() != second || got.Federates == nil || len(got.Inputs) > 0 {
		t.Errorf("got request %+v, error %v and the client at %v, want only federates, at 1s",
			got, err, c.Now())
	}
}

func TestAbridgedFederatesAreSmallValidAndStayAsTheyAre(t *testing.T) {
	texts := rapid.SampledFrom([]string{"", "tank", "a\xffb", strings.Repeat("é", 64), strings.Repeat("é", 65), strings.Repeat("\x01", 500)})
	rapid.Check(t, func(t *rapid.T) {
		f := Federate{Name: texts.Draw(t, "name"), Request: texts.Draw(t, "request"), WaitsFor: rapid.SliceOfN(texts, 0, 12).Draw(t, "waits")}
		n := rapid.SampledFrom([]int{1, 3, maxShown + 5}).Draw(t, "federates")
		got := Abridge(slices.Repeat([]Federate{f}, n))
		text, _ := json.Marshal(got)
		if len(text) > 1<<20 || len(got) > maxShown+1 || (n > maxShown) != (got[len(got)-1].Name == "…") || len(got[0].WaitsFor) != min(len(f.WaitsFor), maxShownWait+1) {
			t.Fatalf("%d of %d federates in %d bytes, the first %+v; "+
				"want a list abridged to %d and 1 MiB",
				len(got), n, len(text), got[0], maxShown)
		}
		for _, s := range append(got[0].WaitsFor, got[0].Name, got[0].Request) {
			if len(s) > maxShownText || !utf8.ValidString(s) {
				t.Fatalf("the text %q is shown, want valid UTF-8 of at most %d bytes",
					s, maxShownText)
			}
		}
		if again := Abridge(got); !reflect.DeepEqual(again, got) { // the client and the run both abridge
			t.Fatalf("%d federates become %d, want a second Abridge to change nothing",
				len(got), len(again))
		}
	})
}
