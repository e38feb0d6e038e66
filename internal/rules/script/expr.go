package script

import (
	"fmt"
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/sim"
)

// Frame is what compiled code runs in. Nothing in it outlives an event.
type Frame struct {
	Now  sim.Time
	Rand *sim.Rand
	// Self is the memory of the variables, and It that of the record that a rule was given.
	Self, It unsafe.Pointer
	// Slots holds local variables and arguments. It has Compiler.Slots words.
	Slots []uint64
	// Steps counts the iterations of loops, up to maxSteps.
	Steps int
	// Trace, unless nil, records the decisions of a value that was compiled with Compiler.Traced.
	Trace *Trace
	// lists holds copies of the lists that loops are going through.
	lists []byte
	// saved holds the inputs of a Law while a fork draws from it. Otherwise it is nil.
	saved []uint64
	// beforeRun is set while a function of constants is computed during compilation.
	beforeRun bool
	// resumesAt is the number of the wait to which a process is returning, and otherwise 0.
	resumesAt int
	// outcome is that of the last wait.
	outcome Outcome
}

// maxSteps is how many iterations all loops together may take in one event.
const maxSteps = 1_000_000

// Kind is a kind of value.
type Kind uint8

// The kinds of value. Invalid is that of an expression whose fault has been reported.
const (
	Invalid Kind = iota
	// Action is the kind of a call that has an effect and no value.
	Action
	Bool
	Number
	// Handle is a word that stands for something, such as a platform or a text.
	Handle
	Position
	Record
	// List is a sequence of values of one type.
	List
	// Function and Object exist only during compilation: they have Expr.Call and Expr.Members.
	Function
	Object
)

// Type is the type of a value. Types are equal if == says so.
type Type struct {
	Kind Kind
	// Dim is the dimension of a number.
	Dim units.Dim
	// Name says what a handle or an object is, such as "platform".
	Name string
	// Layout describes a record, or the elements of a list.
	Layout *Layout
	// Of is the kind of the elements of a list, unless they are records. Dim and Name are theirs.
	Of Kind
}

// NumberOf returns the type of numbers in a unit, which must exist.
func NumberOf(unit string) Type {
	_, dim, ok := units.Parse(unit)
	if !ok {
		panic(fmt.Sprintf("unknown unit %q", unit))
	}
	return Type{Kind: Number, Dim: dim}
}

// HandleOf returns the type of the handles of a name.
func HandleOf(name string) Type { return Type{Kind: Handle, Name: name} }

// Text is the Name of the handles of texts.
const Text = "text"

// String names the type for messages, with its article.
func (t Type) String() string {
	switch t.Kind {
	case Number:
		return t.Dim.String()
	case Handle, Object:
		if t.Name == "area" {
			return "an area"
		}
		return "a " + t.Name
	case Record:
		return "a record"
	case List:
		element, _ := t.Element()
		return "a list, each " + element.String()
	}
	return [...]string{Invalid: "any value", Action: "an action", Bool: "true or false",
		Position: "a position", Function: "a function"}[t.Kind]
}

// Expr is a compiled expression. Its kind says which one of the functions computes it.
type Expr struct {
	Type   Type
	Do     func(*Frame)
	Bool   func(*Frame) bool
	Number func(*Frame) float64
	Handle func(*Frame) uint64
	Vec    func(*Frame) sim.Vec
	Record func(*Frame) unsafe.Pointer
	List   func(*Frame) (first unsafe.Pointer, n int)
	Call   func(*Call) *Expr
	// Length, unless nil, returns the length of a list without building the list.
	Length func(*Frame) int
	// Table is nil unless the function is a table. It is called for each draw from the table, and
	// returns nil if the table has a problem.
	Table func() *Table
	// Members are what may follow a dot.
	Members []Member
	// Unlisted, unless nil, returns a member that is not among Members, or nil.
	Unlisted func(name string) *Expr

	// Const is set if the value is known before the run. Its function then accepts a nil Frame.
	Const bool
	// Lasting is set if the value never changes in one platform, although it is no constant.
	Lasting bool
	// Memoryless is nil unless the value is an exponential draw whose mean lasts.
	Memoryless *Memoryless
	// Exponential is set for any exponential draw, also if its mean changes.
	Exponential bool
	// Veto, unless nil, tells of some records for which a number is inf.
	Veto *Veto
	// Bounds, unless nil, holds the least and greatest value of a number, or of a position's Z.
	Bounds *[2]float64
	// Choices lists the values that a text can have, if they are known.
	Choices Choices
	// Yields is set for a name of the scope that a script may also use for a local.
	Yields bool
	// Adds is set for an action whose effects add up over its calls, as those of a count do.
	Adds bool
	// Command is the scope's own description of the command that the action gives, or nil.
	Command any
	// Source is the scope's own description of the things that a handle can stand for, or nil.
	Source any
	// Threshold is nil unless the value is a comparison of an amount with a constant.
	Threshold *Threshold
	// Powers follows the two quantities that a scope marks through products and quotients.
	Powers Powers
	// IsVariable is set for a field of Frame.Self, which can be read at any time.
	IsVariable bool
	// Assign, if the expression is a variable, compiles the storing of a value of its type.
	Assign func(value *Expr) func(*Frame)

	// MayBeUnknown is set for a field of a contact that may be missing, and for what is computed from
	// one. Such a value may be NaN in a local, and as the argument of a mathematical function.
	MayBeUnknown bool
	// Absent, unless nil, reports whether the record from which the value is read stands for nothing.
	Absent func(*Frame) bool

	// Steady is set if only events change the value. Any other value drifts, and a condition can wait
	// for it only if it has Rate, Forecast, Path, Cross or Next.
	Steady bool
	// Clocked is set if the value drifts only because it is computed from the time, and not because
	// it depends on something such as a motion, whose course events change.
	Clocked bool
	// Rate is the change per second of a number that is linear in time.
	Rate func(*Frame) float64
	// Forecast gives the course of a number that is not linear in time.
	Forecast Forecast
	// Path gives the motion of a position.
	Path Path
	// Keeps is the time until which a record or a list describes the same things. Meanwhile their
	// fields follow known motions; see Layout.Complete.
	Keeps func(*Frame) sim.Time
	// Cross compiles the search for the next time at which a number passes a level: it is at most
	// the level on one side, and above it on the other. No level will exceed highest.
	Cross func(highest float64) func(f *Frame, level float64) sim.Time
	// Next is the next time at which a condition, or a value that changes in steps, may change. It
	// may be sim.Never. It draws no random numbers, and does not read Frame.It.
	Next func(*Frame) sim.Time
	// OnAwait holds what must be done during setup if anything waits for the value; see Await.
	OnAwait []func()
	// RowEnds holds Next of each step table that the value is computed from.
	RowEnds []func(*Frame) sim.Time

	// draws is set if the text of the expression draws random numbers. tail is nil unless their
	// distribution is known, and probability unless the expression is a call of chance.
	draws       bool
	tail        tail
	probability func(*Frame) float64
	// cell is that of the variable or field which the expression is. origins holds all cells from
	// which the value is computed.
	cell    *Cell
	origins []*Cell
	// copiedFrom is nil unless all handles of the value are copied from that cell; see Sources.
	copiedFrom *Cell
	// isPure is set for a function that reads only its arguments.
	isPure bool
	// step is what a sum or a difference adds to its first operand; see Change.By.
	step float64
	// adopt is set for a local that has only held a plain 0 or inf. It gives that local a unit.
	adopt func(Type) *Expr
	// variable is set if the expression is a list variable.
	variable *ListVariable
	// fleeting is set if the text of the expression draws random numbers or reads Frame.It, so that
	// Next must not compute it.
	fleeting bool
	// isNow is set for the time since the start itself.
	isNow bool
	// isTimeOfDay is set for the time of day itself, and usesTimeOfDay also for a number that is
	// computed from it.
	isTimeOfDay, usesTimeOfDay bool
	// closed is set if the value depends only on constants and locals.
	closed bool
	// reads is nil unless the value depends only on constants and these parts of Frame.It.
	reads []Span
	// inIt is set if the value is what the one span of reads holds.
	inIt bool
	// work is the cost of compiling an argument. Each use of its parameter counts that cost again.
	work int
	// fails is set for what would be a constant if it could be computed.
	fails bool
	// outcome, unless nil, is the only value that a condition can have, although it is no constant.
	outcome *bool
}

// Member is a name that may follow a dot. Get is called for each use.
type Member struct {
	Name string
	Get  func() *Expr
}

// Failed returns the result of an expression whose fault has been reported.
func Failed() *Expr { return &Expr{} }

// OK reports whether the expression was compiled without a fault.
func (e *Expr) OK() bool { return e.Type.Kind != Invalid }

// Drifts reports whether e is a value that may change between events.
func (e *Expr) Drifts() bool { return !e.Steady && e.Type.Kind >= Bool && e.Type.Kind <= List }

// Range returns bounds of a number, which may be infinite.
func (e *Expr) Range() (low, high float64) {
	switch {
	case e.Const:
		return e.Number(nil), e.Number(nil)
	case e.Bounds != nil:
		return e.Bounds[0], e.Bounds[1]
	}
	return math.Inf(-1), math.Inf(1)
}

// Within sets the bounds of a number, unless one is NaN, and returns e.
func (e *Expr) Within(low, high float64) *Expr {
	if low <= high {
		e.Bounds = &[2]float64{low, high}
	}
	return e
}

// Constant returns a number of a type.
func Constant(t Type, x float64) *Expr {
	return &Expr{Type: t, Const: true, Steady: true, Number: func(*Frame) float64 { return x }}
}

// ConstantBool returns true or false.
func ConstantBool(x bool) *Expr {
	return &Expr{Type: Type{Kind: Bool}, Const: true, Steady: true, Bool: func(*Frame) bool { return x }}
}

// ConstantHandle returns a handle of a type.
func ConstantHandle(t Type, x uint64) *Expr {
	return &Expr{Type: t, Const: true, Steady: true, Handle: func(*Frame) uint64 { return x }}
}

// ConstantPosition returns a position.
func ConstantPosition(x sim.Vec) *Expr {
	return &Expr{Type: Type{Kind: Position}, Const: true, Steady: true, Vec: func(*Frame) sim.Vec { return x }}
}

// NewAction returns a call that has an effect and no value.
func NewAction(do func(*Frame)) *Expr { return &Expr{Type: Type{Kind: Action}, Do: do} }

// NewAddition returns an action whose effects add up.
func NewAddition(do func(*Frame)) *Expr { return &Expr{Type: Type{Kind: Action}, Do: do, Adds: true} }

// NewFunction returns a name that can be called.
func NewFunction(call func(*Call) *Expr) *Expr { return &Expr{Type: Type{Kind: Function}, Call: call} }

// From completes an expression that depends on nothing but its operands. It fails if one of them
// has failed, drifts if one drifts, and is computed at once if all are constant.
func (e *Expr) From(operands ...*Expr) *Expr {
	e.Steady = !slices.ContainsFunc(operands, (*Expr).Drifts)
	e.Clocked = areClocked(operands)
	if e.Next == nil {
		e.Next = nextOfAny(operands)
	}
	constant := true
	e.closed, e.Lasting = true, true
	for _, o := range operands {
		if !o.OK() {
			return Failed()
		}
		constant = constant && !o.varies()
		e.closed = e.closed && (o.closed || !o.varies())
		e.Lasting = e.Lasting && o.lasts()
		e.RowEnds = append(slices.Clip(e.RowEnds), o.RowEnds...)
		e.OnAwait = append(slices.Clip(e.OnAwait), o.OnAwait...)
		e.MayBeUnknown = e.MayBeUnknown || o.MayBeUnknown
		e.Powers.HasRate = e.Powers.HasRate || o.Powers.HasRate
		e.usesTimeOfDay = e.usesTimeOfDay || (o.usesTimeOfDay && e.Type.Kind == Number)
	}
	if !constant {
		e.reads = readsOf(operands)
		return e
	}
	return e.attempt(e.computed)
}

// DriftsWith makes a value depend on time as some operands do, and returns e. Unlike From, it is
// for a value that also depends on something that only events change, or on random numbers.
func (e *Expr) DriftsWith(operands ...*Expr) *Expr {
	e.Steady = !slices.ContainsFunc(operands, (*Expr).Drifts)
	e.Clocked = e.Drifts() && areClocked(operands)
	e.Next = nextOfAny(operands)
	for _, o := range operands {
		e.OnAwait = append(slices.Clip(e.OnAwait), o.OnAwait...)
	}
	return e
}

// Await must be called during setup before Next is used in a run.
func (e *Expr) Await() {
	for _, prepare := range e.OnAwait {
		prepare()
	}
}

// areClocked reports whether all operands that drift are Clocked.
func areClocked(operands []*Expr) bool {
	return !slices.ContainsFunc(operands, func(o *Expr) bool { return o.Drifts() && !o.Clocked })
}

func (e *Expr) lasts() bool { return e.Const || (e.Lasting && !e.Drifts()) }

func (e *Expr) computed() *Expr {
	switch {
	case e.Type.Kind == Number:
		return Constant(e.Type, e.Number(nil))
	case e.Type.Kind == Bool:
		return ConstantBool(e.Bool(nil))
	case e.Type.Kind == Handle:
		return ConstantHandle(e.Type, e.Handle(nil))
	case e.Type.Kind == Position:
		return ConstantPosition(e.Vec(nil))
	}
	return e
}

// Choices lists the values that a text can have. The zero Choices allows any text.
type Choices struct {
	Texts []string
	// Chosen, unless nil, is called for each place where a script uses one of the texts.
	Chosen func(at Place, text string)
}
