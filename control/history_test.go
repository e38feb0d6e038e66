package control

import (
	"encoding/json"
	"fmt"
	"testing"
)

// replayed applies a command as a log of the given version has stored it.
func replayed(t *testing.T, s *State, version int, c Command) *State {
	t.Helper()
	c.Key = fmt.Sprint("command ", s.Applied)
	text, err := json.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}
	c, err = UnmarshalCommand(fmt.Appendf(nil, "format %d\n%s", version, text))
	if err != nil {
		t.Fatal(err)
	}
	return must(t, s, c)
}

// overtaken returns a state in which job-1 and job-2 wait, and KeptJobs later jobs have ended.
func overtaken(t *testing.T, version int) (s *State, bundle string) {
	s, bundle = withBundle(t)
	for n := 1; n <= KeptJobs+2; n++ {
		id := fmt.Sprint("job-", n)
		s = replayed(t, s, version, Command{Submit: &Submit{Key: "key of " + id, Bundle: bundle}})
		if n > 2 {
			s = replayed(t, s, version, Command{Move: &Move{Job: id, To: Stopping}})
		}
	}
	return s, bundle
}

func TestJobsThatEndedLastAreKept(t *testing.T) {
	t.Parallel()
	for _, version := range []int{8, logFormat().Version()} {
		s, _ := overtaken(t, version)
		s = must(t, s, Command{Key: "note", NoteStop: &NoteStop{Job: "job-3", Text: "a late note"}})
		s = must(t, s, Command{Key: "end", End: &End{Job: "job-1", Phase: Failed}})
		snapshot, err := MarshalState(s)
		if err != nil {
			t.Fatal(err)
		}
		if s, err = UnmarshalState(snapshot); err != nil {
			t.Fatal(err)
		}
		s = must(t, s, Command{Key: "stop", Move: &Move{Job: "job-2", To: Stopping}})
		got := fmt.Sprintln(len(s.Jobs), s.Jobs[0].ID, s.Jobs[1].ID, s.Jobs[2].ID)
		if want := fmt.Sprintln(KeptJobs, "job-1 job-2 job-5"); got != want {
			t.Errorf("after a log of version %d: got %q, want %q", version, got, want)
		}
	}
}

// Version 8 dropped job-1 when it ended, so its key made a new job, and that of job-3 made none.
func TestOldLogGivesItsJobsTheSameIDs(t *testing.T) {
	t.Parallel()
	for _, last := range []Command{
		{End: &End{Job: "job-1", Phase: Failed}},
		{Move: &Move{Job: "job-1", To: Stopping}},
	} {
		s, bundle := overtaken(t, 8)
		s = replayed(t, s, 8, last)
		s = replayed(t, s, 8, Command{Submit: &Submit{Key: "key of job-3", Bundle: bundle}})
		s = replayed(t, s, 8, Command{Submit: &Submit{Key: "key of job-1", Bundle: bundle}})
		if j := s.Job(fmt.Sprint("job-", KeptJobs+3)); j == nil || j.Key != "key of job-1" {
			t.Errorf("the next job is %+v, want one with the key of job-1", j)
		}
	}
}
