package command

import (
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/protocol/control"
)

func TestALastingTroubleIsRepeatedEvenWithoutProgressLines(t *testing.T) {
	var said strings.Builder
	p := (&Console{Stderr: &said}).NewProgress(true)
	defer p.close()
	now := time.Now()
	p.clock = func() time.Time { return now }
	for range 15 {
		p.update("job-1", api.Progress{Phase: control.Running, CheckpointTrouble: "no room"})
		now = now.Add(troubleEvery / 5)
	}
	if n := strings.Count(said.String(), "no room"); n != 3 {
		t.Errorf("the trouble is said %d times, want 3:\n%s", n, said.String())
	}
}

func TestNoTimeLeftIsShownWithoutACoordinator(t *testing.T) {
	var said strings.Builder
	p := (&Console{Stderr: &said}).NewProgress(false)
	defer p.close()
	now := time.Now()
	p.clock = func() time.Time { return now }
	job := api.Progress{Phase: control.Running, Now: 10, End: 100, Events: 5}
	follow := func() string {
		said.Reset()
		for range 3 {
			now = now.Add(LineEvery)
			job.Wall += LineEvery
			p.update("job-1", job)
		}
		return said.String()
	}
	if lines := follow(); !strings.Contains(lines, " left") {
		t.Errorf("with a coordinator:\n%s", lines)
	}
	job.Cause = diagnosis.NoCoordinator
	job.Reason = "the cluster has no coordinator"
	if lines := follow(); strings.Contains(lines, " left") || !strings.Contains(lines, job.Reason) {
		t.Errorf("without a coordinator:\n%s", lines)
	}
}
