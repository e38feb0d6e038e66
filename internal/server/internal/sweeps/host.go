// Package sweeps runs sweeps on the nodes of a cluster.
//
// The leader's [Driver] runs a sweep as a sweep.Drive. Its runner is a dispatcher, which hands
// blocks of replications to the [Workers] of each node. Its ledger is copied to the Raft log, so
// the next leader simply drives the sweep again. A replication may be computed twice, but the drive
// counts it once. A run that loses its worker continues from its checkpoint, on any node.
package sweeps

import (
	"context"
	"log/slog"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/sweep"
)

// Host is all that sweeps need from their node. Its functions may be called from any goroutine.
type Host struct {
	// Name is the name of the node, and Dir its data directory.
	Name, Dir string
	// Workers is the number of regions that the node runs in parallel.
	Workers int
	// UnableWait is control.Config.UnableWait.
	UnableWait time.Duration
	// CheckpointEvery is sweep.CheckpointOptions.Every.
	CheckpointEvery time.Duration
	// Archive is nil if the node has none.
	Archive Archive
	Log     *slog.Logger
	// Monitor is nil if the node has none.
	Monitor *crash.Link
	// Guard calls f, which may run model code, and turns a panic into an error.
	Guard func(what string, f func() error) error

	// State returns the replicated state.
	State func() *control.State
	// Watch also returns a channel that is closed at the next change.
	Watch func() (*control.State, <-chan struct{})
	// While returns a context that also ends once a job is forgotten, or holds is false for it.
	While func(ctx context.Context, job string, holds func(*control.Job) bool) (context.Context, context.CancelFunc)
	// CatchUp waits until the node has applied all committed entries of the Raft log.
	CatchUp func(context.Context) error
	// Commit appends a command to the Raft log.
	Commit func(context.Context, control.Command) error
	// End is Commit for the end of a job. It first gives the results a second copy.
	End func(context.Context, *control.End) error
	// Note adds a line to a job's control.Job.Stops, without waiting for the Raft log.
	Note func(job *control.Job, text string)

	Peers *calls.Peers
	// Nodes returns the cluster's nodes, which the caller must not change.
	Nodes func() []control.Node
	// Boot returns the boot ID of the process that the link to a node has reached.
	Boot func(node string) string
	// StepDown lets another node lead.
	StepDown   func(context.Context) error
	IsDraining func() bool
	// IsLeaving reports whether the node is being drained or shut down.
	IsLeaving func() bool

	// Unpack opens the sweep in the bundle with the given hash.
	Unpack func(bundle string) (*sweep.Sweep, error)
	// CreateResults makes an empty directory for a job's result files.
	CreateResults func(job string) (dir string, err error)
	// FinishResults stores the result of a job whose files are complete, and returns its encoding
	// for the Raft log.
	FinishResults func(job string, o Outcome) ([]byte, error)
	// IsUnable reports whether an error is a fault of this node, such as a full disk, which another
	// node may not have.
	IsUnable func(error) bool
}

// Archive calls functions with a job's part of the cluster's archive. It abandons a call that hangs,
// so after an error the caller must leave alone the variables that f writes.
type Archive interface {
	// Look is for calls that transfer little data, and Copy for the others.
	Look(ctx context.Context, job string, f func(context.Context, *archive.Archive) error) error
	Copy(ctx context.Context, job string, f func(context.Context, *archive.Archive) error) error
}

// Outcome describes a sweep whose result files have been written.
type Outcome struct {
	Events uint64
	// Wall is the time for which this node has driven the sweep.
	Wall time.Duration
	Runs api.SweepProgress
}
