package control

import "time"

// Config holds the times of both machines. They affect when something happens and never a result.
type Config struct {
	// PingEvery is between pings of a member that sent nothing else; default 250 ms.
	PingEvery time.Duration
	// SilentAfter is how long a member is silent before the watchdog names it in a note; default 2 s.
	SilentAfter time.Duration
	// LostAfter is how long a member may be silent, while gossip too takes it for dead, until it
	// counts as lost; default 3 s. One that answers pings is never lost however slow it is.
	LostAfter time.Duration
	// GoneAfter is how long a member may be silent whatever gossip says; default 60 s.
	GoneAfter time.Duration
	// AskEvery is between repetitions of a question (Assume, Settle, Cut, Finish) that was not
	// answered; links lose nothing, so it matters only when the other process forgot; default 1 s.
	AskEvery time.Duration
	// FloorEvery is between Floor messages while a job runs; default 50 ms.
	FloorEvery time.Duration
	// Horizon is about how long the slowest region should need to reach the largest bound given; see lbts.Horizon. A
	// stopped job waits twice as long for that, and then ends with its regions where they are. 0 limits neither.
	Horizon time.Duration
	// ExpectedNodes is how many working nodes a job waits for if it does not say itself; default 1.
	ExpectedNodes int
	// SaveWait is how long a checkpoint may take until it is given up; default 5 minutes.
	SaveWait time.Duration
	// RetryAfter is how long after a checkpoint that was given up the next one is tried; default 10 s.
	RetryAfter time.Duration
	// HolderWait is how long a job waits for a node that holds a part of the checkpoint to go on from;
	// default 2 minutes.
	HolderWait time.Duration
	// ArchiveAfter is how long a job waits for a node that holds a part before it is read from the archive;
	// default 5 s.
	ArchiveAfter time.Duration
	// UnableWait is how long a job waits for another node when the last one has said that it cannot go on with it;
	// default 2 minutes.
	UnableWait time.Duration
	// GatherFor is how long a hand-over waits for more nodes to join, so that one serves them all; default 1 s. It waits
	// half as long if a node is draining.
	GatherFor time.Duration
	// MostRecoveries is how often a job may go back without a new checkpoint in between until it fails;
	// default 10.
	MostRecoveries int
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
	c.ArchiveAfter = orDefault(c.ArchiveAfter, 5*time.Second)
	c.UnableWait = orDefault(c.UnableWait, 2*time.Minute)
	c.GatherFor = orDefault(c.GatherFor, time.Second)
	if c.MostRecoveries <= 0 {
		c.MostRecoveries = 10
	}
	return c
}

func orDefault(d, def time.Duration) time.Duration {
	if d <= 0 {
		return def
	}
	return d
}
