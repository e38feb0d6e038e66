package platforms_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

// moverSpace is a space with a home at which its seams are near. The place far is 1 km east of it.
type moverSpace struct{ name, space, home string }

func moverSpaces() []moverSpace {
	return []moverSpace{
		{"plane", "", "[100 m, 200 m]"},
		{"flat", "space: {kind: plane, max: [20 km, 20 km]}", "[9900 m, 9800 m]"},
		{"torus", "space: {kind: torus, size: [20 km, 20 km]}", "[19900 m, 19800 m]"},
		{"earth", "space: {kind: earth}", "{lat: 50 deg, lon: 179.999 deg}"},
	}
}

func (s moverSpace) scenario(t *testing.T, text string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), s.space+"\nplaces:\n  home: "+s.home+"\n  far: ahead(home, 90 deg, 1 km)"+text)
}

func inEachMoverSpace(t *testing.T, test func(t *testing.T, s moverSpace)) {
	spaces := moverSpaces()
	if !tier.IsFull() && !testing.Short() { // the tests share the spaces out by their names
		spaces = spaces[len(t.Name())%len(spaces):][:1]
	}
	for _, s := range spaces {
		if testing.Short() && s.name != "earth" {
			continue
		}
		t.Run(s.name, func(t *testing.T) { test(t, s) })
	}
}

// trip is one platform with a mover at home. It observes its arrivals and where it is at 1 h.
func (s moverSpace) trip(t *testing.T, settings string, rules ...string) *platformtest.Case {
	return s.scenario(t, `
  corner: ahead(far, 0 deg, 500 m)
end: 61 min
routes: {line: [home, far, corner], dot: [far], same: [far, far, far], twice: [far, far, corner, corner]}
areas: {pond: {centre: home, radius: 800 m}}
templates:
  boat:
    parts:
      move: {is: mover, `+settings+`}
    rules:
      - on: move.arrived
        do: observe(arrived, now)
      - on: move.waypoint
        do: observe(waypoint, it.number)
      - at: 1 h
        do: |
          observe(travelled, move.travelled)
          observe(from_home, distance(home))
          observe(from_far, distance(far))
          observe(idle, 1 if move.idle else 0)
      - `+strings.Join(rules, "\n      - ")+`
platforms: [{template: boat, at: home}]
`)
}

func moverStart(script string) string { return fmt.Sprintf("{on: start, do: %q}", script) }

func moverAt(at, script string) string { return fmt.Sprintf("{at: %s, do: %q}", at, script) }

func TestEachCommandOfAMoverTakesItsTimeInEverySpace(t *testing.T) {
	type results map[string]float64
	for _, c := range []struct {
		name  string
		rules []string
		want  results
	}{
		{"go", []string{moverStart("move.go(far)")}, results{"arrived.max": 100, "arrived.count": 1, "from_far.max": 0, "travelled.max": 1000, "idle.max": 1}},
		{"head", []string{moverStart("move.head(90 deg)"), moverAt("100 s", "move.stop()")}, results{"arrived.count": 0, "from_far.max": 0, "idle.max": 1}},
		{"follow", []string{moverStart("move.follow(line)")}, results{"arrived.max": 150, "waypoint.count": 3, "waypoint.mean": 2}},
		{"pause", []string{moverStart("move.follow(line, pause=20 s)")}, results{"arrived.max": 190, "travelled.max": 1500}},
		{"reverse", []string{moverStart("move.follow(line, reverse=True)")}, results{"arrived.max": 150 + math.Hypot(100, 50), "from_home.max": 0}},
		{"loop", []string{moverStart("move.follow(line, loop)")}, results{"arrived.count": 0, "waypoint.count": 42, "travelled.max": 36000, "idle.max": 0}},
		{"back and forth", []string{moverStart("move.follow(line, back_and_forth)")}, results{"waypoint.count": 49, "from_home.max": 0}},
		{"one point", []string{moverStart("move.follow(dot, loop)")}, results{"arrived.max": 100, "waypoint.count": 1, "idle.max": 1}},
		{"equal points", []string{moverStart("move.follow(same, back_and_forth)")}, results{"arrived.max": 100, "waypoint.count": 3, "idle.max": 1}},
		{"legs of no length", []string{moverStart("move.follow(twice)")}, results{"arrived.max": 150, "waypoint.count": 4}},
		{"go nowhere", []string{moverAt("5 s", "move.go(position)")}, results{"arrived.max": 5, "arrived.count": 1, "travelled.max": 0}},
		{"square", []string{moverStart("move.square(far, 100 m, radius=200 m)")}, results{"arrived.max": 100 + 10*(1+1+2+2+3+3+4+4+4), "waypoint.count": 10}},
		{"sweep", []string{moverStart("move.sweep(pond, 400 m)")}, results{"waypoint.count": 8, "arrived.count": 1}},
		{"set_speed", []string{moverStart("move.go(far)"), moverAt("50 s", "move.set_speed(25 m/s)")}, results{"arrived.max": 70}},
		{"no speed", []string{moverStart("move.set_speed(0 m/s); move.go(far)"), moverAt("50 s", "move.set_speed(10 m/s)")}, results{"arrived.max": 150}},
		{"failure", []string{moverStart("move.follow(line)"), moverAt("30 s", "move.fail()"), moverAt("90 s", "move.repair()")}, results{"arrived.max": 210, "travelled.max": 1500}},
		{"command while off", []string{moverStart("move.switch_off(); move.go(far)"), moverAt("9 s", "move.switch_on()")}, results{"arrived.max": 109}},
		{"command on arrival", []string{moverStart("move.go(far)"), `{on: move.arrived, once: true, do: "move.go(home)"}`}, results{"arrived.max": 200, "arrived.count": 2}},
		{"command as it arrives", []string{moverStart("move.go(far)"), moverAt("100 s", "move.go(home)")}, results{"arrived.max": 200, "from_home.max": 0}},
		{"travelled", []string{moverStart("move.follow(line)"), `{when: move.travelled >= 1200 m, do: "observe(passed, now)"}`}, results{"passed.max": 120}},
		{"attributes", []string{moverStart("move.follow(line)"), moverAt("110 s", "if move.mode == follow and move.target == nobody: observe(left, distance(move.destination))")},
			results{"left.max": 400}},
	} {
		t.Run(c.name, func(t *testing.T) {
			inEachMoverSpace(t, func(t *testing.T, s moverSpace) {
				r, tolerance := s.trip(t, "speed: 10 m/s", c.rules...).Run(4), 1e-5
				if s.name == "earth" && c.name == "reverse" {
					tolerance = 0.01 // the angle at far is not quite right
				}
				for path, want := range c.want {
					r.Expect(path, want, tolerance)
				}
			})
		})
	}
}

func TestAnOrbitKeepsItsRadiusAndTheTimeOfALap(t *testing.T) {
	inEachMoverSpace(t, func(t *testing.T, s moverSpace) {
		for clockwise, bearing := range map[string]float64{"True": 0, "False": 180} {
			r := s.trip(t, "speed: 10 m/s", moverStart("move.orbit(far, 500 m, clockwise="+clockwise+")"),
				`{at: 50 s, every: 7 s, do: "observe(radius, distance(far))"}`,
				moverAt(fmt.Sprint(50+10.25*100*math.Pi, " s"), fmt.Sprintf("observe(miss, distance(ahead(far, %g deg, 500 m)))", bearing))).Run(3)
			r.Expect("radius.min", 500, 0.5)
			r.Expect("radius.max", 500, 0.5)
			r.Expect("miss.max", 0, 0.5)
			r.Expect("waypoint.count", 0, 0)
		}
	})
}

func TestAWandererStaysInItsAreaAndPauses(t *testing.T) {
	inEachMoverSpace(t, func(t *testing.T, s moverSpace) {
		r := s.trip(t, `speed: 10 m/s, pause: "uniform(20 s, 40 s)"`, moverStart("move.wander(pond)"), `{every: 5 s, do: "observe(out, distance(home))"}`).Run(4)
		r.Expect("out.max", 700, 100)
		pauses := (3600 - r.Number("travelled.max")/10) / r.Number("waypoint.count")
		if pauses < 25 || pauses > 35 {
			t.Errorf("the mean pause is %g s", pauses)
		}
	})
}

func TestAMoverFollowsTheRouteOfItsSettings(t *testing.T) {
	r := moverSpaces()[0].trip(t, "speed: 10 m/s, route: line, repeat: back_and_forth, pause: 5 s", moverAt("1 s", "observe(waits, speed)")).Run()
	r.Expect("waits.max", 0, 0)
	r.Expect("waypoint.count", 46, 0)
}

func TestACourseOnTheEarthIsKept(t *testing.T) {
	r := moverSpaces()[3].trip(t, "speed: 250 m/s", moverStart("move.head(90 deg)"), moverAt("1 h", "observe(lat, position.lat)")).Run(4)
	r.Expect("lat.max", 50, 0.01) // a great circle would end at 49.3
	r.Expect("travelled.max", 900e3, 1e-3)
}

func TestAMoverClimbsAndHoldsItsAltitude(t *testing.T) {
	for s, axis := range map[moverSpace]string{moverSpaces()[0]: "z", moverSpaces()[3]: "alt"} {
		up := func(at, name string) string { return moverAt(at, "observe("+name+", position."+axis+")") }
		r := s.trip(t, "speed: 10 m/s, altitude: 240 m, climb: 2 m/s", moverStart("move.follow(line)"), up("110 s", "climbing"), up("140 s", "level"),
			moverAt("200 s", "move.set_altitude(40 m)"), up("250 s", "sinking"), up("1 h", "last")).Run(4)
		for path, want := range map[string]float64{"climbing.max": 220, "level.max": 240, "sinking.max": 140, "last.max": 40, "arrived.max": 150} {
			r.Expect(path, want, 1e-5)
		}
		above := map[string]string{"z": "point(far.x, far.y, 600 m)", "alt": "point(far.lat, far.lon, 600 m)"}[axis]
		straight := map[string]float64{"z": math.Hypot(100, 60), "alt": 100}[axis]
		for settings, want := range map[string][2]float64{"": {straight, 600}, ", climb: 2 m/s": {300, 600}, ", altitude: 0 m": {100, 0}} {
			r = s.trip(t, "speed: 10 m/s"+settings, moverStart("move.go("+above+")"), up("1 h", "last")).Run(4)
			r.Expect("arrived.max", want[0], 1e-5)
			r.Expect("last.max", want[1], 1e-5)
		}
	}
}

func TestAMoverStopsWhenItsStoreIsEmptyAndGoesOnWhenRefilled(t *testing.T) {
	for _, draws := range []string{"consumption: 10 L/km", "drain: 0.1 L/s", "consumption: 5 L/km, drain: 3 L/min"} {
		r := moverSpaces()[3].trip(t, "speed: 10 m/s, route: line, "+draws+"}\n      tank: {is: store, capacity: 20 L, level: 4 L",
			`{on: tank.empty, do: "observe(dry, now)"}`, moverAt("99 s", "observe(stands, distance(home))"),
			moverAt("100 s", "tank.add(15 L)"), moverAt("1 h", "observe(left, tank.level / 1 L)")).Run(2)
		for path, want := range map[string]float64{"dry.max": 40, "stands.max": 400, "arrived.max": 210, "left.max": 4} {
			r.Expect(path, want, 1e-5)
		}
	}
}

func TestRulesThatArriveForEverAtOneInstantEndTheRun(t *testing.T) {
	inEachMoverSpace(t, func(t *testing.T, s moverSpace) {
		_, err := s.trip(t, "speed: 7 m/s", moverStart("move.go(far)"), `{on: move.arrived, do: "move.go(far)"}`).Try(node.Options{})
		if err == nil || !strings.Contains(err.Error(), "trigger each other") {
			t.Errorf("got %v", err)
		}
	})
}

func TestMistakesInAMoverAreNamed(t *testing.T) {
	flat, stop := moverSpaces()[1], moverStart("move.stop()")
	for _, c := range [][3]string{
		{"speed: 5 m", moverStart("move.go(far)"), "expected a speed"},
		{`speed: "exponential(5 m/s)"`, stop, "the maximum value must be known"},
		{"speed: 5 m/s, repeat: loop", stop, "no route to repeat"},
		{"speed: 5 m/s, altitude: 5 m", stop, "no third axis"},
		{"speed: 5 m/s, climb: 5 m/s", stop, "no third axis"},
		{"speed: 5 m/s", moverStart("move.set_altitude(5 m)"), "no third axis"},
		{"speed: 5 m/s", moverStart("move.set_speed(move.speed * 2)"), "the maximum speed of set_speed must be known"},
		{"speed: 5 m/s", moverStart("move.dock(parent)"), "no template carries it"},
		{"speed: 5 m/s", moverStart("move.sweep(pond, 0 m)"), "at least 1 mm"},
		{"speed: 5 m/s", moverStart("move.follow(line, lop)"), "loop"},
		{"speed: 5 m/s, drain: 1 kW", stop, "needs a store"},
		{"speed: 5 m/s, store: tank", stop, "consumes nothing"},
		{"speed: 5 m/s, drain: 1 kW}\n      tank: {is: store, capacity: 5 L", stop, "m3/s"},
		{"speed: 5 m/s, drain: -1 L/s}\n      tank: {is: store, capacity: 5 L", stop, "a negative amount"},
	} {
		flat.trip(t, c[0], c[1]).Refused(c[2])
	}
}
