package server

import (
	"context"
	"encoding/json"
	"maps"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
)

// machine holds the replicated state. Package cluster applies the commands of the Raft log to it.
type machine struct {
	state atomic.Pointer[control.State]
	// changed is called with each new state.
	changed func(*control.State)
	// milestones is not part of a snapshot.
	milestones milestones

	mu sync.Mutex
	// began maps a job's ID to the wall time at which it last started or resumed, in Unix
	// milliseconds. It serves only to report wall times, and is not part of a snapshot.
	began map[string]int64
	// updated is closed and replaced when the state changes.
	updated chan struct{}
}

func newMachine(changed func(*control.State)) *machine {
	m := &machine{changed: changed, began: map[string]int64{}, updated: make(chan struct{})}
	m.state.Store(&control.State{})
	return m
}

// Apply implements cluster.FSM.
func (m *machine) Apply(_ uint64, command []byte) []byte {
	cmd, err := control.UnmarshalCommand(command)
	if err != nil {
		return encodeAnswer(control.Answered{Error: err.Error()})
	}
	before := m.state.Load()
	next, answer := before.Apply(cmd)
	if begins(before.Job(answer.Job), next.Job(answer.Job)) {
		m.mu.Lock()
		m.began[answer.Job] = cmd.At
		m.mu.Unlock()
	}
	m.milestones.apply(before, next, cmd.At)
	m.set(next)
	return encodeAnswer(answer)
}

// begins reports whether a job starts or resumes running as it changes from was to now.
func begins(was, now *control.Job) bool {
	runs := func(j *control.Job) bool { return j != nil && j.Active() && j.Phase != control.Initialising }
	return !runs(was) && runs(now)
}

func encodeAnswer(a control.Answered) []byte {
	data, _ := json.Marshal(a) // an answer holds only strings
	return data
}

// Snapshot implements cluster.FSM.
func (m *machine) Snapshot() ([]byte, error) { return control.MarshalState(m.state.Load()) }

// Restore implements cluster.FSM.
func (m *machine) Restore(data []byte) error {
	state := &control.State{}
	if data != nil {
		var err error
		if state, err = control.UnmarshalState(data); err != nil {
			return err
		}
	}
	m.milestones.restore(state)
	m.set(state)
	return nil
}

func (m *machine) set(state *control.State) {
	m.state.Store(state)
	m.mu.Lock()
	close(m.updated)
	m.updated = make(chan struct{})
	maps.DeleteFunc(m.began, func(id string, _ int64) bool {
		job := state.Job(id)
		return job == nil || job.Phase.Ended()
	})
	m.mu.Unlock()
	m.changed(state)
}

// watch returns the current state and a channel that is closed at the next change.
func (m *machine) watch() (*control.State, <-chan struct{}) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.state.Load(), m.updated
}

// await calls met with the current state and after each change, until met returns true. It reports
// false if ctx is done first.
func (m *machine) await(ctx context.Context, met func(*control.State) bool) bool {
	for state, updated := m.watch(); !met(state); state, updated = m.watch() {
		if !wait.For(ctx, updated) {
			return false
		}
	}
	return true
}

// beganAt returns when a job last started or resumed, in Unix milliseconds. It
// returns 0 if this node does not know.
func (m *machine) beganAt(job string) int64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.began[job]
}
