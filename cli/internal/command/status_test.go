package command

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
)

// Status reports that checkpoints cannot be stored: for one job, for all jobs, and as JSON.
func TestStatusReportsCheckpointTrouble(t *testing.T) {
	k := startCluster(t)
	why := "checkpoint 5 was abandoned: node b cannot store its part: no room"
	k.put(control.Job{ID: "job-1", Name: "n", Phase: control.Running, Epoch: 1}, api.Progress{CheckpointTrouble: why})
	if r := simnode(t.Context(), "status", "job-1"); !strings.Contains(r.stdout, "not saved  "+why+"\n") {
		t.Errorf("%+v", r)
	}
	if r := simnode(t.Context(), "status"); !strings.Contains(r.stdout, why) {
		t.Errorf("%+v", r)
	}
	var status statusJSON
	if err := json.Unmarshal([]byte(simnode(t.Context(), "status", "-o", "json").stdout), &status); err != nil || len(status.Jobs) != 1 || status.Jobs[0].CheckpointTrouble != why {
		t.Errorf("%+v, %v", status, err)
	}
}
