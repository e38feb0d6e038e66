package server

import (
	"os"
	"testing"

	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sweep"
)

//simnode:race
func TestASweepStartsAgainIfWorkersCarryValuesOver(t *testing.T) {
	nodes := testCluster(t, 2, withTurnstile)
	small := []string{"sweep.until=null", "sweep.fewest=null", "sweep.round=null", "sweep.replications=6"}
	g := submitGated(t, nodes[0], append(small, "params.leaks=true")...)
	g.check(os.RemoveAll(g.tickets))
	c := client(t, nodes[0])
	waitForEnd(t, c, g.job.ID)
	got, err := session.Attach(c, g.job.ID).SweepResults(g.ctx, t.TempDir())
	g.check(err)
	spec := g.sweep.Spec
	spec.Set = small
	sound, err := sweep.Open(spec, nodes[0].config.Models)
	g.check(err)
	want, err := sound.Run(g.ctx, sweep.Options{Out: t.TempDir(), Workers: 1})
	g.check(err)
	for i, p := range want.Points {
		if x := got.Points[i].Outputs["x"]; x.Mean != p.Outputs["x"].Mean || got.Runs != want.Runs {
			t.Errorf("point %d has the mean %v, want %v", i, x.Mean, p.Outputs["x"].Mean)
		}
	}
}
