package scenario

import (
	"crypto/sha256"
	"fmt"
	"math/big"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/results/design"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// valueRange is a range of numbers in the unit of its factor.
type valueRange struct {
	// from and to are the ends, both included.
	from, to *big.Rat
	// step is nil unless it was given.
	step *big.Rat
	// fromText and toText are the ends as they were written.
	fromText, toText string
	log, whole       bool
}

// readRange reads a range. It reports problems with individual keys itself, and returns a fault
// that concerns the whole range.
func (sr sweepReader) readRange(f *factor, n *node) *fault {
	var keys rangeKeys
	switch {
	case !f.Numeric:
		return faultf("list the values, as in [a, b]", "a range needs a number, but this is %s", f.field.valueText())
	case !sr.readKeys(n, f.key(), &keys):
		return nil
	case keys.From == "" || keys.To == "":
		return faultf("write, for example, {from: 10, to: 40, step: 10}", "a range needs from and to")
	}
	f.Log = keys.Scale == "log"
	f.Unit = f.field.unitOf(keys.From, keys.To, keys.Step)
	f.size = keys.Count
	s := &valueRange{fromText: keys.From, toText: keys.To, log: f.Log, whole: f.field.whole()}
	if s.from = sr.readNumber(f, f.field, n.Get("from")); s.from == nil {
		return nil
	}
	if s.to = sr.readNumber(f, f.field, n.Get("to")); s.to == nil {
		return nil
	}
	if keys.Step != "" {
		unbounded := &field{kind: f.field.kind, typ: f.field.typ, measure: f.field.measure}
		if s.step = sr.readNumber(f, unbounded, n.Get("step")); s.step == nil {
			return nil
		}
	}
	if problem := s.check(keys, sr.sweep.combines()); problem != nil {
		return problem
	}
	if s.step != nil {
		steps := floor(new(big.Rat).Quo(s.width(), s.step))
		if steps.Cmp(big.NewRat(design.MaxPoints, 1)) >= 0 {
			return faultf("use a larger step", "the range has more than 100 million values")
		}
		f.size = int(steps.Num().Int64()) + 1
	}
	f.valueRange, f.sum = s, sha256.Sum256(fmt.Appendln(nil, s.from, s.to, s.step, f.size))
	return f.checkDistinct()
}

// readNumber returns a key of a range in the factor's unit, or nil after reporting a problem.
func (sr sweepReader) readNumber(f *factor, as *field, e *entry) *big.Rat {
	v, problem := sr.parse(as, e.Value.Text)
	if _, infinite := as.measure.Infinity(e.Value.Text); infinite {
		problem = faultf("list the values, as in [1, 2, inf]", "expected a finite number")
	}
	if problem != nil {
		sr.add(e.Value.At, join(f.key(), e.Key), problem)
		return nil
	}
	if doubt := as.measure.LostPercentSign(e.Value.Text); doubt != nil {
		sr.warn(warning.Refused, e.Value.At, f.key(), doubt)
	}
	return f.inUnit(as.exactValue(e.Value.Text, v))
}

func (s *valueRange) check(keys rangeKeys, grid bool) *fault {
	switch order := s.from.Cmp(s.to); {
	case order > 0, order == 0 && s.step == nil:
		return faultf("from must be less than to", "the range from %s to %s is empty", quote(keys.From), quote(keys.To))
	case s.log && s.from.Sign() <= 0:
		return faultf("start above 0, or use a linear scale", "a log range cannot start at %s", quote(keys.From))
	case s.log && s.ratio() > 1e300:
		return faultf("narrow the range", "a log range cannot span more than 300 powers of ten")
	case s.step != nil && s.step.Sign() <= 0:
		return faultf("expected a step greater than 0", "the step is %s", quote(keys.Step))
	case s.step != nil && keys.Count > 0:
		return faultf("keep one", "both step and count are given")
	case s.step != nil && s.log:
		return faultf("specify the number of values with count", "a log range has no step")
	case s.step == nil && keys.Count == 0 && grid:
		return faultf("add one, or use design latin or sobol", "a range in a grid needs a step or a count")
	case s.whole && s.width().Cmp(big.NewRat(int64(keys.Count)-1, 1)) < 0:
		return faultf("lower the count", "the range contains fewer than %d whole numbers", keys.Count)
	}
	return nil
}

// checkDistinct returns a fault if two values are equal after rounding. It checks only the two ends
// of the range, since values are densest at one of them.
func (f *factor) checkDistinct() *fault {
	const window = 200
	for _, start := range []int{0, max(window-1, f.size-window)} {
		var previous any
		for k := start; k < min(start+window, f.size); k++ {
			text := f.level(k).node.Text
			v, problem := f.field.parse(text, false)
			if problem != nil {
				return problem
			}
			if v.Interface() == previous {
				return faultf("use fewer values", "the range contains %s twice after rounding", quote(text))
			}
			previous = v.Interface()
		}
	}
	return nil
}

func (s *valueRange) width() *big.Rat { return new(big.Rat).Sub(s.to, s.from) }

func (s *valueRange) ratio() float64 {
	r, _ := new(big.Rat).Quo(s.to, s.from).Float64()
	return r
}

// along returns the number at fraction u of the range, on its linear or logarithmic scale.
func (s *valueRange) along(u *big.Rat) *big.Rat {
	x := new(big.Rat)
	if s.log {
		power, _ := u.Float64()
		return x.Mul(s.from, x.SetFloat64(fp.Pow(s.ratio(), power)))
	}
	return x.Add(s.from, x.Mul(u, s.width()))
}

// nth returns value k of n.
func (s *valueRange) nth(k, n int) *big.Rat {
	switch {
	case k == 0:
		return s.from
	case s.step != nil:
		x := big.NewRat(int64(k), 1)
		return x.Add(s.from, x.Mul(x, s.step))
	case k == n-1:
		return s.to
	}
	x := s.along(big.NewRat(int64(k), int64(n-1)))
	switch {
	case s.whole:
		return floor(x.Add(x, big.NewRat(1, 2)))
	case s.log:
		return rounded(x)
	}
	return x
}

// sample returns the value at u in (0, 1). A whole number k stands for all of [k, k+1), so the ends
// get their full share.
func (s *valueRange) sample(u float64) *big.Rat {
	at := new(big.Rat).SetFloat64(u)
	if !s.whole {
		return rounded(s.along(at))
	}
	wider := valueRange{from: s.from, to: new(big.Rat).Add(s.to, big.NewRat(1, 1)), log: s.log}
	return floor(wider.along(at))
}

func floor(x *big.Rat) *big.Rat { return new(big.Rat).SetInt(new(big.Int).Div(x.Num(), x.Denom())) }

// rounded keeps 12 significant digits.
func rounded(x *big.Rat) *big.Rat {
	r, _ := new(big.Rat).SetString(new(big.Float).SetRat(x).Text('e', 11))
	return r
}

// levelOf formats a number of the range in decimal, exactly if possible. A rounded value is clamped
// to the range.
func (f *factor) levelOf(x *big.Rat) level {
	s, written := f.valueRange, ""
	if _, finite := x.FloatPrec(); !finite && x.Cmp(s.from) != 0 && x.Cmp(s.to) != 0 {
		x = rounded(x)
	}
	if x.Cmp(s.from) <= 0 {
		x, written = s.from, s.fromText
	} else if x.Cmp(s.to) >= 0 {
		x, written = s.to, s.toText
	}
	return f.written(x, written)
}

// written formats a number in the factor's unit. If its decimals are too many, it prefers the text
// that the user has written for it, if any.
func (f *factor) written(x *big.Rat, written string) level {
	number, _ := x.Float64()
	decimals, finite := x.FloatPrec()
	text := x.FloatString(decimals)
	if len(text) > 24 {
		text, finite = strconv.FormatFloat(number, 'e', -1, 64), false
	}
	n := &node{Kind: yamltree.Scalar, At: f.at, Text: strings.TrimSpace(text + " " + f.Unit)}
	if !finite && written != "" {
		n.Text = written
	}
	return level{Value: Value{n.YAML(), number}, node: n}
}
