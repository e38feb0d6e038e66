package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
)

// The same command line starts a run, resumes it after each signal, and prints its summary again
// once it has finished.
func TestRunResumeStartsOrResumes(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir := scenarioDir(t, savedScenarios()["phold"])
	ref, _ := reference(t, dir, "statistical")
	args := []string{"run", "s.yaml", "--data", "d", "--out", "o", "--resume", "--archive", "a", "--record", "statistical", "--pace", "0.5"}
	if err := os.MkdirAll(filepath.Join(dir, "d", "lost+found"), 0o700); err != nil {
		t.Fatal(err)
	}
	plain := leg{[]string{"resume", "d"}, false}
	for i, l := range []leg{{args, false}, {append(args, "--nodes", "2"), true}, {args, false}, plain} {
		if code, said := l.run(t, dir); (code == Stopped) == l.kill || strings.Contains(said, "resuming from checkpoint") != (i > 0) {
			t.Fatalf("start %d: exit %d: %s", i+1, code, said)
		}
	}
	remove(t, filepath.Join(dir, "d")) // as when a pod restarts with empty volumes
	remove(t, filepath.Join(dir, "o"))
	for _, want := range []string{"restored from", "already finished"} {
		cmd, out, errs := process(t, dir, nil, append(args, "--pace", "none")...)
		if err := cmd.Run(); err != nil || !strings.Contains(errs.String(), want) || !strings.Contains(out.String(), ref.digest) {
			t.Fatalf("%v, without %q: %s%s", err, want, out, errs)
		}
		if left := names(t, filepath.Join(dir, "d", resultsName)); len(left) > 0 {
			t.Errorf("the run was restored by way of %q", left)
		}
		equalRuns(t, want, ranIn(t, filepath.Join(dir, "o")), ref)
	}
}

func TestResumeAsksWhatANameMeans(t *testing.T) {
	k := startCluster(t)
	t.Chdir(tempDirWith(t, map[string]string{"s.yaml": "model: probe\n"}))
	for _, data := range []string{"job-1", "job-2"} {
		if r := simnode(t.Context(), "run", "s.yaml", "--data", data, "--out", "job-3"); r.code != Done {
			t.Fatal(r.stderr)
		}
	}
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"job-1", BadUsage, "use --data job-1 for a run directory, --from job-1 for an archive, or --job job-1"},
		{"./job-1", Done, "already finished"},
		{"--data job-1", Done, "already finished"},
		{"--job job-1", Done, "job-1: resume requested"},
		{"job-2", Done, "already finished"},        // the cluster has no such job
		{"job-3", Done, "job-3: resume requested"}, // the directory holds no run
		{"dya", BadUsage, "with --data, an archive with --from, or a cluster job with --job"},
		{"--from a", BadUsage, "use --data"},
		{"--job=", BadUsage, "must not be empty"},
		{"job-1 --job job-1", BadUsage, "use only one"},
		{"--job job-1 --data job-1", BadUsage, "use only one"},
	} {
		for _, id := range []string{"job-1", "job-3"} {
			k.put(control.Job{ID: id, Phase: control.Paused, Epoch: 1}, api.Progress{})
		}
		if r := simnode(t.Context(), strings.Fields("resume "+c.args)...); r.code != c.code || !strings.Contains(r.stdout+r.stderr, c.want) {
			t.Errorf("%s: exit %d: %s%s", c.args, r.code, r.stdout, r.stderr)
		}
	}
}
