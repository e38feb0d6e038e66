//go:build linux

package hosttest

import (
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/paging"
)

// TestNodesPageAModelOfThreeTimesTheirMemory gives two local nodes and their parent a third of the
// model's memory. Without paging, the run must say beforehand what would help.
func TestNodesPageAModelOfThreeTimesTheirMemory(t *testing.T) {
	const size = 900e6
	g, c := newCgroup(t, size/3), &cluster{t: t, dir: t.TempDir()}
	if _, err := paging.Open(c.dir); err != nil {
		t.Skip(err)
	}
	file := c.scenario(strings.Replace(bulkyScenario(size), "end: 4 s", "end: 1500 ms", 1))
	want := c.alone(file)
	limited := func(flags ...string) *exec.Cmd {
		args := append(g.enter(program(), "run", file, "--workers", "2", "-o", "json", "--no-progress"), flags...)
		cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
		cmd.Dir = c.dir
		return cmd
	}

	var said strings.Builder
	onNodes := limited("--nodes", "2", "--paging")
	onNodes.Stderr = &said
	out, err := onNodes.Output()
	if err != nil || g.kills() > 0 {
		t.Fatalf("%v, after %d kills:\n%s", err, g.kills(), &said)
	}
	var cost struct {
		Paging struct {
			Bytes    float64
			ReadBack float64 `json:"read_back_bytes"`
		}
	}
	if err := json.Unmarshal(out, &cost); err != nil || cost.Paging.Bytes < 0.8*size || cost.Paging.ReadBack == 0 {
		t.Errorf("%v; the summary says of paging: %+v", err, cost.Paging)
	}
	if got := parse(t, out); got.Digest != want.Digest || string(got.Results) != string(want.Results) {
		t.Errorf("got digest %s, want %s", got.Digest, want.Digest)
	}
	if strings.Contains(said.String(), "lack of memory") {
		t.Errorf("a false alarm: %s", &said)
	}

	for _, flags := range [][]string{nil, {"--nodes", "2"}} {
		out, err := limited(flags...).CombinedOutput()
		if err == nil || !strings.Contains(string(out), "may be killed") || !strings.Contains(string(out), "--paging would keep") {
			t.Errorf("%q without paging: %v:\n%s", flags, err, out)
		}
	}
}
