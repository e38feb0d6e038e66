package script

import (
	"math"
	"slices"

	"go.starlark.net/syntax"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// A fork draws a wait again from the distribution that the wait had when it began. So the host
// saves what the expression reads then, and the fork computes the same code with those values.

// Law is the distribution of the length of a wait.
type Law struct {
	// At is the first draw. It is unset unless Draws is.
	At Place
	// Draws is set if the length is random.
	Draws bool
	// IsOpaque is set if the length reads something that Save cannot keep, or has an effect.
	IsOpaque bool
	// Signature is a hash of the texts of the inputs, and so tells what saved values mean.
	Signature uint64

	length *Expr
	inputs []*input
}

// input is a value that a length reads from outside itself.
type input struct {
	read func(*Frame) uint64
	text string
	// lasts is set if the value never changes in one platform, and needsEvent if the value exists
	// only while its script runs.
	lasts, needsEvent bool
}

// tracing is the state of Compiler.Law.
type tracing struct {
	law *Law
	// unit holds the length. The locals of other units belong to functions that the length calls.
	unit *unit
	counts
}

// counts grow while a length is compiled, so a difference describes one part of the length.
type counts struct {
	// unsaved counts the reads from outside that no input covers yet.
	unsaved int
	// inner counts the uses of the locals of functions, and transient those of the script's own
	// locals and of its record.
	inner, transient int
}

// Law returns what compile returns, and its law if that is a number.
func (c *Compiler) Law(compile func() *Expr) (*Expr, *Law) {
	outer := c.tracing
	t := &tracing{law: &Law{}}
	c.tracing = t
	e := compile()
	c.tracing = outer
	if e.Type.Kind != Number {
		return e, nil
	}
	l := t.law
	l.length = e
	l.IsOpaque = l.IsOpaque || t.unsaved > 0
	for _, in := range l.inputs {
		l.Signature = sim.DigestBytes(l.Signature, []byte(in.text))
	}
	if !l.Draws {
		l.inputs = nil
	}
	return e, l
}

// Apart calls compile for code that is no part of the expression which is being compiled.
func (c *Compiler) Apart(compile func()) {
	tracing, origins := c.tracing, c.origins
	c.tracing, c.origins = nil, nil
	defer func() { c.tracing, c.origins = tracing, origins }()
	compile()
}

// traced compiles a part of a length. The outermost read from outside that does not depend on a
// draw becomes an input.
func (u *unit) traced(n syntax.Expr, want Want) *Expr {
	t := u.tracing
	if t.unit == nil {
		t.unit = u
	}
	before := t.counts
	inputs := len(t.law.inputs)
	draws := u.draws
	e := u.node(n, want)
	hasDrawn := u.draws > draws
	id, isName := n.(*syntax.Ident)
	isOwn := isName && e.Type.Kind != Function && (u.local(id.Name) != nil || u.params[id.Name] != nil)
	switch {
	case e.Do != nil:
		t.law.IsOpaque = true
		return e
	case e.Const || (hasDrawn && isMemberOfName(n)): // such as a param that is a distribution
		t.unsaved = before.unsaved
		return e
	case isOwn && u != t.unit:
		t.inner++
		return e
	case isName && e.Type.Kind == Function:
		return e
	case isName:
		t.unsaved++
	}
	if isOwn || e.inIt {
		t.transient++
	}
	if u == t.unit {
		t.inner = before.inner
	}
	canBeInput := e.Type.Words() == 1 && e.Type.Kind != Record && e.adopt == nil
	if t.unsaved == before.unsaved || hasDrawn || t.inner > before.inner || !canBeInput {
		return e
	}
	t.unsaved = before.unsaved
	start, end := n.Span()
	text := []rune(u.source.Text)
	in := &input{lasts: e.lasts(), needsEvent: t.transient > before.transient}
	in.text = string(text[min(u.offset(start), len(text)):min(u.offset(end), len(text))])
	t.law.inputs = append(t.law.inputs[:inputs], in)
	reader := in.reader(e, inputs)
	if e.Type.Kind == Handle && !isOwn { // A scope may know a text by its Expr.
		*e = *reader
		return e
	}
	return reader
}

func isMemberOfName(n syntax.Expr) bool {
	dot, ok := n.(*syntax.DotExpr)
	if ok {
		_, ok = dot.X.(*syntax.Ident)
	}
	return ok
}

// noteCall counts the call of a function that may read more than its arguments.
func (t *tracing) noteCall(c *Call, callee *Expr) {
	if t != nil && !callee.isPure && callee.Table == nil && !c.isDefinition && !c.draws {
		t.unsaved++
	}
}

// reader returns e, except that a fork gets the saved value with an index.
func (in *input) reader(e *Expr, index int) *Expr {
	reader := *e
	switch e.Type.Kind {
	case Number:
		number := e.Number
		in.read = func(f *Frame) uint64 { return bitsOf(number(f)) }
		reader.Number = func(f *Frame) float64 {
			if f != nil && f.saved != nil {
				return math.Float64frombits(f.saved[index])
			}
			return number(f)
		}
	case Bool:
		is := e.Bool
		in.read = func(f *Frame) uint64 {
			if is(f) {
				return 1
			}
			return 0
		}
		reader.Bool = func(f *Frame) bool {
			if f != nil && f.saved != nil {
				return f.saved[index] == 1
			}
			return is(f)
		}
	default:
		handle := e.Handle
		in.read = handle
		reader.Handle = func(f *Frame) uint64 {
			if f != nil && f.saved != nil {
				return f.saved[index]
			}
			return handle(f)
		}
	}
	return &reader
}

// bitsOf gives each NaN the same bits, since those of a computed one differ on arm64.
func bitsOf(x float64) uint64 {
	if math.IsNaN(x) {
		x = math.NaN()
	}
	return math.Float64bits(x)
}

// Inputs returns the number of words that Save writes.
func (l *Law) Inputs() int { return len(l.inputs) }

// SavesAny reports whether matches holds for the text of any input.
func (l *Law) SavesAny(matches func(text string) bool) bool {
	return slices.ContainsFunc(l.inputs, func(in *input) bool { return matches(in.text) })
}

// Lasts reports whether the distribution never changes in one platform.
func (l *Law) Lasts() bool {
	return !slices.ContainsFunc(l.inputs, func(in *input) bool { return !in.lasts })
}

// NeedsEvent reports whether the law reads what exists only while its script runs.
func (l *Law) NeedsEvent() bool {
	return slices.ContainsFunc(l.inputs, func(in *input) bool { return in.needsEvent })
}

// Memoryless returns nil unless the length is exponential, with a mean that lasts.
func (l *Law) Memoryless() *Memoryless { return l.length.Memoryless }

// Save writes the present values of the inputs. It includes those of branches that the next draw
// will not take, so a value that cannot be computed is no fault.
func (l *Law) Save(f *Frame, to []uint64) {
	for i, in := range l.inputs {
		steps := f.Steps
		to[i] = bitsOf(math.NaN())
		f.try(func() { to[i] = in.read(f) })
		f.Steps = steps
	}
}

// IsEndless reports whether the length is known to be inf whatever is drawn, given what Save wrote.
func (l *Law) IsEndless(saved []uint64) bool {
	if !l.Draws || l.IsOpaque || l.length.tail == nil {
		return false
	}
	const longerThanAnyRun = 1e30
	return l.length.tail(&Frame{Slots: make([]uint64, l.At.unit.Slots), saved: saved}, longerThanAnyRun) == 0
}

// Drawing says which draw of a law is wanted.
type Drawing struct {
	// Saved is what Law.Save wrote when the wait began. If it is empty, the frame has the inputs.
	Saved []uint64
	// Least is the length that the wait is known to have at least.
	Least sim.Duration
	// Below is the lowest length that is known to be too long, or 0 if there is none.
	Below sim.Duration
}

// Rejection is exact, but needs as many tries as the wait's age is unlikely. After firstTries, a
// law whose tail is known inverts that instead.
const firstTries, mostTries = 100, 1 << 22

// Draw draws a length, given what is known of it. If the law allows no such length, as after a
// fork has changed it, the length is d.Least. ok is false if such a length is too rare to be found.
func (l *Law) Draw(f *Frame, d Drawing) (length sim.Duration, ok bool) {
	stream, steps := f.Rand, f.Steps
	if len(d.Saved) > 0 {
		f.saved = d.Saved
	}
	defer func() {
		f.Rand, f.Steps = stream, steps
		f.saved = nil
	}()
	if _, high := l.length.Range(); sim.FromSeconds(high) < d.Least {
		return d.Least, true
	}
	var passed sim.Duration
	if l.length.Exponential {
		passed = d.Least
	}
	// Later tries have a stream of their own, so that forks which share a seed stay in step.
	others := sim.NewRand(stream.Uint64(), 0)
	for try := range mostTries {
		if try == firstTries && l.length.tail != nil {
			return l.invert(f, d), true
		}
		f.Steps = 0
		seconds := l.length.Number(f)
		length = sim.Duration(sim.Time(passed).Add(sim.FromSeconds(max(seconds, 0))))
		if seconds >= 0 && length >= d.Least && (d.Below == 0 || length < d.Below) {
			return length, true
		}
		f.Rand = &others
	}
	return 0, false
}

// invert draws by bisection of the tail, whose logarithm keeps its precision at any age.
func (l *Law) invert(f *Frame, d Drawing) sim.Duration {
	const halfTick, rounding = 0.5e-9, 1e-14
	low, high := d.Least, sim.Forever
	above := l.length.tail(f, fp.Unfused(low.Seconds()*(1-rounding))-halfTick)
	if math.IsInf(above, -1) {
		return low
	}
	share := 1 - f.Rand.Float64()
	if d.Below > 0 {
		high = d.Below - 1
		tooLong := fp.Exp(l.length.tail(f, high.Seconds()) - above)
		share = tooLong + fp.Unfused(share*(1-tooLong))
	}
	level := above + fp.Log(share)
	for low < high {
		middle := low + (high-low)/2
		if l.length.tail(f, middle.Seconds()+halfTick) <= level {
			high = middle
		} else {
			low = middle + 1
		}
	}
	return low
}
