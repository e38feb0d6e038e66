package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
)

// search runs a command to its end. It observes the waypoints, and the length of the path.
func (s moverSpace) search(t *testing.T, command string, rules ...string) *platformtest.Result {
	return s.scenario(t, `
  corner: ahead(far, 0 deg, 500 m)
end: 9 h
routes: {line: [home, far, corner], dot: [far]}
areas: {pond: {centre: home, radius: 800 m}, sea: {centre: home, radius: 9 km}}
templates:
  boat:
    parts: {move: {is: mover, speed: 10 m/s, pause: 20 s}}
    rules:
      - {on: start, do: "`+command+`"}
      - on: move.waypoint
        do: observe(number, it.number); observe(off, distance(corner)); observe(path, move.travelled)
      - `+strings.Join(append(rules, "{at: 8 h, do: count(ends)}"), "\n      - ")+`
platforms: [{template: boat, at: home}]`).Run(3)
}

func TestAResumedPatternHasTheSameWaypointsAndIsLongerByTheDetour(t *testing.T) {
	const leave = `{at: %d s, do: "move.go(ahead(position, 200 deg, 300 m))"}`
	inEachMoverSpace(t, func(t *testing.T, s moverSpace) {
		for command, leaves := range map[string][]int{
			"move.sweep(pond, 400 m)":         {100, 333},
			"move.sweep(sea, 3 km)":           {1200, 1700, 2100},
			"move.square(home, 200 m, 600 m)": {10, 130},
			"move.follow(line)":               {50, 160},
		} {
			plain := s.search(t, command)
			for _, at := range leaves {
				// The way back is interrupted too, and an orbit is not taken for a search.
				r := s.search(t, command, fmt.Sprintf(leave, at),
					fmt.Sprintf("{at: %d s, do: move.resume()}", at+40),
					fmt.Sprintf(`{at: %d s, do: "move.orbit(home, 1 km); move.stop()"}`, at+50),
					fmt.Sprintf("{at: %d s, do: move.resume(); move.resume()}", at+60))
				r.Expect("number.count", plain.Number("number.count"), 0)
				r.Expect("number.sum", plain.Number("number.sum"), 0)
				r.Expect("off.sum", plain.Number("off.sum"), 0.01)
				r.Expect("path.max", plain.Number("path.max")+600, 0.01)
			}
		}
	})
}

func TestResumeGoesStraightToAFirstWaypoint(t *testing.T) {
	r := moverSpaces()[0].search(t, "move.follow(dot)",
		"{at: 10 s, do: move.head(90 deg)}", "{at: 30 s, do: move.resume()}")
	r.Expect("path.max", 1000, 1e-6)
}

func TestResumeTakesUpTheSearchThatAnotherSearchHasInterrupted(t *testing.T) {
	r := moverSpaces()[0].search(t, "move.follow(line)",
		`{at: 50 s, do: "move.square(position, 100 m)"}`, "{at: 55 s, do: move.resume()}")
	r.Expect("path.max", 1500+2*50, 1e-6)
}

func TestResumeWandersOnAndOtherwiseDoesNothing(t *testing.T) {
	plane := moverSpaces()[0]
	const look = `{at: 7 h, do: "observe(wanders, 1 if move.mode == wander else 0)"}`
	plane.search(t, "move.wander(pond)", "{at: 9 min, do: move.stop()}",
		"{at: 1 h, do: move.resume()}", look).Expect("wanders.max", 1, 0)
	plane.search(t, "move.follow(line)", "{every: 7 s, do: move.resume()}").Expect("path.max", 1500, 1e-6)
}
