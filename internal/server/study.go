package server

import (
	"fmt"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

// studyOf describes the work of a run from its setup alone. No event is run for it, since a handler
// could end the process of the node that takes the submission.
func studyOf(p *plan.Plan, s api.Submission) team.Study {
	study := team.Study{Entities: footprint.Population(p.Program), Variant: variantOf(s.Bundle, s.Spec)}
	notePaging(&study, p)
	kind := "open run"
	if p.Program.End != sim.Never {
		kind, study.Span = "run", p.Program.End.Seconds()
	}
	study.Model = modelOf(kind, p.Model, p.Path)
	return study
}

// studyOfSweep describes the work of a sweep. One that stops by precision counts its fewest runs.
func studyOfSweep(w *sweep.Sweep, spec control.Spec) team.Study {
	return team.Study{
		Model:   modelOf("sweep", w.Template.Model, w.Spec.Name),
		Variant: variantOf(w.Spec.Bundle, spec, w.Spec.End, w.Spec.Set, w.Spec.Vary, w.Spec.From),
		Runs:    max(w.Template.Points*w.Fewest, 1),
	}
}

// modelOf includes the name of the scenario, because the scenarios of a model such as platforms
// have little in common.
func modelOf(kind string, m sim.Model, path string) string {
	name := session.ScenarioName(path)
	return fmt.Sprintf("%s of %.50s, model %.50s %d", kind, name, m.Name, m.Version)
}

// variantOf hashes what may change the time of a job other than in proportion to its length.
func variantOf(bundle []byte, spec control.Spec, more ...any) string {
	all := fmt.Appendln(nil, stored.Hash(bundle), spec.Set, spec.Record, spec.Sync, spec.Balance,
		spec.Extra, spec.Regions, spec.Workers, more)
	return stored.Hash(all)[:16]
}
