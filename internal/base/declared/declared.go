// Package declared carries the private parts of a model's declarations from package sim to the
// engine, so that they need not be part of the API of sim.
package declared

import (
	"iter"
	"reflect"
	"unsafe"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/stretch"
)

// Setup holds the engine's options for a model's setup.
type Setup struct {
	// Antithetic mirrors the random streams.
	Antithetic bool
	// Entities is the expected number of entities of a partial program, or 0.
	Entities int
	// Paging, unless nil, takes the states without pointers.
	Paging *paging.File
	// Observer may be set without Paging. Only the first run of setup calls it.
	Observer paging.Observer
}

// FinalStates yields a value for each entity that exists at the end of a run, in the order of IDs.
// ID is sim.EntityID.
type FinalStates[ID any] func(yield func(id ID, kind uint16, value unsafe.Pointer) bool)

// FinalRows yields the rows of a table in batches, given the end of a run. Final is *sim.Final, and
// Observation is sim.Observation. A batch is valid until the next.
type FinalRows[Final, Observation any] func(f Final) iter.Seq[[]Observation]

// Resolution is the time, in ticks, within which the changes of a sim.SummedGauge need no order.
type Resolution int64

// Skip turns off a measurement that nothing will read. It must be called between runs.
type Skip func()

// Absence reports whether an entity is not there, given its state.
type Absence func(state unsafe.Pointer) bool

// Scenery returns what the map of a report shows besides the figures of the live view's map, and
// the layers of which it leaves out a part. Figure is sim.Figure.
type Scenery[Figure any] func() (figures []Figure, omitted []string)

// The layers of a Scenery that have a style of their own. Other layers are drawn like the reach.
const (
	StationLayer = "fixed platforms"
	TrackLayer   = "recorded tracks"
)

// Program is what a setup has declared. The lists are indexed by the numbers of the declarations.
type Program struct {
	States   []reflect.Type
	Payloads []reflect.Type
	// Publics holds the types of published attributes, by sim.Seen.PublicType - 1.
	Publics []reflect.Type
	// Entities describes the scenario's entities of each kind.
	Entities []Entities
	// Agents has an entry for each kind, which is nil unless its entities hold agents.
	Agents agents.Set
	// Cells returns an entry for each kind, which is nil unless it occupies the grid or stores a field.
	Cells func() []*agents.Cells
	// Absences has an entry for each kind, which is nil if its entities are there from the start.
	Absences []Absence
	// OffGrid has an entry for each kind, which is nil unless its entities may be off their grid.
	OffGrid []Absence
	// Initial is set for the types of event that setup has scheduled.
	Initial []bool
	Layers  []Layer
	// Tracked points into the program, and is nil without tracks.
	Tracked *Tracked
	// Timetables describes the events that setup has scheduled.
	Timetables Timetables
	// Origin points into the program. A fork sets it before the program runs.
	Origin *Origin
	Edits  Edits

	// Watching tells, by kind and event, whether a handler only watches. It is nil if none does.
	Watching [][]bool
	// WatchingIsHint is set if a breach of Watching is no fault of the model.
	WatchingIsHint bool
	// NearbySends is the distance within which sends are expected to stay, in metres, or nil.
	NearbySends *float64
	// Hub is the position whose entities are exempt from NearbySends, or nil.
	Hub    *[3]float64
	Seats  []Seats
	Blocks []Blocks
	// Surroundings returns the box from which agents are expected to use the cells of a *sim.Tile.
	Surroundings func(tile any) Box
	Expected     Expected
	// Reads is indexed by event, and ends with the last event that has any.
	Reads [][]Read
	// AddSums adds one patch of a total to another, given their words. It is nil without totals.
	AddSums func(into, from []uint64)
	// OnOverdraft makes a bound *sim.Context pass to warn each overdraft that is its first so far.
	OnOverdraft func(context any, warn func(Overdraft))
	// AppendState appends the encoding of a state.
	AppendState func(dst []byte, kind uint16, state unsafe.Pointer) []byte
	// StartHandover empties all stores of a kind into a Handover. With moves, the states get new
	// addresses, and each page is freed once it is empty.
	StartHandover func(stores []any, moves bool) Handover
	// KeepMembers points into the program, and is nil without groups. If it is set, a member that
	// leaves does not change the lists that handlers already hold.
	KeepMembers *bool

	Stretch stretch.Declared
	// Paging is the file of the states without pointers, or nil if the run does not page.
	Paging *paging.File

	// Project holds the function of sim.Project for each kind, or nil.
	Project []func(state unsafe.Pointer) unsafe.Pointer
	// Sent returns a *sim.KindInfo for the final states of a kind as members send them. Its new
	// stores are on the heap.
	Sent func(kind uint16) any
	// Notes holds the lines of sim.Builder.Note.
	Notes []string

	Sides []Side
	// Margins is the function that sim.Builder.Margins was given, which may be nil.
	Margins any
}

// Side lists the sides that a side regards as friendly and as hostile at the start.
type Side struct {
	Name              string
	Friendly, Hostile []string
}

// Expected describes what handlers will create.
type Expected struct {
	// Agents and Bytes are those of the handlers of OnStart.
	Agents, Bytes float64
	// Division is set if entities will spawn others to share their work.
	Division bool
}

// Read is an element of a table that the handlers of an event are expected to read.
type Read struct {
	Table unsafe.Pointer
	// Size is that of an element, in bytes.
	Size uintptr
	// Offset is where the payload holds the element's index, as an int32.
	Offset uintptr
}

// Seats gives positions to a range of the scenario's entities, by which many nodes divide them.
type Seats struct {
	First, Count uint64
	At           func(index int) [3]float64
}

// Blocks describes the blocks of a swarm, whose agents use the cells of fields. Those of the scenario
// have Seats. The others are parts, which a block has spawned.
type Blocks struct {
	// Kind is a sim.KindSet with the kind of the blocks.
	Kind uint64
	// SeatOfPart returns the seat of a part, given its position.
	SeatOfPart func(position [3]float64) [3]float64
	// SeatsOver returns boxes that hold the seats of all blocks whose agents can be in an area, or in
	// sight of it.
	SeatsOver func(area Box) []Box
}

// Box is a sim.Box.
type Box struct{ Low, High [3]float64 }

// IsStored reports whether a field belongs to the encoding of its struct.
func IsStored(f reflect.StructField) bool { return f.Name != "_" }

// Entities describes the entities of one kind that setup has added.
type Entities struct {
	Count uint64 `json:"count"`
	// First is the lowest ID.
	First uint64 `json:"first"`
	// IDs is a hash of all IDs.
	IDs uint64 `json:"ids"`
}

// Layer is a grid, a field, a total, or all groups. Its tiles follow those of the previous layer.
type Layer struct {
	// Name includes the sort of layer, as in "field grass".
	Name string
	// Shape describes what gives the stored cells their meaning.
	Shape string
	Tiles int
	// Value is the type that entities show on a grid. It is nil for other layers.
	Value reflect.Type
	// Sets holds the occupants of a grid, or the members of each group.
	Sets []Set
}

// Set says which entities a grid or a group holds from the start.
type Set struct {
	// Name includes the sort of set, as in "group staff".
	Name string `json:"name"`
	// Kinds is the sim.KindSet whose entities all belong to the set.
	Kinds uint64 `json:"kinds"`
	// Added counts the other entities that setup has added.
	Added int `json:"added,omitempty"`
}

// RenumberedShift is the position of 16 bits in Body.D of the answer to a claim. They hold the bits
// by which the number of the event has changed since the claim was made. The claim's ticket is a
// hash of the original number, and cannot be converted.
const RenumberedShift = 48

// Drift says how an attribute changes between the events of its entity. ID is sim.EntityID, and
// Time is sim.Time. The fields are those of sim.Computed.
type Drift[ID, Time any] struct {
	Drifts   bool
	Crossing func(id ID, state unsafe.Pointer, now Time, level float64) (at Time, reaches bool)
}
