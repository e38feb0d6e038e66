package stats

import (
	"errors"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/edges"
)

// Reasons why one run supports no interval.
var (
	ErrTooShort   = errors.New("too few observations for an interval: run for longer")
	ErrConstant   = errors.New("the series changes too rarely for an interval: run for longer")
	ErrUnsettled  = errors.New("the series has not settled in the first half of the run: run for longer")
	ErrCorrelated = errors.New("successive batches are correlated, so an interval would be too narrow: run for longer")
)

const (
	batches = 10 // per interval; more gain little (Schmeiser 1982)
	// testBatches is the number of batches for estimating correlation and skewness, which are hard
	// to detect in only a few.
	testBatches = 8 * batches
	// maxCorrelation is the limit for the short test batches. Below it, batches eight times as long
	// have a correlation of at most about 0.1.
	maxCorrelation = 0.5
	// minChanges guards against a series that changes too rarely to reveal its variance, such as
	// one whose rare event never happened.
	minChanges = 2 * batches
	// settledCrossings is the number of crossings of its mean after which a series counts as
	// independent of its start.
	settledCrossings = 4
)

// MSER returns how many leading values to discard as warm-up: the number that minimizes the
// marginal standard error of the rest (White 1997). It returns ErrUnsettled if that is more than
// half of them.
//
// That rule alone also cuts off chance peaks, which biases the mean of a queue. So the warm-up ends
// at the latest when the values have crossed the mean of the rest a few times (Fishman 1973).
func MSER(values []float64) (int, error) {
	if len(values) < batches {
		return 0, ErrTooShort
	}
	var rest Moments
	cut := len(values)
	least := math.Inf(1)
	mean := 0.0
	for i := len(values) - 1; i >= 0; i-- {
		rest.Add(values[i])
		n := float64(rest.N)
		// A short tail can have low variance by chance, so it is not a candidate.
		if e := rest.squares / (n * n); rest.N >= len(values)/4 && e <= least {
			cut = i
			least = e
			mean = rest.Mean
		}
	}
	if cut > len(values)/2 {
		return 0, ErrUnsettled
	}
	for i, crossed := 1, 0; i < cut; i++ {
		if (values[i] > mean) != (values[i-1] > mean) {
			crossed++
		}
		if crossed == settledCrossings {
			return i, nil
		}
	}
	return cut, nil
}

// Unweight returns the weighted mean of values, and equally weighted values that have this mean and
// give it the right standard error (the linearized ratio estimator). Values of weight 0 are
// ignored; with no others, all is NaN.
func Unweight(values, weights []float64) (mean float64, equal []float64) {
	var sum, total float64
	for i, w := range weights {
		if w > 0 {
			sum, total = sum+fp.Unfused(w*values[i]), total+w
		}
	}
	mean, equal = sum/total, make([]float64, len(values))
	for i, w := range weights {
		equal[i] = mean
		if w > 0 {
			equal[i] += (values[i] - mean) * w * float64(len(values)) / total
		}
	}
	return mean, equal
}

// Batches is an estimate of the mean of a steady series.
type Batches struct {
	mean, stderr float64
	skewness     float64 // of the mean
}

// BatchMeans divides successive, equally weighted values of a steady series into 10 batches. It
// returns ErrTooShort, ErrConstant or ErrCorrelated if the means of the batches cannot be treated
// as independent and roughly normal.
func BatchMeans(values []float64) (Batches, error) {
	if len(values) < testBatches {
		return Batches{}, ErrTooShort
	}
	if changesRarely(values) {
		return Batches{}, ErrConstant
	}
	mean := runningMean(values)
	short, long := deviations(values, mean, testBatches), momentsOf(deviations(values, mean, batches))
	if autocorrelation(short) > maxCorrelation {
		return Batches{}, ErrCorrelated
	}
	return Batches{mean, long.StdErr(), Skewness(short) / math.Sqrt(testBatches)}, nil
}

// Interval returns Student's t interval, widened on the side of the long tail (Willink 2005): a run
// that misses the rare long queues has both a low mean and a low variance. Both ends are NaN for a
// confidence outside (0, 1).
func (b Batches) Interval(confidence float64) (low, high float64) {
	return Difference{b.mean, b.stderr, batches - 1}.SkewedInterval(confidence, b.skewness)
}

// SkewedInterval is Interval, widened on the side of the long tail (Willink 2005). skewness is that
// of the estimate: for the mean of n values, their Skewness divided by the root of n.
func (d Difference) SkewedInterval(confidence, skewness float64) (low, high float64) {
	if !(d.Freedom > 0) {
		return math.NaN(), math.NaN()
	}
	t := critical(studentQuantile(d.Freedom), confidence)
	reach := func(skewness float64) float64 {
		shifted := t - skewness/6
		cube := 1 + fp.Unfused(skewness*shifted)
		root := math.Copysign(fp.Pow(math.Abs(cube), 1.0/3), cube)
		return fp.Unfused(d.StdErr * max(t, 3*shifted/(fp.Unfused(root*root)+root+1)))
	}
	return d.Mean - reach(skewness), d.Mean + reach(-skewness)
}

// changesRarely reports whether the values change fewer than minChanges times.
func changesRarely(values []float64) bool {
	changes := 0
	for i := 1; i < len(values) && changes < minChanges; i++ {
		if !alike(values[i], values[i-1]) {
			changes++
		}
	}
	return changes < minChanges
}

// alike reports whether two values differ by no more than rounding errors.
func alike(x, y float64) bool { return math.Abs(x-y) <= 1e-12*math.Abs(x) }

// deviations returns how far the means of n batches are from mean. Their sizes may differ by one,
// so each is weighted by its size.
func deviations(values []float64, mean float64, n int) []float64 {
	out := make([]float64, n)
	edge := edges.At(0, n, int64(len(values)))
	for i := range out {
		from := edge.Tick
		edge = edge.Next()
		sum := 0.0
		for _, x := range values[from:edge.Tick] {
			sum += (x - mean) * float64(n) / float64(len(values))
		}
		out[i] = sum
	}
	return out
}

// Skewness returns the sample skewness, or 0 if the values are constant or fewer than three.
func Skewness(values []float64) float64 {
	m := momentsOf(values)
	sum := 0.0
	n := float64(m.N)
	deviation := math.Sqrt(m.Variance())
	if deviation == 0 || n < 3 {
		return 0
	}
	for _, x := range values {
		z := (x - m.Mean) / deviation
		sum += fp.Unfused(z * z * z)
	}
	return sum * n / ((n - 1) * (n - 2))
}

// autocorrelation returns the correlation of successive values, or 0 if they are constant.
func autocorrelation(values []float64) float64 {
	m := momentsOf(values)
	if m.squares == 0 {
		return 0
	}
	sum := 0.0
	for i, x := range values[1:] {
		sum += fp.Unfused((x - m.Mean) * (values[i] - m.Mean))
	}
	return sum / m.squares
}

// runningMean is the Mean of momentsOf, to the last bit.
func runningMean(values []float64) (mean float64) {
	for i, x := range values {
		mean += (x - mean) / float64(i+1)
	}
	return mean
}

func momentsOf(values []float64) (m Moments) {
	for _, x := range values {
		m.Add(x)
	}
	return m
}
