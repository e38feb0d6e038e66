package control

import "testing"

func TestManyRegionsAdvanceOnASparseLookahead(t *testing.T) {
	g := newBenchCluster(t, 100, 2, true)
	for range 3000 {
		if len(g.queue) == 0 {
			t.Fatalf("nobody can go on: %s", g.c.Status().Awaited)
		}
		g.hear(g.runMember())
	}
	if s := g.c.Status(); g.c.conductors[0].run.step != stepRunning || s.Floor < 3*benchGap {
		t.Errorf("at %v, waiting for %s", s.Floor, s.Awaited)
	}
}
