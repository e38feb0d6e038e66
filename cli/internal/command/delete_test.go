package command

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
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

func TestDeleteTakesSeveralJobsAndPassesOverThoseThatAreRefused(t *testing.T) {
	a := daemonAt(t, t.TempDir(), "a", "--bind", "127.0.0.1:0", "--api", "127.0.0.1:0")
	call := func(args string) result {
		return simnode(t.Context(), append(strings.Fields(args), "--cluster", a.at.API)...)
	}
	for range 2 {
		if r := call("submit queue-mm1 --once --end 1m --wait=60s --watch"); r.code != Done {
			t.Fatalf("%+v", r)
		}
	}
	r := call("delete job-1 job-9 job-2")
	if r.code != BadUsage || r.stdout != "job-1: deleted\njob-2: deleted\n" || !strings.Contains(r.stderr, "job-9") {
		t.Errorf("%+v", r)
	}
}
