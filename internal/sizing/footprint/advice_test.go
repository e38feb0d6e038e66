//go:build linux

package footprint

import (
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/sim"
)

type (
	large [1024]byte
	named struct {
		Words [128]uint64
		Inner [2]struct{ Name string }
	}
)

// programOf returns a program with n entities and the expected agents. keep may be nil.
func programOf[S any](t *testing.T, n, agents int, keep sim.Keep, observer paging.Observer) *sim.Program {
	t.Helper()
	m := sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, _ *struct{}) error {
		k := sim.DefineKind[S](b, "thing", "")
		for range n {
			sim.Add(k, sim.Vec{}, *new(S))
		}
		sim.Add(sim.DefineKind[sim.None](b, "clock", ""), sim.Vec{}, sim.None{})
		b.ExpectAgents(agents, 100)
		return nil
	})
	p, err := sim.NewProgramWith(m, m.NewParams(), sim.Space{}, 1, 1, keep, declared.Setup{Observer: observer})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func keepNone(sim.EntityID, uintptr) bool { return false }

func TestAShortageNamesPagingOnlyWhereItHelps(t *testing.T) {
	plain := programOf[large](t, 30_000, 0, keepNone, nil)
	for name, c := range map[string]struct {
		program *sim.Program
		room    Room
		want    string
	}{
		"fits":             {plain, Room{Free: 50e6}, ""},
		"fits in shares":   {plain, Room{Free: 25e6, Shares: 2}, ""},
		"fits when paged":  {plain, Room{Free: 10e6, Pages: true}, ""},
		"large states":     {plain, Room{Free: 10e6}, "--paging would keep 30.7 MB"},
		"a share of those": {plain, Room{Free: 10e6, Shares: 2}, "--paging would keep 15.4 MB"},
		"not even paged":   {plain, Room{Free: 1e6}, "make the model smaller"},
		"strings":          {programOf[named](t, 30_000, 0, keepNone, nil), Room{Free: 10e6}, "make the model smaller"},
		"small states":     {programOf[int64](t, 100_000, 0, keepNone, nil), Room{Free: 10e6}, "make the model smaller"},
		"a swarm":          {programOf[large](t, 1, 1e7, nil, nil), Room{Free: 10e6}, "swarms cannot be paged"},
	} {
		got := c.room.Shortage(c.program)
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestTheAlarmRingsOnceDuringSetup(t *testing.T) {
	for _, canBePaged := range []bool{true, false} {
		var said []string
		alarm := NewAlarm(func(text string) { said = append(said, text) })
		alarm.guard = NewGuardWithin(20e6)
		var p *sim.Program
		if canBePaged {
			p = programOf[large](t, 120_000, 1e12, nil, alarm)
		} else {
			p = programOf[named](t, 120_000, 1e12, nil, alarm)
		}
		alarm.Finish(p, false)
		if len(said) != 1 || !strings.Contains(said[0], "setup has taken") || strings.Contains(said[0], "--paging") != canBePaged {
			t.Errorf("states that can be paged: %v; the alarm says %q", canBePaged, said)
		}
		debug.FreeOSMemory() // so that the next setup makes the process grow
	}
}

func TestWhatCannotBePagedIsExplained(t *testing.T) {
	p := programOf[named](t, 10, 0, nil, nil)
	want := []Unpaged{{"thing", "its state has a string in the field Name"}}
	if got := UnpagedOf(p); !slices.Equal(got, want) || !HasLittleToPage(p) {
		t.Errorf("got %v, want %v and little to page", got, want)
	}
	if HasLittleToPage(programOf[large](t, 10, 0, nil, nil)) || HasLittleToPage(programOf[large](t, 0, 0, nil, nil)) {
		t.Error("large states count as little, or those that handlers will spawn")
	}
}

func TestOnlyLargeStatesWithoutPointersCountAsGrowing(t *testing.T) {
	for name, c := range map[string]struct {
		program *sim.Program
		want    Growing
	}{
		"all are spawned":    {programOf[large](t, 0, 0, nil, nil), Growing{"thing", 1024}},
		"most of the model":  {programOf[large](t, 10, 0, nil, nil), Growing{"thing", 1024}},
		"one beside a swarm": {programOf[large](t, 1, 1e6, nil, nil), Growing{}},
		"strings":            {programOf[named](t, 0, 0, nil, nil), Growing{}},
		"small states":       {programOf[int64](t, 0, 0, nil, nil), Growing{}},
	} {
		if got := GrowingOf(c.program); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
