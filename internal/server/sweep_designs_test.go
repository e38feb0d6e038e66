package server

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sweep"
)

// The next coordinator continues the fit, and tells the other node where its points are.
func TestSweepFitLosesItsCoordinator(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	nodes := testCluster(t, 3, withTurnstile)
	allVote(t, nodes...)
	const common = "sweep={on_error: skip, replications: 60, vary: {params.mean: {from: 1, to: 2}}, "
	submitGated(t, nodes[0], common+"design: saltelli, points: 2}").finish(nodes[0])
	g := submitGated(t, nodes[0], common+"fit: {maximize: x, survey: 2, rounds: 4}}")
	g.advance(nodes[0])
	i := g.driver(nodes, func(sweep.Progress) bool { return true })
	g.check(nodes[i].Close())
	nodes = slices.Delete(nodes, i, i+1)
	g.driver(nodes, reusing)
	g.finish(nodes[0])
}
