package choice

import "time"

// A worker that loses its processor to another program holds up all others, for milliseconds at a
// time. A run is then faster with only as many workers as it gets processors.

const (
	// SupplyInterval is the wall time between two readings of the free processors.
	SupplyInterval = 100 * time.Millisecond
	// fullShare is the share of a processor that a worker needs.
	fullShare = 0.8
	// leastReadings is the number of readings in a row that must speak for a change.
	leastReadings = 2
	// longWindow is a worker's time in a window from which such delays matter little.
	longWindow = 10 * time.Millisecond
)

// IsStarved reports whether several workers get too few processors.
func IsStarved(workers int, processors float64) bool {
	return workers > 1 && processors < fullShare*float64(workers)
}

// Supply follows the processors that a run gets.
type Supply struct {
	// Most is the number of workers on a quiet machine, and Allowed the number now.
	Most, Allowed int

	// scarce and ample hold the latest readings that speak for fewer workers, and for more.
	scarce, ample readings
	// reductions counts how often Allowed has fallen.
	reductions int
}

type readings struct {
	count int
	sum   float64
}

func (r *readings) extendIf(continues bool, processors float64) {
	if continues {
		*r = readings{r.count + 1, r.sum + processors}
	} else {
		*r = readings{}
	}
}

func workersFor(processors float64) int { return max(int(processors+1-fullShare), 1) }

// Note adds a reading of the free processors. It is judged by the allowed workers, even if the run
// has fewer, so that a run in one region does not try more while other programs take the rest.
func (s *Supply) Note(processors float64) {
	s.scarce.extendIf(IsStarved(s.Allowed, processors), processors)
	s.ample.extendIf(s.Allowed < s.Most && workersFor(processors) > s.Allowed, processors)
}

// Review updates Allowed, and reports whether it has changed. Readings must have lasted longer than
// the change takes. After each reduction, more workers must wait twice as long.
func (s *Supply) Review(p Period) bool {
	if !p.Movable || !p.repays(p.Busy/4) {
		return false
	}
	needed := leastReadings + int(2*p.changeTime()/SupplyInterval)
	window := p.Busy / time.Duration(p.Windows) / time.Duration(s.Allowed)
	switch {
	case s.scarce.count >= needed && window < longWindow:
		s.Allowed = workersFor(s.scarce.sum / float64(s.scarce.count))
		s.reductions++
	case s.ample.count >= needed<<min(s.reductions, mostTries/2):
		s.Allowed = min(workersFor(s.ample.sum/float64(s.ample.count)), s.Most)
	default:
		return false
	}
	s.scarce, s.ample = readings{}, readings{}
	return true
}

// Regions scales a number of regions that suits a quiet machine to the allowed workers.
func (s *Supply) Regions(quiet int) int {
	if s.Allowed == 1 {
		return 1
	}
	return max(quiet*s.Allowed/s.Most, 1)
}
