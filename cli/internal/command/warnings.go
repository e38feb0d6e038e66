package command

import (
	"fmt"
	"slices"
	"strings"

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
	c.warnWith(func(line string) { fmt.Fprintln(c.Stderr, c.named(line)) })(warnings)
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
	short.Warnings = c.unrepeated(s.Warnings)
	return &short
}

// notingWarnings returns a function that prints messages through say, and remembers the warnings
// among them.
func (c *Console) notingWarnings(say func(line string)) func(line string) {
	return func(line string) {
		if warning, ok := strings.CutPrefix(line, "warning: "); ok {
			c.warned = append(slices.Clip(c.warned), warning)
		}
		say(line)
	}
}

// unrepeated returns the warnings for a summary. One line replaces the warnings that have
// been printed to the same output.
func (c *Console) unrepeated(warnings []string) []string {
	rest := slices.DeleteFunc(slices.Clone(warnings), func(w string) bool {
		return slices.Contains(c.warned, w)
	})
	if len(rest) == len(warnings) || !c.sharesOutput() {
		return warnings
	}
	above := fmt.Sprintf("%d about the scenario, shown above", len(warnings)-len(rest))
	return slices.Insert(rest, 0, above)
}
