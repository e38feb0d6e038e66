package control

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/simnode/simnode/internal/protocol/team"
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

func TestEarlierLogKeepsTheJobsThatEndedLast(t *testing.T) {
	t.Parallel()
	for _, version := range []int{8, 11} {
		s, _ := overtaken(t, version)
		s = must(t, s, Command{Key: "note", NoteStop: &NoteStop{Job: "job-3", Text: "a late note"}})
		s = replayed(t, s, 11, Command{End: &End{Job: "job-1", Phase: Failed}})
		snapshot, err := MarshalState(s)
		if err != nil {
			t.Fatal(err)
		}
		if s, err = UnmarshalState(snapshot); err != nil {
			t.Fatal(err)
		}
		s = replayed(t, s, 11, Command{Move: &Move{Job: "job-2", To: Stopping}})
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

func TestJobsOfAnEarlierLogGetADate(t *testing.T) {
	t.Parallel()
	keep := Command{At: 100, Team: &team.Command{KeepEnded: &team.KeepEnded{Millis: keptFor}}}
	s := replayed(t, withCheckpoint(t), 11, failing(1))
	s = replayed(t, s, 11, Command{Move: &Move{Job: "job-1", To: Running}})
	s = replayed(t, s, 11, failing(1))
	s = replayed(t, s, 11, Command{Submit: &Submit{Bundle: s.Job("job-1").Bundle}})
	s = replayed(t, s, 11, Command{Move: &Move{Job: "job-2", To: Stopping}})
	if s = replayed(t, s, 11, keep); s.Job("job-2").Team.IsKept() {
		t.Error("the earlier release gave the stopped job no date")
	}
	expire := Command{At: 5 + keptFor, Team: &team.Command{Expire: &team.Expire{Job: "job-1"}}}
	if j := replayed(t, s, 11, expire).Job("job-1"); j == nil || j.Newest() != nil {
		t.Errorf("the earlier release listed an expired job without checkpoints, not %+v", j)
	}
	s = do(t, s, keep)
	if failed, stopped := s.Jobs[0].Team, s.Jobs[1].Team; failed.KeptUntil != 5+keptFor || stopped.KeptUntil != 100+keptFor {
		t.Errorf("the jobs are kept until %d and %d", failed.KeptUntil, stopped.KeptUntil)
	}
	refused(t, s, Command{Key: "stopped", Resume: &team.Resume{Job: "job-2"}}, "an earlier release")
	do(t, s, resuming())
}

// withEnded returns a state with jobs of two owners that have ended with a result.
func withEnded(t *testing.T, jobs int, result []byte) (*State, Command) {
	s, bundle := withBundle(t)
	for n := range jobs {
		s.NextJob++
		j := &Job{ID: fmt.Sprint("job-", s.NextJob), User: "bob", Bundle: bundle, Phase: Done, Result: result}
		if n == 0 {
			j.User = "alice"
		}
		j.Team.KeptUntil = 1
		s.Jobs = append(s.Jobs, j)
	}
	return s, Command{Key: "submit", Submit: &Submit{Bundle: bundle}}
}

func TestFullLogRefusesNewJobsAndNamesWhoHoldsWhat(t *testing.T) {
	t.Parallel()
	for jobs, result := range map[int][]byte{maxListedJobs: nil, maxEndedBytes / MaxResult: make([]byte, MaxResult)} {
		s, submit := withEnded(t, jobs, result)
		refused(t, s, submit, fmt.Sprintf("in %d of the jobs", jobs-1))
		refused(t, s, submit, "alice: ")
		s = do(t, do(t, s, Command{Team: &team.Command{Delete: &team.Delete{Job: "job-7"}}}), submit)
		if len(s.Jobs) != jobs {
			t.Errorf("%d jobs are listed, want %d", len(s.Jobs), jobs)
		}
	}
}

func keeping(at, millis int64) Command {
	return Command{At: at, Team: &team.Command{KeepEnded: &team.KeepEnded{Millis: millis}}}
}

func TestDateOfAnEndedJobFollowsTheSetting(t *testing.T) {
	t.Parallel()
	s := do(t, withCheckpoint(t), failing(1))
	for _, millis := range []int64{9 * keptFor, keptFor / 2, keptFor} {
		s = do(t, s, keeping(100, millis))
		expire := Command{Key: "expire", At: 4 + millis, Team: &team.Command{Expire: &team.Expire{Job: "job-1"}}}
		refused(t, s, expire, "whose time is over")
		expire.At++
		do(t, s, expire)
	}
}

func TestDateOfVersion12MovesOnlyToALaterTime(t *testing.T) {
	t.Parallel()
	ended := replayed(t, withCheckpoint(t), 12, failing(1))
	raised := replayed(t, ended, 12, keeping(50, 9*keptFor))
	if got := raised.Job("job-1").Team.Ended; got != (team.Ended{KeptUntil: 5 + keptFor}) {
		t.Errorf("a snapshot of version 12 has the first date and no more, not %+v", got)
	}
	s := ended
	for _, c := range []struct{ millis, want int64 }{{9 * keptFor, 5 + 9*keptFor}, {1, 5 + keptFor}} {
		s = do(t, s, keeping(100, c.millis))
		if got := s.Job("job-1").Team.KeptUntil; got != c.want {
			t.Errorf("with %d ms, the job is kept until %d, want %d", c.millis, got, c.want)
		}
	}
	if got := do(t, raised, keeping(100, 9*keptFor)).Job("job-1").Team.KeptUntil; got < 9*keptFor {
		t.Errorf("after the setting was raised under version 12, the job is kept until %d", got)
	}
}

func TestBundleLeavesOnlyWhileAllItsJobsHaveEnded(t *testing.T) {
	t.Parallel()
	s := withCheckpoint(t)
	b := s.Bundles[0]
	drop := Command{Key: "drop", Team: &team.Command{DropBundle: &team.DropBundle{Hash: b.Hash}}}
	refused(t, s, drop, "in use")
	s = do(t, do(t, s, failing(1)), drop)
	if _, answer := s.Apply(resuming()); len(s.Bundles) != 0 || !BundleMissing(answer.Error) {
		t.Fatalf("with %d bundles, the answer is %+v", len(s.Bundles), answer)
	}
	s = do(t, s, Command{Upload: &Upload{Hash: b.Hash, Size: b.Size, Data: b.Data[:1]}})
	refused(t, s, drop, "in use")
	s = do(t, s, Command{Upload: &Upload{Hash: b.Hash, Size: b.Size, Offset: 1, Data: b.Data[1:]}})
	refused(t, do(t, s, resuming()), drop, "in use")
}
