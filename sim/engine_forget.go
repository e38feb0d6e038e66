package sim

import (
	"fmt"
	"slices"
)

// Forgotten describes the inputs of participants that have left a [Journal] when it rolled over.
type Forgotten struct {
	// Before is the time before which the inputs are gone, or 0.
	Before Time `json:"before"`
	// Count is how many of the inputs that Extend counts are gone.
	Count int `json:"count"`
	// Next holds, for each participant, a sequence number above those that are gone.
	Next map[string]uint64 `json:"next,omitempty"`
	// Segment names the stored copy of the inputs that left last, or is empty if there is none.
	Segment string `json:"segment,omitempty"`
}

// Forget drops the inputs that f describes, unless later ones are gone already. The fence must not
// be before f.Before while the journal has or will get inputs of participants for earlier times.
func (j *Journal) Forget(f Forgotten) {
	if f.Before <= j.Forgotten().Before {
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.forgotten.Store(new(f))
	j.sent = max(j.sent, f.Count)
	// Readers still have the old list, so it is not changed.
	n := countBefore(j.final, f.Before)
	var listed []Input
	for _, in := range j.final[:n] {
		if in.listed {
			listed = append(listed, in)
		}
	}
	j.final = slices.Concat(listed, j.final[n:])
}

// Forgotten returns what Forget was given last. The caller must not change its map.
func (j *Journal) Forgotten() Forgotten {
	if j != nil {
		if f := j.forgotten.Load(); f != nil {
			return *f
		}
	}
	return Forgotten{}
}

// CheckFrom returns an error if the journal lacks inputs that a run from t on needs.
func (j *Journal) CheckFrom(t Time) error {
	if before := j.Forgotten().Before; t < before {
		return fmt.Errorf("the run's journal has rolled over and lacks the inputs before %v, so the run cannot be "+
			"repeated from %v: start from a checkpoint, with resume --at or sweep --from", before, t)
	}
	return nil
}
