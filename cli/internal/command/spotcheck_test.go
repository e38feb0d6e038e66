package command

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// rebuilt is a copy of the test binary that differs from it by one byte.
type rebuilt struct {
	t         *testing.T
	dir, path string
	// env is added to the environment of the copy.
	env []string
}

// rebuild must be called before t.Parallel. A file cannot be executed while the child of another
// test holds it open for writing.
func rebuild(t *testing.T, dir string) rebuilt {
	self, err := os.Executable()
	var data []byte
	if err == nil {
		data, err = os.ReadFile(self)
	}
	path := filepath.Join(t.TempDir(), "rebuilt")
	if err == nil {
		err = os.WriteFile(path, append(data, '\n'), 0o777)
	}
	if err != nil {
		t.Fatal(err)
	}
	return rebuilt{t: t, dir: dir, path: path}
}

// command runs the copy, with an edited probe model if edited is set.
func (b rebuilt) command(edited bool, args ...string) (*exec.Cmd, *lockedBuffer) {
	cmd, _, _ := process(b.t, b.dir, b.env, args...)
	cmd.Path = b.path
	if edited {
		cmd.Env = append(cmd.Env, editedProbe+"=1")
	}
	stderr := new(lockedBuffer)
	cmd.Stderr = stderr
	return cmd, stderr
}

func (b rebuilt) says(edited bool, code int, text string, args ...string) {
	b.t.Helper()
	cmd, stderr := b.command(edited, args...)
	if got := exitCode(cmd.Run()); got != code || !strings.Contains(stderr.String(), text) {
		b.t.Errorf("%q: exit %d, expected %d with %q: %s", args, got, code, text, stderr.String())
	}
}

func TestChangedProgramIsRefusedAndRebuiltOneAccepted(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	const differs, matches = "this program gives different events or states", "found no difference"
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\n"})
	at := func(name string) string { return filepath.Join(dir, name) }
	b := rebuild(t, dir)
	t.Parallel()

	run := []string{"run", at("s.yaml"), "--data", at("d"), "--out", at("out"), "--archive", at("a"), "--resume"}
	until(t, hasCheckpoint(at("d")), append(run, "--pace", "0.01", "--checkpoint-every", "20ms")...)
	succeeds(t, "checkpoint", "export", at("d"), "latest", at("x.zip"))
	succeeds(t, "checkpoint", "import", at("x.zip"), at("imported"))
	before := tree(t, at("out"))
	b.says(true, BadUsage, differs, run...)
	b.says(true, BadUsage, differs, "resume", "d", "--nodes", "2")
	b.says(true, BadUsage, differs, "resume", "./a", "--data", "restored")
	b.says(true, BadUsage, differs, "resume", "imported")
	sameTree(t, at("out"), before)
	b.says(false, Done, matches, "resume", "imported", "--pace", "none", "--end", "12s", "--out", "noted")
	if text := read2(t, at("noted/summary.json")); !strings.Contains(text, matches) {
		t.Errorf("the summary has no note: %s", text)
	}

	succeeds(t, run...)
	b.says(true, BadUsage, differs, run...)
	b.says(true, BadUsage, differs, "resume", "d")
	b.says(false, Done, matches, "resume", "d")

	rank := []string{"node", "--job", at("s.yaml"), "--bind", "127.0.0.1:0", "--api", "127.0.0.1:0",
		"--data", at("rank"), "--archive", at("store")}
	succeeds(t, rank...)
	rank = append(rank, "--resume")
	b.says(true, BadUsage, differs, rank...)
	b.says(false, Done, matches, rank...)

	node := []string{"--bind", "127.0.0.1:0", "--api", "127.0.0.1:0", "--archive", "jobs"}
	d := daemonAt(t, dir, "n", node...)
	succeeds(t, "submit", at("s.yaml"), "--pace", "0.01", "--cluster", d.at.API)
	eventually(t, func() bool { return simnode(t.Context(), "suspend", "--cluster", d.at.API).code == Done })
	eventually(t, func() bool {
		return strings.Contains(succeeds(t, "status", "job-1", "--cluster", d.at.API), "archived   checkpoint")
	})
	d.kill()
	b.says(true, BadUsage, differs, append(rank, "--archive", "jobs")...)

	cmd, stderr := b.command(true, append([]string{"node", "--name", "n", "--data", "n", "-o", "json"}, node...)...)
	stdout := new(lockedBuffer)
	cmd.Stdout = stdout
	if cmd.Start() != nil {
		t.Fatal("the node does not start")
	}
	eventually(t, func() bool { return json.Unmarshal([]byte(stdout.String()), &d.at) == nil })
	eventually(t, func() bool { return simnode(t.Context(), "resume", "job-1", "--cluster", d.at.API).code == Done })
	waitFor(t, stderr, differs)
	archived, _ := filepath.Glob(at("jobs/*job-1"))
	r := simnode(t.Context(), "submit", "--from", filepath.Base(archived[0]), "--cluster", d.at.API)
	if r.code == Done || !strings.Contains(r.stderr, differs) {
		t.Errorf("submit --from: exit %d: %s", r.code, r.stderr)
	}
}

func TestSubmitKeepsWhatSetupPrintsOutOfItsOutput(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\n"})
	t.Parallel()
	cluster := daemonAt(t, dir, "n", "--bind", "127.0.0.1:0", "--api", "127.0.0.1:0").at.API
	env := []string{printingProbe + "=hello"}
	cmd, stdout, stderr := process(t, dir, env, "submit", "s.yaml", "--cluster", cluster)
	if err := cmd.Run(); err != nil {
		t.Fatalf("submit: %v: %s", err, stderr)
	}
	if stdout.String() != "job-1\n" || !strings.Contains(stderr.String(), "hello") {
		t.Errorf("got stdout %q and stderr %q, want only the job's ID, and hello on stderr", stdout, stderr)
	}
}
