package workers

import (
	"slices"
	"testing"
	"time"
)

func TestBatchesGrowOnlyForShortRunsOfOnePoint(t *testing.T) {
	exchanges := func(wall time.Duration, workers int) (n int) {
		todo := &Pending{Point: 7, Replications: make([]int, 1000)}
		w := &Worker{set: &Set{options: Options{Size: workers}}, process: new(Process)}
		for taken := w.TakeBatch(todo); len(taken) > 0; taken = w.TakeBatch(todo) {
			if n++; len(taken) > 1 && time.Duration(len(taken))*wall > batchTime {
				t.Errorf("a batch has %d runs of %v", len(taken), wall)
			}
			for range taken {
				w.process.noteReply(7, Outcome{Wall: wall})
			}
		}
		if limit := w.batchLimit(8); limit != 1 {
			t.Errorf("the first batch of another point has %d runs", limit)
		}
		return n
	}
	got := []int{exchanges(100*time.Microsecond, 1), exchanges(100*time.Microsecond, 2), exchanges(time.Second, 2)}
	if want := []int{13, 20, 1000}; !slices.Equal(got, want) {
		t.Errorf("1,000 runs take %v exchanges, want %v", got, want)
	}
}

func TestAWorkerLeavesNoShareToBusyWorkers(t *testing.T) {
	for othersAreBusy, want := range map[bool][]int{false: {1, 1, 1, 1, 1, 1, 1, 1, 1, 1}, true: {1, 1, 2, 4, 2}} {
		todo := &Pending{Point: 7, Replications: make([]int, 10), OthersAreBusy: othersAreBusy}
		w := &Worker{set: &Set{options: Options{Size: 16}}, process: new(Process)}
		var sizes []int
		for taken := w.TakeBatch(todo); len(taken) > 0; taken = w.TakeBatch(todo) {
			sizes = append(sizes, len(taken))
			for range taken {
				w.process.noteReply(7, Outcome{Wall: 100 * time.Microsecond})
			}
		}
		if !slices.Equal(sizes, want) {
			t.Errorf("others are busy: %t: the batches have %v runs, want %v", othersAreBusy, sizes, want)
		}
	}
}
