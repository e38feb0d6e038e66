package command

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/summary"
)

const smallQueue = "model: queue\nend: 50 s\nparams: {arrival_rate: 0.8 1/s, service: 1 s, warmup: 0 s}\n"

// resultsTab makes the calls of the page's tab Results.
type resultsTab struct {
	*viewed
	c *api.Client
}

func openResultsTab(t *testing.T, idle time.Duration, args ...string) resultsTab {
	t.Helper()
	v := startView(t, idle, args...)
	c, err := api.NewClient(api.ClientOptions{Address: v.url})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return resultsTab{v, c}
}

func pausedTab(t *testing.T, args ...string) resultsTab {
	t.Helper()
	first := []string{"run", "--view=127.0.0.1:0", "--paused", "--out", t.TempDir()}
	return openResultsTab(t, time.Hour, append(first, args...)...)
}

// answers checks that the answer to a command, or its refusal, contains want.
func (p resultsTab) answers(want, job, action string, set ...string) {
	p.t.Helper()
	body, _ := json.Marshal(map[string]any{"action": action, "set": set})
	data, err := p.c.View(p.t.Context(), job, view.Call{Name: view.ControlCall, Body: body})
	if got := fmt.Sprint(string(data), err); !strings.Contains(got, want) {
		p.t.Fatalf("%s %s %q: %s; expected %s", action, job, set, got, want)
	}
}

func (p resultsTab) parameters(job string) *api.Parameters {
	p.t.Helper()
	a, err := api.ViewAnswer[api.Parameters](p.c.View(p.t.Context(), job, view.Call{Name: api.ParametersCall}))
	if err != nil {
		p.t.Fatal(err)
	}
	return a
}

func (p resultsTab) outcome(job string) (s summary.Summary) {
	p.t.Helper()
	eventually(p.t, func() bool {
		r, err := p.c.Results(p.t.Context(), job)
		return err == nil && json.Unmarshal(r.Summary, &s) == nil
	})
	return s
}

// equals checks a job against a command line, and against the one that it shows, read by a shell.
func (p resultsTab) equals(job string, args ...string) {
	p.t.Helper()
	commands := [][]string{args}
	if sh, err := exec.LookPath("sh"); err == nil {
		words, err := exec.Command(sh, "-c", `printf '%s\n' `+p.parameters(job).Command).Output()
		if err != nil {
			p.t.Fatal(err)
		}
		commands = append(commands, strings.Split(strings.TrimSpace(string(words)), "\n")[1:])
	}
	got := p.outcome(job)
	for _, command := range commands {
		var want summary.Summary
		r := simnode(p.t.Context(), append(command, "--out", p.t.TempDir(), "--set", "record.report=false", "-o", "json")...)
		if err := json.Unmarshal([]byte(r.stdout), &want); err != nil || r.code != Done {
			p.t.Fatalf("%q: %v, %+v", command, err, r)
		}
		if got.Digest != want.Digest || string(got.Results) != string(want.Results) {
			p.t.Errorf("%s has %s %s, but %q gives %s %s", job, got.Digest, got.Results, command, want.Digest, want.Results)
		}
	}
}

//simnode:race
func TestRunAgainEqualsTheCommandLine(t *testing.T) {
	t.Parallel()
	file := filepath.Join(scenarioDir(t, smallQueue), "s.yaml")
	out := t.TempDir()
	p := pausedTab(t, file, "--out", out, "--seed", "3", "--end", "40s", "--set", "params.servers=3", "--set", "title=it's {a,b} $x")
	p.answers("has not ended", "job-1", "again")
	p.says(Done, "ended", "continue")
	contents := func() map[string]string {
		files := map[string]string{}
		entries, _ := os.ReadDir(out)
		for _, e := range entries {
			data, _ := os.ReadFile(filepath.Join(out, e.Name()))
			files[e.Name()] = string(data)
		}
		return files
	}
	first, before := p.outcome("job-1"), contents()

	p.answers(`"job-2"`, "job-1", "again", "params.service=1.5 s", "params.servers=2", "seed=4")
	same := []string{"run", file, "--set", "params.service=1.5 s", "--set", "params.servers=2", "--seed", "4"}
	p.equals("job-2", append(same, "--end", "40s")...)
	p.answers(`"job-3"`, "job-2", "again", "end=1 min")
	p.equals("job-3", append(same, "--end", "60s")...)
	p.says(Done, "paused at 10s", "goto", "job-2", "10s")
	p.equals("job-1", "run", file, "--seed", "3", "--end", "40s", "--set", "params.servers=3")

	stored := openResultsTab(t, 0, "view", out, "--listen", "127.0.0.1:0")
	stored.answers(`"job-2"`, "job-1", "again", "params.service=1.5 s", "params.servers=2", "seed=4")
	stored.equals("job-2", append(same, "--end", "40s")...)
	if second := p.outcome("job-2"); second.Digest == first.Digest || len(second.Outputs) > 0 {
		t.Errorf("the second run: %+v", second)
	}
	if code := p.end(); code != Done || before[summary.File] == "" || !maps.Equal(before, contents()) {
		t.Errorf("exit %d, or the files of the first run have changed", code)
	}
}

func TestRunsAgainAreCheckedLimitedAndCancelled(t *testing.T) {
	t.Parallel()
	file := filepath.Join(scenarioDir(t, smallQueue), "s.yaml")
	p := pausedTab(t, file, "--record", "off")
	p.says(Done, "ended", "continue")
	for _, set := range []string{"params.service=3 kg", "params.servers=", "params.servers=[", "seed=-1"} {
		message, _, _ := strings.Cut(simnode(t.Context(), "validate", file, "--set", set).stderr, "\n")
		if !strings.Contains(message, "--set") {
			t.Fatalf("%s: %s", set, message)
		}
		p.answers(message, "job-1", "again", set)
	}
	for _, set := range []string{"", "seed", "inputs=" + file, "model=phold", "record.level=raw", "params={}", "params.none=1"} {
		p.answers("change anything else", "job-1", "again", set)
	}
	p.answers("cannot be discarded", "job-1", "discard")
	for n := 2; n < 9; n++ {
		p.answers(fmt.Sprintf(`"job-%d"`, n), "job-1", "again")
	}
	p.answers(`"job-9"`, "job-1", "again", "end=50000 d")
	p.answers("at most 8", "job-1", "again")
	p.answers(`{"job":"job-9"}`, "job-9", "discard")
	p.answers("no job", "job-9", "again")
	p.answers(`"job-10"`, "job-1", "again", "end=50000 d")
	if code := p.end(); code != Done {
		t.Errorf("exit %d", code)
	}
}

func TestRunAgainTakesNoFilesOrParticipants(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	p := pausedTab(t, "harbour", "--end", "5min", "--record", "off")
	p.says(Done, "ended", "continue")
	p.answers("refers to a file", "job-1", "again", "params.ais="+filepath.Join(t.TempDir(), "other.csv"))
	p.answers(`"job-2"`, "job-1", "again", "params.range=3 km")
	p.equals("job-2", "run", "harbour", "--end", "5min", "--set", "params.range=3 km")

	p = pausedTab(t, "harbour", "--record", "off", "--participant", "pilot")
	p.answers("live participants", "job-1", "again")
	if a := p.parameters("job-1"); a.Fixed == "" || a.Command != "" || len(a.Parameters) < 3 {
		t.Errorf("with a participant: %+v", a)
	}
}

func TestReplicationShowsItsParametersAndRunsAgain(t *testing.T) {
	t.Parallel()
	file := filepath.Join(scenarioDir(t, smallQueue), "s.yaml")
	design := []string{"sweep", file, "--vary", "params.traffic=1,0.5", "--replications", "2",
		"--set", "sweep.antithetic=true", "--view=127.0.0.1:0", "--only"}
	p := openResultsTab(t, 0, append(design, "1:0")...)
	same := []string{"run", file, "--set", "params.traffic=0.5", "--seed", p.parameters("job-1").Parameters[0].Value}
	p.equals("job-1", same...)
	p.answers(`"job-2"`, "job-1", "again", "params.servers=2")
	p.equals("job-2", append(same, "--set", "params.servers=2")...)

	p = openResultsTab(t, 0, append(design, "1:1")...)
	p.answers("antithetic", "job-1", "again")
	varied := func(p scenario.Parameter) bool { return p.Path == "params.traffic" && p.Value == "0.5" && p.Doc != "" }
	if a := p.parameters("job-1"); !slices.ContainsFunc(a.Parameters, varied) {
		t.Errorf("%+v", a)
	}
}

//simnode:race
func TestHiddenPagesKeepTheViewOpen(t *testing.T) {
	t.Parallel()
	p := openResultsTab(t, time.Millisecond, "run", filepath.Join(scenarioDir(t, smallQueue), "s.yaml"),
		"--view=127.0.0.1:0", "--paused", "--record", "off", "--out", t.TempDir())
	ctx, leave := context.WithCancel(t.Context())
	defer leave()
	ended := make(chan error, 4)
	for range cap(ended) {
		go func() {
			_, err := p.c.View(ctx, "job-1", view.Call{Name: "stay"})
			ended <- err
		}()
	}
	if err := <-ended; !strings.Contains(fmt.Sprint(err), "3 pages") {
		t.Fatalf("the fourth page: %v", err)
	}
	p.says(Done, "ended", "continue")
	eventually(t, func() bool { return strings.Contains(p.stderr.String(), "stays open") })
	p.answers(`"job-2"`, "job-1", "again")
	p.outcome("job-2")
	leave()
	if p.code() != Done {
		t.Errorf("exit %d", p.code())
	}
}
