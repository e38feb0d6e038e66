package mapdraw

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// kilometre returns a sheet on which the greatest difference, 120, is 12 pixels wide.
func kilometre() *differenceSheet {
	plane := sim.Space{Kind: sim.Plane, Dims: 2}
	s := newSheet(&sim.Program{}, plane, []sim.Vec{{}, {X: 1000, Y: 1000}})
	return &differenceSheet{sheet: s, most: 120, widest: 120}
}

func TestDifferencesHaveAColourAndAWidth(t *testing.T) {
	course, inks := []sim.Vec{{}, {X: 1000}}, toneInks()
	for _, c := range []struct {
		Difference
		want string
	}{
		{Difference{course, 120, true}, inks[clearGain].Stroke() + ` stroke-width="12.0"`},
		{Difference{course, -60, true}, inks[clearLoss].Stroke() + ` stroke-width="6.0"`},
		{Difference{course, 2, false}, inks[unclearGain].Stroke() + ` stroke-width="1.0"`},
		{Difference{course, -30, false}, inks[unclearLoss].Stroke() + ` stroke-width="3.0"`},
		{Difference{course, 1, true}, ""},
	} {
		got := kilometre().draw([]Difference{c.Difference})
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%v is drawn as %s, want %s", c.Difference, got, c.want)
		}
	}
}

func TestStrokeToTheEastMovesSouth(t *testing.T) {
	if got := (stroke{0, 0, 100, 0, 0}).toTheRight(5); got != (stroke{0, 5, 100, 5, 0}) {
		t.Errorf("got %v", got)
	}
}

func TestManyDifferencesAreDrawnAsPixels(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	list := make([]Difference, 100_000)
	for i := range list {
		at := sim.Vec{X: float64(i % 316 * 3), Y: float64(i / 316 * 3)}
		course := []sim.Vec{at, {X: at.X + 3, Y: at.Y}}
		list[i] = Difference{course, 10 * random.NormFloat64(), i%2 == 0}
	}
	if got := kilometre().draw(list); !strings.HasPrefix(got, "<image") || len(got) > 400_000 {
		t.Errorf("got %d bytes that begin with %.20s", len(got), got)
	}
}

func TestAMapIsCroppedToAClosureAndItsDetour(t *testing.T) {
	whole := newSheet(&sim.Program{}, kilometre().space, []sim.Vec{{}, {X: 20_000, Y: 20_000}})
	bridge := []sim.Vec{{}, {X: 100}}
	detour := []sim.Vec{{Y: 900}, {X: 100, Y: 900}}
	far := []sim.Vec{{X: 9000}, {X: 9100}}
	c := Comparison{Links: []Difference{{detour, 100, true}, {far, 5, true}, {far, 50, false}}}
	if whole.croppedTo(c) != whole {
		t.Error("a map without changes is cropped")
	}
	c.Changes = []Change{{bridge, true}, {bridge, true}}
	s := whole.croppedTo(c)
	if s.trace(nil, detour, 0) == nil || s.trace(nil, far, 0) != nil {
		t.Error("want a map with the detour, and without the distant link")
	}
	if svg := s.mark(c.Changes); strings.Count(svg, closedSign) != 1 {
		t.Errorf("got %s, want one sign for both directions", svg)
	}
}
