package control

import "testing"

func TestGhostsLimitOnlyTheDefaultNumberOfRegions(t *testing.T) {
	nodes := labelled("", "", "", "")
	for i := range nodes {
		nodes[i].Workers = 16
	}
	for want, job := range map[int]*Job{
		128: {},
		64:  {WithinGhosts: 64},
		32:  {WithinGhosts: 16},
		200: {WithinGhosts: 16, Spec: Spec{Regions: 200}},
	} {
		if got := job.regionsFor(nodes); got != want {
			t.Errorf("%d regions within ghosts, and %d asked for: got %d, want %d", job.WithinGhosts, job.Spec.Regions, got, want)
		}
	}
}
