package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/internal/base/wait"
)

// Fresh is the barrier for linearizable reads. It waits until this node has applied every command
// that was committed when Fresh was called, so a later read here is at least as recent as any
// earlier read on another node. It retries across elections until ctx is done.
//
// Nothing is written to the log: the leader confirms its leadership and returns its commit index
// (ReadIndex, section 6.4 of the Raft thesis).
func (c *Cluster) Fresh(ctx context.Context) error {
	var last error
	for {
		stateChanged := c.stateChanged()
		err := c.readIndexOnce(ctx)
		if err == nil {
			return nil
		}
		if ctx.Err() == nil || last == nil {
			last = err
		}
		select {
		case <-ctx.Done():
			return last
		case <-c.ctx.Done():
			return errStopped
		case <-stateChanged:
		case <-time.After(50 * time.Millisecond):
		}
	}
}

func (c *Cluster) readIndexOnce(ctx context.Context) error {
	name, _ := c.Leader()
	var to commitment
	var err error
	switch name {
	case "":
		return c.noLeader()
	case c.c.Name:
		to, err = c.committed(ctx)
	default:
		to, err = c.askCommitted(ctx, name)
	}
	if err != nil {
		return fmt.Errorf("leader %s: %w", name, err)
	}
	for range wait.Poll(ctx, 2*time.Millisecond) {
		rep := c.replica()
		switch {
		case rep == nil:
			return errors.New("this node has not joined the log yet")
		case rep.formation != to.formation:
			return fmt.Errorf("leader %s leads another cluster with the same name", name)
		}
		done, err := rep.has(to.index, c.machine)
		if done || err != nil {
			return err
		}
	}
	return fmt.Errorf("this node has not applied entry %d of the log yet, which leader %s has committed", to.index, name)
}

// commitment is a commit index, together with the formation of the log that it refers to.
type commitment struct{ formation, index uint64 }

func (k commitment) encode() []byte {
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(nil, k.formation), k.index)
}

func parseCommitment(b []byte) (commitment, error) {
	if len(b) != 16 {
		return commitment{}, fmt.Errorf("malformed commit index response of %d bytes", len(b))
	}
	return commitment{binary.LittleEndian.Uint64(b), binary.LittleEndian.Uint64(b[8:])}, nil
}

func (c *Cluster) askCommitted(ctx context.Context, name string) (commitment, error) {
	ctx, cancel := context.WithTimeout(ctx, c.c.Timing.Request)
	defer cancel()
	b, err := c.ask(ctx, name, askCommitted, nil)
	if err != nil {
		return commitment{}, err
	}
	return parseCommitment(b)
}

// committed returns this node's commit index, once a majority has confirmed that the node still
// leads. It fails unless the node leads and has committed an entry in its own term, since only then
// does it know what earlier leaders committed.
func (c *Cluster) committed(ctx context.Context) (commitment, error) {
	rep, term := c.replica(), c.leads()
	if rep == nil || term == 0 {
		return commitment{}, errNotLeader
	}
	index := rep.CommitIndex()
	if err := rep.verify(ctx, term); err != nil {
		return commitment{}, fmt.Errorf("it cannot reach a majority: %w", err)
	}
	return commitment{rep.formation, index}, nil
}

// commands caches the result of lastCommand.
type commands struct {
	mu sync.Mutex
	// at is the index of the last command at or before index seen, or 0 if none is known.
	seen, at uint64
}

// has reports whether the FSM has applied every command up to a committed index. Raft's applied
// index is not enough: it advances when an entry is handed to the FSM.
func (rep *replica) has(index uint64, m *machine) (bool, error) {
	if rep.AppliedIndex() < index {
		return false, nil
	}
	at, err := rep.lastCommand(index)
	if err != nil || m.reached(at) {
		return err == nil, err
	}
	// Entries that were restored from a snapshot do not pass through Apply.
	snapshot, err := strconv.ParseUint(rep.Stats()["last_snapshot_index"], 10, 64)
	return err == nil && at <= snapshot, err
}

// lastCommand returns the index of the last command at or before a committed index. It may return 0
// if the log holds no such command: either there is none, or a snapshot covers it.
func (rep *replica) lastCommand(index uint64) (uint64, error) {
	k := &rep.commands
	k.mu.Lock()
	defer k.mu.Unlock()
	at := uint64(0)
	for i := index; i > 0; i-- {
		if i == k.seen {
			at = k.at
			break
		}
		var l raft.Log
		err := rep.store.logs.GetLog(i, &l)
		if errors.Is(err, raft.ErrLogNotFound) {
			break
		}
		if err != nil {
			return 0, fmt.Errorf("reading entry %d of the log: %w", i, err)
		}
		if l.Type == raft.LogCommand {
			at = i
			break
		}
	}
	if index > k.seen {
		k.seen, k.at = index, at
	}
	return at, nil
}
