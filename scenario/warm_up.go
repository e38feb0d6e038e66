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
	if l.hasWarmUpKey() {
		l.readOverridable(warmUpKey, "", l.takeWarmUp)
	}
}

func (l *loader) hasWarmUpKey() bool {
	r := l.reader()
	return r == nil || !slices.Contains(r.Sections(), warmUpKey)
}

// WarmUpOfForks returns the override with which forks count from their checkpoint, or "" if the
// scenario says otherwise. original is the warm-up of the checkpoint's run, which says nothing about
// forks once it is over. WarmUpOfForks is for package sweep.
func (t *Template) WarmUpOfForks(checkpoint, original sim.Time) string {
	l := t.first
	isInherited := 0 < l.warmUp && l.warmUp == original && l.warmUp < checkpoint
	isGiven := l.root.Present(warmUpKey) != nil && !isInherited
	// Iterations say themselves what counts, and a warm-up would change those of road traffic.
	iterates := l.scenario.Program != nil && len(l.scenario.Program.Iterations()) > 0
	if checkpoint == 0 || isGiven || iterates || t.VariesWarmUp() || !l.hasWarmUpKey() {
		return ""
	}
	return warmUpKey + "=" + checkpoint.String()
}

// VariesWarmUp reports whether warm_up is among the factors.
func (t *Template) VariesWarmUp() bool { return t.first.variesWarmUp() }

func (l *loader) variesWarmUp() bool {
	return slices.ContainsFunc(l.factors, func(f *factor) bool { return f.Path == warmUpKey })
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
	if l.variesWarmUp() {
		return 0
	}
	return l.warmUp
}

func warmUpSchema() object {
	return withDoc(object{"anyOf": []any{durationSchema(), dateSchema()}},
		"The time from which all statistics are collected, such as \"2 h\". It must be before the end. "+
			"Forks count from their checkpoint on, unless it is later or 0.")
}
