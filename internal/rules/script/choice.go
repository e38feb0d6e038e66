package script

import (
	"math"
	"slices"
	"unsafe"

	"go.starlark.net/syntax"

	"github.com/simnode/simnode/sim"
)

// choice compiles its three forms: of values, of values with weights, and of a table.
func choice(c *Call) *Expr {
	if len(c.positional) == 1 && c.named == nil {
		return choiceFromTable(c)
	}
	names := c.TakesMany(2, "weights")
	c.Draws()
	if c.Has("weights") {
		return weightedChoice(c, names)
	}
	e := c.Arg(names[0], Type{})
	for i, name := range names[1:] {
		// Taking the nth value with a probability of 1/n makes all values equally likely.
		takes := &Expr{Type: Type{Kind: Bool}, Steady: true, draws: true, Bool: func(f *Frame) bool {
			return f.Rand.IntN(int64(i)+2) == 0
		}}
		takes.probability = func(*Frame) float64 { return 1 / float64(i+2) }
		e = choose(c.Place, takes, c.Arg(name, e.Type), e)
	}
	return e
}

func weightedChoice(c *Call, names []string) *Expr {
	list, ok := c.find("weights").(*syntax.ListExpr)
	if !ok || len(list.List) != len(names) {
		return c.unit.start(c.find("weights")).Report("write choice(a, b, weights=[30%, 70%])",
			"expected %d weights in brackets, one for each value", len(names))
	}
	var written []syntax.Expr
	for _, name := range names {
		if !c.Has(name) {
			return c.Arg(name, Type{})
		}
		written = append(written, c.find(name))
	}
	values := c.unit.ofOneType(written, c.want)
	weights := c.unit.ofOneType(list.List, Type{Kind: Number})
	switch {
	case values == nil || weights == nil:
		return Failed()
	case weights[0].Type.Kind != Number || weights[0].Type.Dim.Level != 0:
		return c.unit.start(list).Report("write numbers, such as 3 or 30%",
			"a weight cannot be %v", weights[0].Type)
	}
	return oneOf(c.Place, weightedIndex(c, weights), values)
}

// ofOneType compiles values that must all have one type. Of the meanings of a name, it prefers one
// of the type preferred. It returns nil after a fault.
func (u *unit) ofOneType(written []syntax.Expr, preferred Type) []*Expr {
	values := make([]*Expr, len(written))
	common := Type{}
	for i, n := range written {
		values[i] = u.fit(u.expr(n, Want{Type: preferred}), Want{}, u.start(n))
		if common.Kind == Invalid && !FitsAnyUnit(values[i]) && values[i].adopt == nil {
			common = values[i].Type
			preferred = common
		}
	}
	if common.Kind == Invalid {
		common = values[0].Type
	}
	for i, n := range written {
		values[i] = Checked(u.fit(values[i], Want{Type: common}, u.start(n)), u.start(n))
	}
	if slices.ContainsFunc(values, func(e *Expr) bool { return !e.OK() }) {
		return nil
	}
	return values
}

// weightedIndex compiles the draw of an index of weights.
func weightedIndex(c *Call, weights []*Expr) *Expr {
	compute := func(f *Frame, into []float64) []float64 {
		for i, weight := range weights {
			into[i] = weight.Number(f)
			if into[i] < 0 || math.IsInf(into[i], 0) {
				c.Fail(f, "weight %d of choice is %g, but must be finite and at least 0", i+1, into[i])
			}
		}
		if slices.Max(into) == 0 {
			c.Fail(f, "all weights of choice are 0: at least one must be above 0")
		}
		return into
	}
	e := &Expr{Type: Type{Kind: Number}, Steady: true}
	if slices.ContainsFunc(weights, (*Expr).varies) {
		memory := c.Reserve(len(weights))
		e.Steady = !slices.ContainsFunc(weights, (*Expr).Drifts)
		e.Number = func(f *Frame) float64 {
			return float64(f.Rand.Pick(compute(f, unsafe.Slice((*float64)(memory(f)), len(weights)))))
		}
		return e
	}
	// This remains only if the weights are invalid in guarded code. It then fails, also without a frame.
	e.Number = func(f *Frame) float64 { return compute(f, make([]float64, len(weights)))[0] }
	return e.attempt(func() *Expr {
		fixed := compute(nil, make([]float64, len(weights)))
		e.Number = func(f *Frame) float64 { return float64(f.Rand.Pick(fixed)) }
		return e
	})
}

// oneOf compiles the value with an index. The values have one type, and only that one is computed.
func oneOf(at Place, index *Expr, values []*Expr) *Expr {
	if !index.OK() {
		return index
	}
	chosen := func(f *Frame) *Expr { return values[int(index.Number(f))] }
	e := &Expr{Type: values[0].Type}
	switch e.Type.Kind {
	case Bool:
		e.Bool = func(f *Frame) bool { return chosen(f).Bool(f) }
	case Handle:
		e.Handle = func(f *Frame) uint64 { return chosen(f).Handle(f) }
		e.copies(values...)
	case Position:
		e.Vec = func(f *Frame) sim.Vec { return chosen(f).Vec(f) }
	case Record:
		e.Record = func(f *Frame) unsafe.Pointer { return chosen(f).Record(f) }
	case Number:
		e.Number = func(f *Frame) float64 { return chosen(f).Number(f) }
		low, high := values[0].Range()
		for _, value := range values[1:] {
			least, most := value.Range()
			low, high = min(low, least), max(high, most)
		}
		e.Within(low, high)
	default:
		return at.Report("use an if statement", "%v cannot be chosen", e.Type)
	}
	return e.From(append([]*Expr{index}, values...)...)
}

// choose compiles "a if test else b", for values of one type.
func choose(at Place, test, a, b *Expr) *Expr {
	if !test.OK() || !a.OK() || !b.OK() {
		return Failed()
	}
	e, is := &Expr{Type: a.Type}, test.Bool
	switch a.Type.Kind {
	case Bool:
		e.Bool = either(is, a.Bool, b.Bool)
	case Handle:
		e.Handle = either(is, a.Handle, b.Handle)
		e.copies(a, b)
	case Position:
		e.Vec = either(is, a.Vec, b.Vec)
		e.Path = courseOfChoice(test, PathOf(a), PathOf(b))
	case Record:
		e.Record = either(is, a.Record, b.Record)
	case Number:
		aLow, aHigh := a.Range()
		bLow, bHigh := b.Range()
		e.Number = either(is, a.Number, b.Number)
		e.Veto = vetoOfChoice(test, a, b)
		e.draws = test.draws || a.draws || b.draws
		e.tail = tailOfChoice(test, a, b)
		e.Rate = rateOfChoice(test, a, b)
		if needsForecast(a, b) {
			e.Forecast = courseOfChoice(test, forecastOf(a), forecastOf(b))
		}
		e.Within(min(aLow, bLow), max(aHigh, bHigh))
	default:
		return at.Report("use an if statement", "%v cannot be chosen", a.Type)
	}
	return e.From(test, unlessItFails(a), unlessItFails(b))
}

func either[T any](is func(*Frame) bool, a, b func(*Frame) T) func(*Frame) T {
	return func(f *Frame) T {
		if is(f) {
			return a(f)
		}
		return b(f)
	}
}
