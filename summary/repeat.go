package summary

import "github.com/simnode/simnode/internal/base/warning"

// programWarnings returns the warnings about a change of the program, for a run that has ended
// with digest.
func (r Run) programWarnings(digest string) (warnings []string) {
	if r.Note != "" {
		warnings = append(warnings, warning.Mark(warning.OtherProgram, "", r.Note))
	}
	if r.Repeats != "" && r.Repeats != digest && !r.Outcome.Interrupted {
		warnings = append(warnings, warning.Markf(warning.OtherProgram, "",
			"this run has digest %s, but the run that it repeats "+
				"has %s: the scenario is the same, so the program differs from the one that made that run",
			digest, r.Repeats))
	}
	return warnings
}
