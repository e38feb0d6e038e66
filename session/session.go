// Package session is a run as users see it: load it, start or resume it, follow, steer and save it,
// and get its results. The command line is a thin layer over this package, and a program that
// embeds simnode can use it in the same way:
//
//	run := session.Start(ctx, session.Options{
//		Models: models.All(), File: "day.yaml", Data: "day", Resume: true,
//	})
//	run.Follow(ctx, func(p session.Progress) { fmt.Println(p.Now) })
//	summary, err := run.Wait(ctx)
//
// A Run has two backends: the engine in this process and a job in a cluster. Start uses either,
// since it can also start a cluster on this machine. Submit and Attach use a standing cluster,
// whose nodes set a job up and record it through the same Plan.
package session

import (
	"context"
	"fmt"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/summary"
)

// Run is a simulation in progress. Its methods are safe for concurrent use. Their contexts bound
// only the call, and no method but Stop affects the results.
type Run interface {
	// Follow calls see with the latest progress, several times a second, until the run has ended.
	Follow(ctx context.Context, see func(Progress)) error
	// SetPace limits the run to pace simulated seconds per second of wall time. 0 means unlimited.
	SetPace(ctx context.Context, pace float64) error
	// Pause pauses the run until Continue. It returns at once; events that were already granted
	// still run.
	Pause(ctx context.Context) error
	Continue(ctx context.Context) error
	// Save takes a checkpoint and waits until it is stored.
	Save(ctx context.Context) (*Checkpoint, error)
	// Checkpoint returns the newest checkpoint, or nil if there is none.
	Checkpoint(ctx context.Context) (*Checkpoint, error)
	// Stop ends the run early. A run with a run directory takes a final checkpoint, and Wait
	// returns a *StoppedError. Any other run completes its output, and its summary is marked as
	// interrupted.
	Stop(ctx context.Context) error
	// Wait waits for the run to end, and returns its summary or its error.
	Wait(ctx context.Context) (*summary.Summary, error)
}

type (
	// Progress is the progress of a run.
	Progress = api.Progress
	// Checkpoint describes a checkpoint.
	Checkpoint = api.CheckpointStatus
)

var (
	// ErrNotStarted ends a run that was stopped while it was being set up.
	ErrNotStarted = plan.ErrNotStarted
	// ErrEnded is returned when a run is steered after its end.
	ErrEnded = live.ErrEnded
)

// StoppedError ends a run that was stopped and can be resumed from its run directory.
type StoppedError struct {
	// State describes where the run stopped. Command is the command that resumes it, or empty if a
	// scheduler does that.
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
	// Command is the command that resumes the run.
	Command string
}

func (e *HungError) Error() string {
	return fmt.Sprintf("%v. The run was aborted, but its checkpoints are safe; once the disk responds, resume with: %s", e.Err, e.Command)
}
