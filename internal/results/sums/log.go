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
	// worker is the index of the worker that usually runs the region, whose table is tried first.
	worker int

	mu sync.Mutex
	// values is in the order of time.
	values queue
	// places holds the observations with places.Op, which say where a value was observed, in the
	// order of time.
	places []sim.Observation
	// passed holds the observations that Raise has passed and that go to the recorder unsummed: the
	// places that its sample may need, and the values that could not be summed.
	passed []sim.Observation
	// added is, by series, the sum of the WholeSize of the region's increments.
	added []float64

	// first is the earliest time of the region's values and places that Take has not returned,
	// whether they are in the log or in a table, and untaken is their number. last is the time of
	// the latest value or place that the log has received.
	first, untaken, last atomic.Int64
	_                    padding
}

// Keep moves places, and the values that can be summed, from obs to the region's log. It returns what
// is left of obs. It also sums the region's earlier values, as far as Raise allows. Each observation
// of the region must be passed to Keep once, in the order of time.
func (s *Sums) Keep(region int, obs []sim.Observation) []sim.Observation {
	l := s.logs[region]
	l.mu.Lock()
	defer l.mu.Unlock()
	s.fold(l)
	rest := obs[:0]
	first, last := sim.Never, sim.Time(0)
	for i := range obs {
		if o := &obs[i]; s.keep(l, o) {
			first, last = min(first, o.Time), o.Time
		} else {
			rest = append(rest, *o)
		}
	}
	if len(rest) < len(obs) {
		l.first.Store(min(l.first.Load(), int64(first)))
		l.last.Store(int64(last))
		l.untaken.Add(int64(len(obs) - len(rest)))
	}
	return rest
}

// keep reports whether it has moved an observation to the log.
func (s *Sums) keep(l *log, o *sim.Observation) bool {
	if int(o.Series) >= len(s.series) {
		s.stopIfRejected(o, nil)
		return false
	}
	x := &s.series[o.Series]
	if o.Op == places.Op {
		l.places = append(l.places, *o)
		return true
	}
	if !x.IsSummed {
		s.stopIfRejected(o, x.Keys)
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

// stopIfRejected stops all summing if the recorder may reject the observation. The recording would
// end at that observation, and its statistics must not include later values.
func (s *Sums) stopIfRejected(o *sim.Observation, keys *Keys) {
	isValid := s.recording.Accepts(o)
	if isValid && keys != nil && len(o.Row) == keyedSize {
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
	// isStopped and isInexact are set before Raise passes the observation that sets them. So safe
	// must be read before sift reads those flags.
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
	if due := sort.Search(len(l.places), func(i int) bool { return l.places[i].Time >= safe }); due > 0 {
		l.passed = s.appendNeededPlaces(l.passed, l.places[:due])
		l.places = l.places[due:]
	}
}

// sift moves the values that may no longer be summed from due to l.passed. It returns the remaining
// values, in the memory of due.
func (s *Sums) sift(l *log, due []Value) []Value {
	isStopped, summed := s.isStopped.Load(), 0
	for i := range due {
		x := &due[i]
		if isStopped || s.series[x.Series].isInexact.Load() {
			l.passed = append(l.passed, s.restore(x))
			continue
		}
		if summed < i {
			due[summed] = *x
		}
		summed++
	}
	return due[:summed]
}

// takeLog sums the values of a region's log that Raise has passed, and returns and clears l.passed.
// With all, it also empties the log, and returns its values and places as they were observed.
func (s *Sums) takeLog(l *log, all bool) (passed []sim.Observation) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s.fold(l)
	passed, l.passed = l.passed, nil
	for all && l.values.count > 0 {
		waiting := l.values.front()
		for i := range waiting {
			passed = append(passed, s.restore(&waiting[i]))
		}
		l.values.pop(len(waiting))
	}
	if all {
		passed, l.places = append(passed, l.places...), nil
	}
	first := sim.Never
	if l.values.count > 0 {
		first = l.values.front()[0].Time
	}
	if len(l.places) > 0 {
		first = min(first, l.places[0].Time)
	}
	l.first.Store(int64(first))
	l.untaken.Store(int64(l.values.count + len(l.places)))
	return passed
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
