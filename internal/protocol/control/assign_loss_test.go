package control

import (
	"slices"
	"testing"
)

func TestSurvivorsGetEvenShares(t *testing.T) {
	for name, c := range map[string]struct {
		job         Job
		nodes, want int
	}{
		"one of eight is lost":     {Job{}, 7, 14},
		"the regions still divide": {Job{}, 4, 16},
		"the user has fixed them":  {Job{Spec: Spec{Regions: 16}}, 7, 16},
		"the map is balanced":      {Job{Balance: &Rebalance{Map: []byte{1}, Regions: 16}}, 7, 16},
		"there are more nodes":     {Job{}, 9, 18},
	} {
		c.job.Owner = make([]int, 16)
		if got := c.job.regionsAfterLoss(slices.Repeat([]Node{{Workers: 1}}, c.nodes)); got != c.want {
			t.Errorf("%s: %d regions, want %d", name, got, c.want)
		}
	}
}
