package cluster

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/cluster/logstore"
)

// latency keeps the latest measurements of a delay. It is safe for concurrent use.
type latency struct {
	mu      sync.Mutex
	samples [16]time.Duration
	next    int
}

// since records the time that has passed since began.
func (l *latency) since(began time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.samples[l.next] = time.Since(began)
	l.next = (l.next + 1) % len(l.samples)
}

// high returns the second longest of the latest delays: a single stall must not slow down the next failover.
func (l *latency) high() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	sorted := l.samples
	slices.Sort(sorted[:])
	return sorted[len(sorted)-2]
}

func (l *latency) reset() {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.samples[:])
}

// timedDisk measures the fsyncs of a disk.
type timedDisk struct {
	logstore.Disk
	syncs *latency
}

func (d timedDisk) Open(name string) (logstore.File, error) {
	f, err := d.Disk.Open(name)
	if err != nil {
		return nil, err
	}
	return timedFile{f, d.syncs}, nil
}

type timedFile struct {
	logstore.File
	syncs *latency
}

func (f timedFile) Sync() error {
	defer f.syncs.since(time.Now())
	return f.File.Sync()
}

const (
	// margin is how many times longer a timeout is than the delay that was measured.
	margin = 3
	// maxStretch is how many times longer than configured the lease and the heartbeat timeout may become.
	maxStretch = 8
	// syncsPerVote is how many fsyncs raft needs to cast a vote.
	syncsPerVote = 3
)

// stretched returns a timeout that allows for a measured delay.
func stretched(timeout, delay time.Duration) time.Duration {
	return min(max(timeout, margin*delay), maxStretch*timeout)
}

// tune fits raft's timeouts to the delays that were measured. With healthy disks and lines they stay as configured.
func (c *Cluster) tune(rep *replica) {
	if _, leader := rep.LeaderWithID(); leader != "" {
		rep.trans.votes.reset()
	}
	if rep.State() == raft.Leader {
		rep.trans.inbox.gaps.reset() // a leader's timeout sets the pace of its own heartbeats
	}
	vote := syncsPerVote * c.syncs.high()
	rep.streams.diskDelay.Store(int64(margin * vote))

	rc := rep.ReloadableConfig()
	rc.HeartbeatTimeout = stretched(c.c.Timing.Heartbeat, rep.trans.inbox.gaps.high())
	if c.isFull() {
		rc.HeartbeatTimeout = 20 * c.c.Timing.Heartbeat // let a node that has room win the election
	}
	rc.ElectionTimeout = max(rc.HeartbeatTimeout, margin*max(vote, rep.trans.votes.high()))
	if err := rep.ReloadConfig(rc); err != nil {
		c.c.Log.Warn("election timeout cannot be changed", "error", err)
	}
}
