package gate

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/internal/base/stretch"
	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/sim"
)

const farEnd = 1 << 40

// decide applies a decision twice, as after a lost reply.
func decide(t *testing.T, s *State, factor int, bound sim.Time) *State {
	t.Helper()
	c := s.Governor.Change(governor.Decision{Factor: factor, Bound: bound}, farEnd)
	for range 2 {
		var err error
		if s, err = s.Apply(c); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func TestTheGovernorHoldsTheFenceButIsNoParticipant(t *testing.T) {
	s := decide(t, New([]Terms{{Name: "a"}}, 0, nil).Governed(0), 1, 5)
	if s.Role() != governor.Beside || s.Waiting(0, false) != "waiting for participant a" {
		t.Errorf("got the role %d and %q at the participant's bound", s.Role(), s.Waiting(0, false))
	}
	s, _ = s.Apply(Change{Participant: "a", Bound: 9})
	if s.Fence() != 5 || s.Role() != governor.Fencing || s.Waiting(5, false) != "" || s.Find(GovernorName) != nil {
		t.Errorf("got the fence %v, the role %d and %q at the governor's bound", s.Fence(), s.Role(), s.Waiting(5, false))
	}
	stale := s.Governor.Change(governor.Decision{Factor: 3, Bound: 6}, farEnd)
	s = decide(t, s, 1, 7)
	if _, err := s.Apply(stale); err == nil {
		t.Error("a change before the bound was accepted")
	}
	s = decide(t, s, 2, farEnd+1)
	if got := fmt.Sprint(journal.Stretches(s.Closed(nil))); s.Fence() != 9 || got != "[{0 1} {7 2}]" {
		t.Errorf("got the fence %v and the changes %s after the governor's end", s.Fence(), got)
	}
	if g := s.Governed(8).Governor; g.Done || g.Bound != farEnd || g.Factor != 2 {
		t.Errorf("got %+v for a later end, want the old bound and factor", g)
	}
}

func TestAGateKeepsTheSameStretchesAsAJournalWhenItRollsOver(t *testing.T) {
	const changes = stretch.Kept + 300
	s := (*State)(nil).Governed(0)
	follower, segments := s.Journal(nil), map[string]*State{}
	for i := 1; i <= changes; i++ {
		s = decide(t, s, 1+i%7, sim.Time(i))
		if i%2000 == 0 || i == changes-100 {
			s.Update(follower)
			name := fmt.Sprint(i)
			segments[name] = s.Segment(sim.Time(i - 10))
			s, _ = s.Apply(Change{Forget: sim.Time(i - 10), Segment: name})
		}
	}
	s.Update(follower)
	want := journal.Stretches(follower)
	gone := s.Forgotten
	gone.Count = 0 // A checkpoint does not have the count.
	restored := Restored(nil, changes, follower.Sent(), gone)
	if len(want) != stretch.Kept+110 || *restored.Governor != *s.Governor {
		t.Fatalf("got %d changes, and %+v for %+v", len(want), restored.Governor, s.Governor)
	}
	for name, state := range map[string]*State{"rolled": s, "restored": restored} {
		j := state.Journal(nil)
		if got := journal.Stretches(j); fmt.Sprint(got) != fmt.Sprint(want) || state.Check() != nil {
			t.Errorf("the %s state has %d changes and the error %v, want %d", name, len(got), state.Check(), len(want))
		}
		decide(t, state, 99, changes+1).Update(j)
		if got := journal.Stretches(j); len(got) != len(want)+1 || got.At(changes) != 99 {
			t.Errorf("the journal of the %s state has missed a change", name)
		}
	}
	recalled, err := s.Recall(5000, func(name string) (*State, error) { return segments[name], nil })
	if got := journal.Stretches(recalled.Journal(nil)); err != nil || len(got) != changes {
		t.Errorf("got %d changes and the error %v after a recall, want all %d", len(got), err, changes)
	}
}
