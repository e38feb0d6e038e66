package api

import (
	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/control"
)

// SweepProgress is how far a sweep is. Its JSON is part of status -o json.
type SweepProgress struct {
	// Runs are finished, and Failed of them have failed. Left is an estimate when stopping by precision.
	Runs   int64 `json:"runs"`
	Failed int64 `json:"failed"`
	Left   int64 `json:"left"`
	// Status is a line for people, with the current intervals.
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
	if s.From+c.Seed+c.End+c.Record+c.Pace+c.Balance != "" || len(c.Set) > 0 || c.Checkpoints != (control.Checkpoints{}) {
		return Errorf(Invalid, "spec.sweep can be combined only with regions, nodes and workers; the bundle holds a sweep's other settings")
	}
	return nil
}
