package server

import (
	"context"
	"time"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

// processUse is the processor time and resident memory of a node's own process, and of its child
// processes, which are the workers of sweeps. The time includes workers that have ended.
type processUse struct {
	ownSeconds, workerSeconds float64
	ownBytes, workerBytes     int
	// isComplete is false if a worker ended during the reading, and so may be missing from the time.
	isComplete bool
}

// nodeUsage is the resource use of a node's process and its workers.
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

// askUsage returns what readUsage returns on a node.
var askUsage = calls.Kind[struct{}, *nodeUsage]{Name: "usage"}

func serveUsage(context.Context, struct{}) (*nodeUsage, error) { return readUsage(), nil }

// readUsage returns nil on a system without /proc.
func readUsage() *nodeUsage {
	use, ok := readProcesses()
	if !ok {
		return nil
	}
	_, limit := limits.MemoryGauge()()
	return &nodeUsage{
		Time:        time.Now().UnixMilli(),
		Processor:   use.ownSeconds + use.workerSeconds,
		Processors:  limits.Processors(),
		Memory:      int64(use.ownBytes + use.workerBytes),
		MemoryLimit: limit,
	}
}
