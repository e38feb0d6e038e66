package platforms_test

import (
	"encoding/csv"
	"math"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

const liveTraffic = `
end: 100 s
templates:
  centre:
    accepts: [ships.report, ships.drop]
    parts: {ships: {is: traffic, of: ship, silence: 60 s, limit: 2}}
    rules:
      - {on: ships.added, do: count(added)}
      - {on: ships.dropped, do: "observe(dropped, now)"}
      - {at: 99 s, do: "observe(ignored, ships.ignored); observe(kept, ships.count)"}
  ship:
    parts: {move: {is: reckoner, max_speed: 50 m/s}}
    rules:
      - {on: move.reported, do: "observe(error, it.error)"}
      - {at: 50 s, if: move.key == 7, do: "observe(x, position.x); observe(y, position.y)"}
      - {when: move.key == 13 and move.age > 5 s, do: remove()}
platforms: [{template: centre, name: centre}]`

func TestTrafficKeepsOnePlatformForEachKey(t *testing.T) {
	c := platformtest.New(t, platforms.Model(), liveTraffic)
	report := func(at sim.Duration, key, x, y, speed, course float64) {
		c.Send(at*sim.Second, "centre", "ships.report", values{"key": key, "at.x": x, "at.y": y, "speed": speed, "course": course})
	}
	report(0, 7, 5000, 0, 10, 90)
	report(1, 13, 0, 0, 0, 0) // it removes itself at 6 s
	report(2, 8, 0, 0, 0, 0)  // beyond the limit
	report(20, 7, 5200, 300, 10, 0)
	report(85, 7, 0, 0, 0, 0) // after its silence
	report(85, 7, 0, 0, 0, 0)
	report(90, 13, 0, 0, 0, 0)
	r := c.Run(4)
	for name, want := range map[string]float64{"x.max": 5200, "y.max": 600, "added": 4, "ignored.max": 1, "kept.max": 1, "platforms.ship": 1,
		"dropped.count": 3, "dropped.min": 6.1, "dropped.sum": 6.1 + 80 + 95.1, "error.max": math.Hypot(1, 301)} {
		r.Expect(name, want, 1e-3)
	}
}

const outsideTraffic = `
end: 100 s
sides: {blue: {hostile: [red]}, red: {}}
templates:
  centre:
    side: blue
    accepts: [air.update]
    parts: {air: {is: traffic, of: plane, silence: 1 s}, eye: {is: sensor, range: 50 km, every: 1 s, sees: [hostile, friendly]}}
    rules: [{on: air.added, do: count(added)}, {on: eye.found, do: "count(sided)"}]
  plane:
    parts: {move: {is: reckoner, max_speed: 50 m/s}}
    rules: [{at: 50 s, if: move.key == 1, do: "observe(height, position.UP)"}]
platforms: [{template: centre, name: centre}]
space: `

func TestUpdatesClimbHaveSidesAndJump(t *testing.T) {
	for _, space := range []struct {
		text, east, north, up string
		far                   float64
	}{{"{kind: earth}", "lon", "lat", "alt", 1}, {"{kind: plane, max: [200 km, 200 km, 10 km]}", "x", "y", "z", 1e5}} {
		c := platformtest.New(t, platforms.Model(), strings.Replace(outsideTraffic, "UP", space.up, 1)+space.text)
		update := func(at sim.Duration, key, east, up float64, v values) {
			v["key"], v["at."+space.east], v["at."+space.north], v["at."+space.up] = key, east, 0, up
			c.Send(at*sim.Second, "centre", "air.update", v)
		}
		update(0, 1, 0, 100, values{"climb": 5, "side": "red"})
		update(0, 2, 0, 0, values{}) // it has no side, though its keeper has
		update(0, 3, 0, 0, values{"climb": 1e8, "speed": 1e15})
		update(10, 1, 0, 300, values{"climb": 2, "speed": 10, "side": "red"})
		update(20, 2, space.far, 0, values{})
		update(30, 3, 0, 0, values{"gone": true})
		r := c.Run(3)
		for name, want := range map[string]float64{"height.max": 380, "added": 4, "sided": 1, "platforms.plane": 2} {
			r.Expect(name, want, 1e-3)
		}
	}
}

func TestTrafficOfManyKeysEqualsASet(t *testing.T) {
	c := platformtest.New(t, platforms.Model(), `
end: 10 s
templates:
  centre:
    accepts: [air.report, air.drop]
    parts: {air: {is: traffic, of: plane, limit: 700}}
    rules: [{on: air.added, do: count(added)}, {at: 8 s, do: "observe(kept, air.count); observe(ignored, air.ignored)"}]
  plane: {parts: {move: {is: reckoner, max_speed: 1 m/s}}}
platforms: [{template: centre, name: centre}]`)
	program := c.Load().Program
	r := rand.New(rand.NewPCG(1, 2))
	kept := map[int]bool{}
	added, ignored := 0, 0
	for i := range 6000 {
		key := r.IntN(1000)
		gone := r.Float64() < [...]float64{0.1, 0.95, 0.3}[i/2000] // the list gets long, short and long
		command := participant.Input{Entity: "centre", Name: "air.report", Values: values{"key": float64(key), "at.x": 0.0, "at.y": 0.0}}
		if gone {
			command = participant.Input{Entity: "centre", Name: "air.drop", Values: values{"key": float64(key)}}
		}
		input, err := command.Resolve(program, sim.Time(i)*sim.Time(sim.Millisecond))
		if err != nil {
			t.Fatal(err)
		}
		c.Inputs = append(c.Inputs, input)
		switch {
		case gone:
			delete(kept, key)
		case kept[key]:
		case len(kept) == 700:
			ignored++
		default:
			kept[key] = true
			added++
		}
	}
	result := c.Run(3)
	for name, want := range map[string]int{"added": added, "ignored.max": ignored, "kept.max": len(kept), "platforms.plane": len(kept)} {
		result.Expect(name, float64(want), 0)
	}
}

func TestUpdatesNeedNeitherSidesNorAThirdAxis(t *testing.T) {
	c := platformtest.New(t, platforms.Model(), strings.Replace(liveTraffic, "ships.drop]", "ships.update]", 1))
	c.Send(0, "centre", "ships.update", values{"key": 7, "at.x": 0, "at.y": 0, "speed": 10, "climb": 100})
	c.Send(10*sim.Second, "centre", "ships.report", values{"key": 7, "at.x": 0, "at.y": 100, "speed": 20})
	c.Run(2).Expect("y.max", 900, 1e-3)
}

func TestTrafficNeedsAReckoner(t *testing.T) {
	text := "end: 1 s\ntemplates: {a: {parts: {all: {is: traffic, of: b}}}, b: {}}\nplatforms: [{template: a}]"
	platformtest.New(t, platforms.Model(), text).Refused("b has no reckoner")
}

// harbourReports returns the AIS reports before a time as inputs.
func harbourReports(t *testing.T, before sim.Time) (inputs []sim.Input) {
	file, err := os.ReadFile("../../../shared/data/ny-harbor/ais-2020-06-30.csv")
	if err != nil {
		t.Skip(err)
	}
	rows, err := csv.NewReader(strings.NewReader(string(file))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows[1:] {
		number := func(column int, unit float64) sim.InputValue {
			x, _ := strconv.ParseFloat(row[column], 64)
			return sim.InputValue{Number: x * unit}
		}
		at, _ := time.Parse("2006-01-02T15:04:05", row[0])
		if since := sim.Time(at.Sub(at.Truncate(24 * time.Hour))); since < before {
			inputs = append(inputs, sim.Input{Time: since, Entity: 1, Name: "report",
				Values: []sim.InputValue{number(3, 1), number(1, 1), number(2, 1), {}, number(4, 1852.0/3600), number(5, 1)}})
		}
	}
	return inputs
}

func TestTheLiveHarbourFollowsRealReports(t *testing.T) {
	c := example(t, "harbour-live", "end=4 min")
	p := c.Load().Program
	c.Inputs = harbourReports(t, p.End)
	last := map[float64][]sim.InputValue{}
	for _, in := range c.Inputs {
		if last[in.Values[0].Number] = in.Values; p.Inputs[0].Check(in.Values) != nil {
			t.Fatal(p.Inputs[0].Check(in.Values))
		}
	}
	inBay := 0.0
	for _, v := range last {
		if lon, lat := v[1].Number, v[2].Number; lon > -74.09 && lon < -74 && lat > 40.63 && lat < 40.7 {
			inBay++
		}
	}
	r := c.Run(3)
	r.Expect("platforms.vessel", float64(len(last)), 0)
	r.Expect("in_upper_bay", inBay, 3) // some have crossed its border since they reported
	r.Expect("vessel_lat", last[367782880][2].Number, 0.01)
	r.Expect("vessel_lon", last[367782880][1].Number, 0.01)
}

func TestForksOfTheLiveHarbourSpreadAroundDeadReckoning(t *testing.T) {
	c := example(t, "harbour-live", "end=11 min", "params.vessel=5")
	// This is a course of 270 deg.
	c.Send(0, "traffic", "report", values{"mmsi": 5, "at.lon": -74, "at.lat": 40.6, "speed": "10 m/s", "course": 270 - 409.6})
	image, ends := watchedUntil(t, c.Load().Program, sim.Time(30*sim.Second)), map[float64]bool{}
	for seed := range 4 {
		c.Set = append(c.Set[:2], "seed="+strconv.Itoa(seed+2))
		r, err := c.Try(node.Options{Restore: image.Fork()})
		if err != nil {
			t.Fatal(err)
		}
		r.Expect("vessel_lon", -74.07, 0.04)
		ends[r.Number("vessel_lat")] = true
	}
	if len(ends) != 4 {
		t.Errorf("four forks end at the latitudes %v", ends)
	}
}
