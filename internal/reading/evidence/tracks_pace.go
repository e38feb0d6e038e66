package evidence

import (
	"slices"
	"time"
)

// The limits of a track whose own pace does not contradict them.
const (
	UsualMaxGap = 30 * time.Minute
	// UsualMaxSpeed is in m/s, and above the ground speed of any airliner.
	UsualMaxSpeed = 400
)

// Gaps returns the indexes of the steps of a track that are gaps. A gap is longer than UsualMaxGap,
// and out of the track's pace: fewer than two of the three steps on either side are at least a
// third as long. Reports within a minute count as one, since tags send in bursts. A track of one
// step has no pace, and takes that of its file.
func Gaps(steps []time.Duration, ofFile func() time.Duration) (gaps []int) {
	const reach, factor = 3, 3
	if len(steps) == 0 || slices.Max(steps) <= UsualMaxGap {
		return nil
	}
	var counted []int
	var burst time.Duration
	for i, step := range steps {
		if burst += min(step, time.Minute); burst >= time.Minute {
			counted, burst = append(counted, i), 0
		}
	}
	for k, i := range counted {
		if steps[i] <= UsualMaxGap {
			continue
		}
		around := counted[max(k-reach, 0):min(k+reach+1, len(counted))]
		alike := 0
		for _, j := range around {
			if j != i && steps[j] >= steps[i]/factor {
				alike++
			}
		}
		if alike < min(2, len(around)-1) || (len(around) == 1 && ofFile() < steps[i]/factor) {
			gaps = append(gaps, i)
		}
	}
	return gaps
}

// MaxSpeed returns the speed in m/s above which a report of a track is an error. That is
// UsualMaxSpeed, or twice the highest speed that the track keeps up above it: without turning back,
// and for most of its steps or for three steps and ten seconds. An error of measurement jumps there
// and back, or jumps once. metres returns the distance between two reports, and step i leads from
// report i to the next.
func MaxSpeed(steps []time.Duration, metres func(i, j int) float64) float64 {
	const (
		escapeSpeed = 12_000
		// mostChange bounds the ratio of the speeds in two steps that follow each other.
		mostChange = 4
	)
	limit := float64(UsualMaxSpeed)
	var count int
	var lasted time.Duration
	var highest, last float64
	for i, step := range steps {
		speed := metres(i, i+1) / step.Seconds()
		isFast := speed > UsualMaxSpeed && speed <= escapeSpeed
		goesOn := isFast && count > 0 && max(speed/last, last/speed) <= mostChange &&
			metres(i-1, i+1) > max(metres(i-1, i), metres(i, i+1))/2
		if !goesOn {
			count, lasted = 0, 0
			highest = 0
		}
		if !isFast {
			continue
		}
		count++
		lasted += step
		highest, last = max(highest, speed), speed
		if (count >= 3 && lasted >= 10*time.Second) || (count >= 2 && 2*count > len(steps)) {
			limit = max(limit, 2*highest)
		}
	}
	return limit
}
