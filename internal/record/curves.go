package record

import (
	"encoding/binary"
	"iter"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// curves holds the bins of each label of a series that sim.Program.ByLabel names, or that counts
// the agents of a swarm.
type curves struct {
	kind sim.SeriesKind
	grid grid
	// exact is series.exact.
	exact bool
	// byLabel has a meter, of which only the bins are used, by the index or key of a label.
	byLabel map[uint64]meter
	// since is the time of the fork or resume that first asked for the curves, or 0.
	since sim.Time
	// decoded is the current observation; a local variable would escape to the heap.
	decoded sim.Observation
}

func newCurves(kind sim.SeriesKind, g grid, exact bool) *curves {
	return &curves{kind: kind, grid: g, exact: exact, byLabel: map[uint64]meter{}}
}

// wantsCurves reports whether a series gets a curve for each label. A swarm's gauge needs no request
// if the run has files or a report, since the sum of its kinds hides what becomes of them.
func (r *Recorder) wantsCurves(s *series) bool {
	if !s.hasLabels() {
		return false
	}
	return slices.Contains(r.prog.ByLabel, s.info.Name) || (r.options.Level != Off && countsKinds(r.prog, s.info))
}

// countsKinds reports whether a series is the gauge of a swarm with several kinds of agents, which
// has the name of the swarm's blocks.
func countsKinds(p *sim.Program, info *sim.SeriesInfo) bool {
	if info.Kind != sim.GaugeSeries || len(info.Labels) < 2 {
		return false
	}
	blocks := slices.IndexFunc(p.Kinds, func(k *sim.KindInfo) bool { return k.Name == info.Name })
	return blocks >= 0 && p.Declared().Agents[blocks] != nil
}

// dropUnaskedCurves lets a recording that has begun without the curves of a swarm go on without
// them, unless the scenario asks for them. Adding the curves would cost a second pass over the
// spool, or a warning.
func (r *Recorder) dropUnaskedCurves(from *saved) {
	for i, s := range r.series {
		beganWithout := from.curves[s.info.Name] == nil && !from.lacks(i)
		if beganWithout && !slices.Contains(r.prog.ByLabel, s.info.Name) {
			s.curves = nil
		}
	}
}

func (c *curves) of(label uint64) meter {
	m := c.byLabel[label]
	if m == nil {
		m = withSums(newMeter(&sim.SeriesInfo{Kind: c.kind}, c.grid, 0), c.exact)
		c.byLabel[label] = m
	}
	return m
}

// observe adds an observation to the meter of the series, and to the curve of its label.
func (s *series) observe(o *sim.Observation, bin int, counts bool) {
	s.meter.observe(o, bin, counts)
	c := s.curves
	if c == nil {
		return
	}
	label, _ := s.labelAndValue(o)
	c.decoded.Time = o.Time
	_, c.decoded.Op, c.decoded.Value = o.Labeled()
	c.of(label).observe(&c.decoded, bin, false)
}

// curve returns the meter of the curve of label i, in the order of sim.Stats.ByLabel.
func (s *series) curve(i int) meter {
	if l := s.meter.(*labeled); l.byKey != nil {
		return s.curves.of(l.keys[i])
	}
	return s.curves.of(uint64(i))
}

// finishCurves adds the bins of each label to the statistics of a series.
func (r *Recorder) finishCurves(s *series, end sim.Time) {
	for i := range s.stats.ByLabel {
		st := s.blankBefore(max(s.added, s.curves.since), s.curve(i).stats(end), r.cursor.grid)
		r.cursor.grid.blank(st.Bins, end)
		st = r.untilEnd(st)
		s.stats.ByLabel[i].Bins = st.Bins
		s.stats.ByLabel[i].BinCounts = st.BinCounts
	}
}

// Curves iterates, after Finish, over the labels of a series and their statistics. It yields
// nothing unless sim.Program.ByLabel names the series, or the series counts the kinds of a swarm.
func (r *Recorder) Curves(series int) iter.Seq2[string, sim.Stats] {
	return func(yield func(string, sim.Stats) bool) {
		s := r.series[series]
		for i, st := range s.stats.ByLabel {
			if s.curves == nil || !yield(s.labelName(i, st.Key), st) {
				return
			}
		}
	}
}

// encodeCurves returns the section tagCurves, or nil if no series has curves.
func (r *Recorder) encodeCurves() (b []byte) {
	for _, s := range r.series {
		if s.curves == nil {
			continue
		}
		data := binary.AppendUvarint(nil, uint64(s.curves.since))
		for i := range s.meter.(*labeled).each {
			data = s.curve(i).save(data)
		}
		b = appendNamed(b, s.info.Name, data)
	}
	return b
}

// asksNewCurves reports whether the recorder needs curves that a state does not have.
func (r *Recorder) asksNewCurves(from *saved) bool {
	return slices.ContainsFunc(r.series, func(s *series) bool {
		return s.curves != nil && from.curves[s.info.Name] == nil
	})
}

// restoreCurves continues the curves of a state, and begins those that it lacks. The series must
// have the meters of that state.
func (r *Recorder) restoreCurves(from *saved) error {
	for i := range r.series {
		if err := r.restoreCurvesOf(i, from); err != nil {
			return err
		}
	}
	return nil
}

func (r *Recorder) restoreCurvesOf(i int, from *saved) error {
	s := r.series[i]
	if s.curves == nil || from.lacks(i) {
		return nil
	}
	if from.curves[s.info.Name] == nil {
		s.beginCurves(max(r.options.ResumeAt, from.now))
	} else if !s.loadCurves(from, from.model.matches[i].labels) {
		return damagedState("the curves of series %s are invalid", s.info.Name)
	}
	if s.curves.since > 0 {
		r.warnings = append(r.warnings, warning.Markf(warning.IncompleteOutput, s.info.Name,
			"the curves by label of %q, and their totals "+
				"over time, begin at %v: for all of them, set record.by_label from the start of the run",
			s.info.Name, s.curves.since))
	}
	return nil
}

func (s *series) beginCurves(at sim.Time) {
	s.curves.since = at
	for i, m := range s.meter.(*labeled).each {
		if g, ok := m.(*gauge); ok {
			s.curve(i).(*gauge).level = g.level
		}
	}
}

// loadCurves reports whether the saved curves are valid. numbers holds the present index of each
// saved label, and is empty for a series by key.
func (s *series) loadCurves(from *saved, numbers []int) bool {
	in := newReader(from.curves[s.info.Name])
	wanted := s.curves.grid
	s.curves.grid = from.grid
	s.curves.since = sim.Time(in.integer(math.MaxInt64))
	for i := range s.meter.(*labeled).keys {
		numbers = append(numbers, i)
	}
	for _, i := range numbers {
		m := s.curve(i)
		m.load(in, from.now)
		joinBins(m, from.grid, wanted)
	}
	s.curves.grid = wanted
	return in.Err() == nil && in.Len() == 0
}
