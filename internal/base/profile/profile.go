// Package profile measures the wall time of handlers, and of the parts and rules that run in them.
// No result depends on it.
package profile

import "time"

// Label names the code that a time belongs to.
type Label struct {
	// Kind is a kind of entities. For platforms it is the template.
	Kind string
	// Name is that of an event, a part or a rule.
	Name string
	// Place is the file and line of a part or a rule.
	Place string
	Class Class
}

// Class says what a Label names.
type Class uint8

// The time of an Event is that of its whole handler. The time of a Part or a Rule is within that of
// some events, and excludes the other parts and rules that it calls.
const (
	Event Class = iota
	Part
	Rule
)

// Entry holds the calls of one piece of code and their total time.
type Entry struct {
	Label
	Calls uint64
	Time  time.Duration
	// The entries of two regions must not share a cache line.
	_ [64]byte
}

// Timer measures the code of one region. Only the worker that runs the region may use it.
type Timer struct {
	_       [128]byte
	origin  time.Time
	entries []*Entry
	byLabel map[*Label]*Entry
	// running is the part or rule that has run from the time since, or nil.
	running *Entry
	since   time.Duration
	_       [128]byte
}

// NewTimer returns a Timer without entries.
func NewTimer() *Timer { return &Timer{origin: time.Now(), byLabel: map[*Label]*Entry{}} }

// NewEntry adds an entry for the handler of an event.
func (t *Timer) NewEntry(l Label) *Entry {
	e := &Entry{Label: l}
	t.entries = append(t.entries, e)
	return e
}

// Begin starts to time a handler, and returns the argument for End.
func (t *Timer) Begin() (began time.Duration) {
	t.running = nil // a speculative event may have panicked within a part
	return time.Since(t.origin)
}

// End adds a call of a handler to its entry, and returns the time that the call took.
func (t *Timer) End(e *Entry, began time.Duration) time.Duration {
	took := time.Since(t.origin) - began
	e.Calls++
	e.Time += took
	return took
}

// Enter starts to time a part or rule, and returns the argument for Leave. A nil Timer does nothing.
func (t *Timer) Enter(l *Label) (outer *Entry) {
	if t == nil {
		return nil
	}
	e := t.byLabel[l]
	if e == nil {
		e = t.NewEntry(*l)
		t.byLabel[l] = e
	}
	outer = t.running
	if e != outer {
		e.Calls++
	}
	t.switchTo(e)
	return outer
}

// Leave ends what Enter has started.
func (t *Timer) Leave(outer *Entry) {
	if t != nil {
		t.switchTo(outer)
	}
}

func (t *Timer) switchTo(e *Entry) {
	if e == t.running {
		return
	}
	now := time.Since(t.origin)
	if t.running != nil {
		t.running.Time += now - t.since
	}
	t.running, t.since = e, now
}

// Entries returns the entries that have been called.
func (t *Timer) Entries() (list []Entry) {
	for _, e := range t.entries {
		if e.Calls > 0 {
			list = append(list, *e)
		}
	}
	return list
}

// Merge adds up the entries that have the same label, and keeps their order.
func Merge(entries []Entry) (merged []Entry) {
	index := map[Label]int{}
	for _, e := range entries {
		i, ok := index[e.Label]
		if !ok {
			i = len(merged)
			index[e.Label] = i
			merged = append(merged, Entry{Label: e.Label})
		}
		merged[i].Calls += e.Calls
		merged[i].Time += e.Time
	}
	return merged
}
