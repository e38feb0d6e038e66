package sim

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/declared"
)

// Whichever states are left out, the kept ones and the digest of all are those of a whole program.
func TestPartialProgramAgreesWithTheWhole(t *testing.T) {
	type plain struct {
		Name  string
		Value float64
	}
	type linked struct{ Friends []EntityID }
	type params struct{ Scale float64 }
	model := func(grid bool) Model {
		return Define(Model{Name: "m"}, func(b *Builder, p *params) error {
			p.Scale *= 2
			b.SetEnd(9)
			b.SetSpace(Space{Kind: Plane, Dims: 2, Bounds: Box{Max: Vec{X: 64, Y: 64}}})
			plains, links, hooked := DefineKind[plain](b, "plain", ""), DefineKind[linked](b, "linked", ""), DefineKind[ledger](b, "hooked", "")
			r := b.Stream("s")
			for i := range 300 {
				Add(plains, Vec{X: float64(i % 64)}, plain{fmt.Sprint(i), p.Scale * r.Float64()})
				friends := make([]EntityID, 1)
				friends[0] = Add(links, Vec{}, linked{friends})
				Add(hooked, Vec{}, ledger{counts: map[byte]byte{0: byte(i)}})
			}
			if grid {
				Occupy(DefineGrid[float64](b, "g", Lattice{Width: 64, Height: 64}, ManyPerCell), plains, func(s *plain) float64 { return s.Value })
			}
			return nil
		})
	}
	for _, grid := range []bool{false, true} {
		whole, err := NewProgram(model(grid), &params{1}, Space{}, 1, Never)
		if err != nil {
			t.Fatal(err)
		}
		for _, every := range []EntityID{1, 2, 7, 1000} {
			p, err := NewProgramWith(model(grid), &params{1}, Space{}, 1, Never, func(id EntityID, _ uintptr) bool { return id%every == 0 }, declared.Setup{})
			if err != nil {
				t.Fatal(err)
			}
			if p.StatesDigest() != whole.StatesDigest() || p.IsPartial() != (every > 1) {
				t.Fatalf("grid %v, every %d: partial %v, digest %x, want %x", grid, every, p.IsPartial(), p.StatesDigest(), whole.StatesDigest())
			}
			for i, kind := range p.EntityKind[:900] {
				id := EntityID(i + 1)
				if want := kind == 1 || id%every == 0; p.HasState(id) != want {
					t.Fatalf("grid %v, every %d: entity %d has a state: %v", grid, every, id, !want)
				} else if !want {
					continue
				}
				got, want := p.Kinds[kind].initial.Append(nil, p.EntityState[i]), whole.Kinds[kind].initial.Append(nil, whole.EntityState[i])
				if string(got) != string(want) {
					t.Fatalf("grid %v, every %d: entity %d has the state %x, want %x", grid, every, id, got, want)
				}
			}
		}
		other, err := NewProgramWith(model(grid), &params{3}, Space{}, 1, Never, func(EntityID, uintptr) bool { return false }, declared.Setup{})
		if err != nil || other.StatesDigest() == whole.StatesDigest() {
			t.Errorf("grid %v: other states that were left out have the same digest; %v", grid, err)
		}
	}
}

// partialAndWhole sets a model up with the states that keep names, and with all. It checks that the
// two agree, and returns the number of states that the first has left out.
func partialAndWhole(t *testing.T, keep func(EntityID) bool, setup func(b *Builder)) (p, whole *Program, missing int) {
	t.Helper()
	m := Define(Model{Name: "m"}, func(b *Builder, _ *struct{}) error { setup(b); return nil })
	must := func(p *Program, err error) *Program {
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	space := Space{Kind: Plane, Dims: 2, Bounds: Box{Max: Vec{X: 64, Y: 64}}}
	p = must(NewProgramWith(m, m.NewParams(), space, 1, 9, func(id EntityID, _ uintptr) bool { return keep(id) }, declared.Setup{Entities: 100}))
	whole = must(NewProgram(m, m.NewParams(), space, 1, 9))
	none := must(NewProgramWith(m, m.NewParams(), space, 1, 9, func(EntityID, uintptr) bool { return false }, declared.Setup{}))
	if p.StatesDigest() != none.StatesDigest() || !slices.Equal(p.Warnings, whole.Warnings) || !slices.Equal(p.EntityPos, whole.EntityPos) {
		t.Error("the digest, the warnings or the positions depend on what is kept")
	}
	for i, kind := range p.EntityKind {
		if id := EntityID(i + 1); !p.HasState(id) && !keep(id) {
			missing++
		} else if !slices.Equal(p.Kinds[kind].initial.Append(nil, p.EntityState[i]), whole.Kinds[kind].initial.Append(nil, whole.EntityState[i])) {
			t.Fatalf("entity %d has another state", id)
		}
	}
	return p, whole, missing
}

func everyHundredth(id EntityID) bool { return id%100 == 0 }

func TestPartialProgramLeavesOutSlicesUnlessTheyAreFilledIn(t *testing.T) {
	for name, c := range map[string]struct {
		// add adds entity id, and may use a slice that all calls share.
		add     func(add func([]int), id int, own, shared []int)
		missing int
	}{
		"unchanged":                {func(add func([]int), id int, own, _ []int) { own[0] = id; add(own) }, 297},
		"reused":                   {func(add func([]int), id int, _, shared []int) { shared[0] = id; add(shared) }, 297},
		"filled":                   {func(add func([]int), id int, own, _ []int) { add(own); own[0] = id }, 0},
		"ambiguous":                {func(add func([]int), id int, _, shared []int) { add(shared); shared[0] = id / 300 }, 0},
		"filled only for the last": {func(add func([]int), id int, own, _ []int) { add(own); own[0] = id / 300 }, 0},
		"filled, but reused among others": {func(add func([]int), id int, own, shared []int) {
			if id == 70 || id == 71 {
				own = shared
			}
			add(own)
			own[0] = id
		}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			_, _, missing := partialAndWhole(t, everyHundredth, func(b *Builder) {
				k, shared := DefineKind[[]int](b, "k", ""), []int{0}
				for i := range 300 {
					c.add(func(s []int) { Add(k, Vec{}, s) }, i+1, []int{0}, shared)
				}
			})
			if missing != c.missing {
				t.Errorf("%d states are left out, want %d", missing, c.missing)
			}
		})
	}
}

// A kind that is filled in is kept whole. Another kind is too only if it may share such a slice.
func TestPartialProgramSeesABufferInAnotherKind(t *testing.T) {
	for sharer, want := range map[int]int{-1: 297, 130: 0} {
		_, _, missing := partialAndWhole(t, everyHundredth, func(b *Builder) {
			hubs := DefineKind[[]int](b, "hub", "")
			leaves := DefineKind[[]int](b, "leaf", "")
			own := []int{1}
			Add(hubs, Vec{}, own)
			own[0] = 2
			for i := range 300 {
				links := []int{i}
				if i == sharer {
					links = own
				}
				Add(leaves, Vec{}, links)
			}
		})
		if missing != want {
			t.Errorf("sharer %d: %d states are left out, want %d", sharer, missing, want)
		}
	}
}

func TestPartialProgramLeavesOutTheUsersOfManyBuffers(t *testing.T) {
	_, _, missing := partialAndWhole(t, everyHundredth, func(b *Builder) {
		k := DefineKind[[]int](b, "k", "")
		for range 100 {
			buf := []int{0}
			for buf[0] = 0; buf[0] < 3; buf[0]++ {
				Add(k, Vec{}, buf)
			}
		}
	})
	if missing != 297 {
		t.Errorf("%d states are left out, want 297", missing)
	}
}

// The labels of one kind need a second look at its states, and at those that share its buffers.
func TestPartialProgramHasLabelsFromBuffersOfSeveralKinds(t *testing.T) {
	p, _, _ := partialAndWhole(t, everyHundredth, func(b *Builder) {
		lorries := DefineKind[[]int](b, "lorry", "")
		barges := DefineKind[[1][]int](b, "barge", "")
		route := []int{11}
		Add(lorries, Vec{}, route)
		route[0] = 22
		Add(barges, Vec{}, [1][]int{route})
		for range 100 {
			Add(lorries, Vec{}, []int{33})
		}
		Draw(lorries, Style[[]int]{Label: func(_ EntityID, s *[]int) string { return fmt.Sprint(*s) }})
	})
	p.SetTracks(Tracks{Kinds: []bool{true, false}})
	if err := p.CompleteLabels(); err != nil || p.HasState(1) || p.Tracks.Added[0].Label != "[11]" {
		t.Errorf("the tracks begin with %v; %v", p.Tracks.Added[0], err)
	}
}

func TestPartialProgramKeepsWhatItsStateCodecCannotCopy(t *testing.T) {
	_, _, missing := partialAndWhole(t, everyHundredth, func(b *Builder) {
		k, counts := DefineKind[ledger](b, "k", ""), map[byte]byte{0: 0}
		for range 100 {
			Add(k, Vec{}, ledger{counts: counts})
			Add(k, Vec{}, ledger{owner: new("me"), counts: counts})
			counts[0]++
		}
	})
	if missing != 100 {
		t.Errorf("%d states are left out, want 100", missing)
	}
}

func TestPartialProgramLeavesOutInitialEvents(t *testing.T) {
	setUp := func(odd int) (p, whole *Program, _ int) {
		return partialAndWhole(t, everyHundredth, func(b *Builder) {
			k, e := DefineKind[int](b, "k", ""), DefineEvent[bool](b, "e", Planned)
			for i := range 200 {
				e.Init(b, Add(k, Vec{}, i), 1, i == odd)
			}
		})
	}
	p, whole, _ := setUp(5)
	if all := whole.Initial; !slices.Equal(p.Initial, []InitialEvent{all[0], all[99], all[199]}) {
		t.Errorf("it has the events %v", p.Initial)
	}
	if other, _, _ := setUp(6); other.StatesDigest() == p.StatesDigest() || whole.StatesDigest() != p.StatesDigest() {
		t.Error("the digest does not cover the events that were left out")
	}
}

// Values on a grid and labels may depend on what setup computes after it has added the entities.
func TestPartialProgramHasAllGridValuesAndLabels(t *testing.T) {
	entities := 200
	p, whole, missing := partialAndWhole(t, everyHundredth, func(b *Builder) {
		k, lists, sum := DefineKind[[8]int64](b, "k", ""), DefineKind[[]int](b, "lists", ""), int64(0)
		Occupy(DefineGrid[int64](b, "g", Lattice{Width: 64, Height: 64}, ManyPerCell), k, func(s *[8]int64) int64 { return sum - s[0] })
		for i := range entities {
			list := make([]int, 20)
			Add(lists, Vec{}, list)
			list[0] = i / 199
			Add(k, Vec{X: float64(i % 64)}, [8]int64{int64(i)})
			sum += int64(i)
		}
		Draw(k, Style[[8]int64]{Label: func(_ EntityID, s *[8]int64) string { return fmt.Sprint(s[0], sum) }})
		Draw(lists, Style[[]int]{Label: func(_ EntityID, s *[]int) string { return fmt.Sprint(*s) }})
	})
	for _, q := range []*Program{p, whole} {
		q.SetTracks(Tracks{Kinds: []bool{true, true, false}})
		q.Release()
		if err := q.CompleteLabels(); err != nil {
			t.Fatal(err)
		}
	}
	if missing != 396 || !reflect.DeepEqual(p.Tracks, whole.Tracks) {
		t.Errorf("%d states are left out, and the tracks begin with %v", missing, p.Tracks.Added)
	}
	entities--
	if err := p.CompleteLabels(); err == nil || !strings.Contains(err.Error(), "the same entities") {
		t.Errorf("with a setup that changes: %v", err)
	}
}
