package platforms_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func TestAHeightBeyondARangeNeedsTheKeyRanges(t *testing.T) {
	const (
		eye, radio = "parts: {eye: {is: sensor, range: 5 km}}", "parts: {vhf: {is: radio, range: 5 km}}"
		sends      = radio + ", rules: [{at: 1 s, do: vhf.send(ping())}]"
		hears      = radio + ", rules: [{on: vhf.ping, do: pass}]"
		mover      = "parts: {move: {is: mover, speed: 1 km/s}}"
		low, high  = "at: ground", "at: orbit"
		seen       = "the height between post.eye and craft can be 500000 m, which is more than the range of 5000 m"
	)
	for _, c := range []struct{ post, craft, start, want string }{
		{eye, "", high, seen},
		{eye, "", `at: "point(uniform(0 deg, 1 deg), 0 deg, 500 km)"`, seen},
		{eye, "", "table: track.csv", seen},
		{eye, "", "tracks: track.csv, max_speed: 9 km/s", seen},
		{eye, "parts: {move: {is: mover, speed: 1 km/s, altitude: 500 km}}", low, seen},
		{eye, "parts: {move: {is: mover, speed: 1 km/s, route: up}}", low, seen},
		{eye, mover + ", rules: [{on: start, do: move.follow(up)}]", low, seen},
		{eye, mover + ", rules: [{on: start, do: move.go(orbit)}]", low, seen},
		{eye, mover + `, rules: [{on: start, do: "move.set_altitude(uniform(0 m, 500 km))"}]`, low, seen},
		{eye + `, rules: [{at: 1 s, do: "spawn(craft, at=point(uniform(0 deg, 1 deg), 0 deg, 500 km))"}]`, "", "count: 0", seen},
		{"parts: {eye: {is: sensor, range: 5 km, sees: probe}}", "rules: [{at: 1 s, do: spawn(probe)}]", high, "post.eye and probe can be 500000 m"},
		{"parts: {eye: {is: sensor, law: definite-range, sweep_width: 10 km}}", "", high, seen},
		{"", eye, high, "the height between craft.eye and post"},
		{sends, hears, high, "the height between post.vhf and craft"},

		{eye, "", "at: {lat: 0 deg, lon: 0 deg, alt: 5 km}", ""},
		{eye, "", high + ", count: 0", ""},
		{eye, mover + ", rules: [{on: start, if: 1 > 2, do: move.go(orbit)}]", low, ""},
		{eye, mover + `, rules: [{on: start, do: "move.set_altitude(normal(1 km, 1 m))"}]`, low, ""},
		{eye, "parts: {move: {is: mover, speed: 1 km/s, altitude: 1 km, route: up}}", low, ""},
		{"parts: {eye: {is: sensor, range: 5 km, sees: hostile}}", "", high + ", side: blue", ""},
		{"parts: {eye: {is: sensor, range: 5 km, every: 1 s, probability: 1 if it.position.alt < 5 km else 0}}", "", high, ""},
		{strings.Replace(sends, "5 km", "horizon", 1), hears, high, ""},
		{"parts: {gun: {is: effector, reach: 5 km, targets: craft}}", mover + ", rules: [{on: start, do: move.go(ground)}]", high, ""},
	} {
		scenario := platformtest.New(t, platforms.Model(), `
end: 1 h
space: {kind: earth}
sides: {blue: {hostile: [red]}, red: {}}
messages: {ping: {}}
places: {ground: {lat: 0 deg, lon: 0 deg}, orbit: {lat: 0 deg, lon: 0 deg, alt: 500 km}}
routes: {up: [ground, orbit]}
templates: {post: {`+c.post+`}, craft: {`+c.craft+`}, probe: {}}
platforms: [{template: post, side: blue, at: ground}, {template: craft, `+c.start+`}]`,
			"track.csv", "id,time (s),lat,lon,alt (m)\n1,0,0,0,0\n1,600,0,0,500000\n")
		if c.want != "" {
			if c.start == "table: track.csv" {
				scenario.Refused(c.want, `the column "id" is not used`)
			} else {
				scenario.Refused(c.want)
			}
			scenario.Set = []string{"ranges=ground"}
		}
		if warnings := scenario.Load().Warnings; strings.Contains(strings.Join(warnings, "\n"), " height ") {
			t.Errorf("%+v: got warnings %q, want none about height", c, warnings)
		}
	}
}

func TestAHeightBeyondAReachIsNamed(t *testing.T) {
	scenario := platformtest.New(t, platforms.Model(), `
end: 1 h
templates: {post: {parts: {gun: {is: effector, reach: 5 km, targets: craft}}}, craft: {}}
platforms: [{template: post, at: [0 m, 0 m]}, {template: craft, at: [0 m, 0 m, 500 km]}]`)
	scenario.Rules = ruleset.Spared
	expectWarning(t, scenario.Load().Warnings, "differ by a height of at least 500000 m")
}

func TestNoShippedScenarioHasAHeightBeyondARange(t *testing.T) {
	tier.Full(t)
	files, _ := filepath.Glob("../../scenarios/*.yaml")
	for _, file := range files {
		if text, _ := os.ReadFile(file); bytes.Contains(text, []byte("model: platforms")) {
			if warnings := platformtest.Open(t, platforms.Model(), file).Load().Warnings; strings.Contains(strings.Join(warnings, "\n"), " height ") {
				t.Errorf("%s: got warnings %q, want none about height", file, warnings)
			}
		}
	}
}
