package node

import (
	"bytes"
	"slices"
	"testing"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/sim"
)

// firstOnly is an Adder that keeps the first observation of a list.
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
	q := frameQueue{adder: adder, unsummed: leastIncrements}
	expect := func(step string, status control.Deferred, sent ...[]pendingObs) {
		want := appendObservations(nil, slices.Concat(sent...))
		if !bytes.Equal(q.released, want) || q.status() != status {
			t.Fatalf("%s: %d bytes, %+v; want %d, %+v", step, len(q.released), q.status(), len(want), status)
		}
		q.released = nil
	}
	q.add(slice(1, 2))
	expect("few increments", control.Deferred{}, slice(1, 2))
	q.add(slice(10, 5000))
	q.add(slice(5001, 5002))
	q.add(slice(6000, 9000))
	q.release(10, true)
	expect("the floor at the first increment", control.Deferred{Any: true, From: 10})
	q.release(7000, true)
	expect("one sum for three time slices", control.Deferred{Any: true, From: 7000}, slice(10, 10))
	const last = 9001 + mostWaiting
	q.add(slice(9001, last))
	q.add(slice(last+1, last+9))
	q.release(last, true)
	expect("the floor within a frame", control.Deferred{Any: true, From: 7000})
	q.release(last+1, true)
	expect("the floor after it", control.Deferred{Any: true, From: last + 1}, slice(7000, 7000))
	q.add(slice(last+10, 2*last))
	q.release(3*last, false)
	expect("a fraction on another member", control.Deferred{}, slice(last+1, 2*last))
	adder.inexact = true
	q.add(slice(3*last, 3*last+9))
	q.release(4*last, false)
	expect("a fraction", control.Deferred{Inexact: true}, slice(3*last, 3*last+9))
}
