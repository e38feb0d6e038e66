package platform

import (
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// Redraw draws the waits anew whose length is an argument of a command. A platform has one such wait
// at a time, that of its latest call, unless Many is called.
type Redraw struct{ wait *wait }

// Redraws declares that an argument of a command is the length of a wait, which the part draws anew
// in OnFork. It returns nil if no script gives a random length. Call it in Slot.Later. Without it, a
// fork is refused while a time that was drawn for the argument is running.
func (s *Slot) Redraws(command *Member, argument string) *Redraw {
	w := command.waits[argument]
	if w == nil || !w.isRandom() {
		return nil
	}
	w.isRedrawn = true
	return &Redraw{w}
}

// Length returns a new length for the wait of p, which has had the length was, and is known to last
// at least least. It returns was if that was not drawn.
func (r *Redraw) Length(p *Platform, was, least sim.Duration) sim.Duration {
	w := r.wait
	record := w.record.Of(p)
	if record.Law == unknownLaw {
		if w.needsRecord || (len(w.laws) > 1 && !w.isMemoryless()) {
			w.refuseUnknown(p)
		}
		return w.draw(p, firstLaw, nil, script.Drawing{Least: least})
	}
	isSame := record.Length == was || (was == sim.Forever && record.Began.Add(record.Length) == sim.Never)
	if record.Law == noLaw || !isSame || r.isOnItsWay(p) {
		return was
	}
	record.Length = w.draw(p, record.Law, record.inputs, script.Drawing{Least: least})
	return record.Length
}

// Many declares that a platform can have any number of these waits, each of which begins with its
// call and never pauses. Use Retime for them instead of Length.
func (r *Redraw) Many() { r.wait.isMany = true }

// Retime returns the function that gives each such wait of p its new end.
func (r *Redraw) Retime(p *Platform) Retime { return r.wait.retime(p) }

// AsCaller lets the platform that times a wait call f for the platform that has given the command,
// unless that one is gone. f may call Length, and store the result in the caller's state.
func (r *Redraw) AsCaller(p *Platform, caller sim.EntityID, f func(caller *Platform)) {
	r.wait.template.visit(p, caller, f)
}

// visit calls f for another platform in a fork, if it has the template. It draws from the stream of p.
func (t *template) visit(p *Platform, id sim.EntityID, f func(*Platform)) {
	if state := sim.StateInFork(p.context, t.kind, id); state != nil {
		other := t.begin(p.context, state)
		f(other)
		other.putBack()
	}
}

// SendsTo declares that the command sends the length in a request to a part, where Received takes
// it. owner returns the platform to which p has sent its open request, or 0. A fork draws a length
// anew that is still on its way, and then calls changed, unless that is nil.
func (r *Redraw) SendsTo(
	receiver *Slot, owner func(p *Platform) sim.EntityID, changed func(p *Platform, length sim.Duration),
) {
	w, t := r.wait, receiver.template
	if t.world.instant {
		return
	}
	t.hasNotes = true
	w.isSent = true
	w.template.forked = append(w.template.forked, func(p *Platform) {
		if w.lawOf(p) < firstLaw || !r.isOnItsWay(p) {
			return
		}
		t.visit(p, owner(p), func(to *Platform) {
			record := w.record.Of(p)
			record.Length = w.draw(p, record.Law, record.inputs, script.Drawing{})
			note := r.noteOf(to, uint64(p.ID()), record.Began.Add(t.world.lookahead))
			note[noteLength] = uint64(record.Length)
			if changed != nil {
				changed(p, record.Length)
			}
		})
	})
}

func (r *Redraw) isOnItsWay(p *Platform) bool {
	arrival := r.wait.record.Of(p).Began.Add(p.world.lookahead)
	return r.wait.isSent && arrival >= p.Now()
}

// Received returns the length for a request that arrives now with a length. r may be nil.
func (r *Redraw) Received(p *Platform, caller sim.EntityID, length sim.Duration) sim.Duration {
	if r == nil || p.world.instant {
		return length
	}
	if note := r.findNote(p, uint64(caller), p.Now()); note != nil {
		return sim.Duration(note[noteLength])
	}
	return length
}

// RestartsIn declares that a part may begin the wait again with its whole length. The part then
// tells Outlasted how long each attempt has lasted, and calls Ended. It numbers its requests.
func (r *Redraw) RestartsIn(timer *Slot) {
	r.wait.needsRecord = true
	timer.template.hasNotes = true
}

// Outlasted notes that an attempt has ended after a time, without completing the wait. r may be nil.
func (r *Redraw) Outlasted(p *Platform, request int64, lasted sim.Duration) {
	if r != nil {
		note := r.noteOf(p, uint64(request), sim.Never)
		note[noteLength] = max(note[noteLength], uint64(lasted)+1)
	}
}

// Least returns the length that earlier attempts have shown a wait to have at least.
func (r *Redraw) Least(p *Platform, request int64) sim.Duration {
	if note := r.findNote(p, uint64(request), sim.Never); note != nil {
		return sim.Duration(note[noteLength])
	}
	return 0
}

// Ended forgets the attempts of a request. r may be nil.
func (r *Redraw) Ended(p *Platform, request int64) {
	if r == nil {
		return
	}
	if note := r.findNote(p, uint64(request), sim.Never); note != nil {
		note[script.NoteOwner] = 0
		note[script.NoteDue] = 0
	}
}

// noteKey tells a Redraw's notes with the same time apart.
const noteKey = noteLaw

func (r *Redraw) findNote(p *Platform, key uint64, due sim.Time) script.Note {
	if !p.template.hasNotes {
		return nil
	}
	for note := range p.template.notes.Of(p).Of(r.wait.id, due) {
		if note[noteKey] == key && sim.Time(note[script.NoteDue]) == due {
			return note
		}
	}
	return nil
}

// noteOf is findNote, but adds a note that is missing.
func (r *Redraw) noteOf(p *Platform, key uint64, due sim.Time) script.Note {
	note := r.findNote(p, key, due)
	if note == nil {
		note = p.template.notes.Of(p).Add(p.Now(), r.wait.id, due, noteInputs-script.NoteValues)
		note[noteKey] = key
	}
	return note
}
