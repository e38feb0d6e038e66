package server

import (
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// startWallClock starts the model's wall-clock events. The recording runs them, because a job has
// exactly one recording and the events must not run on every member.
func (r *recording) startWallClock() (stop func()) {
	id := r.task.job.ID
	if from := r.task.job.Restore; from != nil {
		r.reached.Store(int64(from.At))
	}
	progress := func() session.Progress {
		p := session.Progress{Now: min(sim.Time(r.reached.Load()), r.task.plan.Program.End)}
		if job := r.job(id); job != nil {
			p.Phase, p.Pace = job.Phase, job.Pace
		}
		return p
	}
	return r.task.plan.StartWallClock(progress, func(warning string) { r.log.Warn(warning, "job", id) })
}
