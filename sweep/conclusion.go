package sweep

import "slices"

// conclude returns Summary.Conclusion for a summary that is otherwise complete. Each kind of study
// has a sentence of its own.
func (s *display) conclude() string {
	switch {
	case s.Choice != nil:
		return s.concludeChoice()
	case s.isSample():
		return s.concludeSample()
	case s.isSensitivity():
		return s.concludeSensitivity()
	case s.opensWithDecision():
		return s.concludeAlternatives()
	}
	return ""
}

// reservation returns the end of a conclusion about all points that may mislead, or "".
func (s *Summary) reservation(lacksValues bool) string {
	switch {
	case s.Partial:
		return ", but the sweep is not complete"
	case s.Failed > 0:
		return ", but that leaves out the runs that failed"
	case lacksValues:
		return ", but that leaves out the runs without a finite value"
	case slices.ContainsFunc(s.Points, func(p Point) bool { return p.Warned > 0 }):
		return ", but runs have warnings that can bias this"
	}
	return ""
}

// lead returns the plain lines with which a terminal, the report, a notebook and the overview of a
// cluster open. The first one stands out. It reads only what the summary's JSON has.
func (s *Summary) lead() []string {
	lines := []string{s.Conclusion, s.Fork.sentence()}
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}
