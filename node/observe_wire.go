package node

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/sim"
)

// An observation frame is a sequence of blocks, each with a region number, a count, a length and
// that many observations. Frames must be short, because one member receives them all. So an
// observation omits the fields that follow from the previous observation in its block. Its first
// byte holds these flags, which say which fields are present.
const (
	// obsEvent is set if the event differs. The time and the entity follow, as differences.
	obsEvent byte = 1 << iota
	// obsKey is set if the key differs from predictedKey. The flag is not set while entities
	// send events of one priority to themselves.
	obsKey
	obsSeq
	// obsIndex is set unless the index is 0 in another event, or the next one in the same.
	obsIndex
	obsSeries
	// obsKind is set if the kind or the operation differs.
	obsKind
	obsValue
	obsRow
)

// usualObservationSize is the usual size of an encoded observation without its row, in bytes.
const usualObservationSize = 16

// unordered replaces the region of a block whose observations are in no order.
const unordered = MaxRegions

// appendBlock appends a block with the observations of a region.
func appendBlock(dst []byte, region int, obs []sim.Observation) []byte {
	size := (1 + len(obs)) * usualObservationSize
	for i := range obs {
		size += len(obs[i].Row)
	}
	dst = le.AppendUint16(slices.Grow(dst, size), uint16(region))
	dst = le.AppendUint32(dst, uint32(len(obs)))
	dst = le.AppendUint32(dst, 0)
	start, before := len(dst), new(sim.Observation)
	for i := range obs {
		dst, before = appendObservation(dst, &obs[i], before), &obs[i]
	}
	le.PutUint32(dst[start-4:], uint32(len(dst)-start))
	return dst
}

// predictedKey returns the key that o has unless obsKey is set.
func predictedKey(o, before *sim.Observation) uint64 {
	return before.Key ^ uint64(before.Entity^o.Entity)
}

func appendObservation(dst []byte, o, before *sim.Observation) []byte {
	start, index := len(dst), before.Index+1
	dst = append(dst, 0)
	var flags byte
	if o.Time != before.Time || o.Entity != before.Entity || o.Index == 0 {
		flags |= obsEvent
		dst = binary.AppendUvarint(dst, uint64(o.Time-before.Time))
		dst = binary.AppendUvarint(dst, uint64(o.Entity^before.Entity))
		index = 0
	}
	if o.Key != predictedKey(o, before) {
		flags |= obsKey
		dst = le.AppendUint64(dst, o.Key)
	}
	if o.Seq != before.Seq {
		flags |= obsSeq
		dst = binary.AppendUvarint(dst, o.Seq)
	}
	if o.Index != index {
		flags |= obsIndex
		dst = binary.AppendUvarint(dst, uint64(o.Index))
	}
	if o.Series != before.Series {
		flags |= obsSeries
		dst = binary.AppendUvarint(dst, uint64(o.Series))
	}
	if o.Kind != before.Kind || o.Op != before.Op {
		flags |= obsKind
		dst = append(le.AppendUint16(dst, o.Kind), byte(o.Op))
	}
	if value := math.Float64bits(o.Value); value != math.Float64bits(before.Value) {
		flags |= obsValue
		// The low bytes of a count are 0.
		dst = binary.AppendUvarint(dst, bits.ReverseBytes64(value))
	}
	if len(o.Row) > 0 {
		flags |= obsRow
		dst = appendBytes(dst, o.Row)
	}
	dst[start] = flags
	return dst
}

// observationBlock reads a block, without decoding its observations.
func (d *reader) observationBlock() (region, count int, data []byte) {
	region = d.region(unordered + 1)
	count = d.count(1)
	data = d.blob()
	if count > len(data) {
		d.fail("%d observations in %d bytes", count, len(data))
	}
	return region, count, data
}

// firstTimeIn returns the time of the first observation in the data of a block.
func firstTimeIn(data []byte) sim.Time {
	if len(data) == 0 || data[0]&obsEvent == 0 {
		return 0
	}
	t, _ := binary.Uvarint(data[1:]) // Decoding the block finds any damage.
	return sim.Time(t)
}

// observation is the reverse of appendObservation.
func (d *reader) observation(o, before *sim.Observation, kinds int) {
	flags := d.Uint8()
	*o = *before
	o.Index++
	o.Row = nil
	if flags&obsEvent != 0 {
		o.Time += sim.Time(d.Uvarint())
		o.Entity ^= sim.EntityID(d.Uvarint())
		o.Key = predictedKey(o, before)
		o.Index = 0
	}
	if flags&obsKey != 0 {
		o.Key = d.Uint64()
	}
	if flags&obsSeq != 0 {
		o.Seq = d.Uvarint()
	}
	if flags&obsIndex != 0 {
		o.Index = uint32(d.Uvarint())
	}
	if flags&obsSeries != 0 {
		o.Series = uint16(d.Uvarint())
	}
	if flags&obsKind != 0 {
		o.Kind = d.kind(kinds)
		o.Op = sim.Op(d.Uint8())
	}
	if flags&obsValue != 0 {
		o.Value = math.Float64frombits(bits.ReverseBytes64(d.Uvarint()))
	}
	if flags&obsRow != 0 {
		o.Row = d.blob()
	}
}

// observations fills list with a block's observations of program p, of which none may be before
// time done. Their rows alias the frame.
func (d *reader) observations(p *sim.Program, list []sim.Observation, done sim.Time) {
	before := new(sim.Observation)
	for i := range list {
		o := &list[i]
		d.observation(o, before, len(p.Kinds))
		valid := int(o.Series) < len(p.Series) && (o.Op <= sim.OpRow || o.Op == places.Op || o.Op == sums.Op)
		if o.Series == sim.TraceSeries {
			valid = o.Op <= sim.OpMove || o.Op == agents.OpExported
		}
		switch {
		case d.Err() != nil:
			return
		case !valid:
			d.fail("observation of series %d (of %d) with operation %d", o.Series, len(p.Series), o.Op)
		case o.Time < done:
			d.fail("observation at %v, but everything before %v has already been delivered", o.Time, done)
		}
		before = o
	}
}
