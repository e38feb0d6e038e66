package api

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// Backend is the interface through which the API reaches a node. Every node answers for the whole
// cluster.
//
// Its methods are called concurrently. Those with a context return when it is done. An *Error is
// passed to the client; any other error is logged and reported as an internal error.
type Backend interface {
	// Submit adds a job and returns its ID. The bundle is a sweep, has passed scenario.CheckBundle,
	// or is empty because s.From is set. It has at most MaxBundle bytes, and the backend may retain
	// it. Submit must check that the scenario can be set up, and otherwise return an Invalid error
	// that lists the problems.
	Submit(ctx context.Context, s Submission) (job string, err error)
	// Fresh is a read barrier: it waits until this node knows everything that any node knew at the
	// time of the call. An error explains why the node's state may be stale.
	Fresh(ctx context.Context) error
	// Cluster returns this node's view of the cluster.
	Cluster() ClusterStatus
	// Jobs returns the jobs in order of submission. Neither the backend nor the caller may modify
	// the returned jobs.
	Jobs() []*control.Job
	// Progress returns a job's progress, or false if that is unknown.
	Progress(job string) (Progress, bool)
	// Watch sends a job's current progress and then its changes, at most several times a second.
	// The channel is closed after a progress with phase Done or Failed, or when ctx is done.
	Watch(ctx context.Context, job string) (<-chan Progress, error)
	// Move requests a change of phase to control.Paused, Running, Suspending or Stopping. Move must
	// check that the job allows the change.
	Move(ctx context.Context, job string, to control.Phase) error
	// SetPace sets a job's pace.
	SetPace(ctx context.Context, job string, pace float64) error
	// Save requests a checkpoint as soon as possible.
	Save(ctx context.Context, job string) error
	// Archives lists the runs in this node's archive, sorted by name. where is the archive's
	// location, or empty if the node has none.
	Archives(ctx context.Context) (where string, runs []ArchivedRun, err error)
	// ArchiveTrouble returns the current error in copying a job's checkpoints to the archive or
	// in reading one back, or "".
	ArchiveTrouble(ctx context.Context, job string) string
	// Nodes returns the cluster's nodes, sorted by name.
	Nodes() []NodeStatus
	// Drain starts to drain a node and returns the drain's status. If poll is set, it only returns
	// the status. The error for a refused or failed drain has kind Conflict.
	Drain(ctx context.Context, node string, poll bool) (DrainStatus, error)
	// Logs sends log lines of a node; see LogQuery. The channel is closed after the last one, or
	// when ctx is done.
	Logs(ctx context.Context, q LogQuery) (<-chan LogLine, error)
	// Results returns the results of a job that has ended.
	Results(ctx context.Context, job string) (Results, error)
	// OpenFile opens a file of a job that has ended. name is one that Results lists.
	OpenFile(ctx context.Context, job, name string) (io.ReadCloser, error)
	// View serves a call of a job's view.Viewer. A *view.Error is passed to the client, like an
	// *Error.
	View(ctx context.Context, job string, c view.Call) ([]byte, error)
	// Exchange answers a participant within a few seconds. A *participant.Error or a *NotRunning is
	// passed to the client, like an *Error.
	Exchange(ctx context.Context, job string, q participant.Request) (*participant.Reply, error)
	// Ready returns the reason why the node cannot serve yet, such as the lack of a leader, or nil.
	Ready() error
}

// ClusterBackend is what only a node of a cluster serves, and not the view of a local run. The
// rules of Backend apply to it too.
type ClusterBackend interface {
	// FindJob returns a job of Backend.Jobs, or nil.
	FindJob(id string) *control.Job
	// ArchivedJob returns a job that has ended and that Jobs does not list, with its last progress.
	// The job is nil if its results were not kept. Otherwise Results and OpenFile accept its ID.
	ArchivedJob(ctx context.Context, id string) (*control.Job, Progress, error)
	// Resume returns the reason why the job gives up its checkpoints and starts again, or "".
	// isOwner is set if the caller is the job's owner or an administrator.
	Resume(ctx context.Context, job string, with Resumption, isOwner bool) (afresh string, err error)
	// Steer makes the job's view pause or resume the job. A job may count as paused while its view
	// advances it, as to find a breakpoint. Steer returns false if no view steers the job.
	Steer(ctx context.Context, job string, to control.Phase) bool
	// Relay serves the process that has started the nodes of a local run, and answers the
	// participants itself. The calls pass no checks of inputs, so any other node must refuse them.
	Relay(ctx context.Context, job string, call []byte) (answer any, err error)
	// Copies describes the newest checkpoint of a job. It returns nil if the nodes keep none.
	Copies(job *control.Job) *Copies
	// Predict returns when a job starts and ends, as far as that is known, and what that rests on.
	Predict(job string) (start, end time.Time, from string)
	// WhyNoMoreNodes says why a job leaves nodes idle, or returns "".
	WhyNoMoreNodes(job string) string
	// Remove starts a drain after which the node stays out of the cluster even if it is restarted.
	Remove(ctx context.Context, node string) (DrainStatus, error)

	// HasTable reports whether the large table with a hash is stored.
	HasTable(ctx context.Context, hash string) (bool, error)
	// PutTable stores a table of size bytes, once it has verified the hash.
	PutTable(ctx context.Context, hash string, size int64, content io.Reader) error

	// Policy returns the rules by which owners share the cluster, as this node knows them.
	Policy() team.Policy
	// LeadersPolicy asks the leader for the rules. It is for a node whose state may be stale.
	LeadersPolicy(ctx context.Context) (team.Policy, error)
	// Owners lists the owners in order of name.
	Owners() []*team.Owner
	// ChangeTeam appends a command to the log.
	ChangeTeam(ctx context.Context, c team.Command) error

	// Overview returns JSON with the details of a job, which may be "", and of the named nodes.
	Overview(ctx context.Context, job string, nodes []string) ([]byte, error)
	// SweepOverview returns JSON with the table of decision of a sweep that has ended.
	SweepOverview(ctx context.Context, job string) ([]byte, error)
}

type (
	// Submission is a request to add a job.
	Submission struct {
		// Name is the job's display name. It defaults to the scenario's name.
		Name   string
		Bundle []byte
		Spec   Spec
		// From names a run in the receiving node's archive to resume: NAME for its newest
		// checkpoint, or NAME@NUMBER. Bundle must then be empty, and so must Spec's Seed, Set
		// and Record, which come from the archived run. So does an empty End.
		From string
		// Key is an optional idempotency key. While the cluster keeps a job with this key, another
		// submission with the key returns that job's ID and adds no job.
		Key string
		// Client describes the submitting program and its model. Package session sets it. If it is
		// empty, the job runs whatever model of the scenario's name the nodes have.
		Client string
		// MaxNodes is the greatest number of nodes for the job, or 0 for as many as pay. Spec.Nodes
		// is the least.
		MaxNodes int
	}

	// ArchivedRun is a run in an archive.
	ArchivedRun struct {
		Name string
		// Title is the name of the job or scenario, and Model the name of the model.
		Title, Model string
		// Checkpoints lists the run's checkpoints, oldest first.
		Checkpoints []ArchivedCheckpoint
		// Problem is the error in reading the run, or empty.
		Problem string
	}

	// ArchivedCheckpoint is a checkpoint in an archive.
	ArchivedCheckpoint struct {
		Number    uint64
		At        sim.Time
		Committed time.Time
	}

	// ClusterStatus is a node's view of its cluster.
	ClusterStatus struct {
		Cluster, Node string
		// Leader is empty while there is none.
		Leader string
		Term   uint64
		// Old is the reason why the response may be stale, or empty if it is current. It is set
		// only in what a Client returns.
		Old string
	}

	// Cause is a string that stands for a kind of reason, such as "queued" or "stopped". Unlike the
	// wording of a reason, it is stable. docs/reference/json-output.md lists the values.
	Cause = diagnosis.Cause

	// Progress is the progress of a job.
	Progress struct {
		Phase Phase
		// Now is the floor: all events before this simulated time have run. End is the scenario's
		// end time.
		Now, End sim.Time
		// Done is the share of the run that lies before Now, from 0 to 1. Estimate from Done rather
		// than from Now, which hardly moves between the phases of a step.
		Done   float64
		Events uint64
		// Rate is the recent number of events per second of wall time.
		Rate float64
		// Pace is the limit in simulated seconds per second of wall time. 0 means unlimited.
		Pace float64
		// Wall is the wall time since the job started to run.
		Wall time.Duration
		// Reason says why the job failed or ended early, what it is waiting for, or which members
		// are silent.
		Reason string
		// Cause is empty if there is no word for Reason, or if the node has sent none.
		Cause Cause
		// CheckpointTrouble describes the last checkpoint that could not be stored. It is cleared
		// when a later one is stored.
		CheckpointTrouble string
		// Load is nil until the job has regions. It is always nil in what Watch sends.
		Load *Load
		// Sweep is zero for a single run.
		Sweep SweepProgress
		// Federation is nil unless the job takes part in one, and in what Watch sends.
		Federation *Federation
		// Stretch is the factor by which the run now stretches its periods to hold its pace. It is
		// 0 at full detail.
		Stretch int
	}

	// NodeStatus describes a node.
	NodeStatus struct {
		Name    string
		Role    NodeRole
		Address string
		API     string
		Workers int
		// State is "alive", "unhealthy", "draining", "suspect" for a silent node, "stopping" or
		// "stopped" for one that shut down and may return, or "leaving" or "gone" for one that left
		// permanently.
		State         string
		Voter, Leader bool
		// Heard is when the responding node last heard from this node, or zero if that is unknown.
		Heard   time.Time
		Version string
		// Labels holds the node's labels, separated by commas.
		Labels string
		// Problem says why the node is unhealthy, or is empty.
		Problem string
		// Job is the job that has the node, or empty. Owner is that job's owner.
		Job, Owner string
	}

	// LogQuery selects log lines.
	LogQuery struct {
		// Node is the node's name, or empty for the node that receives the query.
		Node string
		// Follow keeps the stream open for new lines.
		Follow bool
		// Lines is the number of recent lines to start with.
		Lines int
	}

	// LogLine is a line of a node's log.
	LogLine struct {
		Time   time.Time
		Level  string
		Text   string
		Fields []LogField
	}

	// LogField is an attribute of a log line.
	LogField struct{ Key, Value string }

	// Results holds the results of a job.
	Results struct {
		// Summary is the JSON document that "simnode run -o json" prints.
		Summary []byte
		// Files lists the files in the summary's order. Each has a base name, such as rows.csv.
		Files []File
	}

	// File is one of a job's files.
	File struct {
		Name string
		Size int64
	}
)

// MaxBundle is the maximum size of a bundle in bytes.
const MaxBundle = control.MaxBundle

// Kind classifies an Error.
type Kind int

const (
	// Invalid means that the request can never succeed.
	Invalid Kind = iota + 1
	// NotFound means that a job, node or file does not exist.
	NotFound
	// Conflict means that the job's state does not allow the request.
	Conflict
	// Unavailable means that the cluster cannot serve the request now, for example because it has
	// no leader. The request may be retried.
	Unavailable
	// Exhausted means that a limit has been reached.
	Exhausted
	// Unauthenticated means that the request has no valid token or certificate.
	Unauthenticated
	// Forbidden means that the client's role does not allow the request.
	Forbidden
)

// Error is an error that is passed to the client. Its text says what happened and what to do.
type Error struct {
	Kind Kind
	Text string
}

func (e *Error) Error() string { return e.Text }

// Errorf returns an Error of the given kind with a formatted text.
func Errorf(kind Kind, format string, args ...any) *Error {
	return &Error{kind, fmt.Sprintf(format, args...)}
}
