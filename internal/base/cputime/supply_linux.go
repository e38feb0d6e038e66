package cputime

import (
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// processorTimes returns the idle time and the whole time of the processors on which this process
// may run, or zeros.
func processorTimes() (idle, all time.Duration) {
	var allowed unix.CPUSet
	proc, err := procfs.NewDefaultFS()
	if err != nil || unix.SchedGetaffinity(0, &allowed) != nil {
		return 0, 0
	}
	stat, err := proc.Stat()
	if err != nil {
		return 0, 0
	}
	duration := func(seconds float64) time.Duration { return time.Duration(seconds * 1e9) }
	for number, t := range stat.CPU {
		if allowed.IsSet(int(number)) {
			idle += duration(t.Idle + t.Iowait)
			all += duration(t.Idle + t.Iowait + t.User + t.Nice + t.System + t.Steal)
		}
	}
	return idle, all
}
