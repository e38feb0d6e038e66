package script

import (
	"math"

	"go.starlark.net/syntax"

	"github.com/simnode/simnode/fp"
)

// tail returns the logarithm of the probability that a random number exceeds x. It draws nothing.
type tail func(f *Frame, x float64) float64

// tailOf returns nil if the tail of e is not known.
func tailOf(e *Expr) tail {
	if e.tail != nil || e.draws {
		return e.tail
	}
	return func(f *Frame, x float64) float64 {
		if e.Number(f) > x {
			return 0
		}
		return math.Inf(-1)
	}
}

// tailOfArithmetic knows the tail of a random number that is shifted or stretched.
func tailOfArithmetic(op syntax.Token, a, b *Expr) tail {
	if b.draws && (op == syntax.PLUS || op == syntax.STAR) {
		a, b = b, a
	}
	if a.tail == nil || b.draws {
		return nil
	}
	switch op {
	case syntax.PLUS:
		return func(f *Frame, x float64) float64 { return a.tail(f, x-b.Number(f)) }
	case syntax.MINUS:
		return func(f *Frame, x float64) float64 { return a.tail(f, x+b.Number(f)) }
	case syntax.STAR:
		return func(f *Frame, x float64) float64 { return stretched(f, a.tail, b.Number(f), x) }
	case syntax.SLASH:
		return func(f *Frame, x float64) float64 { return stretched(f, a.tail, 1/b.Number(f), x) }
	}
	return nil
}

func stretched(f *Frame, t tail, factor, x float64) float64 {
	if factor < 0 {
		return fp.Log(1 - fp.Exp(t(f, x/factor)))
	}
	return t(f, x/factor)
}

// tailOfPick returns the tail of the lesser or the greater of two independent numbers.
func tailOfPick(a, b *Expr, isLesser bool) tail {
	first, second := tailOf(a), tailOf(b)
	if first == nil || second == nil || !(a.draws || b.draws) {
		return nil
	}
	return func(f *Frame, x float64) float64 {
		p, q := first(f, x), second(f, x)
		if isLesser {
			return p + q
		}
		return logOfSum(p, q+fp.Log(1-fp.Exp(p)))
	}
}

// tailOfChoice returns the tail of "a if test else b".
func tailOfChoice(test, a, b *Expr) tail {
	first, second := tailOf(a), tailOf(b)
	switch {
	case first == nil || second == nil:
	case test.probability != nil:
		return func(f *Frame, x float64) float64 {
			p := max(0, min(test.probability(f), 1))
			return logOfSum(fp.Log(p)+first(f, x), fp.Log(1-p)+second(f, x))
		}
	case !test.draws && (a.draws || b.draws):
		return func(f *Frame, x float64) float64 {
			if test.Bool(f) {
				return first(f, x)
			}
			return second(f, x)
		}
	}
	return nil
}

// logOfSum returns log(exp(p) + exp(q)).
func logOfSum(p, q float64) float64 {
	high, low := max(p, q), min(p, q)
	if math.IsInf(low, -1) {
		return high
	}
	return high + fp.Log(1+fp.Exp(low-high))
}

func uniformTail(p [3]float64, x float64) float64 {
	switch {
	case x >= p[1]:
		return math.Inf(-1)
	case x < p[0]:
		return 0
	}
	return fp.Log((p[1] - x) / (p[1] - p[0]))
}

func triangularTail(p [3]float64, x float64) float64 {
	low, high := p[0], p[2]
	mode := p[1]
	switch {
	case x >= high:
		return math.Inf(-1)
	case x <= low:
		return 0
	case x < mode:
		return fp.Log(1 - (x-low)*(x-low)/((high-low)*(mode-low)))
	}
	return fp.Log((high - x) * (high - x) / ((high - low) * (high - mode)))
}

func normalTail(p [3]float64, x float64) float64 {
	if p[1] == 0 {
		return uniformTail([3]float64{p[0], p[0]}, x)
	}
	z := (x - p[0]) / p[1]
	beyond := gammaTail([3]float64{2, 0.5}, z*z) - math.Ln2
	if z < 0 {
		return fp.Log(1 - fp.Exp(beyond))
	}
	return beyond
}

func lognormalTail(p [3]float64, x float64) float64 {
	return normalTail([3]float64{fp.Log(p[0]), p[1]}, fp.Log(max(x, 0)))
}

func exponentialTail(p [3]float64, x float64) float64 { return -max(x, 0) / p[0] }

func weibullTail(p [3]float64, x float64) float64 { return -fp.Pow(max(x, 0)/p[0], p[1]) }

// gammaTail uses the series of the incomplete gamma function below its peak, and the continued
// fraction above it (M. Abramowitz, I. Stegun, 6.5.29 and 6.5.31).
func gammaTail(p [3]float64, x float64) float64 {
	const precision, mostTerms = 1e-15, 100_000
	a, x := p[1], x/p[0]
	switch {
	case x <= 0:
		return 0
	case math.IsInf(x, 1):
		return math.Inf(-1)
	}
	front := fp.Unfused(a*fp.Log(x)) - x - logGamma(a)
	if x < a+1 {
		term := 1 / a
		sum := term
		for n := 1.0; n < mostTerms && term > sum*precision; n++ {
			term = fp.Unfused(term * (x / (a + n)))
			sum += term
		}
		return fp.Log(max(1-fp.Unfused(sum*fp.Exp(front)), 0))
	}
	b := x + 1 - a
	c, d := math.Inf(1), 1/b
	fraction := d
	for n := 1.0; n < mostTerms; n++ {
		numerator := fp.Unfused(n * (a - n))
		b += 2
		d = 1 / (b + fp.Unfused(numerator*d))
		c = b + numerator/c
		step := fp.Unfused(c * d)
		fraction *= step
		if math.Abs(step-1) < precision {
			break
		}
	}
	return front + fp.Log(fraction)
}

// logGamma uses Stirling's series, after it has raised a to where that is precise.
func logGamma(a float64) float64 {
	product := 1.0
	for ; a < 20; a++ {
		product *= a
	}
	series := (1.0/12 - (1.0/360-1/(1260*a*a))/(a*a)) / a
	return fp.Unfused((a-0.5)*fp.Log(a)) - a + fp.Log(math.Sqrt(2*math.Pi)) + series - fp.Log(product)
}
