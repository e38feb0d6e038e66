package cluster

import (
	"encoding/binary"
	"fmt"
	"sync"

	"github.com/hashicorp/raft"
)

// The first byte of a log entry is its kind. The layout of a kind never changes; add a new kind
// instead. The FSM versions its own commands.
const (
	entryCommand      byte = 1 // followed by a command for the FSM
	entryFormation    byte = 2 // followed by the formation (8 bytes); only the first one counts
	entryBootstrapped byte = 3 // the cluster is bootstrapped and accepts commands
	entryShrunk       byte = 4 // an operator has made the cluster smaller
)

// machine implements raft.FSM. It wraps the caller's FSM and adds this package's own replicated
// state.
type machine struct {
	fsm     FSM
	changed func() // called when formation, bootstrapped or shrunk may have changed; must not block

	mu           sync.Mutex
	formation    uint64
	bootstrapped bool
	shrunk       bool
	applied      uint64 // number of commands applied
	index        uint64 // index of the last entry applied
}

var _ raft.FSM = (*machine)(nil)

// applyResult is the result of machine.Apply, which Raft passes to the future.
type applyResult struct {
	answer []byte
	err    error
}

func (m *machine) facts() (formation uint64, bootstrapped bool, applied uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.formation, m.bootstrapped, m.applied
}

func (m *machine) isShrunk() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.shrunk
}

func (m *machine) reach(index uint64) {
	m.mu.Lock()
	m.index = index
	m.mu.Unlock()
}

// reached reports whether Apply has processed the entry at index or a later one. Restoring a
// snapshot does not count.
func (m *machine) reached(index uint64) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.index >= index
}

// Apply implements raft.FSM.
func (m *machine) Apply(l *raft.Log) any {
	defer m.reach(l.Index)
	if l.Type != raft.LogCommand || len(l.Data) == 0 {
		return applyResult{err: fmt.Errorf("log entry %d is empty", l.Index)}
	}
	rest := l.Data[1:]
	switch l.Data[0] {
	case entryCommand:
		answer := m.fsm.Apply(l.Index, rest)
		m.mu.Lock()
		m.applied++
		m.mu.Unlock()
		return applyResult{answer: answer}
	case entryFormation:
		if len(rest) != 8 {
			return applyResult{err: fmt.Errorf("log entry %d: invalid formation ID of %d bytes", l.Index, len(rest))}
		}
		m.mu.Lock()
		if m.formation == 0 {
			m.formation = binary.LittleEndian.Uint64(rest)
		}
		m.mu.Unlock()
		m.changed()
		return applyResult{}
	case entryBootstrapped:
		m.mu.Lock()
		m.bootstrapped = true
		m.mu.Unlock()
		m.changed()
		return applyResult{}
	case entryShrunk:
		m.mu.Lock()
		m.shrunk = true
		m.mu.Unlock()
		m.changed()
		return applyResult{}
	}
	return applyResult{err: fmt.Errorf("log entry %d is of kind %d, which this version does not support", l.Index, l.Data[0])}
}

// reset returns the machine and the FSM to their initial state.
func (m *machine) reset() error {
	m.mu.Lock()
	m.formation = 0
	m.bootstrapped = false
	m.shrunk = false
	m.applied = 0
	m.index = 0
	m.mu.Unlock()
	return m.fsm.Restore(nil)
}
