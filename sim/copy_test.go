package sim

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/declared"
)

// built runs a setup and returns the program with the initial states of its only kind.
func built[S any](t *testing.T, setup func(b *Builder, k Kind[S])) (*Program, []*S) {
	t.Helper()
	m := Define(Model{Name: "m"}, func(b *Builder, _ *struct{}) error {
		setup(b, DefineKind[S](b, "cell", ""))
		return nil
	})
	p, err := NewProgram(m, m.NewParams(), Space{}, 1, Never)
	if err != nil && !strings.Contains(err.Error(), "end") {
		t.Fatal(err)
	}
	var states []*S
	for _, i := range p.EntityState {
		states = append(states, (*S)(p.Kinds[0].InitialStore().At(i)))
	}
	return p, states
}

// ledger has hooks, and leaves its owner out of its encoding.
type ledger struct {
	owner  *string
	counts map[byte]byte
}

func (l *ledger) AppendState(dst []byte) []byte { return append(dst, l.counts[0]) }

func (l *ledger) LoadState(data []byte) error {
	l.counts = map[byte]byte{0: data[0]}
	return nil
}

type deep struct {
	Flat   []int
	Nested [][]int
	Inner  struct{ Rows [2][]struct{ Cells []uint8 } }
	Ledger ledger
	Spare  []int
}

func TestAddCopiesSlicesAtAnyDepth(t *testing.T) {
	fresh := func() (d deep) {
		d.Flat, d.Nested, d.Ledger.counts, d.Spare = []int{1}, [][]int{{2}, nil, {}}, map[byte]byte{0: 4}, make([]int, 0, 4)
		d.Inner.Rows[1] = []struct{ Cells []uint8 }{{[]uint8{3}}}
		return d
	}
	template := fresh()
	p, states := built(t, func(_ *Builder, k Kind[deep]) {
		Add(k, Vec{}, template)
		Add(k, Vec{}, template)
	})
	s := states[0]
	s.Flat[0], s.Nested[0][0], s.Inner.Rows[1][0].Cells[0], s.Ledger.counts[0], s.Spare[:1][0] = 9, 9, 9, 9, 9
	for _, other := range []deep{*states[1], template} {
		if !reflect.DeepEqual(other, fresh()) || other.Spare[:1][0] != 0 || len(p.Warnings) > 0 {
			t.Errorf("writing to one entity leaves another as %+v; warnings %q", other, p.Warnings)
		}
	}
}

func TestAddKeepsWhatAHookDoesNotEncode(t *testing.T) {
	owner := new("bank")
	_, states := built(t, func(_ *Builder, k Kind[ledger]) { Add(k, Vec{}, ledger{owner, map[byte]byte{0: 1}}) })
	if states[0].owner != owner {
		t.Errorf("the state is %+v", states[0])
	}
}

func TestSlicesThatSetupWritesAfterAdd(t *testing.T) {
	type node struct{ Links struct{ To []int } }
	add := func(k Kind[node], to []int) { Add(k, Vec{}, node{struct{ To []int }{to}}) }
	for name, c := range map[string]struct {
		setup         func(k Kind[node])
		want, warning string
	}{
		"a buffer is reused": {func(k Kind[node]) {
			buf := []int{0}
			for buf[0] = 0; buf[0] < 3; buf[0]++ {
				add(k, buf)
			}
		}, "[0][1][2]", ""},
		"each has its own, filled in later": {func(k Kind[node]) {
			a, b := []int{0}, []int{7}
			add(k, a)
			add(k, b)
			a[0], b[0] = 2, 1
		}, "[2][1]", ""},
		"own slices are filled in beside a buffer": {func(k Kind[node]) {
			own, buf := []int{0}, []int{1}
			add(k, own)
			add(k, buf)
			buf[0] = 2
			add(k, buf)
			own[0] = 100
		}, "[100][1][2]", ""},
		"a new slice follows a cleared buffer": {func(k Kind[node]) {
			own, buf := []int{0, 0}, []int{1}
			add(k, buf)
			buf[0] = 2
			add(k, buf)
			clear(buf)
			add(k, own)
			own[0] = 100
		}, "[1][2][100 0]", ""},
		"only a zero byte of a buffer changes": {func(k Kind[node]) {
			buf := []int{256}
			add(k, buf)
			buf[0]++
			add(k, buf)
		}, "[256][257]", ""},
		"a buffer returns to its first content": {func(k Kind[node]) {
			buf := []int{0}
			for _, buf[0] = range []int{1, 0, 1} {
				add(k, buf)
			}
		}, "[1][0][1]", ""},
		"append moves a buffer, which is then sorted": {func(k Kind[node]) {
			var buf []int
			for _, values := range [][]int{{0}, {3, 2}, {6, 5, 4}} {
				buf = buf[:0]
				//lint:ignore S1011 the old array must be written to before append moves it
				for _, v := range values {
					buf = append(buf, v)
				}
				slices.Sort(buf)
				add(k, buf)
			}
			clear(buf)
		}, "[0][2 3][4 5 6]", ""},
		"windows of one array are filled in": {func(k Kind[node]) {
			all := []int{-1, -1, -1}
			add(k, all[:1])
			add(k, all[1:])
			copy(all, []int{1, 2, 3})
		}, "[1][2 3]", ""},
		"overlapping windows are overwritten in between": {func(k Kind[node]) {
			all := []int{1, 2, 3}
			add(k, all[:2])
			all[1] = 4
			add(k, all[1:])
		}, "[1 2][4 3]", ""},
		"all have one, overwritten after the last Add": {func(k Kind[node]) {
			all := []int{-1}
			add(k, all)
			add(k, all)
			all[0] = 5
		}, "[5][5]", "kind cell, field Links.To: setup wrote to a slice"},
		"all have one, filled in as they are added": {func(k Kind[node]) {
			all := make([]int, 2)
			for i := range all {
				add(k, all)
				all[i] = i + 1
			}
		}, "[1 2][1 2]", "kind cell, field Links.To: setup wrote to a slice"},
	} {
		p, states := built(t, func(_ *Builder, k Kind[node]) { c.setup(k) })
		got := ""
		for _, s := range states {
			got += fmt.Sprint(s.Links.To)
			s.Links.To[0] = -1 // must not show in the next
		}
		if said := strings.Join(p.Warnings, "\n"); got != c.want || !strings.HasPrefix(said, c.warning) || (said == "") != (c.warning == "") {
			t.Errorf("%s: states %s with warnings %q, want %s with %q", name, got, said, c.want, c.warning)
		}
	}
}

func TestABufferServesSeveralKindsAndFields(t *testing.T) {
	type route struct{ Out, Back []float64 }
	p, lorries := built(t, func(b *Builder, k Kind[route]) {
		buf := []float64{2}
		Add(k, Vec{}, route{Out: buf})
		buf[0] = 3
		Add(DefineKind[[][]float64](b, "barge", ""), Vec{}, [][]float64{buf})
		buf[0] = 4
		Add(k, Vec{}, route{Back: buf})
		buf[0] = 5
	})
	if got := fmt.Sprint(*lorries[0], p.Kinds[1].initial.Text(0), *lorries[2], p.Warnings); got != "{[2] []}[[3]]{[] [4]} []" {
		t.Error(got)
	}
}

func TestSlicesOfStateCodecsFollowTheRuleForSlices(t *testing.T) {
	_, states := built(t, func(_ *Builder, k Kind[[]ledger]) {
		own, buf := []ledger{{counts: map[byte]byte{0: 0}}}, []ledger{{counts: map[byte]byte{0: 1}}}
		Add(k, Vec{}, own)
		Add(k, Vec{}, buf)
		buf[0].counts[0] = 2
		Add(k, Vec{}, buf)
		own[0].counts[0] = 100
	})
	for i, want := range []byte{100, 1, 2} {
		if got := (*states[i])[0].counts[0]; got != want {
			t.Errorf("entity %d has %d, want %d", i+1, got, want)
		}
	}
}

// BenchmarkSetupWithSlices adds a million entities with a slice each.
func BenchmarkSetupWithSlices(b *testing.B) {
	type state struct {
		Level, Age float64
		Links      []int64
	}
	for _, way := range []string{"unchanged", "reused", "filled"} {
		m := Define(Model{Name: "m"}, func(b *Builder, _ *struct{}) error {
			k, links := DefineKind[state](b, "k", ""), make([]int64, 4)
			for range 1_000_000 {
				if way != "reused" {
					links = make([]int64, 4)
				}
				if id := Add(k, Vec{}, state{Links: links}); way != "unchanged" {
					links[0] = int64(id)
				}
			}
			return nil
		})
		for name, keep := range map[string]Keep{"whole": nil, "partial": everyTenth} {
			b.Run(way+"/"+name, func(b *testing.B) {
				for b.ReportAllocs(); b.Loop(); {
					if _, err := NewProgramWith(m, m.NewParams(), Space{}, 1, 1, keep, declared.Setup{}); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}

func everyTenth(id EntityID, _ uintptr) bool { return id%10 == 0 }

func TestSetupIsWarnedOfCallsThatItRepeats(t *testing.T) {
	plane := Space{Kind: Plane, Dims: 2}
	for want, setup := range map[string]func(b *Builder){
		"SetEnd(2s) after SetEnd(1s)": func(b *Builder) { b.SetEnd(Time(Second)); b.SetEnd(Time(2 * Second)) },
		`Stream("a") more than once`:  func(b *Builder) { b.Stream("a"); b.Stream("b"); b.Stream("a"); b.Stream("a"); b.Stream("b") },
		"without a Kind":              func(b *Builder) { b.SetSpace(Space{Dims: 2}) },
		"SetSpace twice":              func(b *Builder) { b.SetSpace(plane); b.SetSpace(Space{Kind: Earth}) },
		"":                            func(b *Builder) { b.SetEnd(5); b.SetEnd(5); b.SetSpace(plane); b.SetSpace(plane); b.Stream("a") },
	} {
		p, _ := built(t, func(b *Builder, k Kind[int]) {
			setup(b)
			Add(k, Vec{}, 0)
		})
		if len(p.Warnings) != min(len(want), 1) || !strings.Contains(strings.Join(p.Warnings, ""), want) {
			t.Errorf("warnings %q, want %q", p.Warnings, want)
		}
	}
}

func TestRebuildIgnoresWhatSetupDidToItsParameters(t *testing.T) {
	type params struct {
		Scale float64
		Rows  []float64
	}
	m := Define(Model{Name: "m"}, func(b *Builder, p *params) error {
		b.SetLimits(Limits{Speed: 1})
		b.SetEnd(9)
		p.Scale *= 2
		p.Rows[0] *= p.Scale
		Add(DefineKind[float64](b, "cell", ""), Vec{}, p.Rows[0]+b.Stream("s").Float64())
		return nil
	})
	p, err := NewProgram(m, &params{3, []float64{5}}, Space{}, 1, Never)
	if err != nil {
		t.Fatal(err)
	}
	want := p.Kinds[0].InitialStore().Text(0)
	p.Seed = 77 // as a fork does
	for range 2 {
		if p, err = p.Rebuild(); err != nil || p.Kinds[0].InitialStore().Text(0) != want || p.Seed != 77 || p.End != 9 {
			t.Fatalf("%+v, %v; want the state %s", p, err, want)
		}
	}
}
