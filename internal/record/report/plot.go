package report

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"

	"github.com/simnode/simnode/internal/live/stretched"
	"github.com/simnode/simnode/internal/results/spans"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

const (
	// maxSteps is the maximum number of steps in a line. If there are more bins, neighbours are
	// averaged.
	maxSteps = 720
	// maxBars is the maximum number of regions in a bar chart.
	maxBars = 1024
	// largest is the largest magnitude that is drawn. Beyond it, differences along an axis are
	// meaningless.
	largest = 1e200
)

// Line is a series over time. Values has one value per bin, or NaN for a bin without one.
type Line struct {
	Values []float64
	// Colour is the index of a picture.Category.
	Colour int
}

// drawable reports whether there is a value to draw.
func drawable(values []float64) bool { return slices.ContainsFunc(values, fits) }

// period is the simulated time that a plot shows.
type period struct {
	// from is the time at the left edge. warmUp and end count from there.
	from, warmUp, end sim.Time
	// iterations are those to be marked.
	iterations sim.Iterations
	// isIteration says that the plot lies within one iteration, from whose start times count.
	isIteration bool
	clock       spans.Clock
	// start is the time of the run at the left edge, whatever the iteration.
	start sim.Time
	// stretched holds the spans of reduced detail, in times of the run.
	stretched []stretched.Span
}

// binSeconds returns the length of one of n bins.
func (d period) binSeconds(n int) float64 { return max(d.end, 1).Seconds() / float64(max(n, 1)) }

func (d period) svg(p *plot) string {
	return d.shadeWarmUp(p) + d.shadeStretch(p) + d.markIterations(p)
}

// markIterations numbers the iterations and draws a line at the start of each, as far as there is
// room.
func (d period) markIterations(p *plot) string {
	const leastGap = 24 // pixels
	var lines, numbers string
	previous := math.Inf(-1)
	for i := range d.iterations.Count {
		start := d.iterations.Period.Mul(int64(i))
		x := p.x.pixel(p.x.high * float64(start) / float64(d.end))
		hasRoom := x-previous >= leastGap && x+textWidth(fmt.Sprint(i+1)) <= p.x.end
		if sim.Time(start) < d.end && hasRoom {
			lines += fmt.Sprintf("M%.5g,%.5gV%.5g", x, p.y.start, p.y.end)
			numbers += text(x+3, p.y.end+picture.TextSize, fmt.Sprint(i+1), ` text-anchor="start"`)
			previous = x
		}
	}
	return path(lines, stroke(picture.Border, 1)+` stroke-dasharray="3 3"`) + numbers
}

func (d period) shadeWarmUp(p *plot) string {
	if d.warmUp <= 0 || d.end <= 0 {
		return ""
	}
	edge := p.x.pixel(p.x.high * float64(d.warmUp) / float64(d.end))
	left := p.x.start
	outline := fmt.Sprintf("M%.5g,%.5gH%.5gV%.5gH%.5g", left, p.y.start, edge, p.y.end, left)
	return path(outline, picture.Border.Fill()+` fill-opacity="0.25"`)
}

func plotSeries(s Series, d period) ([]byte, error) {
	m := measureOf(d, s)
	return plotLines([]Line{{Values: m.bins(s, d)}}, d, m.title(s.Name), s.counts())
}

// counts reports whether each bin of the series is a total rather than an average.
func (s Series) counts() bool { return s.Kind == sim.CounterSeries || s.Kind == sim.TableSeries }

// roundedDuration formats a duration, with three digits if the exact text is long.
func roundedDuration(d sim.Duration) string {
	if exact := d.String(); len(exact) <= len("1m30s") {
		return exact
	}
	unit := timeUnitOf(sim.Time(d))
	return fmt.Sprintf("%.3g %s", d.Seconds()/unit.seconds, unit.name)
}

func plotLoad(load [][]float64, d period) ([]byte, error) {
	var lines []Line
	bins := 0
	for i, values := range load {
		lines = append(lines, Line{values, i})
		bins = max(bins, len(values))
	}
	if len(load) > picture.Categories {
		lines = envelope(load, bins)
	}
	per, _ := rateFor(d, "").forBins(d.binSeconds(bins))
	for i, l := range lines {
		lines[i].Values = scaled(l.Values, per.seconds/d.binSeconds(len(l.Values)))
	}
	return plotLines(lines, d, "events (per simulated "+per.name+")", true)
}

// plotEventRate draws the events of all regions, given those per simulated second in each bin.
func plotEventRate(perSecond []float64, d period) ([]byte, error) {
	per, _ := rateFor(d, "1/s").forBins(d.binSeconds(len(perSecond)))
	line := Line{Values: scaled(perSecond, per.seconds)}
	return plotLines([]Line{line}, d, "events (per simulated "+per.name+")", true)
}

// envelope returns lines for the maximum, mean and minimum in each bin.
func envelope(load [][]float64, bins int) []Line {
	top := make([]float64, bins)
	mean := make([]float64, bins)
	bottom := make([]float64, bins)
	for i := range bins {
		top[i] = math.Inf(-1)
		bottom[i] = math.Inf(1)
		total, n := 0.0, 0
		for _, values := range load {
			if i < len(values) && !math.IsNaN(values[i]) {
				top[i], bottom[i] = max(top[i], values[i]), min(bottom[i], values[i])
				total, n = total+values[i], n+1
			}
		}
		mean[i] = total / float64(n) // NaN if all were NaN
	}
	return []Line{{top, 1}, {mean, 0}, {bottom, 2}}
}

func plotLines(lines []Line, d period, label string, zero bool) ([]byte, error) {
	p := &plot{layers: []layer{d}}
	low, high := math.Inf(1), math.Inf(-1)
	for _, l := range lines {
		l.Values = downsample(l.Values)
		for _, v := range l.Values {
			if fits(v) {
				low, high = min(low, v), max(high, v)
			}
		}
		p.layers = append(p.layers, l)
	}
	if low > high {
		return nil, errors.New("no values to plot")
	}
	p.x = d.timeScale()
	if d.warmUp > 0 {
		p.x.title += "; the warm-up is shaded"
	}
	if len(d.stretchedShares()) > 0 {
		p.x.title += "; reduced detail is tinted orange"
	}
	if d.iterations.Count > 0 {
		p.x.title += "; iterations are numbered"
	}
	p.y = valueScale(label, low, high, zero)
	return p.render(), nil
}

// valueScale returns the vertical scale for values in [low, high].
func valueScale(title string, low, high float64, zero bool) scale {
	low, high = valueRange(low, high, zero)
	return scale{title: title, low: low, high: high, ticks: ticks(low, high, niceStep((high-low)/6))}
}

// valueRange returns the padded axis range for values in [low, high].
func valueRange(low, high float64, zero bool) (float64, float64) {
	if zero || (low > 0 && low < high/2) {
		low, high = min(low, 0), max(high, 0)
	}
	pad := (high - low) * 0.05
	if pad == 0 {
		pad = max(math.Abs(high)*0.05, 1)
		if low >= 0 && low-pad < 0 {
			return 0, high + pad
		}
	}
	if low != 0 {
		low -= pad
	}
	return low, high + pad
}

// downsample averages neighbouring values until there are at most maxSteps.
func downsample(values []float64) []float64 {
	if len(values) <= maxSteps {
		return values
	}
	out := make([]float64, maxSteps)
	for i := range out {
		total, n := 0.0, 0
		for _, v := range values[i*len(values)/maxSteps : (i+1)*len(values)/maxSteps] {
			if !math.IsNaN(v) {
				total, n = total+v, n+1
			}
		}
		out[i] = total / float64(n) // NaN if all were NaN
	}
	return out
}

// svg draws the bins as steps along the whole time axis, with a gap where a value is missing.
func (l Line) svg(p *plot) string {
	edge := func(bin int) float64 { return p.x.high * float64(bin) / float64(len(l.Values)) }
	steps := make([]byte, 0, len(l.Values)*len("V123.45H123.45"))
	add := func(before byte, pixel float64) { steps = appendPixel(append(steps, before), pixel) }
	for i, v := range l.Values {
		switch {
		case !fits(v):
			continue
		case i > 0 && fits(l.Values[i-1]):
			add('V', p.y.pixel(v))
		default:
			add('M', p.x.pixel(edge(i)))
			add(',', p.y.pixel(v))
		}
		add('H', p.x.pixel(edge(i+1)))
	}
	return path(string(steps), stroke(picture.Category(l.Colour), lineWidth))
}

// plotRegions draws a bar for the events of each region.
func plotRegions(events []uint64) ([]byte, error) {
	if len(events) == 0 || len(events) > maxBars {
		return nil, fmt.Errorf("%d regions: a bar chart shows 1 to %d", len(events), maxBars)
	}
	bars, high := markLayer{shape: Bars, colour: picture.Category(0)}, float64(len(events))-0.5
	for i, n := range events {
		bars.marks = append(bars.marks, Mark{X: float64(i), Y: float64(n), Width: 0.8})
	}
	p := &plot{
		x:      scale{title: "region", low: -0.5, high: high, ticks: ticks(0, high, max(1, niceStep(high/12)))},
		y:      valueScale("events", 0, float64(slices.Max(events)), true),
		layers: []layer{bars},
	}
	return p.render(), nil
}

// Label shortens a text to fit a cell of a table. The texts of a Chart need no shortening.
func Label(s string) string { return Shorten(s, 60) }

// Shorten removes unprintable characters, which XML may not allow, and truncates s to n characters.
// n must be at least 1.
func Shorten(s string, n int) string {
	s = strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) || r == unicode.ReplacementChar {
			return -1
		}
		return r
	}, s)
	if runes := []rune(s); len(runes) > n {
		return string(runes[:n-1]) + "…"
	}
	return s
}
