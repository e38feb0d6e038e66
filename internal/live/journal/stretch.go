package journal

import (
	"github.com/simnode/simnode/internal/base/stretch"
	"github.com/simnode/simnode/sim"
)

// IsStretch reports whether an input changes the run's stretch.
func IsStretch(in *sim.Input) bool {
	return in.Entity == 0 && len(in.Values) == 1 && in.Values[0].Whole > 0 && in.Name == stretch.Input
}

// Stretch returns the input that sets the stretch to a factor from a time on.
func Stretch(at sim.Time, factor int) sim.Input {
	return sim.Input{Time: at, Name: stretch.Input, Values: []sim.InputValue{{Whole: int64(factor)}}}
}

// Stretches returns the changes of the stretch that a journal holds before its fence.
func Stretches(j *sim.Journal) (timeline stretch.Timeline) {
	if j == nil {
		return nil
	}
	final, _ := j.Final()
	for i := range final {
		if in := &final[i]; IsStretch(in) {
			timeline = append(timeline, stretch.Change{At: int64(in.Time), Factor: int(in.Values[0].Whole)})
		}
	}
	return timeline
}
