package cluster

import (
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/internal/base/watchdog"
)

// inbox sits between incoming RPCs and Raft's main goroutine, which can be blocked on the disk.
type inbox struct {
	// calls delivers RPCs to Raft. beats holds a heartbeat that has been answered but that Raft has
	// not seen yet.
	calls, beats chan raft.RPC
	// gaps measures the interval between heartbeats of one leader.
	gaps latency

	mu   sync.Mutex
	term uint64    // the term of the latest heartbeat
	last time.Time // when the latest heartbeat arrived
}

func newInbox() *inbox { return &inbox{calls: make(chan raft.RPC), beats: make(chan raft.RPC, 1)} }

// run forwards RPCs to Raft until the replica stops.
func (in *inbox) run(rep *replica) {
	wire := rep.trans.NetworkTransport
	wire.SetHeartbeatHandler(func(call raft.RPC) { in.heartbeat(rep, call) })
	for {
		var call raft.RPC
		select {
		case <-rep.done:
			return
		case call = <-in.beats:
		case call = <-wire.Consumer():
		}
		switch req := call.Command.(type) {
		case *raft.AppendEntriesRequest:
			anchor(req, rep.store.logs)
		case *raft.InstallSnapshotRequest:
			call.Reader = watchedReader{call.Reader, rep.streams.dropAccepted}
		}
		in.deliver(rep, call)
	}
}

func (in *inbox) deliver(rep *replica, call raft.RPC) {
	select {
	case in.calls <- call:
	case <-rep.done:
	}
}

// heartbeat is the fast path: it answers a heartbeat of the current term without waiting for the
// disk. This is safe because Raft raises its term before it votes for another node. Raft's own
// handler is not used: it stores the term from outside the main goroutine, and so can set it back
// during an election.
func (in *inbox) heartbeat(rep *replica, call raft.RPC) {
	req, ok := call.Command.(*raft.AppendEntriesRequest)
	if !ok || req.Term != rep.CurrentTerm() {
		in.deliver(rep, call)
		return
	}
	in.arrived(req.Term)
	call.Respond(&raft.AppendEntriesResponse{Term: req.Term, LastLog: rep.LastIndex(), Success: true}, nil)
	select {
	case in.beats <- raft.RPC{Command: req, RespChan: make(chan raft.RPCResponse, 1)}:
	default:
	}
}

func (in *inbox) arrived(term uint64) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if term == in.term {
		in.gaps.since(in.last)
	}
	in.term, in.last = term, time.Now()
}

// anchor drops the first entry of req if it equals the log's first entry in index and term, so that
// Raft compares the two logs at that entry. A leader resends the entries that follow a snapshot
// after a broken connection. Raft would search the log for the entry before them, which only the
// snapshot holds, and request the snapshot forever.
func anchor(req *raft.AppendEntriesRequest, logs raft.LogStore) {
	first, err := logs.FirstIndex()
	if err != nil || len(req.Entries) == 0 || req.Entries[0].Index != first {
		return
	}
	var stored raft.Log
	if logs.GetLog(first, &stored) == nil && stored.Term == req.Entries[0].Term {
		skipEntries(req, 1)
	}
}

// stallLimit is how long a node waits for the next bytes of a snapshot. It cannot vote while it
// waits, and the sender may be dead.
const stallLimit = 10 * time.Second

// watchedReader calls stalled when a read takes longer than stallLimit.
type watchedReader struct {
	io.Reader
	stalled func()
}

func (r watchedReader) Read(b []byte) (int, error) {
	defer watchdog.Watch(stallLimit, r.stalled)()
	return r.Reader.Read(b)
}
