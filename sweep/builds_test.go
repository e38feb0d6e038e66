package sweep

import (
	"testing"

	"github.com/simnode/simnode/usage"
)

func TestRepetitionDecidesWhetherABuildMayAddRows(t *testing.T) {
	row := func() Row { return Row{Digest: "1", Arithmetic: "amd64", Outputs: map[string]any{"x": 1.0}} }
	for name, c := range map[string]struct {
		change            func(*Row)
		accepted, refused bool
	}{
		"rebuilt":    {change: func(r *Row) { r.Build = "other" }, accepted: true},
		"corrected":  {change: func(r *Row) { r.Digest, r.Corrections = "2", 1 }, accepted: true},
		"digest":     {change: func(r *Row) { r.Digest = "2" }, refused: true},
		"output":     {change: func(r *Row) { r.Outputs["x"] = 2.0 }, refused: true},
		"arithmetic": {change: func(r *Row) { r.Arithmetic = "arm64" }, refused: true},
		"failure":    {change: func(r *Row) { *r = Row{}.failedWith("panic") }, refused: true},
		"timeout":    {change: func(r *Row) { *r = Row{}.timedOut(1) }},
	} {
		now := row()
		c.change(&now)
		if err := new(Sweep).CheckRepetition(row(), now); (err == nil) != c.accepted || usage.Is(err) != c.refused {
			t.Errorf("%s: got error %v, want accepted: %t, usage error: %t",
				name, err, c.accepted, c.refused)
		}
	}
}

func TestCombinedRowKeepsAllItsBuilds(t *testing.T) {
	row := Row{Build: "a"}.combine(Row{Build: "b"}).combine(Row{Build: "b"})
	if builds := row.addBuilds(nil); len(builds) != 2 {
		t.Errorf("got builds %v, want 2", builds)
	}
}
