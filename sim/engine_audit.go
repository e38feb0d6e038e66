package sim

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"math/bits"
	"reflect"
	"strings"
	"sync"
	"unsafe"

	"github.com/simnode/simnode/sim/internal/codec"
)

// An account records the inputs and actions of one handler call, as bytes that are equal if and
// only if the handler behaved the same. It is a list of entries: a tag, the number of an event,
// kind or series, a length and the data.

// entryHeaderSize is the size of an entry without its data.
const entryHeaderSize = 7

const (
	entryPayload byte = iota
	entrySchedule
	entryAgain
	entrySend
	entryCancel
	entryPublish
	entrySpawn
	entryObserve
	entryRow
	entryHide
	entryRemove
	entryStop
	entryState
	entryStream
	entryLog
	// entryShared is a write to a grid, a field or a total, as text.
	entryShared
)

// Audit makes the handlers of one entity, or of all if entity is 0, record their accounts, each as
// the Row of an Observation of TraceSeries. Call it before the program runs. Handlers hold lock, so
// that a model that shares data among them produces different accounts instead of crashing.
func (p *Program) Audit(entity EntityID, lock sync.Locker) { p.auditWith(entity, lock, nil) }

// AuditSparingly is Audit of all entities at a bounded cost per event. An account holds the state
// only if that takes no more than about budget(entity, time) bytes; a state n times as large is in
// one account in n, chosen by the event alone. Compare such accounts with SameAccounts.
func (p *Program) AuditSparingly(lock sync.Locker, budget func(EntityID, Time) int) {
	p.auditWith(0, lock, budget)
}

func (p *Program) auditWith(entity EntityID, lock sync.Locker, budget func(EntityID, Time) int) {
	p.audit = func(q *Program) { q.auditWith(entity, lock, budget) }
	a := &auditor{prog: p, keepFailed: entity != 0, budget: budget, sizes: map[EntityID]int{}}
	p.wrapHandlers(func(h Handler, kind uint16) Handler {
		return func(c *Context, state unsafe.Pointer, m *Message) {
			if entity != 0 && c.self != entity {
				h(c, state, m)
				return
			}
			lock.Lock()
			defer lock.Unlock()
			a.handle(h, kind, c, state, m)
		}
	})
}

func (p *Program) wrapHandlers(wrap func(h Handler, kind uint16) Handler) {
	for kind, k := range p.Kinds {
		for i, h := range k.Handlers {
			if h != nil {
				k.Handlers[i] = wrap(h, uint16(kind))
			}
		}
		if k.Start != nil {
			k.Start = wrap(k.Start, uint16(kind))
		}
	}
}

// auditor is an Engine that records a handler's calls and forwards them.
type auditor struct {
	Engine
	prog    *Program
	context *Context
	// keepFailed makes a handler that does not return leave an account of its actions up to then.
	keepFailed    bool
	account, data []byte
	// listens is set for a Listener, whose accounts have no state and are not observed.
	listens bool
	// budget is that of AuditSparingly, or nil.
	budget func(EntityID, Time) int
	// sizes holds the last encoded size, in bytes, of each state that exceeds its budget.
	sizes map[EntityID]int
	// removed is true once the handler has removed its entity.
	removed bool
	// rows holds the rows that the engine has allocated. They are recorded after the handler
	// returns, because it fills them in.
	rows []auditedRow
	// children holds the spawned entities, whose states are recorded then too.
	children []auditedChild
	// totals is put into the account when the handler has returned.
	totals []*auditedTotal
}

type (
	auditedRow struct {
		series uint16
		data   []byte
	}
	auditedChild struct {
		kind  uint16
		state unsafe.Pointer
	}
)

func (a *auditor) handle(h Handler, kind uint16, c *Context, state unsafe.Pointer, m *Message) {
	a.Engine = c.eng
	c.eng = a
	a.context = c
	returned := false
	defer func() {
		c.eng = a.Engine
		if returned || a.keepFailed {
			copy(a.Engine.ObserveRow(TraceSeries, len(a.account)), a.account)
		}
	}()
	a.account = a.account[:0]
	a.rows = a.rows[:0]
	a.children = a.children[:0]
	a.removed = false
	a.put(entryPayload, m.Event(), a.payload(a.words(), m.Event(), m.Body))
	a.totals = a.totals[:0]
	h(c, state, m)
	for _, t := range a.totals {
		a.put(entryShared, 0, append(a.words(), t.String()...))
	}
	for _, row := range a.rows {
		a.put(entryRow, row.series, append(a.words(), row.data...))
	}
	for _, child := range a.children {
		a.put(entryState, child.kind, a.prog.Kinds[child.kind].codec.Append(a.words(1), child.state))
	}
	if a.listens {
		return
	}
	a.put(entryStream, 0, c.rng.AppendState(a.words()))
	if a.removed || a.includesState(c.self, m) {
		a.put(entryState, kind, a.prog.Kinds[kind].codec.Append(a.words(0), state))
		if delete(a.sizes, c.self); a.budget != nil && !a.removed && len(a.data) > a.budget(c.self, m.Time) {
			a.sizes[c.self] = len(a.data)
		}
	}
	returned = true
}

// includesState reports whether the account of an event includes the state. The sampling rates are
// powers of two, so that two runs that know different sizes still have sampled events in common.
func (a *auditor) includesState(id EntityID, m *Message) bool {
	size := a.sizes[id]
	if size == 0 {
		return true
	}
	odds := uint64(1) << bits.Len(uint(size/a.budget(id, m.Time)))
	return mix64(Digest(uint64(m.Time), m.Key, m.Seq))%odds == 0
}

// SameAccounts reports whether two handlers behaved the same as far as their accounts tell, and
// whether that includes the states which they left.
func SameAccounts(a, b []byte) (same, withState bool) {
	a, stateA := cutState(a)
	b, stateB := cutState(b)
	withState = len(stateA) > 0 && len(stateB) > 0
	return bytes.Equal(a, b) && (!withState || bytes.Equal(stateA, stateB)), withState
}

// cutState splits an account after the random stream, which only the state can follow.
func cutState(account []byte) (actions, state []byte) {
	end := 0
	eachEntry(account, func(tag byte, _ uint16, data []byte) {
		end += entryHeaderSize + len(data)
		if tag == entryStream {
			actions, state = account[:end], account[end:]
		}
	})
	if actions == nil {
		return account, nil
	}
	return actions, state
}

// words starts the data of an entry.
func (a *auditor) words(words ...uint64) []byte {
	data := a.data[:0]
	for _, w := range words {
		data = binary.LittleEndian.AppendUint64(data, w)
	}
	return data
}

func (a *auditor) put(tag byte, which uint16, data []byte) {
	a.account = binary.LittleEndian.AppendUint16(append(a.account, tag), which)
	a.account = append(binary.LittleEndian.AppendUint32(a.account, uint32(len(data))), data...)
	a.data = data
}

// payload appends the payload itself, since the Body of a large one only says where its region
// keeps it.
func (a *auditor) payload(dst []byte, event uint16, b Body) []byte {
	if int(event) >= len(a.prog.Events) {
		return dst
	}
	if e := a.prog.Events[event]; e.Large() {
		return e.AppendPayload(dst, a.Payload(&Message{Body: b}))
	}
	return a.prog.Events[event].codec.Append(dst, unsafe.Pointer(&b))
}

func (a *auditor) Schedule(d Duration, event uint16, p Priority, b Body) Ref {
	a.put(entrySchedule, event, a.payload(a.words(uint64(d)), event, b))
	return a.Engine.Schedule(d, event, p, b)
}

func (a *auditor) Again(d Duration) Ref {
	a.put(entryAgain, 0, a.words(uint64(d)))
	return a.Engine.Again(d)
}

func (a *auditor) Send(to EntityID, d Duration, event uint16, p Priority, b Body) {
	a.put(entrySend, event, a.payload(a.words(uint64(to), uint64(d)), event, b))
	a.Engine.Send(to, d, event, p, b)
}

func (a *auditor) Cancel(r Ref) bool {
	a.put(entryCancel, uint16(r.Seq), a.words(uint64(r.At), r.Seq>>16))
	return a.Engine.Cancel(r)
}

func (a *auditor) Publish(m Motion, public Body) {
	f := math.Float64bits
	a.put(entryPublish, a.context.public, a.words(uint64(m.Start), uint64(m.Stop), f(m.From.X), f(m.From.Y), f(m.From.Z), f(m.Vel.X), f(m.Vel.Y), f(m.Vel.Z),
		public.A, public.B, public.C, public.D))
	a.Engine.Publish(m, public)
}

func (a *auditor) Spawn(kind uint16, pos Vec) (EntityID, unsafe.Pointer) {
	a.put(entrySpawn, kind, a.words(math.Float64bits(pos.X), math.Float64bits(pos.Y), math.Float64bits(pos.Z)))
	id, state := a.Engine.Spawn(kind, pos)
	a.children = append(a.children, auditedChild{kind, state})
	return id, state
}

func (a *auditor) Observe(series uint16, op Op, v float64) {
	a.put(entryObserve, series, a.words(uint64(op), math.Float64bits(v)))
	a.Engine.Observe(series, op, v)
}

func (a *auditor) ObserveRow(series uint16, size int) []byte {
	row := a.Engine.ObserveRow(series, size)
	a.rows = append(a.rows, auditedRow{series, row})
	return row
}

func (a *auditor) Hide() { a.put(entryHide, 0, a.words()); a.Engine.Hide() }
func (a *auditor) Stop() { a.put(entryStop, 0, a.words()); a.Engine.Stop() }

func (a *auditor) Remove() {
	a.put(entryRemove, 0, a.words())
	a.removed = true
	a.Engine.Remove()
}

func (a *auditor) Logging() bool   { return true }
func (a *auditor) Log(line string) { a.put(entryLog, 0, append(a.words(), line...)) }

// Handling is the human-readable form of an account.
type Handling struct {
	Payload []Field `json:"payload"`
	// Effects says what the handler did.
	Effects []string `json:"effects"`
	// Log holds what the handler wrote with Context.Logf.
	Log []string `json:"log"`
	// State is as the handler left it.
	State []Field `json:"state"`
}

// Handling reads an account that this program's Audit has made.
func (p *Program) Handling(account []byte) Handling {
	h := Handling{Payload: []Field{}, Effects: []string{}, Log: []string{}, State: []Field{}}
	eachEntry(account, func(tag byte, which uint16, data []byte) {
		switch {
		case tag == entryStream:
		case tag == entryPayload:
			if len(data) > 0 {
				h.Payload = p.decodedFields(p.Layout.values.payloads[which], p.Events[which].codec, data)
			}
		case tag == entryLog:
			h.Log = append(h.Log, clipped(string(data)))
		case tag == entryState && word(data) == 0:
			h.State = append(h.State, p.decodedFields(nil, p.Kinds[which].codec, data[8:])...)
		default:
			text := p.entryText(tag, which, data)
			if e := p.effect(tag, which, data); p.Layout.values.rewrite != nil && e.Fields != nil {
				text = strings.Replace(fmt.Sprintf("%s to entity %d %s", e.Text, e.To, fieldsText(e.Fields)), " to entity 0", "", 1)
			}
			h.Effects = append(h.Effects, clipped(text))
		}
	})
	return h
}

// Account formats an account from this program's Audit as text, one line per entry.
func (p *Program) Account(account []byte) (lines []string) {
	eachEntry(account, func(tag byte, which uint16, data []byte) { lines = append(lines, p.entryText(tag, which, data)) })
	return lines
}

func eachEntry(account []byte, yield func(tag byte, which uint16, data []byte)) {
	for len(account) > 0 {
		end := entryHeaderSize + int(binary.LittleEndian.Uint32(account[3:]))
		yield(account[0], binary.LittleEndian.Uint16(account[1:]), account[entryHeaderSize:end])
		account = account[end:]
	}
}

func (p *Program) entryText(tag byte, which uint16, data []byte) string {
	at := func(i int) uint64 { return word(data[8*i:]) }
	vec := func(i int) Vec {
		return Vec{math.Float64frombits(at(i)), math.Float64frombits(at(i + 1)), math.Float64frombits(at(i + 2))}
	}
	event := func(payload []byte) string {
		if len(payload) == 0 {
			return p.EventName(which)
		}
		return p.EventName(which) + decodedText(p.Events[which].codec, payload)
	}
	switch tag {
	case entryPayload:
		return "handles " + event(data)
	case entrySchedule:
		return fmt.Sprintf("schedules %s after %v", event(data[8:]), Duration(at(0)))
	case entryAgain:
		return fmt.Sprintf("repeats the event after %v", Duration(at(0)))
	case entrySend:
		return fmt.Sprintf("sends %s to entity %d after %v", event(data[16:]), at(0), Duration(at(1)))
	case entryCancel:
		return fmt.Sprintf("cancels %s at %v (its number %d)", p.EventName(which), Time(at(0)), at(1))
	case entryPublish:
		return fmt.Sprintf("publishes %+v%s", Motion{Time(at(0)), Time(at(1)), vec(2), vec(5)}, p.publicText(which, Body{at(8), at(9), at(10), at(11)}))
	case entryShared:
		return string(data)
	case entryLog:
		return "logs " + string(data)
	case entrySpawn:
		return fmt.Sprintf("spawns a %s at %+v", p.Kinds[which].Name, vec(0))
	case entryObserve:
		verb := map[Op]string{OpAdd: "adds %v to %s", OpSet: "records %v in %s"}[Op(at(0))]
		return fmt.Sprintf(verb, math.Float64frombits(at(1)), p.Series[which].Name)
	case entryRow:
		return p.rowText(p.Series[which], data)
	case entryState:
		return []string{"leaves its state as ", "gives a child the state "}[at(0)] + decodedText(p.Kinds[which].codec, data[8:])
	case entryStream:
		return fmt.Sprintf("leaves its random stream at %x", DigestBytes(0, data))
	}
	return map[byte]string{entryHide: "hides", entryRemove: "removes itself", entryStop: "stops the run"}[tag]
}

func (p *Program) publicText(publicType uint16, public Body) string {
	if publicType == 0 {
		return ""
	}
	return fmt.Sprintf(" with %+v", codec.Value(p.public[publicType-1], unsafe.Pointer(&public)))
}

func (p *Program) rowText(s *SeriesInfo, row []byte) string {
	if s.Kind == TableSeries {
		return fmt.Sprintf("writes %s to %s", fieldsText(p.decodedFields(nil, s.codec, row)), s.Name)
	}
	label, op, v := s.labelOf(row)
	if op == OpAdd {
		return fmt.Sprintf("adds %v to %s for %s", v, s.Name, label)
	}
	return fmt.Sprintf("records %v in %s for %s", v, s.Name, label)
}

func fieldsText(fields []Field) string {
	var words []string
	for _, f := range fields {
		words = append(words, f.Name+":"+cmp.Or(f.Label, f.Value))
	}
	return "{" + strings.Join(words, " ") + "}"
}

// decodedText formats an encoded value for display.
func decodedText(c *codec.Codec, data []byte) string {
	v, err := c.Decode(data)
	if err != nil {
		return fmt.Sprintf("{%x}", data)
	}
	if c.Type.Kind() != reflect.Struct {
		return fmt.Sprintf("{%+v}", codec.Value(c.Type, v))
	}
	return fmt.Sprintf("%+v", codec.Value(c.Type, v))
}
