package platforms_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/geo/orbit"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

const stationElements = `1 25544U 98067A   08264.51782528 -.00002182  00000-0 -11606-4 0  2927
2 25544  51.6416 247.4627 0006703 130.5360 325.0288 15.72125391563537
`

// valladoSets returns the blocks of the test vectors by catalogue number.
func valladoSets(t *testing.T) map[string][]string {
	sets := map[string][]string{}
	for _, block := range strings.Split(strings.TrimSpace(string(readFile(t, "../../internal/geo/orbit/testdata/vallado.txt"))), "\n\n")[1:] {
		if lines := strings.Split(block, "\n"); sets[block[2:7]] == nil {
			sets[block[2:7]] = lines
		}
	}
	return sets
}

func inOrbit(t *testing.T, text string, files ...string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), "space: {kind: earth}"+text, files...)
}

func TestTheScenarioOfThePageOnSatellitesRuns(t *testing.T) {
	blocks := yamlBlocks(t, "reference/satellites.md")
	r := runWithoutWarnings(t, []byte(strings.Replace(string(blocks[0]), "end: 1 d", "end: 4 h", 1)))
	if mean := r.Number("revisit.mean"); r.Number("revisit.count") < 300 || mean < 300 || mean > 3600 {
		t.Errorf("got results %v, want at least 300 revisits with a mean of 300 to 3600 s",
			r.Results)
	}
	inOrbit(t, "\nend: 1 h\ntemplates: {satellite: {parts: {orbit: orbiter}}}\nplatforms:\n"+string(blocks[1]), "iridium.tle", stationElements).
		Run().Expect("platforms.satellite", 2, 0)
}

func TestValladosVectorsComeOutOfAScenario(t *testing.T) {
	tier.Full(t)
	for number, lines := range valladoSets(t) {
		rules := ""
		for _, line := range lines[2:] {
			var minutes, x, y, z float64
			if n, _ := fmt.Sscan(line, &minutes, &x, &y, &z); n == 4 {
				rules += fmt.Sprintf("          r = orbit.teme(orbit.epoch + %.7f min)\n", minutes) +
					fmt.Sprintf("          observe(miss, abs(r.x - %f km) + abs(r.y - %f km) + abs(r.z - %f km))\n", x, y, z)
			}
		}
		if rules == "" {
			continue
		}
		file, err := orbit.Read([]byte(lines[0] + "\n" + lines[1]))
		if err != nil {
			t.Fatal(err)
		}
		r := inOrbit(t, `
start: `+file.Sets[0].Epoch.Format(time.DateTime)+`
end: 1 s
templates:
  satellite:
    parts: {orbit: orbiter}
    rules:
      - on: start
        do: |
`+rules+"platforms: [{template: satellite, elements: a.tle}]", "a.tle", lines[0]+"\n"+lines[1]).Run()
		if miss := r.Number("miss.max"); miss > 0.02 {
			t.Errorf("%s is %g m off, want at most 0.02 m", number, miss)
		}
	}
}

func TestLegsKeepTheToleranceOverThePolesAndTheDateLineInAllLayouts(t *testing.T) {
	sets, file := valladoSets(t), ""
	for _, number := range []string{"08195", "06251", "28626", "23177", "28129", "14128"} {
		file += sets[number][0] + "\n" + sets[number][1] + "\n"
	}
	for _, tolerance := range tier.Pick([]float64{5000}, []float64{10, 5000}) {
		r := inOrbit(t, fmt.Sprintf(`
start: 2006-06-25 07:00:00
end: 2 h
ranges: ground
templates:
  satellite:
    parts: {orbit: {is: orbiter, tolerance: %g m}}
    rules:
      - every: exponential(10 s)
        do: |
          level = distance(orbit.position) * (1 + position.alt / 6371 km) / 1 m
          up = (position.alt - orbit.position.alt) / 1 m
          observe(stray, sqrt(level * level + up * up))
          observe(lat, position.lat)
  pole:
    parts: {eye: {is: sensor, range: 1000 km}}
    rules: [{on: eye.found, do: count(overflights)}]
platforms:
  - {template: satellite, elements: a.tle}
  - {template: satellite, walker: {altitude: 300 km, inclination: 90 deg, satellites: 2, planes: 2}}
  - {template: pole, at: {lat: -90 deg, lon: 0 deg}}`, tolerance), "a.tle", file).Run(5, 16)
		r.Expect("stray.max", 0.9*tolerance, 0.11*tolerance)
		r.Expect("lat.max", 89.5, 0.5)
		r.Expect("overflights", 2, 0)
	}
}

func TestADecayedSatelliteSetsAndIsRemovedAndTheRunGoesOn(t *testing.T) {
	sets := valladoSets(t)
	c := inOrbit(t, `
start: 2005-11-29 00:28:58.939
end: 3 h
templates:
  satellite:
    parts: {orbit: orbiter}
    rules: [{on: orbit.decayed, do: "observe(decay, now); observe(alt, orbit.position.alt)"}]
  site:
    parts: {sky: {is: passes, elevation: -90 deg}}
    rules: [{on: sky.set, do: "observe(pass_length, it.duration)"}]
platforms: [{template: satellite, elements: a.tle}, {template: site, at: {lat: 0 deg, lon: 0 deg}}]`,
		"a.tle", strings.Join(append(sets["28872"][:2:2], sets["33334"][:2]...), "\n"))
	r := c.Run(4)
	r.Expect("decay.count", 1, 0)
	r.Expect("decay.max", 52.5*60, 2.5*60) // between Vallado's last position and his error
	r.Expect("pass_length.sum", r.Number("decay.max")+0.5, 0.5)
	r.Expect("platforms.satellite", 0, 0)
	if warnings := fmt.Sprint(c.Load().Warnings); !strings.Contains(warnings, "satellite 33334 has no position at the start") {
		t.Errorf("got warnings %s, want one that satellite 33334 has no position", warnings)
	}
}

// Over the equator, the geometry is that of a triangle, and a pass recurs after the synodic period.
func TestTheRevisitTimeOfAnEquatorialRingIsThatOfTheTriangle(t *testing.T) {
	const text = `
end: 12 h
templates:
  satellite: {parts: {orbit: {is: orbiter, tolerance: 10 km}}}
  site:
    parts: {sky: {is: passes, %s}}
    rules:
      - {on: sky.revisited, do: "observe(revisit, it.gap)"}
      - {on: sky.rose, if: now > 0 s, do: "observe(forecast, it.duration); observe(together, it.in_view)"}
      - {on: sky.set, if: it.duration < now, do: "observe(lasted, it.duration); observe(top, it.highest)"}
      - {when: sky.gap > 10 min, do: count(overdue)}
platforms:
  - {template: satellite, walker: {altitude: 1000 km, inclination: 0 deg, satellites: 4}}
  - {template: site, at: {lat: 0 deg, lon: 0 deg}}`
	// The satellite is 7375.2 km from the centre, and gains 360° on the site in 6797.4 s.
	for settings, angle := range map[string]float64{"elevation: 10 deg": 21.607, "off_nadir: 30 deg": 5.321} {
		r := inOrbit(t, fmt.Sprintf(text, settings)).Run(3)
		lasts := 6797.4 * 2 * angle / 360
		for _, name := range []string{"lasted.min", "lasted.max", "forecast.mean"} {
			r.Expect(name, lasts, 0.5)
		}
		r.Expect("revisit.min", 6797.4/4-lasts, 0.5)
		r.Expect("revisit.max", 6797.4/4-lasts, 0.5)
		r.Expect("revisit.count", 25, 0)
		r.Expect("overdue", 25, 1)
		r.Expect("together.max", 1, 0)
		r.Expect("top.min", 90, 0.01)
	}
}

func TestOnlySatellitesThatExistAndAreChosenPass(t *testing.T) {
	r := inOrbit(t, `
end: 3 d
groups: [serving]
templates:
  relay: {parts: {orbit: orbiter}, group: serving}
  lost: {extends: relay, rules: [{at: 90 s, do: remove()}]}
  idle: {extends: relay, rules: [{at: 10 min, do: leave(serving)}, {at: 30 min, do: join(serving)}]}
  site:
    parts: {sky: {is: passes, sees: serving}}
    rules:
      - {on: sky.set, do: "observe(set_at, now); observe(top, it.highest)"}
      - {on: sky.revisited, do: "observe(revisit, it.gap)"}
      - {at: 50 h, do: sky.switch_off()}
platforms:
  - {template: lost, walker: {altitude: 35786 km, inclination: 0 deg, satellites: 1}}
  - {template: idle, walker: {altitude: 35786 km, inclination: 0 deg, satellites: 1}}
  - {template: site, at: {lat: 50 deg, lon: 0 deg}}`).Run(4)
	r.Expect("set_at.count", 3, 0)
	r.Expect("set_at.sum", 120+660+50*3600, 0)
	r.Expect("revisit.sum", 1200, 0)
	r.Expect("top.mean", 32.7, 0.1)
}

func TestASiteThatMovesSeesThePassesOfWhereItIs(t *testing.T) {
	r := inOrbit(t, `
end: 6 h
templates:
  satellite: {parts: {orbit: {is: orbiter, tolerance: 10 km}}}
  plane:
    parts: {sky: {is: passes, elevation: 10 deg}, move: {is: mover, speed: 300 m/s}}
    rules:
      - {on: start, do: move.head(270 deg)}
      - {on: sky.set, if: it.duration < now, do: "observe(lasted, it.duration); observe(top, it.highest)"}
platforms:
  - {template: satellite, walker: {altitude: 1000 km, inclination: 0 deg, satellites: 1}}
  - {template: plane, at: {lat: 0 deg, lon: 0 deg}}`).Run(3)
	r.Expect("lasted.mean", 2*21.607/(360/6797.4+300/111195.0), 0.5)
	r.Expect("top.min", 90, 0.01)
}

func TestSatellitesAreNamedAndBeginWithTheirNearestSets(t *testing.T) {
	later := strings.Replace(stationElements, "08264.5", "08273.5", 1)
	file := "DEB\n" + stationElements + "DEB\n" + later + "0 DEB\n" + strings.ReplaceAll(stationElements, "25544", "A0001") + strings.ReplaceAll(stationElements, "25544", "    7")
	c := inOrbit(t, `
start: 2008-11-01
end: 1 s
templates:
  satellite:
    parts: {orbit: orbiter}
    rules:
      - {on: start, if: 'name in ["DEB", "DEB (A0001)", "00007", "ring_2_1"]', do: count(named)}
      - {on: start, if: name == "DEB", do: "observe(epoch, orbit.epoch / 1 d)"}
platforms:
  - {template: satellite, name: ring, walker: {altitude: 500 km, inclination: 50 deg, satellites: 2, planes: 2}}
  - {template: satellite, elements: a.tle}`, "a.tle", file)
	r := c.Run()
	r.Expect("named", 4, 0)
	r.Expect("platforms.satellite", 5, 0)
	r.Expect("epoch.sum", 273.51782528-306, 1e-9)
	if warnings := fmt.Sprint(c.Load().Warnings); !regexp.MustCompile(`(?s)line 8: the checksum.*A0001, 2008-09-20, is 41 days`).MatchString(warnings) {
		t.Errorf("got warnings %s, want a wrong checksum and an old epoch",
			warnings)
	}
}

func TestMistakesWithSatellitesAreNamed(t *testing.T) {
	const ring = "altitude: 500 km, inclination: 50 deg, satellites: 4"
	for entry, problem := range map[string]string{
		"satellite":                                                   "has an orbiter, but the entry specifies no orbits",
		"rock, elements: a.tle":                                       "rock has no part that moves a satellite",
		"satellite, elements: a.tle, count: 2":                        "cannot have both elements and count",
		"satellite, elements: cut.tle":                                "cut.tle: line 2: it has 60 characters",
		"satellite, elements: none.tle":                               "there is no file",
		"satellite, elements: {a: b}":                                 "expected",
		"satellite, elements: ":                                       "",
		"satellite, elements: " + stationElements[:69]:                "lacks its other line",
		"satellite, walker: {" + ring + ", planes: 3}":                "cannot be divided evenly among 3 planes",
		"satellite, walker: {" + ring + ", planes: 0}":                "out of range",
		"satellite, walker: {" + ring + ", phase: 1}":                 "a walker has no such setting",
		"satellite, walker: {inclination: 9 deg, satellites: 1}":      "altitude",
		"watcher, walker: {" + ring + "}":                             "a satellite cannot watch passes",
		"satellite, walker: {" + ring + "}, at: {lat: 0, lon: 0 deg}": "cannot have both walker and at",
	} {
		inOrbit(t, `
end: 1 h
templates: {rock: {}, satellite: {parts: {orbit: orbiter}}, watcher: {parts: {orbit: orbiter, sky: passes}}}
platforms: [{template: `+entry+"}]", "a.tle", stationElements, "cut.tle", stationElements[:130]).Refused(problem)
	}
	platformtest.New(t, platforms.Model(), "end: 1 h\ntemplates: {s: {parts: {orbit: orbiter}}}\nplatforms: [{template: s, walker: {"+ring+"}}]").
		Refused("a satellite requires the earth")
}

func TestASatelliteIsNeitherSpawnedNorMovedByAFork(t *testing.T) {
	c := inOrbit(t, `
end: 1 h
params: {altitude: 500 km, spawn_at: 2 h}
templates: {satellite: {parts: {orbit: orbiter}, rules: [{at: params.spawn_at, do: spawn(satellite)}]}}
platforms: [{template: satellite, walker: {altitude: params.altitude, inclination: 50 deg, satellites: 1}}]`)
	image := watchedUntil(t, c.Load().Program, sim.Time(20*sim.Minute))
	for set, o := range map[string]node.Options{"params.spawn_at=1 min": {}, "params.altitude=600 km": {Restore: image.Fork()}} {
		c.Set = []string{set}
		if _, err := c.Try(o); err == nil || !strings.Contains(err.Error(), "not on one of the scenario's orbits") {
			t.Errorf("with %s: got error %v, want \"not on one of the scenario's orbits\"", set, err)
		}
	}
}

func BenchmarkADayOf66SatellitesAnd100Sites(b *testing.B) {
	c := platformtest.New(b, platforms.Model(), `
end: 1 d
space: {kind: earth}
templates:
  satellite: {parts: {orbit: orbiter}}
  site: {parts: {sky: {is: passes, elevation: 8 deg}}, rules: [{on: sky.set, do: count(passes)}]}
platforms:
  - {template: satellite, walker: {altitude: 780 km, inclination: 86.4 deg, satellites: 66, planes: 6, phasing: 2, spread: 180 deg}}
  - {template: site, count: 100, in: everywhere}`)
	for b.Loop() {
		b.ReportMetric(c.Run().Number("passes"), "passes")
	}
}

func TestTheLongestGapIncludesThoseThatTheRunCutsShort(t *testing.T) {
	for _, end := range tier.Pick([]string{"5 min", "3 h"}, []string{"5 min", "3 h", "1 d"}) {
		r := inOrbit(t, `
end: `+end+`
templates:
  satellite: {parts: {orbit: {is: orbiter, tolerance: 50 km}}}
  site:
    parts: {sky: {is: passes, elevation: 10 deg}}
    rules: [{every: 10 s, do: "observe(gap, sky.gap, label=name); observe(seen, min(sky.count, 1), label=name)"}]
platforms:
  - {template: satellite, walker: {altitude: 600 km, inclination: 60 deg, satellites: 4}}
  - {template: site, name: Oslo, at: {lat: 59.91 deg, lon: 10.75 deg}}
  - {template: site, name: South Pole, at: {lat: -90 deg, lon: 0 deg}}
results:
  gap_error: site.sky.longest_gap.of(Oslo) - gap.of(Oslo).max
  share_error: site.sky.coverage.of(Oslo) - seen.of(Oslo).mean
  pole: site.sky.longest_gap.of("South Pole") / end
  worst: site.sky.longest_gap.max / end`).Run(1, 2)
		r.Expect("gap_error", 5, 5)
		r.Expect("share_error", 0, 0.005)
		r.Expect("pole", 1, 0)
		r.Expect("worst", 1, 0)
		r.Expect("site.sky.coverage.min", 0, 0)
	}
}
