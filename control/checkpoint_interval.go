package control

import (
	"math"
	"time"
)

// Bounds of YoungInterval.
const (
	LeastInterval = time.Second
	MostInterval  = time.Hour
)

// YoungInterval is the interval between checkpoints that costs least where one takes cost and failures come every
// mtbf on average: the root of 2 cost mtbf (J. W. Young, "A first order approximation to the optimum checkpoint
// interval", 1974). It is from LeastInterval to MostInterval.
func YoungInterval(cost, mtbf time.Duration) time.Duration {
	t := math.Sqrt(2 * cost.Seconds() * mtbf.Seconds())
	return min(max(time.Duration(t*float64(time.Second)), LeastInterval), MostInterval)
}

// RememberedCosts is over how many checkpoints their cost is averaged for YoungInterval.
const RememberedCosts = 4

// saveEvery is the wall time to the next checkpoint after one. What the last ones cost stands in the log, so that
// another coordinator goes on alike.
func (j *Job) saveEvery() time.Duration {
	spec := &j.Spec.Checkpoints
	sum, n := int64(0), int64(0)
	for _, c := range j.Checkpoints[max(0, len(j.Checkpoints)-RememberedCosts):] {
		if c.Cost > 0 {
			sum += c.Cost
			n++
		}
	}
	if spec.MTBF == 0 || n == 0 {
		return time.Duration(spec.Every) * time.Millisecond
	}
	return YoungInterval(time.Duration(sum/n)*time.Millisecond, time.Duration(spec.MTBF)*time.Millisecond)
}
