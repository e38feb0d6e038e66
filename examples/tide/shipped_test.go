package main

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/shippedtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func TestTheScenariosGiveNoWarningThatCanBias(t *testing.T) {
	model := platforms.Model(tideService(), meterPart())
	shippedtest.Check(t, "tide.yaml", scenario.Options{Models: []sim.Model{model}})
}
