package control

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// A member that waits at the closing cut collects nothing, so the error itself must end the job.
func TestRecordingThatFailsAtACutEndsTheJob(t *testing.T) {
	m := &toyModel{seed: 5, entities: 2, ahead: 2, end: 60, cutEvery: sim.Forever, stopper: -1}
	c := newToyCluster(m, []string{"a"}, []Role{Both}, Config{Closing: true})
	c.submit(Spec{Regions: 2}, nil)
	c.lead(0)
	n, hasFailed := c.nodes[0], false
	wrong := c.play(func(choices int) int {
		if !hasFailed && n.agent.Status().Stage == AtCut {
			hasFailed = true
			n.exec.input(Recording{Epoch: n.exec.epoch, Err: "the disk is gone"})
		}
		return choices - 1
	}, nil)
	if job := c.job(); wrong != "" || job.Phase != Failed || !strings.Contains(job.Reason, "the disk is gone") {
		t.Errorf("%s: %s; %s", job.Phase, job.Reason, wrong)
	}
}
