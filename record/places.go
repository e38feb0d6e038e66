package record

import (
	"encoding/binary"
	"math"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

// Places returns an even sample of up to 2,048 of the positions at which a series was observed. It
// is empty without Options.Places. since is 0, unless the recording was resumed at that time from a
// state without places.
func (r *Recorder) Places(series int) (sample []sim.Vec, since sim.Time) {
	if series >= 0 && series < len(r.places) {
		for _, p := range r.places[series].Places {
			sample = append(sample, p.Position())
		}
	}
	return sample, r.placedSince
}

// LeastRank returns the rank below which no further place of a series joins its sample. It
// implements node.Reducer.
func (r *Recorder) LeastRank(series int) uint8 {
	if series < 0 || series >= len(r.places) {
		return 0
	}
	return r.places[series].Least
}

func (r *Recorder) place(o *sim.Observation) {
	if int(o.Series) < len(r.places) {
		r.places[o.Series].Add(places.Place{Rank: places.Rank(o), Bits: math.Float64bits(o.Value)})
	}
}

func (r *Recorder) appendPlaces(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(r.placedSince))
	for i := range r.places {
		s := &r.places[i]
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(s.Least)), uint64(len(s.Places)))
		for _, p := range s.Places {
			b = binary.LittleEndian.AppendUint64(append(b, p.Rank), p.Bits)
		}
	}
	return b
}

func (s *saved) readPlaces(r *reader) {
	s.placedSince = sim.Time(r.integer(int64(s.now)))
	s.places = make([]places.Sample, len(s.series))
	for i := range s.places {
		s.places[i].Least = uint8(r.integer(places.TopRank + 1))
		for range r.integer(places.Most) {
			s.places[i].Add(places.Place{Rank: uint8(r.integer(places.TopRank)), Bits: r.Uint64()})
		}
	}
}
