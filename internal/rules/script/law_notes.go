package script

import (
	"iter"

	"github.com/simnode/simnode/sim"
)

// Notes describes any number of waits in progress, for forks. It is meant for the field of a state
// that digests leave out, so its last word is its length. The first word is the length at which the
// notes of past waits are next dropped.
type Notes []uint64

// Note is one wait in Notes: its size, and then the words that the constants index.
type Note []uint64

const (
	// NoteOwner tells whose note it is.
	NoteOwner = iota + 1
	// NoteDue is the time after which the note is not needed.
	NoteDue
	// NoteValues is the first of the words whose meaning the owner decides.
	NoteValues
)

// Add appends a note with room for some values. It is valid until the next call of Add.
func (n *Notes) Add(now sim.Time, owner uint64, due sim.Time, values int) Note {
	if len(*n) == 0 {
		*n = append(make(Notes, 0, NoteValues+values+2), 0, 2)
	}
	if uint64(len(*n)) > (*n)[0] {
		n.dropPast(now)
	}
	first, size := len(*n)-1, NoteValues+values
	*n = append((*n)[:first], uint64(size), owner, uint64(due))
	*n = append(*n, make(Notes, values)...)
	*n = append(*n, uint64(first+size+1))
	return Note((*n)[first : first+size])
}

func (n *Notes) dropPast(now sim.Time) {
	all, kept := *n, 1
	for at := 1; at < len(all)-1; {
		size := int(all[at])
		if sim.Time(all[at+NoteDue]) >= now {
			kept += copy(all[kept:], all[at:at+size])
		}
		at += size
	}
	all[0] = uint64(2 * kept)
	*n = append(all[:kept], uint64(kept+1))
}

// Of yields the notes of an owner that are still needed, oldest first.
func (n Notes) Of(owner uint64, now sim.Time) iter.Seq[Note] {
	return func(yield func(Note) bool) {
		for at := 1; at < len(n)-1; at += int(n[at]) {
			note := Note(n[at : at+int(n[at])])
			if note[NoteOwner] == owner && sim.Time(note[NoteDue]) >= now && !yield(note) {
				return
			}
		}
	}
}

// ByDue returns a function that hands out the notes of an owner with a time, each once. It then
// returns nil.
func (n Notes) ByDue(owner uint64, now sim.Time) func(due sim.Time) Note {
	notes := map[sim.Time][]Note{}
	for note := range n.Of(owner, now) {
		due := sim.Time(note[NoteDue])
		notes[due] = append(notes[due], note)
	}
	return func(due sim.Time) Note {
		same := notes[due]
		if len(same) == 0 {
			return nil
		}
		notes[due] = same[1:]
		return same[0]
	}
}
