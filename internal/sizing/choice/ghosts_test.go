package choice

import (
	"math"
	"testing"
)

func TestRegionsStopWhereGhostsOutweighTheirOwnWork(t *testing.T) {
	for _, c := range []struct {
		name string
		// margin is a share of the side of the space.
		margin               float64
		nodes, workers, want int
	}{
		{"a flock", 0.002, 16, 16, 512},
		{"dense air traffic", 0.11, 16, 16, 128},
		{"the same on few cores", 0.11, 4, 8, 64},
		{"the same on uneven nodes", 0.11, 12, 16, 132},
		{"all see all", 1, 16, 16, 128},
		{"all see all on two nodes", 1, 2, 2, 8},
	} {
		limit := WithinGhosts(4096, func(regions int) float64 {
			along := min(1/math.Sqrt(float64(regions))+2*c.margin, 1)
			return along * along
		})
		workers := c.nodes * c.workers
		if got := LimitByGhosts(RegionsPerWorker*workers, limit, c.nodes, workers); got != c.want {
			t.Errorf("%s: %d regions, want %d", c.name, got, c.want)
		}
	}
}
