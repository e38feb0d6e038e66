package server

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/limits"
)

// clockTicks is the number of ticks per second in /proc, on every architecture that Go supports.
const clockTicks = 100

// nodeUsage is the resource use of a node's process and its children, which compute a sweep's runs.
type nodeUsage struct {
	// Time is the wall time of the reading in Unix milliseconds.
	Time int64 `json:"time_ms"`
	// Processor is the processor time since the process started, in seconds.
	Processor  float64 `json:"processor_s"`
	Processors int     `json:"processors"`
	// Memory is the resident memory in bytes.
	Memory int64 `json:"memory_bytes"`
	// MemoryLimit is the memory of the container or machine in bytes, or 0 if that is unknown.
	MemoryLimit int64 `json:"memory_limit_bytes"`
}

// readUsage returns nil on a system without /proc.
func readUsage() *nodeUsage {
	u := &nodeUsage{Time: time.Now().UnixMilli(), Processors: limits.Processors()}
	if !u.addProcess(os.Getpid()) {
		return nil
	}
	_, u.MemoryLimit = limits.MemoryGauge()()
	// The pattern is valid, and a thread or child that has just ended adds nothing.
	lists, _ := filepath.Glob("/proc/self/task/*/children")
	for _, list := range lists {
		children, _ := os.ReadFile(list)
		for child := range strings.FieldsSeq(string(children)) {
			if pid, err := strconv.Atoi(child); err == nil {
				u.addProcess(pid)
			}
		}
	}
	return u
}

// addProcess adds the use of a process, and reports whether the process exists.
func (u *nodeUsage) addProcess(pid int) bool {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return false
	}
	u.Processor += processorSeconds(string(stat))
	u.Memory += limits.Resident(pid)
	return true
}

// processorSeconds reads the text of /proc/PID/stat. The time includes children that have ended.
func processorSeconds(stat string) float64 {
	// These are the positions of utime and cstime after the name, which may contain spaces.
	const first, last = 11, 14
	fields := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])
	if len(fields) <= last {
		return 0
	}
	ticks := int64(0)
	for _, field := range fields[first : last+1] {
		n, _ := strconv.ParseInt(field, 10, 64) // 0 if malformed
		ticks += n
	}
	return float64(ticks) / clockTicks
}
