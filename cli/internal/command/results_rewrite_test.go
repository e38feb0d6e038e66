package command

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server"
	"github.com/simnode/simnode/summary"
)

// startNodeHere starts a node in this process. It coordinates unless it joins another.
func startNodeHere(t *testing.T, name, dir string, join ...string) *server.Node {
	t.Helper()
	c := server.Config{
		Name: name, Cluster: "rewrite", Bind: "127.0.0.1:0", API: "127.0.0.1:0", Dir: dir, Join: join,
		Role: control.Coordinates, Workers: 1, Expected: 1, Models: testModels(), Timing: cluster.Loopback(),
	}
	c.Timing.WriteLimit = time.Minute // a node that gives up on a busy disk ends all tests
	if len(join) > 0 {
		c.Role = control.Works
	}
	n, err := server.Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	return n
}

//simnode:race
func TestResultsNamesTheCommandThatWritesUnreachableFilesAgain(t *testing.T) {
	dirs := []string{t.TempDir(), t.TempDir(), t.TempDir()}
	head := startNodeHere(t, "a", dirs[0])
	workers := []*server.Node{startNodeHere(t, "b", dirs[1], head.Address()), startNodeHere(t, "c", dirs[2], head.Address())}
	t.Setenv("SIMNODE_CLUSTER", head.API())
	before, after := t.TempDir(), t.TempDir()
	succeeds(t, "submit", "phold", "--end", "5 s", "--set", "params.entities=50", "--record", "raw", "--nodes", "2", "--watch")
	succeeds(t, "results", "job-1", "--out", before)
	if r := simnode(t.Context(), "resume", "job-1"); !strings.Contains(r.stderr, "a later --end") {
		t.Errorf("a resume while the files are there: %+v", r)
	}

	recorder := workers[0] // the first member
	// The second copy is lost with the first, which a cluster survives only by computing.
	for _, dir := range dirs {
		copies, _ := filepath.Glob(filepath.Join(dir, "jobs", "job-1", "copy-*")) // The pattern is valid.
		for _, folder := range copies {
			remove(t, folder)
		}
	}
	if err := recorder.Close(); err != nil {
		t.Fatal(err)
	}
	r := simnode(t.Context(), "results", "job-1", "--out", after)
	advice := regexp.MustCompile(`simnode (resume job-\d+)`).FindStringSubmatch(r.stderr)
	if r.code == Done || advice == nil || !strings.Contains(r.stderr, "node "+recorder.Name()) {
		t.Fatalf("results without the recorder: %+v", r)
	}
	if said := succeeds(t, strings.Fields(advice[1])...); !strings.Contains(said, "from checkpoint") {
		t.Errorf("the job does not use its closing checkpoint: %s", said)
	}
	succeeds(t, "watch", "job-1")
	succeeds(t, "results", "job-1", "--out", after)

	files := names(t, before)
	if !slices.Equal(names(t, after), files) || !slices.Contains(files, "events.csv") {
		t.Fatalf("the files were %v, and are %v", files, names(t, after))
	}
	for _, name := range files {
		want, _ := os.ReadFile(filepath.Join(before, name))
		got, _ := os.ReadFile(filepath.Join(after, name))
		hasWallTimes := name == summary.File || name == summary.Page
		if !hasWallTimes && name[0] != '.' && !bytes.Equal(got, want) {
			t.Errorf("%s differs", name)
		}
	}
}
