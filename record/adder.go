package record

import (
	"slices"

	"github.com/simnode/simnode/internal/sums"
	"github.com/simnode/simnode/sim"
)

// spooledValues is the number of values of each series that the members of a cluster, together,
// send unsummed if the recording has Rebin. The spool then has all values of a small run, so its
// timeline stays exact when it is resumed with a later end.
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
}

// NewAdder returns an Adder for one member of a cluster with the given number of members. o holds
// the Recorder's options. NewAdder returns nil if the program has nothing to sum or format.
func NewAdder(p *sim.Program, o Options, members int) (*Adder, error) {
	r, err := prepare(p, o)
	if err != nil {
		return nil, err
	}
	a := &Adder{recorder: r, members: members, lines: newLineFormatter(r)}
	if a.lines == nil && !slices.ContainsFunc(r.series, (*series).canBeSummed) {
		return nil, nil
	}
	return a, nil
}

// CountRecorded makes IsExact allow for what a resumed recording has counted before. One member
// must call it before the run continues.
func (a *Adder) CountRecorded(r *Recorder) {
	r.mu.Lock()
	defer r.mu.Unlock()
	a.mayRound = slices.ContainsFunc(r.series, (*series).mayRound)
}

// IsExact reports whether the counters that CountRecorded has seen hold small whole numbers. Only
// then can further increments be added in any order without rounding.
func (a *Adder) IsExact() bool { return !a.mayRound }

// Summing returns what the member's workers need to sum values, or nil if they cannot. It is for
// simnode itself, and no promise.
func (a *Adder) Summing() sums.Recording {
	unsummed := 0
	if a.recorder.options.Rebin && a.recorder.options.Level > Off {
		unsummed = spooledValues / a.members
	}
	if r := newSumming(a.recorder, unsummed); r != nil {
		return memberSumming{r}
	}
	return nil
}

// memberSumming is the sums.Recording of a member. It accepts every observation: a job with a
// rejected observation ends without statistics, so the sums need not stop there.
type memberSumming struct{ sums.Recording }

// Accepts implements sums.Recording.
func (memberSumming) Accepts(*sim.Observation) bool { return true }

// Count returns 0.
//
// Deprecated: Workers sum their own values.
func (a *Adder) Count(obs []sim.Observation) (increments int) { return 0 }

// Sum returns obs.
//
// Deprecated: Workers sum their own values.
func (a *Adder) Sum(obs []sim.Observation) []sim.Observation { return obs }

// SumSamples returns obs.
//
// Deprecated: Workers sum their own values.
func (a *Adder) SumSamples(obs []sim.Observation) []sim.Observation { return obs }

// Reduce does nothing. It implements node.Reducer.
//
// Deprecated: Workers sum their own values.
func (r *Recorder) Reduce(regions [][]sim.Observation) {}
