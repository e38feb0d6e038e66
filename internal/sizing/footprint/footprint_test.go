package footprint

import (
	"math"
	"runtime"
	"testing"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

func TestAnOutlineTellsTheSizeOfTheWhole(t *testing.T) {
	type state struct{ Words [125]uint64 }
	m := sim.Define(sim.Model{Name: "test"}, func(b *sim.Builder, _ *struct{}) error {
		k := sim.DefineKind[state](b, "block", "")
		for range 10 {
			sim.Add(k, sim.Vec{}, state{})
		}
		return nil
	})
	for kept, rest := range map[bool]uint64{false: 11_360, true: 1_360} {
		p, err := sim.NewProgramWith(m, m.NewParams(), sim.Space{}, 1, 1, func(sim.EntityID, uintptr) bool { return kept }, declared.Setup{})
		if err != nil {
			t.Fatal(err)
		}
		if Of(p) != 11_360 || Rest(p) != rest {
			t.Errorf("states kept %t: %d bytes, of which %d are to come", kept, Of(p), Rest(p))
		}
	}
}

func TestOnlyWhatCannotFitIsRefused(t *testing.T) {
	if err := Check(negligible + 1); err != nil {
		t.Error(err)
	}
	if Check(1<<60) == nil && runtime.GOOS == "linux" {
		t.Error("an exabyte fits")
	}
}

func TestTheLimitOfDataCounts(t *testing.T) {
	const status = "VmSize: 90 kB\nVmData:\t 3 kB\n"
	for limit, want := range map[string]uint64{"unlimited": math.MaxUint64, "4096": 1031, "100": 7} {
		if got := belowDataLimit("Max data size  "+limit+"  unlimited  bytes\n", status, 7); got != want {
			t.Errorf("below %s: got %d, want %d", limit, got, want)
		}
	}
}

func TestExpectedAgentsCount(t *testing.T) {
	m := sim.Define(sim.Model{Name: "test"}, func(b *sim.Builder, _ *struct{}) error {
		sim.Add(sim.DefineKind[uint64](b, "block", ""), sim.Vec{}, 0)
		b.ExpectAgents(1000, 50)
		b.ExpectAgents(10, 100)
		return nil
	})
	p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	if Population(p) != 1011 || Of(p) != 51_144 || Rest(p) != 51_136 {
		t.Errorf("%d take %d bytes, of which %d are to come", Population(p), Of(p), Rest(p))
	}
}
