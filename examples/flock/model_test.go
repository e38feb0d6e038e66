package main

import (
	"testing"

	"github.com/simnode/simnode/simtest"
)

// The result must be the same in any number of regions, and after a resume.
func TestDeterminism(t *testing.T) {
	simtest.Same(t, model(), "small.yaml", 1, 4, 8)
}
