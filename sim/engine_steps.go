package sim

// PhasesEnd returns the time from the start of a step by which the model's own phases have run, and
// their claims are answered.
func (s *Steps) PhasesEnd() Duration { return s.phasesEnd }
