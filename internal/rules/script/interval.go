package script

import (
	"math"

	"go.starlark.net/syntax"

	"github.com/simnode/simnode/fp"
)

// Interval holds all values that a number takes during some time. Both ends are NaN if the number
// is unknown throughout.
type Interval struct {
	Low, High float64
	// Rough is set if the number may jump, bend or peak meanwhile. Otherwise, equal values at a few
	// times show that it is constant.
	Rough bool
}

// Between returns the interval from one value to another, widened by slack on both sides.
func Between(a, b, slack float64) Interval {
	return Interval{Low: min(a, b) - slack, High: max(a, b) + slack}
}

func unbounded() Interval { return Interval{Low: math.Inf(-1), High: math.Inf(1), Rough: true} }

func (x Interval) isPoint() bool   { return x.Low == x.High }
func (x Interval) isUnknown() bool { return math.IsNaN(x.Low) }
func (x Interval) holdsZero() bool { return x.Low <= 0 && 0 <= x.High }

func (x Interval) roughIf(rough bool) Interval {
	x.Rough = x.Rough || rough
	return x
}

// steep marks a result that varies by more than half of its size. Its tails may look constant.
func (x Interval) steep() Interval {
	return x.roughIf(x.High-x.Low > min(math.Abs(x.Low), math.Abs(x.High)))
}

// atCorners bounds a function that only rises or only falls with each of its arguments.
func atCorners(compute func(a, b float64) float64) func(x, y Interval) Interval {
	return func(x, y Interval) Interval {
		a, b := compute(x.Low, y.Low), compute(x.Low, y.High)
		c, d := compute(x.High, y.Low), compute(x.High, y.High)
		result := Interval{Low: min(a, b, c, d), High: max(a, b, c, d), Rough: x.Rough || y.Rough}
		isCertain := x.isUnknown() || y.isUnknown() || (x.isPoint() && y.isPoint())
		if result.isUnknown() && !isCertain {
			return unbounded()
		}
		return result
	}
}

// atEnds bounds a function that only rises or only falls.
func atEnds(compute func(float64) float64) func(Interval) Interval {
	bound := atCorners(func(a, _ float64) float64 { return compute(a) })
	return func(x Interval) Interval { return bound(x, Interval{}).steep() }
}

// inSteps marks the result of a function such as floor.
func (x Interval) inSteps() Interval { return x.roughIf(!x.isPoint()) }

// boundOf returns the bounds of an arithmetic operator.
func boundOf(op syntax.Token) func(x, y Interval) Interval {
	switch op {
	case syntax.PLUS:
		return boundSum
	case syntax.MINUS:
		return boundDifference
	case syntax.STAR:
		return boundProduct
	case syntax.SLASH:
		return boundQuotient
	case syntax.SLASHSLASH:
		return boundWholeQuotient
	}
	return boundRemainder
}

func boundSum(x, y Interval) Interval {
	return atCorners(func(a, b float64) float64 { return a + b })(x, y)
}

func boundDifference(x, y Interval) Interval {
	return atCorners(func(a, b float64) float64 { return a - b })(x, y)
}

func boundProduct(x, y Interval) Interval {
	return atCorners(func(a, b float64) float64 { return fp.Unfused(a * b) })(x, y)
}

func boundQuotient(x, y Interval) Interval {
	if y.holdsZero() && !x.isUnknown() {
		return unbounded()
	}
	return atCorners(func(a, b float64) float64 { return a / b })(x, y).roughIf(y.steep().Rough)
}

func boundWholeQuotient(x, y Interval) Interval {
	return atEnds(math.Floor)(boundQuotient(x, y)).inSteps()
}

func boundRemainder(x, y Interval) Interval {
	times := boundWholeQuotient(x, y)
	if times.isPoint() || times.isUnknown() {
		return boundDifference(x, boundProduct(times, y))
	}
	return Interval{Low: min(0, y.Low), High: max(0, y.High), Rough: true}
}

// boundPick bounds min or max, which bends only where its arguments meet.
func boundPick(pick func(a, b float64) float64) func(x, y Interval) Interval {
	return func(x, y Interval) Interval {
		return atCorners(pick)(x, y).roughIf(x.Low < y.High && y.Low < x.High)
	}
}

func boundAbs(x Interval) Interval {
	if x.Low < 0 && 0 < x.High {
		return Interval{High: max(-x.Low, x.High), Rough: true}
	}
	return Between(math.Abs(x.Low), math.Abs(x.High), 0).roughIf(x.Rough)
}

func boundPower(x, y Interval) Interval {
	power := atCorners(fp.Pow)(x, y)
	switch {
	case x.Low > 0, x.isUnknown(), y.isUnknown(), y.isPoint() && !x.holdsZero():
		return power.steep()
	case y.isPoint() && y.Low > 0:
		return Interval{Low: min(power.Low, 0), High: max(power.High, 0), Rough: true}
	}
	return unbounded()
}

// boundWave bounds the sine or cosine of degrees. Its second derivative is at most 1.
func boundWave(compute func(float64) float64) func(Interval) Interval {
	return func(x Interval) Interval {
		width := fp.Unfused((x.High - x.Low) * degree)
		if width > math.Pi {
			return Interval{Low: -1, High: 1, Rough: true}
		}
		y := Between(compute(x.Low), compute(x.High), fp.Unfused(width*width/8))
		return Interval{Low: max(y.Low, -1), High: min(y.High, 1), Rough: x.Rough}
	}
}

func boundTangent(compute func(float64) float64) func(Interval) Interval {
	return func(x Interval) Interval {
		if x.High-x.Low > 90 || compute(x.Low) > compute(x.High) {
			return unbounded()
		}
		return atEnds(compute)(x)
	}
}

// boundArcTangent bounds atan2, which jumps on the negative x axis.
func boundArcTangent(compute func(y, x float64) float64) func(y, x Interval) Interval {
	return func(y, x Interval) Interval {
		if x.Low <= 0 && y.Low < 0 && 0 <= y.High {
			return Interval{Low: -180, High: 180, Rough: true}
		}
		return atCorners(compute)(y, x)
	}
}
