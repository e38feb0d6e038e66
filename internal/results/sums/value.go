package sums

import "github.com/simnode/simnode/sim"

// Value is an observation of a counter or sample. It has no pointer, and takes 56 bytes.
type Value struct {
	Time     sim.Time
	Key, Seq uint64
	Entity   sim.EntityID
	V        float64
	// Label is the index of a declared label, or the number of a key.
	Label        uint32
	Index        uint32
	Series, Kind uint16
	Op           sim.Op
}

// IsBefore reports whether x precedes y in event order.
func (x *Value) IsBefore(y *Value) bool {
	switch {
	case x.Time != y.Time:
		return x.Time < y.Time
	case x.Key != y.Key:
		return x.Key < y.Key
	case x.Seq != y.Seq:
		return x.Seq < y.Seq
	}
	return x.Index < y.Index
}

// Observation returns an observation that has the same position in event order as x.
func (x *Value) Observation(op sim.Op, v float64, row []byte) sim.Observation {
	return sim.Observation{Time: x.Time, Key: x.Key, Seq: x.Seq, Index: x.Index,
		Entity: x.Entity, Kind: x.Kind, Series: x.Series, Op: op, Value: v, Row: row}
}
