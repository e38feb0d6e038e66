package server

import (
	"context"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/usage"
)

// spotCheck returns an error if this program computes differently from the others of a task's job.
// It also adds the wall time of the checkpoint that the task resumes from to the task's clock.
func (e *executor) spotCheck(s *task) error {
	from, err := e.startingPoint(s)
	if err != nil {
		return err
	}
	s.clock.Add(from.Wall)
	if e.parent != nil { // the parent has made the check, and all nodes are its executable
		return nil
	}
	return e.admitBuild(s, from)
}

// startingPoint returns what this node can learn about the checkpoint that a task resumes from. A
// node that has just joined knows nothing, unless it reads a part.
func (e *executor) startingPoint(s *task) (saved.Point, error) {
	c := restoreCheckpoint(s.job)
	if c == nil {
		return saved.Point{}, nil
	}
	if e.parent != nil {
		return saved.Point{Wall: e.parent.NewestWall()}, nil
	}
	// The restore reads the same sources and reports their errors, but a holder is awaited once.
	var m *checkpoint.Manifest
	for _, source := range s.job.Restore.Sources {
		switch {
		case m != nil || !s.reads(source):
		case e.isOutsideStore(s, c, source):
			l, err := e.listCopy(s, c, source)
			return saved.Point{Wall: l.Wall}, err
		case source.Archive:
			var archived *archive.Checkpoint
			err := e.fromArchive(s, c, source.Part, func(ctx context.Context, a *archive.Archive) (err error) {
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

// checkOrigin refuses to resume an archived run that this program would compute differently.
func checkOrigin(ctx context.Context, p *plan.Plan, from *control.Origin, sample *spotcheck.Sample) error {
	if from == nil {
		return nil
	}
	// The job may get any number of members, and they log the note.
	_, err := p.SpotCheckOn(ctx, control.MaxMembers, sample, false)
	if usage.Is(err) {
		return api.Errorf(api.Conflict, "archived run %s: %v: resume with that program", from.Run, err)
	}
	return err
}

// spotCheck returns an error if this program computes differently from the one that wrote the
// archive's ending or newest checkpoint. end is nil unless the run has finished, and is returned
// with this program's results. If end is nil, spotCheck keeps a sample for the ending to come.
func (r *rank) spotCheck(ctx context.Context, p *plan.Plan, end *ending) (*ending, error) {
	from, newest, err := r.store.newest(ctx, nil, end)
	was := saved.PointOf(newest).Sample
	rules := was.RuleVersion()
	if r.store.isUncorrected(newest) || (newest == nil && r.store.corrected != "") {
		was = nil // The job starts from its scenario.
		rules = ruleset.Spared
		r.run.Spec.Rules = rules
	}
	if err == nil && from == "" && end == nil && r.store.corrected == "" && p.Refusal != nil {
		return nil, p.Refusal
	}
	asked := p.Program.Interval
	if err == nil {
		p, err = r.storedPlan(ctx, p, from, rules, end)
	}
	if err == nil && asked > 0 && asked != p.Program.Interval {
		err = usage.Errorf("%s contains a run that keeps the intervals of its timeline, so record.interval "+
			"cannot become %v: leave that setting as it was, or use %w", r.store, asked, otherArchive())
	}
	switch {
	case usage.Is(err):
		return nil, err
	case end == nil && err != nil: // a finished run does not need its checkpoints
		return nil, &RankError{err}
	case end == nil:
		note, err := p.SpotCheckOn(ctx, r.config.JobNodes, was, false)
		r.store.sample = p.Sample()
		return nil, r.reportCheck(p, note, err)
	case end.Sample == nil || end.Sample.HasOwnResults():
		return end, r.reportCheck(p, "", nil)
	case err != nil || newest == nil || !newest.Closing:
		from = ""
	}
	return r.withOwnResults(ctx, p, end, from)
}
