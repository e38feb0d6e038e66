package record

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/sim"
)

// formatOnMembers returns a copy of obs in which two workers have formatted all rows but the last.
func formatOnMembers(t testing.TB, p *sim.Program, o Options, obs []sim.Observation) []sim.Observation {
	adder, err := NewAdder(p, o, 2)
	if err != nil {
		t.Fatal(err)
	}
	obs = slices.Clone(obs)
	var workers sync.WaitGroup
	workers.Go(func() { adder.FormatRows(obs[:len(obs)/2]) })
	workers.Go(func() { adder.FormatRows(obs[len(obs)/2 : max(len(obs)-1, len(obs)/2)]) })
	workers.Wait()
	return obs
}

func keptData(r *Recorder) (data []byte) {
	r.Rows(contacts, func(_ sim.Time, _ sim.EntityID, row []byte) bool {
		data = append(data, row...)
		return true
	})
	return data
}

//simnode:race
func TestLinesOfMembersChangeNoFile(t *testing.T) {
	const end = 1000
	rapid.Check(t, func(rt *rapid.T) {
		p := program(t, end)
		p.TraceDetails = rapid.Bool().Draw(rt, "details")
		if rapid.Bool().Draw(rt, "names") {
			p.EntityName = func(id sim.EntityID) string { return fmt.Sprint("radar, ", id) }
		}
		obs := stream(rt, t, end)
		plain, o := both(t.TempDir()), both(t.TempDir())
		o.Resumable = rapid.Bool().Draw(rt, "resumable")
		want := record(t, p, plain, end, obs)
		got := record(t, p, o, end, formatOnMembers(t, p, o, obs))
		if !reflect.DeepEqual(contents(t, o.Dir, got), contents(t, plain.Dir, want)) {
			rt.Error("the files differ")
		}
		if !bytes.Equal(keptData(got), keptData(want)) {
			rt.Error("the rows for the results differ")
		}
	})
}

func someContacts(t *testing.T, from sim.Time) (obs []sim.Observation) {
	for i := range sim.Time(10) {
		obs = append(obs, sim.Observation{Time: from + i, Series: contacts, Op: sim.OpRow, Row: encode(t, contact{})})
	}
	return obs
}

//simnode:norace TestLinesOfMembersChangeNoFile has the same goroutines
func TestRecorderDoesNotFormatRowsWithLines(t *testing.T) {
	p, o := program(t, 100), Options{Level: Statistical, Dir: t.TempDir()}
	var names atomic.Int64
	p.EntityName = func(sim.EntityID) string { return fmt.Sprint(names.Add(1)) }
	obs := formatOnMembers(t, p, o, someContacts(t, 0))
	names.Store(0)
	record(t, p, o, 100, obs)
	if n := names.Load(); n != 2 {
		t.Errorf("the recorder has looked up %d names, want the 2 of the last row", n)
	}
}

//simnode:norace TestLinesOfMembersChangeNoFile has the same goroutines
func TestLinesWithNamesStayOutOfAFileWithout(t *testing.T) {
	p, o := program(t, 100), Options{Level: Statistical, Dir: t.TempDir(), Resumable: true}
	first, later := someContacts(t, 0), someContacts(t, 50)
	plain := Options{Level: Statistical, Dir: t.TempDir()}
	want := contents(t, plain.Dir, record(t, p, plain, 100, slices.Concat(first, later)))
	r, err := New(p, o)
	noError(t, err, r.Observe(first))
	state, err := r.Save()
	noError(t, err, r.Close())

	p.EntityName = func(sim.EntityID) string { return "radar" }
	r, err = Resume(p, o, state)
	noError(t, err)
	noError(t, r.Observe(formatOnMembers(t, p, o, later)), r.Finish(100))
	if got := contents(t, o.Dir, r); !reflect.DeepEqual(got, want) {
		t.Errorf("got\n%swant\n%s", got["contacts.csv"], want["contacts.csv"])
	}
}
