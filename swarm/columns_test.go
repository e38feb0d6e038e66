package swarm_test

import (
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// beast has a field of each sort, and two whose names are taken.
type beast struct {
	Awake bool
	Debt  int16
	Big   uint64
	Mass  float32                `unit:"kg"`
	Home  struct{ X, Y float64 } `unit:"m"`
	Genes [2]int8
	Rest  sim.Duration
	_     int32
	X     int
	Age   uint8
}

func beasts() swarm.Spec[beast] {
	live := func(t *swarm.Turn[beast], a *swarm.Agent[beast]) {
		id, s := a.ID(), &a.State
		*s = beast{Awake: id%2 == 0, Debt: -int16(id % 999), Big: 1<<63 + id, Mass: float32(id) / 8,
			Genes: [2]int8{-1, int8(id % 100)}, Rest: sim.Second / 2, X: -int(id), Age: s.Age + 1}
		s.Home.Y = a.Position.Y
		a.Position.X += t.Rand().Uniform(0, 400)
		if id%50 == 0 {
			t.Spawn(1, a.Position, beast{})
		} else if id%51 == 0 {
			t.Remove()
		}
	}
	return swarm.Spec[beast]{Name: "herd", Sight: 1, Blocks: 9,
		Kinds: []swarm.Kind[beast]{{Name: "sheep", Count: 600, Step: live}, {Name: "wolf", Count: 40, Step: live}},
		Attributes: map[string]func(swarm.Agent[beast]) float64{
			"age": func(a swarm.Agent[beast]) float64 { return 10 * float64(a.State.Age) },
			"y":   func(a swarm.Agent[beast]) float64 { return -a.Position.Y },
		}}
}

func columnsOf[S any](t *testing.T, space sim.Space, spec swarm.Spec[S]) string {
	t.Helper()
	spec.Name, spec.Sight = "herd", 1
	if spec.Kinds == nil {
		spec.Kinds = []swarm.Kind[S]{{Name: "one"}}
	}
	_, p, err := program(space, 1, spec)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, c := range p.Declared().Agents[0].Columns() {
		names = append(names, strings.TrimSpace(fmt.Sprint(c.Name, " ", c.Type, " ", c.Unit)))
	}
	return strings.Join(names, ", ")
}

func TestColumnsHaveTheNamesTypesAndUnitsOfTheState(t *testing.T) {
	const first = "id uint64, kind uint8, x float64 m, y float64 m"
	cube := torus()
	cube.Dims, cube.Periodic[2] = 3, true
	cube.Bounds.Max.Z = 1000
	for want, got := range map[string]string{
		first:                     columnsOf(t, torus(), swarm.Spec[struct{}]{}),
		first + ", value float32": columnsOf(t, torus(), swarm.Spec[float32]{}),
		first + ", z float64 m, value[0].real float32, value[0].imag float32": columnsOf(t, cube, swarm.Spec[[1]complex64]{}),
		first + ", Awake bool, Debt int16, Big uint64, Mass float32 kg, Home.X float64 m, Home.Y float64 m, " +
			"Genes[0] int8, Genes[1] int8, Rest float64 s, state.X int64, state.Age uint8, " +
			"age float64, attribute.y float64": columnsOf(t, torus(), beasts()),
	} {
		if got != want {
			t.Errorf("got the columns\n%s, want\n%s", got, want)
		}
	}
}

// runHerd runs the beasts, and returns a lens on their end and the agents by ID.
func runHerd(t *testing.T, regions int) (*node.Lens, *sim.Program, map[uint64]swarm.Agent[beast]) {
	t.Helper()
	s, p, err := program(torus(), 3, beasts())
	if err != nil {
		t.Fatal(err)
	}
	lens := new(node.Lens)
	out, err := node.Run(t.Context(), p, node.Options{Regions: regions, Lens: lens})
	if err != nil {
		t.Fatal(err)
	}
	all := map[uint64]swarm.Agent[beast]{}
	for a := range s.All(out.Final(nil)) {
		all[a.ID()] = a
	}
	return lens, p, all
}

func lookAt(t *testing.T, lens *node.Lens, q node.Question) *node.Answer {
	t.Helper()
	a, err := lens.Look(q)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func TestReadsGiveEachAgentInEveryLayout(t *testing.T) {
	names := []string{"kind", "x", "y", "awake", "Debt", "Mass", "Home.Y", "Genes[1]", "Rest", "state.X", "state.Age", "age", "attribute.y"}
	for _, regions := range []int{1, 4} {
		lens, p, all := runHerd(t, regions)
		sheep := p.Declared().Agents.FirstKind(0)
		for kinds, wanted := range map[sim.KindSet][]int{1: {0, 1}, 1 << sheep: {0}, 2 << sheep: {1}} {
			ids := slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(id uint64) bool { return !slices.Contains(wanted, all[id].Kind()) })
			read := lookAt(t, lens, node.Question{Read: &node.ReadQuestion{Kinds: kinds, Attributes: names}}).Read
			if len(read.IDs) != len(ids) {
				t.Fatalf("the kinds %b have %d rows, want %d", kinds, len(read.IDs), len(ids))
			}
			for i, id := range ids {
				a, s := all[id], all[id].State
				want := []float64{float64(a.Kind()), a.Position.X, a.Position.Y, map[bool]float64{true: 1}[s.Awake],
					float64(s.Debt), float64(s.Mass), s.Home.Y, float64(s.Genes[1]), s.Rest.Seconds(), float64(s.X),
					float64(s.Age), 10 * float64(s.Age), -a.Position.Y}
				var got []float64
				for _, values := range read.Values {
					got = append(got, values[i])
				}
				if uint64(read.IDs[i]) != id || int(read.Kinds[i]) != sheep+a.Kind() || !slices.Equal(got, want) {
					t.Fatalf("row %d is agent %d of kind %d with %v, want %d with %v", i, read.IDs[i], read.Kinds[i], got, id, want)
				}
			}
		}
	}
}

func TestLooksFindCountAndFilterAgentsInEveryLayout(t *testing.T) {
	for _, regions := range []int{1, 4} {
		lens, p, all := runHerd(t, regions)
		set := p.Declared().Agents
		address := func(id uint64) sim.EntityID { return sim.EntityID(set.Address(0, id)) }
		var wolves []sim.EntityID
		for _, id := range slices.Sorted(maps.Keys(all)) {
			if all[id].Kind() == 1 {
				wolves = append(wolves, address(id))
			}
		}

		f := lookAt(t, lens, node.Question{Frame: &node.FrameQuestion{Kinds: 1, Limit: 1000, Size: []string{"Mass"},
			Where: []node.Condition{{Attribute: "herd.kind", Number: 1, Equal: true}}, Selected: []sim.EntityID{address(7), wolves[0]}}}).Frame
		if want := []int{9, len(all) - len(wolves), len(wolves)}; !slices.Equal(f.Kinds, want) || f.Tested != len(all) ||
			f.Passed != len(wolves) || len(f.Dots) != len(wolves) || !slices.Equal(f.Failed, []sim.EntityID{address(7)}) {
			t.Errorf("got %v with %d dots, %d of %d passed, %v failed; want %v", f.Kinds, len(f.Dots), f.Passed, f.Tested, f.Failed, want)
		}
		for _, d := range f.Dots {
			_, id, _ := set.Split(uint64(d.ID))
			if a := all[id]; d != (node.Dot{ID: d.ID, X: a.Position.X, Y: a.Position.Y, Colour: 1, Size: a.State.Mass}) {
				t.Fatalf("got the dot %+v for %+v", d, a)
			}
		}
		dense := 0
		for _, n := range lookAt(t, lens, node.Question{Frame: &node.FrameQuestion{Kinds: 1, Limit: 100}}).Frame.Density {
			dense += int(n)
		}
		if dense != len(all) {
			t.Errorf("the density holds %d agents, want %d", dense, len(all))
		}

		found := lookAt(t, lens, node.Question{Search: "Wolf"})
		sameID := func(b node.Brief, id sim.EntityID) bool { return b.ID == id }
		if found.Found != len(wolves) || !slices.EqualFunc(found.Briefs, wolves[:50], sameID) {
			t.Errorf("found %d wolves, %v; want %d, %v", found.Found, found.Briefs, len(wolves), wolves[:50])
		}
		seven := []node.Brief{{ID: address(7), Label: "sheep 7", Position: all[7].Position}}
		for _, q := range []node.Question{{Search: "sheep 7"}, {Search: "herd 7"}, {Name: []sim.EntityID{address(51), address(7)}}} {
			if got := lookAt(t, lens, q).Briefs; !slices.Equal(got, seven) {
				t.Errorf("%+v gives %v, want %v", q, got, seven)
			}
		}
		var fields []string
		for _, f := range lookAt(t, lens, node.Question{Entity: address(7)}).Entity.State[:6] {
			fields = append(fields, f.Name+"="+f.Value+f.Unit)
		}
		if got, want := strings.Join(fields, " "), "id=7 kind=sheep Awake=false Debt=-7 Big=9223372036854775815 Mass=0.875kg"; got != want {
			t.Errorf("agent 7 has %s, want %s", got, want)
		}
	}
}

func TestABatchKeepsValuesExactAndAllocatesNothingPerAgent(t *testing.T) {
	type row struct {
		Position sim.Vec
		State    beast
	}
	rows := make([]row, 1000)
	for i := range rows {
		rows[i].State = beast{Big: math.MaxUint64 - uint64(i), Debt: int16(-i), X: 1<<57 + i}
	}
	model := sim.Define(sim.Model{Name: "test"}, func(b *sim.Builder, _ *struct{}) error {
		kind := sim.DefineKind[[]row](b, "rows", "")
		sim.Add(kind, sim.Vec{}, nil)
		sim.HoldAgents(kind, sim.Agents[[]row, row]{
			Kinds: []string{"even", "odd"}, Initial: []int{0, 0},
			Rows:     func(s *[]row) []row { return *s },
			Identify: func(r *row) (uint64, int) { return uint64(r.State.X), r.State.X % 2 },
		})
		return nil
	})
	p, err := sim.NewProgram(model, &struct{}{}, torus(), 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	table, odd := p.Declared().Agents[0], agents.Selection{Kinds: 2, Sample: agents.Share(0.5)}
	columns := []int{agents.ID, table.Find("big"), table.Find("debt")}
	var b agents.Batch
	type values struct {
		ids, bigs []uint64
		debts     []int16
	}
	var got values
	allocations := testing.AllocsPerRun(2, func() {
		b.Select(table, unsafe.Pointer(&rows), odd)
		got.ids = agents.Append(got.ids[:0], &b, columns[0])
		got.bigs = agents.Append(got.bigs[:0], &b, columns[1])
		got.debts = agents.Append(got.debts[:0], &b, columns[2])
	})
	var want values
	for _, r := range rows {
		if id := uint64(r.State.X); id%2 == 1 && odd.Sample.Has(id) {
			want.ids = append(want.ids, id)
			want.bigs = append(want.bigs, r.State.Big)
			want.debts = append(want.debts, r.State.Debt)
		}
	}
	if !reflect.DeepEqual(got, want) || b.Len() < 200 || b.Len() > 300 || allocations > float64(len(columns)) {
		t.Errorf("%d agents with %g allocations have the columns %v, want about 250 with %v", b.Len(), allocations, got, want)
	}
}

func TestAnEntityCanBeDrawnAsDots(t *testing.T) {
	model := sim.Define(sim.Model{Name: "test"}, func(b *sim.Builder, _ *struct{}) error {
		kind := sim.DefineKind[[2]float64](b, "pair", "")
		sim.Add(kind, sim.Vec{}, [2]float64{3, 4})
		sim.DrawDots(kind, func(xs *[2]float64, colour, _ string, draw func(sim.Dot)) {
			for _, x := range xs {
				draw(sim.Dot{At: sim.Vec{X: x}, Colour: float64(len(colour))})
			}
		})
		return nil
	})
	p, err := sim.NewProgram(model, &struct{}{}, torus(), 1, 1)
	lens := new(node.Lens)
	if err == nil {
		_, err = node.Run(t.Context(), p, node.Options{Lens: lens})
	}
	if err != nil {
		t.Fatal(err)
	}
	got := lookAt(t, lens, node.Question{Frame: &node.FrameQuestion{Kinds: 1, Colour: []string{"hue"}, Limit: 9}}).Frame.Dots
	if want := (node.Dots{{ID: 1, X: 3, Colour: 3}, {ID: 1, X: 4, Colour: 3}}); !slices.Equal(got, want) {
		t.Errorf("got the dots %v, want %v", got, want)
	}
}
