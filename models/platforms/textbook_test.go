package platforms_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// TestTextbookModelsMeetTheirValues runs standard models that are written as processes. The values of
// call-centre are from SSJ's tutorial, and the queues of job-shop and time-shared from Rossetti's JSL.
// The others are from the same models in SimPy.
func TestTextbookModelsMeetTheirValues(t *testing.T) {
	type value struct {
		result          string
		want, tolerance float64
	}
	for _, m := range []struct {
		name   string
		runs   int
		values []value
	}{
		{"call-centre", 200, []value{{"wait", 4.713, 0.45}, {"quick", 0.925, 0.009}, {"lost", 0.020, 0.002}}},
		{"canal-lock", 60, []value{{"stay", 44.55, 0.7}}},
		{"inventory", 1000, []value{{"cost", 124.9, 0.6}}},
		{"job-shop", 30, []value{{"queue1", 13.68, 2.5}, {"wait3", 0.187, 0.015}, {"wait5", 0.96, 0.1}}},
		{"jockeying", 600, []value{{"delay", 5.35, 0.6}, {"moves", 156.4, 4}}},
		{"petrol-station", 100, []value{{"visit", 40.85, 1.1}, {"trucks", 99.8, 0.9}}},
		{"reneging-ties", 1, []value{{"wait", 5.7396, 0.0001}, {"who", 68 + 77 + 86 + 95, 0}, {"last_end", 113.5, 0}}},
		{"tankers", 400, []value{{"stay2", 44.5, 1.3}, {"stay4", 41.1, 1.2}}},
		{"time-shared", 400, []value{{"queue", 50.5, 0.4}, {"response", 45.45, 0.8}, {"jobs", 1000, 0}}},
	} {
		t.Run(m.name, func(t *testing.T) {
			// The tolerances hold for m.runs, and grow with fewer.
			runs := max(m.runs/tier.Sizes(30, 10, 1), 1)
			widening := math.Sqrt(float64(m.runs) / float64(runs))
			sums := make([]float64, len(m.values))
			for seed := range runs {
				r := platformtest.Open(t, platforms.Model(), "testdata/textbook/"+m.name+".yaml", fmt.Sprint("seed=", seed)).Run()
				for i, v := range m.values {
					sums[i] += r.Number(v.result)
				}
			}
			for i, v := range m.values {
				if mean := sums[i] / float64(runs); !(math.Abs(mean-v.want) <= v.tolerance*widening) {
					t.Errorf("%s is %.5g in %d runs, not %.5g ± %.2g", v.result, mean, runs, v.want, v.tolerance*widening)
				}
			}
		})
	}
}
