package api

import (
	"context"
	"fmt"

	"github.com/simnode/simnode/internal/base/version"
)

// versionHeader holds version.Number in the responses to pathReady.
const versionHeader = "Simnode-Version"

// checkVersion refuses a node of an earlier release, which would ignore what it does not know of a
// request. It leaves a node that cannot be asked to the request, which then reports why.
func (c *Client) checkVersion(ctx context.Context, node *endpoint) error {
	if node.isRecent.Load() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, min(probeTimeout, c.options.Call))
	defer cancel()
	answer, err := c.readiness(ctx, node)
	if err != nil || !answer.isOfNode() {
		return nil
	}
	if isEarlier(answer.version, version.Number) {
		return Errorf(Conflict, "%s runs an earlier release of simnode than this program, which has "+
			"version %s: upgrade the cluster, or use the cluster's own program", node.address, version.Number)
	}
	node.isRecent.Store(true)
	return nil
}

// isEarlier compares two versions without their patches. An empty one is the earliest.
func isEarlier(a, b string) bool {
	majorA, minorA := majorAndMinor(a)
	majorB, minorB := majorAndMinor(b)
	return majorA < majorB || (majorA == majorB && minorA < minorB)
}

func majorAndMinor(number string) (major, minor int) {
	_, _ = fmt.Sscanf(number, "%d.%d", &major, &minor) // what is missing stays 0
	return major, minor
}
