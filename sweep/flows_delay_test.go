package sweep

import (
	"math"
	"os"
	"strings"
	"testing"

	"github.com/simnode/simnode/summary"
)

// The ring takes 10 s longer than the bridge. Half of the 60 trips from a to d meet the closure,
// and the 40 from d to c only meet a speed limit that both points have.
func TestComparisonGivesTheDelayOfAffectedTrips(t *testing.T) {
	for baseline, sign := range map[string]float64{"0": 1, "1": -1} {
		t.Chdir(t.TempDir())
		for name, text := range map[string]string{
			"ring.csv":  ring,
			"nodes.csv": ringNodes,
			"od.csv":    "from,to,trips\na,d,60\nd,c,40\n",
			"s.yaml": `model: platforms
params: {shut: false}
services:
  town: {is: roads, file: ring.csv, nodes: nodes.csv, matrix: od.csv, changes: [
    {link: b>c, closed: params.shut, from: 1840 s, for: 1 h}, {link: d>c, speed: 5 m/s}]}
sweep: {vary: {params.shut: [false, true]}, common: true, replications: 3, outputs: [town.distance],
  baseline: ` + baseline + "}\n",
		} {
			check(t, os.WriteFile(name, []byte(text), 0o600))
		}
		s, err := Load(t.Context(), Spec{Name: "s.yaml"}, testModels())
		check(t, err)
		out := t.TempDir()
		result, _ := ran(t, s, Options{Out: out, Workers: 1})
		d := result.Comparison.Flows[0].Delay
		if d.Trips != 100 || d.Affected != 30 || math.Abs(float64(d.PerAffected.Mean)-10*sign) > 1e-6 {
			t.Errorf("got %+v, want %v s for 30 of 100 trips", d, 10*sign)
		}
		page := string(content(t, out, summary.Page))
		wantInOrder(t, page, ">Alternative<", "Delay of trips", "<td>shut = ", "<td>100<td>", "<td>30<td>",
			"Traffic on town.roads with shut = ")
		wantInOrder(t, printed(t, result), "\nAlternative", "\nDelay", "\nOUTPUT")
		if marked := strings.Contains(page, ">closed</text>"); marked != (sign > 0) {
			t.Errorf("with baseline %s, whether the map has a closure is %v", baseline, marked)
		}
	}
}
