package session

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// ShowReplication runs one replication of a sweep in memory, in the given number of regions, and
// adds it to the view, paused at its start. A run that the model fails is shown too. notify gets
// how the run has ended.
func (v *View) ShowReplication(ctx context.Context, s *sweep.Sweep, point, replication, regions int,
	notify func(string)) error {
	if s.Split != nil {
		return usage.Errorf("a replication of sweep.split consists of many trials and cannot be viewed: " +
			"view a plain run with run --view")
	}
	setup, o, err := s.Replication(point, replication)
	if err != nil {
		return err
	}
	o.Regions = max(regions, 1)
	source := view.Source{Setup: func() (*sim.Program, error) { return o.Program(setup) }}
	source.Outline = func() (*sim.Program, titles.Set, error) {
		p, err := o.Program(setup)
		return p, titles.Set{Model: s.Template.Model.Titles, Scenario: s.Template.Titles}, err
	}
	if o.From != nil {
		source.Start.At = o.From.At
		source.Start.Read = func(_ context.Context, restore func(*node.Restore, []byte) error) error {
			return restore(o.From.Start())
		}
	}
	p, err := source.Setup()
	if err != nil {
		return err
	}
	made, err := replicationRecipe(s, point, o, p)
	if err != nil {
		return err
	}
	began, end := time.Now(), p.Horizon(0)
	r, err := replicate.Run(ctx, setup, o)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	source.Reached, source.Digest = r.End, r.Digest
	if failure, ok := errors.AsType[*node.Failure](err); ok {
		source.Reached = failure.Time
	}
	var result *summary.Summary
	if err != nil {
		notify(fmt.Sprintf("the run fails: %v", err))
	} else {
		result = replicationSummary(s, o, r, time.Since(began))
		notify(fmt.Sprintf("the run has seed %d and digest %s", o.Seed, result.Digest))
	}
	viewer := view.New(source)
	v.add(&viewJob{
		name:   fmt.Sprintf("%s %d:%d", ScenarioName(s.Spec.Name), point, replication),
		run:    endedRun(Progress{Now: source.Reached, End: max(end, source.Reached)}, result, err),
		recipe: made,
		viewer: func() *view.Viewer { return viewer },
	})
	if _, err = viewer.Control(ctx, view.Command{Action: "goto", To: source.Start.At.String()}); err == nil {
		v.ready()
	}
	return err
}

func replicationRecipe(s *sweep.Sweep, point int, o replicate.Options, p *sim.Program) (recipe, error) {
	variant, err := s.Template.At(point)
	if err != nil {
		return recipe{}, err
	}
	ofSweep := func(set string) bool { return strings.HasPrefix(set, "sweep") }
	set := slices.DeleteFunc(slices.Clone(s.Spec.Set), ofSweep)
	r := recipe{parameters: variant.Parameters(p), file: s.Spec.Name, model: s.Template.Model,
		bundle: s.Spec.Bundle, tables: s.Spec.LargeTables.Open,
		spec: control.Spec{Values: setting.Values{Seed: fmt.Sprint(o.Seed), End: s.Spec.End}, Set: set}}
	for i, value := range s.Template.Point(point) {
		r.override(s.Template.Factors[i].Path, value.Text)
	}
	switch {
	case o.From != nil:
		r.fixed = "it starts from a checkpoint; use sweep --only with --set"
	case o.Antithetic:
		r.fixed = "it draws antithetic random numbers; use sweep --only with --set"
	}
	return r, nil
}

func replicationSummary(s *sweep.Sweep, o replicate.Options, r replicate.Result,
	wall time.Duration) *summary.Summary {
	told := &summary.Summary{
		Scenario: s.Spec.Name, Model: s.Template.Model.Name, Seed: o.Seed,
		Regions: o.Regions, Workers: o.Regions, End: r.End, EndTime: r.End.Seconds(),
		Events: r.Events, Entities: r.Entities, Digest: fmt.Sprintf("%016x", r.Digest),
		Wall: wall.Seconds(), EventsPerSec: float64(r.Events) / max(wall, 1).Seconds(),
		Outputs: []string{}, Results: r.Results, WarmUp: r.WarmUp.Seconds(),
		AcceptWarnings: s.Template.AcceptWarnings,
	}
	told.AddWarnings(r.Warnings...)
	return told
}
