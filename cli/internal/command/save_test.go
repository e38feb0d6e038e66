package command

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

const savedText = "checkpoint %d at 1m30s, 1,234 bytes written, 7 entities, stored 1970-01-01T01:00:00Z"

func TestSaveAndSuspend(t *testing.T) {
	k := startCluster(t)
	k.put(control.Job{ID: "job-1", Phase: control.Running, Epoch: 1, Spec: control.Spec{Checkpoints: control.Checkpoints{Every: 1}}}, api.Progress{})
	k.put(control.Job{ID: "job-2", Phase: control.Running, Epoch: 1}, api.Progress{})
	for _, c := range []struct{ args, want string }{
		{"save job-1", "job-1 is saved: " + strings.Replace(savedText, "%d", "1", 1) + "\n"},
		{"save job-1 -o json", "{\n  \"job\": \"job-1\",\n  \"phase\": \"running\",\n  \"checkpoint\": {\n    \"number\": 2,\n    \"time_s\": 90,\n    \"committed\": \"1970-01-01T01:00:00Z\",\n    \"bytes\": 1234,\n    \"entities\": 7,\n    \"events\": 0,\n    \"parts\": 2,\n    \"archived\": false\n  }\n}\n"},
		{"save job-1 --no-wait", "job-1: checkpoint requested\n"},
		{"suspend job-1", "job-1 is suspended: " + strings.Replace(savedText, "%d", "4", 1) + "\n"},
		{"suspend job-1", "job-1 is suspended: " + strings.Replace(savedText, "%d", "4", 1) + "\n"},
		{"resume job-1", "job-1: resume requested; it continues from checkpoint 4 at 1m30s\n"},
	} {
		r := simnode(t.Context(), strings.Fields(c.args)...)
		if r.code != Done || r.stdout != c.want || r.stderr != "" {
			t.Errorf("%s: exit %d\n%s%s\nwant\n%s", c.args, r.code, r.stdout, r.stderr, c.want)
		}
	}
	for _, c := range []struct{ args, want string }{
		{"save job-2", "job-2 takes no checkpoints"}, {"suspend job-2", "job-2 takes no checkpoints"}, {"save job-1", "job-1 is suspended: only an active job can be saved"},
		{"pause job-1", "job-1 is suspended and cannot be paused"},
	} {
		if r := simnode(t.Context(), strings.Fields(c.args)...); r.code != Failed || !strings.Contains(r.stderr, c.want) {
			t.Errorf("%s: %+v", c.args, r)
		}
	}
	if r := simnode(t.Context(), "status", "job-1"); !strings.Contains(r.stdout, "\nsaved      checkpoint 4 at 1m30s") {
		t.Errorf("%+v", r)
	}
}

func TestResumeSaysFromWhenAJobContinues(t *testing.T) {
	k := startCluster(t)
	for _, c := range []struct {
		phase control.Phase
		sweep bool
		want  string
	}{
		{control.Paused, false, "job-1: resume requested; it continues from 7s\n"},
		{control.Suspended, false, "job-1: resume requested; it continues from the start\n"},
		{control.Paused, true, "job-1: resume requested\n"},
	} {
		job := control.Job{ID: "job-1", Phase: c.phase, Epoch: 1, Spec: control.Spec{Sweep: c.sweep}}
		k.put(job, api.Progress{Now: sim.Time(7 * sim.Second)})
		if r := simnode(t.Context(), "resume", "job-1"); r.code != Done || r.stdout != c.want {
			t.Errorf("got %+v, want %q", r, c.want)
		}
	}
}

// The wait for a suspension's checkpoint also ends if the job ends or is resumed.
//
//simnode:race
func TestWaitForSuspensionEndsWithPhaseChange(t *testing.T) {
	k := startCluster(t)
	cmd := new(cobra.Command)
	f := new(Env).clientFlags(cmd)
	f.cluster, f.token = os.Getenv("SIMNODE_CLUSTER"), k.token
	c, err := f.connect(cmd)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for phase, want := range map[control.Phase]string{
		control.Done: "ended (done) before", control.Failed: "ended (failed) before", control.Running: "resumed it before", control.Suspended: "",
	} {
		k.put(control.Job{ID: "job-1", Phase: control.Suspending}, api.Progress{})
		said := make(chan error, 1)
		go func() {
			_, err := session.Attach(c, "job-1").AwaitSuspended(t.Context())
			said <- err
		}()
		k.put(control.Job{ID: "job-1", Phase: phase}, api.Progress{})
		if err := <-said; (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", phase, err)
		}
	}
}

func TestSubmitFromAnArchive(t *testing.T) {
	k := startCluster(t)
	if r := simnode(t.Context(), "archives"); r.stdout != "the node has no archive; configure one with simnode node --archive WHERE\n" {
		t.Errorf("%+v", r)
	}
	k.where = "file:///x"
	if r := simnode(t.Context(), "archives"); r.stdout != "archive file:///x\nno runs\n" {
		t.Errorf("%+v", r)
	}
	k.archived = []api.ArchivedRun{
		{Name: "n-1-job-1", Title: "s.yaml", Model: "phold", Checkpoints: []api.ArchivedCheckpoint{{Number: 3}, {Number: 4, At: sim.Time(sim.Minute), Committed: time.UnixMilli(0)}}},
		{Name: "z\x1b", Problem: "damaged"},
	}
	want := "archive file:///x\nRUN        NAME    MODEL  NEWEST  TIME  STORED                PROBLEM\n" +
		"n-1-job-1  s.yaml  phold  4       1m    -                     -\nz\\x1b      -       -      -       -     -                     damaged\n"
	want = strings.ReplaceAll(strings.ReplaceAll(want, "STORED                ", "STORED  "), "-                     ", "-       ")
	if r := simnode(t.Context(), "archives"); r.stdout != want {
		t.Errorf("%s\nwant\n%s", r.stdout, want)
	}
	if r := simnode(t.Context(), "archives", "-o", "json"); !strings.Contains(r.stdout, "\"number\": 4,") {
		t.Errorf("%+v", r)
	}
	if r := simnode(t.Context(), "submit", "--from", "n-1-job-1@3", "--nodes", "2"); r.code != Done || r.stdout != "job-9\n" || k.from != "n-1-job-1@3" {
		t.Errorf("%+v", r)
	}
	for args, want := range map[string]string{
		"submit": "needs a scenario file", "submit x.yaml --from n": "not both", "submit --from n --seed 1": "--seed cannot be used with --from",
		"submit --from a/b": "is not a valid name for an archived run", "submit --from n@x": "expected a checkpoint number", "submit --from ..": "is not a valid name",
	} {
		if r := simnode(t.Context(), strings.Fields(args)...); r.code != BadUsage || !strings.Contains(r.stderr, want) {
			t.Errorf("%s: %+v", args, r)
		}
	}
}
