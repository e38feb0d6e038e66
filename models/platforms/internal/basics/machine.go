package basics

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

const (
	machineName = "machine"
	maxStates   = 64
)

type machineSettings struct {
	States      scenario.Node `doc:"the names of its states, at most 64; it starts in the first"`
	Transitions scenario.Node `optional:"yes" doc:"the allowed next states for each state, as in {patrol: [chase], chase: [patrol, rest]}; by default all are allowed"`
}

type machineState struct {
	// State is a name rather than an index, so that it keeps its meaning in a fork.
	State platform.Text
	Since sim.Time
}

type transition struct {
	From   platform.Text `param:"state" doc:"the state that it has left"`
	To     platform.Text `param:"next" doc:"the state that it has entered"`
	Lasted sim.Duration  `param:"lasted" doc:"how long it was in the state that it has left"`
}

// mode is one state of a machine.
type mode struct {
	entered platform.Signal[sim.None]
	left    platform.Signal[transition]
	// allowed has a bit for each state to which it may go.
	allowed uint64
}

type machine struct {
	slot  *platform.Slot
	state platform.State[machineState]
	// names, texts and modes describe the states.
	names []string
	texts []platform.Text
	modes []mode
	left  platform.Signal[transition]
	// census counts the platforms in each state.
	census []sim.Gauge
}

func MachinePart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: machineName, Author: builtin.Author, Version: 1,
		Summary: "a state machine: it is in one of several named states, and rules change the state",
		Doc: "Each state adds an attribute, as in \"if: mode.chase\", and two events, \"on: mode.chase\" and \"on: " +
			"mode.left_chase\". The machine enters the first state at the start. The go command does nothing if the " +
			"machine is already in that state or is not working, and fails the run if the transition is not allowed. The " +
			"gauge TEMPLATE.PART.STATE counts the platforms in a state; results can use it, as in person.health.ill.max.",
		Example: "{is: machine, states: [patrol, chase]}",
	}, installMachine)
}

func installMachine(slot *platform.Slot, set *machineSettings) {
	m := &machine{slot: slot, state: platform.DefineState[machineState](slot),
		left: platform.DefineSignal[transition](slot, "left", "it has left a state")}
	slot.DeclareChoices(set.States, "left_")
	m.readStates(set.States)
	m.readTransitions(set.Transitions)
	m.declareNames()
	if len(m.names) == 0 {
		return
	}
	m.census = slot.Gauges("the number of platforms in this state", m.names...)
	slot.OnStart(func(p *platform.Platform) { m.enter(p, 0) })
	platform.DefineCommonSignal[sim.None](slot, "removed", "").Listen(slot, func(p *platform.Platform, _ *sim.None) {
		m.census[m.current(p)].Add(p.Context(), -1)
	})
}

func (m *machine) readStates(list scenario.Node) {
	taken := []string{"state", "elapsed", "go", "can", "left", "working", "failed", "repaired", "fail", "repair", "switch_on", "switch_off"}
	if list.IsList() && len(list.Items()) == 0 {
		list.Errorf("write, for example, [patrol, chase]", "a machine needs at least one state")
	}
	for _, item := range list.Items() {
		switch name := item.Text(); {
		case !item.IsText() || !platform.ValidName(name, item):
		case slices.Contains(m.names, name):
			item.Errorf("keep one", "the state %s is listed twice", name)
		case slices.Contains(taken, name) || strings.HasPrefix(name, "left_"):
			item.Errorf("choose another name; the reserved names are "+strings.Join(taken, ", ")+" and left_...",
				"%q is not a valid state name", name)
		case len(m.names) == maxStates:
			item.Errorf("split it into two machines", "a machine can have at most %d states", maxStates)
			return
		default:
			text := m.slot.World().Text(name)
			m.names, m.texts = append(m.names, name), append(m.texts, text)
			m.modes = append(m.modes, mode{
				entered: platform.DefineSignal[sim.None](m.slot, name, "it has entered this state"),
				left:    platform.DefineSignal[transition](m.slot, "left_"+name, "it has left this state")})
			isIn := func(p *platform.Platform) bool { return m.state.Of(p).State == text }
			platform.KeepWhile(m.modes[len(m.modes)-1].entered, isIn)
			platform.Attribute(m.slot, name, "", "whether it is in this state", isIn)
		}
	}
}

func (m *machine) readTransitions(node scenario.Node) {
	index := func(name string, at scenario.Node) int {
		i := slices.Index(m.names, name)
		if i < 0 && m.names != nil {
			at.Errorf("its states are "+strings.Join(m.names, ", "), "%s has no state %q", m.slot.Name(), name)
		}
		return i
	}
	for _, e := range node.Entries() {
		m.slot.Refers(e.KeyNode(), "choice")
		m.slot.Refers(e.Value, "choice")
		from := index(e.Key, e.Value.Key())
		for _, item := range e.Value.Items() {
			if to := index(item.Text(), item); from >= 0 && to >= 0 {
				m.modes[from].allowed |= 1 << to
			}
		}
	}
	for i := 0; i < len(m.modes) && !node.Exists(); i++ {
		m.modes[i].allowed = 1<<maxStates - 1
	}
}

func (m *machine) declareNames() {
	type target struct {
		State platform.Text `param:"state"`
	}
	platform.Attribute(m.slot, "state", "", "the name of its current state", func(p *platform.Platform) platform.Text {
		return m.state.Of(p).State
	}).Choices(m.names...)
	platform.Attribute(m.slot, "elapsed", "", "how long it has been in that state", func(p *platform.Platform) sim.Duration {
		return p.Now().Sub(m.state.Of(p).Since)
	}).Linear(func(*platform.Platform) float64 { return 1 })
	platform.Command(m.slot, "go",
		"changes to the given state", func(p *platform.Platform, a target) { m.goTo(p, a.State) }).Choices(m.names...)
	platform.Function(m.slot, "can", "",
		"whether the transition to the given state is allowed", func(p *platform.Platform, a target) bool {
			from, to := m.current(p), m.index(p, a.State)
			return from != to && m.modes[from].allowed>>to&1 != 0
		}).Choices(m.names...)
}

func (m *machine) current(p *platform.Platform) int { return m.index(p, m.state.Of(p).State) }

// index returns the number of a state. A name from a variable or a message may be none.
func (m *machine) index(p *platform.Platform, name platform.Text) int {
	i := slices.Index(m.texts, name)
	if i < 0 {
		p.Fail("%s has no state %q: its states are %s", m.slot, p.World().String(name), strings.Join(m.names, ", "))
	}
	return i
}

func (m *machine) goTo(p *platform.Platform, name platform.Text) {
	from, to := m.current(p), m.index(p, name)
	if from == to || !m.slot.Working(p) || p.Removed() {
		return
	}
	if m.modes[from].allowed>>to&1 == 0 {
		p.Decline("%s is not allowed to go from %s to %s: add this transition, or test %s.can(%[3]s) first",
			m.slot, m.names[from], m.names[to], m.slot.Name())
		return
	}
	t := transition{m.texts[from], name, p.Now().Sub(m.state.Of(p).Since)}
	m.census[from].Add(p.Context(), -1)
	m.modes[from].left.Raise(p, t)
	m.left.Raise(p, t)
	m.enter(p, to)
}

func (m *machine) enter(p *platform.Platform, i int) {
	*m.state.Of(p) = machineState{m.texts[i], p.Now()}
	m.census[i].Add(p.Context(), 1)
	m.modes[i].entered.Raise(p, sim.None{})
}
