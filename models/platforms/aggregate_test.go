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

func TestAnAggregateSplitsAndMergesAtTheExactTimes(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1 h
sides: {blue: {hostile: [red]}, red: {}}
templates:
  squad:
    side: blue
    parts: {men: {is: aggregate, members: man, spread: 0 m, split_within: 1 km, merge_after: 2 min}}
    rules:
      - {on: men.split, do: "observe(split, now)"}
      - {on: men.merged, do: "observe(merged, now); observe(whole, strength)"}
      - {at: 5 min, if: not men.whole, do: "observe(men_out, men.members)"}
  man:
    rules: [{on: start, if: parent == first and side == blue, do: "observe(born, now); observe(share, strength)"}]
  scout:
    parts: {move: {is: mover, speed: 10 m/s}}
    rules: [{on: start, do: move.head(90 deg)}]
platforms:
  - {template: squad, name: first, strength: 7.25}
  - {template: scout, side: red, at: [-3 km, 0 m]}
  - {template: scout, side: blue, at: [-2 km, 0 m]}
`).Run(4)
	r.Expect("split.sum", 200, 1e-8)
	r.Expect("born.max", 200.2, 1e-8)
	r.Expect("men_out.sum", 8, 0)
	r.Expect("share.min", 0.25, 0)
	r.Expect("share.sum", 7.25, 0)
	r.Expect("merged.sum", 400+120+0.5, 1e-8)
	r.Expect("whole.sum", 7.25, 0)
	r.Expect("platforms.man", 0, 0)
}

func TestMembersKeepMarchingAndTheAggregateMergesAmongThem(t *testing.T) {
	for _, c := range []struct{ space, start string }{
		{"", "[0 m, 0 m]"},
		{"space: {kind: torus, size: [6 km, 6 km]}", "[5.9 km, 5.9 km]"},
		{"space: {kind: earth}", "{lat: 50 deg, lon: 179.999 deg}"},
	} {
		r := platformtest.New(t, platforms.Model(), c.space+`
end: 20 min
places: {camp: `+c.start+`}
templates:
  column:
    strength: 30
    parts: {move: {is: mover, speed: 2 m/s}, men: {is: aggregate, members: man, spread: 20 m}}
    rules:
      - {on: start, do: "move.go(ahead(camp, 45 deg, 1 km))"}
      - {at: 100 s, do: men.split()}
      - {at: 400 s, do: men.merge()}
      - {on: men.merged, do: "observe(off, distance(ahead(ahead(camp, 45 deg, 400 m), 90 deg, 300 m)))"}
      - {on: move.arrived, do: "observe(reached, distance(camp))"}
  man:
    parts: {move: {is: mover, speed: 2 m/s}}
    rules:
      - {at: 200 s, do: "observe(gone, distance(camp)); move.go(ahead(position, 90 deg, 300 m))"}
platforms: [{template: column, at: camp}]
`).Run(4)
		r.Expect("gone.mean", 400, 2)
		r.Expect("gone.max", 415, 5)
		r.Expect("off.mean", 0, 2)
		r.Expect("reached.sum", 1000, 1e-3)
	}
}

func TestLevelsSplitAndMergeInTurnAsAMarchPassesAnEnemy(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1 h
sides: {blue: {hostile: [red]}, red: {}}
templates:
  man: {parts: {move: {is: mover, speed: 5 m/s}}}
  platoon:
    extends: man
    strength: 10
    parts: {all: {is: aggregate, members: man, spread: 1 m, split_within: 1 km, merge_after: 5 min}}
    rules: [{on: all.split, do: "observe(platoon_split, position.x)"}, {on: all.merged, do: "observe(platoon_merged, position.x)"}]
  company:
    extends: man
    parts: {all: {is: aggregate, members: platoon, spread: 1 m, split_within: 2 km, merge_after: 1 min}}
    rules:
      - {on: start, do: move.head(90 deg)}
      - {on: all.merged, do: "observe(merged, position.x); observe(whole, strength)"}
      - {at: 59 min, do: "observe(pace, speed)"}
  post: {}
platforms: [{template: company, side: blue, strength: 25, at: [-3 km, 0 m]}, {template: post, side: red}]
`).Run(4)
	r.Expect("platoon_split.count", 3, 0)
	r.Expect("platoon_split.mean", -1000, 1e-3)
	r.Expect("platoon_merged.mean", 1000+5*300, 5)
	r.Expect("merged.sum", 1000+5*360, 10) // split platoons have kept it from merging sooner
	r.Expect("whole.sum", 25, 0)
	r.Expect("pace.sum", 5, 1e-9)
}

// skirmish splits and merges three levels at random times, many of them a whole number of
// lookaheads apart, under fire and with losses that rules make.
const skirmish = `
end: 30 s
sides: {blue: {hostile: [red]}, red: {}}
templates:
  body:
    side: red
    parts: {move: {is: mover, speed: 20 m/s}}
    rules:
      - {on: hit, do: "observe(lost, it.amount)"}
      - {on: [hit, start], do: "move.go(ahead(point(0 m, 0 m), uniform(0 deg, 360 deg), 300 m))"}
  formation:
    extends: body
    rules:
      - every: 50 ms * ceil(uniform(0, 30))
        do: |
          if uniform(0, 1) < 0.6: all.split()
          else: all.merge()
      - {on: all.merged, do: count(merges)}
  company: {extends: formation, strength: 60.5, parts: {all: {is: aggregate, members: platoon}}}
  platoon: {extends: formation, strength: 8, parts: {all: {is: aggregate, members: man, split_within: 400 m, split_for: gun, merge_after: 300 ms}}}
  man: {extends: body}
  gun:
    side: blue
    parts:
      gun: {is: effector, effect: hit, reach: 2 km, targets: hostile, pick: random, damage: "ceil(uniform(0, 8)) / 8",
            every: "200 ms + 50 ms * floor(uniform(0, 40))", takes: "100 ms * floor(uniform(0, 4))"}
    rules:
      - {on: gun.done, do: "observe(dealt, it.amount)"}
      - {at: 29 s, do: gun.switch_off()}
platforms:
  - {template: company, count: 3, in: {centre: [0 m, 0 m], radius: 500 m}}
  - {template: gun, count: 6, in: {centre: [0 m, 0 m], radius: 900 m}}
`

func TestStrengthIsConservedWheneverARunEnds(t *testing.T) {
	c, runs := platformtest.New(t, platforms.Model(), skirmish), 30
	if tier.IsReduced() {
		runs = 2
	}
	for i := range runs {
		c.Set = []string{fmt.Sprint("seed=", i), fmt.Sprintf("end=%d ms", 2000+i*150+i%2)}
		r := c.Run()
		r.Expect("strength.red", 181.5-r.Number("lost.sum"), 0)
	}
}

func TestSplitsAndMergesAreTheSameInAnyNumberOfRegions(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes a second")
	}
	r := platformtest.New(t, platforms.Model(), skirmish).Run(3, 16)
	r.Expect("strength.red", 181.5-r.Number("dealt.sum"), 0)
	if r.Number("merges") < 30 || r.Number("dealt.sum") < 50 {
		t.Errorf("too little has happened: %v", r.Results)
	}
}

func TestDamageOnItsWayAtASplitOrMergeArrives(t *testing.T) {
	stride := 50
	if tier.IsReduced() {
		stride = 300
	}
	for _, command := range []int{10_000, 20_000} {
		for offset := -250; offset <= 650; offset += stride {
			r := effectorCase(t, fmt.Sprintf("reach: 1 km, damage: 0.25, targets: hostile, every: %d ms", command+offset), "", `
      - {on: [tool.done, tool.missed], do: tool.switch_off()}
      - {at: 21 s, do: tool.switch_off()}`, `
  squad:
    parts: {men: {is: aggregate, members: man}}
    rules: [{at: 10 s, do: men.split()}, {at: 20 s, do: men.merge()}]
  man: {}
platforms: [{template: squad, side: red, strength: 3}, {template: actor, count: 2}]
`).Run()
			r.Expect("miss_gone.count", 0, 0)
			r.Expect("strength.red", 3-0.25*r.Number("done.count"), 0)
			if offset < 100 {
				r.Expect("done.count", 2, 0)
			}
		}
	}
}

func TestWhatRulesDoToMembersDuringAMergeCounts(t *testing.T) {
	for at := 20_050; at < 20_400; at += 100 {
		for action, left := range map[string]float64{"strength = 0.5": 2.5, "remove()": 2} {
			platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 1 min
sides: [red]
templates:
  squad:
    parts: {men: {is: aggregate, members: man}}
    rules: [{at: 10 s, do: men.split()}, {at: 20 s, do: men.merge()}]
  man: {rules: [{at: %d ms, if: strength < 1, do: %s}]}
platforms: [{template: squad, side: red, strength: 2.75}]
`, at, action)).Run().Expect("strength.red", left, 0)
		}
	}
}

func TestMistakesInAnAggregateAreNamed(t *testing.T) {
	scenario := func(settings, man string) *platformtest.Case {
		return platformtest.New(t, platforms.Model(), `
end: 1 min
templates:
  squad: {parts: {men: {is: aggregate, `+settings+`}}, rules: [{on: start, do: men.split()}]}
  man: {`+man+`}
platforms: [{template: squad, strength: 10001}]
`)
	}
	scenario("members: mna", "").Refused(`unknown template "mna"`)
	scenario("members: squad", "").Refused("squad would be a member of itself")
	scenario("members: man", "parts: {men: {is: aggregate, members: squad}}").Refused("a member of itself")
	scenario("members: man", "strength: 0").Refused("would have no strength")
	scenario("members: man, merge_after: 1 s", "").Refused("add split_within")
	scenario("members: man}, more: {is: aggregate, members: man", "").Refused("squad.men is already an aggregate")
	if _, err := scenario("members: man", "").Try(node.Options{}); err == nil || !strings.Contains(err.Error(), "10001 members, but at most 10000") {
		t.Errorf("too many members give %v", err)
	}
}

func TestAggregatesFollowLanchestersSquareLaw(t *testing.T) {
	for _, step := range []float64{1, 0.05} {
		r := platformtest.Open(t, platforms.Model(), "../../scenarios/lanchester.yaml", fmt.Sprintf("params.step=%g s", step), "end=5 min").Run(2)
		r.Expect("strength.blue", 80, step)
		r.Expect("strength.red", 0, 0)
		r.Expect("battle_s", 100*math.Ln2, 2*step)
		r.Expect("losses.sum", 160-r.Number("strength.blue"), 1e-9)
	}
}

func TestUnitsFollowLanchestersSquareLawOnAverage(t *testing.T) {
	seeds, left, lasted := 16, 0.0, 0.0
	if tier.IsReduced() {
		seeds = 1
	}
	for seed := range seeds {
		r := platformtest.Open(t, platforms.Model(), "../../scenarios/lanchester.yaml", "params.split=true", fmt.Sprint("seed=", seed)).Run()
		r.Expect("losses.sum", 160-r.Number("strength.blue"), 0)
		r.Expect("platforms.unit", 0, 0)
		left, lasted = left+r.Number("strength.blue")/float64(seeds), lasted+r.Number("battle_s")/float64(seeds)
	}
	// One battle has standard deviations of about 6.8 units and 13 s.
	if n := math.Sqrt(float64(seeds)); math.Abs(left-80) > 3*6.8/n || math.Abs(lasted-69.315) > 3*13/n {
		t.Errorf("on average %g are left after %g s", left, lasted)
	}
}

func TestKeptMembersAreTheSameAtTheNextSplit(t *testing.T) {
	for _, c := range []struct {
		change         string
		starts, second float64
	}{{"pass", 4, 4}, {"strength -= 1", 4, 3}, {"strength += 2", 6, 4}} {
		r := aboardCase(t, `
end: 10 min
sides: [red]
templates:
  squad:
    parts: {move: {is: mover, speed: 2 m/s}, men: {is: aggregate, members: man, keep: true, spread: 40 m}}
    rules:
      - {at: 10 s, do: men.split()}
      - {at: 20 s, do: men.merge()}
      - {at: 30 s, do: "observe(whole, strength); move.go(point(500 m, 0 m)); %s"}
      - {at: 400 s, do: "observe(before, strength); men.split()"}
  man:
    vars: {me: nobody}
    parts: {move: {is: mover, speed: 2 m/s}, water: {is: store, capacity: 1 kg, drain: 1 g/s}}
    rules:
      - {on: start, do: "count(starts); me = self"}
      - {at: 15 s, do: strength = 0.75}
      - {on: launched, if: me == self, do: "observe(water_left, water.level); observe(fit, strength); observe(apart, distance(point(500 m, 0 m)))"}
platforms: [{template: squad, side: red, strength: 4}]
`, c.change).Run(4)
		r.Expect("whole.sum", 3, 0)
		r.Expect("starts", c.starts, 0)
		r.Expect("fit.count", c.second, 0)
		r.Expect("fit.max", 0.75, 0)
		r.Expect("water_left.mean", 1-0.0099, 1e-9)
		r.Expect("apart.max", 35, 5)
		r.Expect("strength.red", r.Number("before.sum"), 0)
	}
}

func TestKeptMembersConserveStrengthWheneverARunEnds(t *testing.T) {
	c := platformtest.New(t, platforms.Model(), strings.ReplaceAll(skirmish, "is: aggregate,", "is: aggregate, keep: true,"))
	for i := range 10 {
		c.Set = []string{fmt.Sprint("seed=", i), fmt.Sprintf("end=%d ms", 3000+i*350+i%2)}
		r := c.Run()
		r.Expect("strength.red", 181.5-r.Number("lost.sum"), 0)
	}
	c.Run(5)
}

func TestAKeptMemberThatIsRemovedTakesItsStrengthAlong(t *testing.T) {
	for _, at := range []int{20_450, 25_000, 30_050, 30_150, 30_250, 30_350} {
		r := aboardCase(t, `
end: 1 min
sides: [red]
templates:
  squad:
    parts: {men: {is: aggregate, members: man, keep: true}}
    rules: [{at: 10 s, every: 20 s, do: men.split()}, {every: 20 s, do: men.merge()}, {at: 45 s, do: "observe(left, strength); remove()"}]
  man: {rules: [{at: %d ms, if: strength < 1, do: remove()}, {on: removed, do: count(gone)}]}
platforms: [{template: squad, side: red, strength: 2.75}]
`, at).Run()
		r.Expect("left.sum", 2, 0)
		r.Expect("gone", 3, 0)
	}
}

func TestTheDefaultOfSplitForIsDoubtedOnlyIfItIsUsed(t *testing.T) {
	const text = "end: 1 s\ntemplates: {man: {}, group: {parts: {a: {is: aggregate, members: man%s}}}}\nplatforms: [{template: group}]"
	if got := aboardCase(t, text, "").Load().Warnings; len(got) > 0 {
		t.Errorf("the warnings are %q", got)
	}
	aboardCase(t, text, ", split_within: 1 km").Refused("no side is hostile")
}

func TestKeptMembersKeepTheirPlaces(t *testing.T) {
	r := caseOf(t, `
end: 1 min
templates:
  soldier:
    vars: {post: position}
    rules: [{at: 50 s, do: "observe(moved, distance(post))"}]
  squad:
    strength: 9
    parts: {units: {is: aggregate, members: soldier, keep: true}}
    rules: [{at: 1 s, every: 30 s, do: units.split()}, {at: 10 s, do: units.merge()}]
platforms: [{template: squad}]
`).Run()
	r.Expect("moved.count", 9, 0)
	r.Expect("moved.max", 0, 1e-6)
}
