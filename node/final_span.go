package node

import "github.com/simnode/simnode/sim"

// Final states travel and are stored in spans, so that the recorder, which gets those of all
// members, does most of its work once for hundreds of them.

const (
	// The head of a span is its first ID, its kind, its number of records and the size of each.
	spanHeadSize = 8 + 2 + 2 + 4
	positionSize = 3 * 8
	// spanStates is the most states in a span. They fit one page of a store.
	spanStates = 256
	// spanSize is the most bytes in a span of several states.
	spanSize = 4 << 10
)

// stateSpan is the encoded final states of entities with consecutive IDs, one kind and one size.
// After the head it has a record for each: the state, and with a space the position.
type stateSpan []byte

// firstSpan returns the span with which checked data starts.
func firstSpan(data []byte) stateSpan {
	s := stateSpan(data)
	return s[:spanHeadSize+s.count()*s.recordSize()]
}

func (s stateSpan) first() sim.EntityID { return sim.EntityID(le.Uint64(s)) }
func (s stateSpan) last() sim.EntityID  { return s.first() + sim.EntityID(s.count()-1) }
func (s stateSpan) kind() uint16        { return le.Uint16(s[8:]) }
func (s stateSpan) count() int          { return int(le.Uint16(s[10:])) }
func (s stateSpan) recordSize() int     { return int(le.Uint32(s[12:])) }
func (s stateSpan) records() []byte     { return s[spanHeadSize:] }
func (s stateSpan) record(i int) []byte { return s.records()[i*s.recordSize():][:s.recordSize()] }

func (s stateSpan) position(i int) sim.Vec {
	return newReader(s.record(i)[s.recordSize()-positionSize:]).vec()
}

// state returns the encoding of state i of a span.
func (a *Assembly) state(s stateSpan, i int) []byte { return s.record(i)[:a.stateSize(s)] }

func (a *Assembly) stateSize(s stateSpan) int {
	if a.prog.Space.Kind == sim.NoSpace {
		return s.recordSize()
	}
	return s.recordSize() - positionSize
}

// spanWriter appends spans to data.
type spanWriter struct {
	data []byte
	// open is the size of the span with which data ends, or 0.
	open int
}

// add appends the records of n entities from the ID first on, if possible to the last span.
func (w *spanWriter) add(first sim.EntityID, kind uint16, n int, records []byte) {
	s := stateSpan(w.data[len(w.data)-w.open:])
	if len(s) > 0 && s.last()+1 == first && s.kind() == kind && n*s.recordSize() == len(records) &&
		s.count()+n <= spanStates && len(s)+len(records) <= spanSize {
		le.PutUint16(s[10:], uint16(s.count()+n))
	} else {
		w.data = le.AppendUint16(le.AppendUint64(w.data, uint64(first)), kind)
		w.data = le.AppendUint32(le.AppendUint16(w.data, uint16(n)), uint32(len(records)/n))
		w.open = spanHeadSize
	}
	w.data = append(w.data, records...)
	w.open += len(records)
}
