package sweep

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
)

// mostAtRow is the number of its runs' warnings that a row shows.
const mostAtRow = 3

// placeWarnings puts each warning at the rows that it concerns. Those about the whole sweep stand
// apart, and so do those that may concern points without a row.
func (b *decisionBuilder) placeWarnings(d *Decision) {
	var placed []warning.Warning
	for i, index := range b.listed {
		point := b.Points[index]
		own := slices.DeleteFunc(slices.Clone(point.Warnings), b.isInEveryRun)
		shown := mostHarmful(own)
		row := &d.Rows[i]
		for _, counted := range shown {
			w := counted.read()
			placed = append(placed, w)
			row.Warnings = append(row.Warnings, warning.Markf(w.Code, w.Subject, "%s (in %d of %d runs)",
				w.Text, counted.Runs, point.N+point.Failed))
		}
		if more := len(own) - len(shown); more > 0 {
			row.Warnings = append(row.Warnings, fmt.Sprintf("%d more are in summary.json", more))
		}
		row.Warnings = append(row.Warnings, b.shortcomings(point)...)
	}
	for _, line := range b.Warnings {
		w := warning.Read(line)
		isPlaced := slices.ContainsFunc(placed, func(at warning.Warning) bool { return sumsUp(w, at) })
		isAtRows := isPlaced || b.countsShortcomings(w)
		if !isAtRows || !b.isWhole() {
			d.Warnings = append(d.Warnings, line)
		}
	}
}

// mostHarmful returns the warnings that a row has room for, beginning with those that can bias.
func mostHarmful(all []RunWarning) []RunWarning {
	var biasing, others []RunWarning
	for _, w := range all {
		if w.CanBias {
			biasing = append(biasing, w)
		} else {
			others = append(others, w)
		}
	}
	return append(biasing, others...)[:min(len(all), mostAtRow)]
}

// isInEveryRun reports whether all successful runs of all rows have given a warning. It then tells
// nothing about one alternative.
func (b *decisionBuilder) isInEveryRun(w RunWarning) bool {
	key := keyOf(w.read())
	for _, index := range b.listed {
		point := b.Points[index]
		isSame := func(other RunWarning) bool {
			return other.Runs >= point.N && keyOf(other.read()) == key
		}
		if point.N > 0 && !slices.ContainsFunc(point.Warnings, isSame) {
			return false
		}
	}
	return true
}

// sumsUp reports whether a warning of the sweep is the one that warningsOfRuns has made from a
// warning of a point.
func sumsUp(ofSweep, ofPoint warning.Warning) bool {
	return ofSweep.Code == ofPoint.Code && ofSweep.Subject == ofPoint.Subject &&
		strings.HasPrefix(ofSweep.Text, ofPoint.Text)
}

// shortcomings says what the estimates of a point lack.
func (b *decisionBuilder) shortcomings(p Point) (list []string) {
	if p.Precise != nil && !*p.Precise {
		list = append(list, warning.Markf(warning.Imprecise, "sweep.until",
			"%d runs have not shown the requested precision", p.N))
	}
	for _, name := range b.answers {
		if o := p.Outputs[name]; o != nil && o.Missing+o.Infinite > 0 {
			list = append(list, warning.Markf(warning.NotFinite, name, "%s is %s in %d of %d runs, "+
				"which its mean leaves out", b.title(name), lackOf(o), o.Missing+o.Infinite, p.N))
		}
	}
	list = warning.Unaccepted(list, b.AcceptWarnings)
	if p.Failed > 0 {
		list = append(list, warning.Markf(warning.FailedRuns, "", "%d of %d runs failed and are left "+
			"out, which can bias the answers; see %s", p.Failed, p.N+p.Failed, failedFile))
	}
	if remark := b.otherArrivals(p.Point); remark != "" {
		list = append(list, remark+" than at the baseline, so the means cover different trips")
	}
	return list
}

func lackOf(o *Output) string {
	switch {
	case o.Infinite == 0:
		return "missing"
	case o.Missing == 0:
		return "infinite"
	}
	return "missing or infinite"
}

// countsShortcomings reports whether a warning of the sweep only adds up what the rows say. The one
// about precision does more, since it has the remedy.
func (b *decisionBuilder) countsShortcomings(w warning.Warning) bool {
	lacksValues := func(o *Output) bool { return o.Missing+o.Infinite > 0 }
	switch w.Code {
	case warning.FailedRuns:
		return w.Subject == ""
	case warning.NotFinite:
		return slices.Contains(b.answers, w.Subject) && b.anyOutput(w.Subject, lacksValues)
	}
	return false
}

// otherArrivals returns a remark such as "12 fewer trips arrive" for a point that differs from the
// baseline in its arrivals, or "". Without the remark, a closure that strands the long trips would
// seem to shorten the mean trip.
func (s *Summary) otherArrivals(point int) string {
	var more Number
	for _, c := range s.flows() {
		if c.Point == point && c.Delay != nil && c.Delay.hasOtherArrivals() {
			more += c.Delay.Trips - c.Delay.BaselineTrips
		}
	}
	switch {
	case more < -1:
		return wholeNumber(-more) + " fewer trips arrive"
	case more > 1:
		return wholeNumber(more) + " more trips arrive"
	}
	return ""
}
