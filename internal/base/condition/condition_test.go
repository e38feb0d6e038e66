package condition

import (
	"math"
	"reflect"
	"testing"
)

func TestKeysCompareAsNumbersDo(t *testing.T) {
	var numbers []float64
	for _, x := range []float64{0, math.SmallestNonzeroFloat64, 1, math.MaxFloat64, math.Inf(1), math.NaN()} {
		numbers = append(numbers, x, math.Copysign(x, -1))
	}
	for _, a := range numbers {
		for _, b := range numbers {
			c := Between(Field{Kind: uint8(reflect.Float64)}, a, b)
			low, high, ok := c.KeyBounds()
			for _, x := range numbers {
				key := c.Key(&Public{A: math.Float64bits(x)}, 0)
				if got := ok && low <= key && key <= high; got != (a <= x && x <= b) || low == NoKey {
					t.Errorf("%v between %v and %v: %t", x, a, b, got)
				}
			}
		}
	}
}
