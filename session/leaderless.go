package session

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/summary"
)

// explainDelay is how long explainWait stays silent, and explainTimeout bounds its query of the
// nodes.
const (
	explainDelay   = time.Second
	explainTimeout = 2 * time.Second
)

// explainWait notifies the user if a slow request is waiting for a coordinator. It returns a
// function that stops it.
func explainWait(ctx context.Context, c *api.Client, notify func(string)) (stop func()) {
	return wait.Beside(ctx, func(over context.Context) {
		if wait.Sleep(over, explainDelay) != nil {
			return
		}
		ctx, cancel := context.WithTimeout(ctx, explainTimeout)
		defer cancel()
		nodes, err := c.Nodes(ctx)
		if err != nil || slices.ContainsFunc(nodes, func(n api.NodeStatus) bool { return n.Leader }) {
			return
		}
		notify("waiting for a coordinator: " + describeCoordinatorNodes(nodes))
	})
}

// describeCoordinatorNodes lists the available and the missing nodes among those that may
// coordinate.
func describeCoordinatorNodes(nodes []api.NodeStatus) string {
	var there, missing []string
	for _, n := range nodes {
		switch {
		case n.Role == control.Works:
		case n.Role == "" && !n.Voter: // a member of which only the name is known
		case n.State == "alive", n.State == "unhealthy", n.State == api.Draining:
			there = append(there, summary.OneLine(n.Name))
		default:
			missing = append(missing, summary.OneLine(n.Name)+" ("+summary.OneLine(n.State)+")")
		}
	}
	text := "available coordinator nodes: " + strings.Join(there, ", ")
	if len(there) == 0 {
		text = "no coordinator node is available"
	}
	if len(missing) > 0 {
		text += "; missing: " + strings.Join(missing, ", ")
	}
	return text
}
