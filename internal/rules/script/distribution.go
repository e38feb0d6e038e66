package script

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// distribution is a function that draws a number.
type distribution struct {
	name, doc string
	// scaled names the parameters that have the unit of the result. plain names the unitless
	// parameters, which come after the scaled parameters.
	scaled, plain []string
	// needs describes, for messages, the condition that valid tests.
	needs string
	valid func(p [3]float64) bool
	draw  func(r *sim.Rand, p [3]float64) float64
	// tail is as the type tail describes it. It is nil for whole numbers.
	tail func(p [3]float64, x float64) float64
	// support says which values can be drawn.
	support support
}

type support uint8

const (
	anyValue support = iota
	notNegative
	// betweenEnds means that values lie between the first parameter and the last.
	betweenEnds
)

// Distributions lists the functions that draw from the platform's own random stream.
func Distributions() []Builtin {
	list := []Builtin{
		{"chance", "probability", "true with the given probability", chance},
		{"choice", "a, b, ...", "one of the values, all equally likely unless followed by weights=[1, 3]; choice(TABLE) " +
			"draws a key from a table of weights", choice},
		{"empirical", "table", "a value from a cumulative table, or from observed values", empirical},
	}
	for _, d := range distributions() {
		list = append(list,
			Builtin{d.name, strings.Join(slices.Concat(d.scaled, d.plain), ", "), d.doc, d.compile})
	}
	return list
}

func distributions() []distribution {
	positive := func(p [3]float64) bool { return p[0] > 0 && p[1] > 0 }
	return []distribution{{
		name:    "uniform",
		tail:    uniformTail,
		doc:     "a uniformly distributed value from low to high",
		scaled:  []string{"low", "high"},
		needs:   "low <= high",
		valid:   func(p [3]float64) bool { return p[0] <= p[1] },
		draw:    func(r *sim.Rand, p [3]float64) float64 { return min(r.Uniform(p[0], p[1]), p[1]) },
		support: betweenEnds,
	}, {
		name:  "randint",
		doc:   "a whole number from low to high, inclusive",
		plain: []string{"low", "high"},
		needs: "whole numbers with low <= high",
		valid: func(p [3]float64) bool {
			return p[0] <= p[1] && p[0] == math.Trunc(p[0]) && p[1] == math.Trunc(p[1]) &&
				p[1]-p[0] < maxWhole
		},
		draw: func(r *sim.Rand, p [3]float64) float64 {
			return p[0] + float64(r.IntN(int64(p[1]-p[0])+1))
		},
		support: betweenEnds,
	}, {
		name:   "triangular",
		tail:   triangularTail,
		doc:    "a value from low to high, most likely near mode",
		scaled: []string{"low", "mode", "high"},
		needs:  "low <= mode <= high, and low < high",
		valid: func(p [3]float64) bool {
			return p[0] <= p[1] && p[1] <= p[2] && p[0] < p[2]
		},
		draw: func(r *sim.Rand, p [3]float64) float64 {
			return max(p[0], min(r.Triangular(p[0], p[1], p[2]), p[2]))
		},
		support: betweenEnds,
	}, {
		name:    "normal",
		tail:    normalTail,
		doc:     "a normally distributed value with standard deviation sd",
		scaled:  []string{"mean", "sd"},
		needs:   "sd >= 0",
		valid:   func(p [3]float64) bool { return p[1] >= 0 },
		draw:    func(r *sim.Rand, p [3]float64) float64 { return r.Normal(p[0], p[1]) },
		support: anyValue,
	}, {
		name:    "exponential",
		tail:    exponentialTail,
		doc:     "an exponentially distributed value, such as the time between independent events",
		scaled:  []string{"mean"},
		needs:   "mean > 0",
		valid:   func(p [3]float64) bool { return p[0] > 0 },
		draw:    func(r *sim.Rand, p [3]float64) float64 { return r.Exp(p[0]) },
		support: notNegative,
	}, {
		name:    "lognormal",
		tail:    lognormalTail,
		doc:     "a value whose logarithm is normally distributed, with standard deviation sigma",
		scaled:  []string{"median"},
		plain:   []string{"sigma"},
		needs:   "median > 0 and sigma >= 0",
		valid:   func(p [3]float64) bool { return p[0] > 0 && p[1] >= 0 },
		draw:    func(r *sim.Rand, p [3]float64) float64 { return fp.Unfused(p[0] * r.LogNormal(0, p[1])) },
		support: notNegative,
	}, {
		name:    "weibull",
		tail:    weibullTail,
		doc:     "a Weibull-distributed value, such as a lifetime",
		scaled:  []string{"scale"},
		plain:   []string{"shape"},
		needs:   "scale > 0 and shape > 0",
		valid:   positive,
		draw:    func(r *sim.Rand, p [3]float64) float64 { return r.Weibull(p[0], p[1]) },
		support: notNegative,
	}, {
		name:    "gamma",
		tail:    gammaTail,
		doc:     "a gamma-distributed value, with mean scale × shape",
		scaled:  []string{"scale"},
		plain:   []string{"shape"},
		needs:   "scale > 0 and shape > 0",
		valid:   positive,
		draw:    func(r *sim.Rand, p [3]float64) float64 { return r.Gamma(p[1], p[0]) },
		support: notNegative,
	}, {
		name:    "poisson",
		doc:     "a Poisson-distributed count of independent events",
		plain:   []string{"mean"},
		needs:   "a mean from 0 to 1e12",
		valid:   func(p [3]float64) bool { return p[0] >= 0 && p[0] <= 1e12 },
		draw:    func(r *sim.Rand, p [3]float64) float64 { return float64(r.Poisson(p[0])) },
		support: notNegative,
	}}
}

func (d distribution) compile(c *Call) *Expr {
	c.Takes(slices.Concat(d.scaled, d.plain)...)
	c.Draws()
	args := c.alike(d.scaled...)
	for _, name := range d.plain {
		args = append(args, c.Arg(name, Type{Kind: Number}))
	}
	if len(args) < len(c.params) || slices.ContainsFunc(args, func(e *Expr) bool { return !e.OK() }) {
		return Failed()
	}
	parameters := func(f *Frame) (p [3]float64) {
		for i, arg := range args {
			p[i] = arg.Number(f)
		}
		if !d.valid(p) || math.IsInf(p[0], 0) || math.IsInf(p[1], 0) || math.IsInf(p[2], 0) {
			c.Fail(f, "%s needs finite values with %s, not %s", d.name, d.needs,
				strings.Trim(fmt.Sprint(slices.Clone(p[:len(args)])), "[]"))
		}
		return p
	}
	e := &Expr{Type: args[0].Type, Number: func(f *Frame) float64 { return d.draw(f.Rand, parameters(f)) }}
	if d.isExponential(args) {
		e.Memoryless = (&Memoryless{Mean: 1}).times(args[0])
		e.Exponential = !args[0].fleeting
	}
	if d.tail != nil && !slices.ContainsFunc(args, func(arg *Expr) bool { return arg.draws }) {
		e.tail = func(f *Frame, x float64) float64 { return d.tail(parameters(f), x) }
	}
	e.DriftsWith(args...)
	switch d.support {
	case notNegative:
		e.Within(0, math.Inf(1))
	case betweenEnds:
		low, _ := args[0].Range()
		_, high := args[len(args)-1].Range()
		e.Within(low, high)
	}
	if slices.ContainsFunc(args, (*Expr).varies) {
		return e
	}
	return e.attempt(func() *Expr {
		p := parameters(nil)
		e.Number = func(f *Frame) float64 { return d.draw(f.Rand, p) }
		return e
	})
}

func (d distribution) isExponential(args []*Expr) bool {
	if d.name == "weibull" || d.name == "gamma" {
		return args[1].Const && args[1].Number(nil) == 1
	}
	return d.name == "exponential"
}

func chance(c *Call) *Expr {
	c.Takes("probability")
	c.Draws()
	p := c.Arg("probability", Type{Kind: Number})
	if !p.OK() {
		return p
	}
	if low, high := p.Range(); low > 1 || high < 0 {
		return (&Expr{Type: Type{Kind: Bool}, Bool: func(f *Frame) bool {
			c.Fail(f, "a probability must be from 0 to 1: write 0.3 or 30%%")
			return false
		}}).From()
	}
	e := &Expr{Type: Type{Kind: Bool}, Bool: func(f *Frame) bool { return f.Rand.Bernoulli(p.Number(f)) }}
	if !p.draws {
		e.probability = p.Number
	}
	e.DriftsWith(p)
	return e
}
