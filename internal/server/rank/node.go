package rank

import (
	"context"
	"io"
	"log/slog"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Config is what a rank needs of its process.
type Config struct {
	// Name is the name of the rank and of its nodes.
	Name string
	// Dir is the data directory, in which the rank makes a temporary one of its own.
	Dir string
	// Archive is the location that all ranks share, as archive.Open takes it.
	Archive string
	// Expected is the number of ranks that may coordinate, and JobNodes the number that work.
	Expected, JobNodes int
	// Wait is how long ranks wait for each other before the run starts with those that are there. If
	// it is 0, they wait for ever.
	Wait time.Duration
	// Grace is how long a rank that is asked to stop may take to hand its work over.
	Grace time.Duration
	// Heartbeat, if not 0, replaces the package's constant heartbeat in tests.
	Heartbeat time.Duration
	Models    []sim.Model
	// Program identifies this program among those to which a job is bound.
	Program team.Program
	Log     *slog.Logger
	// Start starts a node. The rank calls it again each time it has lost its cluster.
	Start func(context.Context, NodeOptions) (Node, error)
	// LastFault returns the diagnosis of the last error with a remedy that a node of this rank has
	// told its coordinator. Only the error's text reaches the reason of the job.
	LastFault func() diagnosis.Diagnosis
}

// NodeOptions is what a rank decides about a node that it starts.
type NodeOptions struct {
	// Dir is the node's data directory, which does not exist yet.
	Dir string
	// Tables has the large tables of the rank's scenario.
	Tables scenario.TableStore
	// Spare has the rank's own setup of the scenario, until a node has used it.
	Spare *plan.Spare
	// Closing is set if the job archives a closing checkpoint.
	Closing bool
	// TakesAnyProgram is set if the job may use the work of other programs.
	TakesAnyProgram bool
	Disposable      *cluster.Disposable
	// Failed is called when the node cannot continue, such as after a disk failure.
	Failed func(error)
}

// Node is what a rank needs of a node that it has started.
type Node interface {
	Jobs
	// Cluster returns the node's membership in its cluster.
	Cluster() *cluster.Cluster
	// Nodes returns the cluster's nodes as gossip last reported them.
	Nodes() []control.Node
	// Working counts the nodes that could work for a job.
	Working() int
	// Joined counts those of them that are known to belong to this node's cluster.
	Joined() int
	// Go runs f beside the node. The node ends f's context when it stops, and waits for f.
	Go(f func(context.Context))

	// Drained returns a channel that is closed when a user has drained the node.
	Drained() <-chan struct{}
	// HandOver takes a final checkpoint and gives the node's regions to others for good.
	HandOver(ctx context.Context)
	// Resign tells the coordinator why the node can no longer work for its job.
	Resign(ctx context.Context, why string)
	// Close stops the node at once. CloseWithin waits at most d for a handler or a disk.
	Close() error
	CloseWithin(d time.Duration)
}

// Jobs is the part of a Node that submits jobs and tells of them.
type Jobs interface {
	// State returns the replicated state as far as the node has read it.
	State() *control.State
	// Fresh waits until State has all that the cluster has committed.
	Fresh(ctx context.Context) error
	Submit(ctx context.Context, s api.Submission) (job string, err error)
	Progress(ctx context.Context, job *control.Job) api.Progress

	// StopNote returns the line for control.Job.Stops that says what the node has just done.
	StopNote(what string) string
	// NoteStop adds a line to the Stops of the current job, if there is one.
	NoteStop(note string)
	// StoppedAt says how far a stopped job is safe and whether its model is stuck, as further
	// clauses of a message. job may be nil.
	StoppedAt(job *control.Job) string

	// Outcome says how a job has ended.
	Outcome(job *control.Job) (Outcome, error)
	// HasResults reports whether a live node has the results of a job that has not failed.
	HasResults(ctx context.Context, job *control.Job) (bool, error)
	Results(ctx context.Context, job string) (api.Results, error)
	OpenFile(ctx context.Context, job, name string) (io.ReadCloser, error)
}

// Outcome is how a job has ended.
type Outcome struct {
	// Interrupted is set if a user has stopped the run early.
	Interrupted bool
	// Failed is set if the job has no results. Reason and Diagnosis then say why.
	Failed    bool
	Reason    string
	Diagnosis diagnosis.Diagnosis
}
