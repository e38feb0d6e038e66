package server

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/limits"
)

// resources collects the processor time and memory of this node. Its own process has the standard
// names of Prometheus, which common dashboards expect.
func (c *collector) resources(s samples) {
	collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}).Collect(s.to)
	collectWorkerProcesses(s)
	if used, limit := limits.MemoryGauge()(); limit > 0 {
		s.gauge("memory_used_bytes", "Memory in use in the cgroup or machine.", float64(used))
		s.gauge("memory_limit_bytes", "Memory of the cgroup or machine.", float64(limit))
	}
}

// collectWorkerProcesses collects the usage of the processes that run the replications of sweeps.
func collectWorkerProcesses(s samples) {
	use, ok := readProcesses()
	if !ok {
		return
	}
	s.gauge("sweep_workers_memory_bytes", "Resident memory of the worker processes of sweeps.",
		float64(use.workerBytes))
	if use.isComplete { // Prometheus would take a lower value for a reset of the counter
		s.put(prometheus.CounterValue, "sweep_workers_cpu_seconds_total",
			"Processor time of the worker processes of sweeps, including those that have exited.", use.workerSeconds)
	}
}

// sweeps collects the progress of sweeps. The results of ended sweeps are included, so that a
// sweep that ends between two scrapes still shows its failures.
func (c *collector) sweeps(s samples) {
	for _, job := range c.n.machine.state.Load().Jobs {
		switch running := c.n.sweeper.Progress(job.ID); {
		case !job.Spec.Sweep:
		case job.Phase.Ended():
			if r := c.n.ended.describe(job).result; r != nil {
				s.sweep(job.ID, r.Sweep)
			}
		case running != nil:
			s.sweep(job.ID, running.Runs())
		}
	}
}

func (s samples) sweep(job string, p api.SweepProgress) {
	s.gauge("sweep_runs_finished", "Finished runs, including failed ones.",
		float64(p.Runs), jobLabel, job)
	s.gauge("sweep_runs_failed", "Failed runs.", float64(p.Failed), jobLabel, job)
	s.gauge("sweep_runs_left", "Remaining runs; an estimate if the sweep stops by precision.",
		float64(p.Left), jobLabel, job)
}
