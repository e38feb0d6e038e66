package command

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/summary"
)

// warnWith returns a function that prints the warnings about a scenario through say.
func (c *Console) warnWith(say func(line string)) func(warnings []string) {
	return func(warnings []string) {
		c.warned = warnings
		for _, w := range warnings {
			say("warning: " + summary.OneLine(w))
		}
	}
}

// Warn prints the warnings about a scenario, for commands that show no progress.
func (c *Console) Warn(warnings []string) {
	c.warnWith(func(line string) { fmt.Fprintln(c.Stderr, line) })(warnings)
}

// warnOfRun prints the warnings that have arisen since the start through say. It is for a summary
// that goes to a program, where no person would see them.
func (c *Console) warnOfRun(s *summary.Summary, say func(line string)) {
	if c.sharesOutput() {
		return
	}
	for _, w := range s.Warnings {
		if !slices.Contains(c.warned, w) {
			say("warning: " + summary.OneLine(w))
		}
	}
}

// WithoutRepeats returns the summary to print. If the scenario's warnings were printed to the same
// output before the run, the summary refers to the warnings in one line instead of repeating them.
func (c *Console) WithoutRepeats(s *summary.Summary, format string) *summary.Summary {
	if format == "json" || len(c.warned) == 0 || !c.sharesOutput() {
		return s
	}
	short := *s
	short.Warnings = slices.DeleteFunc(slices.Clone(s.Warnings), func(w string) bool {
		return slices.Contains(c.warned, w)
	})
	above := fmt.Sprintf("%d about the scenario, shown above", len(c.warned))
	short.Warnings = slices.Insert(short.Warnings, 0, above)
	return &short
}
