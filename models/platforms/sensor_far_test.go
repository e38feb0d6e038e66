package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

func TestASensorThatReachesHighOrbitsAgreesWithScansAndDoesNotPoll(t *testing.T) {
	tier.Full(t)
	site := func(settings string) *platformtest.Case {
		return platformtest.New(t, platforms.Model(), `
end: 4 h
space: {kind: earth}
ranges: slant
templates:
  satellite: {parts: {orbit: {is: orbiter, tolerance: 5 km}}}
  site:
    parts: {dish: {is: sensor, range: 30000 km, min_elevation: 10 deg`+settings+`}}
    rules: [{on: [dish.found, dish.lost], do: "observe(crossed, now / (1 s))"}]
platforms:
  - template: satellite
    walker: {altitude: 20200 km, inclination: 55 deg, satellites: 4, planes: 2}
  - {template: site, at: {lat: 45 deg, lon: 10 deg}}
`)
	}
	exact := site("").Run()
	scanned := site(", every: 5 s").Run()
	exact.Expect("crossed.count", scanned.Number("crossed.count"), 0)
	exact.Expect("crossed.mean", scanned.Number("crossed.mean"), 5)
	if exact.Number("crossed.max") < 60 {
		t.Error("no satellite rises or sets")
	}
	out, err := node.Run(t.Context(), site("").Load().Program, node.Options{Regions: 1})
	if err != nil {
		t.Fatal(err)
	}
	if out.Events > 2000 {
		t.Errorf("got %d events, want at most 2000", out.Events)
	}
}
