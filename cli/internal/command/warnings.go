package command

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// warnWith returns a function that prints the warnings about a scenario through say.
func (c *Console) warnWith(say func(line string)) func(warnings []string) {
	return func(warnings []string) {
		c.warned = warnings
		for _, w := range warnings {
			say(c.warningText(w))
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
			say(c.warningText(w))
		}
	}
}

// ToPrint returns the summary to print, whose hint names this program. If the scenario's warnings
// were printed to the same output before the run, it refers to them in one line.
func (c *Console) ToPrint(s *summary.Summary, format string) *summary.Summary {
	printed := *s
	printed.Command = c.Program
	if format != "json" && len(c.warned) > 0 && c.sharesOutput() {
		printed.Warnings = c.unrepeated(s.Warnings)
	}
	return &printed
}

// notingWarnings returns a function that prints messages through say, and remembers the warnings
// among them.
func (c *Console) notingWarnings(say func(line string)) func(line string) {
	return func(line string) {
		if warning, ok := strings.CutPrefix(line, diagnosis.WarningMark); ok {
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

func (c *Console) addStrict(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&c.strict, "strict", false,
		"fail if there is a warning that the scenario does not list under accept_warnings")
}

// WarnOfInput prints the warnings about a scenario that it does not accept. With --strict, they
// refuse it.
func (c *Console) WarnOfInput(warnings, accept []string) error {
	c.accept = accept
	warnings = warning.Unaccepted(warnings, accept)
	c.Warn(warnings)
	return usage.Wrap(c.CheckStrict(warnings))
}

// refuseIfStrict makes a run check the warnings of its setup before it starts.
func (c *Console) refuseIfStrict(o *session.Options) {
	if !c.strict {
		return
	}
	next := o.Accept
	o.Accept = func(p *session.Plan) error {
		err := c.WarnOfInput(slices.Concat(p.Warnings, p.Program.Warnings), p.AcceptWarnings)
		if err != nil || next == nil {
			return err
		}
		return next(p)
	}
}

// CheckStrict returns the error of --strict for the warnings that a summary shows.
func (c *Console) CheckStrict(warnings []string) error {
	// Stored results may be older than the scenario's list.
	warnings = warning.Unaccepted(warnings, c.accept)
	if !c.strict || len(warnings) == 0 {
		return nil
	}
	return errors.New(warning.Refusal(warnings))
}
