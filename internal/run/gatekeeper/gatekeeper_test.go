package gatekeeper

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

type (
	request = participant.Request
	inputs  = []participant.Input
)

var pilot, tower = gate.Terms{Name: "pilot"}, gate.Terms{Name: "tower"}

func TestBadRequestsChangeNothing(t *testing.T) {
	one := inputs{push("cart", 0, 1)}
	long := push("cart", 0, 1)
	long.Values["note"] = strings.Repeat("x", sim.MaxInputText)
	for want, q := range map[string]request{
		`no participant "pilto": did you mean`: {Participant: "pilto"},
		"inputs start at number 0":             {Participant: "pilot", Inputs: one},
		"inputs start at number 2":             {Participant: "pilot", Sequence: 2, Inputs: one},
		`unknown table "pushes"`:               {Participant: "pilot", Rows: []participant.RowsFrom{{Table: "pushes"}}},
		"at most 256 tables":                   {Participant: "pilot", Rows: make([]participant.RowsFrom, maxRead+1)},
		"and 256 attributes":                   {Participant: "pilot", Read: &node.ReadQuestion{Attributes: make([]string, maxRead+1)}},
		"too large":                            {Participant: "pilot", Sequence: 1, Inputs: slices.Repeat(inputs{long}, gate.MaxChange/sim.MaxInputText)},
	} {
		k, run := newKeeper(t, pilot)
		q.Until = second
		_, err := k.Exchange(t.Context(), q)
		if e, ok := errors.AsType[*participant.Error](err); !ok || !e.Invalid || !strings.Contains(e.Text, want) || run.commits > 0 {
			t.Errorf("got %v and %d commits, want an invalid request: %s", err, run.commits, want)
		}
	}
	k, _ := newKeeper(t)
	if _, err := k.Exchange(t.Context(), request{Participant: "pilot"}); err == nil || !strings.Contains(err.Error(), "--participant") {
		t.Errorf("without participants: got error %v, want a hint at --participant", err)
	}
}

func TestBadInputsAreRefusedOneByOneAndUseUpTheirNumbers(t *testing.T) {
	k, run := newKeeper(t, pilot)
	exchange(t, k, request{Participant: "pilot", Until: 2 * second})
	r := exchange(t, k, request{Participant: "pilot", Sequence: 1, Inputs: inputs{
		push("wall", 2*second, 1), push("cart", 2*second, 2), push("cart", 2*second-1, 3), push("9", 2*second, 4),
		push("cart", 3*second, 101), push("cart", 3*second, 6), push("cart", end, 7),
	}})
	if got := run.journal(); got != "2@2s=2 6@3s=6" || r.Next != 8 || !slices.Equal(refused(r), []uint64{1, 3, 4, 5, 7}) {
		t.Fatalf("got journal %s, next %d and refusals %v, want 2@2s=2 6@3s=6, 8 and [1 3 4 5 7]",
			got, r.Next, r.Refused)
	}
	for i, want := range []string{"kind wall do not accept this input", "in the past", "unknown entity", "too large", "not before the end"} {
		if !strings.Contains(r.Refused[i].Reason, want) {
			t.Errorf("%v does not say %q", r.Refused[i], want)
		}
	}
}

// Replies get lost, so participants repeat requests, also after later ones.
func TestRepeatedRequestsHaveNoFurtherEffect(t *testing.T) {
	rapid.Check(t, func(draw *rapid.T) {
		k, run := newKeeper(t, pilot)
		var sent []request
		var refusals [][]uint64
		next := uint64(1)
		bound := sim.Time(0)
		times := rapid.Map(rapid.Int64Range(0, 6), func(s int64) sim.Time { return sim.Time(s) * second })
		for range rapid.IntRange(1, 6).Draw(draw, "requests") {
			q := request{Participant: "pilot", Sequence: next, Until: times.Draw(draw, "until")}
			var want []uint64
			for range rapid.IntRange(0, 4).Draw(draw, "inputs") {
				to := rapid.SampledFrom([]string{"cart", "cart", "wall", "9"}).Draw(draw, "to")
				at := times.Draw(draw, "at")
				q.Inputs = append(q.Inputs, push(to, at, 1))
				if to != "cart" || at < bound {
					want = append(want, next)
				}
				next++
			}
			bound = max(bound, q.Until)
			sent = append(sent, q)
			refusals = append(refusals, want)
			for _, i := range []int{len(sent) - 1, rapid.IntRange(0, len(sent)-1).Draw(draw, "repeated")} {
				before, repeat := run.commits, run.Gate().Find("pilot").Next == next && run.Gate().Fence() == bound
				r, err := k.Exchange(t.Context(), sent[i])
				if err != nil || r.Next != next || r.Bound != bound || !slices.Equal(refused(r), refusals[i]) || repeat && run.commits != before {
					draw.Fatalf("request %d: %+v, %v after %d commits; want next %d, bound %v, refused %v", i, r, err, run.commits-before, next, bound, refusals[i])
				}
			}
		}
		if got, want := len(run.Gate().Since(0)), int(next)-1-len(slices.Concat(refusals...)); got != want {
			draw.Fatalf("the journal has %d inputs, want %d", got, want)
		}
	})
}

//simnode:race
func TestConcurrentRepeatsAreCommittedOnce(t *testing.T) {
	k, run := newKeeper(t, pilot)
	var calls sync.WaitGroup
	for range 8 {
		calls.Go(func() {
			r, err := k.Exchange(t.Context(), request{Participant: "pilot", Sequence: 1, Inputs: inputs{push("cart", 0, 5)}, Until: second})
			if err != nil || len(r.Refused) > 0 {
				t.Errorf("got reply %+v and error %v, want no refusal", r, err)
			}
		})
	}
	calls.Wait()
	if run.commits != 1 || run.journal() != "1@0s=5" {
		t.Errorf("got %d commits and journal %s, want 1 and 1@0s=5", run.commits, run.journal())
	}
}

func TestFailedCommitIsReportedAndCanBeRepeated(t *testing.T) {
	k, run := newKeeper(t, pilot)
	run.broken = errors.New("the disk is full")
	q := request{Participant: "pilot", Sequence: 1, Inputs: inputs{push("cart", 0, 5)}}
	if _, err := k.Exchange(t.Context(), q); !errors.Is(err, run.broken) {
		t.Fatalf("got %v, want %v", err, run.broken)
	}
	run.broken = nil
	if r := exchange(t, k, q); len(r.Refused) > 0 || run.journal() != "1@0s=5" {
		t.Errorf("got refusals %v and journal %s, want none and 1@0s=5", r.Refused, run.journal())
	}
}

func TestFullJournalRefusesInputsButLetsTimePass(t *testing.T) {
	k, run := newKeeper(t, pilot)
	exchange(t, k, request{Participant: "pilot", Sequence: 1, Inputs: inputs{push("cart", 0, 1)}})
	run.state.Size = gate.MaxJournal - run.state.Size // room for exactly one more
	r := exchange(t, k, request{Participant: "pilot", Sequence: 2, Inputs: inputs{push("cart", 0, 2), push("cart", 0, 3)}, Until: second})
	if run.journal() != "1@0s=1 2@0s=2" || r.Now != second || len(r.Refused) != 1 || !strings.Contains(r.Refused[0].Reason, "journal is full") {
		t.Errorf("got journal %s and reply %+v, "+
			"want 1@0s=1 2@0s=2, and 1 refusal for a full journal at 1s",
			run.journal(), r)
	}
}

//simnode:race
func TestRunWaitsAtTheFenceOfTheSlowestParticipant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, _ := newKeeper(t, pilot, tower)
		exchange(t, k, request{Participant: "tower", Until: 2 * second})
		q := request{Participant: "pilot", Until: 5 * second, Rows: []participant.RowsFrom{{Table: "track", From: 7}}, Read: &node.ReadQuestion{}}
		for wait, want := range map[bool]time.Duration{false: 0, true: live.LongestWait} {
			began := time.Now()
			q.Wait = wait
			r := exchange(t, k, q)
			if r.Now != 2*second || r.Arrived() || !slices.Equal(r.Waiting, []string{"tower"}) || r.Rows != nil || r.Read != nil || time.Since(began) != want {
				t.Errorf("wait %t: got %+v after %v, want a wait for tower at 2s after %v",
					wait, r, time.Since(began), want)
			}
		}
		exchange(t, k, request{Participant: "tower", Leave: true})
		r := exchange(t, k, q)
		if got := fmt.Sprint(r.Now, r.Waiting, *r.Rows[0], r.Read.Labels); got != "5s [pilot] {7 [5s] [] [1]} [5s]" {
			t.Errorf("after the tower has left: got %s, want 5s [pilot] {7 [5s] [] [1]} [5s]", got)
		}
		if r := exchange(t, k, request{Participant: "pilot", Until: second}); r.Bound != 5*second || r.Over {
			t.Errorf("an earlier promise gives %+v, want a running run with the bound 5s", r)
		}
		if r := exchange(t, k, request{Participant: "pilot", Until: sim.Never, Wait: true}); r.Bound != end || r.Now != end || !r.Over {
			t.Errorf("a promise beyond the end gives %+v, want a run that is over at %v", r, end)
		}
	})
}

func TestParticipantThatHasLeftCanOnlyLeaveAgain(t *testing.T) {
	k, run := newKeeper(t, pilot)
	leave := request{Participant: "pilot", Sequence: 1, Inputs: inputs{push("cart", 0, 5)}, Leave: true}
	exchange(t, k, leave)
	exchange(t, k, leave)
	exchange(t, k, request{Participant: "pilot", Lost: true})
	_, err := k.Exchange(t.Context(), request{Participant: "pilot"})
	if err == nil || !gate.IsAbsence(err.Error()) || run.journal() != "1@0s=5" || run.Gate().Fence() != sim.Never || len(run.stops) > 0 {
		t.Errorf("got %v, journal %s, fence %v, stops %q; "+
			"want an absence, 1@0s=5, no fence and no stop",
			err, run.journal(), run.Gate().Fence(), run.stops)
	}
}

// After a resume, the run lacks for a while an entity that a participant has already seen.
func TestReceiverIsMissingOnlyOnceTheRunHasCaughtUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, run := newKeeper(t, pilot)
		run.reach = second
		run.spawnAt = 4 * second
		exchange(t, k, request{Participant: "pilot", Until: 5 * second})
		q := request{Participant: "pilot", Sequence: 1, Inputs: inputs{push("3", 5*second, 1), push("4", 5*second, 2)}}
		_, err := k.Exchange(t.Context(), q)
		if e, ok := errors.AsType[*participant.Error](err); !ok || !e.Temporary || run.Gate().Find("pilot").Next != 1 {
			t.Fatalf("while the run is behind: got error %v, "+
				"want a temporary error and no input taken",
				err)
		}
		run.reach = end
		if r := exchange(t, k, q); run.journal() != "1@5s=1" || !slices.Equal(refused(r), []uint64{2}) {
			t.Errorf("got journal %s and refusals %v, want 1@5s=1 and [2]",
				run.journal(), r.Refused)
		}
	})
}

func TestAgainComparesWithTheInputsSinceTimeLastPassed(t *testing.T) {
	k, run := newKeeper(t, pilot, tower)
	a := push("cart", second, 2)
	b := push("cart", second, 3)
	wall := push("wall", second, 2)
	exchange(t, k, request{Participant: "pilot", Sequence: 1, Inputs: inputs{push("cart", second, 1)}, Until: second})
	exchange(t, k, request{Participant: "pilot", Sequence: 2, Inputs: inputs{a}})
	exchange(t, k, request{Participant: "tower", Sequence: 1, Inputs: inputs{push("cart", second, 9)}})
	exchange(t, k, request{Participant: "pilot", Sequence: 3, Inputs: inputs{b}})
	respelt := participant.Input{ID: 1, Name: "push", Values: map[string]any{"force": "2", "for": "1000 ms"}}
	commits := run.commits
	for name, c := range map[string]struct {
		from   uint64
		inputs inputs
		// want is what has been compared, what is left, and what is refused.
		want string
	}{
		"all, and a new one":  {1, inputs{a, b, a}, "2 0 []"},
		"the first":           {1, inputs{a}, "1 3 []"},
		"the rest":            {3, inputs{b}, "1 0 []"},
		"in other words":      {1, inputs{respelt, b}, "2 0 []"},
		"another value":       {1, inputs{b, a}, "0 2 []"},
		"another time":        {1, inputs{push("cart", 2*second, 2)}, "0 2 []"},
		"bad ones in between": {1, inputs{wall, a, push("cart", 0, 3), b}, "4 0 [4 6]"},
	} {
		r := exchange(t, k, request{Participant: "pilot", Sequence: 4, Again: c.from, Inputs: c.inputs})
		if got := fmt.Sprint(r.Compared, r.Again, refused(r)); got != c.want || run.commits != commits {
			t.Errorf("%s: %s after %d commits, want %s", name, got, run.commits-commits, c.want)
		}
	}
}

func TestExplainNamesTheFederatesOfThoseWhoHoldTheRun(t *testing.T) {
	k, _ := newKeeper(t, pilot, gate.Terms{Name: "pilot2"})
	exchange(t, k, request{Participant: "pilot", Federates: &[]participant.Federate{{Name: "run", WaitsFor: []string{"a"}}, {Name: "a"}}})
	exchange(t, k, request{Participant: "pilot2", Federates: &[]participant.Federate{{Name: "run", WaitsFor: []string{"b"}}}})
	exchange(t, k, request{Participant: "pilot", Until: second})
	for ending, want := range map[bool]string{false: "waiting (federate b)", true: "waiting (federates a, b)"} {
		if got := k.Explain("waiting", ending); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	exchange(t, k, request{Participant: "pilot2", Leave: true})
	if len(k.Federates()) != 2 {
		t.Errorf("after one has left: got federates %v, want 2", k.Federates())
	}
}

// relayedRun is a fakeRun at the far end of a relay, which never steers it.
type relayedRun struct {
	*fakeRun
	unsteered
}

type unsteered struct{ live.Run }

func (r relayedRun) Admit(ctx context.Context, c gate.Change) error { return r.Commit(ctx, c) }

func TestCallsReachTheRunThroughJSON(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, run := newKeeper(t, pilot)
		call := func(sent live.Call) live.Answer {
			var c live.Call
			text, err := json.Marshal(sent)
			err = errors.Join(err, json.Unmarshal(text, &c))
			a, failed := c.On(t.Context(), relayedRun{fakeRun: run})
			if err := errors.Join(err, failed); err != nil {
				t.Fatal(err)
			}
			return a
		}
		call(live.Call{Commit: &gate.Change{Participant: "pilot", Bound: second}})
		began := time.Now()
		if a := call(live.Call{Time: end, Patience: time.Hour}); a.Arrival.Now != second || time.Since(began) != live.LongestWait {
			t.Errorf("got %+v after %v, want the time 1s after %v",
				a.Arrival, time.Since(began), live.LongestWait)
		}
		if a := call(live.Call{Rows: &live.RowsCall{Series: 1, From: 7}, Time: second}); fmt.Sprint(*a.Rows) != "{7 [1s] [] [1]}" {
			t.Errorf("got rows %v, want {7 [1s] [] [1]}", *a.Rows)
		}
		if a := call(live.Call{Look: &node.Question{Name: []sim.EntityID{2}}}); len(a.Look.Briefs) != 1 || a.Look.Briefs[0].Kind != 1 {
			t.Errorf("got look %+v, want one entity of kind 1", a.Look)
		}
	})
}
