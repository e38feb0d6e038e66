package command

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
)

func TestStatusShowsUntilWhenAFailedJobIsKept(t *testing.T) {
	job := control.Job{ID: "job-1", Phase: control.Failed, Epoch: 1}
	job.Team.KeptUntil = 3600_000
	startCluster(t).put(job, api.Progress{})
	for args, want := range map[string]string{
		"status job-1":   "\nkept until 1970-01-01T01:00:00Z\n",
		"status -o json": `"kept_until": "1970-01-01T01:00:00Z"`,
	} {
		if r := simnode(t.Context(), strings.Fields(args)...); !strings.Contains(r.stdout, want) {
			t.Errorf("%s: %+v", args, r)
		}
	}
}

func TestDeleteNeverGuessesItsJob(t *testing.T) {
	startCluster(t).put(control.Job{ID: "job-1", Phase: control.Done}, api.Progress{})
	if r := simnode(t.Context(), "delete"); r.code != BadUsage || !strings.Contains(r.stderr, "needs a job ID") {
		t.Errorf("%+v", r)
	}
}
