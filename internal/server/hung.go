package server

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/simnode/simnode/checkpoint"
)

// hungAfter is how long the checkpoint disk may be unresponsive before the node gives up, so that
// the other nodes can continue.
const hungAfter = 30 * time.Second

// watchDisk fails this node when its checkpoint disk hangs, because no further checkpoint could be
// committed, and a call blocked on the disk cannot be cancelled. It returns a function that stops
// the watch.
func (n *Node) watchDisk() (end func()) {
	dir := filepath.Join(n.config.Dir, checkpointsDir)
	return checkpoint.WatchDisk(dir, n.config.disk, cmp.Or(n.config.hungAfter, hungAfter), func(err error) {
		n.log.Error("the node cannot continue; the others continue without it", "error", err)
		n.resign(context.Background(), err.Error())
		n.config.Failed(err)
	})
}

// failed returns the default for Config.Failed, which exits the process.
func failed(name string) func(error) {
	return func(err error) {
		fmt.Fprintf(os.Stderr, "simnode: node %s is exiting: %v\n", name, err)
		os.Exit(1)
	}
}
