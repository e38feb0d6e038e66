package cluster

import (
	"encoding/binary"
	"fmt"
	"sync"

	"github.com/hashicorp/raft"
)

// Entries of the log begin with a byte that says what they are. A kind never changes its layout: add a new one.
// The FSM versions its own commands.
const (
	entryCommand   byte = 1 // the rest is for the FSM
	entryFormation byte = 2 // 8 bytes: the cluster's formation; the first one counts
	entryFounded   byte = 3 // commands are taken from now on
)

// machine is the raft.FSM: the caller's FSM and what this package itself keeps in the log.
type machine struct {
	fsm     FSM
	changed func() // formation or founded changed; must not block

	mu        sync.Mutex
	formation uint64
	founded   bool
	applied   uint64 // commands
	index     uint64 // of the last entry applied
}

var _ raft.ConfigurationStore = (*machine)(nil)

// answered is what Apply returns through raft.
type answered struct {
	answer []byte
	err    error
}

func (m *machine) facts() (formation uint64, founded bool, applied uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.formation, m.founded, m.applied
}

func (m *machine) reach(index uint64) {
	m.mu.Lock()
	m.index = index
	m.mu.Unlock()
}

// reached reports whether the entry at an index was applied here, by itself.
func (m *machine) reached(index uint64) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.index >= index
}

// Apply applies an entry.
func (m *machine) Apply(l *raft.Log) any {
	defer m.reach(l.Index)
	if l.Type != raft.LogCommand || len(l.Data) == 0 {
		return answered{err: fmt.Errorf("log entry %d is empty", l.Index)}
	}
	rest := l.Data[1:]
	switch l.Data[0] {
	case entryCommand:
		answer := m.fsm.Apply(l.Index, rest)
		m.mu.Lock()
		m.applied++
		m.mu.Unlock()
		return answered{answer: answer}
	case entryFormation:
		if len(rest) != 8 {
			return answered{err: fmt.Errorf("log entry %d: a formation of %d bytes", l.Index, len(rest))}
		}
		m.mu.Lock()
		if m.formation == 0 {
			m.formation = binary.LittleEndian.Uint64(rest)
		}
		m.mu.Unlock()
		m.changed()
		return answered{}
	case entryFounded:
		m.mu.Lock()
		m.founded = true
		m.mu.Unlock()
		m.changed()
		return answered{}
	}
	return answered{err: fmt.Errorf("log entry %d is of kind %d, which this version does not know", l.Index, l.Data[0])}
}

// StoreConfiguration makes raft count configurations as applied: else it takes no snapshot, and the log grows for
// ever, in a cluster where nodes come and go and nothing else happens.
func (m *machine) StoreConfiguration(uint64, raft.Configuration) {}

// reset forgets everything.
func (m *machine) reset() error {
	m.mu.Lock()
	m.formation, m.founded, m.applied, m.index = 0, false, 0, 0
	m.mu.Unlock()
	return m.fsm.Restore(nil)
}
