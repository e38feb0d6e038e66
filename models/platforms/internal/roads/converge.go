package roads

import "github.com/simnode/simnode/sim"

// With Options.UntilGap, the planners estimate the gap after each iteration, and a judge adds their
// estimates up. Once the gap is small enough, no trips are made until the last iteration, which
// repeats the routes. So the last iteration starts at a time that is known at setup, as the warm-up,
// timetables and the plots of sweeps require.

// judgingTime is how much longer it takes to close an iteration whose gap is judged.
const judgingTime = 3 * Reaction

// The share of the trips that look for faster routes falls slowly while the gap shrinks, and quickly
// when they overshoot. This is self-regulated averaging (Liu, He and He, 2009).
const (
	firstInertia = 2
	// afterGain is added to the inertia, and afterLoss multiplies it.
	afterGain = 0.1
	afterLoss = 1.3
	// sureSaving is the saving, as a share of the fastest time, at which a trip is sure to switch.
	// Smaller savings move fewer trips, so that a bottleneck does not fill and empty by turns.
	sureSaving = 0.5
)

// convergence decides when the planners have learned enough.
type convergence struct {
	plans  *planning
	judges sim.Kind[judge]
	judge  sim.EntityID
	submit sim.Event[savings]
	decide sim.Event[decision]
	// gaps has a label for each iteration but the last.
	gaps sim.LabeledSample
}

type judge struct {
	// Judged counts the iterations whose gap is known.
	Judged int32
	// Heard counts the planners whose estimates are in Sum.
	Heard int32
	Sum   savings
	// Gap and Inertia are those of the last decision.
	Gap, Inertia float64
}

func (o *Options) converges() bool { return o.UntilGap > 0 && o.Iterations > 1 }

// addConvergence declares the judge, which must follow the planners.
func addConvergence(p *planning) *convergence {
	t := p.traffic
	v := &convergence{plans: p}
	v.judges = sim.DefineKind[judge](t.builder, t.Name+".judge",
		"decides whether the routes have converged")
	sim.Draw(v.judges, sim.Style[judge]{Internal: true})
	v.submit = defineEvent(t, v.judges, "submit", sim.Interaction, v.takeSavings)
	v.decide = defineEvent(t, p.planners, "decide", sim.Interaction, v.takeDecision)
	v.gaps = sim.DefineLabeledSample(t.builder, t.Name+".gap_by_iteration", "",
		"share of their time that trips could have saved", iterationLabels(t.Iterations-1))
	v.judge = sim.Add(v.judges, t.Network.Junctions[0].At, judge{Gap: 1, Inertia: firstInertia})
	return v
}

func (v *convergence) takeSavings(c *sim.Context, s *judge, some savings) {
	p := v.plans
	s.Sum.add(some)
	s.Heard++
	if int(s.Heard) < len(p.planned) {
		return
	}
	gap := 0.0
	if s.Sum.Trips > 0 {
		gap = s.Sum.gap()
	}
	v.gaps.Observe(c, int(s.Judged), gap)
	d := decision{Converged: !s.Sum.exceed(p.traffic.UntilGap), Inertia: s.Inertia + afterGain}
	if gap > s.Gap {
		// The limit keeps erratic jams from freezing the routes.
		d.Inertia = min(s.Inertia*afterLoss, firstInertia*float64(s.Judged+1))
	}
	for k := range p.planned {
		v.decide.Send(c, p.firstPlanner+sim.EntityID(k), Reaction, d)
	}
	*s = judge{Judged: s.Judged + 1, Gap: gap, Inertia: d.Inertia}
}

func (v *convergence) takeDecision(c *sim.Context, s *planner, d decision) {
	t := v.plans.traffic
	if d.Converged {
		s.Iteration = int32(t.Iterations - 1)
	}
	if t.isLast(s.Iteration) {
		v.plans.finishRevising(c, s)
	} else {
		v.plans.revise(c, s, d)
	}
}

// countIterations returns the number of iterations in which trips were made.
func (v *convergence) countIterations(f *sim.Final) (count float64) {
	sim.Each(f, v.judges, func(_ sim.EntityID, s *judge) { count = float64(s.Judged + 1) })
	return count
}
