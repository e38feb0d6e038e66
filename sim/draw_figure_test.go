package sim

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"unsafe"
)

func TestFaultsOfFiguresAndCategories(t *testing.T) {
	two := []Vec{{}, {X: 1}}
	fixed := func(f Figure) func(*Builder) { return func(b *Builder) { b.Draw(f) } }
	named := func(attribute string, categories ...Category) func(*Builder) {
		return func(b *Builder) {
			b.DrawCategories(attribute, categories...)
			DefineKind[ship](b, "ship", "")
		}
	}
	for want, setup := range map[string]func(*Builder){
		"the layer needs a name":                     fixed(Figure{Shape: LineFigure, Points: two}),
		`"lane" in layer "a" has the shape ""`:       fixed(Figure{Layer: "a", Name: "lane", Points: two}),
		`has the tone "loud"`:                        fixed(Figure{Shape: LineFigure, Layer: "a", Points: two, Tone: "loud"}),
		`has the colour "white"`:                     fixed(Figure{Shape: LineFigure, Layer: "a", Points: two, Colour: "white"}),
		"has 2 points, and needs at least 3":         fixed(Figure{Shape: AreaFigure, Layer: "a", Points: two}),
		"depends on an entity":                       fixed(Figure{Shape: LinkFigure, Layer: "a", To: 1}),
		"not finite":                                 fixed(Figure{Shape: LineFigure, Layer: "a", Points: two, Holes: [][]Vec{{{Y: math.NaN()}}}}),
		"negative radius":                            fixed(Figure{Shape: SectorFigure, Layer: "a", Points: two, Radius: -1}),
		"attribute side: no kind has this attribute": named("side", Category{0, "ours", "blue"}),
		"two categories have the value 0":            named("docked", Category{0, "a", "blue"}, Category{0, "b", "red"}),
		"its categories are given twice":             func(b *Builder) { named("Docked")(b); b.DrawCategories("docked") },
		"DrawFigures for kind k has no function":     func(b *Builder) { DrawFigures(DefineKind[ship](b, "k", ""), nil) },
		"DrawDetails for kind k has no function":     func(b *Builder) { DrawDetails(DefineKind[ship](b, "k", ""), nil) },
	} {
		if _, err := program(func(b *Builder) { setup(b); addOneEntity(b) }); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("got %v, want only %s", err, want)
		}
	}
}

func TestFiguresOfAnEntityAreBoundedCopies(t *testing.T) {
	type walker struct{ Route []Vec }
	k := mustProgram(t, func(b *Builder) {
		walkers := DefineKind[walker](b, "walker", "")
		DrawFigures(walkers, func(_ EntityID, s *walker, _ Time, draw func(Figure)) {
			draw(Figure{Shape: SectorFigure, Layer: "sight", Radius: math.Inf(1)})
			for range 100 {
				draw(Figure{Shape: LineFigure, Layer: "routes", Points: s.Route})
			}
		})
		Draw(walkers, Style[walker]{}) // must not undo the above
	}).Kinds[0]
	for _, n := range []int{0, 1, 2, maxLinePoints, maxLinePoints + 1, 54321} {
		s := walker{make([]Vec, n)}
		for i := range s.Route {
			s.Route[i].X = float64(i + 1)
		}
		figures := k.Figures(1, unsafe.Pointer(&s), 0)
		clear(s.Route)
		points, weight := figures[0].Points, figures[0].Weight()
		if len(points) != min(n, maxLinePoints) || len(figures) != min(100, (maxEntityPoints+weight-1)/weight) {
			t.Fatalf("a route of %d gives %d figures of %d points", n, len(figures), len(points))
		}
		if n > 0 && (points[0].X != 1 || points[len(points)-1].X != float64(n) || len(slices.Compact(points)) != len(points)) {
			t.Errorf("a route of %d runs from %v to %v, or repeats a point", n, points[0], points[len(points)-1])
		}
	}
}

func TestDetailsAreBoundedTextThatCanBeSent(t *testing.T) {
	k := mustProgram(t, func(b *Builder) {
		DrawDetails(DefineKind[ship](b, "ship", ""), func(id EntityID, s *ship, now Time) []DetailGroup {
			return []DetailGroup{
				{Fields: []Field{EntityField("pilot", s.Pilot), {Name: "call", Value: "a\xffb", Number: new(math.NaN())}}},
				{Name: "engine", Fields: []Field{NumberField("hours", now.Seconds()/3600, "h"), NumberField("reach", math.Inf(1), "m")}},
				{Name: fmt.Sprint(id), Fields: make([]Field, 2*maxDetails)},
				{Name: "beyond"},
			}
		})
	}).Kinds[0]
	groups := k.Details(3, unsafe.Pointer(&ship{Pilot: 7}), Time(90*Minute))
	fields := DetailFields(groups)
	if got, want := shown(t, fields[:5]), "pilot=7(entity) call=a\uFFFDb engine.hours=1.5h(1.5) engine.reach=+Infm 3.="; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if len(groups)+len(fields) != maxDetails {
		t.Errorf("%d groups with %d fields", len(groups), len(fields))
	}
}
