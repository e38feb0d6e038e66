package server

import (
	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/sim"
)

// startWallClock starts the model's wall-clock events. The recording runs them, because a job has
// exactly one recording and the events must not run on every member.
func (r *recording) startWallClock() (stop func()) {
	id := r.task.job.ID
	if from := r.task.job.Restore; from != nil {
		r.reached.Store(int64(from.At))
	}
	progress := func() api.Progress {
		p := api.Progress{Now: min(sim.Time(r.reached.Load()), r.task.plan.Program.End)}
		if job := r.job(id); job != nil {
			p.Phase, p.Pace = job.Phase, job.Pace
		}
		return p
	}
	warn := func(warning string) { r.log.Warn(warning, "job", id) }
	return live.StartWallClock(r.task.plan.Program.WallClock, progress, warn)
}
