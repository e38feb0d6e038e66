package session

import (
	"os"
	"strconv"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/version"
)

// Environment variables of the subprocess that repairs a checkpoint store: its task, which package
// checkpoint sets, and the process ID of its parent.
const (
	probeVariable  = "SIMNODE_CHECKPOINT_PROBE"
	parentVariable = "SIMNODE_PARENT"
)

// Init must be the first call in main, and in TestMain, of a program that uses run directories.
// After a crash, the checkpoints are repaired in a subprocess of the same program, in which Init
// does the work and exits. The subprocess exits with its parent, so that it never writes to a
// directory that the next run has opened.
func Init() {
	version.RestoreName()
	parent := os.Getenv(parentVariable)
	if err := os.Setenv(parentVariable, strconv.Itoa(os.Getpid())); err != nil {
		panic(err) // unreachable: the name is valid
	}
	if os.Getenv(probeVariable) != "" {
		go func() {
			for strconv.Itoa(os.Getppid()) == parent {
				time.Sleep(time.Millisecond)
			}
			os.Exit(1)
		}()
	}
	checkpoint.Probing()
}
