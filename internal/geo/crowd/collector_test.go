package crowd_test

import (
	"bytes"
	"math"
	"slices"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/geo/crowd"
	"github.com/simnode/simnode/sim"
)

type bird struct {
	id       uint64
	Position sim.Vec
	State    struct{}
}

// isHawk holds for 10 of the first 30,000 birds.
func isHawk(id uint64) bool { return id%3000 == 0 }

// flock returns a program whose birds are coloured by an attribute that panics for some.
func flock(t *testing.T) *sim.Program {
	model := sim.Define(sim.Model{Name: "flock"}, func(b *sim.Builder, _ *sim.None) error {
		k := sim.DefineKind[[]bird](b, "birds", "")
		sim.Add(k, sim.Vec{}, nil)
		sim.HoldAgents(k, sim.Agents[[]bird, bird]{
			Kinds: []string{"dove", "hawk"}, Initial: []int{0, 0},
			Rows: func(s *[]bird) []bird { return *s },
			Identify: func(a *bird) (uint64, int) {
				if isHawk(a.id) {
					return a.id, 1
				}
				return a.id, 0
			},
			Attributes: map[string]func(bird) float64{"share": func(a bird) float64 { return float64(1000 / (a.id % 1000)) }},
		})
		sim.Draw(k, sim.Style[[]bird]{Colour: "share"})
		return nil
	})
	space := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1, Y: 1}}}
	p, err := sim.NewProgram(model, new(sim.None), space, 1, sim.Time(sim.Second))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestASnapshotDoesNotDependOnHowAgentsAreDivided(t *testing.T) {
	p := flock(t)
	d := p.Declared()
	birds := make([]bird, 30_000)
	for i := range birds {
		birds[i] = bird{id: uint64(i + 1), Position: sim.Vec{X: float64(i), Y: 2}}
	}
	collect := func(perRegion int) *crowd.Snapshot {
		merged := crowd.ForPicture(p, &d, 0)
		for region := range slices.Chunk(birds, perRegion) {
			c := crowd.ForPicture(p, &d, 0)
			for block := range slices.Chunk(region, 170) {
				c.Read(unsafe.Pointer(&block))
			}
			for part := range c.Parts {
				if err := merged.Merge(part); err != nil {
					t.Fatal(err)
				}
			}
		}
		return merged.Snapshot()
	}
	whole := collect(len(birds))
	encoded := whole.Append(nil)
	for _, perRegion := range []int{29_990, 4000} {
		if !bytes.Equal(collect(perRegion).Append(nil), encoded) {
			t.Errorf("another snapshot with %d agents in a region", perRegion)
		}
	}

	s, err := crowd.Decode(encoded)
	if err != nil || !slices.Equal(s.Counts, []int{29_990, 10}) {
		t.Fatalf("%v, %v", s, err)
	}
	var want, got []uint64
	sampled := 0
	for _, b := range birds {
		if agents.Rank(b.id) <= uint64(s.Sample) {
			sampled++
		}
		if s.Sample.Has(b.id) || isHawk(b.id) {
			want = append(want, b.id)
		}
	}
	for _, a := range s.Agents {
		got = append(got, a.ID)
		panics := a.ID%1000 == 0
		if a.At != birds[a.ID-1].Position || math.IsNaN(float64(a.Values[0])) != panics ||
			(!panics && a.Values[0] != float32(1000/(a.ID%1000))) {
			t.Fatalf("agent %+v", a)
		}
	}
	if sampled != crowd.Drawn || !slices.Equal(got, want) {
		t.Errorf("%d agents with a sample of %d, want %d with one of %d", len(got), sampled, len(want), crowd.Drawn)
	}
	if _, err := crowd.Decode(encoded[:len(encoded)-1]); err == nil {
		t.Error("a truncated snapshot was read")
	}
}
