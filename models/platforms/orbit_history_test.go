package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/tier"
)

const catalogueHeader = "OBJECT_NAME,NORAD_CAT_ID,EPOCH,MEAN_MOTION,ECCENTRICITY,INCLINATION," +
	"RA_OF_ASC_NODE,ARG_OF_PERICENTER,MEAN_ANOMALY,BSTAR,LAUNCH_DATE,DECAY_DATE\n"

// catalogueRow is a satellite in a high orbit, which SGP4 never brings down.
func catalogueRow(name string, number int, launch, decay string) string {
	return fmt.Sprintf("%s,%d,2024-03-10T06:00:00,12,.001,50,%d,0,0,0,%s,%s\n", name, number, number, launch, decay)
}

const watchedSky = `
start: 2024-03-10
end: 3 d
templates:
  satellite:
    parts: {orbit: {is: orbiter, tolerance: 100 km}}
    rules:
      - {on: start, do: "observe(began, now / 1 d)"}
      - {on: orbit.decayed, do: "observe(ended, now / 1 d)"}
  site:
    parts: {sky: {is: passes, elevation: -90 deg}}
    rules: [{at: 30 min, every: 1 h, do: "observe(seen, sky.count)"}]
platforms: [{template: satellite, elements: gp.csv}, {template: site, at: {lat: 0 deg, lon: 0 deg}}]
`

// The oracle counts the days between the dates.
func TestSatellitesExistFromTheirLaunchesToTheirDecays(t *testing.T) {
	date := func(day int) string { return time.Date(2024, 3, 10+day, 0, 0, 0, 0, time.UTC).Format(time.DateOnly) }
	for seed := range tier.Pick(3, 10) {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		file := catalogueHeader + catalogueRow("LASTING", 1, "", "") + catalogueRow("BRIEF", 2, "", date(0))
		began, ended, left, days := 2.0, 1.0, 1.0, 4.0
		for number := 3; number < 9; number++ {
			launch := r.IntN(8) - 4
			gone := launch + 1 + r.IntN(5)
			if gone == 3 { // That is the end of the run.
				gone++
			}
			file += catalogueRow("DEB", number, date(launch), date(gone-1))
			if flown := min(gone, 3) - max(launch, 0); flown > 0 {
				began++
				days += float64(flown)
				if gone < 3 {
					ended++
				} else {
					left++
				}
			}
		}
		c := inOrbit(t, watchedSky, "gp.csv", file)
		got := c.Run(3)
		got.Expect("began.count", began, 0)
		got.Expect("ended.count", ended, 0)
		got.Expect("platforms.satellite", left, 0)
		got.Expect("seen.sum", 24*days, 0)
		got.Expect("ended.sum", days+got.Number("began.sum")-3*left, ended/86400)
		if warnings := c.Load().Warnings; len(warnings) > 0 {
			t.Errorf("seed %d: got the warnings %q from\n%s", seed, warnings, file)
		}
	}
}

func TestADecayedSatelliteIsNotedUnlessTheScenarioNeedsIt(t *testing.T) {
	decayed := catalogueRow("OLD-1", 1, "2020-01-01", "2024-03-09")
	both := catalogueHeader + decayed + catalogueRow("OLD-10", 2, "", "")
	asking := func(name string) string {
		return strings.Replace(watchedSky, "{on: start,", `{on: start, if: 'name == "`+name+`"',`, 1)
	}
	s := inOrbit(t, asking("OLD-10"), "gp.csv", both).Load()
	if !strings.Contains(fmt.Sprint(s.Notes), "OLD-1 has decayed before the start") || len(s.Warnings) > 0 {
		t.Errorf("got the notes %q and the warnings %q", s.Notes, s.Warnings)
	}
	plain := inOrbit(t, watchedSky, "gp.csv", catalogueHeader+catalogueRow("A", 1, "2020-01-01", "")).Load()
	if !slices.Contains(s.Program.Features, feature.OrbitHistory) || slices.Contains(plain.Program.Features, feature.OrbitHistory) {
		t.Error("only the stored work with a decayed satellite should be computed again")
	}
	named := inOrbit(t, asking("OLD-1"), "gp.csv", both)
	named.Refused("names a satellite that is not in orbit: OLD-1 has decayed on 2024-03-09")
	named.Rules = ruleset.Release14
	named.Run().Expect("platforms.satellite", 1, 0)

	for row, start := range map[string]string{
		decayed:                                  "2024-03-09T00:00:00Z",
		catalogueRow("NEW", 1, "2024-03-10", ""): "2024-03-10T06:00:00Z",
	} {
		c := inOrbit(t, watchedSky, "gp.csv", catalogueHeader+row)
		if row != decayed {
			c.Set = []string{"start=2024-03-01"}
		}
		c.Refused(`"start: ` + start)
		c.Set = []string{"start=" + start}
		c.Run().Expect("began.count", 1, 0)
	}
	inOrbit(t, watchedSky, "gp.csv", catalogueHeader+catalogueRow("A", 1, "", "soon")).Refused(`DECAY_DATE is "soon"`)
	inOrbit(t, watchedSky, "gp.csv", both+catalogueRow("LATE", 3, "9999-12-31", "")).Run().Expect("began.count", 1, 0)
}

// A day has twelve turns, so the second set is ahead of the first by its mean anomaly.
func TestAPlatformPassesToTheLaterSetOfItsSatellite(t *testing.T) {
	const text = `
start: 2024-03-10 06:00
end: 25 h
templates:
  satellite:
    parts: {orbit: orbiter}
    rules: [{at: 1 d, do: "observe(lat, position.lat)"}]
platforms: [{template: satellite, elements: gp.csv}]`
	first := catalogueRow("A", 1, "", "")
	later := func(anomaly string) string {
		return strings.NewReplacer("03-10", "03-11", ",1,0,0,0,", ",-2,0,"+anomaly+",0,").Replace(first)
	}
	alone := inOrbit(t, text, "gp.csv", catalogueHeader+later("15")).Run()
	c := inOrbit(t, text, "gp.csv", catalogueHeader+first+later("15"))
	c.Run(2).Expect("lat.sum", alone.Number("lat.sum"), 0.002)
	if warnings := c.Load().Warnings; len(warnings) > 0 {
		t.Errorf("got the warnings %q", warnings)
	}
	warnings := inOrbit(t, text, "gp.csv", catalogueHeader+first+later("120")).Load().Warnings
	if len(warnings) != 1 || !strings.Contains(warnings[0], "does not continue the orbit") {
		t.Errorf("got the warnings %q, want one of the second set", warnings)
	}
}
