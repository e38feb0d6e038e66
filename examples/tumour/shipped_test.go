package main

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/shippedtest"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func TestTheScenariosGiveNoWarnings(t *testing.T) {
	shippedtest.Check(t, "tumour.yaml", scenario.Options{Models: []sim.Model{model()}})
}
