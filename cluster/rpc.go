package cluster

import (
	"time"

	"github.com/hashicorp/raft"
)

// raftTransport adapts Raft's own transport to slow disks and networks. Outgoing heartbeats pass
// through lease, and incoming RPCs through inbox.
type raftTransport struct {
	*raft.NetworkTransport
	inbox *inbox
	lease *lease
	// votes measures how long other nodes take to respond in the current election.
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

// Consumer returns the RPCs for Raft's main goroutine.
func (t *raftTransport) Consumer() <-chan raft.RPC { return t.inbox.calls }

// SetHeartbeatHandler ignores Raft's handler; see inbox.heartbeat.
func (t *raftTransport) SetHeartbeatHandler(func(raft.RPC)) {}

// RequestVote requests a vote and measures the response time.
func (t *raftTransport) RequestVote(id raft.ServerID, to raft.ServerAddress, req *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	return t.timeVote(func() error { return t.NetworkTransport.RequestVote(id, to, req, resp) })
}

// RequestPreVote requests a pre-vote and measures the response time.
func (t *raftTransport) RequestPreVote(id raft.ServerID, to raft.ServerAddress, req *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return t.timeVote(func() error { return t.NetworkTransport.RequestPreVote(id, to, req, resp) })
}

func (t *raftTransport) timeVote(call func() error) error {
	start := time.Now()
	err := call()
	if err == nil {
		t.votes.since(start)
	}
	return err
}

// maxAppend is the maximum number of bytes of entries in flight to one node, unless a single entry
// is larger. Raft limits only the number of entries, and on a slow network heartbeats and gossip
// queue behind them.
const maxAppend = 512 << 10

// AppendEntries sends a heartbeat, or sends entries in batches of at most maxAppend bytes.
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
			// The follower's entries beyond this batch may come from another leader, and must not
			// be committed.
			part.LeaderCommitIndex = min(part.LeaderCommitIndex, rest.PrevLogEntry)
		}
		if err := t.NetworkTransport.AppendEntries(id, to, &part, resp); err != nil || !resp.Success || len(rest.Entries) == 0 {
			return err
		}
	}
}

// fitting returns how many of the leading entries fit into maxAppend bytes. The first one counts
// even if it is larger.
func fitting(entries []*raft.Log) int {
	size := 0
	for i, e := range entries {
		if size += len(e.Data); size > maxAppend && i > 0 {
			return i
		}
	}
	return len(entries)
}

// skipEntries removes the first n entries from a request. n must be at least 1.
func skipEntries(req *raft.AppendEntriesRequest, n int) {
	last := req.Entries[n-1]
	req.PrevLogEntry = last.Index
	req.PrevLogTerm = last.Term
	req.Entries = req.Entries[n:]
}
