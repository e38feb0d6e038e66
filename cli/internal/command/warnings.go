package command

import (
	"fmt"
	"os"
	"slices"

	"github.com/simnode/simnode/summary"
)

// warnWith returns a function that prints the warnings about a scenario through say.
func (e *Env) warnWith(say func(line string)) func(warnings []string) {
	return func(warnings []string) {
		e.warned = warnings
		for _, w := range warnings {
			say("warning: " + summary.OneLine(w))
		}
	}
}

// Warn prints the warnings about a scenario, for commands that show no progress.
func (e *Env) Warn(warnings []string) {
	e.warnWith(func(line string) { fmt.Fprintln(e.Stderr, line) })(warnings)
}

// WithoutRepeats returns the summary to print. If the scenario's warnings were printed to the same
// output before the run, it replaces them with one line that refers to them.
func (e *Env) WithoutRepeats(s *summary.Summary, format string) *summary.Summary {
	if format == "json" || len(e.warned) == 0 || !e.sharesOutput() {
		return s
	}
	short := *s
	short.Warnings = slices.DeleteFunc(slices.Clone(s.Warnings), func(w string) bool {
		return slices.Contains(e.warned, w)
	})
	above := fmt.Sprintf("%d about the scenario, shown above", len(e.warned))
	short.Warnings = slices.Insert(short.Warnings, 0, above)
	return &short
}

// sharesOutput reports whether standard output and standard error go to one terminal, pipe or file.
func (e *Env) sharesOutput() bool {
	stderr, _ := e.Stderr.(*os.File)
	a, _ := stderr.Stat() // without a file the result is nil, which SameFile never matches
	b, _ := e.stdoutFile.Stat()
	return os.SameFile(a, b)
}
