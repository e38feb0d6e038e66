package sweep

import "testing"

func TestPartsPerformOnlyMissingRunsAfterTheirSharesChange(t *testing.T) {
	const design = "vary: {params.mean: [1, 2, 3]}, replications: "
	out := t.TempDir()
	for _, step := range []struct {
		replications string
		parts, runs  int
	}{{"4", 3, 12}, {"5", 3, 3}, {"5", 2, 0}, {"6", 4, 3}} {
		runs := 0
		for i := range step.parts {
			var last Progress
			o := Options{Out: out, Part: Part{i, step.parts}, Workers: 1, Progress: func(p Progress) { last = p }}
			_, err := diceSweep(t, design+step.replications).Run(t.Context(), o)
			check(t, err)
			runs += last.Done - last.Reused
		}
		if runs != step.runs {
			t.Errorf("%+v: the parts have performed %d runs", step, runs)
		}
	}
	s := diceSweep(t, design+"6")
	ran(t, s, Options{Out: out, Part: Part{0, 1}, Merge: true, Workers: 1})
	whole := t.TempDir()
	ran(t, s, Options{Out: whole, Workers: 1})
	sameResults(t, "regrouped", out, whole)
}
