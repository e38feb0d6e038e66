package node

import (
	"bytes"
	"slices"
	"testing"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/sim"
)

// firstOnly is an Adder that keeps the first observation of a time slice.
type firstOnly struct{ inexact bool }

func (*firstOnly) Count(obs []sim.Observation) int             { return len(obs) }
func (a *firstOnly) IsExact() bool                             { return !a.inexact }
func (*firstOnly) Sum(obs []sim.Observation) []sim.Observation { return obs[:1] }

func TestSumsLeaveOnlyBehindTheFloor(t *testing.T) {
	slice := func(first, last sim.Time) []pendingObs {
		var obs []sim.Observation
		for at := first; at <= last; at++ {
			obs = append(obs, sim.Observation{Time: at})
		}
		return []pendingObs{{0, obs}}
	}
	adder := new(firstOnly)
	q := frameQueue{adder: adder}
	expect := func(step string, status control.Deferred, sent ...[]pendingObs) {
		want := appendObservations(nil, slices.Concat(sent...))
		if !bytes.Equal(q.released, want) || q.status() != status {
			t.Fatalf("%s: %d bytes, %+v; want %d, %+v", step, len(q.released), q.status(), len(want), status)
		}
		q.released = nil
	}
	q.add(slice(1, 2))
	expect("few increments", control.Deferred{}, slice(1, 2))
	q.add(slice(10, 50))
	q.add(slice(51, 52))
	q.add(slice(60, 90))
	q.release(50, true)
	expect("the floor at the last increment", control.Deferred{Any: true, From: 10})
	q.release(51, true)
	expect("the floor after it", control.Deferred{Any: true, From: 60}, slice(10, 10), slice(51, 52))
	adder.inexact = true
	q.release(100, false)
	q.add(slice(100, 150))
	expect("a fraction", control.Deferred{Inexact: true}, slice(60, 90), slice(100, 150))
}
