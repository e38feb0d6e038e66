package script

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"unsafe"

	"go.starlark.net/syntax"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/warning"
)

// flow says how a statement has ended.
type flow uint8

const (
	onward flow = iota
	continued
	broken
	returned
	// suspended is the end of a statement of a process that waits.
	suspended
)

type statement func(*Frame) flow

// local is a variable of one run of a script.
type local struct {
	field Field
	slot  slot
	at    Place
	read  bool
	// cell follows the drawn times that it holds. lastUse is the number of the last wait that comes
	// before a use of the local, or has one.
	cell    Cell
	lastUse int
	// open is set while it has only held a plain 0 or inf, so that its unit is not known.
	open bool
	// usesTimeOfDay is set once it has been given a value with Expr.usesTimeOfDay.
	usesTimeOfDay bool
	// mayBeUnknown is set once it has been given a value with Expr.MayBeUnknown.
	mayBeUnknown bool
	// isHidden is set for a count of a loop that waits, and isRecord for "it" in a process.
	isHidden, isRecord bool
}

// Script compiles statements. It returns nil if it has reported a fault.
func (c *Compiler) Script(s Source, scope Scope) func(*Frame) {
	u := &unit{Compiler: c, source: s, scope: scope, acts: true}
	stmts, _ := u.parse()
	run := u.statements(stmts)
	if u.faults > 0 {
		return nil
	}
	return func(f *Frame) { run(f) }
}

// statements compiles a whole text.
func (u *unit) statements(stmts []syntax.Stmt) (run statement) {
	u.Under(u.Guard, func() { run = u.block(stmts) }) // a return guards only the rest of this text
	for _, l := range u.locals {
		if !l.read && u.faults == 0 {
			help := "to keep it for other rules, declare it under vars"
			if near := spelling.Nearest(l.field.Name, u.scope.Names()); near != "" {
				help = fmt.Sprintf("did you mean %q? %s", near, help)
			}
			l.at.Report(help, "%s is set, but its value is discarded when the script ends", l.field.Name)
		}
	}
	return run
}

func (u *unit) block(stmts []syntax.Stmt) statement {
	outer := u.Tests
	defer func() {
		u.depth--
		u.Tests = outer
	}()
	u.depth++
	if u.depth > maxDepth && len(stmts) > 0 {
		u.start(stmts[0]).Report("split it into several rules",
			"the script is nested more than %d levels deep", maxDepth)
		return nil
	}
	list := make([]statement, len(stmts))
	earlierWaits := u.waitsSoFar()
	var lastWaits []int
	for i, s := range stmts {
		list[i] = u.statement(s)
		if u.acts && u.AfterChange != nil && endsChange(s, stmts[i+1:]) {
			list[i] = followedBy(list[i], u.AfterChange)
		}
		if i > 0 {
			u.refusePulse(stmts[i-1], s)
		}
		lastWaits = append(lastWaits, u.waitsSoFar())
	}
	if len(list) == 1 {
		return list[0]
	}
	if u.waitsSoFar() > earlierWaits {
		return resumable(list, lastWaits)
	}
	return func(f *Frame) flow {
		for _, s := range list {
			if end := s(f); end != onward {
				return end
			}
		}
		return onward
	}
}

// refusePulse refuses a flag that one statement sets and the next sets back. It looks like a
// signal, but conditions are tested only between scripts.
func (u *unit) refusePulse(first, second syntax.Stmt) {
	name, value := assignedFlag(first)
	again, back := assignedFlag(second)
	if name == "" || again != name || back == value || u.local(name) != nil {
		return
	}
	u.start(first).Warn(warning.Refused,
		"count the signals with a number, as in \"rings += 1\", and wait with \"seen = rings; wait(rings > seen)\"",
		"%s is set back at once, so no condition can notice this value", name)
}

// assignedFlag returns the name to which a statement assigns true or false, or "".
func assignedFlag(s syntax.Stmt) (name string, value bool) {
	assignment, ok := s.(*syntax.AssignStmt)
	if !ok || assignment.Op != syntax.EQ {
		return "", false
	}
	target, isName := assignment.LHS.(*syntax.Ident)
	word, isWord := assignment.RHS.(*syntax.Ident)
	if !isName || !isWord {
		return "", false
	}
	switch word.Name {
	case "true", "True":
		return target.Name, true
	case "false", "False":
		return target.Name, false
	}
	return "", false
}

func simple(do func(*Frame)) statement { return func(f *Frame) flow { do(f); return onward } }

func (u *unit) ending(end flow) statement {
	if end != onward && u.Guard != Unreachable {
		u.exits[end]++
		u.Guard = Unreachable
	}
	return func(*Frame) flow { return end }
}

func (u *unit) statement(s syntax.Stmt) statement {
	if u.process == nil {
		return u.plainStatement(s)
	}
	if loop, ok := s.(*syntax.WhileStmt); ok {
		return u.while(loop)
	}
	return u.withWait(s, func() statement { return u.plainStatement(s) })
}

// plainStatement compiles a statement that any script may have.
func (u *unit) plainStatement(s syntax.Stmt) statement {
	switch s := s.(type) {
	case *syntax.ExprStmt:
		return simple(u.action(s.X))
	case *syntax.AssignStmt:
		return simple(u.assign(s))
	case *syntax.IfStmt:
		return u.branch(s)
	case *syntax.ForStmt:
		return u.loop(s)
	case *syntax.BranchStmt:
		if s.Token != syntax.PASS && u.loops == 0 {
			u.start(s).Report("to end the script, write return", "%v is outside a loop", s.Token)
		}
		return u.ending(map[syntax.Token]flow{syntax.BREAK: broken, syntax.CONTINUE: continued}[s.Token])
	case *syntax.ReturnStmt:
		return u.leave(s)
	case *syntax.WhileStmt:
		u.start(s).Report("use a for loop, or move the script to the template's process", "only a process can have while")
		return nil
	}
	u.start(s).Report("put shared code under functions, which cannot wait", "scripts do not support def or load")
	return nil
}

// action compiles an expression that stands alone.
func (u *unit) action(n syntax.Expr) func(*Frame) {
	e := u.Read(func() *Expr { return u.expr(n, Want{Type: Type{Kind: Function}}) })
	switch {
	case e.Adds:
		u.noteAddingCall(n, e)
		u.noteCommand(n)
	case e.Command != nil:
		u.noteCommand(n)
	case e.Type.Kind == Function:
		u.start(n).Report("call it with brackets", "this does nothing")
	case e.OK() && e.Do == nil:
		u.start(n).Report("assign it with =, or remove it", "%v is computed here, but not used", e.Type)
	}
	return e.Do
}

func (u *unit) local(name string) *local {
	for _, l := range u.locals {
		if l.field.Name == name {
			return l
		}
	}
	return nil
}

func (u *unit) localNames() (names []string) {
	for _, l := range u.locals {
		names = append(names, l.field.Name)
	}
	return append(names, slices.Sorted(maps.Keys(u.params))...)
}

// read compiles the use of a local, which must have been assigned on every path to this place.
// Until then, its memory holds whatever another event has left there.
func (u *unit) read(l *local, at Place) *Expr {
	l.read = true
	switch {
	case l.field.Type.Kind == Invalid:
		return Failed()
	case !slices.Contains(u.assigned, l):
		return at.Report("set it before the if or the loop", "%s may have no value here", l.field.Name)
	}
	l.lastUse = u.waitsSoFar()
	if u.process != nil && slices.Contains(u.process.assignedBeforeLoop, l) { // The next turn reads it again.
		l.lastUse = max(l.lastUse, u.process.firstInLoops)
	}
	if isTime(l.field.Type) {
		u.noteOwnOrigin(&l.cell)
	}
	e := l.slot.load(l.field.Type)
	e.closed, e.copiedFrom = true, &l.cell
	e.usesTimeOfDay = l.usesTimeOfDay
	e.MayBeUnknown = l.mayBeUnknown
	if l.open {
		e.adopt = func(t Type) *Expr {
			if l.open {
				l.field.Type, l.open = t, false
			}
			adopted := l.slot.load(l.field.Type)
			adopted.closed = true
			return u.fit(adopted, Want{Type: t}, at)
		}
	}
	return e
}

// declare returns the local of a name, which gets a value of type t from here on.
func (u *unit) declare(id *syntax.Ident, t Type) *local {
	u.observeName(id, nil)
	l := u.local(id.Name)
	if l == nil {
		l = &local{field: Field{Name: id.Name, Type: t}, slot: u.newSlot(t.Words()), at: u.start(id)}
		u.locals = append(u.locals, l)
	}
	u.assigned = append(u.assigned, l)
	return l
}

func (u *unit) assign(s *syntax.AssignStmt) func(*Frame) {
	if id, ok := s.LHS.(*syntax.Ident); ok && u.params[id.Name] == nil {
		e := u.scope.Lookup(id.Name, Type{})
		if u.local(id.Name) != nil || e == nil || e.Call != nil || e.Yields {
			return u.assignLocal(id, s)
		}
	}
	if n, ok := s.LHS.(*syntax.IndexExpr); ok && s.Op != syntax.EQ {
		if _, isName := n.Y.(*syntax.Ident); !isName {
			// The index is computed once, since it may be random.
			index, value := &syntax.Ident{NamePos: syntax.Start(n.Y), Name: fmt.Sprint("#", u.Slots)}, n.Y
			n.Y = index
			first, then := u.assign(&syntax.AssignStmt{Op: syntax.EQ, LHS: index, RHS: value}), u.assign(s)
			return func(f *Frame) { first(f); then(f) }
		}
	}
	target := u.Unread(func() *Expr { return u.expr(s.LHS, Want{}) })
	if target.OK() && target.Assign == nil {
		u.start(s.LHS).Report(u.assignHelp(s.LHS), "this is %v that cannot be assigned", target.Type)
		return nil
	}
	u.acted = true
	if target.OK() && !u.acts {
		u.start(s.LHS).Report("call the function under \"do\"",
			"this has a side effect, but only a value is expected here")
	}
	value := u.Read(func() *Expr {
		return Checked(u.assignedValue(s, Want{Type: target.Type, Choices: target.Choices}), u.start(s.RHS))
	})
	if !target.OK() || !value.OK() {
		return nil
	}
	if target.cell == nil && target.Type.Kind != Record { // such as an element of a list
		value.Decides()
	}
	if target.Type.Kind == Number && buildsOnTarget(s) {
		u.noteAddition(s.LHS, value, nameOf(s.LHS), amountOf(s))
	}
	return u.noteAssignment(s, value.Expr, target.Assign(value.Expr))
}

func (u *unit) assignHelp(target syntax.Expr) string {
	if _, ok := target.(*syntax.IndexExpr); ok {
		return "the list is sorted or belongs to a part; pop the element, and append a new one"
	}
	dot, ok := target.(*syntax.DotExpr)
	if !ok {
		return "choose another name"
	}
	of := u.expr(dot.X, Want{Type: Type{Kind: Object}})
	if slices.Contains(memberNames(of.Members), "set_"+dot.Name.Name) {
		return "call set_" + dot.Name.Name + "(...) instead"
	}
	return "use one of the part's commands, or send a message to the other platform; to change a message, create a new one"
}

func (u *unit) assignLocal(id *syntax.Ident, s *syntax.AssignStmt) func(*Frame) {
	var want Want
	l := u.local(id.Name)
	wasRead := l != nil && l.read
	if l != nil && !l.open {
		want.Type = l.field.Type
	}
	value := passedOn(u.assignedValue(s, want), u.start(s.RHS))
	if l != nil && want.Type.Kind == Invalid && !FitsAnyUnit(value) {
		if l.open && value.Type.Kind == Number {
			l.field.Type, l.open = value.Type, false
		}
		value = u.fit(value, Want{Type: l.field.Type}, u.start(s.RHS))
	}
	isNew := l == nil
	if value.OK() && value.Type.Words() == 0 {
		value = u.start(s.RHS).Report("use it directly where it is needed",
			"%v cannot be stored in a variable", value.Type)
	}
	l = u.declare(id, value.Type)
	if !value.OK() || l.field.Type != value.Type {
		return nil
	}
	l.open = l.open || (isNew && FitsAnyUnit(value))
	l.usesTimeOfDay = l.usesTimeOfDay || value.usesTimeOfDay
	l.mayBeUnknown = l.mayBeUnknown || value.MayBeUnknown
	l.cell.takes(value)
	if !isTime(value.Type) && value.Type.Kind != Record {
		u.decidesBy(value)
	}
	l.read = wasRead // x += 1 alone is no use of x
	return l.slot.store(value)
}

// assignedValue compiles the value that an assignment stores.
func (u *unit) assignedValue(s *syntax.AssignStmt, want Want) *Expr {
	value := s.RHS
	if s.Op != syntax.EQ {
		value = &syntax.BinaryExpr{
			X:     s.LHS,
			OpPos: s.OpPos,
			Op:    s.Op - syntax.PLUS_EQ + syntax.PLUS,
			Y:     s.RHS,
		}
	}
	return u.fit(u.expr(value, want), want, u.start(s.RHS))
}

// Checked returns e with a test that it is a number, for a value that is stored or passed on.
func Checked(e *Expr, at Place) *Expr {
	if e.Type.Kind != Number || (e.Const && !math.IsNaN(e.Number(nil))) {
		return e
	}
	checked, value := *e, e.Number
	checked.Const = false
	problem := "the value is not a number (as after inf - inf) or is unknown: first test for inf, or use known(...)"
	if e.MayBeUnknown {
		problem = "the value is unknown, as are those of a contact or track if there is none: first test it with known(...)"
	}
	checked.Number = func(f *Frame) float64 {
		x := value(f)
		if math.IsNaN(x) {
			at.Fail(f, "%s", problem)
		}
		return x
	}
	if e.Const && at.unit.Guard != Unguarded {
		return checked.From()
	}
	return &checked
}

// passedOn is Checked for a value that stays within a script, where it may be unknown.
func passedOn(e *Expr, at Place) *Expr {
	if !e.MayBeUnknown || e.Type.Kind != Number {
		return Checked(e, at)
	}
	passed, value := *e, e.Number
	passed.Number = func(f *Frame) float64 {
		if x := value(f); !math.IsNaN(x) {
			return x
		}
		return math.NaN() // a process stores its locals, and the bits of a computed NaN differ on arm64
	}
	return &passed
}

func (u *unit) branch(s *syntax.IfStmt) statement {
	test := u.Read(func() *Expr { return u.value(s.Cond, Want{Type: Type{Kind: Bool}}) })
	u.decidesBy(test.Expr)
	is := test.Bool
	outer := slices.Clip(u.Tests)
	before := slices.Clip(u.assigned)
	exits := u.exits
	earlierWaits := u.waitsSoFar()
	u.assumeOutcome(s.Cond, true)
	u.Tests = append(outer, Test{test, true})
	yes, afterYes := u.guardedBlock(u.If(test.Expr, true), s.True)
	ifYes, lastOfYes := u.assigned, u.waitsSoFar()
	u.assigned = before
	u.assumeOutcome(s.Cond, false)
	u.Tests = append(outer, Test{test, false})
	no, afterNo := u.guardedBlock(u.If(test.Expr, false), s.False)
	if !leaves(s.True) { // otherwise the test guards the rest of the block
		u.Tests = outer
	}
	if u.exits != exits {
		u.Guard = max(min(afterYes, afterNo), Undecided)
	}
	switch ifNo := u.assigned; {
	case leaves(s.False):
		u.assigned = ifYes
	case !leaves(s.True):
		u.assigned = slices.DeleteFunc(slices.Clone(ifYes), func(l *local) bool {
			return !slices.Contains(ifNo, l)
		})
	}
	if u.waitsSoFar() > earlierWaits {
		return resumableBranch(is, yes, no, lastOfYes)
	}
	return func(f *Frame) flow {
		if is(f) {
			return yes(f)
		}
		return no(f)
	}
}

// guardedBlock compiles a block under a guard, and returns the guard at its end.
func (u *unit) guardedBlock(g Guard, stmts []syntax.Stmt) (run statement, end Guard) {
	u.Under(g, func() {
		run = u.block(stmts)
		end = u.Guard
	})
	return run, end
}

// leaves reports whether a block never goes on to the statement after it.
func leaves(block []syntax.Stmt) bool {
	if len(block) == 0 {
		return false
	}
	switch last := block[len(block)-1].(type) {
	case *syntax.ReturnStmt:
		return true
	case *syntax.BranchStmt:
		return last.Token != syntax.PASS
	}
	return false
}

func (u *unit) loop(s *syntax.ForStmt) statement {
	id, ok := s.Vars.(*syntax.Ident)
	if !ok {
		u.start(s.Vars).Report("write for x in ...", "expected one name")
		return nil
	}
	if u.waitsWithin(s) {
		return u.waitingLoop(s, id)
	}
	firstOrigin := len(u.origins)
	iterations, over, element, size := u.loopOver(s.X)
	before, at := slices.Clip(u.assigned), u.start(s)
	l := u.loopVariable(id, element)
	l.cell.from = append(l.cell.from, u.origins[firstOrigin:]...)
	l.cell.MayHold(over)
	body, count := u.loopBody(s.Body, iterations), iterations.Number
	list := over.List
	u.assigned = before
	return func(f *Frame) flow {
		var first unsafe.Pointer
		n := 0
		if list != nil {
			// The loop goes through a copy, since the body may change the list. Whether such a
			// change happens in place depends on the layout of the run, which must not affect
			// results.
			first, n = list(f)
			below := len(f.lists)
			f.lists = append(f.lists, unsafe.Slice((*byte)(first), uintptr(n)*size)...)
			first = unsafe.Pointer(unsafe.SliceData(f.lists[below:]))
			defer func() { f.lists = f.lists[:below] }()
		} else {
			n = int(max(0, min(math.Ceil(count(f)), maxSteps+1)))
		}
		for i := range n {
			f.Steps++
			if f.Steps > maxSteps {
				at.Fail(f, "the loops in one event exceed %d iterations: make them shorter", maxSteps)
			}
			if list != nil {
				Copy(l.slot.in(f), unsafe.Add(first, uintptr(i)*size), size)
			} else {
				*l.slot.number(f) = float64(i)
			}
			switch body(f) {
			case broken:
				return onward
			case returned:
				return returned
			}
		}
		return onward
	}
}

func (u *unit) loopVariable(id *syntax.Ident, element Type) *local {
	if l := u.local(id.Name); l != nil && l.field.Type != element && element.Kind != Invalid {
		u.start(id).Report("choose another name", "%s is %v already", id.Name, l.field.Type)
	}
	l := u.declare(id, element)
	l.read = true
	return l
}

// loopBody compiles the body of a loop. The body is unreachable if iterations is a constant of at
// most 0; see Guard.
func (u *unit) loopBody(stmts []syntax.Stmt, iterations *Expr) statement {
	if iterations.Const {
		return u.loopBodyIf(stmts, ConstantBool(iterations.Number(nil) > 0))
	}
	return u.loopBodyIf(stmts, Failed())
}

// Loops returns the number of loops that repeat the code which is being compiled.
func (c *Compiler) Loops() int { return c.loopsAround }

// loopBodyIf compiles the body of a loop that runs only if a condition holds.
func (u *unit) loopBodyIf(stmts []syntax.Stmt, runs *Expr) statement {
	exits := u.exits
	u.loops++
	u.loopsAround++
	body, _ := u.guardedBlock(u.If(runs, true), stmts)
	u.loopsAround--
	u.loops--
	u.exits[continued], u.exits[broken] = exits[continued], exits[broken]
	if u.exits != exits {
		u.Guard = max(u.Guard, Undecided)
	}
	return body
}

// loopOver compiles range(count) or a list, and returns the type and size of its elements.
func (u *unit) loopOver(n syntax.Expr) (count, list *Expr, element Type, size uintptr) {
	if call := callOf("range", n); call != nil {
		c := u.arguments("range", call)
		c.Takes("count")
		count = c.Arg("count", Type{Kind: Number})
		u.decidesBy(count)
		return count, Failed(), Type{Kind: Number}, 0
	}
	e := u.list(n, "write range(n), or the name of a list")
	if e.OK() {
		element, size = e.Type.Element()
	}
	return Failed(), e, element, size
}
