package parallel_test

import (
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/parallel"
)

func TestATimerSharesTasksAmongTheWorkers(t *testing.T) {
	var now time.Duration
	timer := &parallel.Timer{Of: func(work func()) time.Duration {
		began := now
		work()
		return now - began
	}}
	for workers, want := range map[int]parallel.Took{
		1: {Serial: 17},
		2: {Serial: 7, Tasks: 10, Wait: 6},
		8: {Serial: 7, Tasks: 10, Wait: 4},
	} {
		team := parallel.Team{Workers: workers, Timer: timer}
		got := timer.Time(func() {
			now += 7
			team.Each(4, func(i int) {
				team.Each(i+1, func(int) { now++ })
			})
		})
		if got != want {
			t.Errorf("%d workers: got %+v, want %+v", workers, got, want)
		}
	}
}
