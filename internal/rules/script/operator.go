package script

import (
	"cmp"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/rounding"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/sim"
	"go.starlark.net/syntax"
)

func (u *unit) unary(n *syntax.UnaryExpr) *Expr {
	switch n.Op {
	case syntax.NOT:
		return not(u.value(n.X, Want{Type: Type{Kind: Bool}}))
	case syntax.PLUS:
		return u.number(n.X)
	case syntax.MINUS:
		return arithmetic(u.at(n.OpPos), syntax.STAR, Constant(Type{Kind: Number}, -1), u.number(n.X))
	}
	return u.at(n.OpPos).Report("", "scripts have no operator %v", n.Op)
}

func not(e *Expr) *Expr {
	is := e.Bool
	opposite := &Expr{Type: e.Type, Bool: func(f *Frame) bool { return !is(f) }, Next: e.Next}
	if value, known := e.decided(); known {
		opposite.outcome = new(!value)
	}
	return opposite.From(e)
}

// number compiles a number of any dimension.
func (u *unit) number(n syntax.Expr) *Expr {
	e := u.expr(n, Want{Type: Type{Kind: Number}})
	if e.Type.Kind == Number {
		return e
	}
	return u.fit(e, Want{Type: Type{Kind: Number}}, u.start(n))
}

func (u *unit) binary(n *syntax.BinaryExpr) *Expr {
	at := u.at(n.OpPos)
	switch n.Op {
	case syntax.AND, syntax.OR:
		want := Want{Type: Type{Kind: Bool}}
		var b *Expr
		a := u.value(n.X, want)
		if u.Under(u.If(a, n.Op == syntax.AND), func() { b = u.value(n.Y, want) }) && b.OK() {
			b = ConstantBool(n.Op == syntax.OR)
		}
		return logic(n.Op, a, b)
	case syntax.EQL, syntax.NEQ, syntax.LT, syntax.LE, syntax.GT, syntax.GE:
		a, b := u.pair(n.X, n.Y, Want{compared: true})
		u.noteComparison(a, b)
		e := compare(at, n.Op, a, b)
		e.Threshold = thresholdOf(n, b)
		return e
	case syntax.IN, syntax.NOT_IN:
		return u.among(n)
	case syntax.PLUS, syntax.MINUS:
		return u.sum(n)
	case syntax.PERCENT, syntax.SLASHSLASH:
		a, b := u.pair(n.X, n.Y, Want{Type: Type{Kind: Number}})
		return arithmetic(at, n.Op, a, b)
	case syntax.STAR:
		return product(at, n.Op, u.number(n.X), u.number(n.Y))
	case syntax.SLASH:
		return product(at, n.Op, u.number(n.X), u.divisor(n.Y, isRate(n)))
	}
	return at.Report("the logical operators are \"and\", \"or\" and \"not\"; for a power, "+powerHelp,
		"scripts have no operator %v", n.Op)
}

// divisor compiles what follows a /, which may be the name of a unit, as in 0.01/s. The unit may
// be written out only if inWords is set: in total / days, a variable is missing.
func (u *unit) divisor(n syntax.Expr, inWords bool) *Expr {
	id, ok := n.(*syntax.Ident)
	if ok && u.local(id.Name) == nil && u.params[id.Name] == nil &&
		u.scope.Lookup(id.Name, Type{Kind: Number}) == nil {
		_, _, isSymbol := units.Parse(id.Name)
		if _, _, isUnit := units.Read(id.Name); isSymbol || (isUnit && inWords) {
			e, _, _ := quantity("1", id.Name)
			return e
		}
	}
	return u.number(n)
}

// isRate reports whether a number is divided by names only, as in 0.1/km/year.
func isRate(n syntax.Expr) bool {
	switch n := n.(type) {
	case *syntax.BinaryExpr:
		_, byName := n.Y.(*syntax.Ident)
		return (n.Op == syntax.SLASH && byName && isRate(n.X)) || (n.Op == syntax.STAR && isRate(n.Y))
	case *syntax.UnaryExpr:
		return isRate(n.X)
	}
	_, isLiteral := n.(*syntax.Literal)
	return isLiteral
}

// among compiles "x in [a, b]".
func (u *unit) among(n *syntax.BinaryExpr) *Expr {
	list, ok := n.Y.(*syntax.ListExpr)
	if !ok {
		return u.inList(n)
	}
	if len(list.List) == 0 || len(list.List) > maxDepth {
		return u.start(n.Y).Report("for an area, write inside(area)",
			"expected 1 to %d values in brackets, such as [a, b]", maxDepth)
	}
	x := u.value(n.X, Want{})
	if !x.OK() || x.Type.Words() == 0 {
		return u.fit(x, Want{Type: Type{Kind: Number}}, u.start(n.X))
	}
	kept, memory := Field{Type: x.Type}, u.Reserve(x.Type.Words())
	found := ConstantBool(false)
	known := ConstantBool(false)
	operands := []*Expr{x}
	for _, item := range list.List {
		e := u.value(item, Want{x.Type, x.Choices, true})
		u.noteComparison(x, e)
		found = logic(syntax.OR, found, compare(u.start(item), syntax.EQL, kept.LoadSteady(memory), e))
		operands = append(operands, e)
		if x.Const {
			known = logic(syntax.OR, known, compare(u.start(item), syntax.EQL, x, e))
		}
	}
	keep := kept.Store(memory, x)
	is := found.Bool
	wanted := n.Op == syntax.IN
	e := &Expr{Type: Type{Kind: Bool}, Bool: func(f *Frame) bool { keep(f); return is(f) == wanted }}
	if value, ok := known.decided(); ok && x.Const {
		e.outcome = new(value == wanted)
	}
	return e.From(append(operands, found)...)
}

func (u *unit) noteComparison(a, b *Expr) {
	if u.OnTextComparison != nil && a.Type == HandleOf(Text) && b.Type == a.Type {
		u.OnTextComparison(a, b)
	}
}

func logic(op syntax.Token, a, b *Expr) *Expr {
	x, y := a.Bool, b.Bool
	e := &Expr{Type: Type{Kind: Bool}, Bool: func(f *Frame) bool { return x(f) && y(f) }}
	if op == syntax.OR {
		e.Bool = func(f *Frame) bool { return x(f) || y(f) }
	}
	// While the first operand decides, the second is not computed, and it might fail if it were.
	decides := op == syntax.OR
	first := a.Next
	second := b.Next
	if (first != nil || !a.Drifts()) && (second != nil || !b.Drifts()) && !a.fleeting {
		e.Next = func(f *Frame) sim.Time {
			next := sim.Never
			if first != nil {
				next = first(f)
			}
			if second != nil && x(f) != decides {
				next = min(next, second(f))
			}
			return next
		}
	}
	p, knowsA := a.decided()
	q, knowsB := b.decided()
	if (knowsA && p == decides) || (knowsB && q == decides) {
		e.outcome = &decides
	} else if knowsA && knowsB {
		e.outcome = &p
	}
	return e.From(a, b)
}

func compare(at Place, op syntax.Token, a, b *Expr) *Expr {
	if !a.OK() || !b.OK() {
		return Failed()
	}
	if a.Type.Kind == Number || a.Type.Kind == Position {
		at.unit.uses(feature.Comparison)
	}
	e := &Expr{Type: Type{Kind: Bool}}
	switch kind := a.Type.Kind; {
	case op == syntax.NEQ:
		return not(compare(at, syntax.EQL, a, b))
	case op == syntax.EQL && kind == Number:
		e.Bool = equalNumbers(a, b)
		if b.Const && math.IsInf(b.Number(nil), 0) { // a number can only jump to inf
			e.Next = NextJump(a)
		} else if a.showsEachTick(b) || b.showsEachTick(a) {
			e.Next = nextOfAny([]*Expr{ordered(syntax.LE, a, b), ordered(syntax.GE, a, b)})
		}
	case op == syntax.EQL && kind == Bool:
		e.Bool = equal(a.Bool, b.Bool)
	case op == syntax.EQL && kind == Handle:
		e.Bool = equal(a.Handle, b.Handle)
	case op == syntax.EQL && kind == Position:
		e.Bool = equalPositions(a.Vec, b.Vec)
	case kind != Number:
		return at.Report("", "%v cannot be compared with %v", a.Type, op)
	default:
		e.Bool = order(op, a, b)
		if at.Decides(a, b) {
			e.Bool = tracedOrder(op, a, b)
		}
		e = e.From(a, b)
		e.nextChange(op, a, b)
		return e
	}
	return e.From(a, b)
}

func equal[T comparable](a, b func(*Frame) T) func(*Frame) bool {
	return func(f *Frame) bool { return a(f) == b(f) }
}

// arithmetic compiles an operation on numbers. The operands of a sum or remainder have one type.
func arithmetic(at Place, op syntax.Token, a, b *Expr) *Expr {
	switch {
	case !a.OK() || !b.OK():
		return Failed()
	case a.Type.Kind != Number:
		return at.Report("", "%v needs numbers, not %v", op, a.Type)
	}
	for _, operand := range []*Expr{a, b} {
		if operand.adopt != nil {
			operand.adopt(operand.Type) // the result's unit depends on it
		}
	}
	if op == syntax.SLASH && at.unit.Guard == Unreachable && b.Const && b.Number(nil) == 0 {
		a = Constant(a.Type, 0) // the quotient then fails at once, rather than having no bounds
	}
	x, y := a.Number, b.Number
	p := precisionOf(a, b)
	aLow, aHigh := a.Range()
	bLow, bHigh := b.Range()
	e, possible := &Expr{Type: a.Type, Rate: rate(op, a, b)}, true
	e.Powers = a.Powers.combinedWith(op, b.Powers)
	e.tail = tailOfArithmetic(op, a, b)
	switch op {
	case syntax.PLUS:
		e.step = stepOf(op, b)
		e.Number = sumOf(a, b, 1)
		e.Within(aLow+bLow, aHigh+bHigh).widen(rounding.Sum(aLow, bLow), rounding.Sum(aHigh, bHigh))
	case syntax.MINUS:
		e.step = stepOf(op, b)
		e.Number = sumOf(a, b, -1)
		e.Within(aLow-bHigh, aHigh-bLow).widen(rounding.Sum(aLow, -bHigh), rounding.Sum(aHigh, -bLow))
	case syntax.STAR:
		e.Type.Dim, possible = a.Type.Dim.Times(b.Type.Dim, 1)
		e.Memoryless = cmp.Or(a.Memoryless.times(b), b.Memoryless.times(a))
		e.Exponential = (a.Exponential && !b.fleeting) || (b.Exponential && !a.fleeting)
		e.Number = func(f *Frame) float64 { return fp.Unfused(x(f) * y(f)) }
		if e.Type.Dim == (units.Dim{}) {
			e.Number = func(f *Frame) float64 { return rounding.Plain(fp.Unfused(x(f) * y(f))) }
		}
		e.spanning(aLow*bLow, aLow*bHigh, aHigh*bLow, aHigh*bHigh)
	case syntax.SLASH:
		e.Type.Dim, possible = a.Type.Dim.Times(b.Type.Dim, -1)
		e.Memoryless = a.Memoryless.over(b)
		e.Exponential = a.Exponential && !b.fleeting
		y = nonZero(at, b)
		e.Number = func(f *Frame) float64 { return x(f) / y(f) }
		if e.Type.Dim == (units.Dim{}) {
			e.Number = func(f *Frame) float64 { return p.Quotient(x(f), y(f)) }
		}
		if bLow > 0 || bHigh < 0 {
			e.spanning(aLow/bLow, aLow/bHigh, aHigh/bLow, aHigh/bHigh)
		}
	case syntax.SLASHSLASH:
		y, e.Type = nonZero(at, b), Type{Kind: Number}
		e.Number = func(f *Frame) float64 { return math.Floor(p.Quotient(x(f), y(f))) }
	case syntax.PERCENT:
		y = nonZero(at, b)
		e.Number = func(f *Frame) float64 { return p.Remainder(x(f), y(f)) }
		e.Within(min(0, bLow), max(0, bHigh))
	}
	if e.Type.Dim == (units.Dim{}) {
		low, high := e.Range()
		e.widen(rounding.Plain(low), rounding.Plain(high))
	}
	if isProduct := op == syntax.STAR || op == syntax.SLASH; !isProduct || e.Type.Dim == (units.Dim{}) {
		at.unit.uses(feature.Arithmetic)
	}
	if !possible {
		return at.Report("check the units", "the unit of the result has too high an exponent")
	}
	e.Forecast = forecastOfTwo(boundOf(op), a, b)
	if op == syntax.SLASHSLASH {
		e.changesInSteps()
	}
	return e.From(a, b)
}

// spanning bounds a number by the least and greatest of four candidates.
func (e *Expr) spanning(a, b, c, d float64) { e.Within(min(a, b, c, d), max(a, b, c, d)) }

// widen lets the bounds of a number include what they come to without their errors of rounding.
func (e *Expr) widen(low, high float64) {
	if e.Bounds != nil {
		e.Within(min(e.Bounds[0], low), max(e.Bounds[1], high))
	}
}

func nonZero(at Place, e *Expr) func(*Frame) float64 {
	if low, high := e.Range(); low > 0 || high < 0 {
		return e.Number
	}
	return func(f *Frame) float64 {
		y := e.Number(f)
		if y == 0 {
			at.Fail(f, "division by zero: test the divisor first")
		}
		return y
	}
}
