// Package annex declares two plain structs that released signatures know under this path. Use their
// aliases, sim.Volume and sim.ForgottenInputs, and add nothing here.
package annex

// Volume is a space around an entity, such as the coverage of a sensor. At each of some distances,
// it reaches from a floor up to a ceiling. It is empty where the two are equal.
type Volume struct {
	// Bearing is the middle of the volume's sector, in degrees clockwise from north.
	Bearing float64 `json:"bearing_deg"`
	// Angle is the width of the sector in degrees, which is 360 for a whole circle.
	Angle float64 `json:"angle_deg"`
	// Distances are measured from the entity over the ground, in metres and in ascending order.
	Distances []float32 `json:"distances_m"`
	// Ceilings holds an altitude in metres for each distance.
	Ceilings []float32 `json:"ceilings_m"`
	// Floors holds rows like Ceilings: either one row for all bearings, or rows at equal steps
	// from one edge of the sector to the other, clockwise.
	Floors [][]float32 `json:"floors_m"`
}

// Forgotten describes the inputs of participants that left a journal when it rolled over.
type Forgotten[Time any] struct {
	// Before is the time before which the inputs are gone, or 0.
	Before Time `json:"before"`
	// Count is how many of the inputs that Journal.Extend was given are gone.
	Count int `json:"count"`
	// Next holds, for each participant, a sequence number above those of its forgotten inputs.
	Next map[string]uint64 `json:"next,omitempty"`
	// Segment names the stored copy of the inputs that left last, or is empty if there is none.
	Segment string `json:"segment,omitempty"`
}
