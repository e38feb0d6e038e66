package cluster

import (
	"context"
	"errors"
	"io/fs"
	"os"

	"github.com/simnode/simnode/internal/protocol/control"
)

// Shrink records in the log that an operator is making the cluster smaller. From then on,
// Events.Size is called on every node. Shrink retries as Apply does.
func (c *Cluster) Shrink(ctx context.Context) error {
	_, err := c.applyEntry(ctx, askShrink, nil)
	return err
}

// size returns the number for Events.Size, or 0 if the cluster has never been shrunk.
func (c *Cluster) size() int {
	rep := c.replica()
	if rep == nil || !c.machine.isShrunk() {
		return 0
	}
	servers, _ := configuration(rep)
	size := 0
	for _, s := range servers {
		// A member that gossip does not know yet counts, since it may be restarting.
		p := c.gossip.peer(s.name)
		if p == nil || (p.meta.role != control.Coordinates && p.meta.capacity != control.NoCapacity && !p.meta.leaving) {
			size++
		}
	}
	return max(size, 1)
}

// HasLog reports whether a node has been started with dir as its Config.Dir, and has not left its
// cluster with the leader's confirmation since.
func HasLog(dir string) bool {
	_, err := os.Stat((&disk{c: &Config{Dir: dir}}).dir())
	return !errors.Is(err, fs.ErrNotExist)
}
