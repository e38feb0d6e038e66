package plan

import (
	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/internal/protocol/setting"
)

// StretchLimits returns the limits for the governor of the plan's run.
func (p *Plan) StretchLimits() governor.Limits {
	allowed, _ := setting.ParseStretch(p.Spec.Values.Get(setting.Stretch)) // Check reports an invalid value
	return governor.Limits{
		Most: min(p.Program.Declared().Stretch.Most(), allowed),
		Step: p.Program.Steps.Every,
		End:  p.Program.End,
	}
}

// HasFixedStretch reports whether the run must not change the stretch itself: because it repeats
// another run, or because its table of inputs sets the stretch.
func (p *Plan) HasFixedStretch() bool {
	return p.repeats != "" || len(journal.Stretches(p.Program.Journal)) > 0
}

// WantsGovernor reports whether the run should begin to change its stretch.
func (p *Plan) WantsGovernor() bool {
	return p.Pace > 0 && p.StretchLimits().Most > 1 && !p.HasFixedStretch()
}

// SetGoverned notes whether the run has a governor, and thus writes a table of inputs. A run keeps
// its governor through every resume, whatever its pace.
func (p *Plan) SetGoverned(isGoverned bool) { p.isGoverned = isGoverned }

// IsGoverned returns the value of SetGoverned.
func (p *Plan) IsGoverned() bool { return p.isGoverned }
