package platform

import (
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// A fork draws the rest of each random wait anew, given its age. For that, a platform records each
// draw of such a length with the values that it has read, in fields that digests leave out.

// wait is a value of the scenario that gives the time until an event.
type wait struct {
	template *template
	// id is a hash of the wait's name, by which the program of a fork finds its record.
	id uint64
	// laws has an element for each place that gives the length, as each call of a command does.
	laws []*script.Law
	// length and move are nil for the argument of a command.
	length *script.Expr
	move   func(p *Platform, to Retime)
	// text is empty unless the wait is a call in a process. readsLocals is set if its length reads any.
	text        string
	readsLocals bool
	// endEndless is nil unless the wait is in a process. It gives the length to a wait in progress that
	// had none.
	endEndless func(*Platform)
	// isRedrawn is set if some part or rule applies new draws. Otherwise a fork is refused while
	// such a wait may be in progress.
	isRedrawn bool
	// isPoint is set if the length counts from the start of the run.
	isPoint bool
	// isMany is set if a platform can have several at once, which are then in its notes. One that
	// never ends leaves no trace, so those that a fork finds must end.
	isMany bool
	// isSent is set if the length reaches the part that times the wait after a lookahead.
	isSent bool
	// needsRecord is set if a fork must not take the wait for memoryless.
	needsRecord bool
	// record is defined only if the length is random. The inputs of the law follow it.
	record State[waitRecord]
}

type waitRecord struct {
	// Law is noLaw, unknownLaw, or what lawNumber returns.
	Law    uint64
	Began  sim.Time
	Length sim.Duration
	// Least is how long an attempt has lasted before a restart. For a wait that is not redrawn, it
	// is the time by which all have ended.
	Least sim.Duration
}

const (
	// noLaw stands for a wait that has not begun or is not random.
	noLaw = iota
	// unknownLaw is the default for a checkpoint that has no such record.
	unknownLaw
	firstLaw
)

// lawIndexBits is the number of low bits of waitRecord.Law that tell the index of the law.
const lawIndexBits = 16

// The words of a note of a wait with isMany. The inputs of the law follow.
const (
	noteLaw = script.NoteValues + iota
	noteLength
	noteInputs
)

func (w *wait) lawNumber(index int) uint64 {
	return w.laws[index].Signature<<lawIndexBits | uint64(firstLaw+index)
}

func isRandom(l *script.Law) bool { return l != nil && (l.Draws || l.StoredDraw() != nil) }

// isRandom needs all scripts to be compiled.
func (w *wait) isRandom() bool { return slices.ContainsFunc(w.laws, isRandom) }

func (w *wait) isRecorded() bool { return w.record.template != nil }

func (r *waitRecord) inputs(l *script.Law) []uint64 {
	if l.Inputs() == 0 {
		return nil
	}
	return unsafe.Slice((*uint64)(unsafe.Add(unsafe.Pointer(r), unsafe.Sizeof(*r))), l.Inputs())
}

// note records that a wait begins with a length from the law with an index.
func (w *wait) note(p *Platform, index int, length sim.Duration) {
	if p.template != w.template || p.context == nil || p.frame.Rand == &p.spareRand {
		return // the value is only tried
	}
	l, due := w.laws[index], p.Now().Add(length)
	switch r := w.record.Of(p); {
	case !w.isRedrawn:
		r.Law = w.lawNumber(index)
		if due != sim.Never {
			r.Least = max(r.Least, sim.Duration(due))
		}
	case !w.isMany:
		*r = waitRecord{Law: w.lawNumber(index), Began: p.Now(), Length: length}
		l.Save(&p.frame, r.inputs(l))
	case length > 0 && due != sim.Never:
		l.Save(&p.frame, w.addNote(p, due, w.lawNumber(index), length, l.Inputs()))
	}
}

// addNote returns the room for the inputs.
func (w *wait) addNote(p *Platform, due sim.Time, law uint64, length sim.Duration, inputs int) []uint64 {
	note := w.template.notes.Of(p).Add(p.Now(), w.id, due, noteInputs-script.NoteValues+inputs)
	note[noteLaw] = law
	note[noteLength] = uint64(length)
	return note[noteInputs:]
}

// forget records that no random wait is in progress.
func (w *wait) forget(p *Platform) {
	if w != nil && w.isRecorded() {
		w.record.Of(p).Law = noLaw
	}
}

// lawOf returns waitRecord.Law.
func (w *wait) lawOf(p *Platform) uint64 {
	if !w.isRecorded() {
		return unknownLaw
	}
	return w.record.Of(p).Law
}

func (w *wait) redraw(p *Platform) {
	if w.isMany || w.lawOf(p) != noLaw {
		w.move(p, w.retime(p))
	}
}

// retime returns the function that draws the end of a wait in progress anew.
func (w *wait) retime(p *Platform) Retime {
	if w.isMany {
		return w.retimeMany(p)
	}
	return func(due sim.Time) sim.Time {
		now, r := p.Now(), w.record.Of(p)
		age := now.Sub(r.Began)
		switch {
		case r.Law == noLaw || due < now: // a stretch may have put it off
			return max(due, now)
		case r.Law == unknownLaw:
			return w.withoutRecord(p, due)
		case w.isPoint && sim.Time(r.Length) != due:
			return due
		case w.isPoint:
			age = sim.Duration(now)
		case due != sim.Never:
			age = max(r.Length-due.Sub(now), 0) // which leaves out pauses
		case r.Began.Add(r.Length) != sim.Never:
			return due
		}
		r.Length = w.draw(p, r.Law, r.inputs, script.Drawing{Least: max(age, r.Least)})
		if r.Length == sim.Forever {
			return sim.Never
		}
		return now.Add(r.Length - age)
	}
}

func (w *wait) retimeMany(p *Platform) Retime {
	if !w.isRecorded() {
		return func(due sim.Time) sim.Time { return w.withoutRecord(p, due) }
	}
	take := w.template.notes.Of(p).ByDue(w.id, p.Now())
	return func(due sim.Time) sim.Time {
		note := take(due)
		switch {
		case note == nil && w.lawOf(p) == unknownLaw:
			return w.withoutRecord(p, due)
		case note == nil:
			return due
		}
		began := due - sim.Time(note[noteLength])
		inputs := func(*script.Law) []uint64 { return note[noteInputs:] }
		length := w.draw(p, note[noteLaw], inputs, script.Drawing{Least: p.Now().Sub(began), Below: sim.Duration(sim.Never - began)})
		note[noteLength] = uint64(length)
		note[script.NoteDue] = uint64(began.Add(length))
		return began.Add(length)
	}
}

// isMemoryless reports whether all lengths have one exponential distribution, so that a fork needs
// no record of them.
func (w *wait) isMemoryless() bool {
	return !w.needsRecord && !slices.ContainsFunc(w.laws, func(l *script.Law) bool {
		if l == nil || l.Memoryless() == nil {
			return true
		}
		mean := l.Memoryless().Mean
		return len(w.laws) > 1 && (mean == 0 || mean != w.laws[0].Memoryless().Mean)
	})
}

// withoutRecord is Retime for a wait whose age is not known.
func (w *wait) withoutRecord(p *Platform, due sim.Time) sim.Time {
	if due == sim.Never && (w.isMany || w.isPoint) {
		return due
	}
	if !w.isMemoryless() {
		w.refuseUnknown(p)
	}
	var drawing script.Drawing
	if w.isMany || w.isPoint {
		drawing.Below = sim.Duration(sim.Never - p.Now())
	}
	return p.Now().Add(max(w.draw(p, firstLaw, nil, drawing), 1))
}

// draw draws from the law with a number. saved returns the inputs that were recorded with that
// number. If a fork has changed what the law reads, the present values take their place.
func (w *wait) draw(p *Platform, number uint64, saved func(*script.Law) []uint64, d script.Drawing) sim.Duration {
	index := int(number&(1<<lawIndexBits-1)) - firstLaw
	if index >= len(w.laws) || !isRandom(w.laws[index]) {
		w.refuseUnknown(p)
	}
	l := w.laws[index]
	if stored := l.StoredDraw(); stored != nil {
		refuseStoredDraw(p, stored, "stored before the wait")
	}
	switch {
	case l.IsOpaque:
		p.context.RefuseFork("%s: this wait cannot be drawn anew, since its random numbers decide what else it reads or "+
			"does: put those values into variables first, and repeat the run", l.At)
	case saved != nil && number == w.lawNumber(index):
		d.Saved = saved(l)
	case !l.Lasts() && (l.NeedsEvent() || w.move == nil):
		w.refuseUnknown(p)
	}
	length, ok := l.Draw(&p.frame, d)
	if !ok {
		p.context.RefuseFork("%s: a wait has lasted %v, which this distribution hardly ever does: write the wait as a "+
			"single distribution, or as several waits in a row", l.At, d.Least)
	}
	return length
}

func (w *wait) refuseUnknown(p *Platform) {
	l := firstWith(w.laws, isRandom)
	if stored := l.StoredDraw(); stored != nil {
		refuseStoredDraw(p, stored, "stored before the wait")
	}
	p.context.RefuseFork("%s: the checkpoint does not tell how this wait began, so it cannot be drawn anew: repeat the "+
		"run with this program and this distribution, and fork from one of the new checkpoints", l.At)
}

func refuseStoredDraw(p *Platform, draw *script.Place, how string) {
	p.context.RefuseFork("%s: the time that is drawn here is %s, so all forks would share it and what it "+
		"decides: wait for the distribution itself, as in wait(exponential(3 min)), request(hold=...), a tool's work(...) "+
		"or the after of a rule or a failure, and repeat the run; if the time is meant to be known, store a plain "+
		"number, as in size = exponential(1), and write size * 3 min in its place", draw, how)
}

// refuseIfPending is what a fork does about a wait that nothing draws anew.
func (w *wait) refuseIfPending(p *Platform) {
	r, l := w.record.Of(p), firstWith(w.laws, isRandom)
	if r.Law == unknownLaw {
		w.refuseUnknown(p)
	}
	if sim.Time(r.Least) < p.Now() {
		return
	}
	if stored := l.StoredDraw(); stored != nil {
		refuseStoredDraw(p, stored, "stored before the wait")
	}
	p.context.RefuseFork("%s: a time that was drawn here is still running, and its part cannot draw it anew: fork from "+
		"another checkpoint, or make this time fixed and put the random part into the after of a rule", l.At)
}

// refuseHeldDraws refuses a fork of a platform that holds a drawn time which may yet decide something.
func (t *template) refuseHeldDraws() {
	refuseIf := func(draw *script.Place, how string, holds func(*Platform) bool) {
		if draw == nil {
			return
		}
		t.forked = append(t.forked, func(p *Platform) {
			if holds(p) {
				refuseStoredDraw(p, draw, how)
			}
		})
	}
	for _, v := range t.vars {
		refuseIf(v.Cell.DecidingDraw(), "kept in "+v.Name, v.isSet)
	}
	for _, pr := range t.processes {
		for _, w := range pr.waits {
			draw, name := w.HeldDraw()
			refuseIf(draw, "kept in "+name, func(p *Platform) bool { return pr.current(p) == w })
		}
	}
	always := func(*Platform) bool { return true }
	for _, s := range t.slots {
		for _, cell := range s.keptTimes { // A part does not tell when it is done with a value.
			refuseIf(cell.DecidingDraw(), "passed to "+s.name, always)
		}
	}
	for _, m := range t.world.messages {
		for _, f := range m.layout.Fields { // A message may be anywhere.
			refuseIf(f.Cell.DecidingDraw(), "passed on in "+m.Name+"."+f.Name, always)
		}
	}
}

// isSet reports whether a variable for times holds one that can pass.
func (v *variable) isSet(p *Platform) bool {
	at := unsafe.Add(unsafe.Pointer(p.core), v.Offset)
	if v.list != nil {
		return len(*(*[]uint64)(at)) > 0
	}
	length := sim.FromSeconds(*(*float64)(at))
	return length != 0 && length != sim.Forever
}
