package annex

import "sync/atomic"

// Roll is what a sim.Journal has for rolling over. Package internal/live/journal uses it.
type Roll[Time any] struct {
	// Forgotten is nil until the journal has rolled over.
	Forgotten atomic.Pointer[Forgotten[Time]]
	// Forget drops inputs, and sets Forgotten.
	Forget func(Forgotten[Time])
}

// Forgotten describes the inputs of participants that have left a journal.
type Forgotten[Time any] struct {
	// Before is the time before which the inputs are gone, or 0.
	Before Time `json:"before"`
	// Count is how many of the inputs that Journal.Extend counts are gone.
	Count int `json:"count"`
	// Next holds, for each participant, a sequence number above those that are gone.
	Next map[string]uint64 `json:"next,omitempty"`
	// Segment names the stored copy of the inputs that left last, or is empty if there is none.
	Segment string `json:"segment,omitempty"`
}
