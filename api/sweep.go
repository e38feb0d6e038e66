package api

import (
	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/internal/protocol/control"
)

// SweepProgress is the progress of a sweep. Its JSON is part of the output of status -o json.
type SweepProgress struct {
	// Runs is the number of finished runs.
	Runs int64 `json:"runs"`
	// Failed is the number of finished runs that failed. Runs includes them.
	Failed int64 `json:"failed"`
	// Left is the number of remaining runs. It is an estimate if the sweep stops by precision.
	Left int64 `json:"left"`
	// Status is a line for display, with the current confidence intervals.
	Status string `json:"status"`
}

func toSweep(p SweepProgress) *pb.SweepProgress {
	if p == (SweepProgress{}) {
		return nil
	}
	return &pb.SweepProgress{Runs: p.Runs, Failed: p.Failed, Left: p.Left, Status: p.Status}
}

func fromSweep(p *pb.SweepProgress) SweepProgress {
	return SweepProgress{p.GetRuns(), p.GetFailed(), p.GetLeft(), p.GetStatus()}
}

// checkSweep refuses settings that a sweep would ignore.
func checkSweep(s Submission) *Error {
	c := s.Spec
	if s.From != "" || len(c.Values.ByName()) > 0 || len(c.Set) > 0 || c.Checkpoints != (control.Checkpoints{}) {
		return Errorf(Invalid, "spec.sweep can be combined only with regions, nodes, workers, priority and time_limit_ms; "+
			"the bundle contains a sweep's other settings")
	}
	return nil
}
