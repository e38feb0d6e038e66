package session

import (
	"context"
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

// slowAfter is how long writing a checkpoint may take before the user is warned.
const slowAfter = 10 * time.Second

// watchSlow warns of a slow operation until end is called: after slowAfter, and again each time the
// elapsed time has doubled. An unresponsive disk returns no error, so the user would otherwise see
// nothing. what describes the operation, and meanwhile is appended to each warning.
func watchSlow(what, meanwhile string, warn func(line string)) (end func()) {
	return wait.Beside(context.Background(), func(ctx context.Context) {
		for pause, took := slowAfter, slowAfter; wait.Sleep(ctx, pause) == nil; pause, took = took, 2*took {
			warn(fmt.Sprintf("%s (%v so far): the disk is very slow or unresponsive%s", what, took, meanwhile))
		}
	})
}
