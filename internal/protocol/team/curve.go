package team

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/internal/sizing/forecast"
)

const (
	// usualLatency is the round trip between nodes that plan assumes.
	usualLatency = 200 * time.Microsecond
	// surpriseFactor is how far a time must be from the expected one to be more than noise.
	surpriseFactor = 2.5
	// latestMeasures is how many measures of one number of nodes count.
	latestMeasures = 5
)

// line is a function of the number of nodes. It is linear between its points, which are in order,
// and constant beyond them.
type line []point

type point struct{ nodes, value float64 }

func (l line) at(nodes float64) float64 {
	i := 0
	for i < len(l) && l[i].nodes < nodes {
		i++
	}
	if i == 0 || i == len(l) {
		return l[max(i-1, 0)].value
	}
	a, b := l[i-1], l[i]
	return a.value + float64((b.value-a.value)*((nodes-a.nodes)/(b.nodes-a.nodes)))
}

// curve gives the node time of a job in seconds. That is linear in the number of nodes under
// Amdahl's law, and constant if the job divides perfectly.
type curve line

// newCurve samples a wall time in seconds, on up to most nodes.
func newCurve(most int, seconds func(nodes int) float64) (c curve) {
	for n := 1; ; n = min(n+max(n/6, 1), most) {
		c = append(c, point{float64(n), float64(n) * seconds(n)})
		if n >= most {
			return c
		}
	}
}

// seconds returns the wall time.
func (c curve) seconds(nodes float64) float64 { return line(c).at(nodes) / nodes }

// times returns the curve multiplied by a factor.
func (c curve) times(factor line) curve {
	product := slices.Clone(c)
	for i, p := range c {
		product[i].value *= factor.at(p.nodes)
	}
	return product
}

// plannedCurve applies plan's costs to counts that are scaled to a length and a width.
func plannedCurve(c Counts, length, width float64, most int) curve {
	events := float64(c.Events) * width
	w := choice.Work{
		Events:  uint64(min(events, 1<<62)),
		Windows: uint64(min(float64(c.Windows), events)),
		Busy:    duration(float64(c.BusyMicros) / 1e6 * width),
	}
	return newCurve(most, func(nodes int) float64 {
		took := forecast.Rough(w, nodes, c.Workers, choice.Usual(usualLatency)).Total()
		return max(took, 1e-9) * length / c.Seconds
	})
}

// duration converts seconds, and keeps the sum of a few results from overflowing.
func duration(seconds float64) time.Duration {
	const longest = 20 * 365 * 24 * 3600
	if !(seconds > 0) {
		return 0
	}
	return time.Duration(min(seconds, longest) * float64(time.Second))
}

// spread returns the factor, at least 1, by which two positive numbers differ.
func spread(a, b float64) float64 { return max(a/b, b/a) }

// measure is the ratio of the time that a job took to what a curve says.
type measure struct {
	// nodes is the job's mean number.
	nodes, ratio float64
	// isSteady is set if it had one number of nodes nearly throughout.
	isSteady bool
}

// measuresOf compares records with a curve for a study, and returns those that can be believed.
// One surprise is an outlier. Two alike in a row are believed. If they contradict what the same
// number of nodes has shown before, the work has changed, and all before them is dropped.
func measuresOf(records []Record, s Study, c curve) (kept []measure) {
	var previous measure
	var previousSign int
	for _, r := range records {
		a := r.Account
		m := measure{nodes: a.meanNodes(), isSteady: 5*a.SteadyMillis >= 4*a.Millis}
		m.ratio = a.seconds() * (s.size() / r.Study.size()) / c.seconds(m.nodes)
		sign, wasSeen := surprise(kept, m)
		switch {
		case sign == 0:
			kept = append(kept, m)
		case sign != previousSign:
			previous, previousSign = m, sign
			continue
		case wasSeen:
			kept = []measure{previous, m}
		default:
			kept = append(kept, previous, m)
		}
		previousSign = 0
	}
	return kept
}

// surprise returns 1 or -1 if m is far above or below the latest measure with the nearest number
// of nodes, and otherwise 0. wasSeen is set if that number is much the same.
func surprise(kept []measure, m measure) (sign int, wasSeen bool) {
	if len(kept) == 0 {
		return 0, false
	}
	distance := func(other measure) float64 { return max(spread(other.nodes, m.nodes), 1.3) }
	nearest := kept[0]
	for _, other := range kept {
		if distance(other) <= distance(nearest) {
			nearest = other
		}
	}
	apart := spread(nearest.nodes, m.nodes)
	if spread(nearest.ratio, m.ratio) <= surpriseFactor*apart {
		return 0, false
	}
	return cmp.Compare(m.ratio, nearest.ratio), apart <= 1.3
}

// correction returns the median ratio at each number of nodes that was measured. A job that changed
// its number of nodes counts only where no steady one does.
func correction(measures []measure) (l line) {
	whole := func(m measure) float64 { return math.Round(m.nodes) }
	rest := slices.Clone(measures)
	slices.SortStableFunc(rest, func(a, b measure) int { return cmp.Compare(whole(a), whole(b)) })
	for len(rest) > 0 {
		var all, steady []float64
		nodes := whole(rest[0])
		for ; len(rest) > 0 && whole(rest[0]) == nodes; rest = rest[1:] {
			all = append(all, rest[0].ratio)
			if rest[0].isSteady {
				steady = append(steady, rest[0].ratio)
			}
		}
		if len(steady) > 0 {
			all = steady
		}
		latest := all[max(len(all)-latestMeasures, 0):]
		slices.Sort(latest)
		l = append(l, point{nodes, (latest[(len(latest)-1)/2] + latest[len(latest)/2]) / 2})
	}
	return l
}
