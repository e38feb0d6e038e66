package platforms_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
)

func TestMixedUpCoordinatesAreRefused(t *testing.T) {
	const (
		swiss   = "space: {kind: earth, west: 8 deg, east: 9 deg, south: 47 deg, north: 48 deg}\n"
		newYork = "space: {kind: earth, west: -75 deg, east: -73 deg, south: 40 deg, north: 41 deg}\n"
		strip   = "space: {kind: plane, max: [100 km, 10 km]}\n"
		right   = "{lat: 47.5 deg, lon: 8.5 deg}"
		swapped = "{lat: 8.5 deg, lon: 47.5 deg}"
	)
	for more, want := range map[string]string{
		swiss + "platforms: [{template: a, at: " + swapped + "}]":                           "swapped?",
		swiss + "platforms: [{template: a, table: t.csv}]":                                  "swapped?",
		swiss + "places: {p: " + swapped + "}":                                              "swapped?",
		swiss + "routes: {r: [" + right + ", " + swapped + "]}":                             "swapped?",
		swiss + "areas: {z: {centre: " + swapped + ", radius: 500 km}}":                     "swapped?",
		swiss + "areas: {z: {west: 47.1 deg, east: 47.2 deg, south: 8 deg, north: 9 deg}}":  "swapped?",
		newYork + "places: {p: {lat: 40.5 deg, lon: 74 deg}}":                               "east and west",
		strip + "places: {p: [5 km, 50 km]}":                                                "swapped?",
		strip + "places: {p: [5 km, 12 km], q: [-50 km, 500 km]}":                           "",
		swiss + "places: {p: {lat: 51 deg, lon: 0 deg}}":                                    "",
		swiss + "routes: {r: [{lat: 1 deg, lon: 100 deg}, " + swapped + ", " + right + "]}": "",
	} {
		s := single(t, "{}", more, "t.csv", "Latitude;Longitude\n47,5;8,5\n8,5;47,5\n")
		if want == "" {
			s.Load()
		} else {
			s.Refused(want)
		}
	}
}

func TestRemovedPlatformsCannotShareAGauge(t *testing.T) {
	const leave = "; wait(uniform(1 h, 2 h)); remove()"
	for _, c := range []struct {
		script, more string
		isShared     bool
	}{
		{"wait(uniform(0 s, 1 h)); gauge(load, 11 kW); wait(1 h); gauge(load, 0 kW); remove()", "", true},
		{"wait(1 s); gauge(g, uniform(0, 1), label=k)" + leave, "", true},
		{"wait(1 s); gauge(g, uniform(0, 1), label=k)" + leave, "warm_up: 5 h\n", true},
		{"wait(1 s); gauge(g, k, label=k % 4)\nif k == 0: remove()", "", true},
		{"wait(1 s); gauge(g, uniform(0, 1), label=k + 1)\nif k == 4: k = 0" + leave, "", false},
		{"wait(1 s)\nif k == 4: gauge(g, 1); gauge(g, 2)\nremove()", "", false},
		{"wait(1 s); gauge(load, by=11 kW)" + leave, "", false},
	} {
		entries := "{template: a, count: 5}"
		if !c.isShared || strings.Contains(c.script, "k == 0") {
			entries = "{template: a}, {template: a, vars: {k: 1}}, {template: a, vars: {k: 4}}"
		}
		s := sensing(t, "end: 1 d\n"+c.more+"platforms: ["+entries+"]\ntemplates:\n  a:\n    vars: {k: 0}\n"+
			"    process: |\n      "+strings.ReplaceAll(c.script, "\n", "\n      "))
		_, err := s.Try(node.Options{Regions: 1, Workers: 1})
		if (err != nil) != c.isShared || (err != nil && !strings.Contains(err.Error(), "set the gauge")) {
			t.Errorf("%s: %v", c.script, err)
		}
	}
}
