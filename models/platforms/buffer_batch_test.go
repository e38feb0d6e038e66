package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// plainErrand is a put or a get of a plain loop. Times are whole seconds.
type plainErrand struct {
	isPut                 bool
	least, most           int
	begins, givesUp, ends int
	taken                 int
}

// serveInAPlainLoop fills in when each errand ends, and what each get takes. No two errands begin or
// give up in the same second.
func serveInAPlainLoop(errands []*plainErrand, capacity, seconds int) (level int) {
	var puts, gets []*plainErrand
	for now := range seconds {
		for _, e := range errands {
			switch {
			case e.begins == now && e.isPut:
				puts = append(puts, e)
			case e.begins == now:
				gets = append(gets, e)
			case e.givesUp == now && e.ends == 0:
				e.ends = now
			}
		}
		for isMoving := true; isMoving; {
			hasEnded := func(e *plainErrand) bool { return e.ends > 0 }
			puts = slices.DeleteFunc(puts, hasEnded)
			gets = slices.DeleteFunc(gets, hasEnded)
			switch {
			case len(puts) > 0 && level+puts[0].least <= capacity:
				level += puts[0].least
				puts[0].ends = now
			case len(gets) > 0 && gets[0].least <= level:
				for _, put := range puts {
					if level+put.least > gets[0].most {
						break
					}
					level += put.least
					put.ends = now
				}
				gets[0].taken = min(level, gets[0].most)
				level -= gets[0].taken
				gets[0].ends = now
			default:
				isMoving = false
			}
		}
	}
	return level
}

func TestBatchesAgreeWithAPlainLoop(t *testing.T) {
	const users, seconds = 30, 4000
	for seed := range uint64(tier.Pick(30, 300)) {
		r := rand.New(rand.NewPCG(seed, 0))
		capacity := 3 + r.IntN(8)
		var errands []*plainErrand
		var listed []string
		for i := range users {
			e := &plainErrand{isPut: r.IntN(5) < 3, least: 1 + r.IntN(3), begins: 100 * (i + 1)}
			e.most = e.least + r.IntN(6)
			e.givesUp = e.begins + 100*r.IntN(9) + i + 1
			errands = append(errands, e)
			listed = append(listed, fmt.Sprintf("{template: user, name: u%d, vars: {puts: %t, least: %d, "+
				"most: %d, begins: %d s, bears: %d s}}", i, e.isPut, e.least, e.most, e.begins, e.givesUp-e.begins))
		}
		level := serveInAPlainLoop(errands, capacity, seconds)
		listed = slices.Insert(listed, r.IntN(users), "{template: shed}")
		// A buffer that can be switched off serves all errands last.
		rules := []string{"", "{at: 1 s, do: stock.switch_off(); stock.switch_on()}"}[r.IntN(2)]
		lookahead := "0"
		var regions []int
		if seed%2 == 1 {
			lookahead = "1 ms"
			regions = []int{3}
		}
		got := caseOf(t, `
end: %d s
lookahead: %s
templates:
  shed: {parts: {stock: {is: buffer, capacity: %d}}, rules: [%s]}
  user:
    vars: {puts: false, least: 0, most: 0, begins: 0 s, bears: 0 s}
    parts: {hand: {is: porter, for: stock}}
    process: |
      wait(begins)
      if puts: served = wait(hand.put(amount=least, patience=bears))
      else: served = wait(hand.get(amount=least, up_to=most, patience=bears))
      if served: count(successes)
      observe(ends, now, label=self); observe(taken, hand.taken, label=self)
platforms: [%s]
`, seconds, lookahead, capacity, rules, strings.Join(listed, ", ")).Run(regions...)
		for i, e := range errands {
			got.Expect(fmt.Sprintf("ends.of.u%d.max", i), float64(e.ends), 0.003)
			got.Expect(fmt.Sprintf("taken.of.u%d.max", i), float64(e.taken), 0)
		}
		got.Expect("shed.stock.level.last", float64(level), 0)
		if t.Failed() {
			t.Fatal("seed", seed)
		}
	}
}

// The ferry asks at 5 s, and two suppliers each put two items in that instant.
func TestABatchTakesThePutsOfItsInstantInAnyOrderOfPlatforms(t *testing.T) {
	entries := []string{"{template: ferry}", "{template: pier}", "{template: bus, count: 2}"}
	for range entries {
		entries = append(entries[1:], entries[0])
		for _, c := range []struct{ lookahead, get, put string }{
			{"0", "wait(5 s); wait(hand.get(up_to=9, patience=0 s))", "wait(hand.put()); wait(hand.put())"},
			{"0", "wait(hand.get(up_to=9))", "wait(hand.put()); wait(hand.put())"},
			{"1 ms", "wait(5 s); wait(hand.get(up_to=9, patience=0 s))", "wait(hand.put(amount=2))"},
		} {
			r := caseOf(t, `
end: 1 min
lookahead: %s
templates:
  pier: {parts: {quay: buffer}}
  ferry: {parts: {hand: {is: porter, for: quay}}, process: "%s; observe(load, hand.taken)"}
  bus: {parts: {hand: {is: porter, for: quay}}, process: "wait(5 s); %s"}
platforms: [%s]
`, c.lookahead, c.get, c.put, strings.Join(entries, ", ")).Run()
			r.Expect("load.max", 4, 0)
			r.Expect("pier.quay.blocked.max", 0, 0)
		}
	}
}

// Two suppliers put one item each at 1 s, and the oven asks at 2 s.
const oneBatch = `
end: 1 min
lookahead: 0
params: {most: 5}
messages: {piece: {}}
templates:
  shed: {parts: {stock: {is: buffer, %s}}, rules: [{at: 9 s, do: %s}]}
  supplier: {parts: {hand: {is: porter, for: stock}}, rules: [{at: 1 s, do: "hand.put(%s)"}]}
  oven:
    parts: {hand: {is: porter, for: stock}}
    process: |
      wait(2 s)
      if wait(hand.get(%s)): observe(waited, it.waited)
      observe(taken, hand.taken); observe(ends, now)
    rules: [{at: 30 s, do: hand.cancel()}]
platforms: [{template: shed}, {template: supplier, count: 2}, {template: oven}]
`

func TestABatchTakesWhatIsInTheBufferAndWhatIsBlocked(t *testing.T) {
	for _, c := range []struct {
		buffer, rule, get string
		taken, ends, left float64
	}{
		{"level: 1", "pass", "up_to=5", 3, 2, 0},
		{"level: 9", "pass", "up_to=5", 5, 2, 6},
		{"level: 9", "pass", "amount=4", 4, 2, 7},
		{"level: 9", "pass", "up_to=1", 1, 2, 10},
		{"level: inf", "pass", "up_to=5", 5, 2, 0},
		{"level: 3, capacity: 3", "pass", "up_to=5", 5, 2, 0},
		{"level: 3, capacity: 3", "pass", "up_to=4", 4, 2, 1},
		{"capacity: 0", "pass", "up_to=5", 2, 2, 0},
		{"capacity: 0", "pass", "up_to=1", 1, 2, 0},
		{"level: 1, enabled: false", "stock.switch_on()", "up_to=5", 3, 9, 0},
		{"capacity: 3", "pass", "amount=4, up_to=5", 0, 2, 2},
		{"level: 0", "pass", "amount=3, up_to=5", 0, 30, 2},
		{"level: 0", "remove()", "amount=3, up_to=5", 0, 9, 0},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			r := caseOf(t, oneBatch, c.buffer, c.rule, "", c.get).Run()
			r.Expect("taken.max", c.taken, 0)
			r.Expect("ends.max", c.ends, 0)
			r.Expect("shed.stock.level.last", c.left, 0)
			if c.taken > 0 {
				r.Expect("waited.max", c.ends-2, 0)
			}
		})
	}
}

func TestMistakesWithBatchesAreNamed(t *testing.T) {
	for _, c := range [][4]string{
		{"level: 3", "", "up_to=2.5", "up_to=2.5, which is not a whole number"},
		{"level: 3", "", "amount=3, up_to=2", "at least 3 items, but only up to 2"},
		{"level: 3", "", "up_to=now / 1 s - 2", "up_to"},
		{"item: piece", "piece()", "up_to=2", "up_to=2, but can carry only one piece"},
	} {
		_, err := caseOf(t, oneBatch, c[0], "pass", c[1], c[2]).Try(node.Options{})
		if err == nil || !strings.Contains(err.Error(), c[3]) {
			t.Errorf("%q: got %v", c, err)
		}
	}
}

func TestABatchThatWaitsAtAForkKeepsItsSize(t *testing.T) {
	c := caseOf(t, oneBatch, "level: 9, enabled: false", "stock.switch_on()", "", "up_to=params.most")
	atOnce := func() bool { return true }
	_, image, err := node.RunUntil(t.Context(), c.Load().Program, node.Until{Every: 5 * sim.Second, Reached: atOnce})
	if err != nil {
		t.Fatal(err)
	}
	c.Set = []string{"params.most=7"}
	r, err := c.Try(node.Options{Restore: image.Fork()})
	if err != nil {
		t.Fatal(err)
	}
	r.Expect("taken.max", 5, 0)
}

func TestABatchThatWaitsForItsOwnItemsIsADeadlock(t *testing.T) {
	r := caseOf(t, `
end: 1 h
lookahead: 0
templates:
  shed: {parts: {stock: buffer}}
  oven:
    parts: {hand: {is: porter, for: stock}}
    process: wait(hand.put()); wait(hand.get(amount=2, up_to=5))
platforms: [{template: shed}, {template: oven}]
`).Run()
	expectWarningOn(t, r.Final.Warnings(), "deadlock", "stock")
}

func TestAnInputTakesABatchIfTheScenarioNamesIt(t *testing.T) {
	c := caseOf(t, `
end: 1 min
templates:
  yard:
    accepts: {hand.get: {up_to: {max: 5}}}
    parts: {stock: {is: buffer, level: 9}, hand: {is: porter, for: stock}}
platforms: [{template: yard, name: north}]
`)
	c.Send(sim.Second, "north", "hand.get", map[string]any{"up_to": 3})
	c.Send(2*sim.Second, "north", "hand.get", nil)
	c.Run().Expect("yard.stock.level.last", 9-3-1, 0)
}

// After their first tray, the ovens take 4 and 2 trays in turn.
func TestTheOvensOfTheManualHaveTheLoadThatItStates(t *testing.T) {
	runWithoutWarnings(t, yamlBlocks(t, "guides/lines.md")[1]).Expect("mean_load", 2.9, 0.05)
}
