package command

import (
	"fmt"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wording"
)

// shownNodes returns the nodes that a job has or, once it has ended, that it last had.
func shownNodes(j api.JobStatus) []string {
	if j.Phase.Ended() {
		return j.Members
	}
	return j.Nodes
}

// neededNodes says how many nodes an unfinished job has asked for, or "" if it takes what it gets.
func neededNodes(j api.JobStatus) string {
	switch {
	case j.Phase.Ended() || (j.MinNodes <= 1 && j.MaxNodes == 0):
		return ""
	case j.MaxNodes == 0:
		return "at least " + wording.Counted(j.MinNodes, "node")
	case j.MaxNodes == j.MinNodes:
		return wording.Counted(j.MinNodes, "node")
	}
	return fmt.Sprintf("%d to %d nodes", j.MinNodes, j.MaxNodes)
}
