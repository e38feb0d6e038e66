package sweep

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// labelledSweep returns a sweep whose runs have five outputs for each of their labels.
func labelledSweep(t *testing.T, vary string) *Sweep {
	t.Helper()
	text := `
model: platforms
end: 1 s
params: {first: 0, labels: 30}
templates:
  clerk:
    rules: [{on: start, do: "for i in range(params.labels): observe(sizes, i, label=params.first + i)"}]
platforms: [{template: clerk}]
results: {largest: sizes.max}
sweep: {replications: 2, vary: ` + vary + "}\n"
	file := filepath.Join(t.TempDir(), "labels.yaml")
	check(t, os.WriteFile(file, []byte(text), 0o600))
	s, err := Load(t.Context(), Spec{Name: file}, testModels())
	check(t, err)
	return s
}

func TestTooManyOutputsLeaveTheScenariosOwnResults(t *testing.T) {
	for _, vary := range []string{
		"{params.labels: [50, 60]}",
		"{params.labels: [2, 60]}",
		"{params.labels: [60, 2]}",
		"{params.first: [0, 100]}", // only both points together have too many
	} {
		s, out := labelledSweep(t, vary), t.TempDir()
		for _, rows := range []string{"new", "stored"} {
			got, _ := ran(t, s, Options{Out: out, Workers: 1})
			if !slices.Equal(got.Outputs, []string{"largest"}) {
				t.Fatalf("%s, %s rows: got the outputs %q", vary, rows, got.Outputs)
			}
			for _, p := range got.Points {
				if o := p.Outputs["largest"]; o.N != 2 {
					t.Errorf("%s, %s rows: point %d has %d values", vary, rows, p.Point, o.N)
				}
			}
		}
	}
}

func TestFewOutputsAreAllKeptBesideTheScenariosOwnResults(t *testing.T) {
	got, _ := ran(t, labelledSweep(t, "{params.labels: [2, 30]}"), Options{Out: t.TempDir(), Workers: 1})
	if !slices.Contains(got.Outputs, "sizes.of.29.mean") {
		t.Errorf("got the outputs %q", got.Outputs)
	}
}
