package sim

import (
	"fmt"
	"testing"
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
			p, err := NewPartialProgram(model(grid), &params{1}, Space{}, 1, Never, func(id EntityID, _ uintptr) bool { return id%every == 0 })
			if err != nil {
				t.Fatal(err)
			}
			if p.StatesDigest() != whole.StatesDigest() || p.IsPartial() != (every > 1 && !grid) {
				t.Fatalf("grid %v, every %d: partial %v, digest %x, want %x", grid, every, p.IsPartial(), p.StatesDigest(), whole.StatesDigest())
			}
			for i, kind := range p.EntityKind[:900] {
				id := EntityID(i + 1)
				if want := grid || kind != 0 || id%every == 0; p.HasState(id) != want {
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
		other, err := NewPartialProgram(model(grid), &params{3}, Space{}, 1, Never, func(EntityID, uintptr) bool { return false })
		if err != nil || other.StatesDigest() == whole.StatesDigest() {
			t.Errorf("grid %v: other states that were left out have the same digest; %v", grid, err)
		}
	}
}
