package cputime

import (
	"testing"
	"time"

	"pgregory.net/rapid"
)

// On an imagined machine, the work loses its processor now and then, the collector runs beside it,
// and asking the system takes longer than many a task.
func TestAClockCountsOnlyTheWork(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var wall time.Duration
		var system check
		spend := func(d time.Duration) {
			wall += d
			system.ofThread += d
			system.ofProcess += d
		}
		const asking = 2 * time.Microsecond
		asked := 0
		c := &Clock{wall: func() time.Duration { return wall }, ask: func() check {
			asked++
			spend(asking)
			return system
		}}
		draw := func(name string, least, most time.Duration) time.Duration {
			return time.Duration(rapid.Int64Range(int64(least), int64(most)).Draw(t, name))
		}
		for range rapid.IntRange(1, 200).Draw(t, "laps") {
			work, before := draw("work", 0, 200*time.Microsecond), c.counted
			read := c.Own
			switch rapid.IntRange(0, 5).Draw(t, "kind") {
			case 0:
				lost := draw("lost", longLap, time.Second)
				wall += lost
				system.ofProcess += draw("collector", 0, lost)
				spend(work)
			case 1: // another goroutine does the work
				read = c.Shared
				wall += work + draw("lost", longLap, time.Second)
				system.ofProcess += work
			case 2: // the goroutine moves to a thread with another past
				spend(work)
				wall += draw("lost", longLap, time.Second)
				system.thread++
				system.ofThread = draw("past", 0, time.Hour)
			default:
				spend(work)
			}
			if got := read() - before; got < work || got > work+asking {
				t.Fatalf("counted %v, want %v", got, work)
			}
		}
		if most := int(wall / longLap); asked > most {
			t.Errorf("asked the system %d times in %v, want at most %d", asked, wall, most)
		}
	})
}
