package sweep

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"sync"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/stuck"
)

// stuckNote is what a worker writes between replies, about a call of the model that has not
// returned. The worker cannot be asked later, since it is killed at its timeout.
type stuckNote struct {
	// Stuck describes the call. It is empty once the call has returned.
	Stuck string
	// Warn is set if Stuck is a warning for the user.
	Warn bool
}

// workerOutput writes a worker's replies and notes, each on a line of its own.
type workerOutput struct {
	mu  sync.Mutex
	out io.Writer
}

func (o *workerOutput) send(message any) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	return json.NewEncoder(o.out).Encode(message)
}

// watchModel writes notes about the runs that the calling goroutine makes with ctx, until end is
// called. It ignores write errors, since writing the next reply will fail too.
func (o *workerOutput) watchModel() (ctx context.Context, end func()) {
	watch := stuck.NewWatch()
	watch.Eager = true
	ctx, _ = watch.Include(context.Background()) // the goroutine does nothing else
	warn := func(warning string) { _ = o.send(stuckNote{Stuck: warning, Warn: true}) }
	noted := false
	return ctx, watch.Follow(ctx, warn, func(t *stuck.Timer) {
		if t.Call.Found() {
			_ = o.send(stuckNote{Stuck: t.Call.String()})
		} else if noted {
			_ = o.send(stuckNote{})
		}
		noted = t.Call.Found()
	})
}

// takeNote handles a line of the worker's output during a task, if the line holds a stuckNote.
func (w *process) takeNote(line []byte, task Row) {
	var note stuckNote
	start := bytes.Index(line, []byte(`{"Stuck":`))
	if start < 0 || json.Unmarshal(line[start:], &note) != nil {
		return
	}
	w.stuck = note.Stuck
	if note.Warn {
		w.notify(diagnosis.WarningMark + fmt.Sprintf("in %s, %s",
			w.runName(task.Point, task.Replication), note.Stuck))
	}
}

// heldUpBy appends the description of a stuck call, if any, to the error of a run that has timed
// out.
func (r Row) heldUpBy(call string) Row {
	if call == "" {
		return r
	}
	return r.failedWith(r.Error + ": " + call)
}

// SetNotify sets the function that receives messages about runs that are stuck or lack memory. It
// must be called before Run, and notify must be safe for concurrent use.
func (p *Pool) SetNotify(notify func(message string)) { p.guard.notify = notify }
