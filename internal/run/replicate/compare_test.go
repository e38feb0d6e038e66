package replicate_test

import (
	"encoding/binary"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/sim"
)

// ticking returns the setup of n entities that each handle one tick per second for the given number
// of seconds. Each setup calls newHandler.
func ticking[S any](n, seconds int, first S, newHandler func() func(*sim.Context, *S)) func() (*sim.Program, error) {
	m := sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		k, tick, handle := sim.DefineKind[S](b, "cell", ""), sim.DefineEvent[sim.None](b, "tick", sim.Planned), newHandler()
		sim.Handle(k, tick, func(c *sim.Context, s *S, _ sim.None) {
			handle(c, s)
			c.Again(sim.Second)
		})
		for range n {
			tick.Init(b, sim.Add(k, sim.Vec{}, first), 0, sim.None{})
		}
		return nil
	})
	return func() (*sim.Program, error) {
		return sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, sim.Time(sim.Duration(seconds)*sim.Second))
	}
}

type twoSlices struct{ Now, Before []int }

// forgetful leaves a field out of its encoding.
type forgetful struct{ kept, lost uint64 }

func (f *forgetful) AppendState(dst []byte) []byte {
	return binary.LittleEndian.AppendUint64(dst, f.kept)
}

func (f *forgetful) LoadState(data []byte) error {
	f.kept = binary.LittleEndian.Uint64(data)
	return nil
}

func TestCompareNamesWhatAResumeChanges(t *testing.T) {
	for name, c := range map[string]struct {
		setup func() (*sim.Program, error)
		want  string
	}{
		"two fields share a slice": {ticking(3, 20, twoSlices{Now: []int{0}}, func() func(*sim.Context, *twoSlices) {
			return func(_ *sim.Context, s *twoSlices) {
				if s.Now[0]++; s.Before == nil {
					s.Before = s.Now
				}
			}
		}), "field Now of entity 1 of kind cell and field Before of entity 1 of kind cell share the memory of a slice"},
		"a counter outside the state": {ticking(1, 20, 0, func() func(*sim.Context, *int) {
			calls := 0
			return func(_ *sim.Context, s *int) { calls++; *s += calls }
		}), "something that a checkpoint does not store"},
		"a value outside the state for two events": {ticking(50, 40, 0, func() func(*sim.Context, *int) {
			note := map[sim.EntityID]int{}
			return func(c *sim.Context, s *int) {
				switch c.Now() / sim.Time(sim.Second) {
				case 27:
					note[c.Self()] = 1
				case 29:
					*s = note[c.Self()]
				}
			}
		}), "something that a checkpoint does not store"},
		"a hook leaves a field out": {ticking(2, 20, struct{ Memory forgetful }{}, func() func(*sim.Context, *struct{ Memory forgetful }) {
			return func(_ *sim.Context, s *struct{ Memory forgetful }) { s.Memory.lost++; s.Memory.kept += s.Memory.lost }
		}), "do not restore all of field Memory of entity 1"},
	} {
		var err error
		synctest.Test(t, func(t *testing.T) { // so that no setup is slow
			_, err = replicate.Compare(t.Context(), c.setup, []int{1}, nil)
		})
		d, ok := errors.AsType[*replicate.Difference](err)
		if !ok || !d.Runs[1].Resumed || !strings.Contains(d.Cause, c.want) || !strings.Contains(d.Error(), "after a checkpoint and a resume") {
			t.Errorf("%s: %v\nwant a difference after a resume, with %q", name, err, c.want)
		}
	}
}

func TestCompareNamesEntitiesThatShareASlice(t *testing.T) {
	setup := ticking(8, 20, twoSlices{}, func() func(*sim.Context, *twoSlices) {
		table := []int{0}
		return func(_ *sim.Context, s *twoSlices) { s.Now = table; s.Now[0]++ }
	})
	_, err := replicate.Compare(t.Context(), setup, []int{1, 4}, nil)
	if err == nil || !strings.Contains(err.Error(), "share the memory of a slice") {
		t.Errorf("got %v", err)
	}
}

// diary is a growing state that counts the bytes encoded of it.
type diary struct {
	text    []byte
	encoded *atomic.Int64
}

func (d *diary) AppendState(dst []byte) []byte {
	if d.encoded != nil {
		d.encoded.Add(int64(len(d.text)))
	}
	return append(dst, d.text...)
}

func (d *diary) LoadState(data []byte) error {
	d.text = append([]byte(nil), data...)
	return nil
}

func TestCompareCostsInProportionToTheRun(t *testing.T) {
	tier.Full(t)
	cost := func(seconds int) int64 {
		var encoded atomic.Int64
		setup := ticking(2, seconds, diary{}, func() func(*sim.Context, *diary) {
			return func(_ *sim.Context, d *diary) { d.text, d.encoded = append(d.text, "one line"...), &encoded }
		})
		if _, err := replicate.Compare(t.Context(), setup, []int{1, 2}, nil); err != nil {
			t.Fatal(err)
		}
		return encoded.Load()
	}
	if short, long := cost(2000), cost(20_000); long > 15*short {
		t.Errorf("ten times the events encode %d bytes instead of %d", long, short)
	}
}

// The states are too large to be compared after every event, and the fault has no other effect.
func TestCompareFindsTheFirstDifferenceInALargeState(t *testing.T) {
	tier.Full(t)
	for _, seconds := range []int{700, 470, 435} {
		var setups atomic.Int64
		setup := ticking(2, seconds, twoSlices{}, func() func(*sim.Context, *twoSlices) {
			run := int(setups.Add(1))
			return func(c *sim.Context, s *twoSlices) {
				if s.Now = append(s.Now, make([]int, 10)...); c.Self() == 2 && c.Now() == sim.Time(434*sim.Second) {
					s.Now[2000] = run
				}
			}
		})
		_, err := replicate.Compare(t.Context(), setup, []int{1, 2}, nil)
		d, ok := errors.AsType[*replicate.Difference](err)
		if !ok || d.Where != "event" || d.Entity != 2 || d.Time != sim.Time(434*sim.Second) || len(d.Error()) > 2000 {
			t.Errorf("%d s: %.2500v", seconds, err)
		}
	}
}
