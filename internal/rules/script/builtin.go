package script

import (
	"math"
	"sync"

	"go.starlark.net/syntax"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/units"
)

// Builtin is a function that scripts can call.
type Builtin struct {
	Name string
	// Args lists the arguments, for the manual.
	Args, Doc string
	Compile   func(*Call) *Expr
}

const degree = math.Pi / 180

// Mathematics lists the mathematical functions.
func Mathematics() []Builtin {
	plain, angle := Type{Kind: Number}, Type{Kind: Number, Dim: units.Dim{Deg: 1}}
	return []Builtin{
		{"min", "a, b, ...", "the smallest of the values", func(c *Call) *Expr { return extreme(c, math.Min) }},
		{"max", "a, b, ...", "the largest of the values", func(c *Call) *Expr { return extreme(c, math.Max) }},
		{"clamp", "x, low, high", "x limited to the range from low to high", clamp},
		{"abs", "x", "the absolute value of x", absolute},
		{"round", "x", "the nearest whole number", whole(math.Round)},
		{"floor", "x", "the largest whole number not greater than x", whole(math.Floor)},
		{"ceil", "x", "the smallest whole number not less than x", whole(math.Ceil)},
		{"sqrt", "x", "the square root of x, including its unit", root},
		{"pow", "x, y", "x to the power y; if x has a unit, y must be a constant whole number", power},
		{"exp", "x", "e to the power x", ofOne(plain, plain, fp.Exp, atEnds)},
		{"log", "x", "the natural logarithm", ofOne(plain, plain, fp.Log, atEnds)},
		{"log10", "x", "the logarithm to base 10", ofOne(plain, plain, log10, atEnds)},
		{"sin", "x", "the sine of an angle", ofOne(angle, plain, func(x float64) float64 {
			return fp.Sin(x * degree)
		}, boundWave)},
		{"cos", "x", "the cosine of an angle", ofOne(angle, plain, func(x float64) float64 {
			return fp.Cos(x * degree)
		}, boundWave)},
		{"tan", "x", "the tangent of an angle", ofOne(angle, plain, func(x float64) float64 {
			return fp.Sin(x*degree) / fp.Cos(x*degree)
		}, boundTangent)},
		{"asin", "x", "the angle whose sine is x", ofOne(plain, angle, func(x float64) float64 {
			return fp.Asin(x) / degree
		}, atEnds)},
		{"acos", "x", "the angle whose cosine is x", ofOne(plain, angle, func(x float64) float64 {
			return fp.Acos(x) / degree
		}, atEnds)},
		{"atan2", "y, x", "the angle of the point (x, y) from the x axis", arcTangent},
		{"len", "list", "the number of elements", length},
	}
}

// builtins is built once, since each name in a script is looked up in it.
func builtins() []Builtin {
	allBuiltins.once.Do(func() { allBuiltins.list = append(Mathematics(), Distributions()...) })
	return allBuiltins.list
}

// allBuiltins is no sync.OnceValue, whose initialization would refer to itself.
var allBuiltins struct {
	once sync.Once
	list []Builtin
}

func builtin(name string) *Expr {
	switch name {
	case "True", "true":
		return ConstantBool(true)
	case "False", "false":
		return ConstantBool(false)
	case "pi":
		return Constant(Type{Kind: Number}, math.Pi)
	case "inf":
		return Constant(Type{Kind: Number}, math.Inf(1))
	}
	for _, b := range builtins() {
		if b.Name == name {
			return &Expr{Type: Type{Kind: Function}, Call: b.Compile, isPure: true}
		}
	}
	return nil
}

func builtinNames() []string {
	names := []string{"true", "false", "pi", "inf"}
	for _, b := range builtins() {
		names = append(names, b.Name)
	}
	return names
}

// ofOne returns a function of one number. bounds suits its shape, as atEnds does for one that rises.
func ofOne(
	from, to Type, compute func(float64) float64, bounds func(func(float64) float64) func(Interval) Interval,
) func(*Call) *Expr {
	return func(c *Call) *Expr {
		c.Takes("x")
		c.takesUnknown = true
		return defined(c, to, c.Arg("x", from), compute, bounds(compute))
	}
}

// whole returns a function that rounds.
func whole(round func(float64) float64) func(*Call) *Expr {
	inSteps := func(func(float64) float64) func(Interval) Interval {
		return func(x Interval) Interval { return atEnds(round)(x).inSteps() }
	}
	return func(c *Call) *Expr {
		e := ofOne(Type{Kind: Number}, Type{Kind: Number}, round, inSteps)(c)
		e.changesInSteps()
		return e
	}
}

// defined applies a function, and fails where it has no value.
func defined(c *Call, t Type, x *Expr, compute func(float64) float64, bound func(Interval) Interval) *Expr {
	e := &Expr{Type: t, Number: func(f *Frame) float64 {
		of := x.Number(f)
		y := compute(of)
		if math.IsNaN(y) && !math.IsNaN(of) {
			c.Fail(f, "%s(%g) is undefined: test the argument first", c.Name, of)
		}
		return y
	}}
	e.Forecast = forecastOfOne(bound, x)
	return e.From(x)
}

// log10 is exact for a power of ten, so that floor(log10(1000)) is 3.
func log10(x float64) float64 {
	y := fp.Log(x) / math.Ln10
	if n := math.Round(y); math.Abs(n) < 300 && math.Pow10(int(n)) == x {
		return n
	}
	return y
}

func extreme(c *Call, pick func(a, b float64) float64) *Expr {
	c.takesUnknown = true
	args := c.alike(c.TakesMany(2)...)
	if args == nil {
		return Failed()
	}
	e := args[0]
	for _, next := range args[1:] {
		e = picked(e, next, pick)
	}
	return e
}

func picked(a, b *Expr, pick func(a, b float64) float64) *Expr {
	aLow, aHigh := a.Range()
	bLow, bHigh := b.Range()
	x, y := a.Number, b.Number
	e := &Expr{Type: a.Type, Number: func(f *Frame) float64 { return pick(x(f), y(f)) }}
	e.Forecast = forecastOfTwo(boundPick(pick), a, b)
	e.draws = a.draws || b.draws
	e.tail = tailOfPick(a, b, pick(0, 1) == 0)
	return e.Within(pick(aLow, bLow), pick(aHigh, bHigh)).From(a, b)
}

func clamp(c *Call) *Expr {
	c.Takes("x", "low", "high")
	c.takesUnknown = true
	args := c.alike("x", "low", "high")
	if args == nil {
		return Failed()
	}
	return picked(picked(args[0], args[1], math.Max), args[2], math.Min)
}

func absolute(c *Call) *Expr {
	c.Takes("x")
	c.takesUnknown = true
	x := c.Number("x")
	low, high := x.Range()
	return defined(c, x.Type, x, math.Abs, boundAbs).Within(0, max(-low, high))
}

func root(c *Call) *Expr {
	c.Takes("x")
	c.takesUnknown = true
	x := c.Number("x")
	dim, ok := x.Type.Dim.Root()
	if !ok {
		return c.Report("check the units", "%v has no square root", x.Type)
	}
	low, high := x.Range()
	root := defined(c, Type{Kind: Number, Dim: dim}, x, math.Sqrt, atEnds(math.Sqrt))
	return root.Within(math.Sqrt(max(low, 0)), math.Sqrt(high))
}

func power(c *Call) *Expr {
	c.Takes("x", "y")
	c.takesUnknown = true
	x := c.Number("x")
	y := c.Arg("y", Type{Kind: Number})
	t := Type{Kind: Number}
	if x.OK() && y.OK() && x.Type != t {
		n, ok := 0.0, y.Const
		if ok {
			n = y.Number(nil)
			t.Dim, ok = t.Dim.Times(x.Type.Dim, int(max(-maxWhole, min(n, maxWhole))))
		}
		if !ok || n != math.Trunc(n) {
			return c.Report("divide it by its unit first",
				"%v can only be raised to a small, constant whole number", x.Type)
		}
	}
	e := &Expr{Type: t, Number: func(f *Frame) float64 { return fp.Pow(x.Number(f), y.Number(f)) }}
	e.Forecast = forecastOfTwo(boundPower, x, y)
	return passedOn(e.From(x, y), c.Place)
}

func arcTangent(c *Call) *Expr {
	c.Takes("y", "x")
	c.takesUnknown = true
	args := c.alike("y", "x")
	if args == nil {
		return Failed()
	}
	angle := func(y, x float64) float64 { return fp.Atan2(y, x) / degree }
	e := &Expr{Type: NumberOf("deg"), Number: func(f *Frame) float64 {
		return angle(args[0].Number(f), args[1].Number(f))
	}}
	e.Forecast = forecastOfTwo(boundArcTangent(angle), args[0], args[1])
	return e.From(args...)
}

func length(c *Call) *Expr {
	c.Takes("list")
	list := c.Any("list", Type{})
	if list.OK() && list.Type.Kind != List {
		return c.Report("", "len needs a list, not %v", list.Type)
	}
	e := &Expr{Type: Type{Kind: Number}, Number: func(f *Frame) float64 {
		_, n := list.List(f)
		return float64(n)
	}}
	if count := list.Length; count != nil {
		e.Number = func(f *Frame) float64 { return float64(count(f)) }
	}
	if l := list.variable; l != nil {
		count := l.counter()
		e.Number = func(f *Frame) float64 { return float64(count.of(*l.words(f))) } // saves a call
	}
	e.Next = list.Keeps
	return e.From(list)
}

// IsBuiltin reports whether a name has a meaning in every script.
func IsBuiltin(name string) bool { return builtin(name) != nil }

// IsKeyword reports whether the parser keeps a word for itself.
func IsKeyword(word string) bool {
	n, err := new(syntax.FileOptions).ParseExpr("", word, 0)
	_, isName := n.(*syntax.Ident)
	return (err != nil || !isName) && !isFreed(word)
}
