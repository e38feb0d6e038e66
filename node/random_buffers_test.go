package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// The setup of a random model with Buffers gives its rich entities windows of a few arrays, and
// writes to those arrays before, between and after its calls of Add.

// stock is the part of a rich state that holds the windows.
type stock struct {
	First, Second []float64
	Shelves       []shelf
	// Grown is made by append from one buffer for all entities.
	Grown []int32
}

type shelf struct {
	Tag   uint8 // padding after it
	Items []float64
}

// rackSize is the length of an array of shelves. Shelves are often equal, so no window of a rack
// may be twice as long as another: it could pass for one that append has moved.
const rackSize = 3

// window is a part of one of a setup's arrays, and what that part held at an Add.
type window[T any] struct {
	array, from, to int
	entity          sim.EntityID
	then            []T
}

// shelfNote is the reference's idea of a shelf: items is an index into buffers.windows.
type shelfNote struct {
	tag   uint8
	items int
}

// givenStock is what an entity was given.
type givenStock struct {
	first, second int
	shelves       int
	// items has, for each shelf, the index of the window that Add found there.
	items []int
	grown []int32
}

// buffers writes to arrays, and keeps the history from which the reference derives the states.
type buffers struct {
	r      *sim.Rand
	arrays [][]float64
	// windows starts with an empty one. Those that no entity was given have entity 0.
	windows []window[float64]
	// racks are the arrays of shelves, and notes describes their present content.
	racks     [][]shelf
	notes     [][]shelfNote
	rackViews []window[shelfNote]
	growing   []int32
	given     map[sim.EntityID]givenStock
	// values counts the values written, which all differ.
	values int
	// fresh is the chance of a new array, and busy that of a write.
	fresh, busy float64
	// users is the share of entities that get any window.
	users float64
}

func newBuffers(seed uint64) *buffers {
	r := new(sim.NewRand(seed, 45))
	return &buffers{
		r: r, windows: make([]window[float64], 1), given: map[sim.EntityID]givenStock{},
		fresh: oneOf(r, 0.02, 0.5, 0.9, 1), busy: oneOf(r, 0, 0.02, 0.3, 0.7), users: oneOf(r, 1, 1, 0.05),
	}
}

func (u *buffers) intN(n int) int { return int(u.r.IntN(int64(n))) }

func (u *buffers) value() float64 {
	u.values++
	return float64(u.values)
}

// lately returns one of n indexes, and mostly one of the last.
func (u *buffers) lately(n int) int { return oneOf(u.r, n-1, n-1-u.intN(min(n, 4)), u.intN(n)) }

// cut notes a window of a new or an old array, and returns its index.
func (u *buffers) cut() int {
	if len(u.arrays) == 0 || u.r.Bernoulli(u.fresh) {
		array := make([]float64, oneOf(u.r, 1, 2, 3, 80))
		for i := 0; i < len(array) && u.r.Bernoulli(0.5); i++ {
			array[i] = u.value()
		}
		u.arrays = append(u.arrays, array)
	}
	w := window[float64]{array: len(u.arrays) - 1}
	if u.fresh < 1 {
		w.array = u.lately(len(u.arrays))
	}
	n := len(u.arrays[w.array])
	w.from = oneOf(u.r, 0, u.intN(n))
	w.to = oneOf(u.r, n, w.from+1, w.from+u.intN(n-w.from+1))
	u.windows = append(u.windows, w)
	return len(u.windows) - 1
}

func (u *buffers) slice(index int) []float64 {
	if w := u.windows[index]; index > 0 {
		return u.arrays[w.array][w.from:w.to]
	}
	return nil
}

// give notes that an entity is given a window as it is now.
func (u *buffers) give(index int, id sim.EntityID) int {
	w := u.windows[index]
	w.entity, w.then = id, slices.Clone(u.slice(index))
	u.windows = append(u.windows, w)
	return len(u.windows) - 1
}

// write changes some arrays and racks. It never restores a zero, which would let a slice with
// zeros pass for one that append has moved.
func (u *buffers) write() {
	for len(u.arrays) > 0 && u.r.Bernoulli(u.busy) {
		array := u.arrays[u.lately(len(u.arrays))]
		array[oneOf(u.r, 0, u.intN(len(array)))] = u.value()
	}
	for len(u.racks) > 0 && u.r.Bernoulli(u.busy/2) {
		i, j := u.lately(len(u.racks)), u.intN(rackSize)
		if note := &u.notes[i][j]; u.r.Bernoulli(0.5) {
			note.tag = uint8(u.intN(3))
		} else if items := u.cut(); len(u.slice(items)) > 0 {
			note.items = u.firstLike(items)
		}
		u.racks[i][j] = shelf{u.notes[i][j].tag, u.slice(u.notes[i][j].items)}
	}
}

// firstLike returns the first window with the same bounds, so that equal slices have equal notes.
func (u *buffers) firstLike(index int) int {
	like := u.windows[index]
	return slices.IndexFunc(u.windows, func(w window[float64]) bool { return w.array == like.array && w.from == like.from && w.to == like.to })
}

// next returns the stock for the entity that is about to be added.
func (u *buffers) next(id sim.EntityID) (s stock) {
	u.write()
	g := givenStock{shelves: -1}
	u.growing = u.growing[:0]
	for range 1 + u.intN(1+min(int(id), 20)) {
		u.growing = append(u.growing, int32(u.value()))
	}
	s.Grown, g.grown = u.growing, slices.Clone(u.growing)
	if u.r.Bernoulli(u.users) {
		g.first, g.second = u.give(u.cut(), id), u.give(oneOf(u.r, 0, u.cut()), id)
		s.First, s.Second = u.slice(g.first), u.slice(g.second)
	}
	if u.r.Bernoulli(u.users / 2) {
		if len(u.racks) == 0 || u.r.Bernoulli(u.fresh) {
			u.racks, u.notes = append(u.racks, make([]shelf, rackSize)), append(u.notes, make([]shelfNote, rackSize))
			last, items := len(u.racks)-1, u.cut()
			if len(u.slice(items)) > 0 {
				u.racks[last][0].Items, u.notes[last][0].items = u.slice(items), u.firstLike(items)
			}
		}
		view := window[shelfNote]{array: u.lately(len(u.racks)), from: u.intN(2), to: rackSize, entity: id}
		view.then = slices.Clone(u.notes[view.array][view.from:])
		for _, note := range view.then {
			g.items = append(g.items, u.give(note.items, id))
		}
		s.Shelves = u.racks[view.array][view.from:]
		g.shelves = len(u.rackViews)
		u.rackViews = append(u.rackViews, view)
	}
	u.given[id] = g
	return s
}

// finish writes after the last Add.
func (u *buffers) finish() {
	u.busy = oneOf(u.r, 0, 0.5, 0.95)
	u.write()
}

// byTheManual returns what an entity starts with that was given a window, and whether setup is
// warned of it. all holds the windows in the order of Add, and final the arrays after setup.
func byTheManual[T comparable](w window[T], all []window[T], final [][]T, overwrites func(before, after T) bool) (content []T, warned bool) {
	if w.from == w.to {
		return nil, false
	}
	isPart := func(o window[T], from, to int) bool {
		return o.entity != 0 && o.array == w.array && max(o.from, from) < min(o.to, to)
	}
	from, to := w.from, w.to
	for grown := true; grown; {
		grown = false
		for _, o := range all {
			if isPart(o, from, to) && (o.from < from || o.to > to) {
				from = min(from, o.from)
				to = max(to, o.to)
				grown = true
			}
		}
	}
	var several, inBetween, overwritten bool
	history := map[int][]T{}
	for _, o := range all {
		for i := 0; isPart(o, from, to) && i < len(o.then); i++ {
			several, history[o.from+i] = several || o.entity != w.entity, append(history[o.from+i], o.then[i])
		}
	}
	for at, values := range history {
		inBetween = inBetween || len(slices.Compact(slices.Clone(values))) > 1
		for i, v := range append(values[1:len(values):len(values)], final[w.array][at]) {
			overwritten = overwritten || overwrites(values[i], v)
		}
	}
	if several && inBetween && overwritten {
		return w.then, false
	}
	content = final[w.array][w.from:w.to]
	return content, several && !slices.Equal(content, w.then)
}

// expected returns the stock with which an entity must start, and whether that earns a warning.
func (u *buffers) expected(id sim.EntityID) (s stock, warned bool) {
	content := func(index int) []float64 {
		values, ambiguous := byTheManual(u.windows[index], u.windows, u.arrays, func(a, b float64) bool { return a != 0 && a != b })
		warned = warned || ambiguous
		return values
	}
	g := u.given[id]
	s = stock{First: content(g.first), Second: content(g.second), Grown: g.grown}
	if g.shelves < 0 {
		return s, warned
	}
	view := u.rackViews[g.shelves]
	notes, ambiguous := byTheManual(view, u.rackViews, u.notes, func(a, b shelfNote) bool {
		return a.tag != 0 && a.tag != b.tag || a.items != 0 && a.items != b.items
	})
	for i, note := range notes {
		items := content(g.items[i])
		if note.items != view.then[i].items {
			items = u.slice(note.items) // put there after Add
		}
		s.Shelves = append(s.Shelves, shelf{note.tag, items})
	}
	return s, warned || ambiguous
}

func drawBufferRecipe(seed uint64) *recipe {
	p := drawRecipe(seed)
	p.Buffers = true
	for i := range p.Kinds {
		p.Kinds[i].Rich = p.Kinds[i].Rich || i < 2
	}
	return p
}

// TestRandomModelsEqualReferenceWithBuffers runs such models in random layouts.
func TestRandomModelsEqualReferenceWithBuffers(t *testing.T) { compareSeeds(t, 8, drawBufferRecipe) }

// The reference starts from a program's states, so those are checked here, partial ones too.
func TestRandomModelsStartWithWhatTheManualSays(t *testing.T) {
	t.Parallel()
	first, end := tier.Seeds(40)
	met, wrong := map[string]int{}, 0
	for seed := first; seed < end && wrong < 10; seed++ {
		p := drawBufferRecipe(seed)
		if seed%2 == 0 {
			p.Entities += 250 // more than every partial program watches
		}
		if err := checkStocks(p, met); err != nil {
			t.Errorf("seed %d (repeat with SIMNODE_SEEDS=%d-%d): %v", seed, seed, seed+1, err)
			wrong++
		}
	}
	if t.Log(met); end-first >= 40 && len(met) < 3 {
		t.Error("the seeds must bring about warnings, the lack of them, and partial programs")
	}
}

func checkStocks(p *recipe, met map[string]int) error {
	var u *buffers
	model := sim.Define(sim.Model{Name: "random"}, func(b *sim.Builder, p *recipe) error {
		m := &randomModel{recipe: p}
		defer func() { u = m.buffers }()
		return m.setUp(b)
	})
	whole, err := sim.NewProgram(model, p, sim.Space{}, p.Seed, p.End)
	if err != nil {
		return err
	}
	want, warned := map[sim.EntityID]string{}, false
	for id := range u.given {
		s, ambiguous := u.expected(id)
		want[id], warned = fmt.Sprint(s), warned || ambiguous
	}
	if met[fmt.Sprint("warned ", warned)]++; warned != slices.ContainsFunc(whole.Warnings, isAboutSlices) {
		return fmt.Errorf("a warning is due: %t, but there are %q", warned, whole.Warnings)
	}
	programs := []*sim.Program{whole}
	for _, every := range []sim.EntityID{2, 7, 1000} {
		part, err := sim.NewProgramWith(model, p, sim.Space{}, p.Seed, p.End, func(id sim.EntityID, _ uintptr) bool { return id%every == 0 }, declared.Setup{})
		if err != nil {
			return err
		}
		if programs = append(programs, part); part.StatesDigest() != programs[1].StatesDigest() {
			return fmt.Errorf("the digest of the states is another if one in %d is kept", every)
		}
	}
	for i, prog := range programs {
		lacks := false
		for id, stock := range want {
			if !prog.HasState(id) {
				lacks = true
			} else if got := (*rich)(prog.Kinds[prog.EntityKind[id-1]].InitialStore().At(prog.EntityState[id-1])).Stock; fmt.Sprint(got) != stock {
				return fmt.Errorf("program %d: entity %d starts with\n%v, want\n%s", i, id, got, stock)
			}
		}
		if lacks {
			met["partial programs"]++
		}
	}
	return nil
}

func isAboutSlices(warning string) bool { return strings.Contains(warning, "setup wrote to a slice") }
