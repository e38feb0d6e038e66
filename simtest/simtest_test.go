package simtest_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"go.uber.org/goleak"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/simtest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type (
	state struct {
		Ticks int64
		Name  string
	}
	small struct{ N int32 }
	large struct{ N [9]int64 }
	row   struct {
		N int64 `col:"n"`
	}
)

// faulty returns a model that uses every action of a handler. Each run has its own number, which
// the named fault leaks into the run: at the third tick of entity 7, unless the fault is in setup
// or the results.
func faulty(fault string) sim.Model {
	var runs atomic.Int64
	return sim.Define(sim.Model{Name: "m", Summary: "breaks a rule", Doc: "A model for tests.", Source: "none", Check: "none", Version: 1},
		func(b *sim.Builder, _ *struct{}) error {
			run, shared := runs.Add(1), int64(0)
			leak := func(where string) int64 {
				if where == fault {
					return run
				}
				return 0
			}
			b.SetEnd(sim.Time(6 * sim.Second))
			b.SetSpace(sim.Space{Kind: sim.Torus, Dims: 2, Periodic: [3]bool{true, true}, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100}}})
			b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 10})
			k := sim.DefineKind[state](b, "clock", "ticks")
			tick, note, parcel := sim.DefineEvent[sim.None](b, "tick", sim.Planned), sim.DefineEvent[small](b, "note", sim.Planned), sim.DefineEvent[large](b, "parcel", sim.Planned)
			count, rows := sim.DefineCounter(b, "count", "1", "ticks"), sim.DefineTable[row](b, "rows", "ticks")
			sim.Handle(k, note, func(*sim.Context, *state, small) {})
			sim.Handle(k, parcel, func(*sim.Context, *state, large) {})
			sim.Handle(k, tick, func(c *sim.Context, s *state, _ sim.None) {
				s.Ticks++
				at := func(where string) int64 {
					if c.Self() != 7 || s.Ticks != 3 {
						return 0
					}
					return leak(where)
				}
				if shared++; fault == "shared" {
					s.Name = fmt.Sprint(shared)
				}
				s.Name += strings.Repeat("x", int(at("state")))
				note.Send(c, sim.EntityID(1+at("receiver")), sim.Second, small{int32(at("payload"))})
				parcel.Send(c, 20, sim.Second, large{N: [9]int64{8: at("large")}})
				c.Cancel(note.Schedule(c, sim.Duration(1+at("delay")), small{}))
				c.Publish(sim.At(sim.Vec{X: c.Position().X, Y: float64(at("motion"))}))
				count.Add(c, at("counter"))
				rows.Write(c, row{at("row")})
				sim.Spawn(c, k, c.Position(), state{Ticks: at("child")})
				for range at("draws") {
					c.Rand().IntN(2)
				}
				if at("remove") == 2 {
					c.Remove()
				}
				if at("panic") == 2 || at("all panic") > 0 {
					panic("boom")
				}
				c.Again(sim.Second)
			})
			for i := range 20 {
				id := sim.Add(k, sim.Vec{X: float64(5 * i)}, state{Ticks: int64(i/19) * leak("setup")})
				tick.Init(b, id, sim.Time(20-i)+sim.Time(leak("initial")), sim.None{})
			}
			b.Results(func(*sim.Final) (map[string]any, error) { return map[string]any{"a": 1, "b": leak("results")}, nil })
			return nil
		})
}

type listener struct {
	testing.TB
	said, logged string
}

func (l *listener) Logf(format string, args ...any) { l.logged += fmt.Sprintf(format, args...) }

func (l *listener) Errorf(format string, args ...any) { l.said += fmt.Sprintf(format, args...) }

func TestSameNamesTheFirstDifference(t *testing.T) {
	file := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(file, []byte("model: m\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	const event = "at 2.000000014s, when entity 7 of kind clock handles event tick from entity 7"
	for fault, want := range map[string][]string{
		"none":      nil,
		"state":     {event, "leaves its state as {Ticks:3 Name:x}", "{Ticks:3 Name:xx}"},
		"receiver":  {event, "sends note{N:0} to entity 2 after 1s", "to entity 3"},
		"payload":   {event, "note{N:1}", "note{N:2}"},
		"large":     {event, "parcel{N:[0 0 0 0 0 0 0 0 1]}", "0 2]}"},
		"delay":     {event, "schedules note{N:0} after 2ns", "after 3ns", "even two runs in one region differ"},
		"motion":    {event, "publishes", "Y:1 ", "Y:2 "},
		"counter":   {event, "adds 1 to count", "adds 2 to count"},
		"row":       {event, "writes {N:1} to rows", "{N:2}"},
		"child":     {event, "gives a child the state {Ticks:1 Name:}"},
		"draws":     {event, "random stream"},
		"remove":    {event, "does none of these", "removes itself"},
		"panic":     {event, "boom"},
		"all panic": {"s.yaml: the model panicked: boom (in entity 7"},
		"shared":    {"handles event tick", "leaves its state as {Ticks:", "outside the state that handlers write"},
		"setup":     {"in their setup", "entity 20 is a clock with state {Ticks:1 Name:}", "setup gives a different result"},
		"initial":   {"in their setup", "initial event 1 is tick for entity 1 at 21ns"},
		"results":   {"in their results", `"b": 1`, `"b": 2`, "all events agree"},
	} {
		l := &listener{TB: t}
		simtest.Same(l, faulty(fault), file, 1, 4, 8)
		if want == nil && l.said+l.logged != "" {
			t.Errorf("a sound model: got the messages %q, want none", l.said+l.logged)
		}
		for _, text := range want {
			if !strings.Contains(l.said, text) {
				t.Errorf("fault %q: no %q in: %s", fault, text, l.said)
			}
		}
	}
	l := &listener{TB: t}
	if simtest.Same(l, faulty("state"), file); !strings.Contains(l.said, event) {
		t.Errorf("without regions: %s", l.said)
	}
}

// caching returns a model in which entity 7 counts in a cache, from its third tick on. The cache is
// rebuilt from the state after a resume, but no undo reaches it.
func caching(allowsSpeculation bool) sim.Model {
	return sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, _ *struct{}) error {
		if allowsSpeculation {
			b.AllowSpeculation()
		}
		b.SetLimits(sim.Limits{Lookahead: sim.Millisecond})
		k := sim.DefineKind[state](b, "clock", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		cached := int64(0)
		sim.Handle(k, tick, func(c *sim.Context, s *state, _ sim.None) {
			if c.Self() == 7 && s.Ticks >= 2 {
				cached = cmp.Or(cached, s.Ticks) + 1
				s.Ticks = cached
			} else {
				s.Ticks++
			}
			c.Again(sim.Second)
		})
		for range 20 {
			tick.Init(b, sim.Add(k, sim.Vec{}, state{}), 0, sim.None{})
		}
		return nil
	})
}

func TestSameNamesTheFirstEventThatCannotBeRepeated(t *testing.T) {
	file := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(file, []byte("model: m\nend: 6 s\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	declared, undeclared := &listener{TB: t}, &listener{TB: t}
	simtest.Same(declared, caching(true), file, 1, 4)
	simtest.Same(undeclared, caching(false), file, 1, 4)
	for _, text := range []string{"at 2s, when entity 7 of kind clock handles event tick", "{Ticks:3 ", "undone and repeated"} {
		if !strings.Contains(declared.said, text) || !strings.Contains(undeclared.logged, text) {
			t.Errorf("want %q in the failure:\n%s\nand in the log:\n%s", text, declared.said, undeclared.logged)
		}
	}
	if undeclared.said != "" {
		t.Errorf("a model that does not allow speculation fails: %s", undeclared.said)
	}
}
