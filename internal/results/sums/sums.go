// Package sums lets the workers of a process sum the values of counters and samples, so that these
// values need not be put in order.
//
// After a time slice, a worker moves the values of its region into the region's log. They stay there
// until the floor has passed them, since another region may still fail at an earlier time. Then a
// worker adds them to a table. From time to time, the process merges the tables of its workers into
// partial sums, which reach the recorder as a few observations.
//
// The arithmetic is the recorder's: see Recording.
package sums

import (
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

const (
	// Op marks an observation whose row holds a partial sum.
	Op sim.Op = 0x7d
	// ExactLimit bounds both a counter and the increments that are added to it out of order. Every
	// partial sum is then a whole number of at most 2^53, so no addition rounds.
	ExactLimit = 1 << 52

	// heavyTable is the size in bytes, for each worker, from which the tables should be taken.
	heavyTable = 2 << 20
	// lightValues is the number of untaken values below which IsLight reports true.
	lightValues = 256
	// leastForTeam is the number of values from which Take uses its team.
	leastForTeam = 1 << 12
)

// Grid divides the time before End into equal bins, which no sum may span.
type Grid struct {
	Bins int
	End  sim.Time
}

// WholeSize returns the absolute value of a whole number, and infinity for any other.
func WholeSize(v float64) float64 {
	if v != math.Trunc(v) {
		return math.Inf(1)
	}
	return math.Abs(v)
}

// Recording is what the sums must know of the recorder. Workers call its methods at the same time.
type Recording interface {
	// Series describes the series of the program.
	Series() []Series
	// Accepts reports false if the statistics must end at an observation, whatever its key.
	Accepts(o *sim.Observation) bool
	// NewTable returns an empty table.
	NewTable() Table
	// Merge returns the partial sums of the tables, in no order. The tables must not be used
	// afterwards.
	Merge(tables []Table, team parallel.Team) [][]sim.Observation
}

// Table holds the sums of some values.
type Table interface {
	// Add adds values of one region, in the order of time. It returns about how many bytes the table
	// has grown by.
	Add(values []Value) int
}

// Series describes a series.
type Series struct {
	// IsSummed is set for a counter, for a sim.SummedGauge, and for a sample whose sums are exact.
	IsSummed bool
	// IsCounter says that the values are summed only as long as they are small whole numbers.
	IsCounter bool
	// MayRound is set for a counter that already holds a fraction or a number above ExactLimit.
	MayRound bool
	// Labels is the number of declared labels.
	Labels int
	// Keys is nil unless the series is by key.
	Keys *Keys
	// Unsummed is how many of the series' first values go to the recorder one by one, before
	// summing begins.
	Unsummed int
}

// Sums holds the values that the regions of one process have observed, and that the recorder lacks.
// Take and NewLabels must each be called by one goroutine at a time, and all other methods are safe
// for concurrent use.
type Sums struct {
	recording Recording
	series    []series
	// logs is indexed by region, and has nil for the regions of other processes. own lists the logs
	// that are not nil.
	logs, own []*log
	// tables has a table for each worker. A table for each region would sum only a few values in
	// each bin and label.
	tables []table
	// safe is the time before which no failure can take a value back.
	safe atomic.Int64
	// isStopped is set once there is an observation that will end the recording.
	isStopped atomic.Bool
	// isInexact is set once series.isInexact is set for any counter.
	isInexact atomic.Bool

	_ padding
	// weight is the size of all tables in bytes.
	weight atomic.Int64

	// sieving guards the sieves of the series.
	sieving sync.Mutex
	// leastRanks holds the Sieve.Least of each series, for readers that do not hold sieving.
	leastRanks []atomic.Uint32
}

// padding keeps what different workers write in different cache lines.
type padding [128]byte

type series struct {
	Series
	// rowSize is 0 for a series without labels.
	rowSize int
	// isInexact is set once the order of a counter's increments matters.
	isInexact atomic.Bool
	// unsummed is what is left of Series.Unsummed.
	unsummed atomic.Int64
	// listedKeys counts the keys that NewLabels has returned.
	listedKeys int
	// sieve counts the places of all regions.
	sieve places.Sieve
}

type table struct {
	mu sync.Mutex
	// sums is nil while the table is empty.
	sums   Table
	weight int
	_      padding
}

// Process describes the process whose workers sum.
type Process struct {
	// Regions is the number of regions in the whole run. IsLocal reports whether a region runs in
	// this process.
	Regions int
	IsLocal func(region int) bool
	Workers int
	// LeastRanks is indexed by series. The sums raise each element to the rank below which the
	// sample needs no further places; see package places.
	LeastRanks []atomic.Uint32
}

// New returns empty sums.
func New(r Recording, p Process) *Sums {
	described := r.Series()
	s := &Sums{recording: r, series: make([]series, len(described)), logs: make([]*log, p.Regions),
		tables: make([]table, p.Workers), leastRanks: p.LeastRanks}
	for i, d := range described {
		x := &s.series[i]
		x.Series = d
		x.unsummed.Store(int64(d.Unsummed))
		if d.Keys != nil {
			x.rowSize = keyedSize
		} else if d.Labels > 0 {
			x.rowSize = sim.LabeledSize
		}
		if d.MayRound {
			s.forbid(x)
		}
	}
	for region := range s.logs {
		if p.IsLocal(region) {
			l := &log{worker: len(s.own) % p.Workers, added: make([]float64, len(described))}
			l.first.Store(int64(sim.Never))
			s.logs[region], s.own = l, append(s.own, l)
		}
	}
	return s
}

// Raise says that every observation before t has been passed to Keep, and will be recorded.
func (s *Sums) Raise(t sim.Time) {
	for {
		safe := s.safe.Load()
		if int64(t) <= safe || s.safe.CompareAndSwap(safe, int64(t)) {
			return
		}
	}
}

// ForbidCounters ends the summing of increments. It must be called before Raise passes the first
// increment, in any process, whose addition could round.
func (s *Sums) ForbidCounters() {
	for i := range s.series {
		if x := &s.series[i]; x.IsCounter {
			s.forbid(x)
		}
	}
}

func (s *Sums) forbid(counter *series) {
	if !counter.isInexact.Load() {
		counter.isInexact.Store(true)
		s.isInexact.Store(true)
	}
}

// IsInexact reports whether the order of some counter's increments matters.
func (s *Sums) IsInexact() bool { return s.isInexact.Load() }

// Stop ends all summing. It must be called before Raise passes an observation, in any process, that
// the recorder will refuse.
func (s *Sums) Stop() { s.isStopped.Store(true) }

// IsStopped reports whether summing has ended, by Stop or at an observation of this process.
func (s *Sums) IsStopped() bool { return s.isStopped.Load() }

// NewLabels returns the labels that the process has first observed since the last call. Several
// processes may exceed MaxKeys together, although none does alone.
func (s *Sums) NewLabels() (labels []Label) {
	for i := range s.series {
		x := &s.series[i]
		if x.Keys == nil {
			continue
		}
		for _, key := range x.Keys.from(x.listedKeys) {
			labels = append(labels, Label{uint16(i), key})
			x.listedKeys++
		}
	}
	return labels
}

// IsHeavy reports whether the tables should be taken soon. s may be nil.
func (s *Sums) IsHeavy() bool { return s != nil && s.weight.Load() > heavyTable*int64(len(s.tables)) }

// IsFull reports whether workers must wait until the tables are taken. s may be nil.
func (s *Sums) IsFull() bool { return s != nil && s.weight.Load() > 2*heavyTable*int64(len(s.tables)) }

// First returns the time of the earliest value that Take has not returned, or Never. It may be too
// late if Raise was called during the last Take.
func (s *Sums) First() sim.Time {
	first := sim.Never
	for _, l := range s.own {
		first = min(first, sim.Time(l.first.Load()))
	}
	return first
}

// IsLight reports whether there is so little to take that waiting for more would gain nothing.
func (s *Sums) IsLight() bool {
	untaken := int64(0)
	for _, l := range s.own {
		untaken += l.untaken.Load()
	}
	return untaken < lightValues
}

// IsAllSafe reports whether Raise has passed every value.
func (s *Sums) IsAllSafe() bool {
	safe := s.safe.Load()
	for _, l := range s.own {
		if l.last.Load() >= safe {
			return false
		}
	}
	return true
}

// Take returns observations that stand for the values and places which Raise has passed, in no
// order. With all, it also returns the later values and places, unsummed.
func (s *Sums) Take(all bool, team parallel.Team) (lists [][]sim.Observation) {
	var due []*log
	values := int64(0)
	for _, l := range s.own {
		if first := l.first.Load(); first < s.safe.Load() || (all && sim.Time(first) < sim.Never) {
			due, values = append(due, l), values+l.untaken.Load()
		}
	}
	if values < leastForTeam {
		team = parallel.Team{}
	}
	lists = make([][]sim.Observation, len(due))
	team.Each(len(due), func(k int) { lists[k] = s.takeLog(due[k], all) })
	team.Each(len(due), func(k int) { lists[k] = slices.DeleteFunc(lists[k], s.isNeedlessPlace) })
	if tables := s.takeTables(); len(tables) > 0 {
		lists = append(lists, s.recording.Merge(tables, team)...)
	}
	return slices.DeleteFunc(lists, func(list []sim.Observation) bool { return len(list) == 0 })
}

func (s *Sums) takeTables() (taken []Table) {
	for i := range s.tables {
		t := &s.tables[i]
		t.mu.Lock()
		if t.sums != nil {
			taken = append(taken, t.sums)
			s.weight.Add(-int64(t.weight))
			t.sums, t.weight = nil, 0
		}
		t.mu.Unlock()
	}
	return taken
}

// add adds values to a table that no other worker is using. It prefers the table with the given
// index.
func (s *Sums) add(index int, values []Value) {
	t := s.lockTable(index)
	defer t.mu.Unlock()
	if t.sums == nil {
		t.sums = s.recording.NewTable()
	}
	if grown := t.sums.Add(values); grown > 0 {
		t.weight += grown
		s.weight.Add(int64(grown))
	}
}

func (s *Sums) lockTable(index int) *table {
	for k := range s.tables {
		if t := &s.tables[(index+k)%len(s.tables)]; t.mu.TryLock() {
			return t
		}
	}
	t := &s.tables[index]
	t.mu.Lock()
	return t
}

// isNeedlessPlace reports whether o is a place whose rank has become too low for the sample. A
// place just below the least rank is still needed, because it makes the recorder's least rank rise
// to the same value.
func (s *Sums) isNeedlessPlace(o sim.Observation) bool {
	return o.Op == places.Op && uint32(places.Rank(&o))+1 < s.leastRanks[o.Series].Load()
}

// appendNeededPlaces appends those of the safe places whose rank is high enough for the sample of
// the whole run, and raises leastRanks for all regions. Otherwise each region would send a full
// sample.
func (s *Sums) appendNeededPlaces(needed, safe []sim.Observation) []sim.Observation {
	if s.isStopped.Load() { // the recording may end before these
		return append(needed, safe...)
	}
	s.sieving.Lock()
	defer s.sieving.Unlock()
	for i := range safe {
		o := &safe[i]
		sieve, rank := &s.series[o.Series].sieve, places.Rank(o)
		if rank >= sieve.Least {
			needed = append(needed, *o)
		}
		if sieve.Count(rank) {
			s.leastRanks[o.Series].Store(uint32(sieve.Least))
		}
	}
	return needed
}
