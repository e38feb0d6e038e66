package sweep

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/results/design"
	"github.com/simnode/simnode/scenario"
)

// morrisSteps returns the step from the lower level to the higher, indexed by axis and path. The
// unit is two thirds of the range, so a step is normally 1. With rounding or a list of values it
// can differ, and even be 0 or negative. Linked factors share the longest of their steps, with the
// direction of the first factor.
func (s *Sweep) morrisSteps() [][]float64 {
	t, axes := s.Template, s.block-1
	steps := make([][]float64, axes)
	spans := t.Spans()
	for axis := range steps {
		steps[axis] = make([]float64, t.Points/s.block)
	}
	for path := range t.Points / s.block {
		begin, end := t.Point(path*s.block), t.Point(path*s.block+axes)
		for k, span := range spans {
			from, to := begin[k], end[k]
			if design.Morris(t.Seed, axes, path*s.block, span.Axis) > 0.5 {
				from, to = to, from
			}
			step := morrisStep(t.Factors[k], span, from, to)
			longest := &steps[span.Axis][path]
			*longest = math.Copysign(max(math.Abs(*longest), math.Abs(step)), cmp.Or(*longest, step))
		}
	}
	return steps
}

func morrisStep(f scenario.Factor, span scenario.Span, from, to scenario.Value) float64 {
	share := (to.Number - from.Number) / (span.High - span.Low)
	switch {
	case from == to:
		return 0
	case !finite(share): // Texts and booleans have no distance: any change spans their range.
		share = 1
	case f.Log:
		share = fp.Log(to.Number/from.Number) / fp.Log(span.High/span.Low)
	}
	if step := fp.Unfused(1.5 * share); math.Abs(step-1) > 1e-9 {
		return step
	}
	return 1 // The values of a continuous range are off only by their rounding to 12 digits.
}

// morrisEffects returns the moments of the effects along an axis, and of their absolute values.
// values[i] holds the output along path paths[i]. A path whose step is 0 is skipped, unless all
// steps are 0.
func (w *sensitivityWriter) morrisEffects(
	values [][]float64, paths []int, axis int,
) (signed, size stats.Moments) {
	still := isStill(w.steps[axis])
	for i, path := range paths {
		if step := w.steps[axis][path]; step != 0 || still {
			x := design.MorrisEffect(w.Sweep.Template.Seed, path, values[i], axis) / cmp.Or(step, 1)
			signed.Add(x)
			size.Add(math.Abs(x))
		}
	}
	return signed, size
}

func isStill(steps []float64) bool { return slices.Min(steps) == 0 && slices.Max(steps) == 0 }
