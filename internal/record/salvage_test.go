package record

import (
	"iter"
	"runtime"
	"testing"
	"weak"

	"github.com/simnode/simnode/sim"
)

func TestSalvagerDoesNotKeepTheDataOfAModelAlive(t *testing.T) {
	var data weak.Pointer[[100]string]
	m := sim.Define(sim.Model{Name: "test"}, func(b *sim.Builder, _ *struct{}) error {
		names := new([100]string)
		data = weak.Make(names)
		sim.DefineKeyedSeries(b, sim.CounterSeries, "keyed", "", "", func(key uint64) string { return names[key] })
		sim.DefineFinalTable(b, "final", "", func(*sim.Final) iter.Seq[[]sim.Row[contact]] {
			runtime.KeepAlive(names)
			return nil
		})
		sim.Add(sim.DefineKind[sim.None](b, "meter", ""), sim.Vec{}, sim.None{})
		return nil
	})
	p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, 100)
	noError(t, err)
	s := NewSalvager(p, Options{})
	if runtime.GC(); data.Value() != nil {
		t.Error("the data is still in memory")
	}
	if !isKeyed(s.prog.Series[0]) || s.prog.Series[1].FinalRows == nil {
		t.Error("a series has changed its sort")
	}
}
