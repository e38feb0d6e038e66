package sim

import (
	"strings"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/internal/base/exactsum"
)

// neighbourly is an engine that gathers a fixed list.
type neighbourly struct {
	Engine
	terms []exactsum.Term
}

func (e neighbourly) Gather(float64, KindSet, uint16) []exactsum.Term { return e.terms }

func TestNearSumAddsAttributesAndSplitsAtTheInnerRadius(t *testing.T) {
	public := *(*Body)(unsafe.Pointer(&[4]float64{2, -3}))
	c := NewContext(neighbourly{terms: []exactsum.Term{
		{Distance: 1, Offset: Vec{X: 1}, Public: public},
		{Distance: 2, Offset: Vec{Y: 2}, Public: public},
		{Distance: 5, Offset: Vec{X: -3, Y: 4}},
	}})
	c.Bind(&Program{})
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
