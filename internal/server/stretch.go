package server

import (
	"slices"

	"github.com/simnode/simnode/internal/live/stretched"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// stretchOf returns api.Progress.Stretch for a job that has reached a time.
func stretchOf(job *control.Job, now sim.Time) int {
	if job == nil || !job.Gate.IsGoverned() {
		return 0
	}
	return stretched.Present(now, slices.Concat([][]sim.Input{job.Gate.Stretches}, job.Gate.Pages)...)
}
