package control

import (
	"strings"
	"testing"
)

func TestJobFailsAfterTooManyRecoveriesWithoutACheckpoint(t *testing.T) {
	s := &script{t: t}
	s.play([]byte("> cluster a b c:coordinator ahead=2 end=20 hops=4\n> submit nodes=2 regions=2\n> lead c\n> run Grants"))
	for restarts := 0; !s.c.job().Phase.Ended() && restarts < 30; restarts++ {
		s.play([]byte("> restart a\n> restart b"))
		for epoch := s.c.job().Epoch; s.c.job().Epoch == epoch && !s.c.job().Phase.Ended(); {
			s.play([]byte("> beat 100ms\n> step 1"))
		}
		s.play([]byte("> step 8"))
	}
	if job := s.c.job(); job.Phase != Failed || !strings.Contains(job.Reason, "rolled back 10 times without a new checkpoint") {
		t.Errorf("the job is %s after %d recoveries (%s), want it failed after 10 rollbacks",
			job.Phase, job.Recoveries, job.Reason)
	}
}
