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

// since records the time elapsed since start as a measurement, replacing the oldest one.
func (l *latency) since(start time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.samples[l.next] = time.Since(start)
	l.next = (l.next + 1) % len(l.samples)
}

// high returns the second longest of the latest delays, so that a single stall does not slow down
// the next failover.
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
	// timeoutFactor is the ratio of a timeout to the measured delay.
	timeoutFactor = 3
	// maxStretch is the maximum ratio of the lease and the heartbeat timeout to their configured
	// values.
	maxStretch = 8
	// syncsPerVote is the number of fsyncs that Raft needs to cast a vote.
	syncsPerVote = 3
)

// stretched returns timeoutFactor times the measured delay, but at least timeout and at most
// maxStretch times timeout.
func stretched(timeout, delay time.Duration) time.Duration {
	return min(max(timeout, timeoutFactor*delay), maxStretch*timeout)
}

// tune adapts Raft's timeouts to the measured delays. With a healthy disk and network they stay as
// configured.
func (c *Cluster) tune(rep *replica) {
	if _, leader := rep.LeaderWithID(); leader != "" {
		rep.trans.votes.reset()
	}
	if rep.State() == raft.Leader {
		// Raft derives the interval of a leader's heartbeats from its heartbeat timeout, so gaps
		// measured as a follower must not stretch that timeout.
		rep.trans.inbox.gaps.reset()
	}
	vote := syncsPerVote * c.syncs.high()
	rep.streams.diskDelay.Store(int64(timeoutFactor * vote))

	rc := rep.ReloadableConfig()
	rc.HeartbeatTimeout = stretched(c.c.Timing.Heartbeat, rep.trans.inbox.gaps.high())
	if c.isFull() {
		// Let a node with free disk space win the election.
		rc.HeartbeatTimeout = 20 * c.c.Timing.Heartbeat
	}
	rc.ElectionTimeout = max(rc.HeartbeatTimeout, timeoutFactor*max(vote, rep.trans.votes.high()))
	// Raft limits its log by the number of entries, so entries with inputs could make it gigabytes
	// long.
	const logBytes = 64 << 20
	entries := logBytes / max(rep.entrySize.Load(), 1)
	rc.SnapshotThreshold, rc.TrailingLogs = min(c.c.snapshotAfter, entries), min(c.c.kept, entries)
	if err := rep.ReloadConfig(rc); err != nil {
		c.c.Log.Warn("election timeout cannot be changed", "error", err)
	}
}
