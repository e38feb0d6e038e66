package sweep

import "strings"

const (
	saltelliDesign = "saltelli"
	morrisDesign   = "morris"

	sensitivityFile = "sensitivity.csv"
	fitFile         = "fit.csv"
)

// Findings are the parts of a summary that only some designs have.
type Findings struct {
	// Sensitivity has an entry for each output that varies, in the designs saltelli and morris.
	Sensitivity []Sensitivity `json:"sensitivity,omitempty"`
	Fit         *Fitted       `json:"fit,omitempty"`
	// Choice is nil unless the sweep has the key choose.
	Choice *Choice `json:"choice,omitempty"`
	// Samples is set if the points are drawn from distributions, in the designs sobol and latin.
	Samples []Sample `json:"samples,omitempty"`
}

// designFindings presents Findings.
func (s *display) designFindings() []finding {
	switch {
	case s.Fit != nil:
		return []finding{s.Fit.finding()}
	case len(s.Sensitivity) > 0:
		return s.sensitivityFindings()
	}
	return nil
}

func withoutParams(paths string) string { return strings.ReplaceAll(paths, "params.", "") }
