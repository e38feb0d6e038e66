package record

import (
	"slices"
	"sync/atomic"

	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/sim"
)

// spooledValues is the number of values of each series that the members of a cluster, together,
// send unsummed if the recording has Rebin. The spool then has all values of a small run, so it
// can be resumed with any timeline.
const spooledValues = 4096

// Adder lets one member of a cluster do the work of a Recorder for its own observations: it sums
// increments and values, and formats rows. It implements node.Adder.
type Adder struct {
	// recorder has no files, and only describes the series.
	recorder *Recorder
	members  int
	// lines is nil unless the recording has rows in CSV files.
	lines *lineFormatter
	// mayRound is set if the recording has counted a fraction or a large number.
	mayRound bool
	// recorded holds the labels that the recording had when it was resumed.
	recorded []sums.Label
	// kept is zero unless the resumed recording has other bins than the members expect.
	kept sums.Grid
	// grid holds the bins in which the member's workers sum.
	grid atomic.Pointer[grid]
}

// NewAdder returns an Adder for one member of a cluster with the given number of members. o holds
// the Recorder's options. NewAdder returns nil if the program has nothing to sum or format.
func NewAdder(p *sim.Program, o Options, members int) (*Adder, error) {
	r, err := prepare(p, o)
	if err != nil {
		return nil, err
	}
	a := &Adder{recorder: r, members: members, lines: newLineFormatter(r)}
	a.grid.Store(r.ownGrid())
	if a.lines == nil && !slices.ContainsFunc(r.series, (*series).canBeSummed) {
		return nil, nil
	}
	return a, nil
}

// CountRecorded makes IsExact, TakeRecordedLabels and KeptGrid allow for what a resumed recording
// has counted before. One member must call it before the run continues.
func (a *Adder) CountRecorded(r *Recorder) {
	r.mu.Lock()
	defer r.mu.Unlock()
	a.mayRound = slices.ContainsFunc(r.series, (*series).mayRound)
	if g := r.cursor.grid; !g.joins(a.recorder.cursor.grid) {
		a.kept = sums.Grid{Bins: g.n, End: g.end}
	}
	for i, s := range r.series {
		if !isKeyed(s.info) {
			continue
		}
		for _, key := range s.meter.(*labeled).keys {
			a.recorded = append(a.recorded, sums.Label{Series: uint16(i), Key: key})
		}
	}
}

// TakeRecordedLabels returns the labels that CountRecorded has seen, and nil at later calls.
func (a *Adder) TakeRecordedLabels() []sums.Label {
	labels := a.recorded
	a.recorded = nil
	return labels
}

// KeptGrid returns the bins of the recording that CountRecorded has seen, if all members must pass
// them to UseGrid. Otherwise it returns the zero value.
func (a *Adder) KeptGrid() sums.Grid { return a.kept }

// UseGrid sets the bins in which the member sums. It must be called before the first value is summed.
func (a *Adder) UseGrid(g sums.Grid) { a.grid.Store(new(newGrid(g.Bins, g.End))) }

// IsExact reports whether the counters that CountRecorded has seen hold small whole numbers. Only
// then can further increments be added in any order without rounding.
func (a *Adder) IsExact() bool { return !a.mayRound }

// Summing returns what the member's workers need to sum values, or nil if they cannot.
func (a *Adder) Summing() sums.Recording {
	unsummed := 0
	if a.recorder.options.Rebin && a.recorder.options.Level > Off {
		unsummed = spooledValues / a.members
	}
	return newSumming(a.recorder, a.grid.Load, unsummed)
}
