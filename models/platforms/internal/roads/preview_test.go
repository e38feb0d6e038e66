package roads

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestWeightsFollowTheWorkOfAllTrips(t *testing.T) {
	for seed := range uint64(10) {
		r := rand.New(rand.NewPCG(seed, 9))
		net := randomNetwork(r)
		n := int32(len(net.Junctions))
		d := &Demand{Scale: 1}
		for range 20_000 {
			d.Add([]int32{r.Int32N(1 + r.Int32N(n))}, []int32{r.Int32N(n)}, 1, 0)
		}
		o := Options{Name: "t", Network: net, Spacing: 7.5, Interval: sim.Hour, Iterations: 1, Period: sim.Hour}
		traffic := New(o, d.Trips, nil)
		model := sim.Define(sim.Model{Name: "t"}, func(b *sim.Builder, _ *struct{}) error {
			b.SetLimits(sim.Limits{Lookahead: Reaction})
			traffic.Add(b, Reaction)
			return nil
		})
		p, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, sim.Time(sim.Hour))
		if err != nil {
			t.Fatal(err)
		}
		work := make([]float64, n)
		for i, trip := range traffic.trips {
			work[trip.From] += searchWork
			if j, hasRoute := traffic.plans.firstJourney(int32(i)); hasRoute {
				for _, link := range traffic.router.unpack(nil, j) {
					work[net.Links[link].To]++
				}
			}
		}
		mean := 0.0
		for j := range work {
			work[j] += idleWork
			mean += work[j] / float64(n)
		}
		for j := range n {
			got := float64(p.EntityWeight[traffic.entityOf(j)-1])
			if want := work[j] / mean; math.Abs(got-want) > 0.03 {
				t.Errorf("seed %d: junction %d has the weight %.3f, want %.3f", seed, j, got, want)
			}
		}
	}
}
