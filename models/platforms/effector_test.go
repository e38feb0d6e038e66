package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// effectorRules counts the uses of the part called tool, and those that miss by their reasons.
func effectorRules() string {
	rules := `      - {on: tool.done, do: "observe(done, now); observe(amount, it.amount)"}` + "\n"
	for reason := range strings.SplitSeq("busy stopped empty unfit out_of_reach gone taken chance", " ") {
		rules += fmt.Sprintf("      - {on: tool.missed, if: it.reason == %s, do: \"observe(miss_%s, now)\"}\n", reason, reason)
	}
	return rules
}

// effectorCase is a scenario in which the template actor has a part tool, more parts and rules.
func effectorCase(t *testing.T, tool, parts, rules, rest string, files ...string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), `
end: 1 h
sides: {blue: {hostile: [red]}, red: {}}
templates:
  actor:
    side: blue
    vars: {begin: 1 s, n: 0}
    parts:
      tool: {is: effector, `+tool+`}
      `+parts+`
    rules:
`+effectorRules()+strings.TrimPrefix(rules, "\n")+rest, files...)
}

func TestOfManyClaimantsExactlyOneRescuesARaft(t *testing.T) {
	r := effectorCase(t, "reach: 30 m, takes: 4 min, effect: rescued, removes: true", "", `
      - {at: begin, do: tool.use(r1)}`, `
  raft:
    strength: 6
    rules: [{on: rescued, if: it.side == blue and it.template == actor, do: "observe(felt, now); observe(saved, it.amount)"}]
platforms:
  - {template: raft, name: r1}
  - {template: actor, count: 20, in: {centre: [0 m, 0 m], radius: 29 m}}
  - {template: actor, vars: {begin: 2 min}}
  - {template: actor, vars: {begin: 10 min}}
`).Run(4)
	r.Expect("done.sum", 241, 0)
	r.Expect("felt.sum", 240.9, 1e-9)
	r.Expect("amount.sum", 6, 0)
	r.Expect("saved.sum", 6, 0)
	r.Expect("miss_taken.count", 20, 0)
	r.Expect("miss_gone.count", 1, 0)
	r.Expect("platforms.raft", 0, 0)
}

func TestEffectsOfDifferentNamesRemoveATargetOnce(t *testing.T) {
	r := effectorCase(t, "reach: 30 m, takes: 1 min, removes: true", "hoist: {is: effector, reach: 30 m, takes: 1 min, removes: true}", `
      - {at: begin, do: "tool.use(r1); hoist.use(r1)"}
      - {on: [tool.done, hoist.done], do: count(rescues)}`, `
  raft: {}
platforms: [{template: raft, name: r1}, {template: actor, count: 2}]
`).Run(2)
	r.Expect("rescues", 1, 0)
}

func TestTheLotFavoursNoClaimant(t *testing.T) {
	rest := `
      - {on: tool.done, if: n == 0, do: count(first)}
      - {on: tool.done, if: n == 1, do: count(second)}
      - {on: tool.done, if: n == 2, do: count(third)}
  berth: {side: red}
platforms:
  - {template: berth}
  - {template: actor, at: [1 m, 0 m]}
  - {template: actor, at: [0 m, 9 m], vars: {n: 1}}
  - {template: actor, at: [-20 m, 0 m], vars: {n: 2}}
`
	r := effectorCase(t, "reach: 30 m, exclusive: true, every: 2 s, takes: 1 s, targets: hostile", "", "", rest[1:]).Run()
	r.Expect("done.count", 1799, 0)
	r.Expect("miss_taken.count", 2*1799, 0)
	for _, name := range []string{"first", "second", "third"} {
		r.Expect(name, 600, 70) // 3.5 standard deviations
	}
}

func TestATargetIsFreeOnceItsClaimantHasStoppedOrLeft(t *testing.T) {
	actions := []string{"remove()", "tool.stop()", "tool.fail()", "tool.stop(); tool.use(r1); tool.stop()"}
	if testing.Short() {
		actions = actions[:1]
	}
	for _, action := range actions {
		for _, delay := range []string{"0 s", "50 ms", "100 ms", "200 ms", "201 ms", "1 min"} {
			r := effectorCase(t, "reach: 30 m, takes: 4 min, removes: true", "", `
      - {at: begin, do: tool.use(r1)}
      - {at: begin, if: n == 1, after: `+delay+`, do: "`+action+`"}`, `
  raft: {}
platforms: [{template: raft, name: r1}, {template: actor, vars: {n: 1}}, {template: actor, vars: {begin: 2 min}}]
`).Run()
			if got := r.Number("done.sum"); got != 360 {
				t.Errorf("after %s at %s, rescues end at %g s in sum", action, delay, got)
			}
		}
	}
}

func TestAUseOnATargetThatLeavesMissesAtItsEnd(t *testing.T) {
	for _, at := range []string{"1 min", "240.85 s"} {
		r := effectorCase(t, "reach: 30 m, takes: 4 min, removes: true", "", `
      - {at: begin, do: tool.use(r1)}`, `
  raft: {rules: [{at: `+at+`, do: remove()}]}
platforms: [{template: raft, name: r1}, {template: actor}]
`).Run(2)
		r.Expect("done.count", 0, 0)
		r.Expect("miss_gone.sum", 241, 0)
	}
}

func TestReachCountsAtTheStartUnlessTheTargetMustStay(t *testing.T) {
	for stay, result := range map[bool]string{false: "done.sum", true: "miss_out_of_reach.sum"} {
		effectorCase(t, fmt.Sprint("reach: 30 m, takes: 4 min, removes: true, stay: ", stay), "", `
      - {at: begin, do: tool.use(r1)}`, `
  raft: {parts: {move: {is: mover, speed: 0.5 kt}}, rules: [{on: start, do: move.head(70 deg)}]}
platforms: [{template: raft, name: r1}, {template: actor}]
`).Run(4).Expect(result, 241, 0)
	}
}

func TestAUseSaysWhyItCannotStart(t *testing.T) {
	r := effectorCase(t, "reach: 30 m, takes: 10 s, targets: hostile, uses: 0.1 kg", "ammo: {is: store, capacity: 0.3 kg}", `
      - {at: 1 s, do: "tool.use(near); tool.use(near)"}
      - {at: 2 s, if: tool.busy and tool.target == near, do: count(was_busy)}
      - {at: 20 s, do: "tool.use(far); tool.use(friend); tool.use(nobody); tool.use(self)"}
      - {at: 30 s, do: "tool.switch_off(); tool.use(near); tool.switch_on()"}
      - {at: 40 s, do: tool.use(near)}
      - {on: tool.done, if: now > 40 s, do: tool.use(it.target)}
      - {on: ammo.empty, do: "observe(spent, now)"}`, `
  post: {side: red}
platforms:
  - {template: actor}
  - {template: post, name: near, at: [30 m, 0 m]}
  - {template: post, name: far, at: [9 km, 0 m]}
  - {template: post, name: friend, side: blue}
`).Run(4)
	for name, sum := range map[string]float64{"done": 11 + 50 + 60, "miss_busy": 1, "miss_out_of_reach": 20.2, "miss_unfit": 60,
		"miss_stopped": 30, "miss_empty": 60, "miss_gone": 0, "spent": 50} {
		r.Expect(name+".sum", sum, 1e-9)
	}
	r.Expect("was_busy", 1, 0)
}

func TestDamageFromManyAtOneInstantAddsUp(t *testing.T) {
	for _, c := range []struct{ strength, left, done float64 }{{5, 2, 30}, {1, 0, 10}, {0.25, 0, 3}} {
		r := effectorCase(t, "reach: 1 km, damage: 0.1", "", `
      - {at: begin, do: tool.use(fort)}`, fmt.Sprintf(`
  wall: {side: red}
platforms: [{template: wall, name: fort, strength: %g}, {template: actor, count: 30, in: {centre: [0 m, 0 m], radius: 900 m}}]
`, c.strength)).Run(4)
		r.Expect("strength.red", c.left, 1e-12)
		r.Expect("platforms.wall", min(c.left, 1), 0)
		r.Expect("amount.sum", c.strength-c.left, 1e-12)
		r.Expect("done.count", c.done, 0)
		r.Expect("miss_gone.count", 30-c.done, 0)
	}
}

func TestARepeatingEffectorTakesTheNearestAndDerivesTheLookahead(t *testing.T) {
	r := effectorCase(t, "reach: 100 m, every: 40 ms, targets: hostile, damage: it.strength / 2 + 1", "", `
      - {at: 1 s, do: tool.switch_off()}`, `
  post: {side: red, strength: 6, rules: [{on: removed, do: "observe(fall, now * position.x)"}]}
platforms: [{template: actor}, {template: post, at: [10 m, 0 m]}, {template: post, at: [100 m, 0 m]}, {template: post, at: [101 m, 0 m]}]
`).Run(2)
	r.Expect("fall.min", 10*0.1, 1e-9)
	r.Expect("fall.max", 100*0.18, 1e-9)
	r.Expect("strength.red", 6, 0)
}

func TestRefuellingHandsOverWhatIsThereAndFits(t *testing.T) {
	r := effectorCase(t, "reach: 30 m, takes: 1 min, gives: 500 kg, into: tank, effect: fuelled",
		"hose: {is: effector, reach: 30 m, takes: 1 min, gives: 500 kg, into: tank}\n      cargo: {is: store, capacity: 400 kg}", `
      - {at: 1 s, do: tool.use(a)}
      - {at: 5 min, do: "tool.use(b); hose.use(c)"}
      - {at: 10 min, do: "tool.use(c); tool.use(buoy)"}
      - {on: cargo.empty, do: "observe(dry, now)"}`, `
  plane:
    vars: {fuel: 0 kg}
    parts: {tank: {is: store, capacity: 1000 kg, level: fuel}, hold: {is: store, capacity: 1 kg}}
    rules: [{at: 20 min, do: "observe(levels, tank.level)"}, {on: fuelled, do: "observe(got, it.amount)"}]
  mark: {}
platforms:
  - {template: actor}
  - {template: plane, name: a, vars: {fuel: 900 kg}}
  - {template: plane, name: b}
  - {template: plane, name: c}
  - {template: mark, name: buoy}
`).Run(2)
	r.Expect("levels.sum", 1300, 0)
	r.Expect("amount.min", 100, 0)
	r.Expect("got.sum", 400, 0)
	r.Expect("dry.sum", 360, 0)
	r.Expect("miss_empty.count", 1, 0)
	r.Expect("miss_unfit.count", 1, 0)
}

func TestAProbabilityMayDependOnTheTarget(t *testing.T) {
	r := effectorCase(t, "reach: 1 km, every: 1 s, targets: post, probability: 1 - it.distance / 1 km", "", "", `  post: {}
platforms: [{template: actor}, {template: post, at: [700 m, 0 m]}]
`).Run()
	r.Expect("done.count", 0.3*3599, 100)
	r.Expect("miss_chance.count", 3599-r.Number("done.count"), 0)
}

func TestMistakesInAnEffectorAreNamed(t *testing.T) {
	const tank = "tank: {is: store, capacity: 5 L}"
	for _, c := range []struct{ tool, parts, rule, want string }{
		{"takes: 1 s", "", "", "reach: missing"},
		{"reach: 1 m, removes: true, damage: 1", "", "", "cannot have both removes and damage"},
		{"reach: 1 m, every: 1 s", "", "", "needs targets to act on"},
		{"reach: 1 m, every: 0 s, targets: red", "", "", "expected more than 0 s"},
		{"reach: 1 m, uses: 1", "", "", "needs a store"},
		{"reach: 1 m, uses: 1 kg", tank, "", "expected a volume"},
		{"reach: 1 m, gives: 1 kg", tank, "", "holds a different kind of quantity"},
		{"reach: 1 m, gives: 1 L, into: tnak", tank, "", `none of its targets has a store "tnak"`},
		{"reach: 1 m, gives: 1 L, store: tank", tank + "\n      can: {is: store, capacity: 1 L}", "",
			"several matching stores: tank, can"},
		{"reach: 1 m, effect: tool.done", "", "", "is not a valid event name"},
		{"reach: 1 m, effect: start", "", "", `has an event called "start"`},
		{"reach: 1 m, effect: removed, removes: true", "", "", `has an event called "removed"`},
		{"reach: 1 m", "", `      - {on: tool.missed, if: it.reason == "gonne", do: remove()}`, `did you mean "gone"`},
	} {
		effectorCase(t, c.tool, c.parts, c.rule, "\nplatforms: [{template: actor}]").Refused(c.want)
	}
}
