package main

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/wholerun"
	"github.com/simnode/simnode/sim"
)

// TestOnVirtualNodes takes any scenario of this model after -args.
//
//simnode:norace the tests of node and chaos run the same code with less work
func TestOnVirtualNodes(t *testing.T) {
	wholerun.Measure(t, []sim.Model{model()}, "tumour.yaml --end 2d --set record.agents=none --nodes 2")
}
