package script

import (
	"math"
	"slices"
	"unsafe"

	"go.starlark.net/syntax"
)

// maxWork limits the total work spent on function calls before the run. The work is the sum of the
// bytes of each compiled body, callWork per body, and the loop iterations in the bodies.
const maxWork, callWork = 8 << 20, 250

// Definition is a user-defined function. The body is compiled again for each call, in the caller's
// scope and with the types of the call's arguments. Each call has its own memory.
type Definition struct {
	Params []string
	Body   Source
	// open is set while the body is being compiled. faulty is set once the body has failed to
	// compile.
	open, faulty bool
}

// exit is a return statement with a value. store is compiled once the common type of the function's
// return values is known.
type exit struct {
	value *Expr
	at    Place
	store func(*Frame)
}

// Compile compiles a call of the function.
func (d *Definition) Compile(c *Call) *Expr {
	caller, source := c.unit, d.Body
	source.Report = func(offset int, help, problem string) {
		d.Body.Report(offset, help, problem+", in the call at "+c.String())
	}
	u := &unit{
		Compiler: caller.Compiler,
		source:   source,
		scope:    caller.scope,
		steady:   caller.steady,
		acts:     caller.acts,
		depth:    caller.depth,
		params:   map[string]*Expr{},
		body:     ConstantBool(true),
	}
	u.paramCells = map[string]*Cell{}
	c.isDefinition = true
	args, stores := u.bind(c, d.Params)
	u.work += len(source.Text) + callWork
	switch {
	case d.faulty || slices.ContainsFunc(args, func(e *Expr) bool { return !e.OK() }):
		return Failed()
	case d.open:
		return c.Report("write a loop instead", "%s calls itself, but functions cannot be recursive", c.Name)
	}
	d.open = true
	e := u.function(args, stores)
	if u.work > maxWork && e.OK() {
		e = c.Report("make fewer calls, and store their results in variables",
			"there are too many function calls to compile")
	}
	d.open, d.faulty = false, !e.OK()
	if d.faulty {
		caller.faults++
		return Failed()
	}
	return e
}

// bind binds the parameters to the arguments of a call. Each argument is computed once, by one of
// the returned stores. In code that cannot draw random numbers or change anything, the parameter is
// the argument expression itself, so that a condition can wait for the argument. The same holds for
// an argument that is computed from the time, so that a part can follow a setting through a function.
func (u *unit) bind(c *Call, params []string) (args []*Expr, stores []func(*Frame)) {
	c.Takes(params...)
	c.takesUnknown = true
	for _, name := range params {
		before := u.work
		arg := c.Arg(name, Type{})
		param := readOnly(arg)
		isTime := arg.Drifts() && arg.Clocked && !arg.fleeting && !u.acts
		if (u.steady || isTime) && !arg.Const {
			param.work = u.work - before
		} else if !arg.Const && arg.adopt == nil && arg.Type.Words() > 0 {
			field, memory := Field{Type: arg.Type, Bounds: arg.Bounds}, u.Reserve(arg.Type.Words())
			param, stores = field.LoadSteady(memory), append(stores, field.Store(memory, arg))
			param.copies(arg)
			param.closed = arg.closed
			param.MayBeUnknown = arg.MayBeUnknown
			param.usesTimeOfDay = arg.usesTimeOfDay
		}
		u.paramCells[name] = NewCell(arg.Type)
		u.paramCells[name].takes(arg)
		u.params[name], args = param, append(args, arg)
	}
	return args, stores
}

func readOnly(e *Expr) *Expr {
	if e.Assign == nil {
		return e
	}
	value := *e
	value.Assign = nil
	return &value
}

// note records the dependencies and effects of e in the function being compiled, if any.
func (u *unit) note(e *Expr) {
	u.work += 1 + e.work
	if u.body != nil && e.Type.Kind != Function && e.Type.Kind != Object {
		u.body.Const = u.body.Const && (!e.varies() || e.closed)
		u.body.Steady = u.body.Steady && !e.Drifts()
		u.acted = u.acted || e.Do != nil
	}
}

// function compiles a body: an expression, or statements.
func (u *unit) function(args []*Expr, stores []func(*Frame)) *Expr {
	stmts, _ := u.parse()
	if len(stmts) == 1 {
		if s, ok := stmts[0].(*syntax.ExprStmt); ok {
			stmts[0] = &syntax.ReturnStmt{Return: syntax.Start(s), Result: s.X}
		}
	}
	if len(stmts) != 1 || !isReturn(stmts[0]) {
		u.holdSteps()
	}
	body := u.statements(stmts)
	if u.acted {
		markDeciding(u.deciding)
	}
	run := func(f *Frame) {
		for _, store := range stores {
			store(f)
		}
		body(f)
	}
	switch {
	case u.faults > 0:
		return Failed()
	case u.results == nil:
		return NewAction(run)
	case u.bareReturn || !returns(stmts):
		return u.report(0, "end every path with return and a value",
			"the function returns a value on some paths only")
	case stores == nil && len(stmts) == 1 && leaves(stmts) && (!u.acted || u.results[0].value.Do != nil):
		return readOnly(u.results[0].value)
	}
	return u.result(run).From(append(args, u.body)...)
}

func isReturn(s syntax.Stmt) bool {
	_, ok := s.(*syntax.ReturnStmt)
	return ok
}

// holdSteps lets the body take the parameters that change in steps as steady. The result has the
// steps of all arguments anyway.
func (u *unit) holdSteps() {
	for name, param := range u.params {
		if param.Drifts() && param.Next != nil {
			held := *param
			held.Steady = true
			held.Next, held.Forecast = nil, nil
			u.params[name] = &held
		}
	}
}

// result compiles the value of a call. The argument run executes the function's body.
func (u *unit) result(run func(*Frame)) *Expr {
	// 0 and inf take the unit of another value, and a record may stand for a platform or position.
	field := Field{Type: u.results[0].value.Type}
	for _, r := range slices.Backward(u.results) {
		if !FitsAnyUnit(r.value) && r.value.adopt == nil && r.value.Type.Kind != Record {
			field.Type = r.value.Type
		}
	}
	memory := u.Reserve(field.Type.Words())
	results := new(Cell)
	low := math.Inf(1)
	high := math.Inf(-1)
	for _, r := range u.results {
		value := passedOn(u.fit(r.value, Want{Type: field.Type}, r.at), r.at)
		if value.OK() && field.Type.Words() == 0 {
			value = r.at.Report("return one of its elements", "a function cannot return %v", field.Type)
		}
		if !value.OK() {
			return value
		}
		r.store = field.Store(memory, value)
		results.MayHold(value)
		if field.Type.Kind == Number {
			least, most := value.Range()
			low, high = min(low, least), max(high, most)
		}
	}
	e := field.Load(func(f *Frame) unsafe.Pointer {
		if f == nil {
			f = &Frame{Slots: make([]uint64, u.Slots), beforeRun: true}
			defer func() { u.work += f.Steps }()
		}
		run(f)
		return memory(f)
	})
	e.copiedFrom = results
	e.MayBeUnknown = slices.ContainsFunc(u.results, func(r *exit) bool { return r.value.MayBeUnknown })
	if u.acted {
		e.Do = run
	}
	return e.Within(low, high)
}

// leave compiles a return statement.
func (u *unit) leave(s *syntax.ReturnStmt) statement {
	r := &exit{store: func(*Frame) {}}
	switch {
	case s.Result == nil:
		u.bareReturn = true
	case u.body == nil:
		u.start(s.Result).Report("write return without a value", "a script cannot return a value")
	default:
		r.value, r.at = u.expr(s.Result, Want{}), u.start(s.Result)
		if r.value.Type.Kind == Action {
			r.store, u.bareReturn = r.value.Do, true
		} else {
			r.value, u.results = u.fit(r.value, Want{}, r.at), append(u.results, r)
		}
	}
	u.ending(returned)
	return func(f *Frame) flow { r.store(f); return returned }
}

// returns reports whether every path through a block ends with a return.
func returns(block []syntax.Stmt) bool {
	return slices.ContainsFunc(block, func(s syntax.Stmt) bool {
		branch, isIf := s.(*syntax.IfStmt)
		_, isReturn := s.(*syntax.ReturnStmt)
		return isReturn || (isIf && returns(branch.True) && returns(branch.False))
	})
}
