package sweep

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/summary"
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

func TestResultsNameTheBuildsOfEachPoint(t *testing.T) {
	out := t.TempDir()
	earlier := buildNamed("a")
	ran(t, diceSweep(t, "replications: 2, common: true, vary: {params.mean: [1]}"), Options{Out: out})
	attribute(t, out, "a")
	extended := diceSweep(t, "replications: 2, common: true, vary: {params.mean: [1, 2]}")
	for _, c := range []struct {
		resume          bool
		all, firstPoint []string
	}{
		{true, slices.Sorted(slices.Values([]string{earlier, version.Build()})), []string{earlier}},
		{false, []string{version.Build()}, []string{version.Build()}},
	} {
		ran(t, extended, Options{Out: out, Resume: c.resume})
		var s struct {
			Builds []string
			Points []struct{ Builds []string }
		}
		check(t, json.Unmarshal(content(t, out, summary.File), &s))
		if !slices.Equal(s.Builds, c.all) || !slices.Equal(s.Points[0].Builds, c.firstPoint) ||
			!slices.Equal(s.Points[1].Builds, []string{version.Build()}) {
			t.Errorf("with resume %t, the summary has %+v", c.resume, s)
		}
		for _, name := range []string{asrun.Scenario, summary.Page} {
			text := string(content(t, out, name))
			if !strings.Contains(text, version.Build()) || strings.Contains(text, earlier) != c.resume {
				t.Errorf("with resume %t, %s does not name the builds %v", c.resume, name, c.all)
			}
		}
	}
}
