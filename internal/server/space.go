package server

import (
	"context"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/internal/server/internal/sweeps"
)

// No job is deleted to make room for another. A cluster whose disks are full refuses new jobs.

// spaceTimeout is how long a submission waits for a node to say whether it has room.
const spaceTimeout = time.Second

var (
	askSpace = calls.Kind[struct{}, space]{Name: "space"}
	// askStored returns the size of a node's files in bytes, by job.
	askStored = calls.Kind[struct{}, map[string]int64]{Name: "stored"}
)

// space says whether a node has room on its disk.
type space struct {
	// IsFull is set if the node cannot write a file, and IsLow if it cannot store a checkpoint.
	IsFull bool `json:"is_full,omitempty"`
	IsLow  bool `json:"is_low,omitempty"`
	// IsCrowded is set if IsLow is, and the bundle files of ended jobs take much of the disk.
	IsCrowded bool `json:"is_crowded,omitempty"`
}

func (n *Node) space(context.Context, struct{}) (space, error) {
	s := space{IsFull: oserror.IsDiskFull(tryToWrite(n.config.Dir)), IsLow: n.lacksRoom()}
	if s.IsLow {
		var total int64
		for _, name := range n.bundleFiles.names() {
			total += n.bundleFiles.size(name)
		}
		s.IsCrowded = total >= control.MaxBundle
	}
	return s, nil
}

func (n *Node) storedBytes(context.Context, struct{}) (map[string]int64, error) {
	sizes := map[string]int64{}
	isCounted := map[string]bool{} // jobs share a bundle
	for _, job := range n.machine.state.Load().Jobs {
		if !isCounted[job.Bundle] {
			isCounted[job.Bundle] = true
			sizes[job.ID] = n.bundleFiles.size(job.Bundle)
		}
		for _, kind := range []string{"jobs", checkpointsDir, sweeps.TablesDir, sweeps.CheckpointsDir} {
			// What cannot be read is left out.
			_ = filepath.Walk(filepath.Join(n.config.Dir, kind, job.ID), func(_ string, info fs.FileInfo, err error) error {
				if err == nil && info.Mode().IsRegular() {
					sizes[job.ID] += info.Size()
				}
				return nil
			})
		}
	}
	return sizes, nil
}

// checkSpace refuses a new job if no worker node has room for it. A node that lacks room only for a
// checkpoint still takes jobs without checkpoints, and takes any job while there is no ended job to
// delete.
func (b backend) checkSpace(ctx context.Context, job *control.Submit) error {
	jobs := b.machine.state.Load().Jobs
	isRepeat := job.Key != "" && slices.ContainsFunc(jobs, func(j *control.Job) bool { return j.Key == job.Key })
	if isRepeat || b.config.Control.Disposable {
		return nil
	}
	if err := b.checkLeadersSpace(ctx, jobs); err != nil {
		return err
	}
	saves := !job.Spec.Sweep && job.Spec.Checkpoints != (control.Checkpoints{})
	needsRoom := saves && slices.ContainsFunc(jobs, func(j *control.Job) bool { return j.Phase.Ended() })
	asking, cancel := context.WithTimeout(ctx, spaceTimeout)
	defer cancel()
	var full []string
	for _, node := range b.nodes.all() {
		if !node.Able() {
			continue
		}
		room, err := askSpace.Ask(asking, b.peers, node.Name, struct{}{})
		if err != nil {
			return nil // the node may well have room
		}
		if !room.IsFull && !(needsRoom && room.IsLow) {
			return nil
		}
		full = append(full, node.Name)
	}
	if len(full) == 0 {
		return nil
	}
	return api.Errorf(api.Conflict, "the disks of all worker nodes are full (%s), so the cluster takes no new job: %s",
		strings.Join(full, ", "), b.whoStores(ctx, jobs, full))
}

// checkLeadersSpace refuses a new job if the bundle files of ended jobs are about to fill the
// leader's disk, which the Raft log needs. It asks only the leader, since the other nodes that may
// coordinate have the same files.
func (b backend) checkLeadersSpace(ctx context.Context, jobs []*control.Job) error {
	asking, cancel := context.WithTimeout(ctx, spaceTimeout)
	defer cancel()
	leader, _ := b.cluster.Leader()
	room, err := askSpace.Ask(asking, b.peers, leader, struct{}{})
	if err != nil || !room.IsCrowded {
		return nil
	}
	return api.Errorf(api.Conflict, "the disk of coordinator %s is nearly full with the input files of ended jobs, "+
		"so the cluster takes no new job: %s", leader, b.whoStores(ctx, jobs, []string{leader}))
}

// whoStores says whose jobs take the space on some nodes.
func (b backend) whoStores(ctx context.Context, jobs []*control.Job, nodes []string) string {
	sizes := map[string]int64{}
	for _, node := range nodes {
		if own, err := askStored.Ask(ctx, b.peers, node, struct{}{}); err == nil {
			for job, size := range own {
				sizes[job] += size
			}
		}
	}
	var stored []team.Stored
	for _, job := range jobs {
		if size := sizes[job.ID]; size > 0 {
			stored = append(stored, team.Stored{Job: job.ID, Owner: job.User, Bytes: size})
		}
	}
	if len(stored) == 0 {
		return "no job has files there; free some space, or add a node"
	}
	return team.WhoStores(stored)
}
