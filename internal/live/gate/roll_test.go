package gate

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/sim"
)

// A state that rolls over is compared with one that never does. One journal sees every state, and
// another only some.
func TestRolledStateKeepsTheLaterInputsAndRecallsTheOthers(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		terms := []Terms{{Name: "a"}, {Name: "b"}}
		whole := New(terms, 0, nil)
		rolled := New(terms, 0, nil)
		segments := map[string]*State{}
		follower, laggard := rolled.Journal(nil), rolled.Journal(nil)
		same := func(what string, j *sim.Journal, from sim.Time) {
			earlier := func(in sim.Input) bool { return in.Time < from }
			if got, want := j.All(), slices.DeleteFunc(whole.Journal(nil).All(), earlier); fmt.Sprint(got) != fmt.Sprint(want) {
				t.Fatalf("%s has %v, want %v", what, got, want)
			}
		}
		for step := range rapid.IntRange(1, 30).Draw(t, "steps") {
			p := whole.Participants[rapid.IntRange(0, 1).Draw(t, "participant")]
			c := Change{Participant: p.Name, Next: p.Next, Bound: p.Bound + sim.Time(rapid.IntRange(0, 4).Draw(t, "by"))}
			for _, ahead := range rapid.SliceOfN(rapid.IntRange(0, 6), 0, 40).Draw(t, "inputs") {
				c.Inputs = append(c.Inputs, sim.Input{Time: p.Bound + sim.Time(ahead), Participant: p.Name, Sequence: c.Next})
				c.Next++
			}
			if at := sim.Time(rapid.Int64Range(-int64(whole.Fence()), int64(whole.Fence())).Draw(t, "roll")); at > 0 {
				c = Change{Forget: at, Segment: fmt.Sprint(step)}
				segments[c.Segment] = rolled.Segment(at)
			} else {
				whole, _ = whole.Apply(c)
			}
			for range 2 {
				var err error
				if rolled, err = rolled.Apply(c); err != nil || rolled.Check() != nil {
					t.Fatal(err, rolled.Check())
				}
			}
			from := rolled.Forgotten.Before
			rolled.Update(follower)
			same("the follower", follower, from)
			same("a new journal", rolled.Journal(nil), from)
			if rapid.Bool().Draw(t, "catches up") {
				rolled.Update(laggard)
				if laggard.Fence() >= from {
					same("the laggard", laggard, from)
				}
			}
			for i, p := range Restored(terms, from, rolled.Since(0), rolled.Forgotten).Participants {
				if p.Next != whole.Participants[i].Next {
					t.Fatalf("%+v is restored as %+v, want the same Next", whole.Participants[i], p)
				}
			}
		}
		recalled, err := rolled.Recall(0, func(name string) (*State, error) { return segments[name], nil })
		if err != nil || recalled.Size != whole.Size || !reflect.DeepEqual(recalled.Participants, whole.Participants) {
			t.Fatalf("got %+v and error %v, want %+v", recalled, err, whole)
		}
		same("the recalled state", recalled.Journal(nil), 0)
		if _, err := rolled.Apply(Change{Forget: rolled.Fence() + 1}); err == nil {
			t.Fatal("the state has forgotten a time for which inputs can still come")
		}
	})
}
