package sim

import (
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/declared"
)

type describedShip struct {
	Heading float64 `unit:"rad" doc:"where the bow points"`
	Trim    float64 `unit:"degrees"`
	Lat     float64 `unit:"deg"`
	Cargo   float64 `unit:"t" doc:"mass aboard"`
}

func describedProgram(describe func(b *Builder)) (*Program, error) {
	model := Define(Model{Name: "ships"}, func(b *Builder, _ *None) error {
		b.SetLimits(Limits{Lookahead: Second, Range: 1})
		ships := DefineKind[describedShip](b, "ship", "")
		zero := func(*describedShip) float64 { return 0 }
		Draw(ships, Style[describedShip]{Derived: map[string]func(*describedShip) float64{"course": zero}})
		DefineField(b, "wind", "where it comes from", Lattice{Width: 4, Height: 4}).SetUnit("deg")
		Add(ships, Vec{}, describedShip{})
		describe(b)
		return nil
	})
	return NewProgram(model, new(None), Space{}, 1, Time(Second))
}

func TestAttributesHaveUnitsAndMeaningsAndAnglesATurn(t *testing.T) {
	p, err := describedProgram(func(b *Builder) {
		b.DescribeAttribute("course", "deg", "over the ground")
		b.DescribeAttribute("cargo", "", "mass of the freight")
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]declared.Meaning{
		"Heading": {Unit: "rad", Doc: "where the bow points", Turn: 2 * math.Pi},
		"Trim":    {Unit: "degrees", Turn: 360},
		"Lat":     {Unit: "deg"},
		"Cargo":   {Unit: "t", Doc: "mass of the freight"},
		"course":  {Unit: "deg", Doc: "over the ground", Turn: 360},
	} {
		if got := p.Legend(0).Meanings[name]; got != want {
			t.Errorf("%s means %+v, want %+v", name, got, want)
		}
	}
	field := p.Legend(p.DrawnFields()[0].Kind).Meanings["value"]
	if field != (declared.Meaning{Unit: "deg", Doc: "where it comes from", Turn: 360}) {
		t.Errorf("the field means %+v", field)
	}
}

func TestAnAttributeIsDescribedOnceAndMustExist(t *testing.T) {
	for want, names := range map[string][]string{
		"coarse: no kind has this attribute": {"coarse"},
		"Course is described twice":          {"course", "Course"},
	} {
		_, err := describedProgram(func(b *Builder) {
			for _, name := range names {
				b.DescribeAttribute(name, "deg", "")
			}
		})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: %v, want %q", names, err, want)
		}
	}
}
