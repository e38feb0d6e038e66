package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/version"
)

const (
	otherEvents = "gives different events or states"
	namesBuilds = "cannot show that these programs have the same model"
	// A sample has only the start of a run with this setting, so it would miss a late edit.
	longerThanSample = "params.mode=slow"
)

// node starts the copy as a node, and returns its log too.
func (b rebuilt) node(edited bool, name string, args ...string) (*daemon, *lockedBuffer) {
	b.t.Helper()
	own := []string{"node", "--name", name, "--data", name, "-o", "json"}
	cmd, log := b.command(edited, slices.Concat(own, onLoopback(args...))...)
	stdout := new(lockedBuffer)
	cmd.Stdout = stdout
	if err := cmd.Start(); err != nil {
		b.t.Fatal(err)
	}
	d := &daemon{name: name, cmd: cmd}
	b.t.Cleanup(d.kill)
	eventually(b.t, func() bool { return json.Unmarshal([]byte(stdout.String()), &d.at) == nil })
	return d, log
}

// prints runs the unedited copy, and returns its standard output.
func (b rebuilt) prints(args ...string) string {
	b.t.Helper()
	cmd, stderr := b.command(false, args...)
	cmd.Stdout = nil
	out, err := cmd.Output()
	if err != nil {
		b.t.Fatalf("%q: %v: %s", args, err, stderr)
	}
	return string(out)
}

func onLoopback(args ...string) []string {
	return append([]string{"--bind", "127.0.0.1:0", "--api", "127.0.0.1:0", "--workers", "1"}, args...)
}

func wantBuildsNamed(t *testing.T, summary string, want bool) {
	t.Helper()
	if named := strings.Contains(summary, namesBuilds) && strings.Contains(summary, version.Build()); named != want {
		t.Errorf("the builds are named: %t, expected %t: %s", named, want, summary)
	}
}

// withTwoBuilds returns a second build and a scenario in its directory, and makes the test parallel.
func withTwoBuilds(t *testing.T) (b rebuilt, scenario string) {
	skipIfShort(t)
	b = rebuild(t, tempDirWith(t, map[string]string{"s.yaml": "model: probe\nend: 3 s\n"}))
	t.Parallel()
	return b, filepath.Join(b.dir, "s.yaml")
}

// asOneProgram returns the variable with which the copy and the test binary count as one program.
func (b rebuilt) asOneProgram() string {
	b.t.Helper()
	return version.BuildsVariable + "=" + version.Build() + "," + version.BuildOf([]byte(read2(b.t, b.path)))
}

func TestClientWithAnotherModelIsRefusedUnlessItNamesTheNodesBuild(t *testing.T) {
	tier.Full(t)
	b, scenario := withTwoBuilds(t)
	d := daemonAt(t, b.dir, "a", onLoopback()...)
	for _, kind := range []string{"--once", "--replications=2"} {
		submit := []string{"submit", scenario, kind, "--cluster", d.at.API, "--wait=2m", "--watch", "-o", "json"}
		b.says(true, BadUsage, "add --nodes-build "+version.Build(), submit...)
		b.says(true, BadUsage, "add --nodes-build "+version.Build(), append(submit, "--nodes-build", "0123")...)

		cmd, stderr := b.command(false, submit...)
		cmd.Env = append(cmd.Env, raisedProbe+"=1")
		if exitCode(cmd.Run()) != BadUsage || !strings.Contains(stderr.String(), "client has version 2 of model probe") {
			t.Errorf("%s with a raised version: got %q, want a refusal that names version 2", kind, stderr)
		}

		wantBuildsNamed(t, b.prints(append(submit, "--nodes-build", version.Build())...), false)
		b.says(true, Done, "", append(submit, "--nodes-build", version.Build())...)
		wantBuildsNamed(t, succeeds(t, submit...), false)
	}
	b.prints("submit", "queue-mm1", "--end", "11min", "--cluster", d.at.API, "--watch")
	b.env = []string{b.asOneProgram()}
	b.prints("submit", scenario, "--cluster", d.at.API, "--watch")
}

func TestNodeWithAnotherModelComputesNothing(t *testing.T) {
	tier.Full(t)
	b, scenario := withTwoBuilds(t)
	a := daemonAt(t, b.dir, "a", onLoopback()...)
	b.node(true, "b", "--role", "worker", "--join", a.at.Address)
	submit := []string{"submit", scenario, "--cluster", a.at.API, "--wait=2m", "--nodes", "2", "--watch"}
	submit = append(submit, "--nodes-build", version.BuildOf([]byte(read2(t, b.path))))
	if r := simnode(t.Context(), submit...); r.code == Done || !strings.Contains(r.stderr, otherEvents) {
		t.Errorf("a run: got exit %d and %q, want a failure with %q", r.code, r.stderr, otherEvents)
	}

	got, want := t.TempDir(), t.TempDir()
	design := []string{"--replications", "6", "--set", longerThanSample}
	succeeds(t, slices.Concat(submit, design, []string{"--out", got})...)
	succeeds(t, append([]string{"sweep", scenario, "--out", want}, design...)...)
	if read2(t, filepath.Join(got, "runs.parquet")) != read2(t, filepath.Join(want, "runs.parquet")) {
		t.Errorf("runs.parquet in %s differs from that in %s, want no runs of the edited model", got, want)
	}
}

func TestBuildsOfOneProgramThatJoinARunMustPassTheSpotCheck(t *testing.T) {
	tier.Full(t)
	b, scenario := withTwoBuilds(t)
	b.env = []string{b.asOneProgram()}
	a := daemonWith(t, b.dir, "a", b.env, onLoopback()...)
	cluster, join := "--cluster="+a.at.API, "--join="+a.at.Address
	succeeds(t, "submit", scenario, cluster, "--wait=2m", "--set", longerThanSample, "--pace", "0.001", "--max-nodes", "3")
	eventually(t, func() bool { return strings.Contains(succeeds(t, "status", "job-1", cluster), "running") })

	b.node(true, "edited", "--role", "worker", join)
	eventually(t, func() bool { return strings.Contains(succeeds(t, "status", "job-1", cluster), otherEvents) })
	_, log := b.node(false, "rebuilt", "--role", "worker", join)
	waitFor(t, log, "found no difference")

	succeeds(t, "pace", "none", cluster)
	summary := succeeds(t, "watch", "job-1", cluster, "-o", "json")
	wantBuildsNamed(t, summary, false)
	if digest := digestOfRun(t, scenario); !strings.Contains(summary, digest) {
		t.Errorf("expected digest %s: %s", digest, summary)
	}
}

func TestAJobTakesNewDeclarationsOnlyFromAllItsNodes(t *testing.T) {
	tier.Full(t)
	b, scenario := withTwoBuilds(t)
	oneProgram := b.asOneProgram()
	b.env = []string{oneProgram, extendedProbe + "=visits"}
	a := daemonWith(t, b.dir, "a", []string{oneProgram}, onLoopback()...)
	onJob := func(command string) []string { return []string{command, "job-1", "--cluster", a.at.API} }
	awaitStatus := func(text string) {
		t.Helper()
		eventually(t, func() bool { return strings.Contains(succeeds(t, onJob("status")...), text) })
	}
	insist := func(command string) {
		t.Helper()
		eventually(t, func() bool { return simnode(t.Context(), onJob(command)...).code == Done })
	}
	succeeds(t, "submit", scenario, "--cluster", a.at.API, "--wait=2m", "--pace", "0.001", "--max-nodes", "2")
	awaitStatus("running")
	joined, _ := b.node(false, "b", "--role", "worker", "--join", a.at.Address)
	awaitStatus("visits")
	joined.kill()
	insist("suspend")
	awaitStatus("suspended")
	a.kill()

	a, _ = b.node(false, "a")
	insist("resume")
	awaitStatus("running")
	succeeds(t, "pace", "none", "--cluster", a.at.API)
	summary := succeeds(t, append(onJob("watch"), "-o", "json")...)
	for _, want := range []string{"has since been edited", "visits", digestOfRun(t, scenario)} {
		if !strings.Contains(summary, want) {
			t.Errorf("the summary lacks %q: %s", want, summary)
		}
	}
}

func TestSweepComparesTheBuildAfterARestart(t *testing.T) {
	tier.Full(t)
	b, scenario := withTwoBuilds(t)
	d := daemonAt(t, b.dir, "a", onLoopback()...)
	status := func() string {
		return simnode(t.Context(), "status", "job-1", "--cluster", d.at.API, "-o", "json").stdout
	}
	succeeds(t, "submit", scenario, "--cluster", d.at.API, "--wait=2m", "--replications", "100000", "--set", longerThanSample)
	runs := func() (n int) {
		_, count, _ := strings.Cut(status(), `"runs":`)
		_ = json.NewDecoder(strings.NewReader(count)).Decode(&n) // none yet
		return n
	}
	eventually(t, func() bool { return runs() > 0 })
	succeeds(t, "suspend", "job-1", "--cluster", d.at.API) // this logs the rows
	eventually(t, func() bool { return strings.Contains(status(), `"suspended"`) })
	d.kill()

	d, _ = b.node(true, "a")
	eventually(t, func() bool { return simnode(t.Context(), "resume", "job-1", "--cluster", d.at.API).code == Done })
	before := 0
	eventually(t, func() bool {
		before = runs()
		return before > 0 && strings.Contains(status(), "gets different results")
	})
	d.kill()

	d, _ = b.node(false, "a")
	eventually(t, func() bool { return runs() > before })
	succeeds(t, "stop", "job-1", "--cluster", d.at.API)
	wantBuildsNamed(t, simnode(t.Context(), "watch", "job-1", "--cluster", d.at.API, "-o", "json").stdout, true)
}

func TestForksAndPartsOfAnotherBuildAreRefusedOrNamed(t *testing.T) {
	tier.Full(t)
	b, scenario := withTwoBuilds(t)
	data := filepath.Join(b.dir, "data")
	parts := filepath.Join(b.dir, "parts")
	until(t, hasCheckpoint(data), "run", scenario, "--data", data, "--out", t.TempDir(),
		"--pace", "0.01", "--checkpoint-every", "20ms")
	fork := []string{"sweep", scenario, "--from", data, "--replications", "2", "--out", "forks", "-o", "json"}
	b.says(true, BadUsage, otherEvents, fork...)
	if summary := b.prints(fork...); !strings.Contains(summary, "build "+version.Build()) {
		t.Errorf("the summary does not name the checkpoint's build: %s", summary)
	}

	sweep := []string{"sweep", scenario, "--replications", "4", "--out", parts, "-o", "json"}
	succeeds(t, append(sweep, "--part", "1/2")...)
	b.prints(append(sweep, "--part", "2/2")...)
	wantBuildsNamed(t, succeeds(t, "sweep", "merge", parts, "--out", t.TempDir(), "-o", "json"), true)

	// A part uses the runs of another build only on request, and then says so when it merges.
	whole := []string{"sweep", scenario, "--replications", "2", "--part", "0/1", "--merge", "--out", t.TempDir(), "-o", "json"}
	wantBuildsNamed(t, succeeds(t, whole...), false)
	wantBuildsNamed(t, b.prints(append(whole, "--resume")...), true)
	wantBuildsNamed(t, b.prints(whole...), false)
}

func TestChildrenAreTheRunningExecutableAfterARebuild(t *testing.T) {
	tier.Full(t)
	if runtime.GOOS != "linux" {
		t.Skip("only Linux can start an executable whose file was replaced")
	}
	b, scenario := withTwoBuilds(t)
	d, _ := b.node(false, "a")
	build := version.BuildOf([]byte(read2(t, b.path)))
	if err := os.Remove(b.path); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(b.path, []byte("#!/bin/sh\nexit 1\n"), 0o777); err != nil {
		t.Fatal(err)
	}
	succeeds(t, "submit", scenario, "--replications", "2", "--cluster", d.at.API, "--wait=2m", "--time-limit", "2m", "--watch",
		"--nodes-build", build)
}
