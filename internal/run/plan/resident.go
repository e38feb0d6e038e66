package plan

import (
	"time"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

const (
	// shortRun is the time below which a run is cheap enough to be repeated for its report.
	shortRun = time.Second
	// A run within both of these limits gains less from further processors than they cost.
	smallEvents = 100_000
	smallRun    = 250 * time.Millisecond
)

// Resident is what a process that performs one run after another asks of the next one.
type Resident struct {
	// Cache holds the tables and setups of earlier runs.
	Cache *scenario.TableCache
	// ReportLater leaves out the report of a short run.
	ReportLater bool
	// Unreported is set by a run that has left out its report.
	Unreported *Origin
	// ReportOf, unless nil, is the run that this one repeats from as-run.yaml to write its report.
	ReportOf *Origin
	// Small describes the run before this one if that was small. The run replaces it.
	Small *SmallRun
	// UseOneProcessor is called before a run that is like Small.
	UseOneProcessor func()
	// Began is when the command of the run began.
	Began cputime.Mark
}

// SmallRun is what is known before its first event of a run that has turned out to be small.
type SmallRun struct {
	model    string
	end      sim.Time
	entities int
}

func sizeOf(p *sim.Program) *SmallRun {
	return &SmallRun{model: p.Model.Name, end: p.End, entities: len(p.EntityKind)}
}

// covers reports whether another run is likely to be small too. s may be nil.
func (s *SmallRun) covers(other *SmallRun) bool {
	return s != nil && s.model == other.model && other.end/2 <= s.end && other.entities/2 <= s.entities
}

// Origin is what a report says about its run that as-run.yaml does not tell.
type Origin struct {
	Name     string   `json:"name"`
	Set      []string `json:"set"`
	Warnings []string `json:"warnings"`
}

// follow applies r to a plan that has just been loaded.
func (p *Plan) follow(r *Resident) {
	p.resident, p.size = r, sizeOf(p.Program)
	chosen := max(p.Spec.Regions, p.Spec.Workers) > 1
	if r.Small.covers(p.size) && !chosen && len(p.Program.Agents) == 0 {
		r.UseOneProcessor()
		p.Spec.Workers = 1
		// The maps of networks are drawn in any case.
		p.unplaced = r.ReportLater && len(p.Program.DrawnNetworks()) == 0
	}
	r.Small = nil
	if o := r.ReportOf; o != nil {
		p.Name = o.Name
		p.Set, p.Warnings = o.Set, o.Warnings
	}
}

// tellResident notes how a run has ended, and decides whether its report is left out.
func (p *Plan) tellResident(run *summary.Run) {
	r := p.resident
	if r == nil {
		return
	}
	_, took := cputime.Since(r.Began)
	if run.Outcome.Events <= smallEvents && took < smallRun {
		r.Small = p.size
	}
	later := p.unplaced || (r.ReportLater && took < shortRun)
	if later && p.Level >= record.Summary && p.Record.Report {
		r.Unreported = &Origin{Name: p.Name, Set: p.Set, Warnings: p.Warnings}
		run.PageLater = true
	}
}
