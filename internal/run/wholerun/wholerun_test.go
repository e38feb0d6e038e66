package wholerun_test

import (
	"testing"

	"github.com/simnode/simnode/internal/run/wholerun"
	"github.com/simnode/simnode/models"
)

// TestOnVirtualNodes takes any scenario of a built-in model after -args.
//
// On 16 real processes, the median node needs within a quarter of the processor time that the
// virtual clock charges it. The busiest node needs up to 4% of a run in one region more than that,
// but 10% for examples/tumour and 18% for roads.
//
// An hour of 400,000 road trips on a grid of 160 by 160 junctions gains 1.8 to 2.1 on 16 nodes. A
// lookahead holds 2 ms of work for all nodes together, and each node reads the whole network.
//
//simnode:norace the tests of node and chaos run the same code with less work
func TestOnVirtualNodes(t *testing.T) {
	wholerun.Measure(t, models.All(), "airspace-us --end 20min --nodes 4")
}
