package script

import (
	"slices"
	"strings"

	"go.starlark.net/syntax"

	"github.com/simnode/simnode/internal/base/spelling"
)

// Call is a call that is being compiled. A function first names its parameters with Takes, and
// then compiles each argument. All report their own faults.
type Call struct {
	Place
	// Name is the function's name as it was written.
	Name string
	// positional holds the arguments without a name, and named the others.
	positional []syntax.Expr
	named      []*syntax.BinaryExpr
	params     []string
	// want is the type that the result should have, if that is known.
	want Type
	// takesUnknown is set by a function whose result is unknown if an argument is.
	takesUnknown bool
	// draws is set by Draws, and isDefinition by Definition.Compile.
	draws, isDefinition bool
}

func (u *unit) call(n *syntax.CallExpr, want Want) *Expr {
	if u.process != nil && callOf("wait", n) != nil {
		return u.outcomeOf(n)
	}
	callee := u.expr(n.Fn, Want{Type: Type{Kind: Function}})
	name := "this"
	switch fn := n.Fn.(type) {
	case *syntax.Ident:
		name = fn.Name
	case *syntax.DotExpr:
		name = fn.Name.Name
	}
	switch {
	case !callee.OK():
		return callee
	case callee.Call == nil:
		return u.at(n.Lparen).Report("remove the brackets", "%s is %v, not a function", name, callee.Type)
	}
	before := u.faults
	c := u.arguments(name, n)
	c.want = want.Type
	firstOrigin := len(u.origins)
	e := callee.Call(c)
	if c.draws {
		u.noteDraw(c, e.Type, firstOrigin)
	}
	u.tracing.noteCall(c, callee)
	switch {
	case u.faults > before:
		return Failed()
	case e.Do != nil && !u.acts:
		return u.start(n).Report("call it under \"do\"",
			"%s has a side effect, but only a value is expected here", name)
	}
	return e
}

func (u *unit) arguments(name string, n *syntax.CallExpr) *Call {
	c := &Call{Place: u.start(n), Name: name}
	for _, arg := range n.Args {
		b, ok := arg.(*syntax.BinaryExpr)
		switch {
		case ok && b.Op == syntax.EQ:
			c.named = append(c.named, b)
		case len(c.named) > 0:
			u.start(arg).Report("name this argument too", "an unnamed argument follows a named argument")
		default:
			c.positional = append(c.positional, arg)
		}
	}
	return c
}

func keyword(b *syntax.BinaryExpr) string { return b.X.(*syntax.Ident).Name }

// Takes names the parameters in their order.
func (c *Call) Takes(params ...string) {
	c.params = params
	if len(c.positional) > len(params) {
		c.unit.start(c.positional[len(params)]).Report("write "+c.usage(), "too many arguments")
	}
	for i, b := range c.named {
		name := keyword(b)
		switch k := slices.Index(params, name); {
		case k < 0:
			c.unit.start(b).Report(spelling.Help(name, "arguments", params),
				"%s has no argument %q", c.Name, name)
		case k < len(c.positional) ||
			slices.ContainsFunc(c.named[:i], func(o *syntax.BinaryExpr) bool { return keyword(o) == name }):
			c.unit.start(b).Report("keep one", "%s is given twice", name)
		}
	}
}

// TakesMany is Takes for any number of arguments without names. It returns names for them.
// The further parameters can only be given by name.
func (c *Call) TakesMany(atLeast int, further ...string) []string {
	names := make([]string, max(atLeast, len(c.positional)))
	for i := range names {
		names[i] = string(rune('a'+i%26)) + strings.Repeat("'", i/26)
	}
	c.Takes(slices.Concat(names, further)...)
	return names
}

// Keywords lists the names of the arguments that have one.
func (c *Call) Keywords() (names []string) {
	for _, b := range c.named {
		names = append(names, keyword(b))
	}
	return names
}

func (c *Call) usage() string { return c.Name + "(" + strings.Join(c.params, ", ") + ")" }

func (c *Call) find(param string) syntax.Expr {
	if i := slices.Index(c.params, param); i >= 0 && i < len(c.positional) {
		return c.positional[i]
	}
	for _, b := range c.named {
		if keyword(b) == param {
			return b.Y
		}
	}
	return nil
}

// Has reports whether an argument was given.
func (c *Call) Has(param string) bool { return c.find(param) != nil }

// Arg compiles an argument that must be given. The zero Type accepts any value.
func (c *Call) Arg(param string, t Type, choices ...string) *Expr {
	return c.ArgAmong(param, t, Choices{Texts: choices})
}

// ArgAmong is like Arg for choices that want to be told of their uses.
func (c *Call) ArgAmong(param string, t Type, choices Choices) *Expr {
	n := c.find(param)
	if n == nil {
		return c.Report("write "+c.usage(), "%s is missing the argument %s", c.Name, param)
	}
	return c.checked(c.unit.value(n, Want{Type: t, Choices: choices}), c.unit.start(n))
}

func (c *Call) checked(arg *Expr, at Place) *Expr {
	if c.takesUnknown {
		return passedOn(arg, at)
	}
	return Checked(arg, at)
}

// Text compiles an argument that is a text. A bare word needs no quotes.
func (c *Call) Text(param string) *Expr {
	if word, ok := c.find(param).(*syntax.Ident); ok {
		return c.Arg(param, HandleOf(Text), word.Name)
	}
	return c.Arg(param, HandleOf(Text))
}

// Any compiles an argument of any type. Of the meanings of a name, it prefers one of type t.
func (c *Call) Any(param string, t Type) *Expr {
	n := c.find(param)
	if n == nil {
		return c.Arg(param, t)
	}
	return c.unit.fit(c.unit.expr(n, Want{Type: t}), Want{}, c.unit.start(n))
}

// As returns an argument that Any has compiled as a value of a type.
func (c *Call) As(param string, e *Expr, t Type) *Expr {
	if !e.OK() {
		return e
	}
	return c.unit.fit(e, Want{Type: t}, c.unit.start(c.find(param)))
}

// Number compiles an argument that is a number of any dimension.
func (c *Call) Number(param string) *Expr {
	if n := c.find(param); n != nil {
		return c.checked(c.unit.number(n), c.unit.start(n))
	}
	return c.Arg(param, Type{})
}

// Word returns an argument that is a bare name or a text in quotes, or "".
func (c *Call) Word(param string) string {
	switch n := c.find(param).(type) {
	case nil:
		c.Arg(param, Type{})
		return ""
	case *syntax.Ident:
		return n.Name
	case *syntax.Literal:
		if text, ok := n.Value.(string); ok && text != "" {
			return text
		}
	}
	c.unit.start(c.find(param)).Report("write "+c.usage(), "expected a name")
	return ""
}

// Draws tells that the function draws random numbers.
func (c *Call) Draws() {
	c.unit.fleetingUses++
	c.unit.HasDrawn = true
	c.draws = true
	if c.unit.steady {
		c.Report("assign the random value to a variable first, or use \"every\" and \"if\"",
			"%s draws random numbers, which is not allowed here", c.Name)
	}
}

// Reserve is Compiler.Reserve.
func (c *Call) Reserve(words int) Memory { return c.unit.Reserve(words) }

// alike compiles arguments that are numbers of one dimension. It returns nil after a fault.
func (c *Call) alike(params ...string) []*Expr {
	args, t := make([]*Expr, len(params)), Type{Kind: Number}
	for i, p := range slices.Backward(params) {
		args[i] = c.Number(p)
		if args[i].OK() && !FitsAnyUnit(args[i]) && args[i].adopt == nil {
			t = args[i].Type
		}
	}
	for i, p := range params {
		if p == "sd" && t.Dim.Level != 0 {
			t = ratioType() // levels differ by decibels
		}
		args[i] = c.As(p, args[i], t)
	}
	if slices.ContainsFunc(args, func(e *Expr) bool { return !e.OK() }) {
		return nil
	}
	return args
}
