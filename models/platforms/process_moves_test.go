package platforms_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

// patrolWith returns a scenario whose patrol has a process, which starts on line 16. The patrol makes
// 10 m/s, and has fuel for 3 km. The boat leaves after 150 s.
func patrolWith(t *testing.T, mover, rules, script string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 1 h
lookahead: 10 ms
places: {base: [0 m, 0 m], near: [0 m, 500 m], site: [0 m, 1 km], far: [0 m, 9 km]}
routes: {tour: [near, site]}
areas: {bay: {centre: base, radius: 100 m}}
templates:
  boat: {rules: [{at: 150 s, do: remove()}]}
  patrol:
    parts:
      move: {speed: 10 m/s, consumption: 1 L/km, %s}
      tank: {is: store, capacity: 3 L}
      wear: {is: failure, after: 1000 s, repair: 1000 d, parts: [move]}
    rules: [%s]
    process: |
      %s
platforms: [{template: patrol, at: base}, {template: boat, name: ada, at: site}, {template: boat, name: ben, at: far}]
`, mover, rules, strings.ReplaceAll(script, "\n", "\n      ")), "block.geojson", block)
}

const generalMover, roadDriver = "is: mover", "is: driver, roads: block.geojson"

// failsWith is a script that observes the time at which a move fails for a reason.
func failsWith(move, reason string) string {
	return fmt.Sprintf("if not wait(%s):\n  if it.reason == %q: observe(x, now)", move, reason)
}

func TestAWaitForAMoveEndsWithThatMove(t *testing.T) {
	const stamp = "; observe(x, now)"
	general, all := []string{generalMover}, []string{generalMover, roadDriver}
	for _, c := range []struct {
		name          string
		movers        []string
		rules, script string
		// want is the one time that the script observes as x, in seconds.
		want float64
	}{
		{"an arrival", all, "", "wait(move.go(site)); wait(move.go(near))" + stamp, 150},
		{"a move to where it is", all, "", "wait(1 s); wait(move.go(base))" + stamp, 1},
		{"the arrival of an earlier command", all, "", "move.go(base); wait(move.go(site))" + stamp, 100},
		{"its own earlier command", all, "", "wait(move.go(site), 20 s); wait(move.go(base))" + stamp, 40},
		{"a rule on the arrival", all, "{on: move.arrived, once: true, do: move.go(base)}", "wait(move.go(site))" + stamp, 100},
		{"another command", all, "{at: 30 s, do: move.go(base)}", failsWith("move.go(site)", "replaced"), 30},
		{"a command that ends at once", all, "{at: 30 s, do: move.go(position)}", failsWith("move.go(site)", "replaced"), 30},
		{"a stop", all, "{at: 30 s, do: move.stop()}", failsWith("move.go(site)", "replaced"), 30},
		{"a change of speed", general, "{at: 50 s, do: move.set_speed(5 m/s)}", "wait(move.go(site))" + stamp, 150},
		{"a pause", all, "{at: 5 s, do: move.switch_off()}, {at: 9 s, do: move.switch_on()}", "wait(move.go(site))" + stamp, 104},
		{"the last fuel", all, "", "tank.take(2.5 L)\n" + failsWith("move.go(site)", "empty"), 50},
		{"no fuel", all, "", "wait(2 s); tank.take(3 L)\n" + failsWith("move.go(site)", "empty"), 2},
		{"just enough fuel", general, "", "tank.take(2 L); wait(move.go(site))" + stamp, 100},
		{"a refill", all, "", "tank.take(2.5 L)\nwhile not wait(move.go(site)): wait(7 s); tank.fill()\nobserve(x, now)", 107},
		{"no road", []string{roadDriver}, "", "wait(3 s)\n" + failsWith("move.go(far)", "no_way"), 3},
		{"a route", general, "", "wait(move.follow(tour, pause=4 s))" + stamp, 104},
		{"a square", general, "", "wait(move.square(base, 100 m, radius=100 m))" + stamp, 80},
		{"a sweep", general, "", "wait(move.sweep(bay, 200 m))" + stamp, 30},
		{"a resumed route", general, "", "wait(move.follow(tour), 60 s); wait(move.go(near)); wait(move.resume())" + stamp, 120},
		{"nothing to resume", general, "", "wait(2 s)\n" + failsWith("move.resume()", "no_way"), 2},
		{"a rule that has nothing to resume", general, "{at: 5 s, do: move.resume()}", "wait(move.go(site))" + stamp, 100},
		{"a pursuit", general, "", "wait(move.pursue(ada))\nif it.target == ada: observe(x, now)", 100},
		{"an interception", general, "", "ok = wait(move.intercept(ada, within=100 m))\nif ok: observe(x, now)", 90},
		{"its event", all, "", "move.go(site); wait(move.arrived)" + stamp, 100},
		{"the event of an earlier command", all, "", "move.go(base); move.go(site); wait(move.arrived)" + stamp, 100},
		{"an event during another wait", all, "", "move.go(near); wait(1 min); wait(move.arrived)" + stamp, 60},
		{"the record of that event", all, "",
			"move.go(near); wait(1 min); wait(move.arrived)\nif distance(it.position) < 1 m: observe(x, now)", 60},
		{"an event after the wait", all, "", "wait(move.go(site), 20 s); wait(5 min); wait(move.arrived)" + stamp, 320},
		{"an event between looks", all, "", "move.go(site)\nwhile not wait(move.arrived, 7 s): pass\nobserve(x, now)", 100},
		{"the event of a rule's command", all, "{at: 200 s, do: move.go(base)}",
			"move.go(site); wait(move.arrived); wait(move.arrived)" + stamp, 300},
		{"the event of a replaced command", all, "{at: 30 s, do: move.go(base)}",
			"move.go(site)\n" + failsWith("move.arrived", "replaced"), 30},
		{"a failure during another wait", all, "{at: 30 s, do: move.go(base)}",
			"move.go(site); wait(2 min)\n" + failsWith("move.arrived", "replaced"), 120},
		{"its own stop", all, "", "move.go(site); wait(5 s); move.stop()\n" + failsWith("move.arrived", "replaced"), 5},
		{"the event without a road", []string{roadDriver}, "", "wait(3 s); move.go(far)\n" + failsWith("move.arrived", "no_way"), 3},
		{"the event of a loss", general, "", "move.intercept(ben)\nif wait(move.lost, move.arrived): observe(x, now)", 150},
		{"a lost target", general, "", failsWith("move.intercept(ben)", "lost"), 150},
	} {
		for _, mover := range c.movers {
			t.Run(c.name+", "+mover, func(t *testing.T) {
				r := patrolWith(t, mover, c.rules, c.script).Run()
				r.Expect("x.count", 1, 0)
				r.Expect("x.mean", c.want, 0.1)
				expectWarningOn(t, r.Final.Warnings(), "process", "")
			})
		}
	}
}

func TestAMoveThatFailsUnnoticedEndsTheRunWithItsReason(t *testing.T) {
	for _, c := range [][3]string{
		{"", "wait(move.go(far))", "its store is empty"},
		{"", "wait(move.intercept(ben))", "its target is lost"},
		{"", "wait(move.intercept(ben), 10 min)", "its target is lost"},
		{"{at: 30 s, do: move.go(base)}", "wait(move.go(site))", "another command has replaced this one"},
	} {
		_, err := patrolWith(t, generalMover, c[0], c[1]).Try(node.Options{})
		for _, want := range []string{"s.yaml:16:", c[2], `write "if not ` + c[1] + `:"`} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: expected an error with %q, got %v", c[1], want, err)
			}
		}
	}
}

func TestAProcessDoesNotTakeTheArrivalOfARulesMoveForItsOwn(t *testing.T) {
	const delivery = "move.go(site); wait(move.arrived); count(delivered)"
	_, err := patrolWith(t, generalMover, "{at: 30 s, do: move.go(base)}", delivery).Try(node.Options{})
	if err == nil || !strings.Contains(err.Error(), `replaced this one, but the process would go on as if it had `+
		`succeeded: write "if not wait(move.arrived):"`) {
		t.Errorf("got %v", err)
	}
}

func TestAWaitForADockEndsWithTheAnswerOfTheCarrier(t *testing.T) {
	r := caseOf(t, `
end: 2 h
templates:
  ship: {room: {drone: 1}}
  drone:
    parts: {move: {is: mover, speed: 60 km/h}}
    process: |
      if wait(move.dock(S)):
        if aboard and it.target == S: count(landed)
      elif it.reason == "refused": count(turned_away)
platforms: [{template: drone, count: 3}, {template: ship, name: S, at: [60 km, 0 km]}]
`).Run()
	r.Expect("landed", 1, 0)
	r.Expect("turned_away", 2, 0)
}

func TestAWaitCannotResumeAMoveWithoutAnEnd(t *testing.T) {
	for _, move := range []string{"wander(bay)", "follow(tour, repeat=loop)", "square(base, 100 m)"} {
		script := "move." + move + "; wait(5 s); wait(move.go(near)); wait(move.resume())"
		if _, err := patrolWith(t, generalMover, "", script).Try(node.Options{}); err == nil ||
			!strings.Contains(err.Error(), "the move that it resumes has no end") {
			t.Errorf("%s: got %v", move, err)
		}
	}
}

func TestOnlyAMoveWithAnEndCanBeAwaited(t *testing.T) {
	for script, want := range map[string]string{
		"wait(move.wander(bay))":                  "has no end that a process could wait for",
		"wait(move.head(90 deg))":                 "has no end that a process could wait for",
		"wait(move.follow(tour, repeat=loop))":    "leave repeat out",
		"wait(move.square(base, 100 m))":          "give it a radius",
		"wait(move.go(site), move.go(near))":      "write a wait for each move",
		"wait(move.go(site), 1 s); x = it.reason": `there is no "it" here`,
	} {
		t.Run(script, func(t *testing.T) { patrolWith(t, generalMover, "", script).Refused(want) })
	}
	// The drivers of other trips are not excused by one wait.
	_, err := patrolWith(t, roadDriver, "", "wait(move.go(site)); move.go(far)").Try(node.Options{})
	if err == nil || !strings.Contains(err.Error(), "cannot find a route") {
		t.Errorf("a trip without a way and without a wait gives %v", err)
	}
}

// The ships of the strait cross it on two lanes, at 11 to 19 knots.
func straitTracks() string {
	var rows strings.Builder
	rows.WriteString("MMSI,BaseDateTime,LAT,LON\n")
	start := time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)
	for ship := range 100 {
		minutes := 120 + ship*37%90
		lat, from, east := 35.92, -5.95, 0.8
		if ship%2 == 1 {
			lat, from = 35.98, from+east
			east = -east
		}
		for minute := 0; minute <= minutes; minute += 3 {
			at := start.Add(time.Duration(12*ship+minute) * time.Minute).Format("2006-01-02T15:04:05")
			fmt.Fprintf(&rows, "%d,%s,%g,%.5f\n", 244000000+ship, at, lat, from+east*float64(minute)/float64(minutes))
		}
	}
	return rows.String()
}

func TestTheStraitIdentifiesAsManyShipsAsWithWaitsForEvents(t *testing.T) {
	data, err := os.ReadFile("testdata/strait.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.TrimPrefix(string(data), "model: platforms\n")
	withEvents := strings.NewReplacer(
		"if wait(move.intercept(crew.task.ship, within=500 m)):",
		"move.intercept(crew.task.ship, within=500 m)\n        if wait(move.arrived, move.lost):",
		"wait(move.go(base))", "move.go(base); wait(move.arrived)").Replace(text)
	share := func(text string) float64 {
		return platformtest.New(t, platforms.Model(), text, "ais.csv", straitTracks()).Run().Number("share_identified")
	}
	if got, want := share(text), share(withEvents); got != want || got < 50 || text == withEvents {
		t.Errorf("%g %% are identified, and %g %% with waits for events", got, want)
	}
}
