package server

import (
	"context"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record/agentwriter"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/summary"
)

// parentStorage keeps everything in the run directory of the process that has started a local run.
// That directory outlives the nodes, and each of them can read all of it.
type parentStorage struct{ parent *saved.Remote }

// save makes no copy, since the partner can read the parent's store too.
func (k parentStorage) save(ctx context.Context, s *task, p newPart) (*checkpoint.Part, error) {
	w, err := k.parent.Write(ctx, p.capture.Number(), s.me, p.chain)
	if err != nil {
		return nil, err
	}
	return saved.WritePart(ctx, w, p.capture, p.recorded.State)
}

func (k parentStorage) committer(_ *task, c *control.Checkpoint, wall time.Duration) func() error {
	return func() error { return k.parent.CommitAfter(*c, wall) }
}

// admit refuses nothing: the parent has made the spot check, and all nodes are its executable.
func (k parentStorage) admit(s *task) error {
	s.plan.Builds = k.parent.Builds
	if restoreCheckpoint(s.job) != nil {
		s.clock.Add(k.parent.NewestWall())
	}
	return nil
}

func (k parentStorage) openSource(_ *task, c *control.Checkpoint, source control.Source) (*checkpoint.Part, saved.PartReader, error) {
	return openPart(k.parent, c, source.Part)
}

// keepsCheckpoints holds after the end of the job too.
func (parentStorage) keepsCheckpoints(*control.Job) bool { return true }

func (k parentStorage) readers(context.Context, string, *control.CheckpointPart) []saved.PartReader {
	return []saved.PartReader{k.parent}
}

func (k parentStorage) claimRecording(s *task) (func(), error) { return k.parent.ClaimRecording(s.ctx) }

func (k parentStorage) recordedFiles(*task, *control.Checkpoint, control.Source) (string, error) {
	return k.parent.RecordIn, nil
}

func (parentStorage) hasAgentPlace() bool { return true }

func (k parentStorage) agentPlace(*task) agentwriter.Place {
	return agentwriter.Place{Dir: k.parent.RecordIn, Durable: !k.parent.Temporary}
}

// pruneAgents has nothing to do, since the agents are in the directory that the recorder tidies.
func (parentStorage) pruneAgents(*task, string) error { return nil }

func (k parentStorage) provenance(*task) (provenance, error) {
	b := k.parent.Brief
	return provenance{name: b.Name, dir: b.Out, from: b.At, note: b.Note, corrected: b.Corrected, repeats: b.Repeats}, nil
}

// resultFiles lists none, since the parent has them already.
func (parentStorage) resultFiles(string, *summary.Summary) ([]api.File, error) { return nil, nil }
