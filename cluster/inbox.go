package cluster

import (
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/watchdog"
)

// inbox stands between the calls of other nodes and raft's main goroutine, which also writes to the disk.
type inbox struct {
	// calls go to raft. beats holds a heartbeat that has been answered and that raft has yet to see.
	calls, beats chan raft.RPC
	// gaps is the time between two heartbeats of one leader.
	gaps latency

	mu   sync.Mutex
	term uint64    // of the latest heartbeat
	last time.Time // when it arrived
}

func newInbox() *inbox { return &inbox{calls: make(chan raft.RPC), beats: make(chan raft.RPC, 1)} }

// run passes calls on until the replica stops.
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

// heartbeat is the fast path: it answers a heartbeat of the current term without waiting for the disk. That is sound
// because raft raises its term before it votes for anyone else. Raft's own handler is not used: it stores the term from
// outside the main goroutine, and so can set it back during an election.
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

// anchor lets a leader repeat the first entries after a snapshot, as it does when a connection broke. Raft would look in
// the log for the entry before them, which only the snapshot holds, and ask for that snapshot again and again. A first
// entry that matches proves just as well that the logs agree.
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

// stallLimit is how long a node waits for the next bytes of a snapshot. It cannot vote meanwhile, and the sender may be dead.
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
