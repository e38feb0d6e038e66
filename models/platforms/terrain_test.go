package platforms_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// ridge is 100 m high at x = 1 km, and 20 m at 0 and 2 km.
const ridge = "ncols 3\nnrows 1\nxllcenter 0\nyllcenter 0\ncellsize 1000\n20 100 20\n"

func TestARidgeHidesUntilTheLinePassesAboveIt(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1 s
services: {ground: {is: grid, file: ridge.asc}}
places: {low: [2 km, 0 m, 179 m], high: [2 km, 0 m, 181 m], slope: [250 m, 0 m]}
templates:
  post:
    rules:
      - on: start
        do: |
          observe(height, ground.height(slope))
          observe(sees_low, 1 if ground.clear(position, low) else 0)
          observe(sees_high, 1 if ground.clear(position, high) else 0)
platforms: [{template: post}]
`, "ridge.asc", ridge).Run()
	r.Expect("height.max", 40, 0)
	r.Expect("sees_low.max", 0, 0)
	r.Expect("sees_high.max", 1, 0)
}

func TestAGridMustFitTheScenario(t *testing.T) {
	scenario := func(space, at string) *platformtest.Case {
		return platformtest.New(t, platforms.Model(), "end: 1 s\n"+space+"\nservices: {ground: {is: grid, file: ridge.asc}}\n"+
			"templates: {post: {}}\nplatforms: [{template: post, at: "+at+"}]", "ridge.asc", ridge)
	}
	scenario("space: {kind: earth}", "{lat: 0 deg, lon: 0 deg}").Refused("ridge.asc: the grid begins at 0, 0 and has cells of 1000, which are not degrees")
	scenario("", "[9 km, 0 m]").Refused("is on the terrain ridge.asc")
	scenario("", "[2 km, 0 m]").Load()
}

func TestTheSystemOfAGridIsReadFromBesideIt(t *testing.T) {
	for unit, warned := range map[string]bool{"FEET": true, "METERS": false} {
		c := platformtest.New(t, platforms.Model(), "end: 1 s\nservices: {ground: {is: grid, file: ridge.asc}}\ntemplates: {post: {}}\nplatforms: [{template: post}]",
			"ridge.asc", ridge, "ridge.prj", "Projection STATEPLANE\nUnits "+unit)
		if got := strings.Join(c.Load().Warnings, "\n"); strings.Contains(got, "ridge.asc: the coordinates are in feet") != warned {
			t.Errorf("%s: %s", unit, got)
		}
	}
}

func TestTheSystemOfAGridCountsInTheHashOnlyWhereItMovesTheGrid(t *testing.T) {
	hash := func(prj string) [32]byte {
		return platformtest.New(t, platforms.Model(), "end: 1 s\nservices: {ground: {is: grid, file: ridge.asc}}\ntemplates: {post: {}}\nplatforms: [{template: post}]",
			"ridge.asc", ridge, "ridge.prj", prj).Load().Hash
	}
	if plain := hash(""); plain != hash("EPSG:32632") || plain == hash("EPSG:2222") {
		t.Error("the hash does not tell feet from metres, or tells metres from metres")
	}
}
