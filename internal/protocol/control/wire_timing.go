package control

import (
	"math"
	"time"

	"github.com/simnode/simnode/lbts"
)

// wallTimes lists the wall times of a timing in the order of their encoding.
func wallTimes(t *lbts.Timing) []*time.Duration {
	return []*time.Duration{
		&t.Busy, &t.ForPace, &t.ForParticipants, &t.Unpaced, &t.Median, &t.P99, &t.Worst,
		(*time.Duration)(&t.Lost),
	}
}

func appendTiming(dst []byte, t lbts.Timing) []byte {
	dst = appendDuration(number(dst, math.Float64bits(t.Pace)), t.Covered)
	for _, d := range wallTimes(&t) {
		dst = number(dst, uint64(*d))
	}
	return dst
}

func (r *reader) timing() (t lbts.Timing) {
	t.Pace = math.Float64frombits(r.number("pace"))
	if err := lbts.CheckPace(t.Pace); err != nil {
		r.fail("%v", err)
	}
	t.Covered = r.duration("paced time")
	for _, d := range wallTimes(&t) {
		*d = time.Duration(r.duration("wall time"))
	}
	return t
}
