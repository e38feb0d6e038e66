package stretch

// Steps decides which steps of a model run. At a stretch of n, or of Most if that is less, the steps
// whose numbers are multiples of n are due. Only the stretch at a step's start counts for it.
//
// A change of the stretch may leave too long a gap between two steps that are due. The first step
// after the change then runs too, so that at most Most-1 steps in a row are skipped.
type Steps struct {
	// Every is the length of a step, in nanoseconds.
	Every int64
	// Most is the largest factor that the steps follow. None is skipped if it is below 2.
	Most int
}

// Skips reports whether the step that contains a time is skipped. It reads the stretch at the start
// of that step, and of fewer than Most steps before.
func (s Steps) Skips(t Timeline, at int64) bool { return s.Most > 1 && !s.runs(t, at/s.Every) }

// Previous returns the last step before a given one that has run, which is -1 for step 0.
func (s Steps) Previous(t Timeline, step int64) int64 {
	previous := step - 1
	for previous > 0 && !s.runs(t, previous) {
		previous--
	}
	return previous
}

func (s Steps) runs(t Timeline, step int64) bool {
	n := s.factor(t, step)
	if step%n == 0 {
		return true
	}
	if n == s.factor(t, step-1) {
		return false
	}
	nextDue := step - step%n + n
	for earlier := step - 1; earlier >= nextDue-int64(s.Most); earlier-- {
		if earlier%s.factor(t, earlier) == 0 {
			return false
		}
	}
	return true
}

func (s Steps) factor(t Timeline, step int64) int64 {
	return int64(max(min(t.At(step*s.Every), s.Most), 1))
}
