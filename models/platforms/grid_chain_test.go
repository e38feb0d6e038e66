package platforms_test

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/grid"
	"github.com/simnode/simnode/models/platforms"
)

func TestGridChainGivesTheResultsOfTheGoModel(t *testing.T) {
	delays := []string{"params.breaker_delay=45 ms", "params.islanding_delay=333 ms", "params.shedding_delay=71 ms",
		"params.latency=25 ms", "params.heartbeat=700 ms", "params.missed=2"}
	lines := []string{"north-city", "dam-north", "city-harbour", "harbour-works", "works-city"}
	if tier.IsReduced() {
		lines = lines[:1]
	}
	for _, line := range lines {
		faults := filepath.Join(t.TempDir(), "faults.csv")
		if err := os.WriteFile(faults, []byte("at,kind,name\n5000 ms,line,"+line+"\n5500 ms,agent,harbour\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		for _, set := range [][]string{nil, delays} {
			inGo := platformtest.Open(t, grid.Model(), "../../scenarios/grid-fault.yaml", append(slices.Clone(set), "params.faults="+faults)...).Run()
			chain := platformtest.Open(t, platforms.Model(), "../../scenarios/grid-chain.yaml",
				append(slices.Clone(set), "params.faulty_line="+strings.ReplaceAll(line, "-", "_"))...).Run(3)
			for _, name := range []string{"line_fault_ms", "breaker_opened_ms", "islanded_ms", "load_shed_ms", "agent_lost_ms", "max_unserved_mw"} {
				got, want := numberOrMinusOne(t, chain.Results[name]), numberOrMinusOne(t, inGo.Results[name])
				if math.Abs(got-want) > 1e-9 {
					t.Errorf("%s, %q: %s is %v, and %v in Go", line, set, name, got, want)
				}
			}
		}
	}
	shipped := platformtest.Open(t, platforms.Model(), "../../scenarios/grid-chain.yaml").Run()
	for name, want := range map[string]float64{"line_fault_ms": 5000, "breaker_opened_ms": 5080, "islanded_ms": 5200, "load_shed_ms": 5230,
		"agent_lost_ms": 8010, "max_unserved_mw": 150} {
		shipped.Expect(name, want, 0)
	}
}

// numberOrMinusOne returns a result as JSON has it, with -1 for null.
func numberOrMinusOne(t *testing.T, result any) float64 {
	x := -1.0
	text, err := json.Marshal(result)
	if err == nil {
		err = json.Unmarshal(text, &x)
	}
	if err != nil {
		t.Fatal(err)
	}
	return x
}
