package scenario

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

const (
	// maxIntervals is the most rows that record.interval may give the timeline.
	maxIntervals = 100_000
	// maxCurves is the most labels that a series in record.by_label may have.
	maxCurves = 1000
)

// timelineSettings holds the keys record.interval and record.by_label.
type timelineSettings struct {
	interval sim.Duration
	byLabel  []string
}

func (rr recordReader) readTimeline(n *node) {
	t := &rr.timeline
	interval := &field{kind: durationField, typ: reflect.TypeFor[sim.Duration](),
		measure: quantity.NewMeasure("s"), above: &limit{"0", 0}}
	rr.bindKey(n, "record", "interval", interval, &t.interval)
	if rr.bindKey(n, "record", "by_label", textList(nil), &t.byLabel) {
		rr.checkRepeats("record.by_label", t.byLabel, shorten)
	}
}

func (t *timelineSettings) isSet() bool { return t.interval > 0 || len(t.byLabel) > 0 }

// hash adds the settings to the hash of a sweep, whose stored runs hold their curves. A sweep
// without them keeps the hash under which its runs were stored.
func (t *timelineSettings) hash(h *hasher) {
	if t.isSet() {
		h.text("timeline")
		h.number(uint64(t.interval))
		h.value(reflect.ValueOf(slices.Sorted(slices.Values(t.byLabel))))
	}
}

// setTimeline applies the settings to a program.
func (rr recordReader) setTimeline(p *sim.Program) {
	p.Interval = rr.timeline.interval
	p.ByLabel = rr.timeline.byLabel
	for i, name := range p.ByLabel {
		rr.checkLabelled(p, fmt.Sprintf("record.by_label[%d]", i), name)
	}
	if p.Interval == 0 {
		return
	}
	const path = "record.interval"
	if n, _ := p.Intervals(p.End); n > maxIntervals {
		rr.reject(path, "use a longer interval or an earlier end",
			"the run has %d intervals of %v, but the limit is %d", n, p.Interval, maxIntervals)
	}
	if rest := sim.Duration(p.Horizon(0)) % p.Interval; rest > 0 {
		rr.warn(warning.IncompleteOutput,
			rr.place(path), path, faultf("make the end a multiple of the interval",
				"the last interval lasts only %v, so its counts are lower", rest))
	}
	if step := p.Steps.Every; step > 0 && p.Interval%step != 0 {
		rr.warn(warning.IncompleteOutput, rr.place(path), path, faultf("use a multiple of the step",
			"the intervals hold different numbers of steps of %v, so their counts vary", step))
	}
}

func (rr recordReader) checkLabelled(p *sim.Program, path, name string) {
	var labelled []string
	for _, s := range p.Series {
		if len(s.Labels) > 0 || s.KeyName != nil {
			labelled = append(labelled, s.Name)
		}
		if s.Name == name && len(s.Labels) > maxCurves {
			rr.reject(path, "use fewer labels, or write a table",
				"series %s has %d labels, but the limit is %d", quote(name), len(s.Labels), maxCurves)
		}
	}
	switch {
	case len(labelled) == 0:
		rr.reject(path, "remove it", "no series of this scenario has labels")
	case !slices.Contains(labelled, name):
		rr.reject(path, choiceHelp(name, "series with labels", labelled),
			"there is no series %s with labels", quote(name))
	}
}
