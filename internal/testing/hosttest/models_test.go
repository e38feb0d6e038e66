//go:build linux

package hosttest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// TestShippedScenariosAgree runs every shipped scenario on one to eight nodes, and compares
// digests, results and files with those of a run in one process.
func TestShippedScenariosAgree(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	short := map[string][]string{
		"airspace-us":      {"--end", "15 min"},
		"boids":            {"--end", "10 s", "--set", "params.activation=all-at-once"},
		"vicsek":           {"--end", "10 s"},
		"schelling":        {"--end", "3 s", "--set", "params.activation=all-at-once"},
		"traffic":          {"--end", "20 s", "--set", "params.warmup=0s"},
		"traffic-town":     {"--end", "1 min", "--set", "params.warmup=0s"},
		"cartpole":         {"--set", "params.carts=20", "--set", "params.controller=random"},
		"city":             {"--set", "params.mornings=2", "--set", "params.demand=0.05"},
		"wildfire":         {"--end", "20 min"},
		"wolf-sheep":       {"--end", "5 s", "--set", "params.activation=all-at-once"},
		"crowd":            {"--end", "20 s", "--set", "params.people=1000", "--balance", "every=3s"},
		"dispatch":         {"--end", "1 d", "--set", "lookahead=100ms"},
		"emergency":        {"--end", "1 d", "--set", "warm_up=6h", "--set", "lookahead=100ms"},
		"epidemic-town":    {"--end", "3 d"},
		"epidemic-world":   {"--end", "5 d", "--set", "params.infected=200", "--set", "params.travel=0.2"},
		"exercise":         {"--end", "2 min"},
		"grid-chain":       nil,
		"grid-fault":       nil,
		"grid-rbts2":       {"--end", "3650 d"},
		"grid-rts79":       {"--end", "1 d", "--set", "params.peak=4500 MW"},
		"ising":            {"--end", "3 s", "--set", "params.side=16", "--set", "params.warmup=0s"},
		"job-shop":         {"--end", "30 h", "--set", "warm_up=2h", "--set", "lookahead=100ms"},
		"lanchester":       {"--end", "220 s", "--set", "params.split=true", "--set", "params.blue=20", "--set", "params.red=12"},
		"harbour":          {"--end", "10 min"},
		"harbour-live":     nil,
		"harbour-surge":    {"--end", "3 min", "--set", "params.boats=10", "--set", "params.surge=40"},
		"pursuit":          nil,
		"radar":            {"--end", "15 min"},
		"rescue":           {"--end", "1 h"},
		"survey":           {"--end", "15 min"},
		"life-r-pentomino": {"--set", "params.generations=15", "--set", "params.report=[0,15]"},
		"phold":            {"--end", "1 s"},
		"queue-mm1":        {"--end", "1 min", "--set", "params.warmup=0s"},
		"queue-network":    {"--end", "6 h", "--set", "params.warmup=0s"},
	}
	// Every node sets up the whole board, which is far larger than these generations need.
	short["life-r-pentomino"] = append(short["life-r-pentomino"], "--set", "params.width=100",
		"--set", "params.height=100", "--set", "params.column=48", "--set", "params.row=48")
	counts := []int{1, 2, 3, 4, 8}
	// To save time.
	threeOnly := []string{"boids", "epidemic-town", "epidemic-world", "exercise", "grid-chain", "grid-fault", "grid-rbts2", "grid-rts79", "harbour", "harbour-live", "pursuit", "rescue", "survey",
		"cartpole", "city", "harbour-surge", "dispatch", "emergency", "ising", "job-shop", "lanchester", "radar", "schelling", "traffic", "traffic-town", "vicsek", "wildfire", "wolf-sheep"}
	if tier.IsLong() {
		threeOnly = nil
		for name := range short {
			short[name] = nil
		}
		short["ising"] = []string{"--set", "params.side=32"}
		short["airspace-us"] = []string{"--end", "4 h"}
		for _, name := range []string{"boids", "schelling", "wolf-sheep"} {
			short[name] = []string{"--set", "params.activation=all-at-once"}
		}
	}
	files, err := filepath.Glob("../../../scenarios/*.yaml")
	if err != nil || len(files) != len(short) {
		t.Fatalf("scenarios %q (%v), not those of this test", files, err)
	}
	for _, file := range files {
		name := filepath.Base(file[:len(file)-len(".yaml")])
		args, ok := short[name]
		if !ok {
			t.Fatalf("%s: how long is it to run?", name)
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out := t.TempDir()
			agree(t, file, out, "alone", append([]string{"--regions", "5"}, args...)...)
			want := agree(t, file, out, "alone-2", append([]string{"--regions", "2"}, args...)...)
			counts := counts
			if slices.Contains(threeOnly, name) {
				counts = []int{3}
			}
			for _, n := range counts {
				to := fmt.Sprint("nodes-", n)
				got := agree(t, file, out, to, append([]string{"--nodes", fmt.Sprint(n)}, args...)...)
				if got.Digest != want.Digest || string(got.Results) != string(want.Results) {
					t.Errorf("%d nodes: digest %s, in one process %s", n, got.Digest, want.Digest)
				}
				sameFiles(t, filepath.Join(out, to), filepath.Join(out, "alone"))
			}
		})
	}
}

// TestShippedScenariosResumeOnNodes stops a run of each of several models, and resumes a copy of
// its run directory on eight nodes; the long test also uses one and three. The digest, results and
// files must equal those of an uninterrupted run.
func TestShippedScenariosResumeOnNodes(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	counts := []int{8}
	if tier.IsLong() {
		counts = []int{1, 3, 8}
	}
	// The simulated seconds to run after the resume.
	more := map[string]float64{"phold": 20, "airspace": 3600, "life": 100}
	for _, s := range endlessScenarios(t) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			c := &cluster{t: t, dir: t.TempDir()}
			p := savedRun(c, c.dir, s.file, append(slices.Clone(s.args), "--out", "stopped")...)
			p.start()
			committed(t, c.dir)
			args := until(p.halt("run"), more[s.name])
			want := c.alone(s.file, append(slices.Clone(s.args), args...)...)
			for _, n := range counts {
				runDir, out := fmt.Sprint("run-", n), fmt.Sprint("nodes-", n)
				if err := os.CopyFS(filepath.Join(c.dir, runDir), os.DirFS(filepath.Join(c.dir, "run"))); err != nil {
					t.Fatal(err)
				}
				reply, err := run(t.Context(), c.dir, append([]string{program(), "resume", runDir, "--nodes", fmt.Sprint(n), "--out", out, "-o", "json", "--no-progress"}, args...)...)
				if err != nil {
					t.Fatalf("%d nodes: %v", n, err)
				}
				if got := parse(t, reply); got.Digest != want.Digest || got.Events != want.Events || string(got.Results) != string(want.Results) {
					t.Errorf("%d nodes: digest %s of %d events, never stopped %s of %d", n, got.Digest, got.Events, want.Digest, want.Events)
				}
				sameFiles(t, filepath.Join(c.dir, out), filepath.Join(c.dir, "alone"))
			}
		})
	}
}

func agree(t *testing.T, file, dir, to string, args ...string) summary {
	t.Helper()
	out, err := run(t.Context(), ".", append([]string{program(), "run", file, "--out", filepath.Join(dir, to), "-o", "json", "--no-progress"}, args...)...)
	if err != nil {
		t.Fatalf("%q: %v", args, err)
	}
	return parse(t, out)
}
