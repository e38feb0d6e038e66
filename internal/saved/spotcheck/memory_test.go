package spotcheck

import (
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"weak"

	"github.com/simnode/simnode/sim"
)

// breeder has an entity that spawns so many of 4 kB in the fifth second, and announces agents.
func breeder(t *testing.T, spawned, agents int) *Scenario {
	model := sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, _ *struct{}) error {
		b.ExpectAgents(agents, 1)
		kind := sim.DefineKind[[4096]byte](b, "k", "")
		breed := sim.DefineEvent[sim.None](b, "breed", sim.Planned)
		sim.Handle(kind, breed, func(c *sim.Context, _ *[4096]byte, _ sim.None) {
			for i := range spawned {
				if sim.Spawn(c, kind, sim.Vec{}, [4096]byte{}); i%100 == 0 {
					time.Sleep(time.Millisecond)
				}
				if i == 10_000 {
					t.Error("the handler has not been stopped")
				}
			}
		})
		breed.Init(b, sim.Add(kind, sim.Vec{}, [4096]byte{}), short-1, sim.None{})
		return nil
	})
	setUp := func(end sim.Time) (*sim.Program, error) {
		return sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, end)
	}
	p, err := setUp(short)
	if err != nil {
		t.Fatal(err)
	}
	return &Scenario{Program: p, SetUp: setUp}
}

func TestASampleDoesNotKeepTheProgramThatItHasUsedUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sc := breeder(t, 0, 0)
		program := weak.Make(sc.Program)
		sample := accepted(t, sc, nil, Run).Sample
		synctest.Wait()
		runtime.GC()
		runtime.GC() // for what pools hold
		if program.Value() != nil {
			t.Error("the program is still in memory")
		}
		runtime.KeepAlive(sample)
	})
}

func TestAgentsCountTowardsALargeScenario(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for agents, want := range map[int]sim.Time{1000: short, maxEntities: 0} {
			sc := breeder(t, 0, agents)
			sc.Nodes = 2
			onNodes, ofClient := accepted(t, sc, nil, Run).Sample, breeder(t, 0, agents).TakeForClient(t.Context())
			if onNodes.At != want || ofClient.At != want {
				t.Errorf("with %d agents, the samples reach %v and %v, want %v", agents, onNodes.At, ofClient.At, want)
			}
		}
	})
}

//simnode:race
func TestASampleAndItsRepetitionStopWhenTheMemoryRunsOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		inLittleRoom := func() *Scenario {
			sc := breeder(t, 20_000, 0)
			sc.room = 16 << 20
			return sc
		}
		debug.FreeOSMemory()
		v, err := inLittleRoom().Check(t.Context(), nil, Run)
		if err != nil || v.Sample.At < short/2 || v.Sample.At >= short {
			t.Fatalf("got %+v and %v, want a sample that ends before the births", v.Sample, err)
		}

		time.Sleep(time.Second) // for the handler that was left behind
		was := storedBy(t, "other", accepted(t, breeder(t, 0, 0), nil, Run).Sample)
		debug.FreeOSMemory()
		v, err = inLittleRoom().Check(t.Context(), was, Run)
		if want := "is skipped: the model outgrows the memory"; err != nil || !strings.Contains(v.Note, want) {
			t.Errorf("got %q and %v, want %q", v.Note, err, want)
		}
		time.Sleep(time.Second)
	})
}
