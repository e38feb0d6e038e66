package main

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/shippedtest"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func TestTheScenariosGiveNoWarningThatCanBias(t *testing.T) {
	for _, file := range []string{"flock.yaml", "small.yaml"} {
		shippedtest.Check(t, file, scenario.Options{Models: []sim.Model{model()}})
	}
}
