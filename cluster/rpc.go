package cluster

import (
	"time"

	"github.com/hashicorp/raft"
)

// raftTransport is raft's own transport, adapted to slow disks and lines. This file has the calls that a node makes,
// lease.go the heartbeats among them, and inbox.go the calls that it receives.
type raftTransport struct {
	*raft.NetworkTransport
	inbox *inbox
	lease *lease
	// votes is how long other nodes take to answer in the current election.
	votes latency
}

func newRaftTransport(streams *raftStreams, rc *raft.Config, t Timing) *raftTransport {
	return &raftTransport{
		NetworkTransport: raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
			Stream: streams, MaxPool: 3, Timeout: t.Request, Logger: rc.Logger,
			MaxRPCsInFlight: 1, // a pipeline would bypass AppendEntries below
		}),
		inbox: newInbox(),
		lease: newLease(t.Lease),
	}
}

// Consumer returns the calls for raft's main goroutine.
func (t *raftTransport) Consumer() <-chan raft.RPC { return t.inbox.calls }

// SetHeartbeatHandler ignores raft's handler; see inbox.heartbeat.
func (t *raftTransport) SetHeartbeatHandler(func(raft.RPC)) {}

// RequestVote asks for a vote and measures how long the answer takes.
func (t *raftTransport) RequestVote(id raft.ServerID, to raft.ServerAddress, req *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	return t.canvass(func() error { return t.NetworkTransport.RequestVote(id, to, req, resp) })
}

// RequestPreVote is like RequestVote.
func (t *raftTransport) RequestPreVote(id raft.ServerID, to raft.ServerAddress, req *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return t.canvass(func() error { return t.NetworkTransport.RequestPreVote(id, to, req, resp) })
}

func (t *raftTransport) canvass(call func() error) error {
	began := time.Now()
	err := call()
	if err == nil {
		t.votes.since(began)
	}
	return err
}

// maxAppend is how many bytes of entries are in flight to one node, unless a single entry is larger. Raft limits only
// their number, and heartbeats and gossip queue behind them on a slow line.
const maxAppend = 512 << 10

// AppendEntries sends a heartbeat, or entries in parts of at most maxAppend bytes.
func (t *raftTransport) AppendEntries(id raft.ServerID, to raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if req.PrevLogEntry == 0 && req.LeaderCommitIndex == 0 && len(req.Entries) == 0 {
		return t.lease.heartbeat(string(id), req.Term, resp, func(resp *raft.AppendEntriesResponse) error {
			return t.NetworkTransport.AppendEntries(id, to, req, resp)
		})
	}
	for rest := *req; ; {
		part := rest
		if n := fitting(rest.Entries); n > 0 {
			skipEntries(&rest, n)
			part.Entries = part.Entries[:n]
			// Whatever the follower holds beyond this part may stem from another leader.
			part.LeaderCommitIndex = min(part.LeaderCommitIndex, rest.PrevLogEntry)
		}
		if err := t.NetworkTransport.AppendEntries(id, to, &part, resp); err != nil || !resp.Success || len(rest.Entries) == 0 {
			return err
		}
	}
}

// fitting returns how many of the entries go into one part.
func fitting(entries []*raft.Log) int {
	size := 0
	for i, e := range entries {
		if size += len(e.Data); size > maxAppend && i > 0 {
			return i
		}
	}
	return len(entries)
}

// skipEntries makes a request begin after its first n entries; n is at least 1.
func skipEntries(req *raft.AppendEntriesRequest, n int) {
	last := req.Entries[n-1]
	req.PrevLogEntry, req.PrevLogTerm, req.Entries = last.Index, last.Term, req.Entries[n:]
}
