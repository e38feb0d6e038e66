package command

import (
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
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
