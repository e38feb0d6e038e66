package cputime

import "time"

// Supply measures how many processors other programs leave to this process.
type Supply struct {
	last Mark
	// idle and all are the times of the processors at the last reading.
	idle, all time.Duration
}

// Read returns the mean number of processors since the last call that this process has used, or
// could have used because they were idle. It returns false at first, and if the system does not tell.
func (s *Supply) Read() (processors float64, known bool) {
	before := *s
	s.last = Now()
	s.idle, s.all = processorTimes()
	wall := s.last.wall.Sub(before.last.wall)
	// Some sandboxes have counters that stand still.
	if before.all == 0 || wall <= 0 || s.all-before.all < wall/2 {
		return 0, false
	}
	return float64(s.last.used-before.last.used+s.idle-before.idle) / float64(wall), true
}
