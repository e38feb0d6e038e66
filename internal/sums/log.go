package sums

import (
	"encoding/binary"
	"math"
	"sort"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

// log holds the values of one region that are in no table yet.
type log struct {
	// worker is the one that usually runs the region.
	worker int

	mu sync.Mutex
	// values is in the order of time.
	values queue
	// restored holds the observations of values that have left the log, but could not be summed.
	restored []sim.Observation
	// added is, by series, the sum of the WholeSize of the region's increments.
	added []float64

	// first is the earliest time of the region's values that Take has not returned, wherever they
	// are, and untaken is their number. last is the time of the latest value.
	first, untaken, last atomic.Int64
	_                    padding
}

// Keep moves the values that can be summed from obs to the region's log, and returns what is left
// of obs. It also sums the region's earlier values, as far as Raise allows. Each observation of the
// region must be passed to Keep once, in the order of time.
func (s *Sums) Keep(region int, obs []sim.Observation) []sim.Observation {
	l := s.logs[region]
	l.mu.Lock()
	defer l.mu.Unlock()
	s.fold(l)
	rest, had := obs[:0], l.values.count
	for i := range obs {
		if !s.keep(l, &obs[i]) {
			rest = append(rest, obs[i])
		}
	}
	if added := l.values.count - had; added > 0 {
		l.first.Store(min(l.first.Load(), int64(l.values.front()[0].Time)))
		l.last.Store(int64(l.values.back().Time))
		l.untaken.Add(int64(added))
	}
	return rest
}

// keep reports whether it has moved an observation to the log.
func (s *Sums) keep(l *log, o *sim.Observation) bool {
	if int(o.Series) >= len(s.series) {
		s.check(o, nil)
		return false
	}
	x := &s.series[o.Series]
	if o.Op == places.Op {
		l.append(o, places.Op, uint32(places.Rank(o)), 0)
		return false // only its rank is in the log
	}
	if !x.IsSummed {
		s.check(o, x.Keys)
		return false
	}
	op, label, v, isValid := x.decode(o)
	if !isValid {
		s.isStopped.Store(true)
		return false
	}
	if x.IsCounter {
		if l.added[o.Series] += WholeSize(v); l.added[o.Series]*float64(len(s.logs)) >= ExactLimit {
			s.forbid(x)
		}
		if x.isInexact.Load() {
			return false
		}
	}
	if x.unsummed.Load() > 0 && x.unsummed.Add(-1) >= 0 {
		return false
	}
	l.append(o, op, label, v)
	return true
}

// check stops the summing if the recorder may reject an observation. The recording ends there, and
// its statistics must lack all later values.
func (s *Sums) check(o *sim.Observation, keys *Keys) {
	isValid := s.recording.Accepts(o)
	if isValid && keys != nil {
		_, isValid = keys.Number(keyOf(o))
	}
	if !isValid {
		s.isStopped.Store(true)
	}
}

// decode returns the contents of an observation of a series that is summed.
func (x *series) decode(o *sim.Observation) (op sim.Op, label uint32, v float64, isValid bool) {
	if x.rowSize == 0 {
		return o.Op, 0, o.Value, o.Op < sim.OpRow && isFinite(o.Value)
	}
	if o.Op != sim.OpRow || len(o.Row) != x.rowSize {
		return 0, 0, 0, false
	}
	index, op, v := o.Labeled()
	isValid = index < x.Labels
	if x.Keys != nil {
		index, isValid = x.Keys.Number(keyOf(o))
	}
	return op, uint32(index), v, isValid && op < sim.OpRow && isFinite(v)
}

func isFinite(v float64) bool { return math.Abs(v) <= math.MaxFloat64 }

func (l *log) append(o *sim.Observation, op sim.Op, label uint32, v float64) {
	x := l.values.push()
	x.Time = o.Time
	x.Key = o.Key
	x.Seq = o.Seq
	x.Entity = o.Entity
	x.V = v
	x.Label = label
	x.Index = o.Index
	x.Series = o.Series
	x.Kind = o.Kind
	x.Op = op
}

// fold moves the values that Raise has passed from a region's log to a table.
func (s *Sums) fold(l *log) {
	// A reason not to sum is noted before Raise passes its time, so the time must be read first.
	safe := sim.Time(s.safe.Load())
	for l.values.count > 0 && l.values.front()[0].Time < safe {
		due := l.values.front()
		if due[len(due)-1].Time >= safe {
			due = due[:sort.Search(len(due), func(i int) bool { return due[i].Time >= safe })]
		}
		if summed := s.sift(l, due); len(summed) > 0 {
			s.add(l.worker, summed)
		}
		l.values.pop(len(due))
	}
}

// sift deals with the values that cannot be summed, and moves the others to the start of due.
func (s *Sums) sift(l *log, due []Value) []Value {
	isStopped, summed := s.isStopped.Load(), 0
	for i := range due {
		switch x := &due[i]; {
		case x.Op == places.Op:
			s.countPlace(x)
		case isStopped || s.series[x.Series].isInexact.Load():
			l.restored = append(l.restored, s.restore(x))
		default:
			if summed < i {
				due[summed] = *x
			}
			summed++
		}
	}
	return due[:summed]
}

// takeLog folds a region's log, and returns the values that could not be summed. With all, those
// include the rest of the log.
func (s *Sums) takeLog(l *log, all bool) (restored []sim.Observation) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s.fold(l)
	restored, l.restored = l.restored, nil
	for all && l.values.count > 0 {
		waiting := l.values.front()
		for i := range waiting {
			if x := &waiting[i]; x.Op != places.Op {
				restored = append(restored, s.restore(x))
			}
		}
		l.values.pop(len(waiting))
	}
	first := sim.Never
	if l.values.count > 0 {
		first = l.values.front()[0].Time
	}
	l.first.Store(int64(first))
	l.untaken.Store(int64(l.values.count))
	return restored
}

// restore returns the observation that a value was made from.
func (s *Sums) restore(x *Value) sim.Observation {
	of := &s.series[x.Series]
	if of.rowSize == 0 {
		return x.Observation(x.Op, x.V, nil)
	}
	row := make([]byte, of.rowSize)
	if of.Keys != nil {
		binary.LittleEndian.PutUint64(row[sim.LabeledSize:], of.Keys.Key(int(x.Label)))
	} else {
		binary.LittleEndian.PutUint32(row, x.Label)
	}
	row[4] = byte(x.Op)
	binary.LittleEndian.PutUint64(row[5:], math.Float64bits(x.V))
	return x.Observation(sim.OpRow, 0, row)
}
