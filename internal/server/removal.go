package server

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/wait"
)

// A supervisor such as Kubernetes restarts a node that has exited. If a removed node joined again,
// it would get a vote, which would be missing once the node is stopped for good. A mark in its data
// directory therefore keeps it out. The mark is written before the node leaves, and the Raft log is
// deleted after, so a directory with both belongs to a removal that was interrupted.

const (
	// removedFile is the mark. Its modification time is when the removed node last ran.
	removedFile = "removed"
	// rejoinAfter is how long a removed node must have been stopped for its start to count as
	// growing the cluster rather than as a restart.
	rejoinAfter = 10 * time.Minute
	// removedPoll is the interval at which a removed node checks and renews its mark.
	removedPoll = time.Second
	// maxRefusals is how often an interrupted removal may be refused before it is given up.
	maxRefusals = 30
)

func isRemoved(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, removedFile))
	return err == nil
}

// recordRemoval tells the cluster that it is becoming smaller, and marks the data directory.
func (n *Node) recordRemoval(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, n.config.OrderFor)
	defer cancel()
	if err := n.cluster.Shrink(ctx); err != nil {
		return fmt.Errorf("its removal could not be logged: %w", err)
	}
	text := "This node was removed from its cluster. Use simnode rejoin to add it back.\n"
	if err := stored.WriteFile(filepath.Join(n.config.Dir, removedFile), []byte(text)); err != nil {
		return fmt.Errorf("its data directory could not be marked: %w", err)
	}
	return nil
}

// resumeRemoval drains a node whose removal was interrupted, and which may therefore still vote.
func (n *Node) resumeRemoval() {
	n.log.Info("resuming the removal of this node", "node", n.config.Name)
	for refusals := 0; isRemoved(n.config.Dir); {
		_, err := n.drainSelf(n.ctx, drainRequest{Remove: true})
		if hasKind(err, api.Conflict) {
			refusals++
		}
		if refusals > maxRefusals {
			_, unmarked := Rejoin(n.config.Dir)
			n.log.Warn("the removal failed; the node stays in the cluster", "reason", errors.Join(err, unmarked))
			return
		}
		if wait.Sleep(n.ctx, removedPoll) != nil {
			return
		}
	}
}

// AwaitRejoin is called before Start. If the node was removed from its cluster, it waits until
// Rejoin is called on c.Dir, unless the node has been stopped for ten minutes. It returns false if
// ctx is done first.
func AwaitRejoin(ctx context.Context, c Config) bool {
	log, mark := c.logger(), filepath.Join(c.Dir, removedFile)
	info, err := os.Stat(mark)
	if err != nil {
		return true
	}
	if away := time.Since(info.ModTime()); away > rejoinAfter {
		if _, err = Rejoin(c.Dir); err == nil {
			log.Info("this node was removed from its cluster, and is rejoining it", "stopped_for", away.Round(time.Second))
			return true
		}
		log.Warn("this node cannot rejoin its cluster", "error", err)
	}
	if cluster.HasLog(filepath.Join(c.Dir, logDir)) {
		return true
	}
	log.Warn("this node was removed from its cluster and will not join it; shut it down permanently, "+
		"or add it back with simnode rejoin", "node", c.Name, "data", c.Dir)
	if c.Probes != nil {
		c.Probes.removed.Store(true)
		defer c.Probes.removed.Store(false)
	}
	for !errors.Is(os.Chtimes(mark, time.Time{}, time.Now()), fs.ErrNotExist) {
		if wait.Sleep(ctx, removedPoll) != nil {
			return false
		}
	}
	return true
}

// Rejoin lets the node with the data directory dir join its cluster again: at once if it is
// running, and otherwise at its next start. It reports whether the node had been removed.
func Rejoin(dir string) (removed bool, err error) {
	err = os.Remove(filepath.Join(dir, removedFile))
	if !errors.Is(err, fs.ErrNotExist) {
		return err == nil, err
	}
	if _, err := os.Stat(filepath.Join(dir, logDir)); err != nil {
		return false, fmt.Errorf("%s is not the data directory of a node: %w", dir, err)
	}
	return false, nil
}
