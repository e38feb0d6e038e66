package basics

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type agentSettings struct {
	Action     string          `names:"message" doc:"the message type of its actions, which the template must accept"`
	Observes   scenario.Node   `read:"use" doc:"its observations by name; each is a numeric or boolean expression, or {value: ..., min: ..., max: ...} to clamp it"`
	Every      platform.Number `unit:"s" above:"0 s" optional:"yes" read:"use" doc:"the time between requests; if omitted, only the ask command makes further requests"`
	Reward     platform.Number `min:"-1e15" max:"1e15" optional:"yes" read:"use" doc:"the reward earned each time it asks, ends or is cut off, except at the start"`
	Done       scenario.Node   `optional:"yes" read:"use" doc:"a condition that ends the episode instead of asking for an action"`
	Controlled bool            `default:"true" doc:"if false, it is hidden from controllers and follows only its rules"`
}

// maxObservations keeps a row of an agent's table small.
const maxObservations = 256

type agentState struct {
	// Earned is the reward since it last asked, and Total all before that.
	Earned, Total float64
	Asked         int
	Next          sim.Ref
	// Ending is set once it is to end, and Ended when it has said so.
	Ending, Ended bool
}

// observation is a value with the bounds within which it is kept.
type observation struct {
	value     platform.Number
	low, high float64
}

type agent struct {
	slot         *platform.Slot
	set          *agentSettings
	state        platform.State[agentState]
	every        *platform.Standby
	observations []observation
	done         func(*platform.Platform) bool
	// declared is unset unless it is controlled.
	declared     sim.Agent[[]float64]
	turn         sim.Event[sim.None]
	asked, ended platform.Signal[sim.None]
}

func AgentPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "agent", Author: builtin.Author, Version: 1,
		Summary: "asks an external controller for actions, and provides observations and a reward",
		Doc: "The agent asks for an action at the start, and then at the interval set by \"every\" and whenever the ask " +
			"command is called. It asks after all other events at that instant, and writes a row to the table " +
			"TEMPLATE.PART each time. The answer arrives as an input one tick later, and triggers the rules on " +
			"outside.ACTION. An answer is optional. The episode ends when the \"done\" condition is true, when the end " +
			"command is called, or when the platform is removed. The agent does not ask while it is not working. " +
			"Controllers see only the platforms that exist at the start of the run; unnamed platforms are called " +
			"TEMPLATE-1, TEMPLATE-2 and so on.",
		Example: "{is: agent, action: steer, every: 1 s, observes: {x: position.x}, reward: -position.x / 1 km}",
	}, installAgent)
}

func installAgent(slot *platform.Slot, set *agentSettings) {
	a := &agent{slot: slot, set: set, state: platform.DefineState[agentState](slot), done: slot.Condition(set.Done),
		asked: platform.DefineSignal[sim.None](slot, "asked", "it has asked for an action"),
		ended: platform.DefineSignal[sim.None](slot, "ended", "its episode has ended")}
	a.turn = platform.DefineEvent(slot, "ask", sim.Statistics, func(p *platform.Platform, _ sim.None) { a.takeTurn(p) })
	a.every = slot.Standby("every", set.Every, a.awaitTurn)
	a.declareNames()
	a.declare(a.readObservations())
	slot.OnStart(a.askNow)
	slot.OnSwitch(func(p *platform.Platform, working bool) {
		if working {
			a.askNow(p)
		}
	})
	// The last row waits for the signal ended, so that rules on removed can still add to its
	// reward.
	platform.DefineCommonSignal[sim.None](slot, "removed", "").Listen(slot, func(p *platform.Platform, _ *sim.None) {
		if !a.state.Of(p).Ended {
			a.ended.Raise(p, sim.None{})
		}
	})
	a.ended.Listen(slot, func(p *platform.Platform, _ *sim.None) {
		a.state.Of(p).Ended = true
		values, reward := a.completeStep(p)
		// Write the row later, since the rules for the signal ended may still add a reward.
		p.AtEnd(func() { a.write(p, a.declared.End, values, reward+a.state.Of(p).tell()) })
	})
	a.declareForks()
}

func (a *agent) declareNames() {
	type amount struct {
		Amount float64 `param:"amount" min:"-1e15" max:"1e15"`
	}
	platform.Attribute(a.slot, "steps", "", "the number of times it has asked for an action",
		func(p *platform.Platform) int { return a.state.Of(p).Asked })
	platform.Attribute(a.slot, "total", "", "the sum of the rewards reported so far",
		func(p *platform.Platform) float64 { return a.state.Of(p).Total })
	platform.Attribute(a.slot, "done", "", "whether its episode has ended",
		func(p *platform.Platform) bool { return a.state.Of(p).Ended })
	platform.Command(a.slot, "ask", "asks for an action at this instant", func(p *platform.Platform, _ sim.None) { a.askNow(p) })
	platform.Command(a.slot, "reward", "adds an amount to the next reward that it reports",
		func(p *platform.Platform, r amount) { a.state.Of(p).Earned += r.Amount })
	platform.Command(a.slot, "end", "ends its episode at this instant", func(p *platform.Platform, _ sim.None) {
		a.state.Of(p).Ending = true
		a.askNow(p)
	})
}

func (a *agent) readObservations() (fields []sim.InputField) {
	entries := a.set.Observes.Entries()
	if len(entries) > maxObservations || (len(entries) == 0 && a.set.Observes.IsMapping()) {
		a.set.Observes.Errorf("", "an agent must have between 1 and %d observations", maxObservations)
		return nil
	}
	taken := map[string]bool{"time": true, "entity": true, "reward": true, "done": true}
	for _, e := range entries {
		if name := strings.ToLower(e.Key); platform.ValidName(e.Key, e.Value.Key()) && taken[name] {
			e.Value.Key().Errorf("choose another name", "the agent's table already has a column named %s", name)
		}
		taken[strings.ToLower(e.Key)] = true
		o, unit := a.readObservation(e.Value)
		field := sim.InputField{Name: e.Key, Unit: unit}
		if !math.IsInf(o.low, 0) {
			field.Min = new(o.low)
		}
		if !math.IsInf(o.high, 0) {
			field.Max = new(o.high)
		}
		// The distance to a platform that is gone is infinite, which no controller can learn from.
		o.low, o.high = max(o.low, -math.MaxFloat32), min(o.high, math.MaxFloat32)
		a.observations, fields = append(a.observations, o), append(fields, field)
	}
	return fields
}

func (a *agent) readObservation(node scenario.Node) (o observation, unit string) {
	value := node
	if node.IsMapping() {
		node.Known("value", "min", "max")
		value = node.Get("value")
	}
	if o.value, unit = a.slot.Measure(value); !o.value.Given() {
		return o, unit
	}
	o.low, o.high = o.value.Range()
	for i, key := range []string{"min", "max"} {
		n := a.slot.Number(node.Get(key), unit)
		if x, fixed := n.Fixed(); n.Given() && !fixed {
			node.Get(key).Errorf("use a constant, or an expression of params", "this must be known before the run")
		} else if n.Given() {
			*[]*float64{&o.low, &o.high}[i] = x
		}
	}
	if o.low > o.high {
		node.Errorf("correct min or max", "the range from %g to %g is empty", o.low, o.high)
	}
	return o, unit
}

func (a *agent) declare(observations []sim.InputField) {
	action, ok := a.slot.Accepted("action")
	if !ok || !a.set.Controlled {
		return
	}
	b := a.slot.Builder()
	template := a.slot.World().TemplateName(a.slot.Template())
	unnamed := 0
	has := &platform.Shared[agentTemplates](a.slot)[a.slot.Template()]
	if *has {
		a.slot.Errorf("merge them", "%s already has an agent, and controllers identify agents by their platform", template)
	}
	*has = true
	a.declared = sim.DefineAgentOf(b, a.slot.String(), "what "+template+" observes when it asks for "+a.set.Action, observations, action.Input)
	platform.OnCutOff(a.slot, a.declared, slices.Repeat([]float64{math.NaN()}, len(observations)), a.cutOff)
	a.slot.OnAdd(func(id sim.EntityID, name string) {
		if name == "" {
			unnamed++
			name = fmt.Sprint(template, "-", unnamed)
		}
		a.declared.Add(b, id, name)
	})
}

// agentTemplates tells which templates have a controlled agent.
type agentTemplates [64]bool

func (a *agent) askNow(p *platform.Platform) {
	if s := a.state.Of(p); !s.Ended {
		platform.Reschedule(p, a.turn, &s.Next, p.Now())
	}
}

func (a *agent) takeTurn(p *platform.Platform) {
	s := a.state.Of(p)
	switch s.Next = (sim.Ref{}); {
	case s.Ending || (a.slot.Working(p) && a.done(p)):
		s.Ended = true
		a.ended.Raise(p, sim.None{})
	case a.slot.Working(p):
		values, reward := a.completeStep(p)
		a.write(p, a.declared.Ask, values, reward)
		s.Asked++
		a.asked.Raise(p, sim.None{})
		a.awaitTurn(p)
	}
}

// awaitTurn schedules the turn after one period, unless one is due already.
func (a *agent) awaitTurn(p *platform.Platform) {
	if s := a.state.Of(p); a.set.Every.Given() && s.Next == (sim.Ref{}) && !s.Ended {
		platform.Reschedule(p, a.turn, &s.Next, p.Now().Add(max(a.every.Length(p), 1)))
	}
}

// completeStep computes a step's row even if nobody reads it, since the computation may draw random
// numbers.
func (a *agent) completeStep(p *platform.Platform) (values []float64, reward float64) {
	s := a.state.Of(p)
	if s.Asked > 0 {
		s.Earned += a.set.Reward.Of(p)
	}
	return a.observe(p, platform.Number.Of), s.tell()
}

// tell moves what has been earned to the total, and returns the amount.
func (s *agentState) tell() (reward float64) {
	reward = s.Earned
	s.Total += s.Earned
	s.Earned = 0
	return reward
}

func (a *agent) observe(p *platform.Platform, compute func(platform.Number, *platform.Platform) float64) []float64 {
	values := make([]float64, len(a.observations))
	for i, o := range a.observations {
		values[i] = max(o.low, min(compute(o.value, p), o.high))
	}
	return values
}

func (a *agent) write(p *platform.Platform, row func(*sim.Context, []float64, float64), values []float64, reward float64) {
	if a.set.Controlled && p.Parent() == 0 {
		row(p.Context(), values, reward)
	}
}

// cutOff completes the step that is under way, without a change to the state.
func (a *agent) cutOff(p *platform.Platform, asked bool) (values []float64, reward float64) {
	s := a.state.Of(p)
	reward = s.Earned
	if s.Asked > 0 && !asked {
		if x := attempt(a.set.Reward, p); !math.IsNaN(x) && !math.IsInf(x, 0) {
			reward += x
		}
	}
	return a.observe(p, attempt), reward
}

// attempt returns NaN for a number that cannot be computed. A run often stops because a platform
// that the agent observes is gone.
func attempt(n platform.Number, p *platform.Platform) (x float64) {
	defer func() {
		v := recover()
		if _, failed := v.(*sim.Breach); failed {
			x = math.NaN()
		} else if v != nil {
			panic(v)
		}
	}()
	return n.Of(p)
}

func (a *agent) declareForks() {
	a.slot.Adjustable("reward", "done")
	a.slot.Retimes("every", a.set.Every, func(p *platform.Platform, to platform.Retime) {
		if s := a.state.Of(p); s.Next != (sim.Ref{}) && !s.Ending {
			builtin.Retime(p, a.turn, &s.Next, to)
		}
	})
}
