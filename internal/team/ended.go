package team

import (
	"errors"
	"fmt"
	"time"
)

// DefaultKeepFailed is how long a failed job is kept, unless the nodes have another setting.
const DefaultKeepFailed = 7 * 24 * time.Hour

// MaxCause is the maximum length of Crash.Cause in bytes.
const MaxCause = 2048

// Failure is what a cluster keeps about the failures of one job.
type Failure struct {
	// KeptUntil is the wall time in Unix milliseconds until which the job, which has failed, keeps
	// what it needs to continue. It is 0 for any other job.
	KeptUntil int64 `json:"kept_until,omitempty"`
	// Resumed counts how often the job was resumed after a failure.
	Resumed int `json:"resumed,omitempty"`
	// Crashed is set if the job has failed by ending the process of a node.
	Crashed bool `json:"crashed,omitempty"`
}

// IsKept reports whether the job has failed and can be resumed.
func (f *Failure) IsKept() bool { return f.KeptUntil != 0 }

// KeepFailed sets State.KeepFailed, for the jobs that fail from then on.
type KeepFailed struct {
	Millis int64 `json:"millis"`
}

// Expire lets a failed job go, provided that its time is over at the time of the command.
type Expire struct {
	Job string `json:"job"`
}

// Delete removes a job that has ended. Each node then removes what it has stored for the job.
type Delete struct {
	Job string `json:"job"`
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

func (k *KeepFailed) check() error {
	if k.Millis < 1 {
		return errors.New("failed jobs must be kept for a positive time")
	}
	return nil
}

func (c *Crash) check() error {
	if len(c.Cause) < 1 || len(c.Cause) > MaxCause {
		return fmt.Errorf("the cause of a crash has %d bytes: expected 1 to %d", len(c.Cause), MaxCause)
	}
	return nil
}
