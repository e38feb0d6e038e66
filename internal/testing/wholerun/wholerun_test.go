package wholerun_test

import (
	"flag"
	"testing"

	"github.com/simnode/simnode/internal/testing/wholerun"
	"github.com/simnode/simnode/models"
)

//simnode:norace the tests of node and chaos run the same code with less work
func TestSeveralWorkersHaveTheFilesOfOneRegion(t *testing.T) {
	if flag.NArg() > 0 {
		t.Skip("the arguments name another scenario")
	}
	wholerun.Measure(t, models.All(), "airspace-us --end 10min --nodes 2 --workers 3")
}

// TestOnVirtualNodes takes any scenario of a built-in model after -args.
//
// On 16 real processes, the median node needs within a quarter of the processor time that the
// virtual clock charges it. The busiest node needs up to 4% of a run in one region more than that,
// but 10% for examples/tumour and 18% for roads.
//
// With --nodes 2 --workers 16, these percentages of a node's processor time are serial. The real ones
// are from perf record -g with GOMAXPROCS=16, without the loop's tasks in a team. That of the real
// recorder is what its node spends more than the other on setup, recording and results.
//
//	                                   message loop            recorder
//	                                   virtual     real        virtual  real
//	waits of 20,000 platforms, 400 s   0.3 to 0.5  0.6 to 0.9  2.8      2.5
//	examples/flock of 400,000, 12 s    1.2 to 1.4  1.3 to 1.6  3.0      2.7
//	ten times the air traffic, 90 min  1.0 to 1.3  1.2 to 1.6  3.4      5.4
//
// For those three on one or two such nodes, plan and --scaling are within a third of the virtual
// clock. On 16 nodes, --scaling is no guide: it computes one process, whose workers share one lock.
//
// An hour of 400,000 road trips on a grid of 160 by 160 junctions gains 1.8 to 2.1 on 16 nodes. A
// lookahead holds 2 ms of work for all nodes together, and each node reads the whole network.
//
//simnode:norace the tests of node and chaos run the same code with less work
func TestOnVirtualNodes(t *testing.T) {
	wholerun.Measure(t, models.All(), "airspace-us --end 20min --nodes 4")
}
