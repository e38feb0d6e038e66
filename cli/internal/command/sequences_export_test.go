//go:build unix && !nocloud

package command

import (
	"context"
	"io"
	"math"
	"os"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

// RunCheaply is Run for thousands of commands. Sweeps share their worker processes, and the store of
// checkpoints neither waits for the disk nor reserves space on it.
func RunCheaply(ctx context.Context, args []string, stdout, stderr io.Writer, spares *sweep.Spares, models ...sim.Model) int {
	disk := checkpoint.Disk{
		Free: func(string) (bytes, inodes uint64, err error) { return math.MaxUint64, math.MaxUint64, nil },
		Sync: func(*os.File) error { return nil },
	}
	e := &Env{
		Console: Console{Stdout: stdout, Stderr: stderr, FirstLine: time.Hour},
		Models:  models,
		hooks:   testHooks{disk: disk},
	}
	e.life.spares = spares
	return e.execute(ctx, append([]string{"simnode"}, args...))
}
