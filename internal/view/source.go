package view

import (
	"context"
	"errors"
	"fmt"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/record/playback"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// Source is what a Viewer shows. Its functions are called concurrently.
type Source struct {
	// Setup returns a new program of the scenario, the same each time.
	Setup func() (*sim.Program, error)
	// Outline, unless nil, is like Setup, but its program may be partial. It also returns the titles
	// of the model and the scenario.
	Outline func() (*sim.Program, titles.Set, error)
	// Run is the run itself. If it is nil, the view starts with a replay up to Reached, and Digest
	// has the meaning of Status.Digest.
	Run     Run
	Reached sim.Time
	Digest  uint64
	// Records reads the run's recording. If it is nil or returns ErrGone, the recordings of replays
	// are shown.
	Records func(context.Context, record.Query) (*record.Glance, error)
	// Checkpoints lists the checkpoints from which a replay can start. It may be nil.
	Checkpoints func(context.Context) ([]Checkpoint, error)
	// Start is where a fork begins, which has no earlier past to show. Other runs leave it zero.
	Start Checkpoint
	// MostEntities is the largest number of initial entities and agents for which replays are
	// allowed. 0 means no limit.
	MostEntities int

	// recording is nil unless the viewer comes from OpenRecording.
	recording *playback.File
}

// outline calls Outline, or else Setup.
func (s *Source) outline() (*sim.Program, titles.Set, error) {
	if s.Outline != nil {
		return s.Outline()
	}
	p, err := s.Setup()
	return p, titles.Set{}, err
}

// legend describes a kind of the outline p.
func (s *Source) legend(p *sim.Program, kind uint16) declared.Legend {
	if s.recording != nil {
		return s.recording.Legend(kind)
	}
	return p.Legend(kind)
}

// captions describes the series of the outline p.
func (s *Source) captions(p *sim.Program, titled titles.Set) *playback.Captions {
	if s.recording != nil && s.recording.Captions != nil {
		return s.recording.Captions
	}
	return playback.CaptionsOf(p, titled)
}

// Checkpoint is a stored checkpoint.
type Checkpoint struct {
	Number uint64
	At     sim.Time
	// Read calls restore with the checkpoint's regions and the recorder's state. If Read fails, an
	// earlier checkpoint is tried.
	Read func(ctx context.Context, restore func(regions *node.Restore, recording []byte) error) error
}

// Run is a simulation in one process or on nodes.
type Run interface {
	// Status is called up to a hundred times a second, and must reflect all calls that have
	// returned.
	Status(ctx context.Context) (Status, error)
	// Hold pauses the run. If until is still ahead, the run first advances as fast as it can to
	// exactly that time, or to its end. Each call replaces the until of the previous one. It is not
	// an error to hold a paused run, or to continue one that is not paused.
	Hold(ctx context.Context, until sim.Time) error
	Continue(ctx context.Context) error
	SetPace(ctx context.Context, pace float64) error
	// Look returns ErrGone once the run's entities are no longer in memory.
	Look(ctx context.Context, q node.Question) (*node.Answer, error)
}

// Status is the current state of a Run.
type Status struct {
	// Now is the floor: the time before which all events have run.
	Now  sim.Time
	Pace float64
	// Paused is set once a pause was requested, and Held once all regions have then stopped at Now.
	Paused, Held bool
	// Over is set if the run has ended, or cannot be steered for another reason.
	Over bool
	// Failure is the run's error, if it has failed.
	Failure string
	// Digest, if not 0, is the digest of a run that ended at Now. A replay that reaches Now with a
	// different digest is reported.
	Digest uint64
	// Waiting names the participants that hold the run at Now, as a phrase, or is empty.
	Waiting string
}

// ErrGone is returned by a run that can no longer answer.
var ErrGone = errors.New("the run is over")

// Fault classifies the error of a call.
type Fault int

const (
	// Invalid means that the call can never succeed.
	Invalid Fault = iota + 1
	// NotFound means that an entity, breakpoint or call does not exist.
	NotFound
	// Refused means that the run or its model does not allow the call.
	Refused
	// Early means that the call may succeed if it is retried shortly.
	Early
)

// Error is an error that is reported to the caller, with its class.
type Error struct {
	Fault Fault
	Text  string
}

func (e *Error) Error() string { return e.Text }

func errorf(fault Fault, format string, args ...any) *Error {
	return &Error{fault, fmt.Sprintf(format, args...)}
}
