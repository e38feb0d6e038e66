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

	// The remaining fields serve only the conclusion, and are not in the JSON.

	// alternatives counts the combinations of the values that a sample lists, up to mostSamples.
	alternatives int
	// pooled has the listed paths that count as drawn, since they have more combinations.
	pooled []string
	// unaffected has the outputs on which a sensitivity analysis has found no effect.
	unaffected []string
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
