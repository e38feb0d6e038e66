package command

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/internal/view"
)

// viewed is a running command that serves a view.
type viewed struct {
	t              *testing.T
	url            string
	stdout, stderr lockedBuffer
	interrupt      func()
	// code waits for the command to end and returns its exit code.
	code func() int
}

// startView starts a command and waits for the address of its view, which stays open for idle after
// the end of a run.
func startView(t *testing.T, idle time.Duration, args ...string) *viewed {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan int, 1)
	v := &viewed{t: t, interrupt: cancel, code: sync.OnceValue(func() int { return <-done })}
	e := &Env{
		Console: Console{Stdout: &v.stdout, Stderr: &v.stderr, FirstLine: time.Hour},
		hooks:   testHooks{viewIdle: idle},
		extras:  Everything,
		Models:  testModels(),
	}
	go func() { done <- e.execute(ctx, append([]string{"simnode"}, args...)) }()
	t.Cleanup(func() { v.end() })
	v.awaitAddress(func() bool { return len(done) > 0 })
	return v
}

func (v *viewed) awaitAddress(ended func() bool) {
	v.t.Helper()
	eventually(v.t, func() bool { return ended() || strings.Contains(v.stderr.String(), "http://") })
	if v.url = regexp.MustCompile(`http://\S+`).FindString(v.stderr.String()); v.url == "" {
		v.t.Fatalf("no view: %s", v.stderr.String())
	}
}

// end interrupts the command, as Ctrl-C does, and returns its exit code.
func (v *viewed) end() int {
	v.interrupt()
	return v.code()
}

func (v *viewed) try(args ...string) result {
	return simnode(v.t.Context(), append(args, "--cluster", v.url)...)
}

// says runs a command against the view, and checks its exit code and that it prints text.
func (v *viewed) says(code int, text string, args ...string) {
	v.t.Helper()
	if r := v.try(args...); r.code != code || !strings.Contains(r.stdout+r.stderr, text) {
		v.t.Fatalf("%q: exit %d, expected %d with %q\n%s%s", args, r.code, code, text, r.stdout, r.stderr)
	}
}

func answerOf[A any](v *viewed, args ...string) (a A) {
	v.t.Helper()
	decode(v.t, v.try(append(args, "-o", "json")...), &a)
	return a
}

func (v *viewed) job() jobJSON { return answerOf[statusJSON](v, "status", "job-1").Jobs[0] }

// steerAround uses all steering commands, and leaves a run of the probe model paused at 7 s.
func (v *viewed) steerAround() {
	v.t.Helper()
	v.says(Done, "paused at 4s\n", "goto", "4s")
	before := v.try("inspect", "3").stdout
	v.says(Done, "paused at 4.2s\n", "step", "lookahead", "--count", "2")
	first := answerOf[view.State](v, "step")
	v.says(Done, "handled tick", "step", "job-1", "--count", "3")
	if again := answerOf[view.State](v, "step", "--back", "--count", "3"); again.Now != first.Now || again.Last.Entity != first.Last.Entity {
		v.t.Errorf("three steps on and back lead to %+v, not %+v", again, first)
	}
	v.says(Done, "paused at 4s; the run itself has reached", "goto", "job-1", "0:00:04")
	// the first line has the region, which a replay may not know
	_, want, _ := strings.Cut(before, "\n")
	v.says(Done, want, "inspect", "3")
	v.says(Done, "paused at 3s", "step", "1s", "--back")
	v.says(Done, "breakpoint 1: at 6s", "break", "6s")
	v.says(Done, "breakpoint 2: when ticks >= 90", "break", "ticks >= 90")
	v.says(Done, "hit breakpoint 2: when ticks >= 90\ncounter ", "continue")
	v.says(Done, "paused at 6s\nhit breakpoint 1", "continue")
	v.says(Done, "event tick, kind counter, counter 3", "break", "--entity", "3", "--kind", "counter", "--event", "tick")
	if s := answerOf[view.State](v, "continue"); s.Hit != 3 || s.Last.Entity != 3 || len(s.Breakpoints) != 3 {
		v.t.Errorf("at the entity's breakpoint: %+v", s)
	}
	v.says(Done, "  log: tick 2\n", "trace", "3", "--from", "start", "--limit", "100")
	if t := answerOf[view.Trace](v, "trace", "3", "--limit", "1"); len(t.Events) != 1 {
		v.t.Errorf("trace: %+v", t)
	}
	if s := answerOf[view.State](v, "step", "--entity", "2", "--back"); s.Last.Entity != 2 {
		v.t.Errorf("after a step of entity 2: %+v", s)
	}
	v.says(Done, `logs "tick 9"`, "break", "--log", "tick 9")
	v.says(Done, "breakpoint 2", "break", "--delete", "1")
	v.says(Done, "no breakpoints", "break", "--delete", "all")
	v.says(Done, "pace 1e-06 requested", "pace", "1e-06")
	v.says(Done, "paused at 7s", "goto", "7s")
	for _, phase := range []string{"resume", "pause", "resume", "pause"} {
		v.says(Done, "job-1: "+phase+" requested", phase)
		eventually(v.t, func() bool { return (v.job().Phase == "paused") == (phase == "pause") })
	}
	v.says(Done, "pace none requested", "pace", "none")
}

func TestSteeringChangesNoResult(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir := scenarioDir(t, "model: probe\n")
	want, _ := reference(t, dir, "raw")
	file, out := filepath.Join(dir, "s.yaml"), filepath.Join(dir, "out")
	v := startView(t, time.Hour, "run", file, "--view=:0", "--paused", "--regions", "4", "--record", "raw", "--out", out)
	if err := os.WriteFile(file, []byte("model: phold\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	if j := v.job(); j.Phase != "paused" || j.Progress.Events != 0 || !strings.Contains(v.stderr.String(), "need --cluster 127.0.0.1:") {
		t.Errorf("at the start: %+v\n%s", j, v.stderr.String())
	}
	v.steerAround()
	v.says(Done, "ended at 10s", "continue")
	v.says(Done, want.digest, "watch")
	// into the very directory that the files are in
	v.says(Done, want.digest, "results", "--out", out)
	v.says(Done, "paused at 1s", "goto", "1s")
	if code := v.end(); code != Done || !strings.Contains(v.stdout.String(), want.digest) {
		t.Errorf("exit %d: %s%s", code, v.stdout.String(), v.stderr.String())
	}
	equalRuns(t, "steered", ranIn(t, out), want)
}

func TestViewOfARunWithCheckpoints(t *testing.T) {
	t.Parallel()
	dir := scenarioDir(t, "model: probe\n")
	want, _ := reference(t, dir, "raw")
	data, out := filepath.Join(dir, "data"), filepath.Join(dir, "out")
	v := startView(t, time.Hour, "run", filepath.Join(dir, "s.yaml"), "--view=0", "--paused", "--record", "raw", "--out", out, "--data", data,
		"--checkpoint-every", "50ms")
	v.says(Done, "paused at 3s", "goto", "3s")
	// by wall time, while it is paused
	eventually(t, func() bool { c := v.job().Checkpoint; return c != nil && c.Time == 3 })
	v.says(Done, "paused at 5s", "goto", "5s")
	v.says(Done, " at 5s,", "save")
	for _, d := range []string{data, out} {
		if r := simnode(t.Context(), "view", d, "--listen", ":0"); r.code != BadUsage || !strings.Contains(r.stderr, "in use") {
			t.Errorf("view of %s in use: exit %d: %s", d, r.code, r.stderr)
		}
	}
	if code := v.end(); code != Stopped || !strings.Contains(v.stderr.String(), "stopped at 5s") {
		t.Fatalf("Ctrl-C during a pause: exit %d: %s", code, v.stderr.String())
	}

	before := tree(t, dir)
	v = startView(t, 0, "view", data, "--listen", ":0")
	v.says(Done, "counter 3 at 5s", "inspect", "3")
	v.says(Done, "ended at 10s", "continue")
	v.says(Failed, "stopped at 5s", "results")
	sameTree(t, dir, before)

	// while the directory is being viewed
	resumed := startView(t, time.Hour, "resume", data, "--view=:0", "--paused")
	resumed.says(Done, "paused at 5.1s", "step", "lookahead")
	v.says(Done, "paused at 6s", "goto", "6s")
	resumed.says(Done, "ended at 10s", "continue")
	resumed.says(Done, "paused at 6s", "goto", "6s")
	resumed.says(Done, v.try("trace", "3", "--from", "5s").stdout, "trace", "3", "--from", "5s")
	if a, b := resumed.end(), v.end(); a != Done || b != Done {
		t.Errorf("exit codes %d and %d", a, b)
	}
	equalRuns(t, "resumed", ranIn(t, out), want)
	startView(t, time.Hour, "view", out, "--listen", ":0").says(Done, "ended at 10s", "goto", "end")
}

func TestViewOfOutputDirectories(t *testing.T) {
	t.Parallel()
	dir := scenarioDir(t, "model: probe\n")
	file := filepath.Join(dir, "s.yaml")
	a := filepath.Join(dir, "a")
	b := filepath.Join(dir, "b")
	succeeds(t, "run", file, "--out", a)
	succeeds(t, "run", file, "--out", b, "--set", "params.entities=30", "--seed", "5", "--end", "4s")
	asEarlierRelease(t, a)
	asEarlierRelease(t, b)
	before := tree(t, dir)
	v := startView(t, 0, "view", a, b, "--listen", ":0")
	v.says(Done, "counter 30 at 4s", "inspect", "30")
	v.says(BadUsage, "no entity 30", "inspect", "30", "job-1")
	v.says(Done, "paused at 9s", "step", "1s", "--back", "job-1")
	v.says(Done, "ended at 10s", "continue", "job-1")
	v.says(BadUsage, "after the end", "goto", "5s", "job-2")
	v.says(Failed, "has ended", "pause", "job-2")
	v.says(Done, "paused at 1s", "goto", "1s")
	v.says(Done, "pace 1e-12 requested", "pace", "1e-12")
	v.says(Done, "job-2: resume requested", "resume")
	v.says(Done, "job-2: pause requested", "pause")
	v.says(Done, "paused at 2s", "goto", "2s")
	sameTree(t, dir, before)

	moved := filepath.Join(dir, "moved.yaml")
	if err := os.Rename(file, moved); err != nil {
		t.Fatal(err)
	}
	startView(t, 0, "view", b, "--scenario", moved, "--listen", ":0").says(Done, "counter 30", "inspect", "30")
	for text, args := range map[string][]string{
		"--scenario FILE":        {a},
		"other events or states": {a, "--scenario", moved, "--set", "params.entities=21"},
		"a run of model probe":   {a, "--scenario", "phold"},
		"contains no run":        {dir},
		"no such file":           {a + "x"},
		"needs a run directory":  {},
		"not the summary of a":   {tempDirWith(t, map[string]string{"summary.json": "[1"})},
		"--scenario must not be": {a, "--scenario", ""},
	} {
		if r := simnode(t.Context(), append([]string{"view", "--listen", ":0"}, args...)...); r.code != BadUsage || !strings.Contains(r.stderr, text) || strings.Contains(r.stderr, "http://") {
			t.Errorf("view %q: exit %d: %s", args, r.code, r.stderr)
		}
	}
}

func TestFailedRunCanBeViewed(t *testing.T) {
	t.Parallel()
	file, out := probeFile(t, "params: {mode: panic}\n")
	v := startView(t, time.Hour, "run", file, "--out", out, "--view=:0", "--paused")
	v.says(Failed, "panic", "continue")
	v.says(Done, "paused at 100ms", "goto", "100ms")
	v.says(Done, "counter 3 at 100ms", "inspect", "3")
	v.says(Failed, "panic", "watch")
	if code := v.end(); code != Failed || strings.Count(v.stderr.String(), "simnode: ") != 1 {
		t.Errorf("exit %d: %s", code, v.stderr.String())
	}
}

func TestViewClosesWhenNobodyUsesIt(t *testing.T) {
	t.Parallel()
	file, out := probeFile(t, "")
	if v := startView(t, time.Hour, "run", file, "--out", out, "--view=:0"); v.code() != Done || strings.Contains(v.stderr.String(), "stays open") {
		t.Errorf("never used: %s", v.stderr.String())
	}
	v := startView(t, time.Millisecond, "run", file, "--out", out, "--view=:0", "--paused")
	v.says(Done, "paused at 2s", "goto", "2s")
	v.try("stop") // the view may close before it has answered
	if v.code() != Interrupted || !strings.Contains(v.stdout.String(), "interrupted") {
		t.Errorf("stopped: exit %d: %s", v.code(), v.stdout.String())
	}
}

//simnode:race
func TestViewRefusesBadInput(t *testing.T) {
	t.Parallel()
	file, out := probeFile(t, "pace: 1e-6\n")
	v := startView(t, time.Hour, "run", file, "--out", out, "--view=:0", "--paused")
	for text, args := range map[string][]string{
		"needs the argument TIME":    {"goto"},
		"cannot read the time":       {"goto", "noon"},
		`\x1b`:                       {"goto", "\x1b[2J"},
		"extra argument":             {"break", "ticks", ">", "5"},
		"cannot read the condition":  {"break", "ticks >"},
		"cannot have other criteria": {"break", "1s", "--entity", "3"},
		"not a valid entity ID":      {"break", "--entity", "0"},
		"use two commands":           {"break", "1s", "--delete", "1"},
		"or all":                     {"break", "--delete", "0"},
		"no breakpoint 9":            {"break", "--delete", "9"},
		"--kind must not be empty":   {"break", "--kind", ""},
		"use --count 5":              {"step", "5"},
		"cannot step by":             {"step", "far"},
		"takes only a job":           {"continue", "5s"},
		"no entity 21":               {"inspect", "21"},
		`no job "job-2"`:             {"trace", "1", "job-2"},
		"greater than 0, or none":    {"pace", "NaN"},
	} {
		v.says(BadUsage, text, args...)
	}
	v.says(Failed, "--data", "save")
	v.says(Failed, "does not accept jobs", "submit", file)

	waiting, interrupt := context.WithCancel(t.Context())
	done := make(chan result)
	go func() { done <- simnode(waiting, "continue", "--cluster", v.url) }()
	eventually(t, func() bool { return v.job().Phase == "running" })
	interrupt()
	if r := <-done; r.code != Interrupted || v.job().Phase != "running" {
		t.Errorf("Ctrl-C must only end the waiting: %+v", r)
	}

	taken := strings.Trim(strings.TrimPrefix(v.url, "http:"), "/")
	for _, flag := range []string{"--paused", "--view=", "--view=:70000", "--view=" + taken} {
		if r := simnode(t.Context(), "run", file, "--out", out+"2", flag); r.code != BadUsage || len(names(t, out+"2")) > 0 {
			t.Errorf("%s: exit %d: %s", flag, r.code, r.stderr)
		}
	}
}

func TestViewBeyondLoopbackNeedsItsToken(t *testing.T) {
	t.Parallel()
	file, out := probeFile(t, "")
	v := startView(t, time.Hour, "run", file, "--out", out, "--view=0.0.0.0:0", "--paused")
	parts := regexp.MustCompile(`(:\d+/)(#token=\w{20,})$`).FindStringSubmatch(v.url)
	if parts == nil {
		t.Fatalf("address %s", v.url)
	}
	eventually(t, func() bool { return strings.Contains(v.stderr.String(), "not encrypted") })
	v.url = "http://127.0.0.1" + parts[1]
	v.says(Done, "paused", "status") // the user's own token is valid too, but is not printed
	if own, err := secret.ReadToken(); err != nil || strings.Contains(v.stderr.String(), own) {
		t.Errorf("the address for other machines has the user's own token: %v", err)
	}
	v.url += parts[2]
	v.says(BadUsage, "invalid token", "step", "--token", "0123456789abcdef")
	v.says(Done, "paused at 0s, after 1 of its events", "step")
}

func TestBrowserCommand(t *testing.T) {
	const url = "http://127.0.0.1:1/"
	self, _ := os.Executable()
	for _, c := range []struct {
		goos, browser string
		want          []string
	}{
		{"linux", "", []string{"xdg-open", url}},
		{"darwin", "/no/such/browser", []string{"open", url}},
		{"linux", "/no/such/browser:" + self, []string{self, url}},
		{"linux", "sh --url=%s -x", []string{"sh", "--url=" + url, "-x"}},
	} {
		if got := browserCommand(c.goos, c.browser, url); !slices.Equal(got, c.want) {
			t.Errorf("%s, BROWSER=%q: %q", c.goos, c.browser, got)
		}
	}
}

func TestTextOfAModelIsSafeForTerminals(t *testing.T) {
	const evil = "a\x1b[2J\nb"
	var out lockedBuffer
	v := &jobView{Env: &Env{Console: Console{Stdout: &out}}, flags: &clientFlags{format: NewWord("FORMAT", "text")}}
	lines := append(entityLines(&view.Entity{Brief: view.Brief{Name: evil}}), traceLines(&view.Trace{Events: []view.Traced{{Log: []string{evil}}}})...)
	if err := v.print(nil, lines); err != nil || strings.Count(out.String(), `a\x1b[2J\nb`) != 2 {
		t.Errorf("%v: %q", err, out.String())
	}
}

func TestSteeringOnNodesChangesNoResult(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	dir := scenarioDir(t, "model: probe\n")
	want, _ := reference(t, dir, "raw")
	v := &viewed{t: t}
	cmd, _, _ := process(t, dir, nil, "run", "s.yaml", "--nodes", "2", "--view=:0", "--paused", "--record", "raw", "--out", "out")
	cmd.Stdout, cmd.Stderr = &v.stdout, &v.stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	v.awaitAddress(func() bool { return strings.Contains(v.stderr.String(), "simnode: ") })
	if s := answerOf[view.State](v, "break"); s.Phase != view.Paused || s.Reached.Seconds != 0 {
		t.Errorf("at the start: %+v", s)
	}
	v.steerAround()
	v.says(Done, "ended at 10s", "continue")
	v.says(Done, want.digest, "watch")
	v.says(Done, "paused at 1s", "goto", "1s") // the nodes are gone
	if err := errors.Join(cmd.Process.Signal(os.Interrupt), cmd.Wait()); err != nil {
		t.Errorf("%v: %s", err, v.stderr.String())
	}
	equalRuns(t, "steered", ranIn(t, filepath.Join(dir, "out")), want)
}
