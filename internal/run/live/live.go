// Package live is the one interface to a simulation while it runs. Sessions steer a run through
// it, the keeper of its participants waits for the run and reads it, and the view looks at it.
//
// Process implements it for the engine in this process. Package session implements it for local
// nodes, on a Relay, and package server for a job, on the leader of the cluster.
package live

import (
	"context"
	"errors"
	"time"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// LongestWait is the wall time after which a call is answered although the run has not arrived.
const LongestWait = 3 * time.Second

// ErrEnded is returned when a run is steered after its end.
var ErrEnded = errors.New("the run has ended")

// Run is a simulation in progress, wherever it runs. Its methods are called concurrently, and only
// Admit can affect the results.
type Run interface {
	Reader
	Gauge
	// Admit lets a change of the run's participants or inputs take effect.
	Admit(ctx context.Context, c gate.Change) error
	// SetPace limits the simulated seconds per second of wall time. 0 means no limit.
	SetPace(ctx context.Context, pace float64) error
	// Pause returns at once, and events that were already granted still run.
	Pause(ctx context.Context) error
	Continue(ctx context.Context) error
}

// Reader is the part of a Run that answers participants. Each answer is exact, and the same in any
// layout. An error that is meant for the participant is a *participant.Error or an *api.Error.
type Reader interface {
	// Await waits until the run has reached t or is ending, but no longer than patience, and says
	// how far it has come. It returns an error if the run has failed or was stopped.
	Await(ctx context.Context, t sim.Time, patience time.Duration) (node.Arrival, error)
	// Read answers a question about the entities of a run that has reached q.At.
	Read(ctx context.Context, q node.Question) (*node.Answer, error)
	// Rows returns the recent rows of a series, which include all before t. The run has reached t.
	Rows(ctx context.Context, series int, from int64, t sim.Time) (*record.Rows, error)
	// WatchRows calls the function of that name with the run's recorder.
	WatchRows(ctx context.Context, series int, from int64) (*record.Rows, error)
}

// Gauge is the part of a Run that its governor reads.
type Gauge interface {
	// Gauge waits as Reader.Await does, and returns a reading.
	Gauge(ctx context.Context, t sim.Time, patience time.Duration) (governor.Reading, error)
}

// Viewed is a Run whose viewer is in this process. Local nodes are not, since their leader has the
// viewer. Unlike Read, a Look at a run that moves may miss an entity that is changing nodes.
type Viewed interface {
	Run
	view.Run
	// Records reads the recording; see view.Source.Records.
	Records(ctx context.Context, q record.Query) (*record.Glance, error)
}

// Show makes a run the one that a source shows.
func Show(run Viewed, in *view.Source) {
	in.Run = run
	in.Records = run.Records
}

// WatchRows returns the recent rows of a series as soon as there are any, or none after LongestWait.
func WatchRows(ctx context.Context, r *record.Recorder, series int, from int64) *record.Rows {
	ctx, cancel := context.WithTimeout(ctx, LongestWait)
	defer cancel()
	return r.AwaitRecent(ctx, series, from)
}
