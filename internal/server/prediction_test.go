package server

import (
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
)

func TestSecondJobOfAScenarioIsPredictedAndGetsOnlyTheNodesThatPay(t *testing.T) {
	t.Parallel()
	nodes := testCluster(t, 2, nil)
	c, bundle := client(t, nodes[1]), packed(t, file(t, slowly))
	enqueue := func(spec control.Spec) string {
		job, err := c.Submit(patient(t), api.Submission{Bundle: bundle, Spec: spec})
		if err != nil {
			t.Fatal(err)
		}
		return job
	}
	first := enqueue(control.Spec{Values: setting.Values{End: "1 s"}})
	waitForEnd(t, c, first)
	if s := inState(t, c, first, "done"); len(s.Members) != 2 || !s.PredictedEnd.IsZero() {
		t.Errorf("the first job had %v, and ends at %v", s.Members, s.PredictedEnd)
	}
	eventually(t, "the history", func() bool {
		records := nodes[1].machine.state.Load().Team.History.Records
		return len(records) == 1 && !records[0].Unfinished
	})

	began := time.Now()
	paced := enqueue(control.Spec{Values: setting.Values{End: "1 s", Pace: "0.0001"}})
	inState(t, c, paced, "running")
	queued := enqueue(control.Spec{Values: setting.Values{End: "1 s"}, Nodes: 2})
	var running, waiting *api.JobStatus
	eventually(t, "the predictions", func() bool {
		running, waiting = inState(t, c, paced, "running"), inState(t, c, queued, "queued")
		return !waiting.PredictedEnd.IsZero() && strings.Contains(running.Progress.Reason, "--max-nodes")
	})
	took := running.PredictedEnd.Sub(began)
	if len(running.Nodes) != 1 || running.PredictedFrom != "its pace" || (took-10000*time.Second).Abs() > patience {
		t.Errorf("the paced job has %v, and takes %v by %s", running.Nodes, took, running.PredictedFrom)
	}
	if gap := waiting.PredictedStart.Sub(running.PredictedEnd); gap.Abs() > patience {
		t.Errorf("the queued job starts %v after the end of the paced one", gap)
	}
	if waiting.PredictedFrom != "measured in 1 job" || !waiting.PredictedEnd.After(waiting.PredictedStart) {
		t.Errorf("the queued job runs from %v to %v by %s", waiting.PredictedStart, waiting.PredictedEnd, waiting.PredictedFrom)
	}
}
