package api

import (
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
)

// checkNodes validates a submission's greatest number of nodes.
func checkNodes(s Submission) *Error {
	if s.MaxNodes < 0 || s.MaxNodes > control.MaxMembers {
		return Errorf(Invalid, "max_nodes: %d; use a number from 1 to %d, or 0 for as many as pay",
			s.MaxNodes, control.MaxMembers)
	}
	request := team.Request{MaxNodes: s.MaxNodes}
	if err := request.Check(s.Spec.Nodes); err != nil {
		return Errorf(Invalid, "%v", err)
	}
	return nil
}

// leastNodes returns the number of nodes that a job needs in order to start.
func leastNodes(j *control.Job) int {
	if j.Spec.Sweep {
		return max(j.Spec.Nodes, 1)
	}
	if j.KeepsToOneNode() {
		return 1
	}
	return max(min(max(j.Spec.Nodes, j.Team.Fits), j.RegionLimit()), 1)
}
