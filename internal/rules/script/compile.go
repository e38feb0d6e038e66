package script

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"go.starlark.net/syntax"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/sim"
)

// Limits on one text.
const (
	// maxLength is in bytes.
	maxLength = 32 << 10
	// maxDepth limits the nesting of expressions and of blocks.
	maxDepth = 64
)

// Source is a text to compile. Its functions take an offset in it, in characters.
type Source struct {
	Text string
	// Report takes a fault of the text: what is wrong, and what to do.
	Report func(offset int, help, problem string)
	// Warn takes what is allowed, but probably a mistake.
	Warn func(offset int, code, help, doubt string)
	// Where names a place for the message of a run that fails.
	Where func(offset int) string
	// Position finds a place in its file. Only an Observer needs it.
	Position func(offset int) (analysis.Position, bool)
}

// Want is what is expected of an expression. The zero Want accepts any value.
type Want struct {
	Type Type
	// Choices, if any, are the allowed texts. They may be written without quotes.
	Choices Choices
	// compared is set for an operand of a comparison.
	compared bool
}

// Scope gives the names of a script their meaning.
type Scope interface {
	// Lookup returns what a name stands for, or nil. Of several meanings, it prefers one that is
	// of the wanted type.
	Lookup(name string, want Type) *Expr
	// Names lists the names, for suggestions.
	Names() []string
	// Help says what to do about an unknown name, or returns "" if it knows nothing better.
	Help(name string) string
	// Members lists what may follow a dot after a handle or a position.
	Members(of *Expr, at Place) []Member
	// Convert returns e as a value of another type, or nil if it cannot stand for one.
	Convert(e *Expr, to Type, at Place) *Expr
	// Text returns the handle of a text.
	Text(s string) uint64
	// Compared returns the handle of a text that a script only compares with another.
	Compared(s string, at Place) uint64
}

// Compiler compiles the texts that run in one Frame.
type Compiler struct {
	// Slots is the length that Frame.Slots needs.
	Slots int
	// AfterChange, unless nil, is called after each statement that may have changed a variable or a
	// part. Plain assignments in a row count as one change.
	AfterChange func(*Frame)
	// Guard applies to the code that is being compiled.
	Guard Guard
	// Tests holds the conditions of the if statements that guard that code.
	Tests []Test
	// Features names what the scripts use, such as feature.Arithmetic or "log10()".
	Features []string
	// Observer is nil unless the references of scripts are wanted.
	Observer Observer
	// OnTextComparison, unless nil, is called for each two texts that a script compares.
	OnTextComparison func(a, b *Expr)
	// loopsAround counts the loops around the code, also those around the calls of its function.
	loopsAround int
	// HasDrawn is set by each call that draws random numbers.
	HasDrawn bool
	// draws counts the calls that draw random numbers.
	draws int
	// tracing is nil outside Law.
	tracing *tracing
	// origins collects the cells that expressions read; see Expr.origins.
	origins []*Cell
	// decisions is what Traced was given, or nil.
	decisions *Decisions
	// excused counts the failures of constants that were deferred to run time; see Place.Excuses.
	excused int
	// fleetingUses counts the draws of random numbers and the uses of Frame.It.
	fleetingUses int
	// names collects the names for Read. Otherwise it is nil.
	names *[]string
	// additions collects the statements for Additions. Otherwise it is nil.
	additions *[]Addition
	// changes collects the code for Changes. Otherwise it is nil.
	changes *[]Change
	// work counts towards maxWork.
	work int
}

// unit is the compilation of one text.
type unit struct {
	*Compiler
	source Source
	scope  Scope
	// literals holds the numbers by offset, and lines the offset of each line.
	literals map[int]*Expr
	lines    []int
	locals   []*local
	// assigned holds the locals that have a value on every way to the current statement.
	assigned []*local
	// steady is set if the text must give the same value however often it is computed.
	steady bool
	// acts is set if the text may have effects.
	acts         bool
	depth, loops int
	faults       int
	// exits counts the statements that may run and leave their block, by how they leave it.
	exits [returned + 1]int
	// process is nil unless the text can wait.
	process *waiting

	// The rest is for a function. body notes whether all its expressions are constant, and whether
	// any of them drifts.
	params            map[string]*Expr
	paramCells        map[string]*Cell
	body              *Expr
	results           []*exit
	acted, bareReturn bool
	deciding          []*Cell // what decides something if the function has effects
}

// Place is a place in a text.
type Place struct {
	unit   *unit
	offset int
}

// Offset returns the number of characters before the place in its script.
func (p Place) Offset() int { return p.offset }

// Report reports a fault at the place, and returns Failed.
func (p Place) Report(help, format string, args ...any) *Expr {
	return p.unit.report(p.offset, help, format, args...)
}

// Warn warns of something at the place.
func (p Place) Warn(code, help, format string, args ...any) {
	p.unit.source.Warn(p.offset, code, help, fmt.Sprintf(format, args...))
}

// String names the place in its file.
func (p Place) String() string { return p.unit.source.Where(p.offset) }

// failure is what a constant expression that cannot be computed panics with.
type failure struct {
	at     Place
	reason string
}

// Fail ends the run. Without a frame it ends the computing of a constant, which is then reported.
func (p Place) Fail(f *Frame, format string, args ...any) {
	if f == nil || f.beforeRun {
		panic(failure{p, fmt.Sprintf(format, args...)})
	}
	panic(&sim.Breach{Reason: p.String() + ": " + fmt.Sprintf(format, args...)})
}

func (u *unit) report(offset int, help, format string, args ...any) *Expr {
	u.faults++
	u.observeFault()
	u.source.Report(offset, help, fmt.Sprintf(format, args...))
	return Failed()
}

func (u *unit) offset(p syntax.Position) int {
	return u.lines[min(max(int(p.Line), 1), len(u.lines))-1] + max(int(p.Col), 1) - 1
}

func (u *unit) at(p syntax.Position) Place { return Place{u, u.offset(p)} }

func (u *unit) start(n syntax.Node) Place { return u.at(syntax.Start(n)) }

// parse returns the statements of the text, or false if it has reported why there are none.
func (u *unit) parse() ([]syntax.Stmt, bool) {
	if len(u.source.Text) > maxLength {
		u.report(0, "split it into several rules", "the script is longer than %d bytes", maxLength)
		return nil, false
	}
	u.literals, u.lines = map[int]*Expr{}, []int{0}
	for i, r := range []rune(u.source.Text) {
		if r == '\n' {
			u.lines = append(u.lines, i+1)
		}
	}
	file, err := new(syntax.FileOptions).Parse("", u.readLiterals(), 0)
	if err == nil {
		restoreNames(file)
		u.noteFeatures(file)
		return file.Stmts, true
	}
	offset, message := 0, err.Error()
	if e, ok := errors.AsType[syntax.Error](err); ok {
		offset, message = u.offset(e.Pos), e.Msg
	}
	u.report(offset, u.syntaxHelp(message), "not a valid script: %s", message)
	return nil, false
}

// Expression compiles a value. It may draw random numbers, but has no other effect.
func (c *Compiler) Expression(s Source, scope Scope, want Want) *Expr {
	return (&unit{Compiler: c, source: s, scope: scope}).single(want)
}

// Steady is like Expression, but refuses random numbers.
func (c *Compiler) Steady(s Source, scope Scope, want Want) *Expr {
	return (&unit{Compiler: c, source: s, scope: scope, steady: true}).single(want)
}

// Condition compiles something to wait for. If it drifts, it has Expr.Next.
func (c *Compiler) Condition(s Source, scope Scope) *Expr {
	u := &unit{Compiler: c, source: s, scope: scope, steady: true}
	return awaitable(u.single(Want{Type: Type{Kind: Bool}}), Place{unit: u})
}

// awaitable returns a condition, and refuses it if it changes at times that cannot be found.
func awaitable(e *Expr, at Place) *Expr {
	e.Decides()
	if !e.OK() || !e.Drifts() || e.Next != nil {
		e.Await()
		return e
	}
	at.Warn(warning.Refused,
		"compare numbers that change gradually, such as a distance, with <, <=, > or >= rather than ==, and outside "+
			"functions of several lines; or test the condition periodically, in a rule with \"every\" and \"if\"",
		"the exact time at which this becomes true cannot be found")
	refused := *e
	refused.Next = func(*Frame) sim.Time { return sim.Never }
	return &refused
}

func (u *unit) single(want Want) *Expr {
	stmts, ok := u.parse()
	if !ok {
		return Failed()
	}
	if len(stmts) == 0 {
		return u.report(0, "", "expected %v, but the expression is empty", want.Type)
	}
	stmt, ok := stmts[0].(*syntax.ExprStmt)
	if !ok || len(stmts) > 1 {
		return u.report(0, "to compare, write ==", "expected %v, not a statement", want.Type)
	}
	e := u.value(stmt.X, want)
	if u.faults == 0 {
		return e
	}
	return Failed()
}

// value compiles an expression that must have the wanted type.
func (u *unit) value(n syntax.Expr, want Want) *Expr {
	return u.fit(u.expr(n, want), want, u.start(n))
}

// fit returns e as a value of the wanted type.
func (u *unit) fit(e *Expr, want Want, at Place) *Expr {
	got, to := e.Type, want.Type
	switch {
	case e.adopt != nil && to.Kind == Number:
		return e.adopt(to)
	case !e.OK() || (got == to && to.Kind != Function):
		return e
	case got.Kind == Function:
		return at.Report("call it with brackets", "this is a function, not a value")
	case e.Command != nil && u.process != nil:
		return at.Report("put the command itself into the wait, as in wait(turn.request()), and write two waits for two",
			"this command has no value")
	case got.Kind == Action:
		return at.Report("write it as a statement of its own", "this action has no value")
	case to.Kind == Invalid && got.Kind != Object:
		return e
	case to.Kind == Number && FitsAnyUnit(e):
		return Constant(to, e.Number(nil))
	case measureAlike(got, to):
		return inUnit(e, to, at)
	}
	if converted := u.scope.Convert(e, to, at); converted != nil {
		return converted
	}
	help := ""
	switch names := memberNames(u.members(e, at)); {
	case got == Type{Kind: Number} && to.Kind == Number:
		help = fmt.Sprintf("give it a unit, as in %q", to.Dim.Example())
	case got.Kind == Number && to == Type{Kind: Number}:
		help = "divide it by its unit, or add a unit to the other value, such as a variable's initial value"
	case got.Kind == Number && got.Dim.Unit() == "m" && to.Dim.Unit() == "s":
		help = "m means metres here, so write minutes as min"
	case got.Kind == Number && to.Kind == Number:
		help = "check the units"
	case to.Kind == Bool && got.Kind != Object:
		help = "compare it with something"
	case len(names) > 0 && got.Kind != Handle:
		help = "after the dot, you can use " + strings.Join(names, ", ")
	}
	return at.Report(help, "expected %v, not %v", to, got)
}

// FitsAnyUnit reports whether e is a plain 0 or infinity.
func FitsAnyUnit(e *Expr) bool {
	return e.Const && e.Type == Type{Kind: Number} && (e.Number(nil) == 0 || math.IsInf(e.Number(nil), 0))
}

// expr compiles an expression of any type; want only chooses among the meanings of a name.
func (u *unit) expr(n syntax.Expr, want Want) (e *Expr) {
	fleetingBefore, drawsBefore := u.fleetingUses, u.draws
	firstOrigin := len(u.origins)
	defer func() {
		u.depth--
		if r := recover(); r != nil {
			f, ok := r.(failure)
			if !ok {
				panic(r)
			}
			e = f.at.Report("", "%s", f.reason)
		}
		u.note(e)
		u.noteUse(e)
		if e.inIt || e.fleeting {
			u.fleetingUses++
		}
		if u.fleetingUses > fleetingBefore && !e.Const {
			e.fleeting = true
		}
		if u.draws > drawsBefore && !e.Const {
			e.draws = true
		}
		u.noteOrigin(e.cell)
		u.noteOrigins(e, firstOrigin)
		if !e.OK() {
			u.observeFault()
		}
	}()
	u.depth++
	if u.depth > maxDepth {
		return u.start(n).Report("store parts of it in variables",
			"the expression is nested more than %d levels deep", maxDepth)
	}
	if u.tracing != nil {
		return u.traced(n, want)
	}
	return u.node(n, want)
}

// node is expr for each sort of syntax.
func (u *unit) node(n syntax.Expr, want Want) *Expr {
	switch n := n.(type) {
	case *syntax.ParenExpr:
		return u.expr(n.X, want)
	case *syntax.Literal:
		return u.literal(n, want)
	case *syntax.Ident:
		return u.name(n, want)
	case *syntax.DotExpr:
		return u.dot(n)
	case *syntax.CallExpr:
		return u.call(n, want)
	case *syntax.UnaryExpr:
		return u.unary(n)
	case *syntax.BinaryExpr:
		return u.binary(n)
	case *syntax.CondExpr:
		return u.conditional(n, want)
	case *syntax.IndexExpr:
		return u.element(n)
	case *syntax.TupleExpr:
		return u.start(n).Report("write decimals with a point, and a position as point(x, y)",
			"a comma is not expected here")
	}
	return u.start(n).Report("declare a list under vars, and empty it with clear(); there are also tables and functions",
		"scripts do not support list literals, dictionaries, slices or lambdas")
}

func (u *unit) literal(n *syntax.Literal, want Want) *Expr {
	if e := u.literals[u.offset(n.TokenPos)]; e != nil {
		return e
	}
	text, ok := n.Value.(string)
	switch {
	case !ok:
		return u.start(n).Report("write decimal digits", "this is not a number")
	case want.Choices.Texts != nil && !slices.Contains(want.Choices.Texts, text):
		return u.start(n).Report(spelling.Help(text, "values", want.Choices.Texts),
			"%q is not one of the allowed values", text)
	case want.compared:
		return u.text(n, text, u.scope.Compared(text, u.start(n)), want)
	}
	return u.text(n, text, u.scope.Text(text), want)
}

func (u *unit) name(n *syntax.Ident, want Want) *Expr {
	if e := u.lookup(n, want); e != nil {
		return e
	}
	if want.Choices.Texts != nil {
		return u.start(n).Report(spelling.Help(n.Name, "values", want.Choices.Texts), "unknown name %q", n.Name)
	}
	return u.start(n).Report(u.nameHelp(n.Name, want.Type), "unknown name %q", n.Name)
}

func (u *unit) lookup(n *syntax.Ident, want Want) *Expr {
	calling := want.Type.Kind == Function
	if l := u.local(n.Name); l != nil && !calling {
		u.observeName(n, nil)
		u.noteName("")
		return u.read(l, u.start(n))
	}
	if e := u.params[n.Name]; e != nil && !calling {
		u.observeName(n, nil)
		u.noteName("")
		u.noteOwnOrigin(u.paramCells[n.Name])
		return e
	}
	if n.Name == "it" && u.process != nil {
		u.observeName(n, nil)
		return u.record(u.start(n))
	}
	if slices.Contains(want.Choices.Texts, n.Name) {
		return u.text(n, n.Name, u.scope.Text(n.Name), want)
	}
	e, standard := u.scope.Lookup(n.Name, want.Type), builtin(n.Name)
	if e == nil || (calling && e.OK() && e.Call == nil && standard != nil) {
		return standard
	}
	u.observeName(n, e)
	u.noteName(n.Name)
	return e
}

func (u *unit) members(e *Expr, at Place) []Member {
	switch e.Type.Kind {
	case Record:
		var list []Member
		for _, f := range e.Type.Layout.Fields {
			list = append(list, Member{f.Name, func() *Expr { return e.Field(f) }})
		}
		for _, d := range e.Type.Layout.Derived {
			list = append(list, Member{d.Name, func() *Expr { return d.Get(e, u.scope) }})
		}
		return list
	case Handle, Position:
		return u.scope.Members(e, at)
	}
	return e.Members
}

func memberNames(list []Member) (names []string) {
	for _, m := range list {
		names = append(names, m.Name)
	}
	return names
}

func (u *unit) dot(n *syntax.DotExpr) *Expr {
	of := u.expr(n.X, Want{Type: Type{Kind: Object}})
	if !of.OK() {
		return of
	}
	u.observeMember(n, of)
	list := u.members(of, u.start(n.Name))
	for _, m := range list {
		if m.Name == n.Name.Name {
			member := m.Get()
			u.narrowUse(of, member)
			return member
		}
	}
	if of.Unlisted != nil {
		if e := of.Unlisted(n.Name.Name); e != nil {
			return e
		}
	}
	owner := of.Type.String()
	help := spelling.Help(n.Name.Name, "names that can follow the dot", memberNames(list))
	padded := strings.Replace(n.Name.Name, "p", "p0", 1)
	if of.Unlisted != nil && len(padded) == 3 && of.Unlisted(padded) != nil {
		help = fmt.Sprintf("a percentile has two digits: write %s, or %s0", padded, n.Name.Name)
	}
	if id, ok := n.X.(*syntax.Ident); ok {
		owner = id.Name
		if owner == "self" && u.scope.Lookup(n.Name.Name, Type{}) != nil {
			help = "write " + n.Name.Name + " without self"
		}
	}
	return u.start(n.Name).Report(help, "%s has no %q", owner, n.Name.Name)
}

func (u *unit) conditional(n *syntax.CondExpr, want Want) *Expr {
	test := u.value(n.Cond, Want{Type: Type{Kind: Bool}})
	var a, b *Expr
	voidA := u.Under(u.If(test, true), func() { a = u.expr(n.True, want) })
	voidB := u.Under(u.If(test, false), func() {
		b = u.expr(n.False, Want{a.Type, a.Choices, want.compared})
	})
	a, b = u.match(a, b, n.True, n.False)
	switch {
	case !a.OK() || !b.OK():
	case voidA:
		a = b
	case voidB:
		b = a
	}
	return choose(u.at(n.If), test, a, b)
}

// pair compiles two expressions that must have one type.
func (u *unit) pair(x, y syntax.Expr, want Want) (a, b *Expr) {
	a = u.expr(x, want)
	return u.match(a, u.expr(y, Want{a.Type, a.Choices, want.compared}), x, y)
}

// match gives one type to a and b, which were compiled from x and y.
func (u *unit) match(a, b *Expr, x, y syntax.Expr) (*Expr, *Expr) {
	if !a.OK() || !b.OK() {
		return Failed(), Failed()
	}
	aLacksUnit := FitsAnyUnit(a) || a.adopt != nil
	bHasUnit := b.Type.Kind == Number && b.adopt == nil && !FitsAnyUnit(b)
	onlyAIsRecord := a.Type.Kind == Record && b.Type.Kind != Record
	// Any item has a name, but not every text names an item.
	onlyBIsText := b.Type == HandleOf(Text) && !b.Const && a.Type != b.Type
	if onlyBIsText && a.Type.Kind != Record {
		if name := u.scope.Convert(a, b.Type, u.start(x)); name != nil {
			return name, b
		}
	}
	if (aLacksUnit && bHasUnit) || onlyAIsRecord {
		return u.fit(a, Want{Type: b.Type}, u.start(x)), b
	}
	a = u.fit(a, Want{}, u.start(x))
	if !a.OK() {
		return a, a
	}
	if a.adopt != nil && FitsAnyUnit(b) {
		return a, b
	}
	return a, u.fit(b, Want{Type: a.Type}, u.start(y))
}
