package platform

import (
	"reflect"

	"github.com/simnode/simnode/sim"
)

// About describes a part or a service.
type About struct {
	// Name is what a scenario writes after "is".
	Name string
	// Role says what other parts can use it as, such as "sensor" or "terrain". It may be empty.
	Role string
	// Summary is one line, and Doc explains the behaviour.
	Summary, Doc string
	Author       string
	// Version changes whenever the same scenario gives another result.
	Version int
	// Example is a typical use, such as "{is: store, capacity: 1 kWh}".
	Example string
	// AllowSpeculation declares that the part keeps the rules of sim.Builder.AllowSpeculation. A run
	// speculates by choice only if all parts and services in its scenario declare that.
	AllowSpeculation bool
	// Reusable declares that nothing which the part makes when it is installed changes during a
	// run. The runs of a sweep share one setup only if all parts and services declare that.
	Reusable bool
	// SkipsEach declares that the part reads no final states, by Slot.Each or from sim.Final. If all
	// parts and services declare that, nodes need not send the states of platforms to the recorder.
	SkipsEach bool
	// Sends tells to whom the part sends events. Runs in several regions are faster if no part in the
	// scenario sends anywhere. It is a hint, which changes no result.
	Sends Sends
}

// Sends says to which other platforms a part may send events.
type Sends uint8

const (
	// SendsAnywhere is the default.
	SendsAnywhere Sends = iota
	// SendsInSight is for a part that sends only to platforms that it sees at that time.
	SendsInSight
	// SendsNothing is for a part that sends to none.
	SendsNothing
)

// Part is a kind of part, or of service.
type Part struct {
	About
	service  bool
	settings reflect.Type
	install  func(s *Slot, settings any)
	// defined is the install function as DefinePart was given it.
	defined any
}

// DefinePart defines a kind of part.
//
// S is a struct whose exported fields are the settings. They have the tags param, default, unit,
// min, max, above, enum and doc of sim.Define, and optional:"yes" on one that may be left out.
// With inf:"max", a number may be inf, which counts as its maximum.
// A setting whose text the part looks up among the scenario's names has the tag names, by which the
// editor suggests and renames them: "part", "service", "message", "template", "place" and the like,
// or "event" for the name of a common signal. Find and Slot.Parts need no such tag.
//
// The types of settings are
//
//   - bool, int, float64, sim.Duration, string and []string, which are fixed before the run;
//   - Stretch, for DefinePeriodic;
//   - sim.Time, which is also fixed, and may be written as a time of day or a date;
//   - Number and Formula, which may draw random numbers and use the platform's variables;
//   - sim.Vec, sim.EntityID, Side, Group, Template, Area, Route and Selection, written as names;
//   - *MessageType, which gives scripts the fields of that type in each Message of the part; in a
//     record, tag such a message unit:"own";
//   - scenario.Node, for anything else, such as a file.
//
// The tag read says when the part reads a Number, or one that it compiles from a scenario.Node:
//
//   - "initial": when the platform starts, as the first value of a state such as a level;
//   - "start": once, when the platform starts, although the value applies for the platform's life;
//   - "steps": at the start, and when Slot.Follow tells of a change. The tag command may name a
//     command of the part that sets the value;
//   - "trend": like "steps", but the part reads it with Number.Trend, so it may change steadily;
//   - "use": at each use, which is the default;
//   - "wait": when a wait of that length begins. If the Number is Exponential, the part also follows it.
//
// The manual shows the tag, and a scenario is refused if the part would miss a change of the value.
// With ahead:"yes", a Formula can tell when it stops being inf; see Formula.NextTurn.
//
// The first Number with the unit "own" gives the part a unit that the user chooses.
func DefinePart[S any](about About, install func(s *Slot, settings *S)) Part {
	return Part{
		About:    about,
		settings: reflect.TypeFor[S](),
		install:  func(s *Slot, settings any) { install(s, settings.(*S)) },
		defined:  install,
	}
}

// DefineService defines a service: a part of the scenario itself, which all platforms share. It has
// no state, events or signals. It offers parts an interface with Slot.Provide, and may offer
// scripts functions.
func DefineService[S any](about About, install func(s *Slot, settings *S)) Part {
	part := DefinePart(about, install)
	part.service = true
	return part
}

// IsService reports whether DefineService has made it.
func (p Part) IsService() bool { return p.service }

// The roles that the built-in parts and services have and look for. Each is provided as the type of
// the same name.
const (
	MoverRole   = "mover"
	SensorRole  = "sensor"
	RadioRole   = "radio"
	StoreRole   = "store"
	TerrainRole = "terrain"
	WeatherRole = "weather"
	OutcomeRole = "outcome"
)

// Mover moves a platform. A template has at most one.
type Mover interface {
	// Go sets out for a position.
	Go(p *Platform, to sim.Vec)
	Stop(p *Platform)
}

// Sensor tells of other platforms.
type Sensor interface {
	// Detected is raised for each detection.
	Detected() Signal[Contact]
	// Lost is raised, with the last detection, when the sensor no longer holds a platform.
	Lost() Signal[Contact]
}

// Radio exchanges messages with other platforms.
type Radio interface {
	// Send sends a message to all that can receive it.
	Send(p *Platform, m Message)
	Inbox() *Inbox
}

// Store holds an amount of something, in the base unit of its capacity.
type Store interface {
	Unit() string
	Level(p *Platform) float64
	// Add adds an amount, or takes a negative one, as far as it can. It returns the change.
	Add(p *Platform, amount float64) float64
	// Load changes what other parts drain from it in a second.
	Load(p *Platform, change float64)
	Emptied() Signal[sim.None]
	// Refilled is raised when Add has raised the level, or the store has become full.
	Refilled() Signal[sim.None]
	// Inflow returns what flows in per second, before the loads. That is all an empty store can give.
	Inflow(p *Platform) float64
	// Revived is raised when an empty store has been given an amount, or another Inflow.
	Revived() Signal[sim.None]
	// Lack tells scripts that a part has begun to need more than the empty store can give.
	Lack(p *Platform)
}

// Terrain is the ground. Like all services, it is called from many goroutines and never changes.
type Terrain interface {
	// Height returns the altitude of the ground at a position, in metres.
	Height(at sim.Vec) float64
	// Clear reports whether the ground leaves the line between two positions free.
	Clear(from, to sim.Vec) bool
}

// Weather gives the conditions at any place and time.
type Weather interface {
	At(where sim.Vec, when sim.Time) Conditions
	// Strongest returns bounds of the speeds of wind and current, for Slot.Moves.
	Strongest() (wind, current float64)
}

// Conditions is the weather at one place and time.
type Conditions struct {
	// Wind and Current are velocities in m/s, with X to the east and Y to the north.
	Wind, Current sim.Vec
	// Visibility is in metres, and may be infinite.
	Visibility float64
	// Until is when the conditions at this place next change, or sim.Never.
	Until sim.Time
}

// Outcome decides what an effect does.
type Outcome interface {
	// Of returns the share of the effect that reaches the target, from 0 for a miss to 1.
	Of(r *sim.Rand, effect string, by Template, target Contact) float64
}
