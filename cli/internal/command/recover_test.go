package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// Two of three coordinators lose their disks while a job runs. The job still ends with the right
// result.
func TestRecoverKeepsTheSurvivorsJobs(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	c := newCoordinated(t, 3, 1)
	file, survivor := filepath.Join(c.dir, "s.yaml"), filepath.Join(c.dir, "c0")
	if err := os.WriteFile(file, []byte(slowScenario), 0o600); err != nil {
		t.Fatal(err)
	}
	expect := func(code int, text string, args ...string) {
		t.Helper()
		if r := simnode(t.Context(), args...); r.code != code || !strings.Contains(r.stdout+r.stderr, text) {
			t.Fatalf("%v: want exit %d and %q, got %+v", args, code, text, r)
		}
	}
	await := func(api string, ok func(old string) bool) {
		t.Helper()
		if !poll(func() bool { return ok(statusOf(t, api).Old) }) {
			t.Fatalf("status stays %+v", statusOf(t, api))
		}
	}
	expect(Done, "job-1", "submit", file, "--max-nodes", "8", "--checkpoint-every", "500ms", "--cluster", c.coords["c0"].at.API)
	c.reach(1)
	c.coords["c1"].kill()
	c.coords["c2"].kill()
	for _, name := range []string{"c1", "c2"} {
		if err := os.RemoveAll(filepath.Join(c.dir, name)); err != nil {
			t.Fatal(err)
		}
		c.coords[name] = daemonAt(t, c.dir, name, c.args[name]...)
	}
	await(c.coords["c0"].at.API, func(old string) bool {
		return strings.Contains(old, "lost their log") && strings.Contains(old, "stop c0 and run 'simnode recover --data DIR'")
	})
	expect(BadUsage, "--data DIR", "recover")
	expect(Failed, "contains no cluster log", "recover", "--data", filepath.Join(c.dir, "typo"))
	expect(Failed, "c0 is still running", "recover", "--data", survivor)
	c.coords["c0"].kill()
	expect(Done, "jobs: 1\ndry run", "recover", "--data", survivor, "--dry-run")
	expect(Done, "c0 is now the only voter", "recover", "--data", survivor)
	c.coords["c0"] = daemonAt(t, c.dir, "c0", c.args["c0"]...)
	await(c.clients, func(old string) bool { return old == "" })
	c.finish(file)
}
