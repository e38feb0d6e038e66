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
}

// designAnalyses returns the analyses that fill in Findings.
func (w *writer) designAnalyses(dir string) ([]analysis, error) {
	switch s := w.Sweep; {
	case s.Fit != nil:
		f, err := w.newFitWriter(dir)
		return []analysis{f}, err
	case s.block > 1:
		return []analysis{&sensitivityWriter{w, map[string][]float64{}}}, nil
	}
	return nil, nil
}

// designFindings presents Findings.
func (s *Summary) designFindings() []finding {
	switch {
	case s.Fit != nil:
		return []finding{s.Fit.finding()}
	case len(s.Sensitivity) > 0:
		return s.sensitivityFindings()
	}
	return nil
}

// designFiles lists the files that designAnalyses write for this sweep.
func (s *Sweep) designFiles() []string {
	switch {
	case s.Fit != nil:
		return []string{fitFile}
	case s.block > 1:
		return []string{sensitivityFile}
	}
	return nil
}

// allDesignFiles lists what designFiles can return.
func allDesignFiles() []string { return []string{sensitivityFile, fitFile} }

func withoutParams(paths string) string { return strings.ReplaceAll(paths, "params.", "") }
