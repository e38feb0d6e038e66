package platform_test

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// wayToLook is what a template needs in order to look at another. In the texts, $T is that other
// template, $N the name of one of its platforms, and $ a suffix that keeps names apart.
type wayToLook struct {
	vars, parts, rules string
	// itsParts and itsRules are for the other template.
	itsParts, itsRules string
	needsName          bool
	// seesAll is set if it may look at any template, and lies if it says otherwise.
	seesAll, lies bool
}

func waysToLook() map[string]wayToLook {
	const radio = "r$: {is: radio, range: 700 m, delay: 1 s, network: net$}"
	const wire = "r$: {is: radio, delay: 1 s, network: net$}"
	often := func(action string) string { return fmt.Sprintf("{every: 'uniform(5 s, 9 s)', do: %q}", action) }
	at := func(platform string) string {
		return fmt.Sprintf("observe(far, distance(%[1]s) if exists(%[1]s) else 0 m)", platform)
	}
	hears := func(action string) string { return fmt.Sprintf("{on: r$.m$, do: %q}", action) }
	const calls = "{at: 3 s, do: r$.send(m$(self))}"
	const notes = "{on: e$.detected, do: 'observe(far, it.distance)'}"
	return map[string]wayToLook{
		"scan":  {parts: "e$: {is: sensor, range: 600 m, every: 4 s, sees: $T}", rules: notes},
		"exact": {parts: "e$: {is: sensor, range: 400 m, sees: $T}", rules: notes},
		"call":  {parts: radio, rules: often("r$.send(m$(self))"), itsParts: radio, itsRules: hears("count(heard)")},
		"call one": {
			parts: radio, rules: often("r$.send(m$(self), to=$N)"), itsParts: radio, itsRules: hears("count(heard)"),
			needsName: true,
		},
		"name":     {rules: often(at("$N")), needsName: true},
		"variable": {vars: "v$: nobody", rules: often("v$ = $N; " + at("v$")), needsName: true},
		"local":    {rules: often("x = choice(nobody, $N); " + at("x")), needsName: true},
		"table":    {vars: "v$: nobody", rules: often("v$ = choice(to$); " + at("v$")), needsName: true},
		"text":     {rules: often("x = choice(to$); " + at("x")), needsName: true},
		"list": {
			vars: "v$: {list: platform, max: 2, values: [$N]}", rules: often("for x in v$: " + at("x")), needsName: true,
		},
		"element":  {vars: "v$: {list: platform, max: 2, values: [nobody]}", rules: often("v$[0] = $N; " + at("v$[0]")), needsName: true},
		"function": {rules: often("x = either($N); " + at("x")), needsName: true},
		"approach": {rules: "{when: distance($N) < 900 m, do: count(met)}", needsName: true},
		"sender":   {parts: wire, rules: hears(at("it.sender")), itsParts: wire, itsRules: calls},
		"field":    {parts: wire, rules: hears(at("it.who")), itsParts: wire, itsRules: calls},
		"contact": {
			vars: "v$: nobody", parts: "e$: {is: sensor, range: 600 m, every: 4 s, sees: $T}",
			rules: "{on: e$.detected, do: v$ = it.id}, " + often(at("v$")), seesAll: true,
		},
		"filter": {
			parts: "e$: {is: sensor, range: 600 m, every: 4 s, sees: $T}, k$: {is: kalman, max_speed: 40 m/s}", seesAll: true,
		},
		"own part": {parts: "p$: {is: peeper, at: $T}"},
		"liar":     {parts: "p$: {is: peeper, at: $T, lies: true}", lies: true},
	}
}

// peeper is a part that counts those near it. If it lies, it counts more than it has declared.
func peeper() platform.Part {
	type settings struct {
		At   platform.Selection `doc:"whom it declares to look at"`
		Lies bool               `default:"false" doc:"whether it looks at all"`
	}
	return platform.DefinePart(platform.About{Name: "peeper"}, func(s *platform.Slot, set *settings) {
		s.LooksAt(800, set.At)
		whom, total := set.At, platform.DefineState[int64](s)
		if set.Lies {
			whom = platform.Selection{}
		}
		peep := platform.DefineEvent(s, "peep", sim.Planned, func(p *platform.Platform, _ sim.None) {
			*total.Of(p) += int64(len(p.Near(800, whom)))
			p.Context().Again(7 * sim.Second)
		})
		s.OnStart(func(p *platform.Platform) { peep.Schedule(p.Context(), 11*sim.Second, sim.None{}) })
	})
}

// onlookers is a random scenario whose templates look at each other in a few ways.
type onlookers struct {
	vars, parts, rules [onlookerTemplates][]string
	messages, tables   []string
	// isSeen tells by template whether a way may look at it.
	isSeen [onlookerTemplates]bool
	moves  [onlookerTemplates]bool
	lies   bool
}

// The first listedOnlookers templates are listed, and each of the others has one of them as parent.
const onlookerTemplates, listedOnlookers = 5, 3

func drawOnlookers(r *sim.Rand) *onlookers {
	x, ways := new(onlookers), waysToLook()
	for i := range onlookerTemplates {
		if x.moves[i] = r.Bernoulli(0.6); x.moves[i] {
			x.parts[i] = []string{"move: {is: mover, speed: 40 m/s}"}
			x.rules[i] = []string{"{on: start, do: move.wander(everywhere)}"}
		}
		if i >= listedOnlookers || r.Bernoulli(0.3) {
			x.rules[i] = append(x.rules[i], "{at: 50 s, if: chance(0.3), do: remove()}")
		}
		if i < listedOnlookers {
			continue
		}
		parent := i - listedOnlookers
		x.rules[parent] = append(x.rules[parent], fmt.Sprintf("{every: 'uniform(10 s, 30 s)', do: spawn(t%d)}", i))
		if r.Bernoulli(0.3) {
			x.rules[i] = append(x.rules[i], "{every: 6 s, if: exists(parent), do: 'observe(far, distance(parent.position))'}")
			x.isSeen[parent] = true
		}
	}
	for k := range int(r.IntN(4)) {
		name := slices.Sorted(maps.Keys(ways))[r.IntN(int64(len(ways)))]
		x.add(name, ways[name], k, r)
		delete(ways, name)
	}
	return x
}

func (x *onlookers) add(name string, w wayToLook, number int, r *sim.Rand) {
	target := int(r.IntN(onlookerTemplates))
	if w.needsName {
		target %= listedOnlookers
	}
	by := (target + 1 + int(r.IntN(onlookerTemplates-1))) % onlookerTemplates
	fill := strings.NewReplacer("$T", fmt.Sprint("t", target), "$N", fmt.Sprint("n", target), "$", fmt.Sprint(number))
	add := func(list *[]string, text string) {
		if text != "" {
			*list = append(*list, fill.Replace(text))
		}
	}
	add(&x.vars[by], w.vars)
	add(&x.parts[by], w.parts)
	add(&x.rules[by], w.rules)
	add(&x.parts[target], w.itsParts)
	add(&x.rules[target], w.itsRules)
	if w.itsParts != "" {
		add(&x.messages, "m$: {who: platform}")
	}
	if strings.Contains(w.rules, "to$") {
		add(&x.tables, "to$: {rows: {$N: 1}}")
	}
	x.lies = x.lies || w.lies
	if name == "approach" && !x.moves[target] {
		return // its position is a constant
	}
	looksUpSpawned := (name == "sender" || name == "field") && target >= listedOnlookers
	isWatching := name == "exact" || name == "approach" // the other looks for it in turn
	for i := range x.isSeen {
		x.isSeen[i] = x.isSeen[i] || i == target || w.seesAll ||
			(looksUpSpawned && i >= listedOnlookers) || (isWatching && i == by)
	}
}

func (x *onlookers) text() string {
	var b strings.Builder
	list := func(items []string) string { return strings.Join(items, ", ") }
	fmt.Fprintf(&b, "end: 90 s\nlookahead: 1 s\nspace: {kind: plane, max: [6 km, 6 km]}\nmessages: {%s}\ntables: {%s}\n",
		list(x.messages), list(x.tables))
	b.WriteString("functions: {either(x): \"if chance(0.2): return nobody\\nreturn x\"}\ntemplates:\n")
	for i := range onlookerTemplates {
		fmt.Fprintf(&b, "  t%d: {vars: {%s}, parts: {%s}, rules: [%s]}\n", i, list(x.vars[i]), list(x.parts[i]), list(x.rules[i]))
	}
	b.WriteString("platforms:\n")
	for i := range listedOnlookers {
		fmt.Fprintf(&b, "  - {template: t%d, name: n%[1]d, in: everywhere}\n  - {template: t%[1]d, count: 12, in: everywhere}\n", i)
	}
	return b.String()
}

// TestRandomPlatformsHaveGhostsOnlyIfSomebodyLooks has one region as the oracle of the results, and
// the generator as that of who is seen.
//
//simnode:race
func TestRandomPlatformsHaveGhostsOnlyIfSomebodyLooks(t *testing.T) {
	t.Parallel()
	for seed, end := tier.Seeds(400); seed < end; seed++ {
		r := new(sim.NewRand(seed, 1))
		x := drawOnlookers(r)
		s := platformtest.New(t, platforms.Model(peeper()), x.text())
		p := s.Load().Program
		for i, want := range x.isSeen {
			if metres := p.SeenWithin(uint16(i)); (metres > 0) != want {
				t.Errorf("seed %d: %s is seen within %g m in\n%s", seed, p.Kinds[i].Name, metres, x.text())
			}
		}
		one, err := node.Run(t.Context(), p, node.Options{})
		if err != nil {
			t.Fatalf("seed %d: %v in\n%s", seed, err, x.text())
		}
		for _, sync := range []lbts.Sync{lbts.Conservative, lbts.Speculative} {
			o := node.Options{Regions: 2 + int(r.IntN(15)), Workers: 2, Sync: sync}
			got, err := node.Run(t.Context(), s.Load().Program, o)
			switch {
			case err != nil || got.Digest != one.Digest:
				t.Errorf("seed %d: %d %v regions give another answer, or %v, in\n%s", seed, o.Regions, sync, err, x.text())
			case got.Rollback != "" && !x.lies:
				t.Errorf("seed %d: %s in\n%s", seed, got.Rollback, x.text())
			case got.Spent[0].Copies > 0 && x.isSeen == [onlookerTemplates]bool{}:
				t.Errorf("seed %d: %d ghosts, although nobody looks, in\n%s", seed, got.Spent[0].Copies, x.text())
			}
		}
	}
}

// ferries has 16 quays with 30 ships each. The argument holds further keys of the ships.
func ferries(t *testing.T, ship string) *platformtest.Case {
	quays := "name,x (km),y (km),size\n"
	for i := range 16 {
		quays += fmt.Sprintf("q%d,%d,%d,1\n", i, i%4*30, i/4*30)
	}
	return platformtest.New(t, platforms.Model(), `
end: 2 h
lookahead: 1 s
messages: {hello: {}}
tables: {quays: {file: quays.csv, columns: {name: text, size: number}}}
templates:
  quay: {vars: {size: 1}, rules: [{on: start, do: "for i in range(30): spawn(ship)"}]}
  sailing:
    parts: {move: {is: mover, speed: 30 km/h}}
    process: "while true: wait(move.go(choice(quays).position))"
  ship: {extends: sailing, `+ship+`}
platforms: [{template: quay, table: quays.csv}]
`, "quays.csv", quays)
}

const hailing = `parts: {vhf: {is: radio, range: 500 m, delay: 1 s}},
    rules: [{every: 10 min, do: vhf.send(hello())}, {on: vhf.hello, do: "observe(heard, %s)"}]`

func TestShipsThatLookFarForQuaysAreCopiedOnlyAsFarAsTheyAreSeen(t *testing.T) {
	t.Parallel()
	const ships, ofQuays = 16 * 30, 16 * 15
	for name, c := range map[string]struct {
		ship        string
		within      float64
		least, most int
	}{
		"by nobody":     {"", 0, ofQuays, ofQuays},
		"by radio":      {fmt.Sprintf(hailing, "it.sent"), 500, ofQuays + 1, ofQuays + ships},
		"from anywhere": {fmt.Sprintf(hailing, "distance(it.sender)"), 1e12, ofQuays + 15*ships, math.MaxInt},
	} {
		s := ferries(t, c.ship)
		p := s.Load().Program
		within := p.SeenWithin(uint16(slices.IndexFunc(p.Kinds, func(k *sim.KindInfo) bool { return k.Name == "ship" })))
		got, err := node.Run(t.Context(), p, node.Options{Regions: 16})
		if err != nil || got.Digest != s.Run().Digest || got.Rollback != "" {
			t.Fatalf("%s: another answer, a rollback, or %v", name, err)
		}
		if copies := got.Spent[0].Copies; within != c.within || copies < c.least || copies > c.most {
			t.Errorf("%s: seen within %g m, with %d ghosts; want %+v", name, within, copies, c)
		}
	}
}

func TestTheChoiceOfRegionsCountsSpawnedPlatforms(t *testing.T) {
	t.Parallel()
	for ship, want := range map[string]int{"": 32, fmt.Sprintf(hailing, "distance(it.sender)"): 8} {
		p := ferries(t, ship).Load().Program
		p.End = sim.Time(sim.Second) // before any review
		got, err := node.Run(t.Context(), p, node.Options{Regions: 32, Workers: 16, ChooseRegions: true})
		if err != nil {
			t.Fatal(err)
		}
		if len(got.Regions) != want {
			t.Errorf("ships with %q start in %d regions, want %d", ship, len(got.Regions), want)
		}
	}
}
