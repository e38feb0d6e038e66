package sweep

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/base/version"
)

// A row must be the same wherever it is computed, so a fault of the machine never becomes one. The
// worker reports the fault beside the row, and the pool ends with an error, whatever on_error says.
// A standing cluster then gives the run to another node.

// failed returns the row of a run that has ended with err. It sets r.fault if the machine is to
// blame.
func (r *replicator) failed(row Row, err error) Row {
	lacksSpace := slices.ContainsFunc(diagnosis.Of(err).Remedies, func(remedy diagnosis.Remedy) bool {
		return remedy.Action == diagnosis.MoreOutputSpace
	})
	if lacksSpace || oserror.IsMachineFault(err) || r.tables.isAboutOwnFile(err) {
		r.fault = clip(err.Error())
	}
	return row.failedWith(err.Error())
}

// machineFault returns the error for a run whose worker has reported a fault.
func machineFault(task Row, fault string) error {
	return fmt.Errorf("replication %d of point %d has met a fault of the machine: %s; the run does "+
		"not count as failed, and the sweep can continue once that is fixed",
		task.Replication, task.Point, fault)
}

// isFailureOfOtherBuild reports whether another executable has stored the run as failed, for a
// reason other than a timeout. The releases up to 1.3 store faults of the machine in that way.
func (r Row) isFailureOfOtherBuild() bool {
	return r.Error != "" && r.Timeout == 0 && !version.IsThisProgram(r.Build)
}
