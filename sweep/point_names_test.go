package sweep

import (
	"testing"

	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

func TestRenamingAPointOrSayingWhatIsBetterComputesNothing(t *testing.T) {
	const text = "model: dice\nend: 1 s\nsweep: {table: data.csv, replications: 3, outputs: [x]}"
	o := Options{Out: t.TempDir(), Workers: 1}
	ran(t, designed(t, text, "mean\n1\n2\n"), o)
	ran(t, designed(t, text, "name,mean\nFirst,1\nSecond,2\n", "sweep.baseline=Second"), o)
	renamed := designed(t, text, "name,mean\n=1+1,1\n<b>Two,2\n",
		"sweep.baseline=<b>Two", "titles.x.better=lower")
	result, last := ran(t, renamed, o)
	if last.Reused != 6 || last.Done != 6 {
		t.Errorf("runs were computed again: %+v", last)
	}
	if p := result.Points[1]; p.Name != "<b>Two" || p.Label() != p.Name {
		t.Errorf("the second point is %q, with the label %q", p.Name, p.Label())
	}
	if got := titles.Find(result.Titles, "x").Better; got != sim.LowerIsBetter {
		t.Errorf("better is %q", got)
	}
	for _, name := range []string{pointsFile, tidyFile, "compare.csv"} {
		mentions(t, resultText(t, o.Out, name), ",point_name,", ",'=1+1,", ",<b>Two,")
	}
	mentions(t, resultText(t, o.Out, summary.File), `"name": "=1+1"`)
	mentions(t, resultText(t, o.Out, summary.Page), "&lt;b&gt;Two")
}
