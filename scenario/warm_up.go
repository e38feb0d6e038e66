package scenario

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// warmUpKey gives the time from which the statistics of a run count.
const warmUpKey = "warm_up"

// readWarmUp must follow readEnd. It leaves the key to a model that has a section of that name.
func (l *loader) readWarmUp() {
	l.warmUp = 0
	if r := l.reader(); r == nil || !slices.Contains(r.Sections(), warmUpKey) {
		l.readOverridable(warmUpKey, "", l.takeWarmUp)
	}
}

// WarmUp returns the value of the key warm_up, or 0.
func (d *Document) WarmUp() sim.Time { return d.warmUp }

func (l *loader) takeWarmUp(n *node) {
	if number, _ := quantity.CutNumber(strings.TrimSpace(n.Text)); strings.HasPrefix(number, "-") {
		l.add(n.At, warmUpKey, faultf("a run starts at time 0; expected a duration such as \"1 h\"",
			"%s is before the start", quote(n.Text)))
		return
	}
	d, fault := l.calendar.parseEnd(n.Text)
	if fault != nil {
		l.add(n.At, warmUpKey, fault)
		return
	}
	l.warmUp = sim.Time(d)
	l.warnOfReading(endField(), warmUpKey, n)
	l.checkValueSpaces(endField(), warmUpKey, n)
	l.checkWarmUp(l.end)
}

// checkWarmUp refuses a warm-up that would leave nothing to count.
func (l *loader) checkWarmUp(end sim.Time) {
	if l.warmUp > 0 && l.warmUp >= end {
		l.reject(warmUpKey, "shorten the warm-up, or extend the run",
			"%v is not before the end of the run, %v, so nothing would be counted", l.warmUp, end)
	}
}

// fixedWarmUp returns the warm-up that all points of a sweep share, or 0 if the sweep varies it.
func (l *loader) fixedWarmUp() sim.Time {
	if slices.ContainsFunc(l.factors, func(f *factor) bool { return f.Path == warmUpKey }) {
		return 0
	}
	return l.warmUp
}

func warmUpSchema() object {
	return withDoc(object{"anyOf": []any{durationSchema(), dateSchema()}},
		"The time from which all statistics are collected, such as \"2 h\". It must be before the end.")
}
