package view

import (
	"github.com/simnode/simnode/sim"
)

// This file defines the JSON of a Viewer's calls. Entity IDs are strings, because they need 61
// bits. A list is never null.

// Moment is a simulated time. The state at a moment is the state before the events of that time.
type Moment struct {
	// Text is exact, such as "14h2m0.5s", and is accepted wherever a time is.
	Text    string  `json:"text"`
	Seconds float64 `json:"s"`
}

func moment(t sim.Time) Moment { return Moment{t.String(), t.Seconds()} }

// About is the answer to "about". It holds everything that is constant during a run.
type About struct {
	Title string `json:"title"`
	Model string `json:"model"`
	Seed  uint64 `json:"seed,string"`
	End   Moment `json:"end"`
	// Start is the date at time 0 as in RFC 3339, with the scenario's offset from UTC, if it has one.
	Start string `json:"start,omitempty"`
	// ClockChanges lists the changes of the clocks during the run.
	ClockChanges []ClockChange `json:"clock_changes,omitempty"`
	// Iterations is the number of iterations, or 0 if the run has none. Period is the length in
	// seconds of each iteration but the last.
	Iterations int     `json:"iterations,omitempty"`
	Period     float64 `json:"period_s,omitempty"`
	// Lookahead is a duration.
	Lookahead Moment `json:"lookahead"`
	// Range is how far the kind with the longest range can see, in metres. A recording does not
	// know the ranges of kinds, and gives that of the model.
	Range  float64      `json:"range_m"`
	Space  Space        `json:"space"`
	Kinds  []Kind       `json:"kinds"`
	Events []string     `json:"events"`
	Series []SeriesInfo `json:"series"`
	Plots  []sim.Plot   `json:"plots"`
	// Pictures is set if the model draws pictures.
	Pictures bool      `json:"pictures"`
	Networks []Network `json:"networks"`
	// Figures counts those that never change, which are the answer to "figures".
	Figures int `json:"figures"`
	// Base counts the figures of the base map, which are the answer to "base".
	Base int `json:"base"`
	// Credit names the sources of the base map.
	Credit string `json:"credit"`
	// Roads is the box of the networks that show a load, if there are any.
	Roads *Box `json:"roads,omitempty"`
	// Terrain is the box of the answer to "terrain", if the scenario has heights of the ground.
	Terrain *Box `json:"terrain,omitempty"`
	// Recording is set if the run is played from its file, without its model.
	Recording bool `json:"recording,omitempty"`
	// Named are the attributes whose values are categories.
	Named []sim.NamedAttribute `json:"named"`
}

// ClockChange says that from the time At on, the clocks are ahead by Shift of what they would show
// with the offset of the start. Both are in seconds.
type ClockChange struct {
	At    float64 `json:"at_s"`
	Shift float64 `json:"shift_s"`
}

// terrain is the answer to "terrain": the altitudes of the ground in metres, at up to 512 by 512
// points that are spread evenly over Box, edges included. The ground is bilinear between them, and
// at 0 outside. A scenario without terrain has no points.
type terrain struct {
	// Box may run on beyond longitude 180.
	Box     Box `json:"box"`
	Columns int `json:"columns"`
	Rows    int `json:"rows"`
	// Heights holds the rows one after another, from the minimum y.
	Heights []float32 `json:"heights_m"`
}

// Network describes a network, with its sim.EdgeStyle.
type Network struct {
	Name  string `json:"name"`
	Nodes int    `json:"nodes"`
	Edges int    `json:"edges"`
	// Value, Unit and Doc describe the quantity that colours its edges. They are empty without one.
	Value string `json:"value"`
	Unit  string `json:"unit"`
	Doc   string `json:"doc,omitempty"`
	// Max is the top of the scale of a load, and otherwise 0.
	Max float64 `json:"max"`
	// Details is set if "road" describes its edges.
	Details bool `json:"details,omitempty"`
}

// Space describes the space in which entities are drawn.
type Space struct {
	// Kind is "plane" or "torus" (metres), "earth" (degrees of longitude and latitude) or "none".
	// Entities without a space are laid out by ID, or along their network.
	Kind     string  `json:"kind"`
	Bounds   Box     `json:"bounds"`
	Periodic [2]bool `json:"periodic"`
	// OnNetwork is set if the model has no space, and its networks decide where entities are drawn.
	OnNetwork bool `json:"on_network"`
}

// Box is minimum x, minimum y, maximum x and maximum y. On the earth, a box whose minimum x exceeds
// its maximum crosses the antimeridian.
type Box [4]float64

// Kind describes a kind of entity, with its sim.Style.
type Kind struct {
	Name string `json:"name"`
	Doc  string `json:"doc"`
	// Attributes can be shown as colour or size and, except for region, used in conditions.
	Attributes []string `json:"attributes"`
	Colour     string   `json:"colour"`
	Size       string   `json:"size"`
	Side       float64  `json:"side_m"`
	Ring       float64  `json:"ring_m"`
	Hidden     bool     `json:"hidden"`
	// Tiles is set for the kind that stores a grid, a field or the totals. Only a field is drawn.
	Tiles bool   `json:"tiles"`
	Field *Field `json:"field,omitempty"`
	// Units holds those of the Attributes that are not built in.
	Units map[string]string `json:"units"`
	// Docs says what Attributes mean, where the model has said so.
	Docs map[string]string `json:"docs,omitempty"`
	// Turns holds a full turn, in its unit, for each of the Attributes that is an angle.
	Turns map[string]float64 `json:"turns,omitempty"`
	// Internal is set if the legend leaves the kind out.
	Internal bool `json:"internal,omitempty"`
	// Texts are further attributes, for colours and conditions.
	Texts []string `json:"texts,omitempty"`
	// Figures is set if its entities can have figures.
	Figures bool `json:"figures"`
}

// Field describes a field.
type Field struct {
	Cells int `json:"cells"`
	// Side is that of a cell, in the units of the space.
	Side       float64        `json:"side"`
	Categories []sim.Category `json:"categories"`
}

// SeriesInfo is a declared series. Its Kind is "counter", "gauge", "sample" or "table".
type SeriesInfo struct {
	Name string `json:"name"`
	Kind string `json:"kind"`
	Unit string `json:"unit"`
	Doc  string `json:"doc"`
}

// Phase is what the view is doing.
type Phase string

const (
	// Running means that the view advances until the end, a pause or a breakpoint.
	Running Phase = "running"
	// Moving means that the view is about to pause, at State.Target if that is set.
	Moving Phase = "moving"
	// Paused means that the view stands at State.Now.
	Paused Phase = "paused"
	// Ended means that the view is paused at the end of the run.
	Ended Phase = "ended"
)

// State is the answer to "state" and "control". All clients of a run share it.
type State struct {
	Phase Phase `json:"phase"`
	// Now is the time shown.
	Now Moment `json:"now"`
	// Done counts the events at exactly that time that have run, after a step or a breakpoint.
	Done uint64 `json:"done"`
	// Target is the destination of a step or goto.
	Target *Moment `json:"target,omitempty"`
	// Reached is the time that the run itself has reached.
	Reached Moment `json:"reached"`
	// Replay is set if a replay is shown.
	Replay bool `json:"replay"`
	// Live is set while the run itself is still in progress.
	Live bool `json:"live"`
	// Pace is the limit in simulated seconds per wall second, or 0 for none.
	Pace float64 `json:"pace"`
	// Behind is the number of seconds that the run has fallen behind its pace since the pace was
	// set, or since the view was first queried.
	Behind float64 `json:"behind_s"`
	// Waiting names the participants that hold the run back, as a phrase.
	Waiting string `json:"waiting,omitempty"`
	// Last is the event after which a step or a breakpoint paused the view.
	Last *Event `json:"last,omitempty"`
	// Crossed is the entity whose value has met the condition of a breakpoint between events.
	Crossed *Brief `json:"crossed,omitempty"`
	// Hit is the ID of the breakpoint that paused the view.
	Hit         int          `json:"hit,omitempty"`
	Breakpoints []Breakpoint `json:"breakpoints"`
	// Problem is the error of the last command.
	Problem string `json:"problem,omitempty"`
	// Failure is the error of the run.
	Failure string `json:"failure,omitempty"`
}

// Command is the body of "control". The call returns at once; the command is complete when the
// phase is no longer Moving.
type Command struct {
	// Action is one of:
	//
	//	pause
	//	continue plays on from the time shown
	//	resume   is continue, but skips from the past to the run itself if there are no breakpoints
	//	step     takes Count steps of By: "event" (the default), "lookahead" or a duration;
	//	         a negative Count steps backwards
	//	goto     moves to the time To
	//	pace     sets Pace, in simulated seconds per wall second; 0 means no limit
	//	break    adds Breakpoint
	//	unbreak  removes the breakpoint with ID, or all breakpoints if ID is 0
	Action     string      `json:"action"`
	By         string      `json:"by,omitempty"`
	Count      int         `json:"count,omitempty"`
	To         string      `json:"to,omitempty"`
	Pace       float64     `json:"pace,omitempty"`
	Breakpoint *Breakpoint `json:"breakpoint,omitempty"`
	ID         int         `json:"id,omitempty"`
	// Entity makes a step count only the events of that entity.
	Entity sim.EntityID `json:"entity,omitempty,string"`
}

// Breakpoint pauses at Time, or else after an event that matches all its other fields.
type Breakpoint struct {
	// ID and Text are filled in by the viewer.
	ID   int    `json:"id,omitempty"`
	Text string `json:"text,omitempty"`

	Time   string       `json:"time,omitempty"`
	Entity sim.EntityID `json:"entity,omitempty,string"`
	Kind   string       `json:"kind,omitempty"`
	Event  string       `json:"event,omitempty"`
	// When is a condition such as "airborne > 500" on a series or an attribute. It matches when it
	// becomes true, which without Event and Log may be between events.
	When string `json:"when,omitempty"`
	// Log matches if the handler logs a line that contains this text, in any case.
	Log string `json:"log,omitempty"`
}

// Event is a handled or pending event.
type Event struct {
	Time    Moment       `json:"time"`
	Event   string       `json:"event"`
	Entity  sim.EntityID `json:"entity,string"`
	Kind    string       `json:"kind"`
	Source  sim.EntityID `json:"source,string"`
	Payload []sim.Field  `json:"payload"`
	// Stamp says where the event comes from, for "causes".
	Stamp string `json:"stamp"`
	// Name is that of Entity, as in Brief. The events in an Entity or a Trace have none.
	Name string `json:"name,omitempty"`
}

// Point is x, y and z in the space's units.
type Point [3]float64

// Brief identifies an entity. It is the answer to "named?name=TEXT": the one entity that has this
// name at the time shown, or else the only one that the search finds.
type Brief struct {
	ID   sim.EntityID `json:"id,string"`
	Kind string       `json:"kind"`
	// Name is what to show, and finds the entity wherever a name is accepted; see node.Name.
	Name  string `json:"name"`
	Label string `json:"label,omitempty"`
	// Position is where the map draws it.
	Position Point `json:"position"`
}

// Entity is the answer to "entity?id=ID". With agents=1, ID may also be an agent's own, as for the
// command inspect.
type Entity struct {
	Brief
	Time Moment `json:"time"`
	// Region and Node own the entity in the run itself. They are absent if only the replay has the
	// entity.
	Region *int   `json:"region,omitempty"`
	Node   string `json:"node,omitempty"`
	// State is the entity's state, field by field.
	State []sim.Field `json:"state"`
	// Details is absent unless the kind has its own. State then holds the same in one list.
	Details []sim.DetailGroup `json:"details,omitempty"`
	// Linked are the entities that its fields and events refer to, as far as they exist.
	Linked []Brief `json:"linked"`
	// Motion and Public are its last publication. They are empty if other entities cannot see it.
	// If Position is only a place on the map, Motion has just a field position, which is "none".
	Motion []sim.Field `json:"motion"`
	Public []sim.Field `json:"public"`
	// Pending holds the earliest of the entity's PendingCount pending events.
	Pending      []Event `json:"pending"`
	PendingCount int     `json:"pending_count"`
	// Sees holds the nearest of the SeesCount entities that it can see within the model's range.
	Sees      []Neighbour `json:"sees"`
	SeesCount int         `json:"sees_count"`
}

// Neighbour is an entity as another one sees it.
type Neighbour struct {
	Brief
	Distance float64 `json:"distance_m"`
}

// Trace is the answer to "trace?id=ID&limit=N&from=TIME": the last N events that an entity has
// handled since From. Without from, the trace covers the last two checkpoints, or starts at time 0
// if there are none.
type Trace struct {
	Entity sim.EntityID `json:"entity,string"`
	Name   string       `json:"name"`
	From   Moment       `json:"from"`
	To     Moment       `json:"to"`
	// Count is the number of events that the entity handled between From and To.
	Count  int      `json:"count"`
	Events []Traced `json:"events"`
	// Linked answers linked=1 with the entities that the events refer to, as far as they exist.
	Linked []Brief `json:"linked,omitempty"`
	// Earlier answers earlier=1 with the numbers in the state after the events that precede Events.
	Earlier []FieldHistory `json:"earlier,omitempty"`
	// Curves answers curves=1 with the numbers that have changed between events, up to To. Straight
	// lines join their points. They begin with Events, or with Earlier if that is asked for.
	Curves []FieldHistory `json:"curves,omitempty"`
}

// Traced is a handled event with its effects.
type Traced struct {
	Event
	Effects []string    `json:"effects"`
	Log     []string    `json:"log"`
	State   []sim.Field `json:"state"`
	// Done is its number among the events of its time, from 1.
	Done uint64 `json:"done"`
	// Did holds the first 50 effects with their values as fields.
	Did []sim.Effect `json:"did"`
	// Failure is the error with which the handler failed the run, if it did. State is then empty.
	Failure string `json:"failure,omitempty"`
}

// Found is the answer to "search?text=TEXT": the entities whose ID is the text, or whose kind or
// name contains it.
type Found struct {
	Entities []Brief `json:"entities"`
	Count    int     `json:"count"`
}

// Closest is the answer to "closest?kind=KIND&limit=N&in=space": the closest pairs at the time
// shown. Without a kind, it considers all entities that others can see. Pairs are ordered by
// Distance or, with in=space, by InSpace.
type Closest struct {
	Time  Moment `json:"time"`
	Pairs []Pair `json:"pairs"`
}

// Pair is two entities and their distance as the space measures it.
type Pair struct {
	A        Brief   `json:"a"`
	B        Brief   `json:"b"`
	Distance float64 `json:"distance_m"`
	// Vertical is their difference in z. On the earth, Distance is over the ground, and InSpace
	// includes Vertical.
	Vertical float64 `json:"vertical_m"`
	InSpace  float64 `json:"in_space_m"`
}

// Series is the answer to "series": the values so far of all series, in equal intervals of the run.
type Series struct {
	// Times are the starts of the intervals in seconds.
	Times []float64 `json:"times_s"`
	// Values holds, by series name, a value per interval: the increase of a counter or table, the
	// average of a gauge, or the mean of a sample.
	Values map[string][]*float64 `json:"values"`
	// Unfinished is set if the run may have covered only a part of the last interval.
	Unfinished bool `json:"unfinished,omitempty"`
}

// Marks is the answer to "marks?from=TIME&to=TIME": the marks to show on a timeline.
type Marks struct {
	Checkpoints []CheckpointMark `json:"checkpoints"`
	Tables      []TableMarks     `json:"tables"`
}

// CheckpointMark is a stored checkpoint.
type CheckpointMark struct {
	Number uint64 `json:"number"`
	Time   Moment `json:"time"`
}

// TableMarks holds rows that the model wrote: an even sample of at most 200 of the Count rows that
// are kept for the requested time range.
type TableMarks struct {
	Name  string `json:"name"`
	Count int    `json:"count"`
	Rows  []Row  `json:"rows"`
}

// Row is a row of a table.
type Row struct {
	Time   Moment       `json:"time"`
	Entity sim.EntityID `json:"entity,string"`
	Fields []sim.Field  `json:"fields"`
}

// Load is the answer to "load": the regions of the run itself, or none if it is not in progress.
// Counters only grow, except at a recovery, so rates can be computed from two answers.
type Load struct {
	// Wall is the viewer's clock.
	Wall    float64  `json:"wall_s"`
	Regions []Region `json:"regions"`
}

// Region is the load of one region.
type Region struct {
	Region int `json:"region"`
	// Node is empty for a run in one process.
	Node string `json:"node"`
	// Box is absent without a space.
	Box      *Box    `json:"box,omitempty"`
	Events   uint64  `json:"events"`
	Busy     float64 `json:"busy_s"`
	Entities int     `json:"entities"`
	Ghosts   int     `json:"ghosts"`
	Queued   int     `json:"queued"`
	// Lead is how far the region's next event is ahead of that of the slowest region, which the
	// others wait for. It is in simulated seconds, and absent if the region has no next event.
	Lead *float64 `json:"lead_s,omitempty"`
}

// Pictures is the answer to "pictures": the model's pictures, drawn as if the run ended at the time
// shown.
type Pictures struct {
	Time     Moment    `json:"time"`
	Pictures []Picture `json:"pictures"`
}

// Picture is a sim.Picture.
type Picture struct {
	Title   string `json:"title"`
	Caption string `json:"caption"`
	SVG     string `json:"svg"`
}

// FrameHeader starts the answer to
//
//	frame?kinds=A,B&colour=ATTRIBUTE&size=ATTRIBUTE&box=X,Y,X,Y&links=1&edges=1&limit=N
//	     &figures=1&select=ID,ID&where=CONDITION&where=CONDITION&heights=1
//
// All parameters are optional; without kinds, the frame has all kinds. colour and size apply to the
// kinds that have the attribute; "style" selects the attribute that each kind's style names. The
// answer is binary and little-endian:
//
//	uint32               length of this header
//	JSON                 this header, padded with spaces to align the rest to 8 bytes
//	uint64[Count]        ID, ascending
//	float32[Count]       one array for each of: x, y at Time; dx, dy per simulated second;
//	                     seconds until the entity stops moving; colour; size
//	float32[4*Links]     x, y of the sender and of the receiver of pending events
//	float32[Count]       only with heights=1, one array for each of: z in metres; dz per second
//	float32[2*Links]     only with heights=1: z of the sender and of the receiver
//	uint32[Width*Height] entities in each cell of Box, by rows from the minimum y
//	uint8[Count]         kind
//
// A colour or size that an entity lacks is NaN. If more than limit entities (default 150,000) are
// in the box, Count is 0 and the density is sent instead. Entities of a kind with a Side are
// omitted if their colour is 0. So are the cells of a field, whose colour is their value and whose
// ID is that of their tile. Above 100,000 cells in the box, a block of them is sent as one.
//
// With edges=1, zeros follow up to a multiple of 4 bytes, and then the E edges that Edges counts,
// network by network:
//
//	float32[E]  one array for each of: x, y of the first node; x, y of the second; bend; value
//	            from the first node to the second, or NaN; value in the other direction
//	uint8[E]    the sum of 1 if it is one-way, 2 if it is broken from the first node to the
//	            second, and 4 if it is broken in the other direction
//
// The bend is how far the middle of the edge lies to the left, as a share of its length. For an
// edge that returns to its node, it counts the earlier ones.
type FrameHeader struct {
	Time  Moment `json:"time"`
	Count int    `json:"count"`
	Links int    `json:"links"`
	// Kinds counts the entities of each kind, inside the box or not.
	Kinds  []int `json:"kinds"`
	Width  int   `json:"width"`
	Height int   `json:"height"`
	Box    Box   `json:"box"`
	// Colour and Size are the minimum and maximum of those values in this frame.
	Colour [2]float64 `json:"colour"`
	Size   [2]float64 `json:"size"`
	// Texts names the first 100 colours that stand for texts.
	Texts map[int]string `json:"texts,omitempty"`
	// Strides holds, for the kind of each field, the side in cells of the block that one of its
	// dots stands for. It is 0 for other kinds.
	Strides []int `json:"strides"`
	// Edges has an entry for each network if edges were asked for.
	Edges []EdgeCount `json:"edges,omitempty"`
	// Figures answers figures=1. It has those of the selected entities, up to 20, wherever they
	// are.
	Figures *FrameFigures `json:"figures,omitempty"`
	// Filtered answers where, such as "speed > 5" or "side = blue": the dots and the density have
	// only the entities that meet all of up to 8 conditions. It is absent if none was tested.
	Filtered *Filtered `json:"filtered,omitempty"`
	// Heights answers heights=1.
	Heights bool `json:"heights,omitempty"`
}

// EdgeCount is the number of a network's edges in a frame.
type EdgeCount struct {
	Count int `json:"count"`
	// TooMany is set if the frame has none, because they would bring it above 50,000, or
	// 150,000 for a network that shows a load.
	TooMany bool `json:"too_many"`
}
