package parallel

import (
	"cmp"
	"slices"
	"time"
)

// Lag is the number of windows by which a region may be ahead of regions other than its neighbours.
const Lag = 4

// timeline places time slices on a number of cores. A region starts its slices of a window once a
// core is free, the region and its neighbours have ended the window before, and all regions have
// ended the window that lies Lag windows back.
type timeline struct {
	cores int
	free  freeCores
	// ended holds the end of each region's last time slice.
	ended []time.Duration
	// windows holds, for each recent window, the time by which all regions had finished the window.
	// The latest window comes first.
	windows [Lag]time.Duration
	ready   []readyRegion
}

type readyRegion struct {
	region int
	since  time.Duration
}

// place adds a window, and returns how much longer the timeline has become. work holds each
// region's working time in the window. If neighbours is nil, all regions are neighbours.
func (t *timeline) place(work []time.Duration, neighbours [][]int) time.Duration {
	for len(t.ended) < len(work) {
		t.ended = append(t.ended, 0)
		if len(t.free) < t.cores {
			t.free = slices.Insert(t.free, 0, 0)
		}
	}
	t.ready = t.ready[:0]
	for region, took := range work {
		if took > 0 {
			t.ready = append(t.ready, readyRegion{region, t.readyAt(region, neighbours)})
		}
	}
	slices.SortStableFunc(t.ready, func(a, b readyRegion) int {
		return cmp.Compare(a.since, b.since)
	})
	before := t.windows[0]
	copy(t.windows[1:], t.windows[:])
	for _, r := range t.ready {
		t.ended[r.region] = t.free.run(r.since, work[r.region])
		t.windows[0] = max(t.windows[0], t.ended[r.region])
	}
	return t.windows[0] - before
}

func (t *timeline) readyAt(region int, neighbours [][]int) time.Duration {
	if neighbours == nil {
		return t.windows[0]
	}
	at := max(t.ended[region], t.windows[Lag-1])
	for _, other := range neighbours[region] {
		if other < len(t.ended) {
			at = max(at, t.ended[other])
		}
	}
	return at
}

// join makes all later time slices wait for all earlier ones.
func (t *timeline) join() {
	for i := range t.windows {
		t.windows[i] = t.windows[0]
	}
}

// freeCores holds the times from which cores are free, in ascending order.
type freeCores []time.Duration

// run gives a task to the core that is free first, and returns the task's end.
func (f freeCores) run(earliest, task time.Duration) (end time.Duration) {
	end = max(f[0], earliest) + task
	at, _ := slices.BinarySearch(f[1:], end)
	copy(f, f[1:at+1])
	f[at] = end
	return end
}

// makespan returns how long tasks take if each core takes the next one as soon as it is free.
func makespan(tasks []time.Duration, cores int) (end time.Duration) {
	free := make(freeCores, min(cores, len(tasks)))
	for _, task := range tasks {
		end = max(end, free.run(0, task))
	}
	return end
}
