package grid

import (
	"cmp"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/sim"
)

const (
	// year is the period of all rates and customer indices.
	year = 365 * sim.Day
	// prehistory is how long lines have been failing when a run begins. Otherwise the end of a run
	// would cut repairs short, and nothing at its start would make up for that.
	prehistory = 5 * year
	// maxFaultsPerYear applies to each line.
	maxFaultsPerYear = 10_000
)

// component is a line or a transformer, as something that fails.
type component struct {
	perYear float64
	// transient is a share of the faults.
	transient  float64
	meanRepair sim.Duration
}

func (c component) needsRepairs() bool { return c.perYear > 0 && c.transient < 1 }

// isGiven reports whether a line has a value of its own. Go code may fill in only the value.
func isGiven[T float64 | sim.Duration](value T, cell sim.Presence) bool {
	return value != 0 || cell == sim.CellGiven
}

func (l Line) hasOwnRate() bool {
	return isGiven(l.Faults, l.FaultsCell) || isGiven(l.FaultsPerKM, l.FaultsPerKMCell)
}

func (l Line) hasOwnRepair() bool { return isGiven(l.Repair, l.RepairCell) }

// componentOf returns how a line fails: by its own values, or else by the parameters.
func (p *Params) componentOf(l Line) component {
	c := component{perYear: fp.Unfused(l.Length * p.FaultsPerKM), meanRepair: p.Repair}
	if l.hasOwnRate() {
		c.perYear = cmp.Or(l.Faults, fp.Unfused(l.Length*l.FaultsPerKM))
	}
	if l.hasOwnRepair() {
		c.meanRepair = l.Repair
	}
	switch {
	case len(p.Sources) == 0:
	case isGiven(l.Transient, l.TransientCell):
		c.transient = l.Transient
	default:
		c.transient = p.Transient
	}
	return c
}

// hasDecidingZero reports whether a line has a 0 in a cell that makes it fail differently than if
// the cell were empty.
func (p *Params) hasDecidingZero(l Line) bool {
	plain := Line{Length: l.Length, FaultsPerKM: l.FaultsPerKM, Faults: l.Faults, Repair: l.Repair,
		Transient: l.Transient}
	without := p.componentOf(plain)
	return without.perYear > 0 && without != p.componentOf(l)
}

// hazard describes the random faults of a line and its transformer.
type hazard struct {
	line, transformer component
	// key selects the random stream. It comes from the line's name, so that the line has the same
	// faults in all variants of a network.
	key     uint64
	repairs repairTimes
}

// repairTimes says how repair times vary about their mean. In the zero value they are exponential.
type repairTimes struct {
	// least is the shortest repair: an exponential time is added to it. If the mean is at most
	// least, the time is fixed.
	least sim.Duration
	// sigma, if above 0, makes the times lognormal.
	sigma float64
}

func lognormalRepairs(spread float64) repairTimes {
	const narrowest = 1e-9
	return repairTimes{sigma: max(narrowest, math.Sqrt(fp.Log(1+fp.Unfused(spread*spread))))}
}

func (t repairTimes) draw(r *sim.Rand, mean sim.Duration) sim.Duration {
	if t.sigma > 0 {
		factor := r.LogNormal(fp.Unfused(-t.sigma*t.sigma/2), t.sigma)
		return sim.FromSeconds(mean.Seconds() * factor)
	}
	least := min(t.least, mean)
	return least.Add(r.ExpDuration(mean - least))
}

func newHazards(p *Params) ([]hazard, error) {
	hazards := make([]hazard, len(p.Lines))
	for row, l := range p.Lines {
		h := &hazards[row]
		h.key = sim.DigestBytes(0, []byte(l.Name))
		h.line = p.componentOf(l)
		if l.Transformer {
			h.transformer = component{perYear: p.TransformerFaults, meanRepair: p.TransformerRepair}
		}
		if len(p.Sources) > 0 {
			h.transformer.transient = p.TransformerTransient
		}
		switch {
		case l.Faults > 0 && l.FaultsPerKM > 0:
			return nil, badRow("lines", row, "line %q has both faults_per_year and "+
				"faults_per_km_year: keep one", l.Name)
		case h.line.perYear > maxFaultsPerYear:
			return nil, badRow("lines", row, "line %q has %.4g faults a year, but at most %d are "+
				"allowed: check its rate and its length", l.Name, h.line.perYear, maxFaultsPerYear)
		case h.line.needsRepairs() && p.Repair == 0 && !l.hasOwnRepair():
			return nil, badRow("lines", row, "line %q fails, but has no repair time: set "+
				"params.repair_time, or the column repair_time", l.Name)
		case h.transformer.needsRepairs() && p.TransformerRepair == 0:
			return nil, sim.BadParam("params.transformer_faults_per_year",
				"transformers fail, but have no repair time: set params.transformer_repair_time")
		}
	}
	return hazards, nil
}

func (h *hazard) perYear() float64 { return h.line.perYear + h.transformer.perYear }

// faultsPerYear returns the rate of random faults in the whole network.
func (n *network) faultsPerYear() (sum float64) {
	for i := range n.hazards {
		sum += n.hazards[i].perYear()
	}
	return sum
}

type drawnFault struct {
	inTransformer bool
	// repair is 0 for a transient fault.
	repair sim.Duration
	// age is how long before the run the fault began, or 0.
	age sim.Duration
	// luck decides which devices fail.
	luck uint64
}

// draw always takes the same count of random numbers, so that variants stay in step.
func (h *hazard) draw(r *sim.Rand) drawnFault {
	f := drawnFault{inTransformer: r.Bernoulli(h.transformer.perYear / h.perYear())}
	failed := h.line
	if f.inTransformer {
		failed = h.transformer
	}
	f.repair = max(1, h.repairs.draw(r, failed.meanRepair))
	if r.Bernoulli(failed.transient) {
		f.repair = 0
	}
	f.luck = r.Uint64()
	return f
}

// wait draws the time to the next fault. Its mean may be longer than any sim.Duration.
func (h *hazard) wait(r *sim.Rand) sim.Duration {
	if h.perYear() == 0 {
		return sim.Forever
	}
	return sim.FromSeconds(r.Exp(year.Seconds()) / h.perYear())
}

// inherited returns the fault that is under repair when the run begins, if there is one.
func (h *hazard) inherited(r *sim.Rand) (last drawnFault, present bool) {
	var repaired sim.Duration
	for at := h.wait(r); at < prehistory; at = at.Add(h.wait(r)) {
		f := h.draw(r)
		if at >= repaired {
			last = f
			last.age = prehistory - at
			repaired = at.Add(f.repair)
		}
	}
	return last, repaired > prehistory
}

// failAtRandom calls fail at the times of a Poisson process for each line. The times do not depend
// on repairs, so fail must ignore a fault of a line that is under repair.
func failAtRandom[S any](b *sim.Builder, lines sim.Kind[S], hazardOf func(*S) *hazard,
	fail func(*sim.Context, *S, drawnFault)) {
	b.Uses(feature.RandomWait)
	strike := sim.DefineEvent[sim.None](b, "random_fault", sim.Planned)
	wait := func(c *sim.Context, s *S) {
		if at := c.Now().Add(hazardOf(s).wait(c.Rand())); at != sim.Never {
			strike.ScheduleAt(c, at, sim.None{})
		}
	}
	sim.OnStart(lines, func(c *sim.Context, s *S) {
		c.RestartStream(^hazardOf(s).key)
		if f, present := hazardOf(s).inherited(c.Rand()); present {
			fail(c, s, f)
		}
		c.RestartStream(hazardOf(s).key)
		wait(c, s)
	})
	sim.OnFork(lines, func(c *sim.Context, s *S) {
		strike.Withdraw(c)
		wait(c, s)
	})
	sim.Handle(lines, strike, func(c *sim.Context, s *S, _ sim.None) {
		if hazardOf(s).perYear() > 0 { // A fork may have changed the rate.
			fail(c, s, hazardOf(s).draw(c.Rand()))
			wait(c, s)
		}
	})
}
