package team

import (
	"errors"
	"fmt"
	"time"
)

// KeepForever is the time to keep a job that stands for no limit. It is the nodes' default.
const KeepForever = 100 * 365 * 24 * time.Hour

// MaxCause is the maximum length of Crash.Cause in bytes.
const MaxCause = 2048

// Ended is what a cluster keeps about the ends of one job.
type Ended struct {
	// KeptUntil is the wall time in Unix milliseconds at which the job, which has ended, expires. It
	// is 0 for any other job.
	KeptUntil int64 `json:"kept_until,omitempty"`
	// EndedAt is the wall time of the end in Unix milliseconds, from which KeptUntil is derived.
	EndedAt int64 `json:"ended_at,omitempty"`
	// Promised is the KeptUntil that release 1.2 has stored, or 0. The job never expires earlier.
	Promised int64 `json:"promised,omitempty"`
	// Closed is set if the job has ended and cannot run again: a complete sweep, a run whose
	// participants have left, or a job whose checkpoints an earlier release has removed.
	Closed bool `json:"closed,omitempty"`
	// Resumed counts how often the job was resumed after it had ended, or with another end.
	Resumed int `json:"resumed,omitempty"`
	// Crashed is set if the job has failed by ending the process of a node.
	Crashed bool `json:"crashed,omitempty"`
}

// IsKept reports whether the job has ended, and has a date at which it expires.
func (e *Ended) IsKept() bool { return e.KeptUntil != 0 }

// DeletedAt returns the date of deletion that users see: KeptUntil, or 0 if the job is kept forever.
func (e *Ended) DeletedAt() int64 {
	if e.EndedAt > 0 && e.KeptUntil-e.EndedAt >= KeepForever.Milliseconds() {
		return 0
	}
	return e.KeptUntil
}

// IsResumable reports whether the job has ended, and keeps what it needs to run again.
func (e *Ended) IsResumable() bool { return e.IsKept() && !e.Closed }

// KeepFor derives the date of a job that is kept for so many milliseconds after its end.
func (e *Ended) KeepFor(millis int64) { e.KeptUntil = max(e.EndedAt+millis, e.Promised) }

// KeepEnded sets State.KeepEnded, and with it the dates of all jobs that have ended.
type KeepEnded struct {
	Millis int64 `json:"millis"`
}

// Expire deletes a job that has ended, provided that its time is over at the time of the command.
type Expire struct {
	Job string `json:"job"`
}

// Delete removes a job that has ended. Each node then removes what it has stored for the job.
type Delete struct {
	Job string `json:"job"`
}

// DropBundle removes a bundle from the state that only ended jobs have. The nodes keep it on disk.
type DropBundle struct {
	Hash string `json:"hash"`
}

// Resume is a user's request that a job continue which is paused, suspended or has ended. The server
// has checked it against the job's scenario and result, which the state cannot read.
type Resume struct {
	Job string `json:"job"`
	// End, unless empty, replaces Spec.End of a job that has no nodes.
	End string `json:"end,omitempty"`
	// Afresh drops the checkpoints, which cannot serve that end. The run starts from its scenario.
	Afresh bool `json:"afresh,omitempty"`
	// TimeLimit, unless 0, replaces Spec.TimeLimit and counts from now on. So does the old limit of a
	// job that has ended.
	TimeLimit int64 `json:"time_limit_ms,omitempty"`
	// Priority, unless nil, replaces Spec.Priority.
	Priority *int `json:"priority,omitempty"`
	// Programs, unless empty, replaces those of a job that has no nodes.
	Programs Programs `json:"programs,omitempty"`
}

// Crash fails a job whose code has ended the process of a node.
type Crash struct {
	Job string `json:"job"`
	// Submitted and Resumed are those of the job when it crashed. The report may come days later.
	Submitted int64 `json:"submitted"`
	Resumed   int   `json:"resumed,omitempty"`
	// Cause says what has happened, in which function and on which node.
	Cause string `json:"cause"`
}

func (k *KeepEnded) check() error {
	if k.Millis < 1 {
		return errors.New("ended jobs must be kept for a positive time")
	}
	return nil
}

func (c *Crash) check() error {
	if len(c.Cause) < 1 || len(c.Cause) > MaxCause {
		return fmt.Errorf("the cause of a crash has %d bytes: expected 1 to %d", len(c.Cause), MaxCause)
	}
	return nil
}
