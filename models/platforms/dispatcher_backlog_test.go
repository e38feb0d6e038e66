package platforms_test

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// compareWithPlainCost runs a town with a cost, and with the same in a form that has no short cut.
func compareWithPlainCost(t *testing.T, cost string) {
	run := func(cost string) uint64 {
		return platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 2 h
areas: {town: {centre: [0 km, 0 km], radius: 3 km}}
messages: {job: {at: position, needs: number}}
templates:
  office:
    vars: {bar: 0}
    parts: {desk: {is: dispatcher, task: job, cost: "%s"}}
    rules:
      - rate: 40/h
        do: "bar = randint(0, 5); desk.add(job(anywhere(town), randint(1, 5)), priority=randint(0, 1))"
  van:
    parts:
      move: {is: mover, speed: 5 m/s}
      crew: {is: responder, task: job, rating: "randint(1, 4)"}
    rules:
      - {on: crew.assigned, do: move.go(it.at)}
      - {on: crew.assigned, after: exponential(5 min), do: crew.finish()}
      - {rate: 1/h, do: move.go(anywhere(town))}
platforms: [{template: office}, {template: van, count: 8, in: town}]
`, cost)).Run().Digest
	}
	if run(cost) != run("1 * ("+cost+")") {
		t.Errorf("the cost %s gives another digest than its plain form", cost)
	}
}

func TestRememberedVetoesChangeNoAssignment(t *testing.T) {
	for _, cost := range []string{
		"it.distance if it.rating >= it.task.needs else inf",
		"inf if it.distance > 800 m else -it.idle",
		"uniform(0, 1) if it.idle > it.task.needs * (10 min) else inf",
		"inf if it.rating < 2 else 0 if abs(it.position.x - it.task.at.x) < 200 m else inf",
		"inf if it.rating < it.task.needs else 0 if chance(0.1) else inf",
		"0 if it.task.needs == bar else inf",
		"0 if now > it.task.needs * (20 min) else inf",
		"0 if it.speed > 0 and it.task.needs > 2 else inf",
	} {
		compareWithPlainCost(t, cost)
	}
}
