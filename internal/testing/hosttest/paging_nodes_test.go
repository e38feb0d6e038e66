//go:build linux

package hosttest

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/cli"
)

// TestNodesPageAModelOfThreeTimesTheirLimit runs 768 MiB of states in 256 MiB: on a rank that takes
// a checkpoint, as in a pod, and on two local nodes. It needs a TMPDIR on a disk.
func TestNodesPageAModelOfThreeTimesTheirLimit(t *testing.T) {
	g, c := newCgroup(t, 256*mib), &cluster{t: t, dir: t.TempDir()}
	file := c.scenario("model: ledger\nseed: 1\nend: 4 s\nparams: {share: 0.01}\n")
	want := c.alone(file).Digest
	for name, command := range map[string]string{
		"rank": "node --job " + file + " --archive store --data scratch --bind 127.0.0.1:0 --api 127.0.0.1:0 " +
			"--workers 1 --checkpoint-every-sim 2s",
		"local nodes": "run " + file + " --nodes 2 --workers 2",
	} {
		began := time.Now()
		m := c.measure(slices.Concat(g.enter(program()), strings.Fields(command), []string{"--paging"})...)
		m.wantDigest(t, want)
		var s struct{ Paging struct{ Bytes int64 } }
		if err := json.Unmarshal(m.stdout, &s); err != nil || s.Paging.Bytes < 700*mib {
			t.Errorf("%s: %v; the summary has %d paged bytes", name, err, s.Paging.Bytes)
		}
		if g.kills() > 0 || strings.Contains(m.stderr, "lack of memory") {
			t.Errorf("%s: %d kills, or a false alarm:\n%s", name, g.kills(), last(m.stderr))
		}
		t.Logf("%s: %v", name, time.Since(began).Round(time.Second))
	}
}

// TestARunThatCannotFitRecommendsPagingBeforeItIsKilled also checks that a swarm gets other advice.
func TestARunThatCannotFitRecommendsPagingBeforeItIsKilled(t *testing.T) {
	g, c := newCgroup(t, 256*mib), &cluster{t: t, dir: t.TempDir()}
	file := c.scenario("model: ledger\nend: 1 s\n")
	for command, want := range map[string]string{
		file:                "--paging would keep",
		file + " --nodes 2": "--paging would keep",
		"vicsek --end 2s --set params.birds=20000000 --set params.side=150km": "swarms cannot be paged",
	} {
		m := c.measure(append(g.enter(program(), "run"), strings.Fields(command)...)...)
		if m.code == cli.Done || !strings.Contains(m.stderr, "may be killed") || !strings.Contains(m.stderr, want) {
			t.Errorf("%s: got exit code %d, want a failure and %q:\n%s", command, m.code, want, last(m.stderr))
		}
		t.Logf("%s:\n%s", command, last(m.stderr))
	}
}

// TestARunThatSpawnsTooMuchRecommendsPaging then follows that advice.
func TestARunThatSpawnsTooMuchRecommendsPaging(t *testing.T) {
	g, c := newCgroup(t, 256*mib), &cluster{t: t, dir: t.TempDir()}
	file := c.scenario("model: ledger\nend: 200 s\nparams: {accounts: 100, opening: 2000, audits: 200}\n")
	for _, flags := range []string{"--workers 1", "--nodes 2"} {
		m := c.measure(append(g.enter(program(), "run", file), strings.Fields(flags)...)...)
		if m.code == cli.Done || !strings.Contains(m.stderr, "of kind account take the memory, --paging") {
			t.Errorf("%s: got exit code %d, want a failure and advice:\n%s", flags, m.code, last(m.stderr))
		}
	}
	c.measure(g.enter(program(), "run", file, "--workers", "1", "--paging")...).wantDigest(t, c.alone(file).Digest)
}

// TestARunThatOutgrowsItsMemoryStopsAndResumes follows the advice of the error.
func TestARunThatOutgrowsItsMemoryStopsAndResumes(t *testing.T) {
	g, c := newCgroup(t, 256*mib), &cluster{t: t, dir: t.TempDir()}
	file := c.scenario("model: ledger\nend: 200 s\nparams: {accounts: 100, opening: 2000, audits: 200}\n")
	// The pace leaves the watcher time on a busy machine. No checkpoint is due near the limit, since
	// its buffers can fill the rest between two samples.
	m := c.measure(g.enter(program(), "run", file, "--workers", "1", "--pace", "20", "--data", "run", "--checkpoint-every-sim", "65s")...)
	if m.code != cli.Failed || g.kills() > 0 || !strings.Contains(m.stderr, "ran out of memory") || !strings.Contains(m.stderr, "is kept") {
		t.Fatalf("got exit code %d after %d kills, want a stop that keeps a checkpoint:\n%s", m.code, g.kills(), last(m.stderr))
	}
	resume := g.enter(program(), "resume", "run", "--paging", "--pace", "none")
	c.measure(resume...).wantDigest(t, c.alone(file, "--out", "undisturbed").Digest)
}
