package control

import (
	"strings"
	"testing"
)

// savedJob returns a script whose job runs on a and b, and has a checkpoint.
func savedJob(t *testing.T) *script {
	s := &script{t: t}
	s.commands("cluster a b c:coordinator ahead=2 end=400 hops=100", "submit nodes=2 regions=2 keep=2")
	s.commands("lead c", "run Batch", "pause", "save", "run")
	if s.c.job().Newest() == nil {
		t.Fatal("no checkpoint")
	}
	s.commands("resume")
	return s
}

func (s *script) commands(lines ...string) { s.play([]byte("> " + strings.Join(lines, "\n> "))) }

// expect checks the job's status, and that its reason contains a text.
func (s *script) expect(status, text string) {
	s.t.Helper()
	job := s.c.job()
	if reason := job.Reason + job.Explanation(); job.Status() != status || !strings.Contains(reason, text) {
		s.t.Fatalf("the job is %s (%s), want %s (%s)", job.Status(), reason, status, text)
	}
}

// expectResults lets the job end, and compares it with the reference.
func (s *script) expectResults() {
	s.t.Helper()
	s.commands("tick 10s", "jobs")
	s.expect("done", "")
}

func TestJobWaitsForItsNodesWithoutLimit(t *testing.T) {
	s := savedJob(t)
	s.commands("stop a", "stop b", "tick 10s")
	if lacks := s.c.nodes[2].coord.Status().Lacks; !strings.Contains(lacks, "it needs node a or b") {
		t.Errorf("the job lacks %q", lacks)
	}
	s.commands("tick 10m")
	s.expect("suspended", "it needs node a or b")
	s.commands("restart b", "wake b")
	s.expectResults()
}

func TestHaltedJobStaysSuspendedWhenItsNodesReturn(t *testing.T) {
	for _, halt := range [][]string{{"pause", "tick 3m"}, {"suspend", "tick 3m"}, {"tick 3m", "suspend"}} {
		s := savedJob(t)
		s.commands("stop a", "stop b")
		s.commands(halt...)
		s.commands("restart b", "wake b", "tick 10s")
		s.expect("suspended", "simnode resume job-1")
		s.commands("resume")
		s.expectResults()
	}
}

func TestStopEndsAJobThatLacksItsNodes(t *testing.T) {
	s := savedJob(t)
	s.commands("stop a", "stop b", "halt", "tick 20s")
	s.expect("stopped", "without results")
}

func TestJobOutlastsNodesThatCannotSetItUp(t *testing.T) {
	for _, remedy := range []string{"restart a", "resume"} {
		s := savedJob(t)
		s.commands("restart a", "restart b")
		for _, n := range s.c.nodes {
			n.exec.refuse = "there is no such model"
		}
		s.commands("tick 3m")
		s.expect("suspended", "there is no such model")
		for _, n := range s.c.nodes {
			n.exec.refuse = ""
		}
		s.commands(remedy)
		s.expectResults()
	}
}

func TestJobKeepsItsCheckpointAfterTooManyRecoveries(t *testing.T) {
	s := savedJob(t)
	for range 11 {
		s.commands("restart a", "restart b")
		for epoch := s.c.job().Epoch; s.c.job().Epoch == epoch && s.c.job().Active(); {
			s.commands("beat 100ms", "step 1")
		}
		s.commands("step 8")
	}
	s.expect("suspended", "rolled back 10 times")
	s.commands("resume")
	s.expectResults()
}

func TestDamagedCheckpointDoesNotHideAnOlderOneThatIsOutOfReach(t *testing.T) {
	job := &Job{Checkpoints: []Checkpoint{
		{Number: 1, Parts: []CheckpointPart{{Member: "z"}}},
		{Number: 2, Parts: []CheckpointPart{{Member: "a"}}},
	}}
	_, missing := planRecovery(job, pool{there: workers(Health{})}, []Damage{{2, 0, "a"}}, holderWait{})
	if missing == nil || missing.permanent || missing.needs != "node z" {
		t.Errorf("the shortfall is %+v", missing)
	}
}
