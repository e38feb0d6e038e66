package annex

import "math"

// Terrain is the ground of a scenario, for the live view.
type Terrain struct {
	// Box is the least x and y, and the greatest, of the centres of its cells. A longitude may run
	// on beyond 180.
	Box           [4]float64
	Columns, Rows int
	// Height returns the altitude of the ground in metres, and may be called concurrently.
	Height func(x, y float64) float64 `json:"-"`
	// Heights takes the place of Height once it is sampled. It holds the rows, from the least y.
	Heights []float32
}

// Sampled returns the ground at up to 512 by 512 points. A smaller grid keeps its own cells.
func (t *Terrain) Sampled() *Terrain {
	if t == nil || t.Height == nil {
		return t
	}
	s := &Terrain{Box: t.Box, Columns: min(max(t.Columns, 2), 512), Rows: min(max(t.Rows, 2), 512)}
	along := func(axis, i, count int) float64 {
		return t.Box[axis] + (t.Box[axis+2]-t.Box[axis])*float64(i)/float64(count-1)
	}
	for i := range s.Rows * s.Columns {
		height := t.Height(along(0, i%s.Columns, s.Columns), along(1, i/s.Columns, s.Rows))
		s.Heights = append(s.Heights, float32(math.Round(10*height)/10))
	}
	return s
}

// Volume is the space that a sensor covers: at each of Distances from the sensor over the ground,
// the altitudes from a floor to a ceiling. Where the two are equal, nothing is covered. Lengths are
// in metres.
type Volume struct {
	// Bearing is the middle of its sector, clockwise from north, and Angle the width, in degrees.
	Bearing   float64   `json:"bearing_deg"`
	Angle     float64   `json:"angle_deg"`
	Distances []float32 `json:"distances_m"`
	Ceilings  []float32 `json:"ceilings_m"`
	// Floors has one row for all bearings, or rows at equal steps from one edge of the sector to
	// the other, clockwise.
	Floors [][]float32 `json:"floors_m"`
}

// VolumeHolder is embedded in figures. Its function is called only for a view in three dimensions,
// after the model has returned the figure, and may return nil.
type VolumeHolder = Holder[func() *Volume]
