package control

import (
	"strconv"
	"testing"
	"time"
)

// grant looks only at the regions that are due. After each step, a look at all of them must find
// no urgent grant left.
func TestNoUrgentGrantIsOverlooked(t *testing.T) {
	for _, nodes := range []int{3, 100} {
		for _, spatial := range []bool{false, true} {
			g := newBenchCluster(t, nodes, 2, spatial)
			for step := range 2000 {
				// The pace changes three times, and holds the run back for some of the time.
				if pace, ok := map[int]float64{500: 1e-6, 1000: 1e-7, 1500: 0}[step]; ok {
					g.state = must(t, g.state, Command{Key: strconv.Itoa(step), SetPace: &SetPace{"job-1", pace}})
					g.take(g.c.Step(g.now, Applied{g.state}))
				}
				if len(g.queue) == 0 || step%50 == 0 {
					g.now += 10 * time.Millisecond
					g.c.conductors[0].run.dirty = true // a change of pace alone does not call for grants
					g.take(g.c.Step(g.now, Tick{}))
				} else {
					g.hear(g.runMember())
				}
				r := g.c.conductors[0].run
				if r.step != stepRunning {
					t.Fatalf("step %d: waiting for %s: %v", step, r.step, r.end)
				}
				for region := range g.n {
					if _, now := r.needsGrant(region); now {
						t.Fatalf("step %d: region %d is left without a grant:\n%s", step, region, r.solver.Describe())
					}
				}
			}
			if g.reports < 900 {
				t.Errorf("only %d reports of %d nodes", g.reports, nodes)
			}
		}
	}
}
