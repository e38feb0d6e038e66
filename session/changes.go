package session

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
)

// replan sets up the run in a run directory, with the changes that the options request. It
// updates the settings in memory only.
func (w *workspace) replan(ctx context.Context, d *saved.Dir) (p *plan.Plan, err error) {
	s, o := &d.Settings, &w.Options
	if err := s.CheckArch(o.Models); err != nil {
		return nil, d.Errorf("%v", err)
	}
	if s.Policy, err = o.policy(s.Policy); err != nil {
		return nil, err
	}
	if s.Participants, err = gate.ChangeTerms(d.Settings.Participants, o.Participants); err != nil {
		return nil, d.Errorf("%v", err)
	}
	given := o.Values()
	// The overrides wait until the scenario has been set up as it was, for comparison.
	tuning := given.Over(s.Values).Without(setting.OverridesScenario)
	s.Values = tuning.Over(s.Values)
	before := *s
	if o.File != "" { // the options describe the whole run, not changes to it
		s.Values = given.Over(tuning)
		s.Set = o.Set
		s.Regions = o.Regions
		s.Workers = o.Workers
		s.Nodes = o.Nodes
	}
	nodes := o.Nodes
	if o.Regions == 0 { // regions without nodes ask for one process
		nodes = cmp.Or(nodes, s.Nodes)
	}
	loader := plan.Loader{Models: o.Models, Observer: w.observer(nodes)}
	if nodes > 0 {
		loader.Keep = plan.Outline
	}
	if loader.Paging, err = w.openPaging(s.Values, nodes); err != nil {
		return nil, err
	}
	loader.Team = plan.TeamFor(control.Spec{Workers: cmp.Or(o.Workers, s.Workers), Regions: cmp.Or(o.Regions, s.Regions)}, w.ledger)
	overrides := o.File == "" && (given.Any(setting.OverridesScenario) || len(o.Set) > 0)
	first := loader
	if overrides { // only the second setup runs, so the first needs no states
		first.Keep = plan.Outline
	}
	p, err = first.LoadOverridden(ctx, d, before)
	if err != nil {
		return nil, err
	}
	if overrides {
		was := p
		override(s, o)
		if p, err = loader.Unpack(ctx, d); err != nil {
			return nil, err
		}
		err := plan.CheckSameRun(was.Scenario, p.Scenario)
		if errors.Is(err, plan.ErrOtherSetup) {
			return nil, d.Errorf("%v: keep the end of %v, or start over with a new run", err, was.Program.End)
		}
		if err != nil {
			return nil, d.Errorf("%v: only end, pace, record and the number of regions and workers may change; for other changes, start a new run", err)
		}
		if was.Program.End != p.Program.End && p.Program.DependsOnEnd() {
			p.Warnings = append(p.Warnings, warning.Markf(warning.EditedModel, "end",
				"the setup of model %s depends on the end, which was %v "+
					"before this resume: a run with the new end from its start may differ", s.Model, was.Program.End))
		}
		s.Hash = p.HexHash()
		s.Declarations = p.Declarations
	}
	p.Spec.Nodes = nodes
	p.Spec.Regions = cmp.Or(o.Regions, p.Spec.Regions)
	p.Spec.Workers = cmp.Or(o.Workers, p.Spec.Workers)
	return p, p.Check()
}

// override applies o to the settings. The fields of o take precedence over o.Set, and that over the
// run's earlier settings.
func override(s *saved.Settings, o *Options) {
	s.Set = slices.Clone(s.Set)
	if s.Record != "" {
		s.Set = append(s.Set, "record.level="+s.Record)
		s.Record = ""
	}
	for _, set := range o.Set {
		switch path, _, _ := strings.Cut(set, "="); strings.TrimSpace(path) {
		case "end":
			s.End = ""
		case "pace":
			s.Pace = ""
		case "seed":
			s.Seed = "" // so that a change of the seed is detected
		}
	}
	s.Set = append(s.Set, o.Set...)
	s.Values = o.Values().Over(s.Values)
}

// sameRecording reports whether two plans of one run write the same files.
func sameRecording(a, b *plan.Plan) bool {
	p, q := a.Program, b.Program
	sameTimeline := p.Interval == q.Interval && slices.Equal(p.ByLabel, q.ByLabel)
	return sameTimeline && p.ExactSums == q.ExactSums && reflect.DeepEqual(a.Record, b.Record) &&
		reflect.DeepEqual(p.Tracks, q.Tracks) && a.AgentRecord == b.AgentRecord
}
