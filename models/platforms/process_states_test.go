package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func TestAWaitFindsTheFirstStateOfAMachine(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1 min
templates:
  guard:
    parts: {mode: {is: machine, states: [patrol, chase]}}
    rules: [{at: 10 s, do: mode.go(chase)}, {at: 30 s, do: mode.go(patrol)}]
    process: "while true: wait(mode.patrol); observe(patrols, now)"
platforms: [{template: guard}]
`).Run()
	r.Expect("patrols.count", 2, 0)
	r.Expect("patrols.min", 0, 0)
	r.Expect("patrols.max", 30, 0)
}

func TestAProcessThatAdjustsTheDrainOfAFullStoreTellsNoRule(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1 min
templates:
  plant:
    parts: {vat: {is: store, capacity: 10 kg, level: 0 kg, drain: -1 kg/s}}
    rules: [{on: vat.full, do: count(fillings)}]
    process: wait(vat.full); wait(5 s); vat.set_drain(-2 kg/s); wait(vat.full); observe(went_on, now)
platforms: [{template: plant}]
`).Run()
	r.Expect("fillings", 1, 0)
	r.Expect("went_on.mean", 15, 0)
}
