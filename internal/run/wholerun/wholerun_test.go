package wholerun_test

import (
	"testing"

	"github.com/simnode/simnode/internal/run/wholerun"
	"github.com/simnode/simnode/models"
)

// TestOnVirtualNodes takes any scenario of a built-in model after -args.
//
//simnode:norace the tests of node and chaos run the same code with less work
func TestOnVirtualNodes(t *testing.T) {
	wholerun.Measure(t, models.All(), "airspace-us --end 20min --nodes 4")
}
