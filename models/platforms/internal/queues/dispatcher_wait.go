package queues

import (
	"slices"

	"github.com/simnode/simnode/platform"
)

// awaitedTask is the latest task that a process has added in a wait.
type awaitedTask struct {
	Arrival int64
	By      platform.Caller
}

// taskWaits lets a process wait until the task that it adds is finished or refused.
type taskWaits struct {
	ends *platform.Ends[taskNews]
	// tasks is nil unless a process of the template does so.
	tasks *platform.State[[]awaitedTask]
}

func (d *dispatcher) declareWaits(add *platform.Member) {
	d.finished.Keep()
	d.refused.Keep()
	w := &d.waits
	w.ends = platform.DefineEnds(add, func(news *taskNews) bool { return news.Reason != 0 })
	d.slot.Later(func() {
		if w.ends.IsAwaited(d.slot.Template()) {
			w.tasks = new(platform.DefineState[[]awaitedTask](d.slot))
		}
	})
}

// begin notes the number that the task of the running command is about to get.
func (w *taskWaits) begin(p *platform.Platform, arrival int64) {
	if w.tasks == nil || p.Caller() == 0 {
		return
	}
	tasks := w.tasks.Of(p)
	*tasks = slices.DeleteFunc(*tasks, func(t awaitedTask) bool { return t.By == p.Caller() })
	*tasks = append(*tasks, awaitedTask{arrival, p.Caller()})
}

// end ends the wait for a task, if there is one.
func (w *taskWaits) end(p *platform.Platform, arrival int64, news *taskNews) {
	if w.tasks == nil {
		return
	}
	tasks := w.tasks.Of(p)
	if i := slices.IndexFunc(*tasks, func(t awaitedTask) bool { return t.Arrival == arrival }); i >= 0 {
		w.ends.End(p, (*tasks)[i].By, *news)
		*tasks = slices.Delete(*tasks, i, i+1)
	}
}
