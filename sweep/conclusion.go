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
	case s.opensWithDecision():
		return s.concludeAlternatives()
	}
	return ""
}

// lead returns the plain lines with which a terminal, the report, a notebook and the overview of a
// cluster open. The first one stands out. It reads only what the summary's JSON has.
func (s *Summary) lead() []string {
	lines := []string{s.Conclusion, s.Fork.sentence()}
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}
