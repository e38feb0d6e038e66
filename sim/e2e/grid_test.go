package e2e

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// shape is a neighbourhood with its definition.
type shape struct {
	sim.Neighbourhood
	has func(dx, dy int) bool
}

func square(radius int) shape {
	return shape{sim.Moore(radius), func(dx, dy int) bool { return max(dx, dy) <= radius }}
}

func someShape(r *sim.Rand) shape {
	radius := pick(r, 0, 1, 1, 2, 5, 9, 31, 32, 70, math.MaxInt)
	return pick(r, square(radius),
		shape{sim.VonNeumann(radius), func(dx, dy int) bool { return dx+dy <= radius }},
		shape{sim.Disc(radius), func(dx, dy int) bool { return math.Sqrt(float64(dx*dx+dy*dy)) <= float64(radius) }})
}

// holds reports whether cell b is cell a or lies in its neighbourhood.
func (s shape) holds(l sim.Lattice, a, b sim.Cell) bool {
	dx, dy := max(a.X-b.X, b.X-a.X), max(a.Y-b.Y, b.Y-a.Y)
	if l.Periodic {
		dx, dy = min(dx, l.Width-dx), min(dy, l.Height-dy)
	}
	return s.has(dx, dy)
}

func TestAroundEqualsItsDefinition(t *testing.T) {
	r := new(sim.NewRand(1, 1))
	for range 300 {
		l := someLattice(r)
		at := l.Random(r)
		n := someShape(r)
		want := slices.DeleteFunc(l.Shuffled(r), func(c sim.Cell) bool { return c == at || !n.holds(l, at, c) })
		got := slices.Collect(l.Around(at, n.Neighbourhood))
		if !slices.Equal(slices.SortedFunc(slices.Values(got), byRows), slices.SortedFunc(slices.Values(want), byRows)) || l.CellAt(l.Centre(at)) != at {
			t.Fatalf("%+v around %v in %+v: %v", n, at, l, got)
		}
		if len(want) > 24 {
			continue
		}
		const each = 400
		drawn := map[sim.Cell]float64{}
		if len(want) == 0 {
			want = []sim.Cell{at}
		}
		for range each * len(want) {
			drawn[l.RandomAround(r, at, n.Neighbourhood)]++
		}
		for _, c := range want {
			if len(drawn) != len(want) || math.Abs(drawn[c]-each) > 5*math.Sqrt(each) {
				t.Fatalf("%+v around %v in %+v: drawn %v", n, at, l, drawn)
			}
		}
	}
}

func byRows(a, b sim.Cell) int { return cmp.Or(a.Y-b.Y, a.X-b.X) }

// value is what the people of a town show: one byte, which Count compares in strips, or two.
type value interface{ int8 | int16 }

// town is where everybody is, by brute force.
type town[A value] struct {
	*testing.T
	how      sim.Activation
	capacity sim.Capacity
	// absent is the value of SetAbsent, or one that nobody shows.
	absent A
	grid   *sim.Grid[A]
	kinds  []sim.Kind[body]
	now    map[sim.EntityID]sim.Occupant[A]
	// visible is what the last phase or batch has left on the grid.
	visible []sim.Occupant[A]
	at      sim.Time
}

// moods has two values that share the bit of a hint.
var moods = []int8{0, 1, 2, 9}

func (w *town[A]) present() []sim.Occupant[A] {
	return slices.DeleteFunc(slices.SortedFunc(maps.Values(w.now), byID), func(o sim.Occupant[A]) bool { return o.Value == w.absent })
}

func byID[A any](a, b sim.Occupant[A]) int { return cmp.Compare(a.ID, b.ID) }

func TestGridEqualsBruteForce(t *testing.T) {
	activationsAndBatches(t, func(t *testing.T, how sim.Activation) {
		for seed := range tier.Pick[uint64](18, 90) {
			if seed%9 < 6 {
				compareTown[int8](t, how, seed)
			} else {
				compareTown[int16](t, how, seed)
			}
		}
	})
}

func compareTown[A value](t *testing.T, how sim.Activation, seed uint64) {
	w := &town[A]{T: t, how: how, capacity: sim.Capacity(seed % 2), absent: []A{-1, 0, 2}[seed%3], now: map[sim.EntityID]sim.Occupant[A]{}}
	f := runSteps(t, seed, 8, w.setUp)
	var got []sim.Occupant[A]
	w.grid.Each(f, func(o sim.Occupant[A]) { got = append(got, o) })
	if slices.SortFunc(got, byID); !slices.Equal(got, w.present()) || t.Failed() {
		t.Fatalf("seed %d: at the end the grid has %v, want %v", seed, got, w.present())
	}
}

func (w *town[A]) setUp(b *sim.Builder) {
	r := b.Stream("town")
	l, phase := someLattice(r), sim.DefinePhase(b, "act")
	b.SetSteps(sim.Second, w.how)
	w.grid = sim.DefineGrid[A](b, "town", l, w.capacity)
	if w.absent >= 0 {
		w.grid.SetAbsent(w.absent)
	}
	for _, name := range []string{"a", "b", "c"} {
		k := sim.DefineKind[body](b, name, "")
		w.kinds = append(w.kinds, k)
		sim.Occupy(w.grid, k, func(s *body) A { return A(s.Mood) })
		sim.OnPhase(k, phase, func(c *sim.Context, s *body) { w.act(c, k, s) })
		sim.OnAnswer(k, w.grid, func(c *sim.Context, s *body, a sim.Answer) {
			if a.Won {
				w.settle(c, k, s, a.Cell)
			}
		})
	}
	// Most are near the corner at which four tiles meet.
	corner := sim.Cell{X: min(63, l.Width-1), Y: min(63, l.Height-1)}
	var near, far []sim.Cell
	for _, cell := range l.Shuffled(r) {
		if square(3).holds(l, cell, corner) {
			near = append(near, cell)
		} else {
			far = append(far, cell)
		}
	}
	for _, cell := range append(near, far...)[:min(l.Width*l.Height, 60)] {
		k, mood := pick(r, w.kinds...), pick(r, moods...)
		id := sim.Add(k, l.Centre(cell), body{mood})
		w.now[id] = sim.Occupant[A]{ID: id, Cell: cell, Kind: k.Number(), Value: A(mood)}
	}
}

func (w *town[A]) act(c *sim.Context, k sim.Kind[body], s *body) {
	w.compare(c)
	cell := w.grid.RandomAround(c.Rand(), w.grid.Cell(c), sim.Moore(2))
	if w.capacity == sim.ManyPerCell || A(s.Mood) != w.absent { // others need a cell to come back
		w.changeMood(c, s)
	}
	switch {
	case c.Rand().Bernoulli(0.1):
		c.Remove()
		delete(w.now, c.Self())
	case w.capacity == sim.OnePerCell:
		w.grid.Claim(c, pick(c.Rand(), cell, cell, w.grid.Cell(c)))
	default:
		w.settle(c, k, s, cell)
		if w.how != sim.OneAfterAnother { // the entity is still visible where it was
			w.compare(c)
		}
		w.changeMood(c, s)
	}
}

func (w *town[A]) changeMood(c *sim.Context, s *body) {
	s.Mood = pick(c.Rand(), s.Mood, pick(c.Rand(), moods...))
	own := w.now[c.Self()]
	own.Value = A(s.Mood)
	w.now[c.Self()] = own
}

// settle moves the entity to a cell, or spawns another there.
func (w *town[A]) settle(c *sim.Context, k sim.Kind[body], s *body, cell sim.Cell) {
	if c.Rand().Bernoulli(0.2) {
		mood := pick(c.Rand(), moods...)
		id := sim.Spawn(c, k, w.grid.Centre(cell), body{mood})
		w.now[id] = sim.Occupant[A]{ID: id, Cell: cell, Kind: k.Number(), Value: A(mood)}
		return
	}
	w.changeMood(c, s)
	w.grid.Move(c, cell)
	w.now[c.Self()] = sim.Occupant[A]{ID: c.Self(), Cell: cell, Kind: k.Number(), Value: A(s.Mood)}
}

func (w *town[A]) compare(c *sim.Context) {
	if w.how == sim.OneAfterAnother || w.at != c.Now() {
		w.visible, w.at = w.present(), c.Now()
	}
	g, here, n := w.grid, w.grid.Cell(c), someShape(c.Rand())
	kinds := pick(c.Rand(), sim.AnyKind, w.kinds[1].Set(), w.kinds[0].Set()|w.kinds[2].Set())
	where := fmt.Sprintf("%+v of %v in %+v", n.Neighbourhood, here, g.Lattice)
	var want []sim.Occupant[A]
	taken := map[sim.Cell]bool{}
	for _, o := range w.visible {
		if w.capacity == sim.OnePerCell && taken[o.Cell] {
			w.Errorf("two entities in cell %v", o.Cell)
		}
		taken[o.Cell] = true
		if o.ID != c.Self() && kinds>>o.Kind&1 != 0 && n.holds(g.Lattice, here, o.Cell) {
			want = append(want, o)
		}
	}
	if got := slices.SortedFunc(slices.Values(g.Neighbours(c, n.Neighbourhood, kinds)), byID); !slices.Equal(got, want) {
		w.Errorf("%s: got %v, want %v", where, got, want)
	}
	for _, mood := range moods {
		showing := slices.DeleteFunc(slices.Clone(want), func(o sim.Occupant[A]) bool { return o.Cell == here || o.Value != A(mood) })
		if got := g.Count(c, n.Neighbourhood, kinds, A(mood)); got != len(showing) {
			w.Errorf("%s: counted %d with the value %d, want %d", where, got, mood, len(showing))
		}
		if got, ok := g.RandomNeighbour(c, n.Neighbourhood, kinds, A(mood)); ok != (len(showing) > 0) || ok != slices.Contains(showing, got) {
			w.Errorf("%s: drew %v, %t from %v", where, got, ok, showing)
		}
	}
	cell, ok := g.RandomEmpty(c)
	if ok != (len(taken) < g.Width*g.Height) || (ok && (taken[cell] || !g.Empty(c, cell))) || g.Empty(c, here) == taken[here] {
		w.Errorf("RandomEmpty gives %v, %t among %v", cell, ok, w.visible)
	}
	hasRoom := false
	for cell := range g.Around(here, n.Neighbourhood) {
		if hasRoom = !taken[cell]; hasRoom {
			break
		}
	}
	if cell, ok := g.RandomEmptyNear(c, n.Neighbourhood); ok != hasRoom || (ok && (taken[cell] || cell == here || !n.holds(g.Lattice, here, cell))) {
		w.Errorf("%s: RandomEmptyNear gives %v, %t among %v", where, cell, ok, w.visible)
	}
	if here != w.now[c.Self()].Cell || c.Position() != g.Centre(here) {
		w.Errorf("entity %d is in %v at %v, not in %v", c.Self(), here, c.Position(), w.now[c.Self()].Cell)
	}
}

func TestRandomEmptyIsUniformInANearlyFullGrid(t *testing.T) {
	const draws = 900
	drawn := map[sim.Cell]float64{}
	runSteps(t, 1, 1, func(b *sim.Builder) {
		g := sim.DefineGrid[sim.None](b, "town", sim.Lattice{Width: 70, Height: 66}, sim.OnePerCell)
		k := bodies(b, sim.AllAtOnce, 0)
		sim.Occupy(g, k, nil)
		for _, cell := range g.Shuffled(b.Stream("cells")) {
			if cell != (sim.Cell{X: 5, Y: 5}) && cell != (sim.Cell{X: 9}) && cell != (sim.Cell{X: 69, Y: 65}) {
				sim.Add(k, g.Centre(cell), body{})
			}
		}
		sim.OnPhase(k, sim.DefinePhase(b, "draw"), func(c *sim.Context, _ *body) {
			if c.Self() <= draws {
				cell, _ := g.RandomEmpty(c)
				drawn[cell]++
			}
		})
	})
	for _, n := range drawn {
		if len(drawn) != 3 || math.Abs(n-draws/3) > 4*math.Sqrt(draws/3) {
			t.Fatalf("drawn: %v", drawn)
		}
	}
}

// mustBeEven fails unless n things were drawn, each about as often as the others.
func mustBeEven[T comparable](t *testing.T, drawn map[T]float64, n int) {
	t.Helper()
	mean := 0.0
	for _, times := range drawn {
		mean += times / float64(n)
	}
	for _, times := range drawn {
		if math.Abs(times-mean) > 4.5*math.Sqrt(mean) {
			t.Fatalf("drawn unevenly: %v", drawn)
		}
	}
	if len(drawn) != n {
		t.Fatalf("drawn: %v, want %d", drawn, n)
	}
}

// The disc of entity 1 wraps around the edges, and has either 3 or 60 empty cells. Half of the
// others hold two entities.
func TestDrawsFromANeighbourhoodAreUniform(t *testing.T) {
	for _, empty := range []int{3, 60} {
		cells, neighbours, showing := map[sim.Cell]float64{}, map[sim.EntityID]float64{}, 0
		runSteps(t, 1, 1, func(b *sim.Builder) {
			g := sim.DefineGrid[int8](b, "town", sim.Lattice{Width: 70, Height: 66, Periodic: true}, sim.ManyPerCell)
			k, r := bodies(b, sim.AllAtOnce, 1), b.Stream("cells")
			sim.Occupy(g, k, func(s *body) int8 { return s.Mood })
			around := slices.Collect(g.Around(sim.Cell{}, sim.Disc(7)))
			sim.Shuffle(r, around)
			for i, cell := range around[empty:] {
				for range 1 + i%2 {
					mood := int8(r.IntN(2))
					showing += int(mood)
					sim.Add(k, g.Centre(cell), body{mood})
				}
			}
			sim.OnPhase(k, sim.DefinePhase(b, "draw"), func(c *sim.Context, _ *body) {
				for i := 0; i < 20_000 && c.Self() == 1; i++ {
					cell, _ := g.RandomEmptyNear(c, sim.Disc(7))
					cells[cell]++
					neighbour, _ := g.RandomNeighbour(c, sim.Disc(7), sim.AnyKind, 1)
					neighbours[neighbour.ID]++
				}
			})
		})
		mustBeEven(t, cells, empty)
		mustBeEven(t, neighbours, showing)
	}
}

// Entity 1 starts off the grid in the cell of entity 2. It moves while it is away, and comes back.
func TestAbsentEntityTakesNoRoomUntilItComesBack(t *testing.T) {
	activationsAndBatches(t, func(t *testing.T, how sim.Activation) {
		for to, want := range map[int]string{5: "1 in (5, 0), 2 in (3, 0)", 3: "cell (3, 0) of grid street is taken by entity 2"} {
			var grid *sim.Grid[int8]
			f, err := trySteps(t, 1, 3, func(b *sim.Builder) {
				g, k := street(b, how, sim.OnePerCell)
				grid = g
				g.SetAbsent(0)
				sim.Add(k, g.Centre(sim.Cell{X: 3}), body{0})
				sim.Add(k, g.Centre(sim.Cell{X: 3}), body{1})
				sim.OnPhase(k, sim.DefinePhase(b, "act"), func(c *sim.Context, s *body) {
					switch {
					case c.Self() == 2:
					case c.Step() == 0:
						g.MoveIfEmpty(c, sim.Cell{X: to})
					case c.Step() == 1 && !g.Empty(c, sim.Cell{X: 5}):
						t.Error("the absent entity takes room")
					default:
						s.Mood = 1
					}
				})
			})
			got := []string{fmt.Sprint(err)}
			if err == nil {
				got = nil
				grid.Each(f, func(o sim.Occupant[int8]) { got = append(got, fmt.Sprint(o.ID, " in ", o.Cell)) })
			}
			if slices.Sort(got); !strings.Contains(strings.Join(got, ", "), want) {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	})
}

func TestKindWithoutAValueCannotBeAlwaysAbsent(t *testing.T) {
	_, err := trySteps(t, 1, 1, func(b *sim.Builder) {
		g, _ := street(b, sim.AllAtOnce, sim.ManyPerCell)
		g.SetAbsent(0)
		sim.Occupy(g, sim.DefineKind[body](b, "post", ""), nil)
	})
	if want := "kind post shows no value on grid street, so SetAbsent(0)"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}
