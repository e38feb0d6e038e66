package gate

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestRepeatedChangesApplyOnceAndLeaveOldStatesAlone(t *testing.T) {
	for seed := range uint64(20) {
		r := sim.NewRand(seed, 0)
		s := New([]Terms{{Name: "a"}, {Name: "b"}}, 5, nil)
		journal := s.Journal(nil)
		var want []sim.Input
		var history []Change
		for range 40 {
			p := s.Participants[r.IntN(2)]
			c := Change{Participant: p.Name, Next: p.Next, Bound: p.Bound + sim.Time(r.IntN(3))}
			for range r.IntN(30) {
				c.Next++
				if r.Bernoulli(0.9) {
					c.Inputs = append(c.Inputs, sim.Input{Time: p.Bound + sim.Time(r.IntN(3)), Participant: p.Name, Sequence: c.Next - 1})
				}
			}
			want, history = append(want, c.Inputs...), append(history, c)
			old, text := s, marshal(t, s)
			for _, c := range []Change{c, history[r.IntN(int64(len(history)))]} {
				var err error
				if s, err = s.Apply(c); err != nil {
					t.Fatal(err)
				}
			}
			// Another successor of the old state must not disturb this one.
			_, _ = old.Apply(Change{Participant: p.Name, Next: 1e6, Inputs: []sim.Input{{Time: 1e6, Participant: p.Name, Sequence: 1e5}}})
			s.Update(journal)
			from := int(r.IntN(int64(len(want) + 1)))
			if marshal(t, old) != text || s.Check() != nil || len(journal.All()) != len(want) ||
				!slices.EqualFunc(s.Since(from), want[from:], func(a, b sim.Input) bool { return reflect.DeepEqual(a, b) }) ||
				journal.Fence() != min(s.Participants[0].Bound, s.Participants[1].Bound) {
				t.Fatalf("seed %d: after %+v the state is %s", seed, c, marshal(t, s))
			}
			for n := p.Next; n < c.Next; n++ {
				if s.Has(p.Name, n) != slices.ContainsFunc(c.Inputs, func(in sim.Input) bool { return in.Sequence == n }) {
					t.Fatalf("seed %d: Has is wrong for input %d", seed, n)
				}
			}
		}
	}
}

func marshal(t *testing.T, s *State) string {
	text, err := json.Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestChangesThatWouldRewriteThePastAreRefused(t *testing.T) {
	s, _ := New([]Terms{{Name: "a"}, {Name: "b"}}, 5, nil).Apply(Change{Participant: "b", Gone: "it has left"})
	input := func(name string, at sim.Time) Change {
		return Change{Participant: name, Next: 2, Inputs: []sim.Input{{Time: at, Participant: name, Sequence: 1}}}
	}
	other := input("b", 9)
	other.Participant = "a"
	for want, c := range map[string]Change{
		"already allowed": input("a", 4), "it has left": input("b", 9), "no participant": input("c", 9), "not belong": other,
	} {
		if next, err := s.Apply(c); err == nil || !strings.Contains(err.Error(), want) || next != s {
			t.Errorf("%+v: %v, want %q", c, err, want)
		}
	}
	if got := s.Waiting(4, false) + "|" + s.Waiting(5, false) + "|" + s.Waiting(3, true); got != "|waiting for participant a|waiting for participant a to leave" {
		t.Errorf("the run is %q", got)
	}
}
