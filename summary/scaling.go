package summary

import (
	"bytes"
	"cmp"
	"fmt"
)

// Scaling holds the times that a run would take on various numbers of cores. The times are computed
// from the run's work and critical path on one worker, and ignore the cost of sharing memory
// between cores.
type Scaling struct {
	// Cores starts with 1, for which the time is the measured work.
	Cores  []int        `json:"cores"`
	Stages []StageTimes `json:"stages"`
	Total  StageTimes   `json:"total"`
	// Sync is "conservative", "speculative", or "both" if the run has given speculation up.
	Sync string `json:"sync"`
	// ProcessorShare is the share of the wall time for which the run had a processor.
	ProcessorShare float64 `json:"processor_share"`
	// Slowed is set if ProcessorShare is low. The times do not include the waits for a processor.
	Slowed bool `json:"slowed,omitempty"`
}

// StageTimes holds the seconds that a stage adds to a run.
type StageTimes struct {
	Name string `json:"name"`
	// Computed has a time for each entry of Scaling.Cores.
	Computed []float64 `json:"computed_s"`
	// CriticalPath is the time on an unlimited number of cores.
	CriticalPath float64 `json:"critical_path_s"`
}

func (s *Scaling) print(b *bytes.Buffer) {
	fmt.Fprintf(b, "computed seconds\n  %-18s", "cores")
	for _, cores := range s.Cores {
		fmt.Fprintf(b, " %7d", cores)
	}
	fmt.Fprintln(b, "  critical path")
	for _, stage := range s.Stages {
		stage.print(b)
	}
	s.Total.print(b)
	method := map[string]string{"speculative": "with speculation", "both": "which speculated for a while"}[s.Sync]
	fmt.Fprintf(b, "  The times are for the whole command, %s. Regions add overhead,\n", cmp.Or(method, "without speculation"))
	fmt.Fprintln(b, "  so measure speedup against a run with --regions 1, not against the one-core column.")
	if s.Slowed {
		fmt.Fprintf(b, "  The run had a processor for only %.0f %% of its time. The waits are not counted,\n",
			100*s.ProcessorShare)
		fmt.Fprintln(b, "  but programs that share its caches or cores can still slow all stages.")
	}
}

func (t *StageTimes) print(b *bytes.Buffer) {
	fmt.Fprintf(b, "  %-18s", t.Name)
	for _, seconds := range t.Computed {
		fmt.Fprintf(b, " %7.3f", seconds)
	}
	fmt.Fprintf(b, " %14.3f\n", t.CriticalPath)
}
