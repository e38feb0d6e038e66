package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/sim"
)

const firingRange = `
end: 20 s
templates:
  tank:
    parts: {gun: {is: combat, munitions: [shell]}}
    rules:
      - {at: 1 s, do: gun.fire(hut)}
      - {at: 2 s, do: "gun.detonate(position, hut)"}
      - {at: 3 s, do: "gun.detonate(position, hut, result=miss); gun.fail(); gun.fire(hut)"}
  house:
    parts: {gun: {is: combat, radius: 10 m, range: 100 m, munitions: [bomb]}}
    rules:
      - {on: gun.fired, do: "observe(fired, it.distance)"}
      - {on: gun.detonated, do: count(detonated)}
      - {on: gun.hit, do: "observe(hit, now)"}
platforms: [{template: tank, at: [900 m, 0 m]}, {template: house, name: hut, at: [0 m, 0 m]}]`

func TestShotsReachTheirTargetAndPlatformsWithinRange(t *testing.T) {
	c := platformtest.New(t, platforms.Model(), firingRange)
	report := func(at sim.Duration, x float64, result string) {
		c.Send(at*sim.Second, "hut", "gun.report",
			values{"event": "detonation", "munition": "shell", "at.x": x, "at.y": 0, "result": result})
	}
	report(10, 9, "burst")
	report(11, 9, "miss")
	report(12, 11, "impact") // on something else
	report(13, 101, "burst")
	r := c.Run(2)
	for name, want := range map[string]float64{"fired.sum": 900, "detonated": 5, "hit.sum": 2.1 + 10} {
		r.Expect(name, want, 1e-9)
	}
}

func TestCombatLeavesTheDigestOfExerciseAsItWasReleased(t *testing.T) {
	digest := func(path string) uint64 {
		c := platformtest.Open(t, platforms.Model(), path, "end=10 s")
		for at := range sim.Duration(2) {
			c.Send(at*sim.Second, "Pinos", "ships.update", values{"key": 5, "at.lon": -122.1, "at.lat": 36.6})
		}
		return c.Run().Digest
	}
	was, now := digest("../../scenario/released/exercise.txt"), digest("../../scenarios/exercise.yaml")
	if was != now {
		t.Errorf("the digest is %x, and was %x", now, was)
	}
}
