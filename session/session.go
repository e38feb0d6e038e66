// Package session carries out a run as people see it: load it, begin or resume it, follow, steer and save it, and get its
// results. The command line is a thin layer over this package, and a program that embeds simnode can do the same:
//
//	run := session.Start(ctx, session.Options{Models: models.All(), File: "day.yaml", Data: "day", Resume: true})
//	run.Follow(ctx, func(p session.Progress) { fmt.Println(p.Now) })
//	summary, err := run.Wait(ctx)
//
// A Run has two backends: the engine in this process (engine.go) and a job in a cluster (job.go). Start uses either, since
// it can also start a cluster on this machine (nodes.go). Submit and Attach use a standing cluster, whose nodes set a job
// up and record it through the same Plan.
package session

import (
	"context"
	"errors"
	"fmt"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/summary"
)

// Run is a simulation in progress. Its methods are safe for concurrent use. Their contexts only bound the call, and
// none of them but Stop affects the results.
type Run interface {
	// Follow calls see with the latest progress, several times a second, until the run has ended.
	Follow(ctx context.Context, see func(Progress)) error
	// SetPace limits the run to so many simulated seconds a second; 0 is unlimited.
	SetPace(ctx context.Context, pace float64) error
	// Pause holds the run back until Continue. It returns at once; events that were already granted still run.
	Pause(ctx context.Context) error
	Continue(ctx context.Context) error
	// Save takes a checkpoint and waits until it is stored.
	Save(ctx context.Context) (*Checkpoint, error)
	// Checkpoint returns the newest checkpoint, or nil if there is none.
	Checkpoint(ctx context.Context) (*Checkpoint, error)
	// Stop ends the run early. One with a run directory takes a final checkpoint, and Wait returns a *StoppedError. Any
	// other completes its output, and its summary is marked as interrupted.
	Stop(ctx context.Context) error
	// Wait waits for the end and returns the summary, or why there is none.
	Wait(ctx context.Context) (*summary.Summary, error)
}

type (
	// Progress is how far a run has come.
	Progress = api.Progress
	// Checkpoint describes a checkpoint.
	Checkpoint = api.CheckpointStatus
)

var (
	// ErrNotStarted ends a run that was stopped while it was being set up.
	ErrNotStarted = errors.New("interrupted before the run started; nothing was written")
	// ErrEnded is returned when a run is steered after its end.
	ErrEnded = errors.New("the run has ended")
)

// StoppedError ends a run that was stopped and can be resumed from its run directory.
type StoppedError struct {
	// State says where the run stands, and Command is how to resume it, unless a scheduler does that.
	State, Command string
}

func (e *StoppedError) Error() string {
	if e.Command == "" {
		return e.State
	}
	return e.State + "; resume with: " + e.Command
}

// HungError ends a run whose disk does not respond.
type HungError struct {
	Err error
	// Command is how to resume the run.
	Command string
}

func (e *HungError) Error() string {
	return fmt.Sprintf("%v. The run was aborted, but its checkpoints are safe; once the disk responds, resume with: %s", e.Err, e.Command)
}
