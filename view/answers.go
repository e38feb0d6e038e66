package view

import (
	"github.com/simnode/simnode/sim"
)

// The calls of a Viewer, and their JSON. Ids are strings, because they need 61 bits. A list is never null.

// Moment is a simulated time. The state at a moment is that before its events.
type Moment struct {
	// Text is exact, such as "14h2m0.5s", and is accepted wherever a time is.
	Text    string  `json:"text"`
	Seconds float64 `json:"s"`
}

func moment(t sim.Time) Moment { return Moment{t.String(), t.Seconds()} }

// About answers "about" with all that does not change during a run.
type About struct {
	Title string `json:"title"`
	Model string `json:"model"`
	Seed  uint64 `json:"seed,string"`
	End   Moment `json:"end"`
	// Lookahead is a duration.
	Lookahead Moment `json:"lookahead"`
	// Range is how far entities can see, in metres.
	Range  float64      `json:"range_m"`
	Space  Space        `json:"space"`
	Kinds  []Kind       `json:"kinds"`
	Events []string     `json:"events"`
	Series []SeriesInfo `json:"series"`
	Plots  []sim.Plot   `json:"plots"`
	// Pictures says that the model draws some.
	Pictures bool `json:"pictures"`
}

// Space is where entities are.
type Space struct {
	// Kind is "plane" or "torus" (metres), "earth" (degrees of longitude and latitude) or "none". Entities without a space
	// are laid out by id.
	Kind     string  `json:"kind"`
	Bounds   Box     `json:"bounds"`
	Periodic [2]bool `json:"periodic"`
}

// Box is least x, least y, most x and most y. On the earth, a least x above the most crosses the antimeridian.
type Box [4]float64

// Kind is a kind of entities with its sim.Style.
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
	// Running goes on until the end, a pause or a breakpoint.
	Running Phase = "running"
	// Moving is on the way to pausing, at State.Target if there is one.
	Moving Phase = "moving"
	Paused Phase = "paused"
	// Ended is paused at the end of the run.
	Ended Phase = "ended"
)

// State answers "state" and "control". It is the same for all who watch a run.
type State struct {
	Phase Phase `json:"phase"`
	// Now is the time shown. Done counts the events of that very time which have run, after a step or a breakpoint.
	Now  Moment `json:"now"`
	Done uint64 `json:"done"`
	// Target is where a step or goto leads.
	Target *Moment `json:"target,omitempty"`
	// Reached is how far the run itself has come.
	Reached Moment `json:"reached"`
	// Replay says that a replay is shown, and Live that the run itself is still under way.
	Replay bool `json:"replay"`
	Live   bool `json:"live"`
	// Pace is the limit in simulated seconds a second, or 0. Behind is how many seconds the run has lost against it
	// since it was set, or since the view was first asked.
	Pace   float64 `json:"pace"`
	Behind float64 `json:"behind_s"`
	// Last is the event after which a step or a breakpoint has paused, and Hit the id of that breakpoint.
	Last        *Event       `json:"last,omitempty"`
	Hit         int          `json:"hit,omitempty"`
	Breakpoints []Breakpoint `json:"breakpoints"`
	// Problem says why the last command has failed, and Failure why the run has.
	Problem string `json:"problem,omitempty"`
	Failure string `json:"failure,omitempty"`
}

// Command is the body of "control". It returns at once; the command is done when the phase is no longer Moving.
type Command struct {
	// Action is one of
	//
	//	pause
	//	continue
	//	step     By is "event" (the default), "lookahead" or a duration; Count times, backwards if it is negative
	//	goto     To is a time
	//	pace     Pace is in simulated seconds a second, 0 for no limit
	//	break    adds Breakpoint
	//	unbreak  removes the breakpoint with ID, or all with 0
	Action     string      `json:"action"`
	By         string      `json:"by,omitempty"`
	Count      int         `json:"count,omitempty"`
	To         string      `json:"to,omitempty"`
	Pace       float64     `json:"pace,omitempty"`
	Breakpoint *Breakpoint `json:"breakpoint,omitempty"`
	ID         int         `json:"id,omitempty"`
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
	// When is a condition such as "airborne > 500" on a series or an attribute. It matches when it becomes true.
	When string `json:"when,omitempty"`
}

// Event is one that was handled or is pending.
type Event struct {
	Time    Moment       `json:"time"`
	Event   string       `json:"event"`
	Entity  sim.EntityID `json:"entity,string"`
	Kind    string       `json:"kind"`
	Source  sim.EntityID `json:"source,string"`
	Payload []sim.Field  `json:"payload"`
}

// Point is x, y and z in the space's units.
type Point [3]float64

// Brief tells an entity from others.
type Brief struct {
	ID    sim.EntityID `json:"id,string"`
	Kind  string       `json:"kind"`
	Label string       `json:"label,omitempty"`
	// Position is where the map draws it.
	Position Point `json:"position"`
}

// Entity answers "entity?id=ID".
type Entity struct {
	Brief
	Time Moment `json:"time"`
	// Region and Node own it in the run itself. They are absent if only the replay has it.
	Region *int   `json:"region,omitempty"`
	Node   string `json:"node,omitempty"`
	// State is by field. Motion and Public are what it published last, and are empty if others cannot see it.
	State  []sim.Field `json:"state"`
	Motion []sim.Field `json:"motion"`
	Public []sim.Field `json:"public"`
	// Pending are its next events, of PendingCount.
	Pending      []Event `json:"pending"`
	PendingCount int     `json:"pending_count"`
	// Sees are the nearest of the SeesCount entities that it can see within the model's range.
	Sees      []Neighbour `json:"sees"`
	SeesCount int         `json:"sees_count"`
}

// Neighbour is an entity as another one sees it.
type Neighbour struct {
	Brief
	Distance float64 `json:"distance_m"`
}

// Trace answers "trace?id=ID&limit=N&from=TIME" with the last N events that an entity has handled since From. Without
// from, it looks back over two checkpoints, or to the start if there are none.
type Trace struct {
	Entity sim.EntityID `json:"entity,string"`
	From   Moment       `json:"from"`
	To     Moment       `json:"to"`
	// Count is how many there were in that time.
	Count  int      `json:"count"`
	Events []Traced `json:"events"`
}

// Traced is a handled event with all that it did.
type Traced struct {
	Event
	Effects []string    `json:"effects"`
	Log     []string    `json:"log"`
	State   []sim.Field `json:"state"`
	// Failure is set if the handler has ended the run with it. State is empty then.
	Failure string `json:"failure,omitempty"`
}

// Found answers "search?text=TEXT" with entities whose id is the text, or whose kind or label contains it.
type Found struct {
	Entities []Brief `json:"entities"`
	Count    int     `json:"count"`
}

// Closest answers "closest?kind=KIND&limit=N&in=space" with the closest pairs at the time shown. Without a kind, it takes all
// entities that others can see. They are ordered by Distance or, with in=space, by InSpace.
type Closest struct {
	Time  Moment `json:"time"`
	Pairs []Pair `json:"pairs"`
}

// Pair is two entities and their distance as the space measures it.
type Pair struct {
	A        Brief   `json:"a"`
	B        Brief   `json:"b"`
	Distance float64 `json:"distance_m"`
	// Vertical is their difference in z. On the earth, Distance is over the ground, and InSpace includes Vertical.
	Vertical float64 `json:"vertical_m"`
	InSpace  float64 `json:"in_space_m"`
}

// Series answers "series" with all series in equal intervals of the run, as far as they are known.
type Series struct {
	// Times are the starts of the intervals in seconds.
	Times []float64 `json:"times_s"`
	// Values by name: what a counter or table has added in each interval, a gauge's average and a sample's mean.
	Values map[string][]*float64 `json:"values"`
}

// Marks answers "marks?from=TIME&to=TIME" with what a timeline shows.
type Marks struct {
	Checkpoints []CheckpointMark `json:"checkpoints"`
	Tables      []TableMarks     `json:"tables"`
}

// CheckpointMark is a stored checkpoint.
type CheckpointMark struct {
	Number uint64 `json:"number"`
	Time   Moment `json:"time"`
}

// TableMarks are rows that the model wrote: an even choice of 200 at most among the Count that are kept for that time.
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

// Load answers "load" with the regions of the run itself; there are none if it is not under way. Counts only grow, except at
// a recovery, so two answers give rates.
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
	// Lead is how far its next event is ahead of that of the slowest region, which the others wait for. It is in simulated
	// seconds, and absent without a next event.
	Lead *float64 `json:"lead_s,omitempty"`
}

// Pictures answers "pictures" with those of the model, drawn as if the run ended at the time shown.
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

// FrameHeader starts the answer to "frame?kinds=A,B&colour=ATTRIBUTE&size=ATTRIBUTE&box=X,Y,X,Y&links=1&limit=N", which is
// binary and little-endian. All parameters are optional; without kinds it has all. colour and size apply to the kinds that have
// the attribute; "style" stands for what each kind's style names.
//
//	uint32            the length of this header, which is JSON padded with spaces so that the rest is aligned to 8 bytes
//	uint64[Count]     id, ascending
//	float32[Count]    each of: x, y at Time; dx, dy per simulated second; seconds until it stops moving; colour; size
//	float32[4*Links]  x, y of the sender and of the receiver of pending events
//	uint32[Width*Height] entities in each cell of Box, by rows from the least y
//	uint8[Count]      kind
//
// A colour or size that an entity lacks is NaN. If more than limit entities (default 150,000) are in the box, Count is 0
// and the density is sent instead. Entities of a kind with a Side are left out if their colour is 0.
type FrameHeader struct {
	Time  Moment `json:"time"`
	Count int    `json:"count"`
	Links int    `json:"links"`
	// Kinds counts the entities of each kind, inside the box or not.
	Kinds  []int `json:"kinds"`
	Width  int   `json:"width"`
	Height int   `json:"height"`
	Box    Box   `json:"box"`
	// Colour and Size are the least and the most of their values in this frame.
	Colour [2]float64 `json:"colour"`
	Size   [2]float64 `json:"size"`
}
