package sweep

import (
	"bytes"
	"encoding/json"
	"math"
	"math/rand/v2"
	"os/exec"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// peerPoint holds the runs of a point, and the estimates that the sweep makes of them.
type peerPoint struct {
	Seed    uint64    `json:"seed"`
	Values  []float64 `json:"values"`
	Weights []float64 `json:"weights"`
	Mean    Estimate  `json:"mean"`
	// Ratio estimates the sum of Values divided by that of Weights.
	Ratio Estimate `json:"ratio"`
}

func TestPeerSciPyAgreesOnTheIntervalsOfMeansAndRatios(t *testing.T) {
	python := tier.Peer(t, "python")
	s := shipped(t, "grid-rbts2", Spec{})
	draws := []func(*rand.Rand) float64{
		func(r *rand.Rand) float64 { return math.Floor(1.2 * r.Float64()) },
		func(r *rand.Rand) float64 { return 1 - max(0, r.NormFloat64()-1) },
	}
	for _, k := range knownOutputs() {
		draws = append(draws, k.draw)
	}
	var points []peerPoint
	first, end := tier.Seeds(1500)
	for seed := first; seed < end; seed++ {
		random := rand.New(rand.NewPCG(seed, 1))
		p := peerPoint{Seed: seed}
		sums := s.newTally()
		for i := range 3 + random.IntN(300) {
			x, weight := draws[seed%uint64(len(draws))](random), random.ExpFloat64()
			p.Values = append(p.Values, x)
			p.Weights = append(p.Weights, weight)
			sums.add(Row{Replication: i, Outputs: map[string]any{"saidi": x, "saifi": weight, "caidi": x / weight}})
		}
		if m := sums.statsOf("saidi"); !m.constant() {
			p.Mean = m.uncutEstimate(0.95)
			p.Ratio = sums.estimate("caidi")
			points = append(points, p)
		}
	}
	input, err := json.Marshal(points)
	check(t, err)
	cmd := exec.CommandContext(t.Context(), python, "testdata/peer_intervals.py")
	cmd.Stdin = bytes.NewReader(input)
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	check(t, err)
}
