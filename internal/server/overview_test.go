package server

import (
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/internal/protocol/control"
)

func TestOverviewHistoryKeepsALossAmongManyCheckpoints(t *testing.T) {
	var m milestones
	state := &control.State{}
	job := control.Job{ID: "job-1", Phase: control.Running}
	commit := func() {
		next := &control.State{Jobs: []*control.Job{new(job)}}
		m.apply(state, next, 7)
		state = next
	}
	commit()
	job.Epoch = 1
	job.Members = []string{"a", "b"}
	commit()
	job.Epoch = 2
	job.Members = []string{"a"}
	job.Recoveries = 1
	job.LastLoss = "b died"
	commit()
	job.Balance = &control.Rebalance{Number: 1, Moved: 1200, Before: 2, After: 1}
	commit()
	for number := range uint64(3 * milestonesKept) {
		job.Checkpoints = []control.Checkpoint{{Number: number + 1}}
		commit()
	}
	var texts []string
	for _, entry := range m.of(job.ID) {
		texts = append(texts, entry.Text)
	}
	want := []string{
		"submitted", "assigned to a, b", "b died", "rolled back to the start, on a",
		"about 1,200 entities change region; imbalance from 2.00 to 1.00", "checkpoint 101 stored",
	}
	if len(texts) != 5+milestonesKept || !slices.Equal(texts[:len(want)], want) {
		t.Errorf("history: %q", texts)
	}
	m.restore(state)
	if list := m.of(job.ID); len(list) != 4 || list[2].Text != "b died" {
		t.Errorf("history from a snapshot: %+v", list)
	}
	m.apply(state, &control.State{}, 8)
	if list := m.of(job.ID); len(list) > 0 {
		t.Errorf("history of a forgotten job: %+v", list)
	}
}

func TestOverviewCountsTimeAcrossRestarts(t *testing.T) {
	var m milestones
	state := &control.State{}
	job := control.Job{ID: "job-1", Submitted: 100}
	enter := func(phase control.Phase, at, want int64) {
		t.Helper()
		job.Phase = phase
		next := &control.State{Jobs: []*control.Job{new(job)}}
		m.apply(state, next, at)
		state = next
		if got := elapsed(&job, m.of(job.ID), at+5); got != want {
			t.Errorf("%s at %d: %d ms have elapsed, want %d", phase, at, got, want)
		}
	}
	enter(control.Initialising, 100, 0)
	enter(control.Running, 200, 5)
	enter(control.Initialising, 300, 105)
	enter(control.Running, 400, 205)
	m.restore(state)
	enter(control.Running, 500, 405)
	enter(control.Failed, 600, 500)
}

func TestOverviewCountsOnlySilentNodesAsLost(t *testing.T) {
	list := lostNodes([]cluster.NodeInfo{
		{Name: "alive", Alive: true},
		{Name: "killed", Since: time.UnixMilli(1000)},
		{Name: "left", Leaving: true},
		{Name: "stopped", Stopping: true},
		{Name: "unheard"},
	})
	if !slices.Equal(list, []lostNode{{Name: "killed", Time: 1000}, {Name: "unheard"}}) {
		t.Errorf("lost: %+v", list)
	}
}

func TestUsageHasTheTimeAndMemoryOfThisProcess(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has /proc")
	}
	first := readUsage()
	last := first
	for last.Processor <= first.Processor { // reading takes processor time itself
		last = readUsage()
	}
	if last.Memory < 1<<20 || last.Processors < 1 {
		t.Errorf("the usage is %+v, want at least 1 MiB and a processor", last)
	}
}
