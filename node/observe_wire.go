package node

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

// An observation frame is a sequence of blocks, each with a region number, a count and that many
// observations. All of a run's observations pass through one member, so they are kept short. Each
// starts with these flags, which name the parts that it has.
const (
	// obsSeries is set if the index, series, kind or operation differs from the observation before.
	obsSeries byte = 1 << iota
	obsRow
)

// The least and the usual size of an encoded observation without its row, in bytes.
const (
	minObservationSize   = 1 + 8 + 4
	usualObservationSize = 20
)

func appendObservations(dst []byte, pending []pendingObs) []byte {
	n := 0
	for _, p := range pending {
		n += 1 + len(p.obs)
	}
	dst = slices.Grow(dst, n*usualObservationSize)
	for _, p := range pending {
		dst = le.AppendUint16(dst, uint16(p.region))
		dst = le.AppendUint32(dst, uint32(len(p.obs)))
		before := new(sim.Observation)
		for i := range p.obs {
			dst, before = appendObservation(dst, &p.obs[i], before), &p.obs[i]
		}
	}
	return dst
}

func appendObservation(dst []byte, o, before *sim.Observation) []byte {
	flags := len(dst)
	dst = le.AppendUint64(append(dst, 0), o.Key)
	dst = binary.AppendUvarint(dst, uint64(o.Time-before.Time))
	dst = binary.AppendUvarint(dst, o.Seq)
	dst = binary.AppendUvarint(dst, uint64(o.Entity))
	// The low bytes of a count are 0.
	dst = binary.AppendUvarint(dst, bits.ReverseBytes64(math.Float64bits(o.Value)))
	if o.Index != before.Index || o.Series != before.Series || o.Kind != before.Kind || o.Op != before.Op {
		dst[flags] |= obsSeries
		dst = le.AppendUint32(dst, o.Index)
		dst = le.AppendUint16(dst, o.Series)
		dst = append(le.AppendUint16(dst, o.Kind), byte(o.Op))
	}
	if len(o.Row) > 0 {
		dst[flags] |= obsRow
		dst = appendBytes(dst, o.Row)
	}
	return dst
}

// observations fills list with a block's observations of program p, of which none may be before
// time done. Their rows alias the frame.
func (d *reader) observations(p *sim.Program, list []sim.Observation, done sim.Time) {
	before := new(sim.Observation)
	for i := range list {
		o, flags := &list[i], d.Uint8()
		o.Key = d.Uint64()
		o.Time = before.Time + sim.Time(d.Uvarint())
		o.Seq = d.Uvarint()
		o.Entity = sim.EntityID(d.Uvarint())
		o.Value = math.Float64frombits(bits.ReverseBytes64(d.Uvarint()))
		if flags&obsSeries != 0 {
			o.Index, o.Series, o.Kind, o.Op = d.Uint32(), d.Uint16(), d.kind(len(p.Kinds)), sim.Op(d.Uint8())
		} else {
			o.Index, o.Series, o.Kind, o.Op = before.Index, before.Series, before.Kind, before.Op
		}
		if o.Row = nil; flags&obsRow != 0 {
			o.Row = d.blob()
		}
		valid := int(o.Series) < len(p.Series) && (o.Op <= sim.OpRow || o.Op == places.Op) || o.Series == sim.TraceSeries && o.Op <= sim.OpMove
		switch {
		case d.Err() != nil:
			return
		case !valid || flags > obsSeries|obsRow:
			d.fail("observation of series %d (of %d) with operation %d and flags %d", o.Series, len(p.Series), o.Op, flags)
		case o.Time < done:
			d.fail("observation at %v, but all below %v has been handed on", o.Time, done)
		}
		before = o
	}
}
