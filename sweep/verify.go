package sweep

import (
	"context"
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/recovery/arithmetic"
	"github.com/simnode/simnode/usage"
)

// verifyBuilds is the spot check of each other executable whose rows count. A model that was edited
// without a new version, or another architecture, would otherwise mix its numbers with this one's.
func (e *execution) verifyBuilds(ctx context.Context, d *Drive) error {
	var repeated rowRules
	for _, build := range slices.Sorted(maps.Keys(e.samples)) {
		if build == e.build {
			continue
		}
		repeated.add(*e.samples[build])
		if err := e.verify(ctx, d, *e.samples[build]); err != nil {
			return err
		}
	}
	if text := e.mixedRules(ctx, repeated, d.differs); text != "" {
		e.Notify(e.Out + ": " + text)
	}
	return nil
}

// verify repeats a run of another executable. Only one from before a correction of the model may
// differ.
func (e *execution) verify(ctx context.Context, d *Drive, was Row) error {
	if err := arithmetic.Check(e.Template.Model, was.Arithmetic); err != nil && was.Arithmetic != "" {
		return usage.Errorf("%s has a run of another program: %v", e.Out, err)
	}
	now, err := e.repeat(ctx, was)
	d.mu.Lock()
	defer d.mu.Unlock()
	// The rows of an earlier program do not show that flows are missing.
	for _, f := range now.Flows {
		d.addNetwork(f.Network)
	}
	switch {
	case err != nil:
		return err
	case now.Timeout > 0:
		return usage.Errorf("%s has runs of another program, and replication %d of point %d, repeated to "+
			"compare them, failed: %s; raise it, or %w",
			e.Out, was.Replication, was.Point, now.Error, e.startOver())
	case e.sameResults(was, now):
	case was.predates(len(e.Template.Model.Corrections)):
		d.differs = true
	default:
		return usage.Errorf("%s has runs of another program or architecture, "+
			"for which this one gets different results (replication %d of point %d): use that program, or %w",
			e.Out, was.Replication, was.Point, e.startOver())
	}
	return nil
}

// repeat runs a stored replication again.
func (e *execution) repeat(ctx context.Context, was Row) (Row, error) {
	w := <-e.pool.idle
	defer func() { e.pool.idle <- w }()
	r, err := e.pool.replicate(ctx, &w, Row{Point: was.Point, Replication: was.Replication, At: was.At})
	return r.Row, err
}

// startOver says how to do without the runs of another program. A part may be a pod.
func (e *execution) startOver() diagnosis.Remedy {
	switch {
	case e.Resume && e.isOwnModel():
		return diagnosis.OmitResume.As("compute this program's own runs, without --resume")
	case e.Part.Of > 0:
		return diagnosis.StartOver.As("start over with sweep --fresh or, on Kubernetes, with k8s run --fresh")
	}
	return diagnosis.StartOver.As("start over with sweep --fresh")
}
