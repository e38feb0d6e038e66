package plan

import (
	"time"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// A run within both of these limits gains less from further processors than they cost.
const (
	smallEvents = 100_000
	smallRun    = 250 * time.Millisecond
)

// Resident is what a process that performs one run after another asks of the next one.
type Resident struct {
	// Cache holds the tables and setups of earlier runs.
	Cache *scenario.TableCache
	// Spare holds the engine's memory from the run before this one.
	Spare *node.SpareMemory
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

// follow applies r to a plan that has just been loaded.
func (p *Plan) follow(r *Resident) {
	p.resident, p.size = r, sizeOf(p.Program)
	chosen := max(p.Spec.Regions, p.Spec.Workers) > 1
	if r.Small.covers(p.size) && !chosen && len(p.Program.Agents) == 0 {
		r.UseOneProcessor()
		p.Spec.Workers = 1
	}
	r.Small = nil
}

// SpareMemory returns node.Options.Spare for the one run of the plan, or nil.
func (p *Plan) SpareMemory() *node.SpareMemory {
	if p.resident == nil {
		return nil
	}
	return p.resident.Spare
}

// tellResident notes how a run has ended.
func (p *Plan) tellResident(run *summary.Run) {
	r := p.resident
	if r == nil {
		return
	}
	_, took := cputime.Since(r.Began)
	if run.Outcome.Events <= smallEvents && took < smallRun {
		r.Small = p.size
	}
}
