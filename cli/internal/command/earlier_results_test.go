package command

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/formats/written"
)

// resultsIn returns the files of an output directory that are results of its own.
func resultsIn(t testing.TB, out string) map[string]string {
	t.Helper()
	files := contentsOf(t, out)
	maps.DeleteFunc(files, func(name, _ string) bool { return strings.HasPrefix(name, ".") || strings.Contains(name, "/") })
	return files
}

// withEarlierResults returns a directory with a scenario and its results in o, and a check that
// those are still there.
func withEarlierResults(t *testing.T) (dir string, unchanged func(after string)) {
	t.Parallel()
	dir = tempDirWith(t, map[string]string{"s.yaml": "model: probe\n"})
	succeedsIn(t, dir, "run s.yaml --out o --record raw")
	earlier := resultsIn(t, filepath.Join(dir, "o"))
	return dir, func(after string) {
		t.Helper()
		if now := resultsIn(t, filepath.Join(dir, "o")); !maps.Equal(now, earlier) {
			t.Fatalf("after %s, the earlier results are %q", after, slices.Sorted(maps.Keys(now)))
		}
	}
}

//simnode:norace the commands are processes
func TestEarlierResultsStayUntilNewOnesAreComplete(t *testing.T) {
	dir, unchanged := withEarlierResults(t)
	for line, want := range map[string]int{
		"run s.yaml --record off":                                     Done,
		"run s.yaml --record off --nodes 1":                           Done,
		"run s.yaml --set params.mode=panic":                          Failed,
		"run s.yaml --set params.mode=results-error":                  Failed,
		"run s.yaml --set params.mode=panic --nodes 1":                Failed,
		"sweep s.yaml --replications 2 --vary params.mode=fine,panic": Failed,
		"sweep s.yaml --replications 2 --part 0/2":                    Done,
	} {
		if code, said := commandIn(t, dir, line+" --out o"); code != want {
			t.Errorf("%s: exit %d: %s", line, code, said)
		}
		unchanged(line)
	}
	aside := filepath.Join(dir, "o", written.Aside)
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGINT} {
		if err := os.RemoveAll(aside); err != nil {
			t.Fatal(err)
		}
		cmd, out, _ := process(t, dir, nil, "run", "s.yaml", "--end", "10000 d", "--out", "o")
		start(t, cmd, filepath.Join(aside, "rows.csv.partial"))
		_ = cmd.Process.Signal(signal)
		_ = cmd.Wait()
		unchanged(signal.String())
		if signal == syscall.SIGINT && !strings.Contains(out.String(), filepath.Join("o", written.Aside)) {
			t.Errorf("the summary does not name the place of its files: %s", out)
		}
	}
	succeedsIn(t, dir, "run s.yaml --out o --record summary")
	want := []string{"as-run.yaml", "dot.svg", "ledger", "report.html", "summary.json"}
	got := slices.DeleteFunc(names(t, filepath.Join(dir, "o")), func(name string) bool { return name == "attempts" })
	if !slices.Equal(got, want) {
		t.Errorf("the directory holds %q, not %q", got, want)
	}
}

//simnode:norace the commands are processes
func TestRunIsResumedBesideEarlierResults(t *testing.T) {
	dir, unchanged := withEarlierResults(t)
	out := filepath.Join(dir, "o")
	line := "run s.yaml --seed 2 --end 1h --out o --data d --checkpoint-every-sim 5s"
	cmd, _, _ := process(t, dir, nil, strings.Fields(line+" --pace 50")...)
	start(t, cmd, filepath.Join(out, written.Aside, "rows.csv.partial"))
	killAll(t, cmd)
	_ = cmd.Wait()
	unchanged("a kill")
	succeedsIn(t, dir, "checkpoint verify d")
	sameAs := func(end string) {
		t.Helper()
		succeedsIn(t, dir, "run s.yaml --seed 2 --out whole --end "+end)
		whole := filepath.Join(dir, "whole")
		if got, want := names(t, out), names(t, whole); !slices.Equal(got, want) {
			t.Errorf("the directory holds %q, not %q", got, want)
		}
		if read2(t, filepath.Join(out, "rows.csv")) != read2(t, filepath.Join(whole, "rows.csv")) {
			t.Errorf("at %s, the rows differ from those of an undisturbed run", end)
		}
	}
	succeedsIn(t, dir, "resume d --pace none")
	sameAs("1h")
	succeedsIn(t, dir, "resume d --end 2h --nodes 1")
	sameAs("2h")
}

//simnode:norace the commands are processes
func TestConflictAtTheEndLosesNoFile(t *testing.T) {
	dir, unchanged := withEarlierResults(t)
	// A picture's name is known only at the end.
	putFile(t, dir, "first/dot.svg", "mine")
	code, said := commandIn(t, dir, "run s.yaml --out first")
	files := contentsOf(t, filepath.Join(dir, "first"))
	if code != BadUsage || files["dot.svg"] != "mine" || files["new-results/dot.svg"] == "" || files["summary.json"] == "" {
		t.Errorf("exit %d with %q: %s", code, slices.Sorted(maps.Keys(files)), said)
	}

	// The summary of a sweep does not announce the picture.
	succeedsIn(t, dir, "sweep s.yaml --replications 2 --out second")
	putFile(t, dir, "second/dot.svg", "mine")
	const line = "run s.yaml --out second --data d --resume"
	code, said = commandIn(t, dir, line)
	files = contentsOf(t, filepath.Join(dir, "second"))
	if code != BadUsage || files["dot.svg"] != "mine" || files["points.csv"] == "" || files["new-results/rows.csv"] == "" {
		t.Errorf("exit %d with %q: %s", code, slices.Sorted(maps.Keys(files)), said)
	}
	if err := os.Remove(filepath.Join(dir, "second", "dot.svg")); err != nil {
		t.Fatal(err)
	}
	succeedsIn(t, dir, line)
	files = contentsOf(t, filepath.Join(dir, "second"))
	if files["points.csv"] != "" || files["rows.csv"] == "" || files["new-results/rows.csv"] != "" {
		t.Errorf("the same command has left %q", slices.Sorted(maps.Keys(files)))
	}
	unchanged("runs elsewhere")
}
