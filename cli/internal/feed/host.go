// Package feed connects a run to live data: a Feed turns lines of JSON or CSV into inputs, and an
// Emitter writes a table's rows as such lines. Each is a participant and nothing more, so it works
// with any run. docs/guides/live-data.md is the manual.
//
// Neither has a clock for simulated time. They let a paced run go one step ahead and wait until it
// has almost arrived, so the run's own pace, pauses and steps decide how fast time passes.
package feed

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/participant"
)

// Host is the run in which a feed, an emitter or a gateway takes part.
type Host struct {
	Run participant.Run
	// Name is that of the participant.
	Name string
	// Pace returns the run's current pace, or 0 if it has none.
	Pace func() float64
	// Notify receives messages for the user, from any goroutine.
	Notify func(message string)
	// State is the file for what must outlast the process, or empty. The option state replaces it.
	State string
	// OtherStates holds the State of the run's other feeds, by their names.
	OtherStates map[string]string
}

// Say formats a message for Notify.
func (h *Host) Say(format string, args ...any) { h.Notify(fmt.Sprintf(format, args...)) }

// heartbeat is the longest wall time without a call, so that the run knows a participant is alive.
const heartbeat = 250 * time.Millisecond

// seat is a participant's client, with the parts of the last reply that a client keeps to itself.
type seat struct {
	*participant.Client
	run  participant.Run
	last *participant.Reply
	hold hold
}

func (h *Host) join(ctx context.Context) (s *seat, err error) {
	s = &seat{run: h.Run, hold: hold{host: h}}
	s.Client, err = participant.Join(ctx, s, h.Name)
	return s, err
}

// Join takes the participant's place. The errors of the run that its calls return are RunErrors.
func (h *Host) Join(ctx context.Context) (*participant.Client, error) {
	s, err := h.join(ctx)
	return s.Client, err
}

// Exchange implements participant.Run.
func (s *seat) Exchange(ctx context.Context, q participant.Request) (*participant.Reply, error) {
	r, err := s.run.Exchange(ctx, q)
	s.hold.note(err)
	if err != nil {
		return nil, &RunError{err}
	}
	s.last = r
	return r, nil
}

// RunError is an error of the run, rather than of a source or a destination.
type RunError struct{ error }

func (e *RunError) Unwrap() error { return e.error }

// HasLeft reports whether an error says that the participant takes part in the run no more.
func HasLeft(err error) bool {
	e, ok := errors.AsType[*participant.Error](err)
	return ok && gate.IsAbsence(e.Text)
}
