package sweep

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
)

// stopping loads a sweep of two points. The correction PromptStop can affect only the first.
func stopping(t *testing.T, section string) *Sweep {
	t.Helper()
	file := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(file, []byte(`model: platforms
end: 100 s
params: {gap: 0 s}
lookahead: params.gap
templates:
  judge: {rules: [{at: 3 s, do: stop()}]}
  clock: {rules: [{every: 1 s, do: "observe(x, uniform(0, 1))"}]}
platforms: [{template: judge}, {template: clock}]
sweep: {vary: {params.gap: [0 s, 1 ms]}, `+section+"}\n"), 0o600))
	s, err := Load(t.Context(), Spec{Name: file}, testModels())
	check(t, err)
	return s
}

// beforePromptStop makes the ledger in out that of a build just before release 1.2. The runs of the
// first point get a wrong mean, and its second run fails if fails is set.
func beforePromptStop(t *testing.T, out string, fails bool) {
	t.Helper()
	attribute(t, out, "a")
	files, err := filepath.Glob(filepath.Join(out, ledgerDir, "*.rows"))
	check(t, err)
	for _, file := range files {
		was, err := os.ReadFile(file)
		check(t, err)
		var now []byte
		for line := range bytes.Lines(was) {
			var r Row
			_, _, data, _ := decodeLine(line)
			check(t, json.Unmarshal(data, &r))
			r.Rules = ruleset.ExactSums
			r.Corrections = 26
			if r.Point == 0 {
				r.Outputs["x.mean"] = 99.0
			}
			if fails && r.Point == 0 && r.Replication == 1 {
				r = Row{Replication: 1, Key: r.Key, Build: r.Build, Error: "too late"}
			}
			line, err = encodeLine(r)
			check(t, err)
			now = append(now, line...)
		}
		check(t, os.WriteFile(file, now, 0o600))
	}
}

func pointsIn(t *testing.T, dir string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, pointsFile))
	check(t, err)
	return string(text)
}

func correctedPoints(t *testing.T, section string) string {
	out := t.TempDir()
	ran(t, stopping(t, section), Options{Out: out})
	return pointsIn(t, out)
}

func TestAffectedRunsAreComputedAgainOnceAndTheirResultsKept(t *testing.T) {
	const section = "replications: 3, on_error: skip"
	var said []string
	o := Options{Out: t.TempDir(), Notify: func(text string) { said = append(said, text) }}
	ran(t, stopping(t, "replications: 2, on_error: skip"), o)
	before := pointsIn(t, o.Out)
	beforePromptStop(t, o.Out, true)

	result, p := ran(t, stopping(t, section), o)
	if p.Reused != 2 || result.Failed != 0 || pointsIn(t, o.Out) != correctedPoints(t, section) {
		t.Errorf("after %+v, the points are:\n%s", p, pointsIn(t, o.Out))
	}
	if _, p = ran(t, stopping(t, section), o); p.Reused != 6 {
		t.Errorf("a further command has computed runs: %+v", p)
	}
	kept, _ := filepath.Glob(filepath.Join(o.Out, keptPrefix+"*"))
	if len(kept) != 1 || pointsIn(t, kept[0]) != before {
		t.Fatalf("the earlier results are not kept in %q", kept)
	}
	lacked := []string{"time after stop() with lookahead 0"}
	if len(said) != 1 || said[0] != computedAgain(lacked, kept[0]) {
		t.Errorf("said %q", said)
	}
}

func TestAMergeComputesTheAffectedRunsOfItsParts(t *testing.T) {
	const section = "replications: 4"
	parts := []string{t.TempDir(), t.TempDir()}
	for i, out := range parts {
		ran(t, stopping(t, section), Options{Out: out, Part: Part{i, 2}})
		beforePromptStop(t, out, false)
	}
	ran(t, stopping(t, section), Options{Out: parts[0], Part: Part{0, 2}})
	found, err := FindParts(t.Context(), parts, testModels())
	check(t, err)
	defer found.Close()
	out := t.TempDir()
	_, err = found.Merge(t.Context(), Options{Out: out, Workers: 1})
	check(t, err)
	if got := pointsIn(t, out); got != correctedPoints(t, section) {
		t.Errorf("the points are:\n%s", got)
	}
}

func TestAnExtendedDesignUsesOnlyUnaffectedRuns(t *testing.T) {
	o := Options{Out: t.TempDir()}
	s := stopping(t, "replications: 2")
	ran(t, s, o)
	beforePromptStop(t, o.Out, false)
	wider, err := Load(t.Context(), Spec{Name: s.Spec.Name, Vary: []string{"params.gap=0 s,1 ms,2 ms"}}, testModels())
	check(t, err)
	if _, p := ran(t, wider, o); p.Reused != 2 || strings.Contains(pointsIn(t, o.Out), ",99,") {
		t.Errorf("after %+v, the points are:\n%s", p, pointsIn(t, o.Out))
	}
}

func TestASweepKeepsItsSumsAndIsSparedRefusals(t *testing.T) {
	s := stopping(t, "replications: 2")
	for _, c := range []struct {
		row  Row
		want ruleset.Version
	}{
		{Row{}, ruleset.ExactSums - 1},
		{Row{Rules: ruleset.Spared, RoundedSums: true}, ruleset.ExactSums - 1},
		{Row{Rules: ruleset.Release12}, ruleset.Release13},
		{Row{Rules: ruleset.Release14}, ruleset.Release14},
		{Row{Rules: ruleset.Spared}, ruleset.Spared},
		{Row{Rules: ruleset.Latest}, ruleset.Latest},
	} {
		followed := s.Following(c.row)
		row := followed.Replicate(t.Context(), 0, 0, 1)
		if followed.rules() != c.want || row.hasRoundedSums() != c.row.hasRoundedSums() ||
			s.NewReview(t.Context()).IsOutdated(row) {
			t.Errorf("after %+v: got the version %d, and %+v", c.row, followed.rules(), row)
		}
	}
}
