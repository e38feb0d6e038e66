package server

import (
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

func TestSilentMemberIsNamed(t *testing.T) {
	c := &control.CoordinatorStatus{Leading: true, Job: "job-1", Running: true, Floor: 5, End: 9, Awaited: "reports", Members: []control.MemberStatus{
		{Name: "a", Events: 3}, {Name: "b", Silent: 4999 * time.Millisecond, Events: 4}}}
	if p := measure(c, "job-1"); p == nil || *p != (progress{Now: 5, End: 9, Events: 7}) {
		t.Errorf("%+v", p)
	}
	c.Members[1].Silent = 13 * time.Second
	if p := measure(c, "job-1"); p == nil || p.Waits != "nothing heard from b for 10 s" || p.Cause != diagnosis.SilentNodes {
		t.Errorf("%+v", p)
	}
	c.Unsaved = "checkpoint 5 was abandoned"
	if p := measure(c, "job-1"); p == nil || p.Unsaved != c.Unsaved {
		t.Errorf("%+v", p)
	}
	if p := measure(c, "job-2"); p != nil {
		t.Errorf("%+v of another job", p)
	}
}

// A job's progress is remembered while the coordinator does not know it, but does not carry over to
// another epoch.
func TestLastKnown(t *testing.T) {
	var l lastKnown
	look := func(job string, epoch uint64, p progress) progress {
		l.fill(job, epoch, &p)
		return p
	}
	look("job-1", 1, progress{Now: 5, End: 9, Events: 7})
	if p := look("job-1", 1, progress{Waits: "w"}); p != (progress{Now: 5, End: 9, Events: 7, Waits: "w"}) {
		t.Errorf("%+v", p)
	}
	if p := look("job-1", 1, progress{Now: 6, End: 9, Events: 8}); p.Now != 6 || p.Events != 8 {
		t.Errorf("%+v", p)
	}
	for _, other := range []progress{look("job-1", 2, progress{}), look("job-2", 2, progress{})} {
		if other != (progress{}) {
			t.Errorf("%+v", other)
		}
	}
}

func TestStopText(t *testing.T) {
	for at, want := range map[sim.Time]string{
		sim.Time(10*sim.Hour + 13*sim.Minute): "stopped by a user at 10h13m", sim.Time(10*sim.Hour + 13*sim.Minute + 5): "stopped by a user at 10h13m",
		sim.Time(2*sim.Second + 5*sim.Millisecond + 7): "stopped by a user at 2.005s", 0: "stopped by a user at 0s",
	} {
		if got := stopText(&control.Job{}, at); got != want {
			t.Errorf("%q, not %q", got, want)
		}
	}
}

func TestAnEndedJobHasACauseWhateverItsReasonSays(t *testing.T) {
	forgotten := &control.Job{ID: "job-1"}
	must(t, endByResult(forgotten, &result{Sweep: api.SweepProgress{Left: 1}}))
	for job, want := range map[*control.Job]diagnosis.Cause{
		{Phase: control.Done}:                                                 "",
		{Phase: control.Done, Reason: "halted"}:                               diagnosis.Stopped,
		{Phase: control.Done, Result: []byte(`{"interrupted":true}`)}:         diagnosis.Stopped,
		{Phase: control.Failed, Reason: "stopped working, ran out of memory"}: "",
		forgotten: "",
	} {
		if got := diagnoseEnd(displayedJob(job)).Cause; got != want {
			t.Errorf("%s (%s) has the cause %q, want %q", job.Phase, job.Reason, got, want)
		}
	}
}
