package platforms_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/spatial"
)

func waves(t *testing.T, format string, args ...any) *platformtest.Case {
	t.Helper()
	return platformtest.New(t, platforms.Model(), fmt.Sprintf(format, args...))
}

func decibels(x float64) float64 { return 10 * math.Log10(x) }

// aRadar has the settings of which echoAt gives the signal-to-noise ratio.
const aRadar = "is: sensor, gain: 30 dBi, frequency: 3 GHz, pulse_width: 1 us, noise_figure: 3 dB, losses: 4 dB, every: 1 s"

// echoAt is the radar equation in decibels, as on a Blake chart.
func echoAt(watts, crossSection, distance float64) float64 {
	return decibels(watts) + 2*30 + 2*decibels(0.0999308193) + decibels(crossSection) - 3*decibels(4*math.Pi) - 4*decibels(distance) -
		(-203.9751872 + 60 + 3) - 4
}

func TestTheRangeOfARadarGrowsWithTheFourthRootOfItsPower(t *testing.T) {
	first := func(power string) float64 {
		r := waves(t, `
end: 2000 s
templates:
  site: {parts: {radar: {%s, power: %s, threshold: 13 dB}}, rules: [{on: radar.found, do: "observe(at, it.distance); observe(snr, it.snr)"}]}
  jet: {cross_section: 0 dBsm, parts: {move: {is: mover, speed: 50 m/s}}, rules: [{on: start, do: move.head(180 deg)}]}
platforms: [{template: site}, {template: jet, at: [0 km, 100 km]}]`, aRadar, power).Run(4)
		r.Expect("snr.mean", 13.05, 0.05)
		return r.Number("at.mean")
	}
	weak, strong := first("62.5 kW"), first("60 dBW")
	if math.Abs(strong-2*weak) > 100 || math.Abs(echoAt(1e6, 1, strong)-13) > 0.03 {
		t.Errorf("16 times the power gives %g m for %g m, want twice the range, at 13 dB",
			strong, weak)
	}
}

func TestSwerlingsTargetsNeedTheKnownRatiosAndScansFindTheirShare(t *testing.T) {
	// The ratios are for a probability of 0.9 at 1e-6, from SciPy.
	for settings, ratio := range map[string]float64{"swerling: 0": 13.1835, "swerling: 1": 21.1436, "swerling: 3": 17.2960,
		"pulses: 10": 5.2675, "swerling: 2, pulses: 10": 6.2918, "swerling: 4, pulses: 10": 5.8062} {
		distance := math.Pow(10, (echoAt(1e6, 2, 1)-ratio)/40)
		r := waves(t, `
end: 4000.5 s
templates:
  site:
    parts: {radar: {%s, power: 1 MW, %s}}
    rules: [{on: start, do: "observe(design, radar.range_for(2 m2, 0.9))"}, {on: radar.detected, do: "observe(snr, it.snr)"}]
  buoy: {signature: 2}
platforms: [{template: site}, {template: buoy, at: [%f m, 0 m]}]
results: {share: snr.count / 4000}`, aRadar, settings, distance).Run()
		r.Expect("snr.mean", ratio, 1e-5)
		r.Expect("design.mean", distance, distance*1e-4)
		expectShare(t, r, "share", 0.9, 4000)
	}
}

func TestACrossSectionDependsOnTheAspectAndEachContactKeepsItsRatio(t *testing.T) {
	r := waves(t, `
end: 5 s
tables: {rcs: {between: linear, rows: {0 deg: 0 dBsm, 90 deg: 20 dBsm, 180 deg: 10 dBsm}}}
templates:
  site:
    parts: {radar: {%s, power: 1 MW, threshold: 10 dB}}
    rules:
      - {on: radar.lost, do: "observe(lost, it.snr)"}
      - {at: 4.5 s, do: "observe(nearest, radar.nearest.snr)\nfor c in radar.contacts: observe(held, c.snr)"}
  jet:
    cross_section: rcs(it.aspect)
    vars: {way: 0 deg}
    parts: {move: {is: mover, speed: 1 mm / (1 s)}}
    rules: [{on: start, do: move.head(way)}, {at: 2.5 s, if: way == 90 deg, do: remove()}]
platforms:
  - {template: site}
  - {template: jet, at: [0 km, 20 km], vars: {way: 180 deg}}
  - {template: jet, at: [0 km, 21 km], vars: {way: 90 deg}}
  - {template: jet, at: [0 km, 22 km], vars: {way: 315 deg}}`, aRadar).Run(3)
	r.Expect("nearest.mean", echoAt(1e6, 1, 20e3), 1e-4)
	r.Expect("lost.mean", echoAt(1e6, 100, 21e3), 1e-4)
	r.Expect("held.max", echoAt(1e6, math.Pow(10, 1.5), 22e3), 1e-4)
	r.Expect("held.count", 2, 0)
}

func TestARadarBurnsThroughAJammerAtTheKnownRange(t *testing.T) {
	const scenario = `
end: 400 s
templates:
  site:
    parts: {radar: {%s, power: 1 MW, threshold: 10 dB, sees: [jet]}}
    rules: [{on: radar.found, do: "observe(at, it.distance); observe(then, now)"}]
  noisy: {parts: {noise: {is: jammer, power: 10 W, frequency: %s, bandwidth: 100 MHz}}}
  jet:
    extends: noisy
    cross_section: 10 m2
    parts: {move: {is: mover, speed: 50 m/s}%s}
    rules: [{on: start, do: move.head(180 deg)}%s]
platforms: [{template: site}, {template: jet, at: [0 km, 30 km]}%s]`
	// R² = P G σ Bj / (4π Pj B L S/J), less the little that the receiver's own noise adds.
	self := math.Sqrt(1e6 * 1e3 * 10 * 100 / (4 * math.Pi * 10 * math.Pow(10, 0.4) * 10))
	waves(t, scenario, aRadar, "3 GHz", "", "", "").Run(4).Expect("at.mean", self-40, 40)
	waves(t, scenario, aRadar, "3.1 GHz", "", "", "").Run().Expect("then.mean", 1, 0)
	waves(t, scenario, aRadar, "3 GHz", "", ", {at: 6.95 s, do: noise.switch_off()}", "").Run(4).Expect("then.mean", 8, 0)

	// A jammer that stands off gives a range by its fourth root.
	standOff := func(at string, lobe float64) {
		jam := math.Pow(10, (decibels(10.0/100)+30+lobe+2*decibels(0.0999308193/(4*math.Pi*40e3))+203.9751872-63)/10)
		want := min(math.Pow(10, (echoAt(1e6, 10, 1)-decibels(1+jam)-10)/40), 29950)
		waves(t, scenario, aRadar, "3 GHz", ", noise: none", "", ", {template: noisy, at: "+at+"}").Run().Expect("at.mean", want-25, 25.1)
	}
	standOff("[0 km, 40 km]", 0)
	standOff("[40 km, 0 km]", -30)
}

func TestAPassiveSensorHearsWhatWorksInItsBand(t *testing.T) {
	r := waves(t, `
end: 20.5 s
sides: {blue: {hostile: [red]}, red: {}}
templates:
  ear:
    side: blue
    parts: {esm: {is: sensor, passive: true, sensitivity: -60 dBm, min_frequency: 2 GHz, max_frequency: 4 GHz, every: 1 s, sees: [hostile]}}
    rules:
      - {on: esm.detected, if: it.side == red, do: "observe(snr, it.snr)"}
      - {on: esm.lost, do: "observe(lost, now)"}
  site:
    side: red
    parts: {radar: {%s, power: 1 kW}}
    rules: [{at: 4.95 s, do: radar.fail()}, {at: 10.5 s, do: radar.repair()}]
  other: {extends: site, parts: {radar: {frequency: 9 GHz}}}
platforms:
  - {template: ear}
  - {template: site, at: [100 km, 0 km]}
  - {template: site, at: [252 km, 0 km]}
  - {template: other, at: [1 km, 0 km]}`, aRadar).Run(4)
	r.Expect("snr.mean", 60+30-(92.4478+2*decibels(100*3))+60, 1e-3)
	r.Expect("snr.count", 15, 0)
	r.Expect("lost.mean", 6, 0)
}

func TestALinkHasTheRangeAndRatioOfFriis(t *testing.T) {
	const scenario = `
end: 10 s
messages: {ping: {}}
templates:
  post:
    parts: {uhf: {is: radio, power: 100 mW, gain: 3 dBi, losses: 1 dB, frequency: 900 MHz, bandwidth: 200 kHz, noise_figure: 6 dB, %s}}
    rules: [{at: 1 s, if: position.x == 0 m, do: uhf.send(ping())}, {on: uhf.ping, do: "observe(snr, uhf.snr); observe(at, position.x)"}]
  noisy: {parts: {noise: {is: jammer, power: 1 W, frequency: 900 MHz, bandwidth: 20 MHz, enabled: %v}}}
platforms:
  - {template: post}
  - {template: post, at: [%f m, 0 m]}
  - {template: post, at: [%f m, 0 m]}
  - {template: post, at: [1 km, 0 m]}
  - {template: noisy, at: [1 km, 2 km]}`
	loss := func(km float64) float64 { return 32.44778 + 2*decibels(900*km) }
	const noise = -173.9751872 + 53.0103 + 6
	reach := 1000 * math.Pow(10, (20+2*(3-1)-loss(1)-noise-12)/20)
	for _, needs := range []string{"threshold: 12 dB", fmt.Sprintf("sensitivity: %f dBm", noise+12)} {
		r := waves(t, scenario, needs, false, reach*0.9999, reach*1.0001).Run(4)
		r.Expect("at.max", reach*0.9999, 1e-3)
		r.Expect("snr.min", 12, 1e-3)
	}
	jam := 30 - 20 + 3 - loss(2)
	r := waves(t, scenario, "threshold: 12 dB", true, reach/2, reach/3).Run(4)
	r.Expect("snr.count", 1, 0)
	r.Expect("snr.mean", 24-loss(1)-decibels(math.Pow(10, jam/10)+math.Pow(10, noise/10)), 1e-3)
}

func TestContactsHaveTheGeometryOfVectorsFromTheCentreOfTheEarth(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 10 {
		between := func(low, high float64) float64 { return low + (high-low)*random.Float64() }
		r := waves(t, `
end: 11 s
space: {kind: earth}
ranges: slant
templates:
  craft:
    parts: {move: {is: mover, speed: "uniform(1 km/s, 8 km/s)"}}
    rules: [{on: start, do: "move.go(point(%f deg, %f deg, %f m))"}]
  watcher:
    extends: craft
    parts: {eye: {is: sensor, range: 50000 km, every: 1 ms, first: 10.998 s, horizon: false}}
    rules:
      - {on: eye.found, do: "observe(slant, it.distance); observe(rate, it.range_rate); observe(elevation, it.elevation)"}
      - {on: eye.found, do: "observe(a, position.alt); observe(b, it.position.alt); observe(ground, distance(it))"}
      - {on: eye.detected, if: now == 10.999 s, do: "observe(later, it.distance)"}
platforms:
  - {template: watcher, at: {lat: %f deg, lon: %f deg, alt: %f m}}
  - {template: craft, at: {lat: %f deg, lon: %f deg, alt: %f m}}`, between(-80, 80), between(-80, 80), between(0, 1e6),
			between(-80, 80), between(-180, 180), between(0, 1e6), between(-80, 80), between(-180, 180), between(0, 36e6)).Run()
		a := spatial.EarthRadius + r.Number("a.mean")
		b := spatial.EarthRadius + r.Number("b.mean")
		angle := r.Number("ground.mean") / spatial.EarthRadius
		slant := math.Hypot(b*math.Sin(angle), b*math.Cos(angle)-a)
		r.Expect("slant.mean", slant, 1e-6)
		r.Expect("elevation.mean", math.Asin((b*math.Cos(angle)-a)/slant)*180/math.Pi, 1e-9)
		r.Expect("rate.mean", (r.Number("later.mean")-slant)/1e-3, 0.1)
	}
}

func TestExactEntriesUnderSlantRangesAreThoseOfFastScans(t *testing.T) {
	tier.Full(t)
	for _, c := range []struct{ sensor, own, other, speed string }{
		{"range: 12 km", "0 m", "10 km", "250 m/s"},
		{"range: 90 km, min_elevation: 8 deg, max_elevation: 50 deg", "0 m", "10 km", "250 m/s"},
		{"range: 90 km, min_elevation: -1.05 deg", "3 km", "2 km", "250 m/s"},
		{"range: 5000 km, horizon: true", "0 m", "500 km", "8 km/s"},
		{"range: 5000 km, max_elevation: -40 deg", "500 km", "0 m", "8 km/s"},
	} {
		start := map[string]float64{"250 m/s": 0.9, "8 km/s": 30}[c.speed]
		r := waves(t, `
end: 800 s
space: {kind: earth}
ranges: slant
templates:
  site:
    parts: {exact: {is: sensor, %[1]s}, scan: {is: sensor, %[1]s, every: 100 ms}}
    rules:
      - {on: [exact.found, exact.lost], do: "observe(exact_at, now)"}
      - {on: [scan.found, scan.lost], do: "observe(scan_at, now)"}
  craft: {parts: {move: {is: mover, speed: %[4]s}}, rules: [{on: start, do: move.head(90 deg)}]}
platforms:
  - {template: site, at: {lat: 0.03 deg, lon: 0 deg, alt: %[2]s}}
  - {template: craft, at: {lat: 0 deg, lon: -%[5]g deg, alt: %[3]s}}`, c.sensor, c.own, c.other, c.speed, start).Run(2)
		if r.Number("exact_at.count") < 2 {
			t.Errorf("%s: no entry and exit", c.sensor)
		}
		r.Expect("exact_at.count", r.Number("scan_at.count"), 0)
		r.Expect("exact_at.mean", r.Number("scan_at.mean")-0.05, 0.05)
	}
}

func TestTheEarthHidesAGeostationarySatelliteBeyond82Degrees(t *testing.T) {
	waves(t, `
end: 2 s
space: {kind: earth}
ranges: slant
messages: {ping: {}}
templates:
  relay: {parts: {link: {is: radio, range: 45000 km, horizon: true}}, rules: [{at: 1 s, do: link.send(ping())}]}
  dish: {parts: {link: {is: radio, range: 1 km}}, rules: [{on: link.ping, do: "observe(at, position.lon)"}]}
platforms:
  - {template: relay, at: {lat: 0 deg, lon: 0 deg, alt: 35786 km}}
  - {template: dish, at: {lat: 0 deg, lon: 81.5 deg}}
  - {template: dish, at: {lat: 0 deg, lon: 82.5 deg}}`).Run(4).Expect("at.max", 81.5, 0)
}

func TestMistakesWithWavesAreNamed(t *testing.T) {
	const radar, radio = aRadar + ", power: 1 MW", "is: radio, power: 1 W, frequency: 1 GHz"
	scenario := func(top, parts, target string) *platformtest.Case {
		return waves(t, "end: 1 s\n%s\ntemplates: {a: {parts: {%s}}, b: {%s}}\nplatforms: [{template: a, count: 2}, {template: b}]", top, parts, target)
	}
	for want, c := range map[string][3]string{
		`add "ranges: slant"`:      {"space: {kind: earth}", "r: {" + radar + "}"},
		"needs a frequency":        {"", "r: {is: sensor, power: 1 W, bandwidth: 1 MHz, every: 1 s}"},
		"noise of a.r is unknown":  {"", "r: {is: sensor, power: 1 W, frequency: 1 GHz, every: 1 s}"},
		"needs scans":              {"", "r: {is: sensor, passive: true, sensitivity: -60 dBm}"},
		"the noise bandwidth":      {"", "r: {" + radar + ", bandwidth: 5 MHz}"},
		"has no known maximum":     {"", "r: {" + radar + "}", "rules: [{on: start, do: signature = 9}]"},
		"bound each cross_section": {"", "r: {" + radar + "}", "cross_section: exponential(1 m2)"},
		"expected a number of m2":  {"", "r: {" + radar + "}", "cross_section: 3 dB"},
		"the minimum signal":       {"", "r: {" + radio + ", bandwidth: 1 MHz}"},
		"threshold is already":     {"", "r: {" + radio + ", bandwidth: 1 MHz, threshold: 3 dB, sensitivity: -90 dBm}"},
		"no power setting, unlike": {"", "r: {" + radio + ", sensitivity: -90 dBm}", "parts: {r: {is: radio}}"},
		"only a radar or":          {"", "r: {is: sensor, range: 1 km, every: 1 s, probability: it.snr / (20 dB)}"},
		"spread over the derived":  {"", "r: {" + radar + ", false_alarms: 1}"},
		"sees through the earth":   {"space: {kind: earth}\nranges: slant", "r: {is: sensor, range: 3000 km}"},
		"above max_elevation":      {"", "r: {is: sensor, range: 1 km, min_elevation: 9 deg, max_elevation: 8 deg}"},
	} {
		scenario(c[0], c[1], c[2]).Refused(want)
	}
	for want, c := range map[string][3]string{
		"gain: it has no effect":  {"", "r: {is: sensor, range: 1 km, gain: 3 dB}"},
		"power: it has no effect": {"", "r: {" + radar + "}", "parts: {j: {is: jammer, power: 1 W, frequency: 9 GHz, bandwidth: 1 MHz}}"},
		"b.r shares no band with": {"", "r: {" + radio + ", sensitivity: -90 dBm}", "parts: {r: {is: radio, power: 1 W, frequency: 2 GHz, sensitivity: -90 dBm}}"},
		"cross_section: not used": {"", "", "cross_section: 1 m2"},
		"no emitter that":         {"", "r: {is: sensor, passive: true, sensitivity: -60 dBm, every: 1 s}"},
	} {
		if got := strings.Join(scenario(c[0], c[1], c[2]).Load().Warnings, "\n"); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestPeerProbabilitiesOfDetectionEqualThoseOfSciPy(t *testing.T) {
	compareWithScript(t, "testdata/peer_swerling.py", 30)
}

func TestTheRadarOfTheManualFindsEveryJet(t *testing.T) {
	runWithoutWarnings(t, yamlBlocks(t, "guides/sensors.md")[0]).Expect("first_range.count", 20, 0)
}

func TestJammingShortensTheRangesOfTheExampleButNotTheHorizon(t *testing.T) {
	tier.Full(t)
	jammed := example(t, "radar").Run(16)
	free := example(t, "radar", "params.jamming=false").Run()
	if jammed.Number("fighter_first_detected") > 0.9*free.Number("fighter_first_detected") || free.Number("missile_first_detected") > 64e3 {
		t.Errorf("got %v with jamming and %v without, "+
			"want jamming to cut the fighter's range by a tenth, and the missile seen within 64 km",
			jammed.Results, free.Results)
	}
}

func TestTheErrorOfASlantRangeLiesAlongTheLineOfSight(t *testing.T) {
	for _, c := range [][3]string{
		{"space: {kind: earth}\nranges: slant", "is: sensor, every: 1 s", "{lat: 0.052 deg, lon: 0 deg, alt: 10 km}"},
		{"", aRadar + ", power: 1 MW", "[5.8 km, 0 m, 10 km]"},
	} {
		r := waves(t, `
end: 1000 s
%s
templates:
  site:
    parts: {radar: {%s, range: 80 km, range_error: 100 m, bearing_error: 1 deg}}
    rules: [{on: radar.detected, do: "observe(r, it.distance); observe(up, it.elevation)"}]
  jet: {}
platforms: [{template: site}, {template: jet, at: %s}]
results: {r_mean: r.mean, r_sd: r.sd, up_mean: up.mean, up_sd: up.sd}
`, c[0], c[1], c[2]).Run()
		r.Expect("r_mean", 11558, 15)
		r.Expect("r_sd", 100, 7)
		r.Expect("up_mean", 59.9, 0.1)
		r.Expect("up_sd", 0, 1e-6)
	}
}
