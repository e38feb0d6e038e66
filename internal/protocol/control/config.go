package control

import (
	"time"

	"github.com/simnode/simnode/internal/base/duty"
)

// Config holds the timing settings of the Coordinator and the Agent. They affect when something
// happens, but never a result.
type Config struct {
	// PingEvery is the interval between pings of a member that has sent nothing else. The default
	// is 250 ms.
	PingEvery time.Duration
	// SilentAfter is how long a member may be silent before the coordinator warns about it. The
	// default is 2 s.
	SilentAfter time.Duration
	// LostAfter is how long a member that gossip reports as dead may be silent before it counts as
	// lost. A member that answers pings is never lost, however slow. The default is 3 s.
	LostAfter time.Duration
	// GoneAfter is how long a member may be silent before it counts as lost, regardless of gossip.
	// The default is 60 s.
	GoneAfter time.Duration
	// AskEvery is the interval at which an unanswered request (Assume, Settle, Cut, Retrieve,
	// Finish) or proposal is repeated. Links lose no messages, so a repeated request matters only
	// if the receiver discarded the first. The default is 1 s.
	AskEvery time.Duration
	// FloorEvery is the minimum interval between routine Floor messages to the recorder. The
	// default is 50 ms.
	FloorEvery time.Duration
	// Horizon is roughly the wall time that the slowest region should need to reach the largest
	// bound granted; see lbts.Horizon. A stopped job waits up to twice Horizon for all regions to
	// reach that bound, and otherwise ends with them at different times. 0 disables both limits.
	Horizon time.Duration
	// ExpectedNodes is the number of worker nodes that a job waits for, unless Spec.Nodes is set
	// or the cluster has had that many before. The default is 1.
	ExpectedNodes int
	// SaveWait is how long the parts of a checkpoint may take to become durable before the
	// checkpoint is abandoned. The default is 5 minutes.
	SaveWait time.Duration
	// RetryAfter is the delay between an abandoned checkpoint and the next attempt. The default is
	// 10 s.
	RetryAfter time.Duration
	// HolderWait is how long a recovery waits for a node that holds a checkpoint part, before it
	// falls back to an older checkpoint or suspends the job. The default is 2 minutes.
	HolderWait time.Duration
	// StopWait is how long the recovery of a stopping job waits for nodes, before the job ends
	// without results. The default is 15 s.
	StopWait time.Duration
	// ArchiveAfter is how long a recovery waits for a node that holds a checkpoint part, before it
	// reads the part from the archive. The default is 5 s.
	ArchiveAfter time.Duration
	// UnableWait is how long a job waits for another node after the last usable one has reported
	// that it cannot continue. The default is 2 minutes.
	UnableWait time.Duration
	// GatherFor is how long a handover waits for more nodes to join, so that one handover serves
	// them all. The wait is halved if a member is draining, and grows if the joining nodes were
	// lost repeatedly. The default is 1 s.
	GatherFor time.Duration
	// Stint is the usual time over which the coordinator judges whether a job's lookaheads hold enough
	// work for several nodes. The default is 10 s.
	Stint time.Duration
	// MostRecoveries is the number of recoveries allowed without a new checkpoint in between, not
	// counting those caused by damaged copies. The next loss suspends the job, or fails it if it
	// has no checkpoint. The default is 10.
	MostRecoveries int
	// PauseLimit is how long a job may stay paused while another could start, before it is
	// suspended. The default is 1 minute.
	PauseLimit time.Duration
	// Closing makes each job take a checkpoint at lbts.ClosingTime, and wait for it before it ends.
	// It must be the same on all nodes. Job.Closing does that for one job.
	Closing bool
	// Disposable is set if the cluster exists for one run, whose checkpoints are kept elsewhere. A
	// job that cannot continue then fails instead of being suspended.
	Disposable bool
	// Duty says which jobs make room for coordinating and recording. Their members must have the same.
	Duty duty.Rule
}

func (c Config) withDefaults() Config {
	c.PingEvery = orDefault(c.PingEvery, 250*time.Millisecond)
	c.SilentAfter = orDefault(c.SilentAfter, 2*time.Second)
	c.LostAfter = orDefault(c.LostAfter, 3*time.Second)
	c.GoneAfter = orDefault(c.GoneAfter, time.Minute)
	c.AskEvery = orDefault(c.AskEvery, time.Second)
	c.FloorEvery = orDefault(c.FloorEvery, 50*time.Millisecond)
	c.ExpectedNodes = max(c.ExpectedNodes, 1)
	c.SaveWait = orDefault(c.SaveWait, 5*time.Minute)
	c.RetryAfter = orDefault(c.RetryAfter, 10*time.Second)
	c.HolderWait = orDefault(c.HolderWait, 2*time.Minute)
	c.StopWait = orDefault(c.StopWait, 15*time.Second)
	c.ArchiveAfter = orDefault(c.ArchiveAfter, 5*time.Second)
	c.UnableWait = orDefault(c.UnableWait, 2*time.Minute)
	c.GatherFor = orDefault(c.GatherFor, time.Second)
	c.Stint = orDefault(c.Stint, 10*time.Second)
	c.PauseLimit = orDefault(c.PauseLimit, time.Minute)
	c.MostRecoveries = orDefault(c.MostRecoveries, 10)
	return c
}

func orDefault[T int | time.Duration](d, def T) T {
	if d <= 0 {
		return def
	}
	return d
}
