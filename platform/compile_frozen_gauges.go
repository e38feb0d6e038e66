package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
)

// gaugeWriter is a call that sets or changes a gauge.
type gaugeWriter struct {
	at   script.Place
	rule *rule
	// copiesLevel is set if the call sets the gauge to a value that changes steadily.
	copiesLevel bool
}

// refuseFrozenGauges refuses a gauge that is given a changing level at the start, and never again.
// That looks as if the gauge followed the level.
func (c *compiler) refuseFrozenGauges() {
	isOther := func(w gaugeWriter) bool { return !w.copiesLevel || !w.rule.runsOnlyAtStart(c.world) }
	for _, o := range c.world.series {
		if len(o.writers) > 0 && !slices.ContainsFunc(o.writers, isOther) {
			o.writers[0].at.Warn(warning.Refused,
				"to follow the level, make the call in a rule such as {at: 0 s, every: 1 min, do: ...}; "+
					"for its first value, use observe",
				"the gauge %s would keep the value that the level has at the start", o.name)
		}
	}
}
