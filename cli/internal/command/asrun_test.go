package command

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/summary"
)

const lifeWithAFile = "model: life\nend: 20 s\nrecord: {report: false}\nparams: {pattern: p.rle}\n"

func TestOutputDirectoryRepeatsItsRunAnywhere(t *testing.T) {
	t.Parallel()
	for _, more := range [][]string{nil, {"--nodes", "2"}} {
		dir := scenarioDir(t, lifeWithAFile)
		moved := filepath.Join(t.TempDir(), "moved")
		out := filepath.Join(dir, "o")
		pattern := read2(t, filepath.Join(dir, "p.rle"))
		args := []string{"run", filepath.Join(dir, "s.yaml"), "--out", out, "--end", "7s", "--set", "seed=5"}
		if r := program(t, append(args, more...)...); r.code != Done {
			t.Fatalf("exit %d: %s", r.code, r.stderr)
		}
		want := ranIn(t, out)
		if text := read2(t, filepath.Join(out, asrun.Scenario)); !strings.Contains(text, "end: 7s  # overridden") ||
			!strings.Contains(text, stored.Hash([]byte(pattern))) {
			t.Errorf("the scenario as it ran is\n%s", text)
		}
		if os.Rename(out, moved) != nil || os.RemoveAll(dir) != nil {
			t.Fatal("the directory cannot be moved")
		}
		startView(t, 0, "view", moved, "--listen", ":0").says(Done, "paused at 1s", "goto", "1s")
		succeeds(t, "run", moved, "--out", moved)
		equalRuns(t, "repeated", ranIn(t, moved), want)
	}
}

func TestRunKeepsTheUsersScenarios(t *testing.T) {
	t.Chdir(tempDirWith(t, map[string]string{"scenario.yaml": "model: probe\n"}))
	succeeds(t, "run", "scenario.yaml", "--out", ".")
	succeeds(t, "run", asrun.Scenario, "--out", ".", "--record", "off")
	succeeds(t, "run", asrun.Scenario, "--out", ".", "--set", "params.mode=slow", "--end", "1s")
	edited := strings.Replace(read2(t, asrun.Scenario), "mode: slow", "mode: fine", 1)
	if err := os.WriteFile(asrun.Scenario, []byte(edited), 0o666); err != nil {
		t.Fatal(err)
	}
	r := simnode(t.Context(), "run", asrun.Scenario, "--out", ".")
	if r.code != BadUsage || !strings.Contains(r.stderr, "rename or remove it") {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
	succeeds(t, "run", asrun.Scenario, "--out", "other")
	if read2(t, asrun.Scenario) != edited || read2(t, "scenario.yaml") != "model: probe\n" {
		t.Error("a file of the user has changed")
	}
}

// asEarlierRelease removes the scenario from an output directory, as if an earlier release had
// written it.
func asEarlierRelease(t *testing.T, out string) {
	t.Helper()
	remove(t, filepath.Join(out, asrun.Scenario))
	file := filepath.Join(out, summary.File)
	text := strings.Replace(read2(t, file), asrun.Scenario, "other.csv", 1)
	if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

func TestAsRunListsTheBuildsThatComputedTheRun(t *testing.T) {
	skipIfShort(t)
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\n"})
	at := func(name string) string { return filepath.Join(dir, name) }
	other := rebuild(t, dir)
	t.Parallel()
	first := strings.TrimSpace(succeeds(t, "version", "--build"))
	second := version.BuildOf([]byte(read2(t, other.path)))
	lists := func(out string, want ...string) {
		t.Helper()
		var got []string
		for _, line := range regexp.MustCompile(`(?m)^    - "(\w+)"$`).FindAllStringSubmatch(read2(t, at(out+"/"+asrun.Scenario)), -1) {
			got = append(got, line[1])
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s lists the builds %v, want %v", out, got, want)
		}
	}
	succeeds(t, "run", at("s.yaml"), "--out", at("plain"))
	lists("plain", first)

	until(t, hasCheckpoint(at("d")), "run", at("s.yaml"), "--data", at("d"), "--out", at("o"), "--pace", "0.01", "--checkpoint-every", "20ms")
	succeeds(t, "checkpoint", "export", at("d"), "latest", at("x.zip"))
	for _, nodes := range [][]string{nil, {"--nodes", "2"}} {
		data := fmt.Sprint("continued", len(nodes))
		succeeds(t, "checkpoint", "import", at("x.zip"), at(data))
		other.says(false, Done, "", append([]string{"resume", data, "--pace", "none"}, nodes...)...)
		lists(data+"/results", first, second)
	}
	succeeds(t, "run", at("continued0/results"), "--out", at("repeated"))
	lists("repeated", first)

	succeeds(t, "resume", at("d"), "--pace", "none")
	if got, want := read2(t, at("o/"+asrun.Scenario)), read2(t, at("plain/"+asrun.Scenario)); got != want {
		t.Errorf("after a resume by the same build:\n%swant\n%s", got, want)
	}
	other.says(false, Done, "only the results", "resume", "d")
	lists("o", first, second)
}
