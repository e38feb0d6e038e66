package sweep

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

const (
	// maxIntervals is how many values a curve has at most, unless the scenario sets record.interval.
	maxIntervals = 288
	// maxValues is how many values the curves of one run have at most, with those of all labels.
	maxValues = 30_000
	// maxDeclared is how many of a model's series a message lists.
	maxDeclared = 30
)

// Curve is a series over the time of one run, with a value for each interval: the average level of
// a gauge, the mean of a sample, or the running total of a counter or of a table's rows.
type Curve struct {
	// Step is the length of an interval in seconds. The last one may be shorter.
	Step float64 `json:"step"`
	// End is the planned end of the run in seconds.
	End float64 `json:"end"`
	// Total is set for a running total, whose values belong to the ends of their intervals. Other
	// values belong to the middles.
	Total bool   `json:"total,omitempty"`
	Unit  string `json:"unit,omitempty"`
	// Values are 32-bit floats in little-endian order, to spare ledgers and a cluster's log.
	Values []byte `json:"values"`
	// Labels is empty unless record.by_label names the series.
	Labels []LabelCurve `json:"labels,omitempty"`
	// Sample is set for the means of a sample.
	Sample bool `json:"sample,omitempty"`
}

// LabelCurve holds the Values of a Curve for one label.
type LabelCurve struct {
	Label  string `json:"label"`
	Values []byte `json:"values"`
}

func (c Curve) intervals() int { return min(len(c.Values)/4, maxValues) }

func (c Curve) value(i int) float64 {
	return float64(math.Float32frombits(binary.LittleEndian.Uint32(c.Values[4*i:])))
}

// time returns the time in seconds to which a value belongs.
func (c Curve) time(i int) float64 {
	stop := fp.Unfused(float64(i+1) * c.Step)
	if i == c.intervals()-1 {
		stop = c.End
	}
	if c.Total {
		return stop
	}
	return fp.Unfused((fp.Unfused(float64(i)*c.Step) + stop) / 2)
}

// At interpolates the curve. It returns NaN outside the run, and for a sample without values in
// the interval of that time.
func (c Curve) At(seconds float64) float64 {
	n := c.intervals()
	if n == 0 || !(c.Step > 0 && seconds >= 0 && seconds <= c.End) {
		return math.NaN()
	}
	i := int(min(seconds/c.Step, float64(n-1)))
	t := c.time(i)
	y := c.value(i)
	other := i + 1
	if seconds < t {
		other = i - 1
	}
	switch {
	case other < 0 && c.Total:
		return y * seconds / t
	case other < 0 || other == n || !finite(c.value(other)):
		return y
	}
	return y + fp.Unfused((c.value(other)-y)*((seconds-t)/(c.time(other)-t)))
}

// newCurve makes a curve from the bins of a series, of which a model with steps can have many.
func newCurve(info sim.SeriesInfo, r replicate.Result) Curve {
	st := r.Series[info.Name]
	each := (len(st.Bins)-1)/maxIntervals + 1
	if r.Timeline.Interval > 0 {
		each = 1
	}
	width := r.Timeline.Span.Seconds() / float64(max(len(st.Bins), 1))
	c := Curve{
		Step: width * float64(each), End: r.Timeline.End.Seconds(), Unit: info.Unit,
		Total:  info.Kind == sim.CounterSeries || info.Kind == sim.TableSeries,
		Sample: info.Kind == sim.SampleSeries,
	}
	stopped := r.End < r.Timeline.End
	c.Values = c.encode(st, each, stopped)
	for i, label := range info.Labels {
		c.Labels = append(c.Labels, LabelCurve{label, c.encode(st.ByLabel[i], each, stopped)})
	}
	return c
}

// encode returns Curve.Values for the bins of st. each is the number of bins per value, and stopped
// is set if the model has stopped its run early.
func (c Curve) encode(st sim.Stats, each int, stopped bool) (values []byte) {
	// Levels and totals stay as they are once a model has stopped its run. Leaving such a run out
	// would leave only the long runs in the statistics of late times.
	reached := len(st.Bins)
	for stopped && reached > 0 && math.IsNaN(st.Bins[reached-1]) {
		reached--
	}
	total := 0.0
	for from := 0; from < len(st.Bins); from += each {
		sum, weight := 0.0, 0.0
		for i := from; i < min(from+each, len(st.Bins)); i++ {
			x, w := st.Bins[i], 1.0
			switch {
			case c.Sample:
				w = float64(st.BinCounts[i])
			case i >= reached && c.Total:
				w = 0
			case i >= reached:
				x = st.Last
			}
			if w > 0 {
				sum, weight = sum+fp.Unfused(x*w), weight+w
			}
		}
		value := sum / weight
		if c.Total && !math.IsNaN(sum) { // there are no bins from before a series was added
			total += sum
			value = total
		}
		values = binary.LittleEndian.AppendUint32(values, math.Float32bits(float32(value)))
	}
	return values
}

// fitCurve returns the key of the curve that a fit compares with observations. That curve ends with
// them, so a row does not serve observations that end at another time.
func (s *Sweep) fitCurve(series string) string {
	return fmt.Sprintf("%s until %d", series, int64(s.lastObserved))
}

// setCurves keeps the series that the sweep follows over time.
func (s *Sweep) setCurves(row *Row, r replicate.Result) error {
	declared := r.Timeline.Series
	for _, info := range declared {
		if slices.Contains(s.followed, info.Name) {
			row.setCurve(info.Name, newCurve(info, r))
		}
		if s.Fit != nil && slices.Contains(s.followed, s.fitCurve(info.Name)) {
			row.setCurve(s.fitCurve(info.Name), newCurve(info, *cmp.Or(r.Early, &r)))
		}
	}
	if _, lacks := s.lacksCurve(*row); lacks {
		for _, info := range declared[:min(len(declared), maxDeclared)] {
			row.Declared = append(row.Declared, info.Name)
		}
	}
	return row.limitCurves()
}

// limitCurves drops and refuses curves that are too large for a ledger.
func (r *Row) limitCurves() error {
	values := 0
	for _, c := range r.Curves {
		values += len(c.Values) / 4 * (1 + len(c.Labels))
	}
	if values <= maxValues {
		return nil
	}
	r.Curves = nil
	return fmt.Errorf("the curves of a run have %d values, but a sweep keeps at most %d: use a longer "+
		"record.interval, or fewer series in sweep.over_time or record.by_label", values, maxValues)
}

func (r *Row) setCurve(name string, c Curve) {
	if r.Curves == nil {
		r.Curves = map[string]Curve{}
	}
	r.Curves[name] = c
}

// lacksCurve returns the first series that the sweep follows and a row does not have.
func (s *Sweep) lacksCurve(r Row) (name string, lacks bool) {
	for _, name := range s.followed {
		if _, has := r.Curves[name]; !has {
			return strings.TrimSuffix(name, s.fitCurve("")), true
		}
	}
	return "", false
}

// checkCurves refuses a row that lacks a series that the sweep follows.
func (s *Sweep) checkCurves(r Row) error {
	name, lacks := s.lacksCurve(r)
	if !lacks {
		return nil
	}
	return usage.Errorf("%s: model %s has no series %q to follow over time at point %d: %sit has %s",
		s.Spec.Name, s.Template.Model.Name, name, r.Point, spelling.DidYouMean(name, r.Declared),
		cmp.Or(strings.Join(r.Declared, ", "), "none"))
}

// rowsAtOnce is how many rows of a point are in memory at once.
func (s *Sweep) rowsAtOnce() int {
	if len(s.followed) > 1 || (len(s.followed) > 0 && s.Template.HasTimeline) {
		return spanSize
	}
	return mostRowsAtOnce
}
