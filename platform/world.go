package platform

import (
	"sync"

	"github.com/simnode/simnode/internal/results/formulas"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// World is a scenario that has been set up for one run. It does not change during the run.
type World struct {
	// listings holds the listed platforms that their children or sensors can see from the start.
	listings []listing
	geometry

	// These hold what handles stand for.
	areas    []*area
	routes   []*route
	sides    sides
	groups   []string
	messages []*MessageType
	texts    map[Text]string
	named    map[sim.EntityID]*named

	// templates holds the templates of which there can be platforms, and byKind the same by kind.
	templates []*template
	byKind    [64]*template
	allKinds  sim.KindSet
	// count is the number of platforms at the start.
	count int

	lookahead sim.Duration
	// instant is set if the lookahead is 0.
	instant bool
	// usualDelay is the delay of a message for which the scenario states none.
	usualDelay sim.Duration
	// leastDelay is the least delay of any event for another platform: the engine's lookahead.
	leastDelay sim.Duration
	// end is that of the run. No state or event may depend on it, since a run can be continued.
	end sim.Time
	// topSpeed is the highest speed that a part or a recorded track has, in m/s.
	topSpeed float64

	public           sim.Public[public]
	started, removed Signal[sim.None]
	told, wake       sim.Event[sim.None]
	// followers holds the settings that parts follow in time, and step wakes one by its index.
	followers []follower
	step      sim.Event[int]
	carrying
	// boarding is nil unless platforms can live aboard others.
	boarding *boarding
	// replay is nil unless there are recorded tracks.
	replay *replay
	// stations holds the platforms that the map of the report shows.
	stations stations

	series []*series
	// numericResults are the results of services, and the outcomes of parts.
	numericResults []numericResult
	// reviews holds the functions of Slot.OnResults.
	reviews []func(*sim.Final)
	// studyWarnings describe the warnings of Slot.WarnsIfAsked.
	studyWarnings []func() formulas.Warning
	// machines is nil unless the scenario has the result time_shares.
	machines *machines
	// declined is nil unless a template accepts a command.
	declined *series

	// frameSlots is the number of words that scripts need for their intermediate values.
	frameSlots int
	// spare holds values of *Platform for looks.
	spare sync.Pool

	// compiler serves only the methods in world_setup.go.
	compiler *compiler
}

func (w *World) newPlatform(frameSlots int) *Platform {
	return &Platform{world: w, frame: script.Frame{Slots: make([]uint64, frameSlots)}}
}

// StrengthOf returns the strength that a template gives its platforms.
func (w *World) StrengthOf(t Template) float64 { return w.templates[t-1].public.Strength }

// named is a platform of the scenario that has a name, as it starts.
type named struct {
	template *template
	motion   sim.Motion
	public   public
	// absent is set if its recorded track begins later.
	absent bool
}

// Lookahead returns how late platforms see each other. It is also the least delay of an effect on
// another platform, but see Slot.Transmits. It is known once the run has started.
func (w *World) Lookahead() sim.Duration { return w.lookahead }

// UsualDelay returns the delay of a message for which the scenario states none: 100 ms, or the key
// lookahead if that is shorter, or 0 if the lookahead is 0. It is known during setup.
func (w *World) UsualDelay() sim.Duration { return w.usualDelay }

// Instant reports whether the lookahead is 0. Unlike Lookahead, it is known during setup.
func (w *World) Instant() bool { return w.instant }
