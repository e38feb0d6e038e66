package view

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestAFilterComesBeforeTheBoxAndTheDensity(t *testing.T) {
	b := watch(t, patrols(patrolPlane, 100, sim.Vec{}, nil), 3)
	for query, want := range map[string][2]int{
		"x>=10&where=x<20&limit=10": {10, 10}, "x<=20&limit=10": {21, 0}, "x>89&box=0,0,94.5,20": {10, 5},
		"x!=3": {99, 99}, "patrol.x < 0.02 km": {20, 20}, "Side = OURS": {100, 100}, "side=theirs": {0, 0}, "broken=false&where=x==7": {1, 1},
	} {
		if f := frameOf(b, "where="+query); f.Filtered.Tested != 100 ||
			[2]int{f.Filtered.Passed, f.Count} != want {
			t.Errorf("%s: %d dots and %+v, want %v", query, f.Count, f.Filtered, want)
		}
	}
	if f := frameOf(b, "where=x<1&figures=1&select=1,2"); fmt.Sprint(f.Filtered.Hidden) != "[2]" ||
		len(f.Figures.Entities) != 1 {
		t.Errorf("%+v with the figures %+v, want entity 2 hidden, and figures of one entity",
			f.Filtered, f.Figures)
	}
	var all node.Answer
	for _, name := range []string{"a", "b"} {
		q := &node.FrameQuestion{
			Kinds: sim.AnyKind,
			Limit: 5,
			Where: []node.Condition{{Attribute: "x", Number: 7, Less: true}},
		}
		all.Merge(name, must(b.look(t.Context(), node.Question{Frame: q}))(t))
	}
	dense := 0
	for _, n := range all.Frame.Density {
		dense += int(n)
	}
	if f := all.Frame; dense != 14 || f.Passed != 14 || f.Tested != 200 {
		t.Errorf("two nodes: %d of %d, and %d in the density, want 14 of 200, and 14",
			f.Passed, f.Tested, dense)
	}
	for query, want := range map[string]string{
		"x": "cannot read", "style>1": "no attribute", "x>inf": "a finite number", "x>NaN": "not a number",
		"x>300min": "is a duration, not a length",
		"x=ours":   "a number", "x>1" + strings.Repeat("&where=x>1", 8): "at most 8",
	} {
		b.refuses(FrameCall, "where="+query, want)
	}
}

func TestAFilterTakesValuesAsShownAndHidesKindsWithoutThem(t *testing.T) {
	b := watch(t, custom(sim.Space{}, sim.Second, func(b *sim.Builder) {
		type tank struct {
			Level float32
			Flow  float64
		}
		sim.Add(sim.DefineKind[tank](b, "tank", ""), sim.Vec{}, tank{0.1, 87.853849})
		sim.Add(sim.DefineKind[int](b, "other", ""), sim.Vec{}, 0)
	}), 1)
	for query, want := range map[string]int{"level=0.1": 1, "level>0.1": 0, "level!=5": 1, "flow=87.8538": 1, "flow=87.8539": 0} {
		if f := frameOf(b, "where="+query); f.Count != want {
			t.Errorf("%s: %d dots, want %d", query, f.Count, want)
		}
	}
}

func TestBreakpointsAndFiltersReadValuesAlike(t *testing.T) {
	type balloon struct {
		Height float64 `unit:"m"`
		Rest   float64 `unit:"min"`
		Load   float64 `unit:"sacks"`
		Wait   sim.Duration
		Side   int
	}
	type kite struct {
		Height float64 `unit:"ft"`
		Wait   sim.Time
	}
	d := must(describe(&Source{Setup: custom(patrolPlane, sim.Second, func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 10, Speed: 100})
		sim.Add(sim.DefineKind[balloon](b, "balloon", ""), sim.Vec{}, balloon{})
		sim.DefineKind[kite](b, "kite", "")
		sim.DefineAttributes(sim.DefineKind[int](b, "winch", ""),
			sim.Computed[int]{
				Name: "winch.rope",
				Unit: "m",
				Read: func(sim.EntityID, *int, sim.Time) float64 { return 0 },
			})
		b.DrawCategories("side", sim.Category{Value: 2, Name: "blue", Colour: "blue"})
		sim.DefineSample(b, "delay", "hours", "")
		sim.DefineCounter(b, "flights", "1", "")
	})}))(t)
	for text, want := range map[string]float64{
		"balloon.Height > 300 m": 300, "balloon.height > 0.1km": 100, "kite.Height > 304.8 m": 1000, "Height > 300": 300,
		"Wait > 5 m": 300, "Wait > 5 MIN": 300, "Wait > 1d 2:00": 93600, "Wait = 1.1s": 1.1, "Wait > 7": 7, "Rest > 1h30m": 90,
		"Load >= 3 sacks": 3, "side = Blue": 2, "balloon.side != blue": 2, "Side == true": 1, "x < -2 km": -2000, "speed > 36 km/h": 10,
		"winch.rope > 1 km": 1000, "winch.winch.rope > 1 km": 1000,
	} {
		for _, ofBreakpoint := range []bool{false, true} {
			if c, err := d.condition(text, sim.AnyKind, ofBreakpoint); err != nil || c.Number != want {
				t.Errorf("%s: %+v, %v; want %g", text, c, err, want)
			}
		}
	}
	for text, want := range map[string]string{
		"balloon.Height > 5 min": `Height is in m: "5 min" is a duration, not a length`, "balloon.Height > 14:00": "expected a length",
		"Wait > 3 km": "is a length, not a duration", "Load > 3 kg": "expected a number of sacks", "Side > 5 m": "Side has no unit",
		"Height > 300 m": "differs between kinds", "x > 1e999 m": "too large", "kite.Load > 1": "the model has no",
	} {
		for _, ofBreakpoint := range []bool{false, true} {
			if _, err := d.condition(text, sim.AnyKind, ofBreakpoint); err == nil ||
				!strings.Contains(err.Error(), want) {
				t.Errorf("%s: %v; want %q", text, err, want)
			}
		}
	}
	if c, err := d.condition("delay > 90 m", sim.AnyKind, true); err != nil || c.Number != 1.5 {
		t.Errorf("90 minutes of a series in hours: %+v, %v, want the number 1.5", c, err)
	}
	if _, err := d.condition("flights > 5 m", sim.AnyKind, true); err == nil ||
		!strings.Contains(err.Error(), "flights has no unit") {
		t.Errorf("a unit for a count: %v, want 'flights has no unit'", err)
	}
	if _, err := d.filter([]string{"delay > 1"}); err == nil ||
		!strings.Contains(err.Error(), "no attribute") {
		t.Errorf("a filter on a series: %v, want 'no attribute'", err)
	}
}

func TestEachOperatorHasItsOutcomes(t *testing.T) {
	d := must(describe(&Source{Setup: walkers(nil)}))(t)
	for operator, want := range map[string]string{"<": "100", "<=": "110", "=": "010", "==": "010", "!=": "101", ">=": "011", ">": "001"} {
		c := must(d.condition("x"+operator+"7", sim.AnyKind, true))(t)
		for i, x := range []float64{6.9999999, 7, 7.0000001, math.NaN()} {
			if c.holds(x) != (i < 3 && want[i] == '1') {
				t.Errorf("%v %s 7 is %v, want the opposite", x, operator, c.holds(x))
			}
		}
	}
}
