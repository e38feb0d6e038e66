package platforms_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

// narrowBridge takes 100 s by a bridge for 600 vehicles an hour, and 130 s by a wide bypass.
const narrowBridge = "s,a,600,20,4000 a,t,1400,20,600 a,b,1000,20,4000 b,t,1000,20,4000"

// rushHour has 1,200 trips from s to t within an hour.
func rushHour(t *testing.T, links, settings, more string) *platformtest.Case {
	return town(t, links, "trips: t.csv, "+settings, more,
		"t.csv", tripsHeader+steadyTrips("s", 1200, 3))
}

func expectSoundRun(t *testing.T, r *platformtest.Result) {
	t.Helper()
	if warnings := r.Final.Warnings(); len(warnings) > 0 {
		t.Errorf("got the warnings %q, want none", warnings)
	}
}

func TestCongestedRoadsIterateByDefault(t *testing.T) {
	r := rushHour(t, narrowBridge, "scale: 1", "").Run(2)
	r.Expect("city.trip_time", 130, 5)
	expectSoundRun(t, r)
	expectSameRun(t, "with until_gap", rushHour(t, narrowBridge, "until_gap: 0.02", "").Run(), r)
}

func TestRoadsWithoutJamsKeepTheResultsOfTheirFirstIteration(t *testing.T) {
	const settings = "scale: 0.4, flows: {bridge: {link: a>t}}"
	once := rushHour(t, narrowBridge, settings+", iterations: 1", "").Run()
	r := rushHour(t, narrowBridge, settings, "").Run()
	r.Expect("city.iterations", 2, 0)
	for _, name := range []string{"arrived", "trip_time", "trip_time_p95", "distance", "gap", "flows.bridge"} {
		r.Expect("city."+name, once.Number("city."+name), 0)
	}
}

// Each case makes the edits that its refusal advises.
func TestAJamIsRefusedWhereTheDayCannotRepeatByDefault(t *testing.T) {
	const post = "templates: {post: {}}\nplatforms: [{template: post}]\n"
	for _, c := range []struct{ settings, more, advice, mendedMore string }{
		{"scale: 1", "end: 3 h", `omit the end and add "until_gap: 0.02"`, ""},
		{"scale: 1", post, `: add "until_gap: 0.02"`, post},
		{"until_gap: 0.02", "end: 2 h", "omit the end to repeat", ""},
	} {
		_, err := rushHour(t, narrowBridge, c.settings, c.more).Try(node.Options{})
		if !strings.Contains(fmt.Sprint(err), c.advice) {
			t.Errorf("%+v: got the error %v", c, err)
		}
		rushHour(t, narrowBridge, "until_gap: 0.02", c.mendedMore).Run().Expect("city.trip_time", 130, 5)
		meant := rushHour(t, narrowBridge, c.settings+", iterations: 1", c.more).Run()
		expectWarningOn(t, meant.Final.Warnings(), "city: the routes", "not in equilibrium")
		expectSoundRun(t, rushHour(t, narrowBridge, "scale: 0.1", c.more).Run())
	}
}

func TestAWarmUpThatMissesTheLastIterationIsRefused(t *testing.T) {
	for _, settings := range []string{"iterations: 3", "iterations: 3, until_gap: 0.02"} {
		rushHour(t, narrowBridge, settings, "warm_up: 30 min").Refused(`write "warm_up: 4h30m"`)
		r := rushHour(t, narrowBridge, settings+", scale: 0.1", "warm_up: 4h30m").Run()
		r.Expect("city.arrived", 60, 15)
	}
	rushHour(t, narrowBridge, "scale: 0.1", "warm_up: 30 min").Run().Expect("city.arrived", 60, 15)
}

func TestTrafficInTheWarmUpOfAnotherServiceIsRefused(t *testing.T) {
	const other = "  vans: {is: roads, file: links.csv, nodes: nodes.csv, trips: t.csv, scale: 0.1%s}"
	rushHour(t, narrowBridge, "until_gap: 0.02", fmt.Sprintf(other, "")).Refused("the same iterations")
	r := rushHour(t, narrowBridge, "until_gap: 0.02", fmt.Sprintf(other, ", until_gap: 0.02")).Run()
	r.Expect("vans.trip_time", 100, 2)
}

func TestOneIterationWhoseRoutesIgnoreAJamGetsAWarning(t *testing.T) {
	for name, links := range map[string]string{
		"on the bridge":   narrowBridge,
		"before the fork": "s,a,600,20,4000 a,t,100,20,600 a,b,300,20,4000 b,t,300,20,4000",
		"at the origin":   "s,t,20,20,600 s,b,300,20,4000 b,t,300,20,4000",
	} {
		t.Run(name, func(t *testing.T) {
			if links != narrowBridge {
				tier.Full(t)
			}
			r := rushHour(t, links, "iterations: 1", "").Run(2)
			expectWarning(t, r.Final.Warnings(), "not in equilibrium")
			expectSoundRun(t, rushHour(t, links, "scale: 0.1", "").Run())
		})
	}
}

// The bridge holds its whole queue. Trip n waits 3n seconds, and would save all but 30 s of that.
func TestGapOfOneIterationIsThatOfItsQueue(t *testing.T) {
	r := rushHour(t, "s,t,20000,20,600 s,b,20000,20,4000 b,t,600,20,4000", "iterations: 1, interval: 5 min", "").Run()
	r.Expect("city.gap", (1800.0-30)/(1800+1000), 0.01)
	r.Expect("city.last_gap", r.Number("city.gap"), 0)
}

func TestOneJamInALargeTownGetsAWarning(t *testing.T) {
	r := town(t, "s,t,2000,20,60 s,b,1000,20,4000 b,t,1600,20,4000 a,t,40000,20,9000",
		"matrix: m.csv, iterations: 1", "", "m.csv", "from,to,trips\ns,t,120\na,t,3000\n").Run()
	r.Expect("city.gap", 0.03, 0.015)
	expectWarning(t, r.Final.Warnings(), "not in equilibrium")
}

func TestLuckAtLightsIsNoGap(t *testing.T) {
	r := town(t, "s,t,600,20,1800 s,b,400,20,1800 b,t,400,20,1800", "trips: t.csv, signals: l.csv", "",
		"t.csv", tripsHeader+"1 s,s,t\n", "l.csv", "junction,from,cycle,green\nt,s,60 s,30 s\n").Run()
	r.Expect("city.trip_time", 59, 0)
	r.Expect("city.gap", 0, 0)
}

func TestTroublesOfEarlierIterationsGetNoWarning(t *testing.T) {
	r := town(t, "s,t,600,10,1", "trips: t.csv, iterations: 2", "",
		"t.csv", tripsHeader+steadyTrips("s", 5, 1)).Run(2)
	expectFates(t, r, [4]float64{5, 0, 0, 0})
	r.Expect("city.abandoned", 3, 0)
	expectSoundRun(t, r)
}

func TestTrafficIteratesUntilBothRoutesAreEquallyFast(t *testing.T) {
	regions := tier.Pick(nil, []int{2, 3})
	r := rushHour(t, narrowBridge, "until_gap: 0.02, planners: 3", "").Run(regions...)
	expectFates(t, r, [4]float64{1200, 0, 0, 0})
	r.Expect("city.trip_time", 130, 5)
	r.Expect("city.gap", 0.01, 0.01)
	if n := r.Number("city.iterations"); n <= 2 || n >= 50 {
		t.Errorf("got %g iterations, want more than 2 and fewer than the limit", n)
	}
	expectSoundRun(t, r)

	for _, scale := range []string{"0", "0.1"} {
		rushHour(t, narrowBridge, "until_gap: 0.02, scale: "+scale, "").Run(2).
			Expect("city.iterations", 2, 0)
	}

	r = rushHour(t, narrowBridge, "until_gap: 0.001, iterations: 4", "").Run(2)
	r.Expect("city.iterations", 4, 0)
	expectWarning(t, r.Final.Warnings(), "allow more iterations")
}

func TestStatisticsOfPlatformsCanCoverTheLastIteration(t *testing.T) {
	iterations := tier.Pick(4, 20)
	van := fmt.Sprintf(`templates:
  van:
    vars: {left: 0 s}
    parts: {move: {is: driver, roads: city, speed: 30 m/s}}
    rules:
      - {at: 30 min, do: "left = now; move.go(point(120 m, 0 m))", if: self == early}
      - {at: %g h, do: "left = now; move.go(point(120 m, 0 m))", if: self == late}
      - {on: move.arrived, do: "observe(took, now - left)"}
platforms: [{template: van, name: early}, {template: van, name: late}]
`, 3*float64(iterations)-2.5)
	settings := fmt.Sprint("iterations: ", iterations, ", period: 3 h, flows: {bridge: {link: a>t}}")
	all := rushHour(t, narrowBridge, settings, van).Run()
	all.Expect("took.count", 2, 0)
	last := rushHour(t, narrowBridge, settings+", statistics: last", van).Run(2)
	last.Expect("took.count", 1, 0)
	last.Expect("took.mean", all.Number("took.min"), 0)
	for _, name := range []string{"trip_time", "first_trip_time", "gap", "flows.bridge"} {
		last.Expect("city."+name, all.Number("city."+name), 0)
	}
	if got, want := last.Final.Warnings(), all.Final.Warnings(); !slices.Equal(got, want) {
		t.Errorf("got the warnings %q, want %q", got, want)
	}
	if tier.IsFull() { // the gap needs many iterations
		rushHour(t, narrowBridge, settings+", until_gap: 0.02", van).Run().
			Expect("took.count", 1, 0)
	}
}

// The bridge needs two hours for the traffic of the first iteration.
func TestAJamThatReachesIntoTheLastIterationGetsAWarning(t *testing.T) {
	const van = `templates:
  van:
    parts: {move: {is: driver, roads: city, speed: 30 m/s}}
    rules: [{at: 55 min, do: "move.go(point(120 m, 0 m))"}]
platforms: [{template: van}]
`
	for _, c := range []struct {
		settings, platforms string
		warns               bool
	}{
		{"period: 70 min, statistics: last", van, true},
		{"period: 3 h, statistics: last", van, false},
		{"period: 70 min", van, false},
		{"period: 70 min, statistics: last", "", false},
	} {
		r := rushHour(t, narrowBridge, "iterations: 2, "+c.settings, c.platforms).Run()
		warnings := strings.Join(r.Final.Warnings(), "\n")
		if strings.Contains(warnings, "iteration 1 ended before its traffic") != c.warns {
			t.Errorf("%+v: got the warnings %q", c, warnings)
		}
	}
}

// The bridge is closed. Drivers who know take 150 s, and the others turn off at a and take 180 s.
func TestDriversFindAnUnknownClosureWhenTheyReachIt(t *testing.T) {
	const links = "s,a,600,10,3600 a,t,600,10,3600 a,b,600,10,3600 s,b,900,10,3600 b,t,600,10,3600"
	const closure = ", changes: {link: a>t, closed: true, for: 90 min, known: "
	learnings := []string{"iterations: 1", "iterations: 3", "until_gap: 0.02"}
	for _, learning := range tier.Pick(learnings[:1], learnings) {
		rushHour(t, links, learning+closure+"true}", "").Run().Expect("city.trip_time", 150, 1e-6)
		r := rushHour(t, links, learning+closure+"false}", "").Run(2)
		r.Expect("city.trip_time", 180, 1e-6)
		expectSoundRun(t, r)
	}

	// Nobody can learn to avoid the jam of an accident, so that jam is no reason for a warning.
	r := rushHour(t, links, "until_gap: 0.02, changes: {link: a>t, capacity: 600/h, known: false}", "").Run()
	r.Expect("city.first_trip_time", 120, 1e-6)
	r.Expect("city.trip_time", 120+3*1199.0/2, 1e-3)
	expectSoundRun(t, r)

	rushHour(t, links, "changes: {link: a>t, closed: true, known: false}", "").Refused("needs an end")
}

// In the first iteration, the queue for the narrow bridge also blocks the way to the bypass.
func TestNoTripWaitsLongAtHomeBesideAShortDetour(t *testing.T) {
	tier.Full(t)
	const links = "s,t,1600,20,4000 " + narrowBridge
	const closure = "changes: {link: s>t, closed: true, for: 1 h}"
	for _, iterations := range []string{"4", "8"} {
		r := rushHour(t, links, closure+", iterations: "+iterations, "").Run(2)
		if n := r.Number("city.postponed"); n > 20 {
			t.Errorf("%g trips wait in iteration %s, want only the 20 of the last minute", n, iterations)
		}
	}
}

func TestAJamThatIsTooShortToLearnGetsAWarning(t *testing.T) {
	tier.Full(t)
	const links = "s,t,1600,20,4000 s,a,600,20,4000 a,t,1400,20,600"
	const closure = "until_gap: 0.02, changes: {link: s>t, closed: true, from: 15 min, for: 30 min}, "
	for settings, want := range map[string]string{
		"scale: 1":        "set an interval of at most",
		"scale: 0.3":      "",
		"interval: 5 min": "",
	} {
		r := rushHour(t, links, closure+settings, "").Run()
		expectWarningOn(t, r.Final.Warnings(), "is rough", want)
	}
}

// An assumed plan lets 810 vehicles an hour through each street of 1,800.
func TestAnOverloadedLightWithAnAssumedPlanGetsAWarning(t *testing.T) {
	const plan = "junction,from,cycle,green\nt,a,60 s,20 s\n"
	for _, c := range []struct {
		name, settings         string
		length, trips, seconds int
		warns                  bool
	}{
		{"a busy hour", "", 2000, 1200, 3, true},
		{"a link too short for the queue", "", 45, 1200, 3, true},
		{"a brief peak", "", 2000, 120, 1, true},
		{"short intervals", "interval: 20 s", 2000, 1200, 3, true},
		{"traffic that fits", "", 2000, 600, 6, false},
		{"short intervals of traffic that fits", "interval: 20 s", 2000, 600, 6, false},
		{"a plan of the user's own", "signals: p.csv", 2000, 1200, 3, false},
		{"no lights", "signals: none", 2000, 1200, 3, false},
	} {
		links := fmt.Sprintf("from,to,one_way,length (m),capacity (veh/h),signal,name\n"+
			"s,a,yes,9000,3600,no,Long Road\na,t,yes,%d,1800,yes,Mill Lane\n", c.length)
		text := "services: {city: {is: roads, file: l.csv, trips: t.csv, " + c.settings + "}}"
		r := platformtest.New(t, platforms.Model(), text, "l.csv", links, "p.csv", plan,
			"t.csv", tripsHeader+steadyTrips("s", c.trips, float64(c.seconds))).Run()
		warns := slices.ContainsFunc(r.Final.Warnings(), func(w string) bool {
			return strings.Contains(w, `on Mill Lane at junction "t" from "a"`) &&
				strings.HasSuffix(w, "[overloaded-light: city]")
		})
		if warns != c.warns {
			t.Errorf("%s: got the warnings %q", c.name, r.Final.Warnings())
		}
	}
}

// The light at market has a plan of the user's own, and its queue fills the link from cross.
func TestTheLightOfAnIdleSideStreetGetsNoWarning(t *testing.T) {
	const links = "from,to,one_way,length (m),signal\n" +
		"gate,cross,yes,500,no\ncross,market,yes,15,yes\nmarket,yard,yes,500,no\nlane,cross,yes,200,yes\n"
	for _, trips := range []int{4, 31} {
		r := platformtest.New(t, platforms.Model(),
			"services: {city: {is: roads, file: l.csv, matrix: m.csv, signals: p.csv}}", "l.csv", links,
			"p.csv", "junction,from,cycle,green,start\nmarket,cross,60 s,20 s,27 s\n",
			"m.csv", fmt.Sprintf("from,to,trips\ngate,yard,600\nlane,yard,%d\n", trips)).Run()
		expectWarningOn(t, r.Final.Warnings(), "is overloaded", "")
	}
}

// A long dead end makes the network so large that planners take snapshots.
func TestALargeNetworkFindsTheFreeExitOfACarPark(t *testing.T) {
	run := func(deadEnd int, settings string) *platformtest.Result {
		nodes := []byte("name,x (m),y (m)\ns,0,0\na,50,0\nb,0,700\nt,500,0\n")
		links := []byte("from,to,length (m),speed_limit (m/s),capacity (1/h)\n" +
			"s,a,50,10,1800\na,t,450,10,3600\ns,b,700,10,3600\nb,t,800,10,3600\nt,0,100,10,1800\n")
		for i := range deadEnd {
			nodes = fmt.Appendf(nodes, "%d,%d,0\n", i, 600+100*i)
			if i > 0 {
				links = fmt.Appendf(links, "%d,%d,100,10,1800\n", i-1, i)
			}
		}
		service := "services: {city: {is: roads, file: l.csv, nodes: n.csv, trips: t.csv, interval: 5 min, "
		return platformtest.New(t, platforms.Model(), service+settings+"}}", "l.csv", string(links),
			"n.csv", string(nodes), "t.csv", tripsHeader+steadyTrips("s", 3000, 1.2)).Run(2)
	}
	for _, settings := range []string{"iterations: 3", "until_gap: 0.05"} {
		small, large := run(1, settings), run(5100, settings)
		want := small.Number("city.trip_time")
		if first := large.Number("city.first_trip_time"); first < 3*want {
			t.Fatalf("%s: the first iteration takes %g s and the last %g s, want a jam", settings, first, want)
		}
		large.Expect("city.trip_time", want, want/10)
	}
}
