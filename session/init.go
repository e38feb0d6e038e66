package session

import (
	"os"
	"strconv"
	"time"

	"github.com/simnode/simnode/checkpoint"
)

// Variables that a process has which puts a folder of checkpoints in order: what it is to do, from package
// checkpoint, and the process that started it.
const (
	probeVariable  = "SIMNODE_CHECKPOINT_PROBE"
	parentVariable = "SIMNODE_PARENT"
)

// Init must be the first call in main, and in TestMain, of a program that uses run directories. After a crash, the
// checkpoints are repaired in a second process of the same program; there, Init does the work and exits. That process
// ends with its parent, so that it never writes to a directory that the next run has opened.
func Init() {
	parent := os.Getenv(parentVariable)
	if err := os.Setenv(parentVariable, strconv.Itoa(os.Getpid())); err != nil {
		panic(err) // the name is no name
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
