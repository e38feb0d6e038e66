//go:build linux

package command

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// dirThatPages returns a directory with the scenario s.yaml, or skips the test on a tmpfs.
func dirThatPages(t *testing.T, scenario string) string {
	t.Helper()
	dir := tempDirWith(t, map[string]string{"s.yaml": scenario})
	if _, err := paging.Open(dir); err != nil {
		t.Skip(err)
	}
	return dir
}

func TestLocalNodesPageAndKeepTheSettingInAResume(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir := dirThatPages(t, "model: bulky\nend: 20 s\nparams: {entities: 12000, placed: true}\nrecord: {level: raw}\n")
	want, _ := measured(t, dir, "run", "s.yaml", "--out", "ref")
	first := leg{args: []string{"run", "s.yaml", "--data", "d", "--out", "o", "--nodes", "2", "--pace", "0.1", "--paging"}}
	if code, said := first.run(t, dir); code != Stopped {
		t.Fatalf("exit %d: %s", code, said)
	}
	cmd, _, stderr := process(t, dir, nil, "resume", "d", "--paging-dir", "missing")
	if err := cmd.Run(); cmd.ProcessState.ExitCode() != BadUsage || !strings.Contains(stderr.String(), "cannot page to missing") {
		t.Errorf("with a directory that does not exist: %v: %s", err, stderr)
	}
	if err := os.Mkdir(filepath.Join(dir, "pages"), 0o700); err != nil {
		t.Fatal(err)
	}
	got, _ := measured(t, dir, "resume", "d", "--pace", "none", "--paging-dir", "pages")
	if got.Digest != want.Digest || got.Paging == nil || got.Paging.Bytes < 10e6 || len(got.Limit.Nodes) != 2 {
		t.Errorf("got digest %s and paging %+v on %+v, want %s", got.Digest, got.Paging, got.Limit.Nodes, want.Digest)
	}
	if want.Paging != nil || len(got.Warnings) > 0 {
		t.Errorf("without paging: %+v; warnings with it: %q", want.Paging, got.Warnings)
	}
}

func TestPagingWarnsIfThereIsNothingToPage(t *testing.T) {
	t.Parallel()
	dir := dirThatPages(t, "model: vicsek\nend: 1 s\nparams: {birds: 1000}\n")
	cmd, stdout, stderr := process(t, dir, nil, "run", "s.yaml", "--paging", "--record", "off", "-o", "json")
	failure := cmd.Run()
	s, err := summary.Parse(stdout.Bytes())
	if err = errors.Join(failure, err); err != nil {
		t.Fatalf("%v: %s", err, stderr)
	}
	const want = "agents of a swarm; simnode plan says what can be paged [unused-input: paging]"
	if len(s.Warnings) != 1 || !strings.HasSuffix(s.Warnings[0], want) || !strings.Contains(stderr.String(), want) {
		t.Errorf("got %q and %q, want %q", s.Warnings, stderr, want)
	}
}

func TestCommandsThatCannotPageSaySo(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"sweep phold --paging":                  "--paging is a flag of run",
		"check phold --paging":                  "--paging is a flag of run",
		"submit phold --paging-dir /mnt --help": "give that flag to the nodes",
	} {
		if r := simnode(t.Context(), strings.Fields(args)...); r.code != BadUsage || !strings.Contains(r.stderr, want) {
			t.Errorf("%s: exit %d and %q, want %q", args, r.code, r.stderr, want)
		}
	}
}

func TestPlanSaysHowMuchCouldBePaged(t *testing.T) {
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: bulky\nend: 1 s\nparams: {entities: 30000}\n"})
	outline, err := session.LoadOutline(t.Context(), session.Options{File: filepath.Join(dir, "s.yaml"), Models: []sim.Model{bulky()}})
	if err != nil {
		t.Fatal(err)
	}
	r := sampledRun{plan: outline, outline: outlineOf(outline.Program), layouts: layoutsOf(outline, 2, 1)}
	p := r.describeMemory(0, 10e6)
	if one := p.Layouts[0]; p.Paging.Bytes != 30000*1024 || one.Memory-one.PagedMemory != p.Paging.Bytes {
		t.Errorf("got %+v and %+v", p.Paging, one)
	}
	text := printed(t, p)
	for _, want := range []string{
		"30.7 MB of states could be paged; with --paging",
		"With --paging, it fits into one process",
		"each spawned entity of kind block adds 1.0 kB",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in\n%s", want, text)
		}
	}
	if text := printed(t, r.describeMemory(0, 1e6)); strings.Contains(text, "it fits") {
		t.Errorf("paging is recommended in vain:\n%s", text)
	}

	var swarm struct{ Paging pagingJSON }
	reply := succeeds(t, "plan", "vicsek", "--set", "params.birds=1000", "--end", "1s", "--nodes", "1", "-o", "json")
	if err := json.Unmarshal([]byte(reply), &swarm); err != nil || len(swarm.Paging.Unpaged) == 0 {
		t.Errorf("%v: %s", err, reply)
	}
}
