package control

import (
	"math"
	"time"
)

// Bounds of YoungInterval.
const (
	leastInterval = time.Second
	mostInterval  = time.Hour
)

// YoungInterval returns the optimal interval between checkpoints, given the cost of one and the
// mean time between failures: sqrt(2 × cost × mtbf) (J. W. Young, "A first order approximation to
// the optimum checkpoint interval", 1974). The result is clamped between leastInterval and
// mostInterval.
func YoungInterval(cost, mtbf time.Duration) time.Duration {
	t := math.Sqrt(2 * cost.Seconds() * mtbf.Seconds())
	return min(max(time.Duration(t*float64(time.Second)), leastInterval), mostInterval)
}

// RememberedCosts is the number of recent checkpoints whose cost is averaged for YoungInterval.
const RememberedCosts = 4

// checkpointInterval returns the wall time between checkpoints: YoungInterval of the mean cost of
// recent checkpoints if the job has an MTBF and a cost is known, and otherwise Checkpoints.Every.
// The costs are in the replicated state, so that the next coordinator computes the same interval.
func (j *Job) checkpointInterval() time.Duration {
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
