package sweep

import (
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestALabelThatARunLacksIsStillAnOutput(t *testing.T) {
	sweep := func(more string) *Summary {
		file := filepath.Join(t.TempDir(), "s.yaml")
		check(t, os.WriteFile(file, []byte(`
model: platforms
end: 1 s
params: {heads: 0.5}
templates:
  coin:
    vars: {face: tail}
    rules:
      - on: start
        do: |
          face = "a.head" if chance(params.heads) else face
          count(throws, label=face)
          observe(height, 2 m, label=face)
platforms: [{template: coin}]
sweep: {replications: 12, vary: {params.heads: [0, 0.5]}`+more+"}\n"), 0o600))
		s, err := Load(t.Context(), Spec{Name: file}, testModels())
		check(t, err)
		result, _ := ran(t, s, Options{Workers: 1})
		return result
	}
	all := sweep("")
	if slices.ContainsFunc(all.Outputs, func(name string) bool { return strings.Contains(name, "any") }) {
		t.Errorf("the outputs are %q, want none with \"any\"", all.Outputs)
	}
	for i, p := range all.Points {
		heads := p.Outputs["throws.of.a.head"]
		tails := p.Outputs["height.of.tail.count"]
		height := p.Outputs["height.of.a.head.mean"]
		if heads.N != 12 || tails.N != 12 || math.Abs(float64(heads.Mean+tails.Mean)-1) > 1e-12 || (heads.Mean > 0) != (i == 1) ||
			height.N != int(math.Round(12*float64(heads.Mean))) {
			t.Errorf("point %d has heads %v, tails %v and heights %v; "+
				"want 12 throws, heads only at point 1, and a height for each head",
				i, heads.Estimate, tails.Estimate, height.Estimate)
		}
	}
	if got := all.declaredNames().withUnit("height.of.a.head.mean") + all.declaredNames().withUnit("height.of.tail.count"); got != "Height, a, head, mean (m)Height, tail, count" {
		t.Errorf("the names with units are %q, want (m) on the mean and no unit on the count", got)
	}
	if edge := sweep(", outputs: [throws.of.edge]").Points[1].Outputs["throws.of.edge"]; edge.N != 12 || edge.Mean != 0 {
		t.Errorf("a label that never occurs has %v, want 12 values of 0", edge.Estimate)
	}
}

func TestOwnResultsComeFirstAndAreMissed(t *testing.T) {
	file := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(file, []byte(`
model: platforms
end: 1 s
params: {n: 1}
templates: {coin: {rules: [{on: start, if: params.n > 0, do: "observe(height, 2 m)"}]}}
platforms: [{template: coin}]
results: {top: height.max, number: height.count}
sweep: {replications: 2, vary: {params.n: [0, 1]}}`), 0o600))
	s, err := Load(t.Context(), Spec{Name: file}, testModels())
	check(t, err)
	result, _ := ran(t, s, Options{Workers: 1})
	if !slices.Equal(result.Shown[:3], []string{"top", "number", "height.count"}) || !slices.IsSorted(result.Outputs) ||
		len(result.Warnings) != 1 || !strings.HasPrefix(result.Warnings[0], "top is NaN or missing in 2 of 4") {
		t.Errorf("the outputs are %q, and the warnings %q; "+
			"want sorted outputs, top shown first, and 1 warning about top",
			result.Outputs, result.Warnings)
	}
}
