package server

import (
	"context"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record/agentwriter"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/internal/server/internal/replica"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// storage is where a node keeps the checkpoints and the output of its jobs. It is a nodeStorage, or
// a parentStorage for the nodes of a local run. Its methods may be called from any goroutine.
type storage interface {
	checkpointStorage
	outputStorage
}

// checkpointStorage is the half of a storage that keeps checkpoints.
type checkpointStorage interface {
	// save writes this member's part of a checkpoint. It returns once the part is durable, and so is
	// the copy on the partner if the storage needs one.
	save(ctx context.Context, s *task, p newPart) (*checkpoint.Part, error)
	// committer returns the function that marks a checkpoint as committed. The function reads all
	// that was written, so it must not refer to s: a recovery would need the regions' memory twice.
	committer(s *task, c *control.Checkpoint, wall time.Duration) func() error
	// admit returns an error if this program must not work for a task's job. It also adds the wall
	// time of the checkpoint that the task resumes from to the task's clock.
	admit(s *task) error
	// openSource returns a checkpoint part that this member is to restore, and the store that holds
	// the part.
	openSource(s *task, c *control.Checkpoint, source control.Source) (*checkpoint.Part, saved.PartReader, error)
	// keepsCheckpoints reports whether the checkpoints that a job lists can still be read.
	keepsCheckpoints(job *control.Job) bool
	// readers returns the stores from which a view may read a part, in the order to try them.
	readers(ctx context.Context, job string, part *control.CheckpointPart) []saved.PartReader
}

// outputStorage is the half of a storage that keeps recorded files and agents.
type outputStorage interface {
	// claimRecording waits until the job's previous recording has released its files. It returns
	// the function to call when this recording has released its own.
	claimRecording(s *task) (func(), error)
	// recordedFiles returns the directory to record in. Unless c is nil, the output is then as it
	// was at checkpoint c, whose recorder's part comes from source.
	recordedFiles(s *task, c *control.Checkpoint, source control.Source) (string, error)
	// hasAgentPlace reports whether jobs may write their agents.
	hasAgentPlace() bool
	// agentPlace returns where a member writes the agents of its regions.
	agentPlace(s *task) agentwriter.Place
	// pruneAgents removes the agents that lost work has written, once the index in dir is complete.
	pruneAgents(s *task, dir string) error
	// provenance returns what the summary of an ended job says about where its work came from.
	provenance(s *task) (provenance, error)
	// resultFiles lists the files of an ended job that clients can fetch. s is nil after a failure.
	resultFiles(job string, s *summary.Summary) ([]api.File, error)
}

// newPart is what a member writes for a checkpoint.
type newPart struct {
	capture *node.Capture
	// chain lists the committed checkpoints on which this one builds.
	chain []uint64
	// partner is the member that gets a copy, or "".
	partner  string
	recorded replica.Recorded
}

// provenance is what a summary says about a run's place, programs and earlier work. The fields
// other than name are those of summary.Run.
type provenance struct {
	// name is that of the scenario.
	name  string
	isJob bool
	dir   string
	from  sim.Time
	// The remaining texts may be empty.
	note, otherProgram, corrected, repeats string
	// sample names the builds that have joined a job. It is nil for local nodes, which have one build.
	sample *spotcheck.Sample
}

// newStorage chooses the storage of a node, whose executor must exist.
func (n *Node) newStorage() storage {
	if n.config.isLocal() {
		return parentStorage{n.config.Parent}
	}
	return nodeStorage{e: n.exec, isAlive: n.nodes.isAlive}
}
