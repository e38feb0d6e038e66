package server

import (
	"fmt"
	"path/filepath"

	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/internal/protocol/control"
)

// logDir is the subdirectory of the data directory that belongs to package cluster.
const logDir = "log"

// Recover runs [cluster.Recover] on the data directory of a stopped node, and also returns the jobs
// in its log.
func Recover(dir string, dryRun bool) (cluster.Survivor, []*control.Job, error) {
	if _, err := dataVersion(dir, dataFormat()); err != nil {
		return cluster.Survivor{}, nil, fmt.Errorf("cannot recover from %s: %w", dir, err)
	}
	m := newMachine(func(*control.State) {})
	s, err := cluster.Recover(filepath.Join(dir, logDir), recovered{m}, dryRun)
	if err == nil && !dryRun {
		err = upgradeData(dir, dataFormat()) // the log now has a snapshot in this release's format
	}
	if err != nil {
		return s, nil, fmt.Errorf("cannot recover from %s: %w", dir, err)
	}
	return s, m.state.Load().Jobs, nil
}

// epochsSkipped is added to the last epoch number by Recover, so that epochs stay unique even if
// the surviving node's log lacks the latest ones.
const epochsSkipped = 1000

// recovered wraps a machine so that its snapshot is the state that a recovered cluster starts from.
// Nothing else uses that state, so it is changed in place.
type recovered struct{ *machine }

// Snapshot skips epochsSkipped epochs and invalidates the boot IDs of the active jobs' members,
// because the members drop their regions along with their old log. Each job then resumes from its
// last checkpoint, as after a restart of all nodes.
func (r recovered) Snapshot() ([]byte, error) {
	state := r.state.Load()
	state.LastEpoch += epochsSkipped
	for _, job := range state.Jobs {
		for i := 0; i < len(job.Boots) && job.Active(); i++ {
			job.Boots[i] = "before-recovery"
		}
	}
	return r.machine.Snapshot()
}
