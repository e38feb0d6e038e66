package cli

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/simnode/simnode/checkpoint"
)

// hungAfter is how long the disk of a run folder may take no changes until the run is given up.
const hungAfter = time.Minute

// partingFor is how long it may take to end what does not wait for the disk.
const partingFor = 5 * time.Second

// hungError ends a run whose disk does not answer. It is the cause with which what was left behind is told to end.
type hungError struct {
	program, dir string
	error
}

func (e *hungError) Error() string {
	return fmt.Sprintf("%v. The run was aborted, but its checkpoints are safe; once the disk responds, resume with: %s resume %s",
		e.error, e.program, shown(e.dir))
}

// unlessHung does what uses a run folder, and leaves it behind when the disk of the folder hangs: nothing can wake who waits
// for such a disk.
func (e *env) unlessHung(ctx context.Context, dir string, do func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	hung := make(chan error, 1)
	defer checkpoint.WatchDisk(dir, e.disk, cmp.Or(e.hungAfter, hungAfter), func(err error) { hung <- err })()
	done := make(chan error, 1)
	go func() { done <- do(ctx) }()
	select {
	case err := <-done:
		return err
	case err := <-hung:
		err = &hungError{e.program, dir, err}
		cancel(err)
		select { // the processes of a run on nodes end
		case <-done:
		case <-time.After(partingFor):
		}
		return err
	}
}
