package record

import (
	"math"
	"slices"
	"sort"

	"github.com/simnode/simnode/sim"
)

// glanceRows is the maximum number of rows per table in a Glance.
const glanceRows = 200

// Query selects the contents of a Glance. Both types can be encoded as JSON.
type Query struct {
	// Now is the time that the run has reached.
	Now sim.Time
	// Rows selects the table rows with times in [From, To], instead of the series' bins.
	Rows     bool
	From, To sim.Time
}

// Glance is a snapshot of a recording in progress.
type Glance struct {
	// Starts are the start times of the bins that the run has reached.
	Starts []sim.Time
	// Bins holds each series' sim.Stats.Bins for those bins, with nil for NaN and infinities.
	Bins [][]*float64
	// Tables is indexed by series. The entries of series that are not tables are empty.
	Tables []GlanceTable
}

// GlanceTable holds evenly spaced rows out of the Count kept rows in the queried interval.
type GlanceTable struct {
	Count int
	Rows  []sim.Row[[]sim.Field]
}

// Glance reads a recording without changing it. It may be called from any goroutine at any time.
func (r *Recorder) Glance(q Query) *Glance {
	r.mu.Lock()
	defer r.mu.Unlock()
	g, now := &Glance{}, max(q.Now, r.now)
	if q.Rows {
		for _, s := range r.series {
			g.Tables = append(g.Tables, s.choose(q.From, q.To))
		}
		return g
	}
	for i, grid := 0, r.cursor.grid; i < grid.n && grid.start(i) < now; i++ {
		g.Starts = append(g.Starts, grid.start(i))
	}
	for _, s := range r.series {
		m := total(s.meter)
		if level, ok := m.(*gauge); ok { // stats advances a gauge, so use a copy
			copied := *level
			copied.bins, copied.at = slices.Clone(level.bins), slices.Clone(level.at)
			m = &copied
		}
		bins := make([]*float64, len(g.Starts))
		for i, v := range s.blankBefore(s.added, m.stats(now), r.cursor.grid).Bins[:len(bins)] {
			if !math.IsNaN(v) && !math.IsInf(v, 0) {
				bins[i] = &v
			}
		}
		g.Bins = append(g.Bins, bins)
	}
	return g
}

// total returns the meter for all labels of a series together.
func total(m meter) meter {
	if l, ok := m.(*labeled); ok {
		return l.total
	}
	return m
}

func (s *series) choose(from, to sim.Time) (t GlanceTable) {
	k := &s.kept
	first := sort.Search(len(k.times), func(i int) bool { return k.times[i] >= from })
	t.Count = max(0, sort.Search(len(k.times), func(i int) bool { return k.times[i] > to })-first)
	n := min(t.Count, glanceRows)
	for j := range n {
		i := first + j*t.Count/n
		t.Rows = append(t.Rows, sim.Row[[]sim.Field]{Time: k.times[i], Entity: k.entities[i], Row: s.info.RowFields(k.data[i*s.size:][:s.size])})
	}
	return t
}

// Level returns a gauge's level, a counter's total, a sample's last value or a table's number of
// rows. All but the first count from the warm-up. It is NaN for a sample without values.
func (r *Recorder) Level(series int) float64 {
	switch m := total(r.series[series].meter).(type) {
	case *gauge:
		return m.level
	case *counter:
		if m.rows {
			return float64(m.count)
		}
		return m.total.value()
	case *sample:
		if m.quantiles.n > 0 {
			return m.last
		}
	}
	return math.NaN()
}

// Statistics returns a state for Fork, without the rows of tables.
func (r *Recorder) Statistics() []byte {
	bare := &Recorder{options: r.options, cursor: r.cursor, now: r.now, warmUp: r.warmUp,
		editions: r.editions, prog: r.prog}
	for _, s := range r.series {
		bare.series = append(bare.series, &series{info: s.info, meter: s.meter, name: s.name,
			curves: s.curves, exact: s.exact})
	}
	return bare.encode(nil, nil)
}
