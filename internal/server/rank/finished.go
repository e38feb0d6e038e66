package rank

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/rankwork"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// Ranks archive a closing checkpoint. A rank with another program that finds the run finished
// computes the results anew from there. It does so by itself, so that it never waits for ranks that
// have found the new results and left.

func takesCheckpoints(spec control.Spec) bool {
	return spec.Checkpoints.Every > 0 || spec.Checkpoints.EverySim > 0
}

// withOwnResults returns the ending of a finished run with this program's results. If it cannot
// compute them, it returns the stored ending after a spot check, and says why. p is the plan of the
// stored run, and closing names its closing checkpoint (RUN@NUMBER) or is empty.
func (r *rank) withOwnResults(
	ctx context.Context, p *plan.Plan, end *rankwork.Ending, closing string,
) (*rankwork.Ending, error) {
	dir, release, err := claimScratch(r.config)
	if err != nil {
		return nil, err
	}
	defer release()
	d, from, why := r.fetchClosing(ctx, p, closing, dir)
	if errors.Is(why, archive.ErrUnavailable) {
		return nil, &Error{why}
	}
	if why != nil {
		verdict, err := p.KeepResults(ctx, end.Sample, why)
		return end, r.reportCheck(p, verdict.Note, err)
	}
	defer d.Close()
	stored, err := summaryOf(end)
	if err != nil {
		return nil, err
	}
	verdict, err := p.CheckNewResults(ctx, end.Sample)
	if err != nil {
		return nil, r.reportCheck(p, "", err)
	}
	s, _, err := p.NewResults(ctx, d, from, stored, d.Out())
	if err != nil {
		return nil, fmt.Errorf("%w; %s keeps its stored results", err, r.store)
	}
	if end, err = r.storeResults(ctx, end, s); err != nil {
		return nil, &Error{fmt.Errorf("writing the new results: %w", err)}
	}
	return end, r.reportCheck(p, verdict.Note, nil)
}

// fetchClosing makes dir a run directory with the closing checkpoint. An error is the reason why
// the run cannot get new results.
func (r *rank) fetchClosing(
	ctx context.Context, p *plan.Plan, closing, dir string,
) (d *saved.Dir, from saved.Point, err error) {
	if closing == "" {
		return nil, from, plan.ErrNoClosing
	}
	if err := errors.Join(p.CheckRoom(), os.RemoveAll(dir)); err != nil {
		return nil, from, err
	}
	name, number, _ := api.ParseFrom(closing) // store.newest has written it
	where := archive.Join(r.config.Archive, name)
	_, err = saved.Restore(ctx, where, number, dir, func(*saved.Dir) error { return nil })
	if err != nil {
		return nil, from, err
	}
	if d, err = saved.Open(dir, true); err != nil {
		return nil, from, err
	}
	if from, err = p.FindClosing(ctx, d); err != nil {
		return nil, from, errors.Join(err, d.Close())
	}
	return d, from, nil
}

// storeResults replaces the run's results and its ending by those of a summary with local files.
func (r *rank) storeResults(ctx context.Context, was *rankwork.Ending, local *summary.Summary) (*rankwork.Ending, error) {
	var s *summary.Summary
	var err error
	// Other ranks may be writing the same results.
	for range wait.Poll(ctx, tickEvery) {
		if s, err = session.CopyResults(ctx, local, r.out); !errors.Is(err, saved.ErrOutputLocked) {
			break
		}
	}
	if err = errors.Join(err, ctx.Err()); err != nil {
		return nil, err
	}
	text, err := s.JSON()
	if err != nil {
		return nil, err
	}
	end := &rankwork.Ending{Summary: string(text), Out: archive.Shown(r.out), Final: true}
	r.store.sample = was.Sample.WithOwnResults()
	return end, r.store.end(ctx, "", end)
}

// reportCheck logs the note of a spot check, and adds the remedy to a refusal.
func (r *rank) reportCheck(p *plan.Plan, note string, err error) error {
	if usage.Is(err) {
		remedy := diagnosis.OtherArchive.As("another --archive (on Kubernetes, another --name or --path)")
		if len(r.store.turn.Adopted()) > 0 {
			remedy = diagnosis.OmitResume.As("compute this program's own run, without --resume")
		}
		return usage.Errorf("%s: %v: use that program, or %w", r.store, err, remedy)
	}
	if note = spotcheck.JoinNotes(note, warning.Read(p.Uncorrected).Text); note != "" {
		r.log.Warn(note)
	}
	return err
}
