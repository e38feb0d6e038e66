package sweeps

import (
	"testing"

	"github.com/simnode/simnode/internal/protocol/control"
)

func TestAPausedSweepHandsOutNoRuns(t *testing.T) {
	job := &control.Job{ID: "job-1", Phase: control.Paused}
	host := &Host{
		State: func() *control.State { return &control.State{Jobs: []*control.Job{job}} },
		Nodes: func() []control.Node { return nil },
	}
	d := newDispatcher(host, job, nil, nil)
	d.enqueueRuns(0, []int{0}, make(chan deliveredRow, 1))
	if runs, _ := d.handOut(map[runKey]bool{}, 1, 1); runs != nil {
		t.Fatalf("a paused sweep handed out %v", runs)
	}
	job.Phase = control.Running
	if runs, _ := d.handOut(map[runKey]bool{}, 1, 1); len(runs) != 1 {
		t.Errorf("a running sweep handed out %v, want its one run", runs)
	}
}
