package server

import (
	"context"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/usage"
)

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
