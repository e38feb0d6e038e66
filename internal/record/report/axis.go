package report

import (
	"math"
	"slices"
	"strconv"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/sim"
)

// scale maps the values from low to high onto an axis of a plot.
type scale struct {
	title     string
	low, high float64
	ticks     []tick
	// named says that the labels of the ticks are the names of categories.
	named bool
	// start and end are the pixels of low and high, which layOut sets.
	start, end float64
	// titleLines is the title as layOut has wrapped it.
	titleLines []string
	// turned is set if the labels stand at an angle, because they do not fit side by side.
	turned bool
}

type tick struct {
	Value float64
	Label string
	// lines is the label as layOut has wrapped it.
	lines []string
}

// share returns how far along the axis v lies, from 0 to 1.
func (s *scale) share(v float64) float64 { return (v - s.low) / (s.high - s.low) }

// contains reports whether v lies on the axis, but for rounding.
func (s *scale) contains(v float64) bool { return s.share(v) > -1e-6 && s.share(v) < 1+1e-6 }

// pixel returns the coordinate of v, or of the nearest end of the axis. What cannot be drawn, such
// as the negative end of an interval on a logarithmic axis, lies at the start.
func (s *scale) pixel(v float64) float64 {
	if !fits(v) || !(s.share(v) > 0) {
		return s.start
	}
	return s.start + fp.Unfused(min(s.share(v), 1)*(s.end-s.start))
}

// timeUnit is the unit of a time axis, with the preferred steps between its ticks.
type timeUnit struct {
	name    string
	seconds float64
	steps   []float64
}

// timeUnitOf returns the unit in which a run of the given length is easiest to read.
func timeUnitOf(end sim.Time) timeUnit {
	sixty := []float64{1, 2, 5, 10, 15, 30, 60}
	switch d := sim.Duration(end); {
	case d > 4*sim.Day:
		return timeUnit{"d", 86400, nil}
	case d > 3*sim.Hour:
		return timeUnit{"h", 3600, []float64{1, 2, 3, 6, 12, 24}}
	case d > 3*sim.Minute:
		return timeUnit{"min", 60, sixty}
	case d > 2*sim.Second:
		return timeUnit{"s", 1, sixty}
	case d > 2*sim.Millisecond:
		return timeUnit{"ms", 1e-3, nil}
	case d > 2*sim.Microsecond:
		return timeUnit{"us", 1e-6, nil}
	}
	return timeUnit{"ns", 1e-9, nil}
}

// ticks returns the ticks of a time axis from 0 to end, which is in the unit.
func (u timeUnit) ticks(end float64) []tick {
	for _, step := range u.steps {
		if end/step <= 10 && end/step >= 2 {
			return ticks(0, end, step)
		}
	}
	return ticks(0, end, niceStep(end/8))
}

// niceStep rounds x up to 1, 2 or 5 times a power of ten.
func niceStep(x float64) float64 {
	if !(x > 0) || math.IsInf(x, 0) {
		return 1
	}
	power := fp.Pow(10, math.Floor(fp.Log10(x)))
	for _, m := range []float64{1, 2, 5} {
		if m*power >= x*(1-1e-9) {
			return m * power
		}
	}
	return 10 * power
}

// ticks returns up to 100 labelled ticks at the multiples of step in [low, high].
func ticks(low, high, step float64) (out []tick) {
	first := math.Ceil(low/step - 1e-9)
	for i := range 100 {
		v := (first + float64(i)) * step
		if v > high+fp.Unfused(step*1e-9) {
			break
		}
		out = append(out, tick{Value: v})
	}
	exponents := needsExponents(step, max(math.Abs(low), math.Abs(high)))
	for i, t := range out {
		if exponents {
			out[i].Label = exponentLabel(t.Value, step)
		} else {
			out[i].Label = tickLabel(t.Value, step)
		}
	}
	return out
}

// needsExponents reports whether the labels of an axis would be too long without exponents. It
// decides for all of them, so that an axis has one notation.
func needsExponents(finest, greatest float64) bool { return finest < 0.99e-4 || greatest >= 1e10 }

// tickLabel formats v with as many decimals as step needs.
func tickLabel(v, step float64) string {
	if v == 0 {
		return "0"
	}
	decimals := max(0, int(math.Ceil(-fp.Log10(step)-1e-9)))
	return numeral.Group(strconv.FormatFloat(v, 'f', decimals, 64))
}

// exponentLabel formats v with an exponent, and with as many digits as step needs.
func exponentLabel(v, step float64) string {
	if v == 0 {
		return "0"
	}
	decimals := math.Floor(fp.Log10(math.Abs(v))+1e-9) - math.Floor(fp.Log10(step)+1e-9)
	return strconv.FormatFloat(v, 'e', int(max(0, min(decimals, 15))), 64)
}

// Axis is an axis of a Chart.
type Axis struct {
	Label string
	Log   bool
	// Names are the names of the categories at positions 0, 1, 2 and so on, or nil for a numeric
	// axis.
	Names []string
}

// Scale returns the position of v on the axis.
func (a Axis) Scale(v float64) float64 {
	if a.Log {
		return fp.Log10(v)
	}
	return v
}

// fit returns the scale on which the axis shows the given positions.
func (a Axis) fit(positions []float64) scale {
	if a.Names != nil {
		s := scale{title: a.Label, ticks: nameTicks(a.Names), named: true}
		room := fp.Unfused(s.step() / 2) // for half a label at each end
		s.low, s.high = -room, float64(max(len(a.Names)-1, 0))+room
		return s
	}
	low, high := slices.Min(positions), slices.Max(positions)
	pad := (high - low) / 25
	if pad <= max(math.Abs(high)*1e-12, 1/largest) {
		pad = math.Abs(high) / 10
	}
	if pad <= 1/largest {
		pad = 1
	}
	low, high = low-pad, high+pad
	if a.Log {
		return scale{title: a.Label, low: low, high: high, ticks: logTicks(low, high)}
	}
	step := niceStep((high - low) / 8)
	if !slices.ContainsFunc(positions, func(v float64) bool { return v != math.Trunc(v) }) {
		step = max(step, 1)
	}
	return scale{title: a.Label, low: low, high: high, ticks: ticks(low, high, step)}
}

// nameTicks labels as many categories as there is room for.
func nameTicks(names []string) (out []tick) {
	const most = 24
	every := (len(names) + most - 1) / most
	for i := 0; i < len(names); i += every {
		out = append(out, tick{Value: float64(i), Label: names[i]})
	}
	return out
}

// logTicks returns ticks at round numbers between 10^low and 10^high.
func logTicks(low, high float64) (out []tick) {
	add := func(v float64, label string) {
		if at := fp.Log10(v); at >= low && at <= high {
			out = append(out, tick{Value: at, Label: label})
		}
	}
	from, to := fp.Pow(10, low), fp.Pow(10, high)
	if high-low < 1 {
		for _, t := range ticks(from, to, niceStep((to-from)/6)) {
			add(t.Value, t.Label)
		}
		return out
	}
	label := tickLabel
	if needsExponents(from, to) {
		label = exponentLabel
	}
	multiples := []float64{1}
	if high-low < 3 {
		multiples = []float64{1, 2, 5}
	}
	for power := int(math.Floor(low)); float64(power) <= high; power += 1 + int(high-low)/8 {
		for _, multiple := range multiples {
			v := multiple * math.Pow10(power)
			add(v, label(v, math.Pow10(power)))
		}
	}
	return out
}
