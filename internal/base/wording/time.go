package wording

// SpokenTime returns a time in nanoseconds as people would say it. A run's closing checkpoint lies one
// nanosecond before its end, so the last nanosecond before a whole microsecond counts as that
// microsecond. The result is for messages only.
func SpokenTime[T ~int64](t T) T {
	const microsecond = 1000
	if t%microsecond == microsecond-1 {
		return t + 1
	}
	return t
}
