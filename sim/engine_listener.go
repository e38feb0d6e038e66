package sim

import (
	"fmt"
	"math"
	"unsafe"
)

// Listener tells what single handlers do, in a program that runs in one region. Unlike an audit, it
// encodes no state and makes no observation, and can be switched between events. It is for engines.
type Listener struct {
	// On makes the listener hear the handlers that are called from now on.
	On      bool
	auditor auditor
}

// Listen attaches a listener. Call it before the program runs.
func (p *Program) Listen() *Listener {
	l := &Listener{auditor: auditor{prog: p, listens: true}}
	if p.audit == nil {
		p.audit = func(*Program) {} // answers to claims are logged only if it is set
	}
	p.wrapHandlers(func(h Handler, kind uint16) Handler {
		return func(c *Context, state unsafe.Pointer, m *Message) {
			if l.On {
				l.auditor.handle(h, kind, c, state, m)
			} else {
				h(c, state, m)
			}
		}
	})
	return l
}

// Log returns the lines that the last handler heard has logged.
func (l *Listener) Log() (lines []string) {
	eachEntry(l.auditor.account, func(tag byte, _ uint16, data []byte) {
		if tag == entryLog {
			lines = append(lines, clipped(string(data)))
		}
	})
	return lines
}

// Account returns the account of the last handler heard, which the next one overwrites.
func (l *Listener) Account() []byte { return l.auditor.account }

// Effect is something that a handler did, with its values as fields.
type Effect struct {
	Text   string  `json:"text"`
	Fields []Field `json:"fields,omitempty"`
	// To is the receiver of an event that was sent.
	To EntityID `json:"to,omitempty,string"`
}

// Effects reads the first effects of an account, and counts those that it leaves out.
func (p *Program) Effects(account []byte, most int) (list []Effect, omitted int) {
	eachEntry(account, func(tag byte, which uint16, data []byte) {
		switch {
		case tag == entryStream, tag == entryPayload, tag == entryLog, tag == entryState && word(data) == 0:
		case len(list) == most:
			omitted++
		default:
			list = append(list, p.effect(tag, which, data))
		}
	})
	return list, omitted
}

func (p *Program) effect(tag byte, which uint16, data []byte) Effect {
	at := func(i int) uint64 { return word(data[8*i:]) }
	event := func(verb string, to EntityID, rest []byte) Effect {
		e := Effect{Text: fmt.Sprintf("%s %s after %v", verb, p.EventName(which), Duration(word(rest))), To: to}
		if len(rest) > 8 {
			e.Fields = p.decodedFields(p.Layout.values.payloads[which], p.Events[which].codec, rest[8:])
		}
		return e
	}
	observed := func(name string, op Op, v float64) Effect {
		e := Effect{Text: "records", Fields: []Field{NumberField(name, v, p.Series[which].Unit)}}
		if op == OpAdd {
			e.Text = "adds to"
		}
		return e
	}
	switch tag {
	case entrySchedule:
		return event("schedules", 0, data)
	case entrySend:
		return event("sends", EntityID(at(0)), data[8:])
	case entryObserve:
		return observed(p.Series[which].Name, Op(at(0)), math.Float64frombits(at(1)))
	case entryRow:
		s := p.Series[which]
		if s.Kind == TableSeries {
			return Effect{Text: "writes to " + s.Name, Fields: s.RowFields(data)}
		}
		label, op, v := s.labelOf(data)
		return observed(clipped(s.Name+" for "+label), op, v)
	case entryState:
		return Effect{Text: "gives a child the state", Fields: p.decodedFields(p.Layout.values.children[which], p.Kinds[which].codec, data[8:])}
	case entrySpawn:
		return Effect{Text: "spawns a " + p.Kinds[which].Name, Fields: p.vectorFields(data, false)}
	case entryPublish:
		fields := p.vectorFields(data[16:], false)
		if at(5)|at(6)|at(7) != 0 {
			fields = append(append(fields, p.vectorFields(data[40:], true)...), Field{Name: "until", Value: Time(at(1)).String()})
		}
		if which != 0 {
			fields = append(fields, p.PublicFieldsOf(which, &Body{at(8), at(9), at(10), at(11)})...)
		}
		return Effect{Text: "publishes", Fields: fields}
	}
	return Effect{Text: clipped(p.entryText(tag, which, data))}
}

// vectorFields shows an encoded position or velocity in the terms of the program's space.
func (p *Program) vectorFields(data []byte, velocity bool) (list []Field) {
	names, units := []string{"x", "y", "z"}[:p.Space.Dims], []string{"m", "m", "m"}
	switch earth := p.Space.Kind == Earth; {
	case earth && velocity:
		names, units = []string{"course", "speed", "climb"}, []string{"deg", "m/s", "m/s"}
	case earth:
		names, units = []string{"longitude", "latitude", "altitude"}, []string{"deg", "deg", "m"}
	case velocity:
		names, units = []string{"vx", "vy", "vz"}[:p.Space.Dims], []string{"m/s", "m/s", "m/s"}
	}
	for i, name := range names {
		list = append(list, NumberField(name, math.Float64frombits(word(data[8*i:])), units[i]))
	}
	return list
}

// Sender is Source, but also knows who has made a claim.
func (m *Message) Sender() EntityID {
	if m.Priority() == claimClass {
		return EntityID(m.Body.A)
	}
	return m.Source()
}
