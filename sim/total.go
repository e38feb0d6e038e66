package sim

import (
	"fmt"
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/exactsum"
	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/sim/internal/codec"
)

// Total collects numbers from any entities, for all of them to read. A number counts from one
// lookahead after it is added, and the result does not depend on the order of the numbers.
//
// In a model with steps, the sum at the end of each step is recorded as a sample of the same name.
// A skipped step has no sample. Results read these sums with [Total.OverSteps].
type Total struct {
	name string
	// tile holds the total, and index numbers it among the totals.
	tile  uint32
	index int
	kind  uint16
	// perStep is set if the total starts anew with each step.
	perStep bool
	series  Sample
	prog    *Program
}

// Tally describes the numbers of a Total. Without numbers, Count and Sum are 0, and Min, Max and
// Mean are NaN, which is "no value" in a result. So a handler tests Count before it uses these.
type Tally struct {
	Count int64
	// Sum is exact, but for one rounding.
	Sum      float64
	Min, Max float64
}

// Mean returns the mean of the numbers, or NaN if there are none.
func (t Tally) Mean() float64 {
	if t.Count == 0 {
		return math.NaN() // The NaN of 0/0 has other bits on arm64, and a state may keep the mean.
	}
	return t.Sum / float64(t.Count)
}

// forModel returns a tally as a model reads it. In the state of a total, and so in digests and
// checkpoints, a tally without numbers is all 0.
func (t Tally) forModel() Tally {
	if t.Count == 0 {
		return Tally{Min: math.NaN(), Max: math.NaN()}
	}
	return t
}

// DefineTotal declares a total over the whole run.
func DefineTotal(b *Builder, name, unit, doc string) *Total {
	p := b.prog
	if p.totals == 0 {
		k := DefineKind[totalTile](b, "totals", "holds a total")
		Draw(k, Style[totalTile]{Hidden: true, Label: func(id EntityID, _ *totalTile) string { return p.Tiles[id-p.FirstTile].layer.(*Total).name }})
		b.totalsKind = k.id
	}
	t := &Total{name: name, tile: uint32(len(p.Tiles)), index: p.totals, kind: b.totalsKind, prog: p}
	p.totals++
	p.Uses(feature.Total)
	b.addTile(Tile{Kind: t.kind, PatchWords: int(unsafe.Sizeof(accumulator{}) / 8), layer: t})
	b.later = append(b.later, func() {
		if p.Steps.Every > 0 {
			t.series = DefineSample(b, name, unit, doc)
		} else if t.perStep {
			b.faultf("total %s is reset at each step, but the model has no steps: call SetSteps, or use DefineTotal", name)
		}
	})
	return t
}

// DefineStepTotal declares a total that starts anew with each step. What events add to it during a
// skipped step counts for the next step that runs.
func DefineStepTotal(b *Builder, name, unit, doc string) *Total {
	t := DefineTotal(b, name, unit, doc)
	t.perStep = true
	return t
}

// recordTotals adds a phase at the last instant of each step, in which the totals are recorded.
func (b *Builder) recordTotals() {
	p := b.prog
	if p.totals == 0 || p.Steps.Every == 0 {
		return
	}
	b.onPhase(b.totalsKind, DefinePhase(b, "end-of-step"), func(c *Context, _ unsafe.Pointer, _ *Message) {
		t := p.Tiles[c.self-p.FirstTile].layer.(*Total)
		t.series.Observe(c, t.Read(c).Sum)
	})
	p.Steps.Phases[len(p.Steps.Phases)-1].Offset = p.Steps.Every - 1
}

// Add adds a finite number. To count, add 1.
func (t *Total) Add(c *Context, v float64) {
	if state := (*totalTile)(c.shared.writable[t.tile]); v == 1 && state != nil && c.now < state.until {
		state.current.ones++
		state.isRounded = false
		return
	}
	t.add(c, v)
}

func (t *Total) add(c *Context, v float64) {
	s := c.shared
	if v-v != 0 {
		panic(breach("%g was added to total %s: the numbers must be finite", v, t.name))
	}
	if state := (*totalTile)(s.writable[t.tile]); state != nil && c.now < state.until {
		state.current.add(v)
		state.isRounded = false
		return
	}
	if a, ok := c.eng.(*auditor); ok {
		a.added(t, v)
	}
	if s.lookahead == 0 {
		state := s.touch(t.tile)
		if t.turn((*totalTile)(state), c.now).add(v); s.prog.audit == nil {
			s.writable[t.tile] = state
		}
		return
	}
	if c.cur.Priority() < answerClass { // an event, which may be the only one of its time
		s.change = Change{Visible: c.now.Add(s.lookahead), Source: c.self, Value: [2]uint64{math.Float64bits(v)}, Tile: t.tile, Op: opAdd}
		s.engine.Change(&s.change)
		return
	}
	p := &s.partials[t.index]
	if visible := c.now.Add(s.lookahead); p.numbers == nil || p.visible != visible {
		*p = partial{visible, new(accumulator)}
		s.engine.Patch(Patch{Visible: visible, Tile: t.tile, Words: sliceAs[uint64](unsafe.Slice(p.numbers, 1))})
	}
	p.numbers.add(v)
}

// Read returns the numbers of the run so far or, for a total of DefineStepTotal, those of the
// current step so far. During a skipped step, it returns those of the last step that ran.
func (t *Total) Read(c *Context) Tally {
	state := (*totalTile)(c.shared.tile(t.tile))
	if t.spansSkipped() {
		return state.readIn(c.place()).forModel()
	}
	return state.read(c.now).forModel()
}

// spansSkipped reports whether the numbers of one step may come from skipped steps too.
func (t *Total) spansSkipped() bool { return t.perStep && t.prog.Steps.maySkip() }

// readAt is Read without a context.
func (t *Total) readAt(state *totalTile, now Time) Tally {
	if t.spansSkipped() {
		return state.readIn(new(t.prog.placeOf(now))).forModel()
	}
	return state.read(now).forModel()
}

// Previous returns the numbers of the previous step that ran, for a total of DefineStepTotal.
func (t *Total) Previous(c *Context) Tally {
	if !t.perStep {
		panic(breach("Previous: total %s covers the whole run: declare it with DefineStepTotal", t.name))
	}
	return (*totalTile)(c.shared.tile(t.tile)).readBefore(c.place()).forModel()
}

// Of returns what Read would have returned at the last instant of the run.
func (t *Total) Of(f *Final) Tally {
	if !t.perStep {
		f.hasReadSums.Store(true)
	}
	last := Tally{}.forModel()
	eachFinalTile(f, t.kind, func(tile *Tile, state unsafe.Pointer) {
		if tile.layer == t {
			last = t.readAt((*totalTile)(state), f.End-1)
		}
	})
	return last
}

// OverSteps returns the statistics of the sums at the ends of the steps after the warm-up: Mean is
// their mean, Max their peak, and Count the number of steps. A step in which nothing was added to
// a total of DefineStepTotal has the sum 0. The model must have steps.
func (t *Total) OverSteps(f *Final) Stats {
	if t.prog.Steps.Every == 0 {
		panic(breach("OverSteps: the model has no steps: call SetSteps, or read total %s with Of", t.name))
	}
	if !t.perStep {
		f.hasReadSums.Store(true)
	}
	return t.series.Of(f)
}

// turn returns the accumulator for the numbers that become visible at time now.
func (t *Total) turn(state *totalTile, now Time) *accumulator {
	switch {
	case now < state.until:
	case !t.perStep:
		state.until = Never
	default:
		step := t.prog.placeOf(now)
		if state.until <= step.from {
			state.previous = state.readBefore(&step)
			state.current = accumulator{}
		}
		state.until = step.end
	}
	state.isRounded = false
	return &state.current
}

func (t *Total) patch(_ *shared, state unsafe.Pointer, p *Patch) {
	t.turn((*totalTile)(state), p.Visible).merge(&sliceAs[accumulator](p.Words)[0])
}

// addSums adds the numbers in the words of one patch to those in another.
func addSums(into, from []uint64) {
	sliceAs[accumulator](into)[0].merge(&sliceAs[accumulator](from)[0])
}

func (t *Total) apply(state unsafe.Pointer, ch *Change) bool {
	t.turn((*totalTile)(state), ch.Visible).add(math.Float64frombits(ch.Value[0]))
	return true
}

func (t *Total) addresses(unsafe.Pointer, uint16) (uintptr, uintptr) { return 0, 0 }

// describe is not called, since an audit sums up what a handler adds.
func (t *Total) describe(Cell, *Change) string { return "" }

func (t *Total) shape() string { return fmt.Sprintf("total %s (per step: %t)", t.name, t.perStep) }

// auditedTotal is what one handler has added to a total. A stencil may add thousands of numbers.
type auditedTotal struct {
	total   *Total
	numbers accumulator
}

func (a *auditor) added(t *Total, v float64) {
	i := slices.IndexFunc(a.totals, func(x *auditedTotal) bool { return x.total == t })
	if i < 0 {
		i, a.totals = len(a.totals), append(a.totals, &auditedTotal{total: t})
	}
	a.totals[i].numbers.addOther(v)
}

func (t *auditedTotal) String() string {
	n := &t.numbers
	if n.count == 1 {
		return fmt.Sprintf("adds %v to total %s", n.min, t.total.name)
	}
	return fmt.Sprintf("adds %d numbers from %v to %v to total %s, in all %v", n.count, n.min, n.max, t.total.name, n.sum.Value())
}

// partial holds the numbers that one region has added to a total at one time.
type partial struct {
	visible Time
	numbers *accumulator
}

// accumulator is a Tally whose sum has not been rounded.
type accumulator struct {
	count    int64
	min, max float64
	sum      exactsum.Sum
	// ones counts the numbers that are 1 and are not in the other fields yet.
	ones int64
}

func (a *accumulator) add(v float64) {
	if v == 1 {
		a.ones++
	} else {
		a.addOther(v)
	}
}

// settle moves the ones into the other fields.
func (a *accumulator) settle() {
	if a.ones > 0 {
		a.extend(1, 1)
		a.sum.Add(float64(a.ones))
		a.count, a.ones = a.count+a.ones, 0
	}
}

func (a *accumulator) addOther(v float64) {
	a.extend(v, v)
	a.count++
	a.sum.Add(v)
}

func (a *accumulator) merge(o *accumulator) {
	a.ones += o.ones
	if o.count > 0 {
		a.extend(o.min, o.max)
		a.count += o.count
		a.sum.Merge(&o.sum)
	}
}

// extend uses min and max because they order -0 before 0.
func (a *accumulator) extend(least, most float64) {
	if a.count > 0 {
		least, most = min(a.min, least), max(a.max, most)
	}
	a.min, a.max = least, most
}

// totalTile is the state of a total.
type totalTile struct {
	// until is the end of the step in which current last grew, Never in a total over the whole run,
	// or 0 before the first number.
	until   Time
	current accumulator
	// previous belongs to the last step that ran before the numbers of current.
	previous Tally

	// rounded caches the sum of current while isRounded is set.
	rounded   float64
	isRounded bool
}

// totalSize is the size of the part of a totalTile that is saved.
const totalSize = unsafe.Offsetof(totalTile{}.rounded)

func (t *totalTile) read(now Time) Tally {
	if now >= t.until {
		return Tally{}
	}
	if !t.isRounded {
		t.current.settle()
		t.rounded, t.isRounded = t.current.sum.Value(), true
	}
	return Tally{t.current.count, t.rounded, t.current.min, t.current.max}
}

// readIn returns what Total.Read does during a step.
func (t *totalTile) readIn(step *stepPlace) Tally {
	if step.isSkipped {
		return t.readBefore(step)
	}
	return t.read(step.from)
}

// readBefore returns the numbers of the last step that ran before a given one.
func (t *totalTile) readBefore(step *stepPlace) Tally {
	if t.until > step.from {
		return t.previous
	}
	return t.read(step.previousFrom)
}

// AppendState implements StateCodec.
func (t *totalTile) AppendState(dst []byte) []byte {
	normal := *t
	normal.current.settle()
	normal.current.sum.Normalize()
	return append(dst, unsafe.Slice((*byte)(unsafe.Pointer(&normal)), totalSize)...)
}

// LoadState implements StateCodec.
func (t *totalTile) LoadState(data []byte) error {
	*t = (totalTile{})
	if len(data) != int(totalSize) {
		return codec.ErrShort
	}
	copy(unsafe.Slice((*byte)(unsafe.Pointer(t)), totalSize), data)
	return nil
}
