package summary

import (
	"fmt"
	"time"

	"github.com/simnode/simnode/sim"
)

// SoFar names the checkpoint from which the results of an unfinished run come.
type SoFar struct {
	Checkpoint uint64 `json:"checkpoint"`
	// Written is the time at which the run wrote the checkpoint.
	Written time.Time `json:"written"`
	// PlannedEnd is the end of the run's scenario, in seconds.
	PlannedEnd float64 `json:"planned_end_s"`
}

// soFarLine says how far the results reach, or is empty unless they are results so far.
func (s *Summary) soFarLine() string {
	if s.SoFar == nil {
		return ""
	}
	return fmt.Sprintf("Results so far: up to %v of %v, from checkpoint %d of %s.", s.End,
		sim.FromSeconds(s.SoFar.PlannedEnd), s.SoFar.Checkpoint, s.SoFar.Written.Format(time.RFC3339))
}
