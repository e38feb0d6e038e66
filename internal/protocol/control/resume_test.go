package control

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/internal/protocol/team"
)

const keptFor = 1000

// do applies a command under a new key.
func do(t *testing.T, s *State, c Command) *State {
	t.Helper()
	c.Key = fmt.Sprint("command ", s.Applied)
	return must(t, s, c)
}

// withCheckpoint returns a state that keeps ended jobs, and whose job-1 has a checkpoint.
func withCheckpoint(t *testing.T) *State {
	s := running(t, Checkpoints{Every: 1})
	s = do(t, s, Command{Team: &team.Command{KeepEnded: &team.KeepEnded{Millis: keptFor}}})
	s = do(t, s, Command{Begin: &Begin{Job: "job-1", Epoch: 1, Number: 1}})
	return do(t, s, Command{Commit: saved(1, 1, 10, 1)})
}

func failing(epoch uint64) Command {
	return Command{At: 5, End: &End{Job: "job-1", Epoch: epoch, Phase: Failed, Reason: "a bug", Outcome: OutcomeFailed}}
}

func resuming() Command { return Command{Key: "resume", Resume: &team.Resume{Job: "job-1"}} }

func TestEndedJobOutlastsLaterOnesAndResumes(t *testing.T) {
	t.Parallel()
	inResults := failing(1)
	inResults.End.Phase = Done
	done := Command{At: 5, End: &End{Job: "job-1", Epoch: 1, Phase: Done, Result: []byte("result")}}
	for _, end := range []Command{failing(1), inResults, done} {
		s := do(t, withCheckpoint(t), end)
		counted := s.Outcomes
		for range KeptJobs + 1 {
			s = do(t, s, Command{Submit: &Submit{Bundle: s.Job("job-1").Bundle}})
			s = do(t, s, Command{Move: &Move{Job: fmt.Sprint("job-", s.NextJob), To: Stopping}})
		}
		snapshot, err := MarshalState(s)
		if err == nil {
			s, err = UnmarshalState(snapshot)
		}
		if err != nil {
			t.Fatal(err)
		}
		if len(s.Jobs) != KeptJobs+2 || s.Job("job-1").Team.KeptUntil != 5+keptFor {
			t.Fatalf("%d jobs, and the first is %+v", len(s.Jobs), s.Jobs[0])
		}
		refused(t, s, Command{Key: "late", Move: &Move{Job: "job-1", To: Running, Cause: LacksNodes}}, "cannot become")
		s = do(t, do(t, s, resuming()), Command{Recover: recovery(1, 1, 10)})
		if j := s.Job("job-1"); !j.Active() || j.Reason != "" || j.Team.IsKept() || j.Result != nil || s.Outcomes != counted {
			t.Errorf("after %+v, the job is %+v", s.Outcomes, j)
		}
	}
}

func TestResumeChangesTheSettingsWithinTheOwnersLimits(t *testing.T) {
	t.Parallel()
	s := withCheckpoint(t)
	s = do(t, s, Command{Team: &team.Command{SetLimits: &team.SetLimits{Limits: team.Limits{Priority: new(3)}}}})
	s = do(t, s, Command{Team: &team.Command{Charge: &team.Charge{Job: "job-1", Account: team.Account{Millis: 70}}}})
	s = do(t, s, Command{Move: &Move{Job: "job-1", To: Paused}})
	refused(t, s, Command{Key: "end", Resume: &team.Resume{Job: "job-1", End: "2 h"}}, "simnode suspend job-1")
	suspended := do(t, do(t, s, Command{Move: &Move{Job: "job-1", To: Suspending}}),
		Command{Move: &Move{Job: "job-1", To: Suspended, Epoch: 1}})
	for _, s := range []*State{suspended, do(t, s, failing(1))} {
		refused(t, s, Command{Key: "urgent", Resume: &team.Resume{Job: "job-1", Priority: new(4)}}, "above the limit")
		resume := team.Resume{Job: "job-1", End: "2 h", TimeLimit: 50, Priority: new(3)}
		j := do(t, s, Command{Resume: &resume}).Job("job-1")
		got := fmt.Sprintln(j.Status(), j.Spec.End, j.Spec.TimeLimit, j.Team.LimitFrom, j.Spec.Priority, len(j.Checkpoints))
		if want := "queued 2 h 50 70 3 1\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		resume.Afresh = true
		if s = do(t, s, Command{Resume: &resume}); s.Job("job-1").Newest() != nil || s.check() != nil {
			t.Errorf("%v; the job is %+v", s.check(), s.Job("job-1"))
		}
	}
}

func TestResumedJobThatIsStoppedInTheQueueKeepsItsResult(t *testing.T) {
	t.Parallel()
	s := do(t, withCheckpoint(t), Command{End: &End{Job: "job-1", Epoch: 1, Phase: Done, Result: []byte("result")}})
	s = do(t, do(t, s, resuming()), Command{Move: &Move{Job: "job-1", To: Stopping}})
	if j := s.Job("job-1"); string(j.Result) != "result" || !j.Team.IsResumable() {
		t.Errorf("the job is %+v", j)
	}
}

func TestJobThatNeverStartedResumesAsANewOne(t *testing.T) {
	t.Parallel()
	s := withCheckpoint(t)
	s = do(t, s, Command{Submit: &Submit{Bundle: s.Job("job-1").Bundle}})
	s = do(t, s, Command{Move: &Move{Job: "job-2", To: Stopping}})
	s = do(t, s, Command{Resume: &team.Resume{Job: "job-2"}})
	if j := s.Job("job-2"); j.Phase != Initialising || j.Away || !j.Waiting() {
		t.Errorf("the job is %+v", j)
	}
}

func TestResumptionCountsAgainstTheLimitOfQueuedJobs(t *testing.T) {
	t.Parallel()
	s := do(t, withCheckpoint(t), failing(1))
	s = do(t, s, Command{Team: &team.Command{SetLimits: &team.SetLimits{Limits: team.Limits{Queued: 1}}}})
	s = do(t, s, Command{Submit: &Submit{Bundle: s.Job("job-1").Bundle}})
	refused(t, s, resuming(), "queue")
	do(t, do(t, s, Command{Move: &Move{Job: "job-2", To: Stopping}}), resuming())
}

func TestEndedJobGoesWhenItExpiresOrIsDeleted(t *testing.T) {
	t.Parallel()
	remove := Command{Key: "delete", Team: &team.Command{Delete: &team.Delete{Job: "job-1"}}}
	expire := Command{Key: "expire", At: 4 + keptFor, Team: &team.Command{Expire: &team.Expire{Job: "job-1"}}}
	s := withCheckpoint(t)
	refused(t, s, remove, "simnode stop job-1")
	s = do(t, s, failing(1))
	refused(t, s, expire, "whose time is over")
	if gone := do(t, s, remove); len(gone.Jobs)+len(gone.Bundles) != 0 {
		t.Errorf("%d jobs and %d bundles are left", len(gone.Jobs), len(gone.Bundles))
	}
	expire.At++
	refused(t, do(t, s, resuming()), expire, "whose time is over")
	s = do(t, s, expire)
	if len(s.Jobs)+len(s.Bundles) != 0 {
		t.Errorf("%d jobs and %d bundles are left", len(s.Jobs), len(s.Bundles))
	}
}

func TestCrashFailsOnlyTheAttemptThatCausedIt(t *testing.T) {
	t.Parallel()
	s := withCheckpoint(t)
	c := team.Crash{Job: "job-1", Submitted: s.Job("job-1").Submitted, Cause: "stack overflow"}
	crash := Command{Key: "crash", Team: &team.Command{Crash: &c}}
	s = do(t, do(t, s, Command{Recover: recovery(1, 1, 10)}), crash) // the report comes late
	if j := s.Job("job-1"); j.Phase != Failed || !j.Team.IsKept() || s.Outcomes.Failed != 1 {
		t.Fatalf("after %d failures, the job is %+v", s.Outcomes.Failed, j)
	}
	refused(t, s, crash, "already failed")
	s = do(t, s, resuming())
	refused(t, s, crash, "an earlier attempt")
	c.Resumed++
	if j := do(t, s, crash).Job("job-1"); j.Phase != Failed {
		t.Errorf("the second crash leaves the job %s", j.Phase)
	}
}
