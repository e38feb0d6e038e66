package stretch_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/stretch"
)

const every = 10

// running returns the steps before an end that run.
func running(s stretch.Steps, t stretch.Timeline, end int64) (steps []int64) {
	for step := range end {
		if !s.Skips(t, step*every) {
			steps = append(steps, step)
		}
	}
	return steps
}

func TestWhichStepsRun(t *testing.T) {
	for name, c := range map[string]struct {
		most     int
		timeline stretch.Timeline
		want     []int64
	}{
		"nothing declared":       {0, stretch.Timeline{{At: 0, Factor: 5}}, []int64{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12}},
		"one in n":               {10, stretch.Timeline{{At: 0, Factor: 3}}, []int64{0, 3, 6, 9, 12}},
		"one in most":            {4, stretch.Timeline{{At: 0, Factor: 1000}}, []int64{0, 4, 8, 12}},
		"a rise at a start":      {10, stretch.Timeline{{At: 10, Factor: 10}}, []int64{0, 10}},
		"a rise within a step":   {10, stretch.Timeline{{At: 11, Factor: 10}}, []int64{0, 1, 10}},
		"a fall":                 {10, stretch.Timeline{{At: 0, Factor: 10}, {At: 25, Factor: 2}}, []int64{0, 4, 6, 8, 10, 12}},
		"a change that is brief": {10, stretch.Timeline{{At: 0, Factor: 10}, {At: 21, Factor: 1}, {At: 29, Factor: 10}}, []int64{0, 10}},
		"a gap that is too long": {5, stretch.Timeline{{At: 0, Factor: 5}, {At: 50, Factor: 4}}, []int64{0, 5, 8, 12}},
	} {
		if got := running(stretch.Steps{Every: every, Most: c.most}, c.timeline, 13); !slices.Equal(got, c.want) {
			t.Errorf("%s: steps %v run, want %v", name, got, c.want)
		}
	}
}

func TestGapsAreBoundedAndNeedNeitherTheFutureNorTheDistantPast(t *testing.T) {
	const end = 80
	for seed := range uint64(500) {
		r := rand.New(rand.NewPCG(seed, 0))
		s := stretch.Steps{Every: every, Most: 2 + r.IntN(12)}
		var timeline stretch.Timeline
		for at, most := int64(0), 2+r.Int64N(12*every); at < end*every; at += r.Int64N(most) {
			timeline = append(timeline, stretch.Change{At: at, Factor: 1 + r.IntN(14)})
		}
		last := int64(-1)
		for step := range int64(end) {
			if previous := s.Previous(timeline, step); previous != last || step-last > int64(s.Most) {
				t.Fatalf("seed %d: step %d follows step %d, and Previous is %d", seed, step, last, previous)
			}
			from := (step - int64(s.Most)) * every
			recent := stretch.Timeline{{At: from, Factor: timeline.At(from)}}
			for _, c := range timeline {
				if c.At > from && c.At <= step*every {
					recent = append(recent, c)
				}
			}
			isSkipped := s.Skips(timeline, step*every+r.Int64N(every))
			if isSkipped != s.Skips(recent, step*every) {
				t.Fatalf("seed %d: step %d depends on more than its recent changes", seed, step)
			}
			if isDue := step%int64(min(timeline.At(step*every), s.Most)) == 0; isDue && isSkipped {
				t.Fatalf("seed %d: step %d is due, but skipped", seed, step)
			}
			if !isSkipped {
				last = step
			}
		}
	}
}
