package server

import (
	"context"
	"errors"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/internal/server/internal/replica"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
)

// nodeStorage keeps checkpoints and recorded files in the node's data directory, with copies on
// other nodes and in the archive. It keeps agents in the archive; see agent_files.go.
type nodeStorage struct {
	e       *executor
	isAlive func(node string) bool
}

func (nodeStorage) save(ctx context.Context, s *task, p newPart) (*checkpoint.Part, error) {
	return s.replicaStore.Save(ctx, p.capture, s.job.Epoch, s.me, p.partner, p.chain, p.recorded)
}

func (k nodeStorage) committer(s *task, c *control.Checkpoint, wall time.Duration) func() error {
	run := k.e.withSample(s.run, s.job)
	store := s.replicaStore
	k.e.useStore(s.job.ID)
	return func() error { return store.Commit(run.Manifest(c, wall)) }
}

// admit refuses a program that computes differently from the others of the job.
func (k nodeStorage) admit(s *task) error {
	from, err := k.startingPoint(s)
	if err != nil {
		return err
	}
	s.clock.Add(from.Wall)
	return k.e.admitBuild(s, from)
}

// startingPoint returns what this node can learn about the checkpoint that a task resumes from. A
// node that has just joined knows nothing, unless it reads a part.
func (k nodeStorage) startingPoint(s *task) (saved.Point, error) {
	c := restoreCheckpoint(s.job)
	if c == nil {
		return saved.Point{}, nil
	}
	// The restore reads the same sources and reports their errors, but a holder is awaited once.
	var m *checkpoint.Manifest
	for _, source := range s.job.Restore.Sources {
		switch {
		case m != nil || !s.reads(source):
		case k.isOutsideStore(s, c, source):
			l, err := k.e.listCopy(s, c, source)
			return saved.Point{Wall: l.Wall}, err
		case source.Archive:
			var archived *archive.Checkpoint
			err := k.e.fromArchive(s, c, source.Part, func(ctx context.Context, a *archive.Archive) (err error) {
				archived, err = a.Checkpoint(ctx, c.Number)
				return err
			})
			if err == nil { // after an error, the call may still be running
				m = archived.Manifest
			}
		default:
			if store, err := s.replicaStore.Open(); err == nil {
				if m, err = store.Manifest(c.Number); err != nil {
					m = store.Latest()
				}
			}
		}
	}
	return saved.PointOf(m), nil
}

// isOutsideStore reports whether a source is another node, or a copy that this node holds without
// being a member.
func (k nodeStorage) isOutsideStore(s *task, c *control.Checkpoint, source control.Source) bool {
	if source.Archive {
		return false
	}
	return source.Node != k.e.self || k.e.copies.heldOf(s.job.ID).has(partID{s.job.ID, c.Number, source.Part})
}

func (k nodeStorage) openSource(s *task, c *control.Checkpoint, source control.Source) (*checkpoint.Part, saved.PartReader, error) {
	switch {
	case source.Archive:
		store, err := k.e.fetch(s, c, source.Part)
		if err != nil {
			return nil, nil, err
		}
		return openPart(store, c, source.Part)
	case k.isOutsideStore(s, c, source):
		store, err := k.e.fetchCopy(s, c, source)
		if err != nil {
			return nil, nil, err
		}
		p, err := store.Part(c.Number, source.Part)
		return p, store, err
	}
	return openOwnPart(s.replicaStore, c, source.Part)
}

// openOwnPart is openPart for the store that this node has written as a member.
func openOwnPart(own *replica.Store, c *control.Checkpoint, part int) (*checkpoint.Part, saved.PartReader, error) {
	store, err := own.Open()
	if errors.As(err, new(*stored.FormatError)) {
		// The copy is intact, but needs another version of the program.
		return nil, nil, &control.Unable{Err: err}
	}
	if err != nil {
		return nil, nil, &unreadable{part, err}
	}
	return openPart(store, c, part)
}

func (nodeStorage) keepsCheckpoints(job *control.Job) bool { return hasCopies(job) }

func (k nodeStorage) readers(ctx context.Context, job string, part *control.CheckpointPart) []saved.PartReader {
	return holderStores(remoteStore{ctx: ctx, peers: k.e.peers, job: job}, part, k.isAlive)
}

func (k nodeStorage) claimRecording(s *task) (func(), error) {
	ended := make(chan struct{})
	end := func() {
		close(ended)
		k.e.recordings.CompareAndDelete(s.job.ID, ended)
	}
	previous, _ := k.e.recordings.Swap(s.job.ID, ended)
	before, writing := previous.(chan struct{})
	if !writing || wait.For(s.ctx, before) {
		return end, nil
	}
	go func() { // the next recording must still wait for the previous one
		<-before
		end()
	}()
	return nil, errDropped
}

func (k nodeStorage) recordedFiles(s *task, c *control.Checkpoint, source control.Source) (string, error) {
	dir, err := k.restoreFiles(s, c, source)
	if err != nil {
		return "", err
	}
	if err := k.adoptAgents(s, c, dir); err != nil {
		return "", err
	}
	// The recorder drops any mirror, the copy of the recorded files that it kept as a partner. That
	// way, a mirror on a node is always newer than the files that the node recorded itself.
	return dir, s.replicaStore.DropMirror()
}

// restoreFiles returns the job's directory of files. Unless c is nil, the directory holds the
// recorded files of checkpoint c.
func (k nodeStorage) restoreFiles(s *task, c *control.Checkpoint, source control.Source) (string, error) {
	dir, err := k.e.store.job(s.job.ID)
	switch dir = filesOf(dir); {
	case err != nil:
		return "", err
	case c == nil:
		return k.e.store.create(s.job.ID)
	case source.Archive:
		return dir, k.e.fetchFiles(s, c, dir)
	case k.isOutsideStore(s, c, source):
		return dir, k.e.fetchCopiedFiles(s, c, source, dir)
	}
	if err := s.replicaStore.TakeFiles(dir, s.start); err != nil {
		return "", &unreadable{c.Recorder, err}
	}
	return dir, nil
}

func (k nodeStorage) provenance(s *task) (provenance, error) {
	p := provenance{name: s.plan.Name, isJob: true}
	// A short run can end before this node has read which builds have joined the run.
	if err := k.e.readLog(s.ctx); err != nil {
		return p, errDropped
	}
	sample, err := spotcheck.Decode[spotcheck.Sample](k.e.loggedSample(s.job))
	if sample == nil {
		return p, err
	}
	client, err := session.DecodeSubmitter(s.job.Client)
	p.sample = sample
	p.note = sample.Warning(client)
	p.otherProgram = spotcheck.Headline(s.plan.Model, sample.Builds(), client.Build())
	p.corrected = sample.Corrected
	return p, err
}

func (k nodeStorage) resultFiles(job string, s *summary.Summary) ([]api.File, error) {
	return k.e.store.files(job, s)
}
