package sim

import (
	"strings"
	"testing"
	"unsafe"
)

// neighbourly is an engine whose entity is at (1, 1) and sees a fixed list.
type neighbourly struct {
	Engine
	seen []Seen
}

func (neighbourly) Position() Vec                  { return Vec{X: 1, Y: 1} }
func (e neighbourly) Near(float64, KindSet) []Seen { return e.seen }

func TestNearSumAddsAttributesOfItsTypeAndSplitsAtTheInnerRadius(t *testing.T) {
	public := *(*Body)(unsafe.Pointer(&[4]float64{2, -3}))
	c := NewContext(neighbourly{seen: []Seen{
		{Distance: 1, Position: Vec{X: 2, Y: 1}, PublicType: 1, Public: public},
		{Distance: 2, Position: Vec{X: 1, Y: 3}, PublicType: 1, Public: public},
		{Distance: 5, Position: Vec{X: -2, Y: 5}, PublicType: 2, Public: public},
	}})
	all, inner := NearSum[Vec]{Public[Vec]{id: 1}}.Near(c, 5, 2, AnyKind)
	if all != (Summed[Vec]{3, Vec{X: -2, Y: 6}, 8, Vec{X: 4, Y: -6}}) || inner != (Summed[Vec]{1, Vec{X: 1}, 1, Vec{X: 2, Y: -3}}) {
		t.Errorf("got %+v and %+v, want the sums of all three neighbours, and of the nearest", all, inner)
	}
}

func TestNearSumTakesOnlyFloats(t *testing.T) {
	_, err := program(func(b *Builder) {
		DefineNearSum[None](b)
		DefineNearSum[[1]Vec](b)
		DefineNearSum[Cell](b)
	})
	if err == nil || strings.Count(err.Error(), "cannot be summed") != 1 || !strings.Contains(err.Error(), "sim.Cell") {
		t.Errorf("got %v, want one error, that sim.Cell cannot be summed", err)
	}
}
