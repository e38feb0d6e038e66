// Package oom detects that a job does not fit into a node's memory: either while the memory fills
// up, or afterwards, from a note that the dead process has left.
package oom

import (
	"fmt"
	"os"
	"runtime/debug"
	"time"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/limits"
)

const (
	// fullPercent is the share of the limit at which memory counts as full. It is above 90 %, the
	// level at which garbage collection keeps a healthy process.
	fullPercent = 95
	// leastOwnPercent is the share of the used memory below which a process is not to blame.
	leastOwnPercent = 10
	// fastestGrowth is the assumed maximum growth of a process, in bytes per millisecond.
	fastestGrowth = 4 << 20
	// The bounds of the time between two samples.
	minPause = 20 * time.Millisecond
	maxPause = time.Second
)

// Sample is a reading of the memory in bytes. Limit is 0 if nothing is known.
type Sample struct {
	// Used and Limit describe the cgroup or the machine.
	Used, Limit int64
	// Own is the part of Used that this process holds.
	Own int64
}

func (s Sample) String() string {
	return fmt.Sprintf("%s of %s in use", bytesize.MiB(s.Used), bytesize.MiB(s.Limit))
}

// isFull reports whether the memory would be nearly used up after growing by growth bytes, and this
// process holds a considerable share of it.
func (s Sample) isFull(growth int64) bool {
	return s.Limit > 0 && s.Used+growth >= s.Limit/100*fullPercent && s.isOwn()
}

func (s Sample) isOwn() bool { return s.Own >= s.Used/100*leastOwnPercent }

// System is the memory of a process.
type System struct {
	Read func() Sample
	// Collect returns all garbage to the operating system.
	Collect func()
	// Kills counts the processes of the cgroup that were killed for lack of memory.
	Kills func() int64
}

// ThisProcess returns the real System.
func ThisProcess() *System {
	gauge := limits.MemoryGauge()
	read := func() Sample {
		used, limit := gauge()
		return Sample{Used: used, Limit: limit, Own: limits.Resident(os.Getpid())}
	}
	return &System{Read: read, Collect: debug.FreeOSMemory, Kills: limits.Kills}
}

// Guard follows the memory of one node. It is not safe for concurrent use.
type Guard struct {
	system *System
	path   string
	// note is what the file at path holds.
	note note
	last Sample
	// floor is Sample.Own after the first collection that has left the memory full, or 0.
	floor int64
	// keepsCrash is set after KeepCrashOutput.
	keepsCrash bool
}

// Check takes a sample while a job is running. It returns an error if the memory is full even after
// garbage collection and the process is still growing. A job that only just fits may continue.
func (g *Guard) Check(job string) error {
	s := g.system.Read()
	g.record(job, s)
	if !s.isFull(0) {
		g.floor = 0
		return nil
	}
	step := s.Limit / 100
	if s.Own < g.floor+step {
		return nil
	}
	g.system.Collect()
	s = g.system.Read()
	g.record(job, s)
	switch {
	case !s.isFull(0):
		g.floor = 0
	case g.floor == 0:
		g.floor = s.Own
	case s.Own >= g.floor+step:
		return fmt.Errorf("%v, and growing", s)
	}
	return nil
}

// Pause returns the time until the next Check, which shrinks as the memory fills up.
func (g *Guard) Pause() time.Duration {
	if g.last.Limit == 0 {
		return maxPause
	}
	untilFull := time.Duration((g.last.Limit-g.last.Used)/fastestGrowth) * time.Millisecond
	return min(max(untilFull, minPause), maxPause)
}
