package main

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/wholerun"
	"github.com/simnode/simnode/sim"
)

// TestOnVirtualNodes takes any scenario of this model after -args.
//
// With the arguments below, 16 nodes gain 8.3 and 64 gain 10 if the handlers are timed on an EPYC,
// and 9.5 and 17 on a Xeon. The nodes wait for polls, and 64 gain a quarter more with LocalSends.
//
//	flock.yaml --set params.birds=400000 --set params.side=20km --set params.sight=56m --end 15s
//
//simnode:norace the tests of node and chaos run the same code with less work
func TestOnVirtualNodes(t *testing.T) {
	wholerun.Measure(t, []sim.Model{model()}, "small.yaml --nodes 4")
}
