package node

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

type listSink []sim.Observation

func (l *listSink) Observe(obs []sim.Observation) error {
	*l = append(*l, obs...)
	return nil
}

func TestCollectorEqualsOneSortedList(t *testing.T) {
	for seed := range tier.Size[uint64](12, 24) {
		r := rand.New(rand.NewPCG(seed, 0))
		regions := 1 + r.IntN(200>>(seed%8))
		perInstant := 1 + r.IntN(5000>>(seed%12))
		var c collector
		c.team.Workers = r.IntN(6)
		var got, want listSink
		for i := range 6 * mergeBatch {
			o := sim.Observation{Time: sim.Time(i / perInstant), Key: r.Uint64N(4), Seq: r.Uint64()}
			c.add(r.IntN(1+r.IntN(regions)), []sim.Observation{o})
			want = append(want, o)
			if r.IntN(3*mergeBatch) == 0 {
				_, _ = c.take(o.Time, &got)
			}
		}
		_, _ = c.take(sim.Never, &got)
		slices.SortFunc(want, compareObs)
		if !reflect.DeepEqual(got, want) {
			t.Errorf("seed %d: got %d observations, want %d in event order", seed, len(got), len(want))
		}
	}
}
