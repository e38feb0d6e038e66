package main

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/shippedtest"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func TestTheScenariosGiveNoWarningThatCanBias(t *testing.T) {
	shippedtest.Check(t, "tumour.yaml", scenario.Options{Models: []sim.Model{model()}})
}
