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

// hungAfter is how long the disk of the checkpoints may take no changes until the node is given up: others can go on.
const hungAfter = 30 * time.Second

// watchDisk ends this node when the disk of its checkpoints hangs. No checkpoint would be committed any more, and whoever
// waits for the disk can be ended by nobody else. It returns what ends the watch.
func (n *Node) watchDisk() (end func()) {
	dir := filepath.Join(n.config.Dir, checkpointsFolder)
	return checkpoint.WatchDisk(dir, n.config.disk, cmp.Or(n.config.hungAfter, hungAfter), func(err error) {
		n.log.Error("the node cannot continue; the others continue without it", "error", err)
		n.resign(context.Background(), err.Error())
		n.config.Failed(err)
	})
}

// failed ends the process of a node that can go on no longer.
func failed(name string) func(error) {
	return func(err error) {
		fmt.Fprintf(os.Stderr, "simnode: node %s is exiting: %v\n", name, err)
		os.Exit(1)
	}
}
