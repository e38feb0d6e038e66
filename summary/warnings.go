package summary

import (
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
)

// Warning is a warning as data. It has these fields:
//
//	Code     string  stable, such as "still-waiting"
//	Subject  string  what the warning is about, such as "shop.tills"; it may be empty
//	CanBias  bool    a result may be wrong for this reason
//	Accepted bool    the scenario lists it under accept_warnings
//	Text     string
type Warning = warning.Warning

// AddWarnings adds the lines that the summary does not have yet, and sorts all warnings into
// Warnings and WarningDetails by AcceptWarnings.
func (s *Summary) AddWarnings(lines ...string) {
	all := warning.Lines(s.WarningDetails, slices.Concat(s.Warnings, lines))
	s.Warnings = warning.Unaccepted(all, s.AcceptWarnings)
	s.WarningDetails = warning.Details(all, s.AcceptWarnings)
}
