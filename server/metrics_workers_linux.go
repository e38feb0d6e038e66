package server

import (
	"os"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/procfs"
)

// ticksPerSecond is USER_HZ, the unit of processor time in /proc.
const ticksPerSecond = 100

// collectWorkerProcesses collects the usage of this process's children, which run the
// replications of sweeps.
func collectWorkerProcesses(s samples) {
	before, err := ticksOfEndedChildren()
	if err != nil {
		return
	}
	processes, err := procfs.AllProcs()
	if err != nil {
		return
	}
	seconds := float64(before) / ticksPerSecond
	resident := 0
	for _, p := range processes {
		if stat, err := p.Stat(); err == nil && stat.PPID == os.Getpid() {
			seconds += stat.CPUTime()
			resident += stat.ResidentMemory()
		}
	}
	s.gauge("sweep_workers_memory_bytes", "Resident memory of the worker processes of sweeps.",
		float64(resident))
	// A child that ended during the scan may be missing from the sum. Prometheus would take the
	// lower value for a reset of the counter.
	if after, err := ticksOfEndedChildren(); err == nil && after == before {
		s.put(prometheus.CounterValue, "sweep_workers_cpu_seconds_total",
			"Processor time of the worker processes of sweeps, including ended ones.", seconds)
	}
}

func ticksOfEndedChildren() (int, error) {
	self, err := procfs.Self()
	if err != nil {
		return 0, err
	}
	stat, err := self.Stat()
	return stat.CUTime + stat.CSTime, err
}
