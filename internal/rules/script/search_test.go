package script

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// randomCurve returns the text of a number that changes with the time.
func randomCurve(r *rand.Rand, depth int) string {
	if depth == 0 {
		return fmt.Sprintf("(now / s * %.3f + %.3f)", r.NormFloat64()/3, r.NormFloat64())
	}
	forms := []string{"(X + Y)", "(X - Y)", "(X * Y)", "(X / (1 + abs(Y)))", "(X % 1.3)", "(X // 0.7)", "min(X, Y)",
		"max(X, Y)", "floor(X)", "round(X)", "sqrt(abs(X))", "pow(X, 2)", "pow(X, 3)", "exp(-pow(9 * X, 2))",
		"log(1 + abs(X))", "sin(X * 90 deg)", "cos(X * 90 deg)", "tan(X * 20 deg)", "(atan2(X, Y) / 90 deg)",
		"(asin(clamp(X, -1, 1)) / 90 deg)", "(X if Y > 0.1 else 1)", "(min(X, Y) - X)"}
	x, y := randomCurve(r, depth-1), randomCurve(r, r.IntN(depth))
	return strings.NewReplacer("X", x, "Y", y).Replace(forms[r.IntN(len(forms))])
}

func TestAConditionKeepsItsValueUntilTheTimeThatItNames(t *testing.T) {
	const end, step = sim.Time(10 * sim.Second), sim.Time(13 * sim.Millisecond)
	for seed := range tier.Pick(300, 10_000) {
		r := rand.New(rand.NewPCG(uint64(seed), 2))
		text := fmt.Sprintf("%s > %.4f", randomCurve(r, 1+r.IntN(3)), r.NormFloat64()/2)
		var c Compiler
		var v variables
		var problems []string
		e := c.Condition(sourceOf(text, &problems), &v)
		if problems != nil {
			t.Fatalf("%s: %q", text, problems)
		}
		f := frameOf(&c, &v)
		at := func(now sim.Time) bool { f.Now = now; return e.Bool(f) }
		// The remainder of a tangent changes without end before a pole.
		for now, wakes, changes := sim.Time(0), 0, 0; now < end && changes < 500; wakes++ {
			is, next := at(now), min(e.Next(f), end)
			if next <= now || wakes > 5000 {
				t.Fatalf("%s makes no headway at %v", text, now)
			}
			for sample := next - 1; sample > now; sample -= step {
				if at(sample) != is {
					t.Fatalf("%s at %v names %v, but has changed at %v", text, now, next, sample)
				}
			}
			if now = next; at(now) != is {
				changes++
			}
		}
	}
}
