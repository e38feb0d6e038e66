package sim

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/edges"
	"github.com/simnode/simnode/internal/base/stats"
)

// AutoWarmup makes Final.Interval find the warm-up by the MSER rule.
const AutoWarmup Duration = -1

// Series is a Counter, Gauge or Sample, with or without labels, or a SeriesIndex.
type Series interface{ index() int }

// SeriesIndex names a series by its position in Program.Series.
type SeriesIndex int

func (s SeriesIndex) index() int { return int(s) }
func (s Counter) index() int     { return int(s.id) }
func (s Gauge) index() int       { return int(s.id) }
func (s Sample) index() int      { return int(s.id) }
func (s KeyedSeries) index() int { return int(s.id) }
func (s labeled) index() int     { return int(s.id) }

// Interval is an estimate of the long-run mean of a series. It can be used as a result as it is.
type Interval struct {
	// Mean is the mean after the warm-up, or NaN if there is nothing to average.
	Mean float64
	// Low and High enclose the long-run mean. They are NaN if Err is set.
	Low, High float64
	// Confidence is the level of the interval, such as 0.95.
	Confidence float64
	// Warmup is the initial period that was left out.
	Warmup Duration
	// Err says why the run supports no interval; package stats lists the usual reasons.
	Err error
}

// Interval estimates by batch means what a series averages in the long run: the level of a gauge
// over time, the values of a sample, or the count per second of a counter. The warm-up is at least
// f.WarmUp, and is rounded up to a whole number of Stats.Bins.
func (f *Final) Interval(s Series, warmup Duration, confidence float64) Interval {
	i := Interval{Mean: math.NaN(), Low: math.NaN(), High: math.NaN(), Confidence: confidence}
	switch {
	case !(confidence > 0 && confidence < 1):
		i.Err = fmt.Errorf("confidence %g: use a number between 0 and 1, such as 0.95", confidence)
	case warmup < 0 && warmup != AutoWarmup:
		i.Err = fmt.Errorf("warm-up %v: use a duration of at least 0, or sim.AutoWarmup", warmup)
	case s == nil || s.index() < 0 || s.index() >= len(f.Program.Series) || f.Measured == nil:
		i.Err = errors.New("the series was not recorded: use one that the model declares")
	default:
		i.Err = i.estimate(f.history(s.index()), warmup)
	}
	return i
}

func (i *Interval) estimate(h history, warmup Duration) error {
	var warmupErr error
	i.Warmup = warmup
	if warmup == AutoWarmup {
		i.Warmup, warmupErr = h.warmup()
	}
	cut, _ := slices.BinarySearch(h.starts, i.Warmup)
	mean, values := stats.Unweight(h.means[cut:], h.weights[cut:])
	if math.IsNaN(mean) {
		return stats.ErrTooShort
	}
	i.Mean, i.Warmup = mean, h.starts[cut]
	batches, err := stats.BatchMeans(values)
	if err = cmp.Or(warmupErr, err); err == nil {
		i.Low, i.High = batches.Interval(i.Confidence)
	}
	if i.Low < 0 {
		i.Low = stats.CutAtZero(i.Low, h.least(cut))
	}
	return err
}

// history holds the bins of a series that the run has completed, from the scenario's warm-up on.
type history struct {
	starts         []Duration
	means, weights []float64
}

// timeline is a Measured whose bins may reach beyond the end of the run; see package record.
type timeline interface {
	Intervals(until Time) (n int, span Time)
}

func (f *Final) history(series int) (h history) {
	st, end := f.Measured.Stats(series), f.Program.End
	if recording, ok := f.Measured.(timeline); ok {
		_, end = recording.Intervals(end)
	}
	n := len(st.Bins)
	if n == 0 {
		return h
	}
	h = history{make([]Duration, 0, n), make([]float64, 0, n), make([]float64, 0, n)}
	warmUp, kind := f.WarmUp(), f.Program.Series[series].Kind
	edge := edges.At(0, n, int64(end))
	for bin, mean := range st.Bins {
		start := Time(edge.Tick)
		edge = edge.Next()
		weight := Time(edge.Tick).Sub(start).Seconds()
		if Time(edge.Tick) > f.End {
			break
		}
		// A series that was added during the run lacks its first bins, and a part of the next one.
		isPartial := st.BinCounts == nil && math.IsNaN(st.Bins[max(bin-1, 0)])
		if start < warmUp || isPartial {
			continue
		}
		if st.BinCounts != nil {
			weight = float64(st.BinCounts[bin])
		} else if kind == CounterSeries || kind == TableSeries {
			mean /= weight
		}
		h.starts = append(h.starts, Duration(start))
		h.means = append(h.means, mean)
		h.weights = append(h.weights, weight)
	}
	return h
}

// least returns the lowest mean of the bins that have a value, from the bin first on.
func (h history) least(first int) float64 {
	least := math.Inf(1)
	for bin := first; bin < len(h.means); bin++ {
		if h.weights[bin] > 0 {
			least = min(least, h.means[bin])
		}
	}
	return least
}

// warmup applies MSER to the bins that have a value.
func (h history) warmup() (Duration, error) {
	starts := make([]Duration, 0, len(h.starts))
	means := make([]float64, 0, len(h.means))
	for bin, weight := range h.weights {
		if weight > 0 {
			starts, means = append(starts, h.starts[bin]), append(means, h.means[bin])
		}
	}
	cut, err := stats.MSER(means)
	if err != nil {
		return 0, err
	}
	return starts[cut], nil
}

// String returns text such as "3.71 to 4.42 (95 %)", or the reason why there is no interval.
func (i Interval) String() string {
	if i.Err != nil {
		return i.Err.Error()
	}
	_, low, high := stats.Format(i.Mean, i.Low, i.High)
	return fmt.Sprintf("%s to %s (%.6g %%)", low, high, 100*i.Confidence)
}

// MarshalJSON writes mean, low, high, confidence, warmup_s and, if Err is set, problem. Missing
// numbers are null.
func (i Interval) MarshalJSON() ([]byte, error) {
	fields := map[string]any{}
	for name, x := range map[string]float64{"mean": i.Mean, "low": i.Low, "high": i.High, "confidence": i.Confidence, "warmup_s": i.Warmup.Seconds()} {
		fields[name] = x
		if math.IsNaN(x) || math.IsInf(x, 0) {
			fields[name] = nil
		}
	}
	if i.Err != nil {
		fields["problem"] = i.Err.Error()
	}
	return json.Marshal(fields)
}
