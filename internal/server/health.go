package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/protocol/control"
)

const (
	// probeFile is written to the data directory and removed at once. Only a write reveals a quota
	// or a disk that has become read-only.
	probeFile = "probe"
	// probeBytes is too much for a file system to keep in an inode.
	probeBytes = 8 << 10
)

// ownFaults checks this node's disk, stores and certificates. Package cluster adds the faults of
// the log and the links, and announces them all.
func (n *Node) ownFaults() (faults control.Faults) {
	c := &n.config
	switch err := tryToWrite(c.Dir); {
	case isOutOfFiles(err):
		faults = control.DiskFails | control.OutOfFiles
	case n.wasEmptied():
		faults = control.DiskFails | control.StoreFails
	case oserror.IsDiskFull(err):
		faults = control.DiskFull
	case err != nil:
		faults = control.DiskFails
	case n.lacksRoomForCheckpoints():
		faults = control.LowSpace
	default:
		faults = n.storeFaults()
	}
	if c.Certs != nil && time.Now().After(c.Certs.Expires()) {
		faults |= control.Expired
	}
	return faults
}

// tryToWrite writes a file to dir, and removes it.
func tryToWrite(dir string) error {
	file := filepath.Join(dir, probeFile)
	defer os.Remove(file) // the next probe overwrites a file that is left
	return os.WriteFile(file, make([]byte, probeBytes), 0o600)
}

// wasEmptied reports whether the files of the data directory have been removed, as by a clean-up of
// scratch space. Writes to the open log still succeed, but only a restart makes it durable again.
func (n *Node) wasEmptied() bool {
	_, err := os.Stat(n.held.Path())
	return errors.Is(err, os.ErrNotExist)
}

// lacksRoomForCheckpoints reports whether an unfinished job takes checkpoints that this node could
// not store. A small disk is no fault as long as nothing needs it.
func (n *Node) lacksRoomForCheckpoints() bool {
	saves := func(job *control.Job) bool {
		return !job.Phase.Ended() && !job.Spec.Sweep && job.Spec.Checkpoints != control.Checkpoints{}
	}
	return n.config.Role != control.Coordinates && slices.ContainsFunc(n.machine.state.Load().Jobs, saves) && n.lacksRoom()
}

// lacksRoom reports whether this node's disk is too full for a checkpoint.
func (n *Node) lacksRoom() bool {
	c := &n.config
	dir := filepath.Join(c.Dir, checkpointsDir) // it may be on a disk of its own
	if _, err := os.Stat(dir); errors.Is(err, os.ErrNotExist) {
		dir = c.Dir
	}
	return c.disk.LacksRoom(dir)
}

// blameDisk turns an error into a *control.Unable if this node's disk is full or cannot be written.
// Such an error must neither fail the job nor mark a good copy as damaged.
func blameDisk(err error) error {
	cause := err
	if bad, ok := errors.AsType[*unreadable](err); ok {
		cause = bad.err
	}
	switch {
	case oserror.IsDiskFull(cause), errors.As(cause, new(*checkpoint.FullError)),
		errors.Is(cause, os.ErrPermission), errors.As(cause, new(*checkpoint.AccessError)),
		errors.Is(cause, syscall.EROFS), isOutOfFiles(cause),
		errors.Is(cause, syscall.ENOTDIR), errors.Is(cause, checkpoint.ErrInUse):
		return &control.Unable{Err: cause}
	}
	return err
}

// health returns the health of the live nodes by name, as the coordinator judges it.
func (n *Node) health() map[string]control.Health {
	byName := map[string]control.Health{}
	for _, node := range control.Diagnose(n.nodes.all(), allJobsAsOne(n.machine.state.Load())) {
		if node.Alive {
			byName[node.Name] = node.Health
		}
	}
	return byName
}

// checkFollowsLog returns an error if a fault may keep this node's copy of the state from changing.
func (n *Node) checkFollowsLog() error {
	own := n.health()[n.config.Name]
	if own.Faults&(control.DiskFull|control.CutOff) == 0 {
		return nil
	}
	return fmt.Errorf("node %s is unhealthy: %s", n.config.Name, own.Problem())
}

// checkCurrent returns an error if such a fault has indeed left this node's state behind.
func (n *Node) checkCurrent(ctx context.Context) error {
	if n.checkFollowsLog() == nil {
		return nil
	}
	if err := n.catchUp(ctx); err != nil {
		return api.Errorf(api.Unavailable, "%v; give --cluster the address of another node", err)
	}
	return nil
}

// health collects the metrics of the nodes' health.
func (c *collector) health(s samples) {
	all := c.n.health()
	unhealthy := 0
	for _, h := range all {
		if h.Faults != 0 {
			unhealthy++
		}
	}
	s.gauge("healthy", "1 if this node has no fault of its disk, log, links or certificates.",
		boolValue(all[c.n.config.Name].Faults == 0))
	s.gauge("unhealthy_nodes", "Live nodes that have such a fault.", float64(unhealthy))
}
