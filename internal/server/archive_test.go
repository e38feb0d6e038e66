package server

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/server/internal/archiving"
	"github.com/simnode/simnode/sim"
)

// undisturbed writes the scenario slowly, and returns its path and its outcome in one process.
func undisturbed(t *testing.T) (path string, want outcome) {
	t.Helper()
	path = file(t, slowly)
	want, err := local(t, path, control.Spec{Set: []string{"params.pause=0"}})
	if err != nil {
		t.Fatal(err)
	}
	return path, want
}

// await waits until f accepts a job's status.
func await(t *testing.T, c *api.Client, job, what string, f func(j *api.JobStatus) bool) api.JobStatus {
	t.Helper()
	var last api.JobStatus
	accepted := poll(func() bool {
		_, jobs, err := c.Status(t.Context(), job)
		if err != nil || len(jobs) != 1 {
			return false
		}
		last = jobs[0]
		return f(&last)
	})
	if !accepted {
		t.Fatalf("%s: timed out waiting for %s: %+v", job, what, last)
	}
	return last
}

// archived waits until a job has an archived checkpoint numbered least or higher, and returns its
// number.
func archived(t *testing.T, c *api.Client, job string, least uint64) uint64 {
	t.Helper()
	return await(t, c, job, "a checkpoint in the archive", func(j *api.JobStatus) bool { return j.Archived >= least }).Archived
}

// A job is suspended while another runs. It then resumes, and gives the digest and files of an
// undisturbed run.
//
//simnode:race
func TestSuspendAndResume(t *testing.T) {
	t.Parallel()
	path, want := undisturbed(t)
	nodes := testCluster(t, 3, nil)
	c := client(t, nodes[0])
	job := submit(t, c, path, slower(4000))
	reach(t, c, job, sim.Time(sim.Second))
	after, err := c.Save(t.Context(), job)
	if err != nil {
		t.Fatal(err)
	}
	await(t, c, job, "a checkpoint", func(j *api.JobStatus) bool { return !j.SaveAsked && j.Checkpoint.Number > after })
	if err := c.Move(t.Context(), job, control.Suspending); err != nil {
		t.Fatal(err)
	}
	s := await(t, c, job, "its suspension", func(j *api.JobStatus) bool { return j.Phase == control.Suspended })
	if s.Checkpoint.At <= sim.Time(sim.Second) || s.Checkpoint.Entities == 0 || s.Checkpoint.Bytes == 0 || s.Checkpoint.Parts != 3 || s.Recoveries != 0 || s.Checkpoint.Committed.IsZero() {
		t.Errorf("%+v", s.Checkpoint)
	}
	second := submit(t, client(t, nodes[1]), file(t, "model: probe\n"), control.Spec{})
	if p := waitForEnd(t, c, second); p.Phase != control.Done {
		t.Errorf("the job after it: %+v", p)
	}
	if _, err := c.Save(t.Context(), job); err == nil {
		t.Error("a suspended job was saved")
	}
	if err := c.Move(t.Context(), job, control.Running); err != nil {
		t.Fatal(err)
	}
	finishes(t, c, job, want)
}

// All nodes are lost with their disks. A new cluster of more or fewer nodes resumes from the
// archive.
func TestResumeFromArchiveAfterAllDisksAreLost(t *testing.T) {
	t.Parallel()
	path, want := undisturbed(t)
	for _, n := range cases(3, 1) {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			t.Parallel()
			where := t.TempDir()
			give := func(c *Config) { c.Archive = where }
			first := testCluster(t, 2, give)
			c := client(t, first[0])
			job := submit(t, c, path, slower(4000))
			archived(t, c, job, 2)
			for _, n := range first {
				if err := n.Close(); err != nil {
					t.Error(err)
				}
			}
			nodes := testCluster(t, n, give)
			c = client(t, nodes[n-1])
			place, runs, err := c.Archives(t.Context())
			if err != nil || place != where || len(runs) != 1 || runs[0].Problem != "" || len(runs[0].Checkpoints) == 0 || runs[0].Title != "s.yaml" {
				t.Fatalf("%s, %+v, %v", place, runs, err)
			}
			from := runs[0].Name
			newest := runs[0].Checkpoints[len(runs[0].Checkpoints)-1]
			spec := control.Spec{Values: setting.Values{Pace: realTime}, Checkpoints: control.Checkpoints{EverySim: sim.Second}}
			job, err = c.Submit(t.Context(), api.Submission{From: from, Spec: spec})
			if err != nil {
				t.Fatal(err)
			}
			committed(t, nodes[0], job, newest.Number+1)
			runToEnd(t, c, job)
			_, jobs, err := c.Status(t.Context(), job)
			if err != nil || jobs[0].From != fmt.Sprintf("%s@%d", from, newest.Number) || jobs[0].Checkpoint.Number <= newest.Number {
				t.Errorf("%+v, %v", jobs, err)
			}
			same(t, fetch(t, c, job), want)
		})
	}
}

// A member and its partner are lost with their disks. The third member resumes from the archive.
func TestRecoveryFromArchiveAfterMemberAndPartnerAreLost(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	path, want := undisturbed(t)
	where := t.TempDir()
	nodes := testCluster(t, 5, func(c *Config) {
		c.Archive, c.JobNodes = where, 3
		c.Control.LostAfter, c.Control.ArchiveAfter, c.Control.HolderWait = 300*time.Millisecond, time.Millisecond, 500*time.Millisecond
		if c.Name > "c" {
			c.Role = control.Coordinates
		}
	})
	c := client(t, nodes[3])
	spec := slower(4000)
	spec.Checkpoints.KeepLast = 32
	job := submit(t, c, path, spec)
	archived(t, c, job, 2)
	for _, n := range nodes[:2] { // these include the recorder
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	}
	runToEnd(t, c, job)
	j := nodes[3].machine.state.Load().Job(job)
	if j.Restore == nil || !strings.Contains(fmt.Sprint(j.Restore.Sources), "true") {
		t.Errorf("nothing was read from the archive: %+v", j.Restore)
	}
	same(t, fetch(t, c, job), want)
}

// An unusable archive does not delay the run. It is reported, and used once it works.
func TestArchiveThatCannotBeUsed(t *testing.T) {
	variant(t)
	t.Parallel()
	path, want := undisturbed(t)
	where := t.TempDir() + "/file"
	nodes := testCluster(t, 2, func(c *Config) { c.Archive = where })
	writeFile(t, where, "no directory")
	c := client(t, nodes[0])
	job := submit(t, c, path, slower(4000))
	s := await(t, c, job, "trouble", func(j *api.JobStatus) bool { return j.ArchiveTrouble != "" })
	if !strings.Contains(s.ArchiveTrouble, where) {
		t.Error(s.ArchiveTrouble)
	}
	if _, _, err := c.Archives(t.Context()); err == nil {
		t.Error("an archive that is a file was listed")
	}
	removeFile(t, where)
	archived(t, c, job, 1)
	await(t, c, job, "no trouble", func(j *api.JobStatus) bool { return j.ArchiveTrouble == "" })
	finishes(t, c, job, want)
}

func TestSubmissionFromMissingArchivedRun(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", nil)
	c := client(t, n)
	if _, err := c.Submit(t.Context(), api.Submission{From: "x"}); err == nil || !strings.Contains(err.Error(), "node a has no archive") {
		t.Error(err)
	}
	n = testNode(t, "b", func(c *Config) { c.Archive = t.TempDir() })
	if _, err := client(t, n).Submit(t.Context(), api.Submission{From: "x@3"}); err == nil || !strings.Contains(err.Error(), "there is no run \"x\" in the archive") {
		t.Error(err)
	}
}

//simnode:race
func TestHungCallsAreAbandoned(t *testing.T) {
	t.Parallel()
	stop := make(chan struct{})
	left, err := archiving.Call(context.Background(), time.Millisecond, func(context.Context) error { <-stop; return nil })
	if err == nil || left == nil {
		t.Fatal(err)
	}
	close(stop)
	<-left
	if left, err := archiving.Call(context.Background(), time.Minute, func(context.Context) error { panic("x") }); err == nil || left != nil {
		t.Error(err)
	}
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func removeFile(t *testing.T, path string) {
	t.Helper()
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
}

// A job that resumed from the archive loses a member before its first own checkpoint. It resumes
// from the archive again.
func TestMemberLostAfterResumeFromArchive(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	path, want := undisturbed(t)
	where := t.TempDir()
	give := func(c *Config) {
		c.Archive = where
		c.Control.LostAfter = 300 * time.Millisecond
	}
	first := testNode(t, "a", give)
	c := client(t, first)
	job := submit(t, c, path, slower(4000))
	archived(t, c, job, 2)
	if err := first.Close(); err != nil {
		t.Error(err)
	}
	nodes := testCluster(t, 3, give)
	c = client(t, nodes[0])
	_, runs, err := c.Archives(t.Context())
	if err != nil || len(runs) != 1 {
		t.Fatal(runs, err)
	}
	from := runs[0].Checkpoints[0]
	job, err = c.Submit(t.Context(), api.Submission{From: fmt.Sprintf("%s@%d", runs[0].Name, from.Number), Spec: control.Spec{Regions: 5, Values: setting.Values{Pace: realTime}}})
	if err != nil {
		t.Fatal(err)
	}
	reach(t, c, job, from.At+1)
	if err := nodes[2].Close(); err != nil {
		t.Error(err)
	}
	runToEnd(t, c, job)
	if j := nodes[0].machine.state.Load().Job(job); j.Recoveries != 1 || j.Restore.Number != from.Number {
		t.Errorf("%+v", j)
	}
	same(t, fetch(t, c, job), want)
}

// A damaged checkpoint in the archive is refused by number, and an older, intact one can be used.
func TestDamagedArchivedCheckpointIsRefused(t *testing.T) {
	variant(t)
	t.Parallel()
	path, want := undisturbed(t)
	where := t.TempDir()
	give := func(c *Config) { c.Archive = where }
	n := testNode(t, "a", give)
	c := client(t, n)
	spec := slower(4000)
	spec.Checkpoints.KeepLast = 10
	job := submit(t, c, path, spec)
	archived(t, c, job, 3)
	if err := n.Close(); err != nil {
		t.Error(err)
	}
	n = testNode(t, "b", give)
	c = client(t, n)
	_, runs, err := c.Archives(t.Context())
	if err != nil || len(runs) != 1 || len(runs[0].Checkpoints) < 3 {
		t.Fatal(runs, err)
	}
	run := runs[0]
	newest, before := run.Checkpoints[len(run.Checkpoints)-1], run.Checkpoints[len(run.Checkpoints)-2]
	flip(t, filepath.Join(where, run.Name, fmt.Sprintf("parts/%019d-00000", newest.Number)))
	// The damage is found when the part is read.
	job, err = c.Submit(t.Context(), api.Submission{From: run.Name})
	if err != nil {
		t.Fatal(err)
	}
	if p := waitForEnd(t, c, job); p.Phase != control.Failed || !strings.Contains(p.Reason, fmt.Sprintf("cannot resume from checkpoint %d", newest.Number)) {
		t.Errorf("%+v", p)
	}
	flip(t, filepath.Join(where, run.Name, fmt.Sprintf("checkpoints/%019d", newest.Number)))
	hint := fmt.Sprintf("use %s@%d to resume from it", run.Name, before.Number)
	if _, err := c.Submit(t.Context(), api.Submission{From: run.Name}); err == nil || !strings.Contains(err.Error(), hint) {
		t.Errorf("%v, expected %s", err, hint)
	}
	_, runs, err = c.Archives(t.Context())
	if err != nil || !strings.Contains(runs[0].Problem, "is damaged") || len(runs[0].Checkpoints) != len(run.Checkpoints)-1 {
		t.Errorf("%+v, %v", runs[0], err)
	}
	if job, err = c.Submit(t.Context(), api.Submission{From: fmt.Sprintf("%s@%d", run.Name, before.Number)}); err != nil {
		t.Fatal(err)
	}
	if p := waitForEnd(t, c, job); p.Phase != control.Done {
		t.Fatalf("%+v", p)
	}
	same(t, fetch(t, c, job), want)
	if _, err := c.Submit(t.Context(), api.Submission{From: run.Name + "@999"}); err == nil || !strings.Contains(err.Error(), "has no checkpoint 999") {
		t.Error(err)
	}
}

// flip flips a bit in the middle of a file.
func flip(t *testing.T, path string) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	data[len(data)/2] ^= 4
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
}

// The recorder's files are damaged while the job is suspended, so its partner's copies are used.
func TestDamagedRecordingIsReplacedByPartnersCopy(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	path, want := undisturbed(t)
	dir := t.TempDir()
	own := func(c *Config) {
		c.Dir = filepath.Join(dir, c.Name)
		c.Control.LostAfter = 300 * time.Millisecond
	}
	nodes := testCluster(t, 3, own)
	c := client(t, nodes[1])
	job := submit(t, c, path, slower(4000))
	committed(t, nodes[1], job, 2)
	if err := c.Move(t.Context(), job, control.Suspending); err != nil {
		t.Fatal(err)
	}
	await(t, c, job, "its suspension", func(j *api.JobStatus) bool { return j.Phase == control.Suspended })
	recorder := nodes[1].machine.state.Load().Job(job).Recorder
	files, err := filepath.Glob(filepath.Join(dir, nodes[recorder].Name(), "jobs", job, "files", "*.partial"))
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, f := range files {
		flip(t, f)
	}
	if err := c.Move(t.Context(), job, control.Running); err != nil {
		t.Fatal(err)
	}
	runToEnd(t, c, job)
	if j := nodes[1].machine.state.Load().Job(job); j.Recorder == recorder || !strings.Contains(j.LastLoss, "has no good copy") {
		t.Errorf("member %d records, and %q", j.Recorder, j.LastLoss)
	}
	same(t, fetch(t, c, job), want)
}

// A job fails with the reason if its node cannot set it up.
func TestSetupThatFails(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", func(c *Config) { c.Control.UnableWait = time.Second })
	c := client(t, n)
	jobs := filepath.Join(n.config.Dir, "jobs")
	removeFile(t, jobs)
	writeFile(t, jobs, "no directory")
	job := submit(t, c, file(t, "model: probe\n"), control.Spec{})
	if p := waitForEnd(t, c, job); p.Phase != control.Failed || !strings.Contains(p.Reason, "cannot be set up") {
		t.Errorf("%+v", p)
	}
}

// An archive that accepts connections but never responds delays neither the run nor a shutdown.
//
//simnode:race
func TestArchiveThatHangs(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	path, want := undisturbed(t)
	ended := make(chan struct{})
	hangs := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-r.Context().Done():
		case <-ended:
		}
	}))
	defer hangs.Close()
	defer close(ended)
	nodes := testCluster(t, 2, func(c *Config) {
		c.Archive, c.Grace = "s3://bucket/runs?region=x&endpoint="+url.QueryEscape(hangs.URL), 2*time.Second
		c.ArchiveTiming = ArchiveTiming{Copy: 200 * time.Millisecond, Look: 100 * time.Millisecond, Pause: 20 * time.Millisecond}
	})
	c := client(t, nodes[0])
	job := submit(t, c, path, slower(4000))
	await(t, c, job, "trouble", func(j *api.JobStatus) bool { return j.ArchiveTrouble != "" })
	runToEnd(t, c, job)
	got := fetch(t, c, job)
	wantParts(t, got.summary.Unarchived, "the newest checkpoints are not stored")
	if !strings.Contains(got.summary.Unarchived, "nocloud") { // with that tag, no request is made
		wantParts(t, got.summary.Unarchived, "check that the archive responds")
	}
	got.summary.Unarchived = ""
	same(t, got, want)
	job = submit(t, c, path, slower(8000))
	committed(t, nodes[0], job, 1)
	endAll(t, nodes)
}
