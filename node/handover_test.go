package node_test

import (
	"runtime"
	"runtime/debug"
	"sync"
	"testing"

	"github.com/simnode/simnode/internal/base/garbage"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// The tests that count bytes must not be parallel.

// fill gives words values that do not compress.
func fill(c *sim.Context, words []uint64) {
	for i := range words {
		words[i] = c.Rand().Uint64()
	}
}

func allocated() uint64 {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.TotalAlloc
}

// regionsInTurn returns a pick for RunRestless that changes the regions three times.
func regionsInTurn(before func()) func() int {
	list := []int{1, 3, 2, 0} // 0 keeps the regions
	return func() int {
		before()
		n := list[0]
		if len(list) > 1 {
			list = list[1:]
		}
		return n
	}
}

func TestAChangeOfRegionsCopiesNoLargeStates(t *testing.T) {
	const entities, words = 1000, 4096
	setups := map[string]func(*sim.Builder){
		"arrays": tickers(entities, always, func(c *sim.Context, s *[words]uint64) { fill(c, s[:words/int(1+c.Now())]) }),
		"slices": tickers(entities, always, func(c *sim.Context, s *[]uint64) {
			if *s == nil {
				*s = make([]uint64, words)
				fill(c, *s)
			}
			(*s)[0]++
		}),
	}
	for name, setup := range setups {
		var first, last uint64
		pick := regionsInTurn(func() {
			if last = allocated(); first == 0 {
				first = last
			}
		})
		got, err := node.RunRestless(t.Context(), loadProgram(t, 16*sim.Second, setup), choosing(), pick)
		if err != nil || got.Choice.Changes != 3 {
			t.Fatalf("%s: %+v, %v", name, got, err)
		}
		if states := uint64(entities * words * 8); last-first > states/2 {
			t.Errorf("%s: three changes have allocated %d bytes for %d bytes of states", name, last-first, states)
		}
		compareOutcomes(t, name, got, mustRun(t, loadProgram(t, 16*sim.Second, setup), node.Options{}))
	}
}

//simnode:race
func TestLooksWaitForAChangeOfRegions(t *testing.T) {
	o := choosing()
	o.Lens = new(node.Lens)
	var looker sync.WaitGroup
	ended := make(chan struct{})
	look := func() {
		for events := uint64(0); ; runtime.Gosched() {
			a, err := o.Lens.Look(node.Question{Entity: 7})
			p, ok := o.Lens.Progress()
			if err != nil || a.Entity == nil || !ok || p.Events < events {
				t.Errorf("after %d events, a look gives %+v, %v and %+v", events, a, err, p)
				return
			}
			if r, ok := o.Lens.Gauge(); !ok {
				t.Errorf("after %d events, the governor gets no reading: %+v", events, r)
			}
			events = p.Events
			select {
			case <-ended:
				return
			default:
			}
		}
	}
	pick := regionsInTurn(sync.OnceFunc(func() { looker.Go(look) }))
	got, err := node.RunRestless(t.Context(), loadProgram(t, 16*sim.Second, tickers(5000, always, drawOne)), o, pick)
	close(ended)
	looker.Wait()
	if err != nil || got.Choice.Changes != 3 {
		t.Fatalf("%+v, %v", got, err)
	}
}

func TestARestoreDoesNotKeepTheStatesOfSetUp(t *testing.T) {
	const entities, bytesEach = 2048, 32 << 10
	program := func() *sim.Program {
		return loadProgram(t, 2*sim.Second, tickers(entities, always, func(_ *sim.Context, s *[bytesEach]byte) { s[0]++ }))
	}
	s := &memoryStore{}
	save := func(k *node.Capture, _ []byte) error { return s.save(k, 0, false) }
	o := node.Options{Checkpoints: &node.Checkpoints{Every: sim.Second, Number: s.next, Save: save}}
	if _, err := node.RunOutlasted(t.Context(), program(), o); err != nil {
		t.Fatal(err)
	}
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	runtime.GC()
	before, most := garbage.HeapBytes(), uint64(0)
	measure := func(node.Progress) { most = max(most, garbage.HeapBytes()) }
	mustRun(t, program(), node.Options{Restore: s.restore(s.taken[0]), Progress: measure})
	if most > before+entities*bytesEach*13/10 {
		t.Errorf("the heap has grown by %d bytes for %d bytes of states", most-before, entities*bytesEach)
	}
}
