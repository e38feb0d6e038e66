package platform

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
)

// labelByPlatform adds a series to the labelling of the part.
func (s *Slot) labelByPlatform(o *series) {
	if s.labelling == nil {
		s.labelling = &labelling{last: math.MaxUint64}
		s.compiler.deferred.last = append(s.compiler.deferred.last, s.limitLabels)
	}
	o.labelling = s.labelling
}

// limitLabels takes their labels from the platforms that may be too many.
func (s *Slot) limitLabels() {
	isTooMany := s.labelling != nil && s.Listed() > maxLabels
	if !isTooMany && (!s.sharesLabels || !s.Spawned()) {
		return
	}
	if s.Listed() < maxLabels {
		s.labelling.last = firstSpawnedID - 1
		s.Note("spawned platforms have no labels of their own in its statistics")
	} else {
		s.labelling.last = 0
		s.Note("its statistics have totals, but no label for each of its %d platforms", s.Listed())
	}
}

// ShareLabels gives all spawned platforms one label in what Series.Writer writes for this part, so
// that there may be any number of them.
func (s *Slot) ShareLabels() { s.sharesLabels = true }

// checkOwnLabels reports a call with label=self that gives a series more labels than it can have.
func (s *scope) checkOwnLabels(o *series, call *script.Call, label callLabel) {
	c := s.compiler
	isSelf := o.label == platformType() && slices.Equal(label.Names, []string{"self"})
	if !isSelf {
		return
	}
	count := s.template.count
	if c.scripts.Guard != script.Unguarded || count <= maxLabels || !c.runsAtStart(s.template) {
		return
	}
	help := "remove the label, or write a table with record"
	if o.function == "gauge" {
		help = "remove the label and give each change with by=, or write a table with record"
	}
	call.Report(help, "a series can have at most %d labels, but %d platforms give %s their own",
		maxLabels, count, o.name)
}

// runsAtStart reports whether all listed platforms of a template run the current rule at time 0.
func (c *compiler) runsAtStart(t *template) bool {
	r := c.currentRule
	startsLater := func(b *batch) bool { return b.template == t && b.mayStartLate() }
	return r != nil && slices.Contains(r.triggers, c.world.started.s) &&
		!r.node.Get("after").Written() && !slices.ContainsFunc(c.roster.batches, startsLater)
}
