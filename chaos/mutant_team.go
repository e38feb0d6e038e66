package chaos

import "github.com/simnode/simnode/internal/protocol/control"

// applied returns the state that the log arrives at in place of after.
func (m *Mutant) applied(before, after *control.State) *control.State {
	if m == nil || m.start == nil {
		return after
	}
	for _, job := range after.Jobs {
		if job.Epoch != 0 && before.Job(job.ID).Epoch == 0 {
			m.start(job, before) // nobody has seen this copy of the job yet
		}
	}
	return after
}

// executor returns the executor that an agent drives.
func (m *Mutant) executor(e *executor) control.Executor {
	if m.says("job not dropped") {
		return clinging{e}
	}
	return e
}

// clinging is an executor that keeps a job when it should drop it.
type clinging struct{ *executor }

// Drop implements control.Executor.
func (clinging) Drop(string) {}
