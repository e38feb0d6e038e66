package script

import (
	"cmp"
	"math"
	"slices"

	"go.starlark.net/syntax"
)

// A process is a script that can wait. It has no goroutine. At a wait, its statements return the
// flow suspended, and its host stores the number of that wait and the locals. To resume, the host
// restores the locals and runs the script again: each block, branch and loop then jumps to the
// statement that contains that wait.

// Process is a compiled script that can wait.
type Process struct {
	// Waits is in the order of the text. The number of a wait is one more than its index.
	Waits []*Wait
	// Removes is set if the script calls remove().
	Removes bool
	run     statement
}

// Start runs the script from its beginning, up to a wait or its end.
func (p *Process) Start(f *Frame) { p.run(f) }

// Resume goes on after a wait, whose locals must be in the frame again.
func (p *Process) Resume(f *Frame, w *Wait, outcome Outcome) {
	f.resumesAt = w.Number
	f.outcome = outcome
	p.run(f)
}

// waiting is what a unit needs to compile a process.
type waiting struct {
	compileWait func(*Wait) func(*Frame) Outcome
	waits       []*Wait
	// tested is the wait whose outcome the current statement uses.
	tested *Wait
	// endlessLoops counts the while loops around the current statement.
	endlessLoops int
	// firstInLoops is the number of the first wait in the loops around the current statement, or 0
	// outside loops.
	firstInLoops int
	// assignedBeforeLoop holds the locals that had a value when the innermost of those loops began.
	assignedBeforeLoop []*local
	removes            bool
}

// enterLoop returns the function to call once the loop is compiled.
func (w *waiting) enterLoop(assigned []*local) (leave func()) {
	outer, outerAssigned := w.firstInLoops, w.assignedBeforeLoop
	w.assignedBeforeLoop = slices.Clone(assigned)
	w.firstInLoops = cmp.Or(outer, len(w.waits)+1)
	return func() { w.firstInLoops, w.assignedBeforeLoop = outer, outerAssigned }
}

// Process compiles a script that can wait, or returns nil after a fault. compileWait returns the
// function that begins a wait.
func (c *Compiler) Process(s Source, scope Scope, compileWait func(*Wait) func(*Frame) Outcome) *Process {
	u := &unit{Compiler: c, source: s, scope: scope, acts: true, process: &waiting{compileWait: compileWait}}
	stmts, _ := u.parse()
	run := u.statements(u.endingAtRemove(stmts))
	if u.faults > 0 {
		return nil
	}
	return &Process{Waits: u.process.waits, Removes: u.process.removes, run: run}
}

// IsInWhile reports whether the place is being compiled within a while loop.
func (p Place) IsInWhile() bool { return p.unit.process != nil && p.unit.process.endlessLoops > 0 }

// EarliestWait returns the lowest number of a wait that a process can come to after the place, which
// is being compiled.
func (p Place) EarliestWait() int {
	if p.unit.process == nil { // in a function
		return 1
	}
	return cmp.Or(p.unit.process.firstInLoops, p.unit.waitsSoFar()+1)
}

// endingAtRemove puts a return after each remove(), so that a platform that has left does no more.
func (u *unit) endingAtRemove(stmts []syntax.Stmt) []syntax.Stmt {
	for i, s := range stmts {
		for _, inner := range blocksOf(s) {
			*inner = u.endingAtRemove(*inner)
		}
		if alone, ok := s.(*syntax.ExprStmt); !ok || callOf("remove", alone.X) == nil {
			continue
		}
		u.process.removes = true
		if i+1 < len(stmts) {
			u.start(stmts[i+1]).Report("put it before remove()", "this never runs, since remove() ends the process")
			return stmts
		}
		return append(stmts, &syntax.ReturnStmt{Return: syntax.Start(s)})
	}
	return stmts
}

// blocksOf returns the blocks that a statement holds directly.
func blocksOf(s syntax.Stmt) []*[]syntax.Stmt {
	switch s := s.(type) {
	case *syntax.IfStmt:
		return []*[]syntax.Stmt{&s.True, &s.False}
	case *syntax.ForStmt:
		return []*[]syntax.Stmt{&s.Body}
	case *syntax.WhileStmt:
		return []*[]syntax.Stmt{&s.Body}
	}
	return nil
}

// callOf returns n if it is a call of the function with that name, and otherwise nil.
func callOf(name string, n syntax.Expr) *syntax.CallExpr {
	if call, ok := n.(*syntax.CallExpr); ok {
		if id, ok := call.Fn.(*syntax.Ident); ok && id.Name == name {
			return call
		}
	}
	return nil
}

// waitsWithin reports whether a statement of a process, or one within it, waits.
func (u *unit) waitsWithin(s syntax.Stmt) bool {
	if u.process == nil {
		return false
	}
	return waitOf(s) != nil || slices.ContainsFunc(blocksOf(s), func(block *[]syntax.Stmt) bool {
		return slices.ContainsFunc(*block, u.waitsWithin)
	})
}

// waitsSoFar returns the number of the last wait that has been compiled, or 0.
func (u *unit) waitsSoFar() int {
	if u.process == nil {
		return 0
	}
	return len(u.process.waits)
}

// resumable runs statements in turn, or from the one that holds the wait at which the frame resumes.
// lastWaits has the number of the last wait up to the end of each statement.
func resumable(list []statement, lastWaits []int) statement {
	return func(f *Frame) flow {
		first := 0
		for lastWaits[first] < f.resumesAt {
			first++
		}
		for _, s := range list[first:] {
			if end := s(f); end != onward {
				return end
			}
		}
		return onward
	}
}

// resumableBranch is an if statement whose blocks wait. lastOfYes is the number of the last wait up
// to the end of the block yes.
func resumableBranch(is func(*Frame) bool, yes, no statement, lastOfYes int) statement {
	return func(f *Frame) flow {
		isYes := f.resumesAt <= lastOfYes
		if f.resumesAt == 0 {
			isYes = is(f)
		}
		if isYes {
			return yes(f)
		}
		return no(f)
	}
}

func (u *unit) while(s *syntax.WhileStmt) statement {
	if u.waitsWithin(s) {
		u.forgetRecord()
	}
	before := slices.Clip(u.assigned)
	u.process.endlessLoops++
	defer func() { u.process.endlessLoops-- }()
	defer u.process.enterLoop(u.assigned)()

	var test *Expr
	var afterTest []*local
	u.loopsAround++
	head := u.withWait(s, func() statement {
		test = u.value(s.Cond, Want{Type: Type{Kind: Bool}})
		test.Decides()
		afterTest = slices.Clip(u.assigned)
		u.assumeOutcome(s.Cond, true)
		holds := test.Bool
		return func(f *Frame) flow {
			if holds(f) {
				return onward
			}
			return broken
		}
	})
	u.loopsAround--
	lastOfHead := u.waitsSoFar()
	body := u.loopBodyIf(s.Body, test)
	u.assigned = afterTest
	if u.waitsSoFar() > lastOfHead {
		u.assigned = before
	}
	return repeat(u.start(s), head, body, lastOfHead)
}

// waitingLoop compiles a for loop whose body waits. The number of its iterations and the number
// that are done are hidden locals, so that they outlast a wait.
func (u *unit) waitingLoop(s *syntax.ForStmt, id *syntax.Ident) statement {
	if callOf("range", s.X) == nil {
		u.start(s.X).Report("write \"for i in range(len(LIST))\", and LIST[i] for the element",
			"a loop that waits cannot go through a list, which may change meanwhile")
		return nil
	}
	defer u.process.enterLoop(u.assigned)()
	iterations, _, number, _ := u.loopOver(s.X)
	u.forgetRecord()
	before := slices.Clip(u.assigned)
	count := u.hiddenLocal("turns", u.start(s))
	done := u.hiddenLocal("turns_done", u.start(s))
	index := u.loopVariable(id, number)
	head := func(f *Frame) flow {
		iteration := done.number(f)
		if *iteration >= *count.number(f) {
			return broken
		}
		*index.slot.number(f) = *iteration
		*iteration++
		return onward
	}
	lastOfHead := u.waitsSoFar()
	body := u.loopBody(s.Body, iterations)
	u.assigned = before
	loop := repeat(u.start(s), head, body, lastOfHead)
	return func(f *Frame) flow {
		if f.resumesAt == 0 {
			*count.number(f) = math.Ceil(iterations.Number(f))
			*done.number(f) = 0
		}
		return loop(f)
	}
}

// hiddenLocal declares a number that no script can name.
func (u *unit) hiddenLocal(name string, at Place) slot {
	l := &local{field: Field{Name: name, Type: Type{Kind: Number}}, slot: u.newSlot(1), at: at, isHidden: true}
	u.assigned = append(u.assigned, l)
	return l.slot
}

// repeat runs the iterations of a loop until one of them leaves it. Each iteration runs head and
// then body, but skips head if the frame resumes at a wait in the body. lastOfHead is the number of
// the last wait up to the end of head.
func repeat(at Place, head, body statement, lastOfHead int) statement {
	return func(f *Frame) flow {
		for {
			f.Steps++
			if f.Steps > maxSteps {
				at.Fail(f, "this loop has run %d times without waiting: let each turn wait for a duration, "+
					"or for something that is not true yet", maxSteps)
			}
			end := onward
			if f.resumesAt <= lastOfHead {
				end = head(f)
			}
			if end == onward {
				end = body(f)
			}
			switch end {
			case broken:
				return onward
			case returned, suspended:
				return end
			}
		}
	}
}
