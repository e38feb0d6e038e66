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

// PlaceValues returns the value that was observed at each of the Places of a series. It is NaN for
// the row of a table, and for a place from a saved state without values.
func (r *Recorder) PlaceValues(series int) (values []float64) {
	if series >= 0 && series < len(r.places) {
		for _, p := range r.places[series].Places {
			values = append(values, p.Value)
		}
	}
	return values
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
	if int(o.Series) < len(r.places) && !r.series[o.Series].isFinal() {
		r.places[o.Series].Add(places.From(o))
	}
}

func (r *Recorder) appendPlaces(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(r.placedSince))
	for i := range r.places {
		s := &r.places[i]
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(s.Least)), uint64(len(s.Places)))
		for _, p := range s.Places {
			b = binary.LittleEndian.AppendUint64(append(b, p.Rank), p.Bits)
			b = binary.LittleEndian.AppendUint64(b, math.Float64bits(p.Value))
		}
	}
	return b
}

func (s *saved) readPlaces(r *reader, hasValues bool) {
	s.placedSince = sim.Time(r.integer(int64(s.now)))
	s.places = make([]places.Sample, len(s.series))
	if s.model == nil {
		for i := range s.places {
			s.places[i] = readSample(r, hasValues)
		}
		return
	}
	for _, i := range s.model.seriesNow {
		sample := readSample(r, hasValues)
		if i != undeclared {
			s.places[i] = sample
		}
	}
}

func readSample(r *reader, hasValues bool) (sample places.Sample) {
	sample.Least = uint8(r.integer(places.TopRank + 1))
	for range r.integer(places.Most) {
		p := places.Place{Rank: uint8(r.integer(places.TopRank)), Bits: r.Uint64(), Value: math.NaN()}
		if hasValues {
			p.Value = math.Float64frombits(r.Uint64())
		}
		sample.Add(p)
	}
	return sample
}
