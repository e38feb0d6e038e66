package server

import (
	"os"

	"github.com/prometheus/procfs"
)

// ticksPerSecond is USER_HZ, the unit of processor time in /proc.
const ticksPerSecond = 100

// readProcesses reports false if /proc cannot be read.
func readProcesses() (use processUse, ok bool) {
	before, err := ownStat()
	if err != nil {
		return use, false
	}
	all, err := procfs.AllProcs()
	if err != nil {
		return use, false
	}
	use.ownSeconds = before.CPUTime()
	use.ownBytes = before.ResidentMemory()
	use.workerSeconds = float64(before.CUTime+before.CSTime) / ticksPerSecond
	for _, p := range all {
		if stat, err := p.Stat(); err == nil && stat.PPID == os.Getpid() {
			use.workerSeconds += stat.CPUTime()
			use.workerBytes += stat.ResidentMemory()
		}
	}
	after, err := ownStat()
	use.isComplete = err == nil && after.CUTime == before.CUTime && after.CSTime == before.CSTime
	return use, true
}

func ownStat() (procfs.ProcStat, error) {
	self, err := procfs.Self()
	if err != nil {
		return procfs.ProcStat{}, err
	}
	return self.Stat()
}
