package declared

import (
	"encoding/binary"
	"slices"
)

// Planned is an event in a Timetable: its receiver, its time, and the words of its payload.
type Planned [6]uint64

// Outline stands for any number of events, in any order. It is stored, so its hashes must never
// change.
type Outline struct {
	Count uint64 `json:"count"`
	// First and Last are the earliest and the latest time.
	First int64 `json:"first"`
	Last  int64 `json:"last"`
	// Receivers is a hash of the receivers. Times also covers the times, and Payloads everything.
	Receivers uint64 `json:"receivers,string"`
	Times     uint64 `json:"times,string"`
	Payloads  uint64 `json:"payloads,string"`
}

// Add counts an event in.
func (o *Outline) Add(e *Planned) {
	at := int64(e[1])
	if o.Count == 0 {
		o.First = at
	}
	o.Count++
	o.First = min(o.First, at)
	o.Last = max(o.Last, at)
	hash := mix(e[0])
	o.Receivers += hash
	hash = mix(hash + e[1])
	o.Times += hash
	for _, word := range e[2:] {
		hash = mix(hash + word)
	}
	o.Payloads += hash
}

func mix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// Timetable holds the events of one type that setup has scheduled for the entities of one kind.
// Its memory is bounded: it lists the events only if they are few or regular.
type Timetable struct {
	Outline
	// list holds runs of events that each differ from the one before by the same step. A run is a
	// byte of flags, its length if that exceeds 1, and those words of the step that are not 0.
	list []byte
	// last is the latest event, and step and length describe its run, which list lacks.
	last, step Planned
	length     uint64
}

const (
	// MaxList is the size in bytes from which a Timetable gives up its list.
	MaxList = 256 << 10
	// longRun is the flag of a run that has a length. The lower flags mark the words of its step.
	longRun = 1 << len(Planned{})
)

// Add appends an event.
func (t *Timetable) Add(e *Planned) {
	t.Outline.Add(e)
	if len(t.list) >= MaxList {
		return
	}
	var step Planned
	for i := range step {
		step[i] = e[i] - t.last[i]
	}
	if step != t.step {
		t.list = t.appendRun(t.list)
		t.step, t.length = step, 0
	}
	t.last = *e
	t.length++
}

func (t *Timetable) appendRun(list []byte) []byte {
	if t.length == 0 {
		return list
	}
	flags := len(list)
	list = append(list, 0)
	if t.length > 1 {
		list[flags] = longRun
		list = binary.AppendUvarint(list, t.length)
	}
	for i, word := range t.step {
		if word != 0 {
			list[flags] |= 1 << i
			list = binary.AppendVarint(list, int64(word))
		}
	}
	return list
}

// List returns the events in the form that ReadList takes, or nil if they are too many.
func (t *Timetable) List() []byte {
	if len(t.list) >= MaxList {
		return nil
	}
	return t.appendRun(slices.Clone(t.list))
}

// ReadList returns the events of a list, or nil unless they are exactly those of the outline.
func (o Outline) ReadList(list []byte) (events []Planned) {
	var e Planned
	var read Outline
	for len(list) > 0 {
		flags, length := list[0], uint64(1)
		list = list[1:]
		if flags&longRun != 0 {
			var size int
			if length, size = binary.Uvarint(list); size <= 0 || length > o.Count-read.Count {
				return nil
			}
			list = list[size:]
		}
		var step Planned
		for i := range step {
			if flags>>i&1 == 0 {
				continue
			}
			word, size := binary.Varint(list)
			if size <= 0 {
				return nil
			}
			step[i], list = uint64(word), list[size:]
		}
		for range length {
			for i := range e {
				e[i] += step[i]
			}
			read.Add(&e)
			events = append(events, e)
		}
	}
	if read != o {
		return nil
	}
	return events
}

// Timetables holds all events of a setup, by type of event and then by kind. Entries may be nil.
type Timetables [][]*Timetable

// Of returns the timetable of a type of event and a kind, which it makes if necessary.
func (all *Timetables) Of(event, kind uint16) *Timetable {
	for len(*all) <= int(event) {
		*all = append(*all, nil)
	}
	byKind := &(*all)[event]
	for len(*byKind) <= int(kind) {
		*byKind = append(*byKind, nil)
	}
	if (*byKind)[kind] == nil {
		(*byKind)[kind] = new(Timetable)
	}
	return (*byKind)[kind]
}

// Origin is the program of the run from which a fork branches off. Its setup has the model of the
// fork, but the parameters and the end of that run. SetUp is nil outside a fork.
type Origin struct {
	// At is the sim.Time of the checkpoint.
	At         int64
	Timetables Timetables
	// SetUp returns a new *sim.Program.
	SetUp func() (any, error)
}
