// Package formulas describes the section results of a scenario to a sweep. After an edit of that
// section, the sweep computes the new entries from the results that it has stored of each run.
package formulas

import "github.com/simnode/simnode/sim"

// Key is the name of the section.
const Key = "results"

// Section is the section results, as one setup has compiled it. It is not safe for concurrent use.
type Section struct {
	Entries []Entry
	// Standard lists the results that every run has, apart from the entries.
	Standard []string
	// Effects describes what else the section decides about a run. Two sections with other effects
	// cannot share their runs.
	Effects []string
	// Asked is what parts can find out about the section. A built-in part uses it only for Warnings.
	Asked []string
	// Warnings are those warnings of a run that depend on the section.
	Warnings []Warning
	// Info is the program's ResultsInfo.
	Info *sim.ResultsInfo
	// AboutInput has the warnings of the setup.
	AboutInput []string
}

// Entry is an entry of the section.
type Entry struct {
	Name string
	// Formula is the text as it is written, with its unit.
	Formula string
	// Compute returns what the entry would have been in a run. If the stored results do not settle
	// that, lacks names the first thing that is missing.
	Compute func(Run) (v Value, lacks string)
}

// Run is what is stored of a run.
type Run struct {
	// Results holds float64, bool or nil, by path. nil stands for NaN and for both infinities.
	Results map[string]any
	Margins map[string]sim.Margin
	// IsWhole is set if Results has all of Section.Standard.
	IsWhole bool
	// MayStop is set if a user's Go code may have ended the run early.
	MayStop bool
}

// Value is an entry's value in one run.
type Value struct {
	// Result is a float64, a bool or nil.
	Result any
	// IsNullBoolean is set if Result is nil in place of a bool.
	IsNullBoolean bool
	// Margin is nil if the result has none.
	Margin *sim.Margin
}

// Warning is a warning that a run gives only if the study asks for certain results.
type Warning struct {
	Code, Subject string
	// IsAsked is set if this scenario asks for those results.
	IsAsked bool
	// MayApply returns false only if the run has no cause for the warning.
	MayApply func(Run) bool
}
