package sim

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"sync"
	"unsafe"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/stretch"
	"github.com/simnode/simnode/sim/internal/codec"
)

// Handler handles one event; state points to the entity's state.
type Handler func(c *Context, state unsafe.Pointer, m *Message)

// KindInfo is a declared kind.
type KindInfo struct {
	Name, Doc string
	// Handlers is indexed by event type. An entry is nil or missing if the kind does not handle the
	// event.
	Handlers []Handler
	// Start is the OnStart handler, or nil.
	Start Handler
	Style KindStyle
	// Tiles is set if the kind's entities are the tiles of a grid, a field or totals.
	Tiles bool
	// Leave is set if the kind occupies a grid. The engine calls it before it removes an entity.
	Leave func(c *Context)

	size     uintptr
	codec    *codec.Codec
	newPages func(n int) unsafe.Pointer
	initial  *Store
	// isPageable is set if the states have no pointers.
	isPageable bool
	// paging is nil unless the run pages, and the states have no pointers.
	paging *paging.File
	// needsAdd is set if states can share slices, and the kind is not from DefineKindOf.
	needsAdd bool
	// added counts the entities of a setup that may leave out states.
	added uint32
	// grid is the grid that the kind occupies, or nil.
	grid occupancy
	// ownRange is what Kind.SetRange has set, or nil.
	ownRange *float64
	// seenWithin is what Kind.ExpectSeenWithin has set, or nil.
	seenWithin *float64
	// parents is what Kind.SetParents has set, or nil.
	parents *[2]KindSet
	// watching lists the events of Kind.SetWatching, and likelyWatches is set by Kind.ExpectWatching.
	watching      []uint16
	likelyWatches bool
	// condense is nil unless Condense was called.
	condense func(state unsafe.Pointer) unsafe.Pointer
	// project is nil unless Project was called. projected then describes its values.
	project   func(state unsafe.Pointer) unsafe.Pointer
	projected *KindInfo
	// absence is nil unless DeclareAbsence was called.
	absence declared.Absence
	// offGrid is nil unless Grid.SetAbsent applies to the kind.
	offGrid declared.Absence
	// agents is nil unless HoldAgents was called.
	agents *agents.Table
	// dots is nil unless DrawDots was called.
	dots func(state unsafe.Pointer, colour, size string, draw func(Dot))
}

// EventInfo is a declared type of event.
type EventInfo struct {
	Name     string
	Priority Priority
	// Size is the size of the payload in bytes, without the contents of its strings and slices.
	Size int
	// Variable is set if the payload has strings or slices.
	Variable bool

	codec *codec.Codec
	// initial is set if setup has scheduled an event of this type.
	initial bool
}

// InitialEvent is an event of the scenario.
type InitialEvent struct {
	At     Time
	Entity EntityID
	Event  uint16
	Body   Body
}

// Program is a model set up for one run: what an engine executes.
type Program struct {
	Model Model
	// Title is that of the scenario, for people; it may be empty.
	Title  string
	Seed   uint64
	End    Time
	Space  Space
	Limits Limits
	// WarmUp is the time from which statistics count. No handler sees it.
	WarmUp Time
	// Interval is the length of the bins of all series, or 0 for the default. It is
	// set after setup.
	Interval Duration
	// ByLabel names the series that have bins for each label.
	ByLabel []string
	// ExactSums says that the values of samples are added without rounding, and so in any order. It
	// is set unless the program continues a run of an earlier release.
	ExactSums bool
	// Start is the scenario's date at time 0 as in RFC 3339, or empty if it has none.
	Start string
	// Offsets lists the offsets from UTC of the start's time zone, if they change during the run.
	Offsets string
	// Antithetic says that every uniform u of the random streams is replaced by 1-u.
	Antithetic bool
	// TraceDetails makes a trace of events include their payloads and their handlers' log lines;
	// see Observation.Details.
	TraceDetails bool
	// Profile makes a run time its handlers. The Value of a traced event is then the wall time of its
	// handler, in nanoseconds.
	Profile bool
	// Tracks is nil unless the scenario asks for tracks.
	Tracks *Tracks
	// Apart lists the sets of entities that the scenario keeps in regions of their own.
	Apart []Apart
	// StopEvery is the interval between the times at which entities may stop the run; 0 means
	// never.
	StopEvery Duration
	Kinds     []*KindInfo
	Events    []*EventInfo
	Series    []*SeriesInfo
	Plots     []Plot
	Layout    Layout
	WallClock []WallClockEvent
	Steps     Steps
	// Tiles lists the tiles of all grids, fields and totals. Tile i is the state of entity
	// FirstTile + i.
	Tiles     []Tile
	FirstTile EntityID
	Networks  []*Network
	// Placed is the network at whose nodes entities were placed, or nil.
	Placed *Network
	// HasClaims is set if the model may use Engine.Post, which ignores Limits.LocalSends.
	HasClaims bool
	// Inputs lists the events that may come from outside, and Names the names that SetName gave.
	Inputs []*InputInfo
	Names  map[string]EntityID
	Agents []*AgentInfo
	// Journal holds the inputs of the run. It is nil if there are none.
	Journal *Journal
	// EntityName is the function that Builder.NameEntities was given, or nil.
	EntityName func(id EntityID) string
	// Fork is the part of the program that only a fork uses.
	Fork ForkHooks
	// Warnings name what setup did that is allowed but probably not meant, one line each.
	Warnings []string
	// Unaffected holds the corrections that Builder.UnaffectedBy was given.
	Unaffected []string
	// Features names, sorted, what the scenario uses; see package feature.
	Features []string
	// Rules is the rule version that the run began with.
	Rules ruleset.Version

	// EntityKind holds the kind of each entity of the scenario. Like the next three, it is indexed
	// by ID - 1.
	EntityKind []uint16
	// EntityState holds the index of each state in its kind's initial store; see HasState.
	EntityState []uint32
	// EntityPos holds the positions. It is empty without a space.
	EntityPos []Vec
	// EntityWeight holds the weights. It is empty if all are 1.
	EntityWeight []float32
	// Initial holds the initial events in the order in which they were declared. A partial
	// program lacks most of those whose entities have no state.
	Initial []InitialEvent

	taken bool
	// paging is nil unless the run pages.
	paging *paging.File
	// lacking holds the kinds of which setup has left out states.
	lacking KindSet
	// sliced holds the kinds for which Add has copied a slice, which setup can fill in afterwards.
	sliced KindSet
	// leftOutDigest and initialDigest are the parts of StatesDigest for the states that were left
	// out, and for all initial events.
	leftOutDigest, initialDigest uint64
	// again is what revisit passes to setup. It is nil once that cannot be needed.
	again *setupInput
	// reusable is set if Reseeded may copy it.
	reusable bool
	// drawn holds the streams whose draws Reseeded repeats.
	drawn []givenStream
	// setupUsesSeed is set if setup has drawn from a stream or asked for the seed.
	setupUsesSeed bool
	// draws is nil during setup.
	draws *declared.Draws
	// allowsSpeculation is set by Builder.AllowSpeculation.
	allowsSpeculation bool
	// sequential is set by Builder.SetSequential.
	sequential bool
	// nearbySends is the argument of Builder.ExpectNearbySends, or nil.
	nearbySends *float64
	// hub is the argument of Builder.ExpectHub, or nil.
	hub    *[3]float64
	seats  []declared.Seats
	blocks []declared.Blocks
	// reads holds the calls of ExpectRead, by event.
	reads [][]declared.Read
	// expected sums up the calls of Builder.ExpectAgents.
	expected declared.Expected
	// stretching lacks Falls, which would point to the original in a copy of the program.
	stretching stretch.Declared
	periodics  []*periodic

	edits  declared.Edits
	public []reflect.Type
	// census describes the entities of the scenario by kind, without the tiles.
	census []declared.Entities
	// timetables describes all initial events, also in a partial program and after Release.
	timetables declared.Timetables
	origin     declared.Origin
	// totals is the number of totals.
	totals      int
	hasStencils bool
	// orderings lends each region an *ordering for many changes. It is nil without tiles.
	orderings *sync.Pool
	// groups is nil if the model has none.
	groups *groups
	// input is what Rebuild passes to setup. It is nil unless the model has a speed or tiles.
	input *setupInput
	// audit applies this program's Audit to a rebuilt one. It is nil without an audit.
	audit    func(*Program)
	results  func(*Final) (map[string]any, error)
	pictures func(*Final) ([]Picture, error)
	// unread holds the kinds that SetFinalKinds has left out.
	unread KindSet
	// setupNotes holds the lines of Builder.Note.
	setupNotes []string
	// resultsInfo is nil unless setup has called DescribeResults.
	resultsInfo *ResultsInfo
	margins     func(*Final) map[string]Margin
	sides       []declared.Side
	outputFiles []OutputFile
	// planned is the end that SetEnd has set if the run may last longer, and otherwise 0.
	planned Time
	// dependsOnEnd is set by Builder.End.
	dependsOnEnd bool
	// notes is nil until setup has returned.
	notes *runNotes
	// reviews warn of what the end of a run shows about the model.
	reviews []func(*Final)
}

// Range returns how far the entities of a kind can look, in metres.
func (p *Program) Range(kind uint16) float64 {
	if own := p.Kinds[kind].ownRange; own != nil {
		return *own
	}
	return p.Limits.Range
}

// SeenWithin returns what Kind.ExpectSeenWithin has set, or else infinity.
func (p *Program) SeenWithin(kind uint16) float64 {
	if metres := p.Kinds[kind].seenWithin; metres != nil {
		return *metres
	}
	return math.Inf(1)
}

// Parents returns what Kind.SetParents has set, and whether it was called.
func (p *Program) Parents(kind uint16) (near, distant KindSet, known bool) {
	if sets := p.Kinds[kind].parents; sets != nil {
		return sets[0], sets[1], true
	}
	return 0, 0, false
}

// LongestRange returns the largest of Limits.Range and the ranges of the kinds.
func (p *Program) LongestRange() float64 {
	longest := p.Limits.Range
	for kind := range p.Kinds {
		longest = max(longest, p.Range(uint16(kind)))
	}
	return longest
}

// InitialStore returns the states that setup made. An engine may use the store as its own.
func (k *KindInfo) InitialStore() *Store { return k.initial }

// Take hands the entities and their states over to an engine: a program runs once, since the engine
// works on the states that setup made.
func (p *Program) Take() error {
	if p.taken {
		return errors.New("this program has already run: set the model up again for another run")
	}
	p.taken = true
	return nil
}

// Release frees the initial entities, states and events once an engine has taken them over.
func (p *Program) Release() {
	p.EntityKind = nil
	p.EntityState = nil
	p.EntityPos = nil
	p.EntityWeight = nil
	p.Initial = nil
	for _, k := range p.Kinds {
		k.initial = nil
	}
	p.Fork.Params, p.Fork.SetUp = nil, nil
	if p.Tracks == nil {
		p.again = nil
	}
}

// EventName returns the name of an event type.
func (p *Program) EventName(e uint16) string {
	switch {
	case e == StartEvent:
		return "start"
	case int(e) < len(p.Events):
		return p.Events[e].Name
	}
	return fmt.Sprintf("event-%d", e)
}

// ReadsStates reports whether the model makes results, pictures, histories of edges or files, for
// which it may look at final states.
func (p *Program) ReadsStates() bool {
	return p.results != nil || p.pictures != nil || p.HasEdgeHistories() || len(p.outputFiles) > 0
}

// HasPictures reports whether the model draws any.
func (p *Program) HasPictures() bool { return p.pictures != nil }

// Results returns the model's own results, or nil if it has none.
func (p *Program) Results(f *Final) (map[string]any, error) {
	results, err := p.reviewedResults(f)
	if err == nil {
		err = p.refusal(f)
	}
	if err != nil {
		return nil, err
	}
	return results, nil
}

func (p *Program) reviewedResults(f *Final) (map[string]any, error) {
	if f != nil {
		f.remarks = remarks{}
		for _, review := range p.reviews {
			review(f)
		}
	}
	if p.WarmUp > 0 {
		return p.resultsAfterWarmUp(f)
	}
	if p.results == nil {
		return nil, nil
	}
	return p.results(f)
}

// Pictures returns the model's own pictures, or nil if it has none.
func (p *Program) Pictures(f *Final) ([]Picture, error) {
	if p.pictures == nil {
		return nil, nil
	}
	pictures, err := p.pictures(f)
	if err != nil {
		return nil, err
	}
	return pictures, p.refusal(f)
}
