package control

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/protocol/setting"
)

// submitter applies commands to a state, and round-trips it through a snapshot after each one.
type submitter struct {
	*testing.T
	state *State
}

func (s *submitter) apply(cmd Command) Answered {
	s.Helper()
	cmd.Key = fmt.Sprint(s.state.Applied)
	next, answer := s.state.Apply(cmd)
	data, err := MarshalState(next)
	if err == nil {
		s.state, err = UnmarshalState(data)
	}
	if err != nil {
		s.Fatal(err)
	}
	return answer
}

func (s *submitter) submit(key, bundle string, spec Spec) Answered {
	s.Helper()
	hash := stored.Hash([]byte(bundle))
	s.apply(Command{Upload: &Upload{Hash: hash, Size: len(bundle), Data: []byte(bundle)}})
	return s.apply(Command{Submit: &Submit{Key: key, Bundle: hash, Spec: spec}})
}

func TestAKeyFindsItsJob(t *testing.T) {
	s := &submitter{t, &State{}}
	for _, c := range []struct {
		key, bundle string
		spec        Spec
		want        string
	}{
		{"k", "a", Spec{}, "job-1"},
		{"k", "a", Spec{Set: []string{}}, "job-1"},
		{"", "a", Spec{}, "job-2"},
		{"", "a", Spec{}, "job-3"},
		{"k", "b", Spec{}, "belongs to job-1"},
		{"k", "a", Spec{Values: setting.Values{Seed: "2"}}, "belongs to job-1"},
		{"k", "a", Spec{Set: []string{"end=1s"}}, "belongs to job-1"},
		{strings.Repeat("k", MaxKey+1), "a", Spec{}, "job key"},
	} {
		if a := s.submit(c.key, c.bundle, c.spec); a.Job != c.want && (a.Job != "" || !strings.Contains(a.Error, c.want)) {
			t.Errorf("%+v: %+v", c, a)
		}
	}
	s.apply(Command{Move: &Move{Job: "job-1", To: Stopping}})
	if a := s.submit("k", "a", Spec{}); a.Job != "job-1" || len(s.state.Jobs) != 3 {
		t.Errorf("after its end: %+v, and %d jobs", a, len(s.state.Jobs))
	}
}

func TestTheLastStopsAreKeptInOrder(t *testing.T) {
	s := &submitter{t, &State{}}
	s.submit("", "a", Spec{})
	var all []string
	for i := range KeptStops + 3 {
		all = append(all, fmt.Sprintf("%02d", i))
	}
	for _, text := range slices.Concat(all[5:], all) {
		s.apply(Command{NoteStop: &NoteStop{Job: "job-1", Text: text}})
	}
	if got := s.state.Job("job-1").Stops; !slices.Equal(got, all[3:]) {
		t.Errorf("stops %q", got)
	}
}
