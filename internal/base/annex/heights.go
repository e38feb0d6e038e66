package annex

// Terrain is the ground of a scenario, for the live view.
type Terrain struct {
	// Box is the least x and y, and the greatest, of the centres of its cells. A longitude may run
	// on beyond 180.
	Box           [4]float64
	Columns, Rows int
	// Height returns the altitude of the ground in metres, and may be called concurrently.
	Height func(x, y float64) float64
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
