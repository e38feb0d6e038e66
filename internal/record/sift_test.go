package record

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

// The series are a gauge by label, a plain one and one by key, whose keys appear one by one.
func TestWorkersMeasureGaugesAsOneDoes(t *testing.T) {
	const n = 90 * siftBatch
	random := rand.New(rand.NewPCG(1, 2))
	var obs []sim.Observation
	for i := range n {
		series, op, v := uint16(random.IntN(3)), []sim.Op{sim.OpAdd, sim.OpSet}[random.IntN(2)], random.NormFloat64()
		o := sim.Observation{Series: series, Op: op, Value: v}
		switch series {
		case 0:
			o = byLabel(0, series, byte(random.IntN(2)), op, v)
		case 2:
			o = byLabel(0, series, 0, op, v)
			o.Row = binary.LittleEndian.AppendUint64(o.Row, 77*random.Uint64N(uint64(1+12*i/n)))
		}
		o.Time = sim.Time(i/3) * sim.Time(sim.Millisecond)
		obs = append(obs, o)
	}
	statsWith := func(workers int) string {
		p := &sim.Program{End: sim.Time(sim.Minute), WarmUp: sim.Time(sim.Second), Series: []*sim.SeriesInfo{
			{Name: "labelled", Kind: sim.GaugeSeries, Labels: []string{"a", "b"}},
			{Name: "plain", Kind: sim.GaugeSeries},
			{Name: "keyed", Kind: sim.GaugeSeries, KeyName: func(key uint64) string { return fmt.Sprint(key) }},
		}}
		r, err := New(p, Options{})
		if err != nil {
			t.Fatal(err)
		}
		r.SetWorkers(t.Context(), workers)
		for part := range slices.Chunk(obs, 3*siftBatch) {
			err = errors.Join(err, r.Observe(part))
		}
		if err := errors.Join(err, r.Finish(p.End)); err != nil {
			t.Fatal(err)
		}
		return fmt.Sprint(r.Stats(0), r.Stats(1), r.Stats(2))
	}
	if got, want := statsWith(3), statsWith(1); got != want {
		t.Errorf("three workers give\n%s\nand one gives\n%s", got, want)
	}
}
