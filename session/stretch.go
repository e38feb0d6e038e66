package session

import (
	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/internal/run/gatekeeper"
)

// governing returns how the run changes its stretch. The plan must still have its program.
func (r *local) governing(b backend) gatekeeper.Governing {
	w := r.workspace
	how := gatekeeper.Governing{Gauge: b, Limits: w.plan.StretchLimits(), Lead: gatekeeper.LeadInProcess, Notify: w.Notify}
	if w.plan.Spec.Nodes > 0 {
		how.Lead = gatekeeper.LeadOnNodes
	}
	return how
}

func (g *localGate) role() governor.Role { return g.Gate().Role() }

// whyNoStretch returns what to tell the user if a run without a governor has a pace, or "" if the
// run is not expected to stretch.
func (w *workspace) whyNoStretch() string {
	p := w.plan
	switch {
	case p.IsGoverned() || p.StretchLimits().Most == 1:
		return ""
	case len(journal.Stretches(p.Program.Journal)) > 0:
		return "the table of inputs sets the stretch, so the run does not change it if it falls behind its pace"
	case p.HasFixedStretch():
		return "the run repeats another, so it does not stretch if it falls behind its pace"
	}
	return "the run began without a pace, so it does not stretch if it falls behind this one: " +
		"start it with --pace, or resume it with --pace"
}

// tellNoStretch says once why the run does not stretch, as soon as it has a pace.
func (r *local) tellNoStretch(pace float64) {
	if pace == 0 {
		return
	}
	if why := r.noStretch.Swap(nil); why != nil && *why != "" {
		r.workspace.Notify(*why)
	}
}
