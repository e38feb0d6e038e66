package stuck

import (
	"context"
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

const (
	// The ages at which a handler and any other call get their first warning.
	slowHandler = 10 * time.Second
	slowOther   = time.Minute
	// slowStop is how long any call may hold up a stop without a warning.
	slowStop = 2 * time.Second

	notReturned = "has not returned"
)

// Timer decides from successive polls when a call gets a warning, and when a stop is overdue.
type Timer struct {
	// Call is the result of the last poll.
	Call Call
	// Warning is the latest warning about Call, or empty.
	Warning string
	// warnedAt is the age of Call at that warning.
	warnedAt time.Duration
	// stopPolls counts the consecutive polls at which the run was stopping.
	stopPolls int
}

// Note takes the result of a poll, and reports whether there is a new Warning. A warning is
// repeated whenever the age of its call has doubled.
func (t *Timer) Note(call Call, stopping bool) (warn bool) {
	if call.What != t.Call.What || call.Age <= t.Call.Age {
		t.Warning = ""
		t.warnedAt = 0
	}
	t.Call = call
	t.stopPolls++
	if !stopping {
		t.stopPolls = 0
	}
	slow := call.Age >= slowOther || (call.IsHandler && call.Age >= slowHandler) || t.Overdue(slowStop)
	if !slow || call.Age < 2*t.warnedAt {
		return false
	}
	t.warnedAt = max(call.Age, slowHandler)
	t.Warning = fmt.Sprintf("%s %s for %v; stack: %s", call.What, notReturned, call.Age, call.Stack)
	return true
}

// Overdue reports whether one call has held up a stop for the grace period.
func (t *Timer) Overdue(grace time.Duration) bool {
	return t.Call.Found() && min(t.Call.Age, time.Duration(t.stopPolls-1)*PollEvery) >= grace
}

// Follow polls on a new goroutine until end is called. After each poll, it calls warn if there is a
// new warning, and then calls see. The run counts as stopping once ctx is done.
func (w *Watch) Follow(ctx context.Context, warn func(string), see func(*Timer)) (end func()) {
	return wait.Beside(context.Background(), func(following context.Context) {
		var timer Timer
		for wait.Sleep(following, PollEvery) == nil {
			stopping := ctx.Err() != nil
			if timer.Note(w.Poll(stopping || w.Eager), stopping) {
				warn(timer.Warning)
			}
			see(&timer)
		}
	})
}
