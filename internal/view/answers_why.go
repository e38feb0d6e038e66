package view

import "github.com/simnode/simnode/sim"

// This file defines the JSON of the calls about past events. Each looks back from the position
// shown or, with "time=TIME&done=N", from after the Nth event of that time.

// Occurrence is a handled event with what it did. Its lists hold at most 50 items each.
type Occurrence struct {
	Event
	// Done is its number among the events of its time, from 1.
	Done uint64 `json:"done"`
	// Label is that of its entity.
	Label string `json:"label,omitempty"`
	// Cause is the index of the event that sent or scheduled it, if that is in the same list.
	Cause   *int         `json:"cause,omitempty"`
	Log     []string     `json:"log"`
	Did     []sim.Effect `json:"did"`
	Changes []Change     `json:"changes"`
	// Omitted counts the items that its lists had no room for.
	Omitted int    `json:"omitted,omitempty"`
	Failure string `json:"failure,omitempty"`
}

// Change is a field of a state before and after an event.
type Change struct {
	Before sim.Field `json:"before"`
	After  sim.Field `json:"after"`
}

// Occurrences lists events in the order in which they ran. Beyond 4 MB, the earliest are left out.
type Occurrences struct {
	Events []Occurrence `json:"events"`
	// Linked are their senders and receivers and the entities in their fields, as far as those
	// exist at the time shown.
	Linked []Brief `json:"linked"`
}

// Causes is the answer to "causes?time=TIME&done=N&limit=N": that event, preceded by its cause, the
// cause of that, and so on. With "stamp=STAMP", the chain ends with the cause of the event with
// that stamp, which is pending at that position.
type Causes struct {
	Occurrences
	// Root says where the first event comes from: "setup" if the model scheduled it before the run,
	// "start" of an entity of the scenario, "phase" of a step, "input", "fork" if it was sent
	// before the checkpoint at which the run began, or "more" if the chain is longer.
	Root string `json:"root"`
}

// Events is the answer to
//
//	events?entity=ID,ID&sent=1&kind=A,B&event=NAME&logged=1&text=TEXT&from=TIME&limit=N
//
// It has the last N events that match all parameters. sent=1 adds the events that the entities have
// sent to others. The text is sought in the event's name, the entity's label and the log lines.
type Events struct {
	Occurrences
	From Moment `json:"from"`
	To   Moment `json:"to"`
	// Count is the number of events between From and To that match.
	Count int `json:"count"`
}

// Lanes is the answer to "lanes?entity=ID,ID&from=TIME": the fields that have changed.
type Lanes struct {
	From     Moment        `json:"from"`
	To       Moment        `json:"to"`
	Entities []EntityLanes `json:"entities"`
}

// EntityLanes holds the lanes of an entity that has had events.
type EntityLanes struct {
	ID    sim.EntityID `json:"id,string"`
	Kind  string       `json:"kind"`
	Name  string       `json:"name"`
	Label string       `json:"label,omitempty"`
	// Until is the time of its removal, or else Lanes.To.
	Until Moment `json:"until"`
	// Lanes are those of the first 24 fields to change.
	Lanes []Lane `json:"lanes"`
	// More is set if further fields have changed.
	More bool `json:"more"`
}

// Lane holds the last 200 of the Count values that a field has had.
type Lane struct {
	Name  string `json:"name"`
	Count int    `json:"count"`
	Spans []Span `json:"spans"`
}

// Span is a value, which lasts until the next.
type Span struct {
	Time Moment `json:"time"`
	// Done is that of the event that has set the value. It is 0 for the value that was there first.
	Done  uint64    `json:"done"`
	Field sim.Field `json:"field"`
}
