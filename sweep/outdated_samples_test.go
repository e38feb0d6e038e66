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

const rareRepairs = `model: platforms
end: 1 d
templates:
  site: {rules: [{rate: 0.5/d, do: "observe(repair, uniform(4 h, 6 h))"}]}
platforms: [{template: site}]
sweep: {replications: 12, outputs: [series.repair.mean, series.repair.min, series.repair.sum]}
`

// countOf13 is the number of corrections that the model platforms has in release 1.3.
const countOf13 = 32

// withFalseZeros makes the ledger in out that of release 1.3.
func withFalseZeros(t *testing.T, out string) {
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
			r.Rules = ruleset.Release13
			r.Corrections = countOf13
			for name, value := range r.Outputs {
				if value == nil && strings.HasPrefix(name, seriesPrefix) {
					r.Outputs[name] = 0.0
				}
			}
			line, err = encodeLine(r)
			check(t, err)
			now = append(now, line...)
		}
		check(t, os.WriteFile(file, now, 0o600))
	}
}

func TestTheMeanOfNoValuesIsMissingAlsoInAStoredSweep(t *testing.T) {
	var said string
	s := writtenSweep(t, rareRepairs)
	o := Options{Out: t.TempDir(), Notify: func(text string) { said += text }}
	result, _ := ran(t, s, o)
	mean := result.Points[0].Outputs["series.repair.mean"]
	least := result.Points[0].Outputs["series.repair.min"]
	if mean.Missing == 0 || mean.N == 0 || mean.Min < 4*3600 || least.Min < 4*3600 {
		t.Fatalf("repairs of 4 to 6 h have the means %+v and the minima %+v", mean, least)
	}
	want := pointsIn(t, o.Out)

	withFalseZeros(t, o.Out)
	if _, p := ran(t, s, o); p.Reused != mean.N || pointsIn(t, o.Out) != want {
		t.Errorf("%d runs had repairs, but after %+v and %q the points are:\n%s", mean.N, p, said, pointsIn(t, o.Out))
	}
	wantTexts(t, "the notice", said, "the mean, least and greatest of no values")
}

func TestOnlyAZeroThatCanComeFromASampleOutdatesARow(t *testing.T) {
	ofScenario := samples{series: []string{"wait"}}
	ofGoModel := samples{series: []string{"wait"}, isAnyResult: true}
	for _, c := range []struct {
		samples
		outputs map[string]any
		want    bool
	}{
		{ofScenario, map[string]any{"series.wait.max": 0.0}, true},
		{ofScenario, map[string]any{"series.wait.min": 0.0, "wait.count": 3.0}, false},
		{ofScenario, map[string]any{"series.wait.count": 0.0, "series.queue.min": 0.0, "lost": 0.0}, false},
		{ofGoModel, map[string]any{"wait_s": 0.0}, true},
		{ofGoModel, map[string]any{"wait_s": 2.0, "late": false, "rare": nil}, false},
	} {
		if got := c.mayHaveFalseZero(Row{Outputs: c.outputs}); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
