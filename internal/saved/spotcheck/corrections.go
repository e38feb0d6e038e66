package spotcheck

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/sim"
)

// ForRepeat returns the sample with which a run begins again. It holds only the line that says why,
// and a check treats it like that of a new run. ForRepeat returns nil for an empty line.
func ForRepeat(line string) *Sample {
	if line == "" {
		return nil
	}
	return &Sample{Rules: ruleset.Spared, Corrected: line}
}

// IsBlank reports whether s stands for no work: it is nil, or comes from ForRepeat.
func (s *Sample) IsBlank() bool { return s == nil || (s.Build == "" && s.Corrected != "") }

// RepeatLine returns s.Corrected. s may be nil.
func (s *Sample) RepeatLine() string {
	if s == nil {
		return ""
	}
	return s.Corrected
}

// Stored returns what the sample says about the corrections of its run, whose model is m. bundled
// is the list of corrections in the run's bundle.
func (s *Sample) Stored(m sim.Model, bundled []string) compat.Stored {
	if s.IsBlank() {
		return compat.Stored{Corrections: len(m.Corrections)}
	}
	return compat.Stored{
		Corrections:    s.Corrections,
		Rules:          s.RuleVersion(),
		Bundled:        bundled,
		Missed:         s.missed(m),
		IsRepeat:       s.Corrected != "",
		IsUnrepeatable: slices.ContainsFunc(s.Changes, func(c Change) bool { return c.Unrepeatable }),
	}
}

// missed lists the corrections of model m in spite of which a program has continued the run.
func (s *Sample) missed(m sim.Model) (entries []string) {
	for _, c := range s.Changes {
		entries = append(entries, c.Corrections...)
	}
	for _, entry := range m.Corrections {
		if strings.Contains(s.Mixed, entry) { // The names of corrections are stored marks.
			entries = append(entries, entry)
		}
	}
	return entries
}

// unmentioned returns the corrections of simnode that the run lacks, unless the sample already says
// that the run has continued without them.
func (s *Sample) unmentioned(p *sim.Program, bundled []string) []string {
	isMentioned := func(entry string) bool {
		return slices.ContainsFunc(s.Changes, func(c Change) bool {
			return c.Unrepeatable && slices.Contains(c.Corrections, entry)
		})
	}
	return slices.DeleteFunc(compat.Decide(s.Stored(p.Model, bundled), p).Corrections, isMentioned)
}
