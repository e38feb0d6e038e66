package session

import (
	"cmp"
	"context"

	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// ResultsSoFar returns the summary at the latest checkpoint in where: a run directory, an archived
// run or the archive of ranks. The run may be going on, and is not disturbed. Unless out is empty,
// the files are written there too. Summary.SoFar is nil if the run has finished.
func ResultsSoFar(ctx context.Context, models []sim.Model, where, out string) (*summary.Summary, error) {
	if out != "" {
		if err := saved.CheckOutBeside(where, out); err != nil {
			return nil, err
		}
	}
	if !saved.HasFinished(where) {
		s, err := resultsOfSnapshot(ctx, models, where, out)
		// A run that ends meanwhile puts its recorded files away.
		if err == nil || !saved.HasFinished(where) {
			return s, err
		}
	}
	d, err := saved.Open(where, false)
	if err != nil {
		return nil, err
	}
	defer d.Close()
	s, err := d.Summary()
	if err != nil || out == "" {
		return s, err
	}
	if len(s.Outputs) > 0 && (!d.HasOutput(s) || d.RecordingDir() != d.Out()) {
		return nil, d.Errorf("the run has finished, but its files are not in %s", d.Out())
	}
	return CopyResults(ctx, s, out)
}

func resultsOfSnapshot(
	ctx context.Context, models []sim.Model, where, out string,
) (_ *summary.Summary, err error) {
	from, err := saved.TakeSnapshot(ctx, where)
	if err != nil {
		return nil, err
	}
	defer func() { err = cmp.Or(err, from.Close()) }()
	s, err := plan.ResultsSoFar(ctx, models, from)
	if err != nil {
		return nil, err
	}
	if out == "" {
		s.Outputs = []string{}
		return s, nil
	}
	return CopyResults(ctx, s, out)
}
