package view

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestAFilterComesBeforeTheBoxAndTheDensity(t *testing.T) {
	b := watch(t, patrols(patrolPlane, 100, sim.Vec{}, nil), 3)
	for query, want := range map[string][2]int{
		"x>=10&where=x<20&limit=10": {10, 10}, "x<=20&limit=10": {21, 0}, "x>89&box=0,0,94.5,20": {10, 5},
		"x!=3": {99, 99}, "Side = OURS": {100, 100}, "side=theirs": {0, 0}, "broken=false&where=x==7": {1, 1},
	} {
		if f := frameOf(b, "where="+query); f.Filtered.Tested != 100 || [2]int{f.Filtered.Passed, f.Count} != want {
			t.Errorf("%s: %d dots and %+v, want %v", query, f.Count, f.Filtered, want)
		}
	}
	if f := frameOf(b, "where=x<1&figures=1&select=1,2"); fmt.Sprint(f.Filtered.Hidden) != "[2]" || len(f.Figures.Entities) != 1 {
		t.Errorf("%+v with the figures %+v", f.Filtered, f.Figures)
	}
	var all node.Answer
	for _, name := range []string{"a", "b"} {
		q := &node.FrameQuestion{Kinds: sim.AnyKind, Limit: 5, Where: []node.Condition{{Attribute: "x", Number: 7, Less: true}}}
		all.Merge(name, must(b.look(t.Context(), node.Question{Frame: q}))(t))
	}
	dense := 0
	for _, n := range all.Frame.Density {
		dense += int(n)
	}
	if f := all.Frame; dense != 14 || f.Passed != 14 || f.Tested != 200 {
		t.Errorf("two nodes: %d of %d, and %d in the density", f.Passed, f.Tested, dense)
	}
	for query, want := range map[string]string{
		"x": "cannot read", "style>1": "no attribute", "x>inf": "a number", "x>NaN": "a number", "x>300m": "without its unit",
		"x=ours": "a number", "x>1" + strings.Repeat("&where=x>1", 8): "at most 8",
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
