package node_test

import (
	"fmt"
	"runtime"
	"testing"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/models/phold"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func pholdWithLookahead(t testing.TB, entities int64, lookahead, end sim.Duration) *sim.Program {
	p := &phold.Params{Entities: entities, Population: 1, Lookahead: lookahead, Mean: sim.Second,
		Remote: 0.5, Destinations: "uniform", Radius: 3}
	prog, err := sim.NewProgram(phold.Model(), p, sim.Space{}, 1, sim.Time(end))
	if err != nil {
		t.Fatal(err)
	}
	return prog
}

// BenchmarkTinyLookahead runs PHOLD with a lookahead of 1 µs. It compares one region with the same
// at 0.1 s, and two workers in the default layout with that one region.
func BenchmarkTinyLookahead(b *testing.B) {
	for _, n := range pholdSizes() {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			run := func(lookahead sim.Duration, o node.Options) (*node.Outcome, float64) {
				runtime.GC()
				out := mustRun(b, pholdWithLookahead(b, n, lookahead, pholdEnd(n)/2), o)
				return out, float64(out.Events) / out.Elapsed.Seconds()
			}
			var rates, alone, parallel, undone []float64
			for b.Loop() {
				_, usual := run(100*sim.Millisecond, node.Options{})
				_, one := run(sim.Microsecond, node.Options{})
				out, two := run(sim.Microsecond, node.Options{Regions: 4, Workers: 2, ChooseRegions: true, Sync: lbts.Auto})
				rates = append(rates, one)
				alone = append(alone, one/usual)
				parallel = append(parallel, two/one)
				undone = append(undone, float64(out.Speculation.Undone)/float64(out.Events))
			}
			b.ReportMetric(median(rates)/1e6, "one-region-Mev/s")
			b.ReportMetric(median(alone), "x-0.1s")
			b.ReportMetric(median(parallel), "x-one-region")
			b.ReportMetric(median(undone), "undone/event")
			b.ReportMetric(0, "ns/op")
		})
	}
}
