package command

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
)

func TestStatusShowsUntilWhenAnEndedJobIsKept(t *testing.T) {
	job := control.Job{ID: "job-1", Phase: control.Failed, Epoch: 1}
	job.Team.KeptUntil = 3600_000
	startCluster(t).put(job, api.Progress{})
	for args, want := range map[string]string{
		"status":         " 1970-01-01 ",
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

func TestStatusListsTheNewestEndedJobsUnlessAllAreWanted(t *testing.T) {
	jobs := []api.JobStatus{{ID: "unfinished", Phase: control.Suspended}}
	for n := range mostEndedShown + 2 {
		jobs = append(jobs, api.JobStatus{ID: fmt.Sprint("ended-", n), Phase: control.Done})
	}
	if shown := withoutOldest(jobs); len(shown) != 1+mostEndedShown || shown[0].ID != "unfinished" || shown[1].ID != "ended-2" {
		t.Errorf("%d jobs are shown, from %s and %s on", len(shown), shown[0].ID, shown[1].ID)
	}
}
