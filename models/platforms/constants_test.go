package platforms_test

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// The compiler computes a call with constant arguments at once, without a platform or a time. The
// tests in this file take the functions from the manual, so that new functions join them.

// stage is the scenario in which the functions of one topic are called.
type stage struct {
	*platformtest.Case
	// prefix is what a call writes before the name of a function.
	prefix string
}

func newStage(t *testing.T, topic manual.Topic) stage {
	text, err := os.ReadFile("testdata/constants.txt")
	if err != nil {
		t.Fatal(err)
	}
	const road = `{"type": "LineString", "coordinates": [[0, 0], [300, 400]]}`
	const hills = "ncols 2\nnrows 2\nxllcorner -1\nyllcorner -1\ncellsize 1\n0 9\n5 2\n"
	c := platformtest.New(t, platforms.Model(), string(text), "town.geojson", road, "hills.asc", hills)
	switch {
	case topic.Name == "every-part":
		return stage{c, "eye."}
	case topic.Kind == manual.Other:
		return stage{c, ""}
	case topic.Kind == manual.Service:
		c.Set = []string{"services.subject=" + topic.Example}
	default:
		c.Set = []string{"templates.caller.parts.subject=" + topic.Example}
	}
	if topic.Name == "orbiter" {
		const orbit = "{altitude: 900 km, inclination: 53 deg, satellites: 1, planes: 1}"
		c.Set = append(c.Set, "platforms[0].walker="+orbit, "templates.base.room.caller=0",
			"space.kind=earth", "ranges=ground", "places.depot={lat: 0 deg, lon: 0 deg}", "places.shop=depot")
	}
	return stage{c, "subject."}
}

// try compiles and runs a script. It returns the problems of the scenario or the error of the run.
func (s stage) try(t *testing.T, text string, overrides ...string) error {
	set := slices.Concat(s.Set, overrides)
	set = append(set, fmt.Sprintf("templates.caller.rules[0].do=%q", text))
	loaded, err := scenario.Load(s.Path, scenario.Options{Models: []sim.Model{s.Model}, Set: set})
	if err != nil {
		return err
	}
	_, err = node.Run(t.Context(), loaded.Program, node.Options{Regions: 1, Workers: 1})
	return err
}

// constantFor returns a valid value for an argument, by its unit, its name or its type.
func constantFor(argument manual.Entry) string {
	if argument.Unit != "" {
		return "1 " + strings.NewReplacer("UNIT/s", "W", "UNIT", "J").Replace(argument.Unit)
	}
	constants := map[string]string{
		"position": "depot", "to": "depot", "start": "depot", "other": "shop",
		"platform": "home", "carrier": "home", "template": "boat",
		"area": "field", "route": "lane", "side": "red", "relation": "neutral", "group": "crew",
		"course": "90 deg", "distance": "1 km", "high": "2", "true or false": "true",
		"message": "call()", "state": "chase", "repeat": "once", "name": "tally", "list": "stops",
		"table": "sizes", "munition": `"other"`, "event": "fire", "result": "burst",
	}
	return cmp.Or(constants[argument.Type], constants[argument.Name], "1")
}

// argumentLists returns valid constants for a function, without and with its optional arguments.
func argumentLists(f manual.Entry) [][]string {
	switch f.Call {
	case "sin(x)", "cos(x)", "tan(x)":
		return [][]string{{"30 deg"}}
	case "point(x, y[, z])":
		return [][]string{{"1 m", "2 m"}, {"1 m", "2 m", "3 m"}}
	case "put([item][, at][, patience][, amount])": // without an item, it needs one from before
		return [][]string{{"call()"}, {"call()", "home", "1 s", "1"}}
	case "send(message[, to][, group])": // it takes only one of the two
		return [][]string{{"call()"}, {"call()", "home"}, {"call()", "group=crew"}}
	}
	var required, all []string
	signature := strings.TrimPrefix(f.Call, f.Name)
	for i, m := range argumentPattern.FindAllStringSubmatch(signature, -1) {
		optional := m[1] != ""
		keyword := m[2]
		argument := manual.Entry{Name: m[3]}
		if i < len(f.Arguments) {
			argument = f.Arguments[i]
		}
		all = append(all, keyword+constantFor(argument))
		if !optional && len(required) == i {
			required = append(required, all[i])
		}
	}
	return slices.CompactFunc([][]string{required, all}, slices.Equal)
}

// argumentPattern matches "to", "[, other" and "[, at=position" in the manual's form of a call.
var argumentPattern = regexp.MustCompile(`(\[)?(?:, )?(\w+=)?(\w+)`)

// callTest is given valid constant arguments of a function, and a way to run a call.
type callTest func(t *testing.T, valid []string, call func([]string) error)

// eachCall calls test for each built-in function.
func eachCall(t *testing.T, test callTest) {
	eachCallOfManual(t, test)
	eachCallOfList(t, test)
	eachCallOfResults(t, test)
}

// eachCallOfList calls test for each method of a list, with each kind of element.
func eachCallOfList(t *testing.T, test callTest) {
	s := newStage(t, manual.Topic{Kind: manual.Other})
	var list script.ListVariable
	list.Type = script.ListOf(script.NumberOf("m"))
	for kind, element := range map[string]string{
		"number": "1", "text": "'shop'", "platform": "home", "position": "depot",
		"sighting": "sighting(home, depot)",
	} {
		for _, method := range list.Expr().Members {
			statement := "stops.append(%s); stops.%s(%s)"
			lists := [][]string{{element}}
			switch method.Name {
			case "clear":
				lists = [][]string{nil}
			case "pop":
				lists = [][]string{nil, {"0"}}
			case "index":
				statement = "stops.append(%s); print(stops.%s(%s))"
			}
			call := func(args []string) error {
				text := fmt.Sprintf(statement, element, method.Name, strings.Join(args, ", "))
				return s.try(t, text, "templates.caller.vars.stops.list="+kind)
			}
			t.Run("lists."+kind+"."+method.Name, func(t *testing.T) {
				for _, valid := range lists {
					test(t, valid, call)
				}
			})
		}
	}
}

// eachCallOfResults calls test for each function that only the section results has.
func eachCallOfResults(t *testing.T, test callTest) {
	s := newStage(t, manual.Topic{Kind: manual.Other})
	for _, c := range []struct{ rule, result, valid string }{
		{"observe(wait, 1 s)", "wait.quantile(%s)", "0.9"},
		{"observe(wait, 1 s, label=red)", "wait.of(red).quantile(%s)", "0.9"},
		{"observe(wait, 1 s, label=red)", "wait.of(%s).mean", "red"},
		{"gauge(level, 1, label=home)", "level.of(%s).max", "home"},
		{"count(tally, label=1)", "tally.of(%s)", "1"},
		{"count(tally, label='shop')", "tally.of(%s)", "'shop'"},
		{"pass", "base.sky.coverage.of(%s)", "home"},
	} {
		t.Run("results."+fmt.Sprintf(c.result, c.valid), func(t *testing.T) {
			test(t, []string{c.valid}, func(args []string) error {
				result := fmt.Sprintf("results.r=%q", fmt.Sprintf(c.result, args[0]))
				return s.try(t, c.rule, result, "templates.base.parts.sky={is: passes, elevation: 10 deg}")
			})
		})
	}
}

// eachCallOfManual calls test for each function and command of the manual.
func eachCallOfManual(t *testing.T, test callTest) {
	for _, topic := range manual.Of(platforms.Model()) {
		s := newStage(t, topic)
		for i, f := range slices.Concat(topic.Functions, topic.Commands) {
			isCommand := i >= len(topic.Functions)
			t.Run(topic.Name+"."+f.Name, func(t *testing.T) {
				written := func(args []string) string {
					return s.prefix + f.Name + "(" + strings.Join(args, ", ") + ")"
				}
				for _, valid := range argumentLists(f) {
					statement := "%s"
					if !isCommand && s.try(t, written(valid)) != nil { // a value must be used
						statement = "print(%s)"
					}
					test(t, valid, func(args []string) error {
						return s.try(t, fmt.Sprintf(statement, written(args)))
					})
				}
			})
		}
	}
}

func TestEveryFunctionTakesConstants(t *testing.T) {
	tier.Full(t)
	eachCall(t, func(t *testing.T, valid []string, call func([]string) error) {
		if err := call(valid); err != nil {
			t.Errorf("with %q from constantFor: got %v, want a run without an error", valid, err)
		}
	})
}

func TestNoConstantMakesAFunctionPanic(t *testing.T) {
	tier.Slow(t)
	constants := []string{"0", "-1", "inf", "1 / 0", "1e300 m", "true", "'shop'", "''", "nobody",
		"home", "shop", "field", "red", "call()", "point(inf, 0)", "misspelt"}
	crash := regexp.MustCompile(`panic|runtime error|is a bug`)
	eachCall(t, func(t *testing.T, valid []string, call func([]string) error) {
		for i := range valid {
			keyword := valid[i][:strings.Index(valid[i], "=")+1]
			for _, constant := range constants {
				args := slices.Clone(valid)
				args[i] = keyword + constant
				if err := call(args); err != nil && crash.MatchString(err.Error()) {
					t.Errorf("with %q: got %v, want a value or an ordinary error", args, err)
				}
			}
		}
	})
}

func TestDistanceBetweenFixedPositions(t *testing.T) {
	const text = `
end: 1 s
places: {depot: [0 km, 0 km], shop: [3 km, 4 km]}
functions:
  way(a, b): distance(a, b)
templates:
  mast: {}
  van:
    vars: {goal: shop, first: "distance(depot, shop)"}
    rules: [{when: "distance(depot, shop) > 1 km", do: "observe(length, %s)"}]
platforms: [{template: van}, {template: mast, name: west}, {template: mast, name: east, at: shop}]
`
	for _, call := range []string{
		"distance(depot, shop)", "distance(west, east)", "distance(depot, east)", "first",
		"distance(west.position, 'shop')", "distance(point(3 km, 0 m), point(0 m, 4 km))",
		"distance(shop, ahead(shop, 10 deg, 5 km))", "way(depot, shop)", "distance(depot, goal)",
	} {
		t.Run(call, func(t *testing.T) {
			c := platformtest.New(t, platforms.Model(), fmt.Sprintf(text, call))
			c.Run().Expect("length.mean", 5000, 1e-9)
		})
	}
}
