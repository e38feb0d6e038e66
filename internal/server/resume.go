package server

import (
	"context"
	"errors"
	"fmt"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/sim"
)

// Resume continues a job that is paused, suspended or has ended, for package api. Every such request
// of a user comes here. afresh is the reason why the job gives up its checkpoints, or "".
// Only for its owner or an administrator does the job take the programs that the nodes now have.
func (b backend) Resume(ctx context.Context, id string, with api.Resumption, isOwner bool) (afresh string, err error) {
	if with == (api.Resumption{}) && b.Steer(ctx, id, control.Running) {
		return "", nil
	}
	resume := &team.Resume{Job: id, TimeLimit: with.TimeLimit.Milliseconds(), Priority: with.Priority}
	var bundles [][]byte
	if job := b.job(id); job != nil {
		var bundle []byte
		if !job.Phase.Ended() || job.Team.IsResumable() {
			if bundle, err = b.findBundle(ctx, job); err != nil {
				return "", err
			}
			bundles = append(bundles, bundle)
		}
		if resume.End, afresh, err = b.checkResume(ctx, job, bundle, with.End); err != nil {
			return "", err
		}
		resume.Afresh = afresh != ""
		if isOwner && len(job.Programs) > 0 {
			resume.Programs = b.programs()
		}
		if job.Unreadable {
			afresh = "none of its checkpoints can be read"
		}
	}
	_, err = b.commitWithBundles(ctx, control.Command{Resume: resume}, bundles...)
	return afresh, err
}

// checkResume returns an error unless a job from displayedJob can continue to the end that a user
// has given, or else to its own. It returns the end if that is new, and the reason why the job must
// then start from its scenario, if any.
func (b backend) checkResume(
	ctx context.Context, job *control.Job, bundle []byte, end string,
) (newEnd, afresh string, err error) {
	hasFinished := job.Outcome() == control.OutcomeDone
	switch {
	case b.config.Control.Disposable && job.Phase.Ended():
		return "", "", api.Errorf(api.Conflict, "%s has ended (%s) and cannot be resumed", job.ID, job.Phase)
	case b.config.Control.Disposable && end != "":
		return "", "", api.Errorf(api.Conflict, "this server shows one run, which gets another end "+
			"from its own command: stop it, and repeat that command with --end")
	case job.Spec.Sweep, job.Phase.Ended() && !job.Team.IsResumable(), end == "" && !hasFinished:
		return end, "", nil // the log decides
	case end == "" && b.needsFilesRewritten(ctx, job.ID):
		return "", "", nil // the job repeats its end from its newest checkpoint
	}
	was, err := b.runOf(ctx, job.Name, bundle, job.Spec)
	if err != nil {
		return "", "", err
	}
	now := was
	if end != "" {
		spec := job.Spec
		spec.End = end
		if now, err = b.runOf(ctx, job.Name, bundle, spec); err != nil {
			return "", "", err
		}
	}
	if hasFinished {
		if err := checkLaterEnd(job, was.End, now.End); err != nil {
			return "", "", err
		}
	}
	if now.End == was.End {
		return "", "", nil
	}
	if c := job.Newest(); c != nil && now.End <= c.At {
		return "", "", api.Errorf(api.Conflict, "%s has reached %v: give it a later --end, or submit a new job",
			job.ID, wording.SpokenTime(c.At))
	}
	afresh = was.whyAfresh(now)
	if job.Unsaved() {
		afresh = "it was submitted without checkpoints"
	}
	if afresh != "" && job.Gate != nil && job.Epoch != 0 {
		return "", "", api.Errorf(api.Conflict, "%s cannot continue to another end, because %s, "+
			"and its live inputs cannot be repeated: submit a new job", job.ID, afresh)
	}
	return end, afresh, nil
}

// needsFilesRewritten reports whether neither a live node nor the archive has a job's files.
func (b backend) needsFilesRewritten(ctx context.Context, id string) bool {
	_, err := b.locateResults(ctx, id)
	return errors.As(err, new(rewritable))
}

// checkLaterEnd returns an error unless a job that has finished can go on from one end to another.
func checkLaterEnd(job *control.Job, was, now sim.Time) error {
	reached := finalProgress(job).Now
	switch {
	case reached < was:
		return api.Errorf(api.Conflict, "%s has finished at %v, where its model has stopped it, "+
			"and cannot be resumed: submit a new job", job.ID, wording.SpokenTime(reached))
	case now <= was:
		return api.Errorf(api.Conflict, "%s has finished at %v: to continue it, give it a later --end",
			job.ID, wording.SpokenTime(reached))
	}
	return nil
}

// runFacts holds what decides whether the checkpoints of a run can serve another end.
type runFacts struct {
	Model        string
	End, WarmUp  sim.Time
	DependsOnEnd bool
	LacksValues  bool
}

func factsOf(p *plan.Plan) runFacts {
	return runFacts{
		Model: p.Model.Name, End: p.Program.End, WarmUp: p.Program.WarmUp,
		DependsOnEnd: p.Program.DependsOnEnd(), LacksValues: p.LacksValues(),
	}
}

// runOf sets up a bundle as for a submission.
func (b backend) runOf(ctx context.Context, name string, bundle []byte, spec control.Spec) (runFacts, error) {
	passed, err := b.check(ctx, bundle, &check{Name: name, Spec: spec})
	return passed.Run, err
}

// whyAfresh says why the checkpoints of a run cannot serve the same run with another end, or
// returns "".
func (was runFacts) whyAfresh(now runFacts) string {
	switch {
	case was.DependsOnEnd || was.WarmUp != now.WarmUp:
		return fmt.Sprintf("the setup of model %s depends on the end", was.Model)
	case was.LacksValues:
		return "it was run with --record off, which keeps too little for the statistics of another end"
	}
	return ""
}

// setOriginsEnd gives a submission that resumes an archived run, which was describes, the end that
// the user has asked for, if any. It returns an error unless the checkpoint can serve that end.
func (b backend) setOriginsEnd(
	ctx context.Context, s *api.Submission, end string, from *control.Origin, was runFacts,
) (err error) {
	now := was
	if end != "" {
		s.Spec.End = end
		if now, err = b.runOf(ctx, s.Name, s.Bundle, s.Spec); err != nil {
			return err
		}
	}
	if why := was.whyAfresh(now); why != "" && now.End != was.End {
		return api.Errorf(api.Conflict, "archived run %s cannot continue to another end, because %s: "+
			"submit its scenario with that end", from.Run, why)
	}
	if c := from.Checkpoint; c.At >= now.End {
		return api.Errorf(api.Conflict, "checkpoint %d of run %s is at %v, but the run ends at %v: choose an older one",
			c.Number, from.Run, wording.SpokenTime(c.At), now.End)
	}
	return nil
}
