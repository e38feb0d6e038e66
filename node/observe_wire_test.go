package node

import (
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestObservationsSurviveAFrame(t *testing.T) {
	p := new(sim.Program)
	p.Kinds, p.Series = slices.Grow(p.Kinds, 2)[:2], slices.Grow(p.Series, 2)[:2]
	random := rand.New(rand.NewPCG(1, 2))
	word := func() uint64 { return random.Uint64() >> random.IntN(65) }
	rarely := func() uint16 { return uint16(random.IntN(6) / 5) }
	want := make([]sim.Observation, 60)
	for i := range want {
		want[i] = sim.Observation{
			Time: sim.Time(word() >> 1), Key: word(), Seq: word(), Entity: sim.EntityID(word()),
			Value: []float64{0, 7, math.Inf(-1), random.NormFloat64()}[i%4],
			Index: uint32(rarely()), Series: rarely(), Kind: rarely(),
		}
		if rarely() == 1 {
			want[i].Op, want[i].Row = sim.OpRow, le.AppendUint64(nil, word())
		}
	}
	frame, m := appendObservations(nil, []pendingObs{{0, want}}), NewMerger(p, 1, nil)
	for n := 1; n < len(frame); n++ {
		if m.Take(0, 1, frame[:n]) == nil {
			t.Fatalf("the first %d of %d bytes are accepted", n, len(frame))
		}
	}
	if err := m.Take(0, 1, frame); err != nil {
		t.Fatal(err)
	}
	if got := m.collect.waiting[0]; m.Waiting() != len(want) || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
