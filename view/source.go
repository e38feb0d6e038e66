package view

import (
	"context"
	"errors"
	"fmt"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
)

// Source is what a Viewer shows. Its functions are called from several goroutines at once.
type Source struct {
	// Setup returns a new program of the scenario, the same each time.
	Setup func() (*sim.Program, error)
	// Run is the run itself. Without one, the view begins with a replay up to Reached, and Digest is as in Status.
	Run     Run
	Reached sim.Time
	Digest  uint64
	// Records reads the run's recording. If it is nil or returns ErrGone, those of replays are shown.
	Records func(context.Context, record.Query) (*record.Glance, error)
	// Checkpoints lists those that a replay can begin from; it may be nil.
	Checkpoints func(context.Context) ([]Checkpoint, error)
	// MostEntities refuses replays of a scenario that begins with more; 0 refuses none.
	MostEntities int
}

// Checkpoint is a stored checkpoint.
type Checkpoint struct {
	Number uint64
	At     sim.Time
	// Read calls restore with its regions and the recorder's state. If it fails, an earlier checkpoint is tried.
	Read func(ctx context.Context, restore func(regions *node.Restore, recording []byte) error) error
}

// Run is a simulation in one process or on nodes.
type Run interface {
	// Status is called up to a hundred times a second, and must reflect all calls that have returned.
	Status(ctx context.Context) (Status, error)
	// Hold pauses the run. If until is ahead of it, it goes on to exactly that time first, as fast as it can, or to its end.
	// Each call replaces the until of the last. Holding a run that is paused, or continuing one that is not, is no error.
	Hold(ctx context.Context, until sim.Time) error
	Continue(ctx context.Context) error
	SetPace(ctx context.Context, pace float64) error
	// Look returns ErrGone once the run's entities are no longer in memory.
	Look(ctx context.Context, q node.Question) (*node.Answer, error)
}

// Status is how a Run stands.
type Status struct {
	// Now is the time before which all events have run.
	Now  sim.Time
	Pace float64
	// Paused says that it was told to, and Held that all regions have since come to rest at Now.
	Paused, Held bool
	// Over says that it has ended, or cannot be steered for another reason. Failure is why, if it has failed.
	Over    bool
	Failure string
	// Digest, unless 0, is that of a run that has ended at Now. A replay that arrives there with another is reported.
	Digest uint64
}

// ErrGone says that a run can no longer answer.
var ErrGone = errors.New("the run is over")

// Fault is what sort of thing is wrong with a call.
type Fault int

const (
	// Invalid is a call that can never succeed.
	Invalid Fault = iota + 1
	// NotFound is an entity, breakpoint or call that is not there.
	NotFound
	// Refused is a call that the run or its model does not allow.
	Refused
	// Early is a call that may succeed in a moment.
	Early
)

// Error is a fault that the caller is told of.
type Error struct {
	Fault Fault
	Text  string
}

func (e *Error) Error() string { return e.Text }

func errorf(fault Fault, format string, args ...any) *Error {
	return &Error{fault, fmt.Sprintf(format, args...)}
}
