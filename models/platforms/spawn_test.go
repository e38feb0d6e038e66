package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node"
)

func TestAFamilyOfAnyShapeCanStartAtOneInstant(t *testing.T) {
	for seed := range uint64(tier.Pick(10, 100)) {
		random := rand.New(rand.NewPCG(seed, 2))
		levels, last := "", 1
		depth := 0
		for ; last < 300 && depth < 12; depth++ {
			children := 1 + random.IntN(1+random.IntN(12))
			levels += fmt.Sprintf("  t%d: {rules: [{on: start, do: 'for i in range(%d): spawn(t%d)'}]}\n",
				depth, children, depth+1)
			last *= children
		}
		sensing(t, fmt.Sprintf("end: 1 s\nplatforms: [{template: t0}]\ntemplates:\n%s"+
			"  t%d: {rules: [{on: start, do: count(last)}]}", levels, depth)).Run().Expect("last", float64(last), 0)
	}
}

func TestATemplateCanSpawnItsOwnKindUntilAConditionEndsThat(t *testing.T) {
	for _, c := range []struct{ children, levels, all int }{{2, 10, 2047}, {10, 3, 1111}, {1, 200, 201}, {20000, 1, 20001}} {
		sensing(t, fmt.Sprintf(`
end: 1 s
templates:
  unit:
    vars: {level: 0}
    rules: [{on: start, if: level < %d, do: "for i in range(%d): spawn(unit, level=level + 1)"}]
platforms: [{template: unit}]
`, c.levels, c.children)).Run().Expect("platforms.unit", float64(c.all), 0)
	}
}

func TestPlatformsThatMultiplyForEverFailTheRun(t *testing.T) {
	for _, templates := range []string{
		`{a: {process: spawn(a)}}`,
		`{a: {process: "for i in range(1000): spawn(a)"}}`,
		`{a: {process: "spawn(a); wait(0 s); spawn(a)"}}`,
		`{a: {process: "for i in range(9): spawn(b)"}, b: {process: spawn(c)}, c: {process: spawn(a)}}`,
	} {
		_, err := sensing(t, "end: 1 s\nplatforms: [{template: a}]\ntemplates: "+templates).Try(node.Options{Regions: 1, Workers: 1})
		if err == nil || !strings.Contains(err.Error(), "spawns too many platforms at one instant") {
			t.Errorf("%s: %v", templates, err)
		}
	}
}

func TestNothingIsOnTheEarthWithoutAPlace(t *testing.T) {
	for _, c := range [][3]string{
		{`{process: spawn(ship)}`, `{}`, "ship has a mover and starts where source is"},
		{`{process: spawn(other)}`, `{process: spawn(ship)}`, "ship has a mover and starts where source is"},
		{`{process: "spawn(ship, at=position)"}`, `{}`, "source uses its position"},
		{`{process: "spawn(ship, at=ahead(position, 0 deg, 1 km))"}`, `{}`, "source uses its position"},
		{`{carries: {ship: 1}, process: launch(ship)}`, `{}`, "ship has a mover"},
		{`{aboard: {ship: 1}}`, `{}`, "ship has a mover"},
		{`{parts: {eye: {is: sensor, range: 1 km}}}`, `{}`, "source has a part with a range"},
		{`{process: "observe(x, distance(port))"}`, `{}`, "source uses its position"},
		{`{process: "spawn(ship, at=Source)"}`, `{}`, "a script uses this platform's position"},
		{`{process: "spawn(other, at=port)"}`, `{process: "spawn(ship, at=parent)"}`, "spawns platforms that use its position"},
		{`{process: "spawn(ship, at=port)"}`, `{}`, ""},
		{`{process: "spawn(other, at=port)"}`, `{process: spawn(ship)}`, ""},
		{`{process: "if false: spawn(ship)"}`, `{}`, ""},
		{`{process: "observe(x, distance(port, port)); spawn(other)"}`, `{}`, ""},
	} {
		for _, bounds := range []string{"", ", west: 3 deg, east: 5 deg, south: 51 deg, north: 53 deg"} {
			s := sensing(t, fmt.Sprintf(`
end: 1 h
space: {kind: earth%s}
places: {port: {lat: 52 deg, lon: 4 deg}}
templates: {source: %s, other: %s, ship: {parts: {move: {is: mover, speed: 1 kt}}}}
platforms: [{template: source, name: Source}]
`, bounds, c[0], c[1]))
			if c[2] == "" {
				s.Load()
			} else {
				s.Refused(c[2])
			}
		}
	}
}
