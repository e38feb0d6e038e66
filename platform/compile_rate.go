package platform

import (
	"math"
	"reflect"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// A rule with a rate is a Poisson process, drawn by thinning: candidates come at a ceiling of the
// rate, and each is taken with the probability rate / ceiling. The wait for a candidate has no
// memory, so it is drawn anew when an event changes the ceiling, and in a fork.

// arrivals is the state of a rule with a rate.
type arrivals struct {
	// Ceiling is the rate at which Next was drawn, per second.
	Ceiling float64
	Next    sim.Ref
}

func (r *rule) compileRate(t *template) {
	c := t.compiler
	in := t.scope()
	node := r.node.Get("rate")
	want := script.Want{Type: script.NumberOf("1/s")}
	test := r.compileIf(t.scope())
	rate := c.values.literal(node, want.Type)
	in.at = node
	if rate == nil && c.compileTrigger(test, func() { rate = c.scripts.Steady(source(node), in, want) }) {
		rate = script.Constant(want.Type, 0)
	}
	r.fire = r.compileBody(t, t.scope(), test, r.name)
	if !rate.OK() {
		return
	}
	rate.Decides()
	_, highest := rate.Range()
	r.when = script.ConstantBool(false)
	isStepped := rate.Drifts() && rate.Next != nil && math.IsInf(highest, 1)
	switch {
	case isStepped: // each step gets an event
		rate.Await()
		r.when = &script.Expr{Type: boolType(), Bool: r.when.Bool, Next: rate.Next}
		highest = 0
	case !rate.Drifts():
		highest = 0 // a rate that only events change is its own ceiling
	case math.IsInf(highest, 1):
		highest = 0
		node.Warn(warning.Refused, "limit it, as in min(..., 20/h), or take it from a table",
			"the rate changes between events, so its maximum value must be known")
	}
	rate = c.common.limited(`min:"0 Hz" max:"1e9 Hz"`, node, rate)
	state := State[arrivals]{t, t.addField("arrivals", reflect.TypeFor[arrivals]())}
	candidate := defineEvent(c, r.name, sim.Planned, func(p *Platform, _ sim.None) {
		s := state.Of(p)
		s.Next = sim.Ref{}
		if p.Rand().Bernoulli(rate.Number(&p.frame) / s.Ceiling) {
			r.fire(p)
		}
	})
	isFixed, ceiling := rate.Clocked && rate.Drifts() && !isStepped, highest
	if rate.Const {
		isFixed, ceiling = true, rate.Number(nil)
	}
	r.await = func(p *Platform) {
		s, next := state.Of(p), sim.Never
		if isFixed && s.Ceiling == ceiling && s.Next != (sim.Ref{}) && !r.spent(p) {
			return
		}
		most := max(rate.Number(&p.frame), highest)
		if r.spent(p) {
			most = 0
		}
		if most == s.Ceiling && s.Next != (sim.Ref{}) {
			return
		}
		s.Ceiling = most
		if !math.IsInf(1/most, 0) {
			next = p.Now().Add(max(sim.FromSeconds(p.Rand().Exp(1/most)), 1))
		}
		Reschedule(p, candidate, &s.Next, next)
	}
	t.forked = append(t.forked, func(p *Platform) {
		Reschedule(p, candidate, &state.Of(p).Next, sim.Never)
	})
	t.needRuling()
	t.conditions = append(t.conditions, r)
}
