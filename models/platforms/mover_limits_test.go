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
)

func limitedAnswer(t *testing.T, name string, changes ...string) *platformtest.Result {
	text := strings.Replace(string(readFile(t, "testdata/answers/"+name+".yaml")), "model: platforms\n", "", 1)
	return platformtest.New(t, platforms.Model(), strings.NewReplacer(changes...).Replace(text)).Run(2)
}

func TestATurnHasTheRadiusOfItsTightestLimit(t *testing.T) {
	for limits, radius := range map[string]float64{
		"bank: 30 deg":                          100 * 100 / (9.80665 * math.Tan(math.Pi/6)),
		"bank: 30 deg, turn_rate: 3 deg/s":      100 / (3 * math.Pi / 180),
		"turn_radius: 2 km, turn_rate: 3 deg/s": 2000,
	} {
		for _, space := range [][]string{nil, {"space: {kind: earth}", "", "{lat: 50 deg, lon: 8 deg}", "[0 m, 0 m]"}} {
			r := limitedAnswer(t, "turn", append(space, "bank: 30 deg", limits)...)
			t.Logf("%s: the radius is %.3f m, of %.3f m", limits, r.Number("radius"), radius)
			r.Expect("radius", radius, 1e-4*radius)
			r.Expect("half_turn", math.Pi*radius/100, 5e-3*math.Pi*radius/100)
		}
	}
}

func TestAMoverStartsAndStopsInTheKnownTimesAndDistances(t *testing.T) {
	for _, space := range [][]string{nil, {"end:", "space: {kind: earth}\nend:", "{template: car}", "{template: car, at: 'point(0, 0)'}"}} {
		r := limitedAnswer(t, "acceleration", space...)
		for name, want := range map[string]float64{"run_up_time": 30.0 / 2, "run_up": 900.0 / 4, "braking_time": 30.0 / 5, "braking": 900.0 / 10,
			"trip_time": 15 + (1000-225-90)/30.0 + 6, "hop_time": math.Sqrt(2 * 70 * (1.0/2 + 1.0/5))} {
			r.Expect(name+".sum", want, 1e-5)
		}
	}
}

// A mover gets random commands, some of them again and again, and then a last one that must end.
// Its course and speed are sampled every second.
const limitedTrips = `
end: 40 min
seed: %d
%s
areas: {near: {centre: home, radius: %g m}}
routes: {lane: [home, "ahead(home, 10 deg, 40 m)", "ahead(home, 100 deg, 200 m)", "ahead(home, 100 deg, 201 m)"]}
templates:
  post: {}
  boat:
    parts: {move: {is: mover, speed: 4 m/s}}
    rules: [{on: start, do: "move.head(uniform(0 deg, 360 deg))"}]
  car:
    vars: {goal: home, done: false, last: 0, was_speed: 0 m/s, was_course: 0 deg}
    parts: {move: {is: mover, speed: 20 m/s, %s}}
    rules:
      - every: exponential(6 s)
        if: now < 40 s
        do: |
          k = randint(0, 5)
          if k == 0:
            move.head(uniform(0 deg, 360 deg))
          elif k == 1:
            move.stop()
          elif k == 2:
            move.set_speed(uniform(12 m/s, 20 m/s))
          elif k == 3:
            move.wander(near, pause=2 s)
          elif k == 4:
            move.orbit(home, 300 m)
          else:
            move.sweep(near, 100 m)
      - at: 40 s
        do: |
          goal = anywhere(near); last = randint(1, 7)
          if last == 1:
            goal = position
          if last <= 3:
            move.go(goal)
          elif last == 4:
            goal = ahead(home, 100 deg, 201 m); move.follow(lane)
          elif last == 5:
            goal = home; move.pursue(mast)
          elif last == 6:
            move.intercept(ferry)
          else:
            move.pursue(ferry, within=5 m)
      - {every: 0.37 s, if: last == 3 and not done, do: move.go(goal)}
      - on: move.arrived
        if: last > 0
        do: |
          done = true; observe(took, now - 40 s)
          observe(off, distance(goal) if last <= 5 else max(distance(ferry) - 5 m, 0 m))
      - {on: move.arrived, if: last > 0 and last <= 4, after: 1 min, do: "observe(rolled, distance(goal))"}
      - {at: 39 min, if: not done, do: "observe(stuck, last)"}
      - every: 1 s
        if: now < 3 min
        do: |
          observe(speeding, abs(speed - was_speed))
          if speed > 0 m/s and was_speed > 0 m/s:
            observe(turning, abs((course - was_course + 180 deg) %% 360 deg - 180 deg))
          was_speed = speed; was_course = course
platforms: [{template: post, name: mast, at: home}, {template: boat, name: ferry, in: near}, {template: car, count: 14, in: near}]
`

func TestAMoverKeepsItsLimitsAndReachesEveryGoal(t *testing.T) {
	spaces := []string{"places: {home: [0 m, 0 m]}", "space: {kind: earth}\nplaces: {home: {lat: 70 deg, lon: 180 deg}}",
		"space: {kind: torus, size: [20 km, 20 km]}\nplaces: {home: [0 m, 0 m]}"}
	turns := []string{"turn_rate: 6 deg/s", "turn_radius: 150 m", "bank: 15 deg, turn_rate: 10 deg/s", "pause: 0 s"}
	for seed, end := tier.Seeds(8); seed < end; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			limits := turns[seed%4]
			up := 0.3 + 3*r.Float64()
			down := 0.3 + 3*r.Float64()
			if seed%8 > 2 {
				limits += fmt.Sprintf(", acceleration: %g m/s2, deceleration: %g m/s2", up, down)
			}
			got := sensing(t, fmt.Sprintf(limitedTrips, seed, spaces[seed%3], []float64{30, 400}[r.IntN(2)], limits)).Run()
			if got.Number("took.count") != 14 || got.Number("took.max") > 900 {
				t.Errorf("with %s: got times %v and stuck %v, want 14 times of at most 900 s",
					limits, got.Results["took"], got.Results["stuck"])
			}
			got.Expect("off.max", 0, 0.002)
			if got.Number("rolled.count") > 0 {
				got.Expect("rolled.max", 0, 0.002)
			}
			// Each of two samples is within half a step of the smooth motion.
			got.Expect("turning.max", 0, []float64{6, 20.0 / 150 * 180 / math.Pi, 10, 180}[seed%4]*1.01+5)
			if seed%8 > 2 {
				got.Expect("speeding.max", 0, max(up, down)+1.001)
			}
		})
	}
}

func TestAMoverWithLimitsSettlesOnItsOrbit(t *testing.T) {
	for _, c := range []struct{ asked, flown, tolerance float64 }{{5000, 5000, 0.005}, {1500, 1500, 0.02}, {100, 1000, 0.05}} {
		r := sensing(t, fmt.Sprintf(`
end: 40 min
areas: {sky: {centre: [0 m, 0 m], radius: 6 km}}
templates:
  plane:
    parts: {move: {is: mover, speed: 100 m/s, turn_radius: 1 km, start_course: "uniform(0 deg, 360 deg)"}}
    rules:
      - {on: start, do: "move.orbit(point(0 m, 0 m), %g m, chance(0.5))"}
      - {at: 30 min, every: 7 s, do: "observe(radius, distance(point(0 m, 0 m)))"}
platforms: [{template: plane, count: 4, in: sky}]
`, c.asked)).Run()
		t.Log(r.Number("radius.min"), r.Number("radius.max"))
		r.Expect("radius.min", c.flown, c.tolerance*c.flown)
		r.Expect("radius.max", c.flown, c.tolerance*c.flown)
	}
}

func TestExtremeLimitsAndInputsFailNoRun(t *testing.T) {
	tier.Full(t)
	for i, limits := range []string{"turn_rate: 1e6 deg/s", "turn_radius: 1e6 m, acceleration: 1e6 m/s2", "bank: 0.001 deg, climb: 1 m/s",
		"bank: 89.9 deg, deceleration: 1e-6 m/s2, start_speed: 9 m/s", "turn_radius: 20 m, turn_rate: 9 deg/s, acceleration: 2 m/s2, climb: 3 m/s"} {
		for _, space := range []string{"{kind: earth}", "{kind: plane, max: [2 km, 2 km, 2 km]}"} {
			c := sensing(t, fmt.Sprintf(`
end: 5 min
space: %s
templates:
  car:
    accepts: {move.go: {}, move.head: {}, move.stop: {}, move.orbit: {}, move.square: {}, move.intercept: {}, move.set_altitude: {}, move.set_speed: {speed: {max: 30 m/s}}}
    parts: {move: {is: mover, speed: 20 m/s, %s}}
platforms: [{template: car, count: 8, at: "point(0, 0)"}]
`, space, limits))
			p := c.Load().Program
			c.Inputs = platformtest.RandomInputs(p, rand.New(rand.NewPCG(uint64(i), 0)), 300, p.End)
			c.Run(2)
		}
	}
}

func TestAMoverThatFailsRollsOutAlongItsStartCourse(t *testing.T) {
	r := sensing(t, `
end: 1 min
templates:
  car:
    parts: {move: {is: mover, speed: 10 m/s, deceleration: 2 m/s2, start_speed: 30 m/s, start_course: 90 deg}}
    rules: [{on: start, do: move.head(90 deg); move.fail()}, {at: 50 s, do: "observe(x, position.x); observe(way, move.travelled)"}]
platforms: [{template: car}]
`).Run()
	r.Expect("x.sum", 225, 1e-5)
	r.Expect("way.sum", 225, 1e-5)
}
