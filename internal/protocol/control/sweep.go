package control

import (
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/simnode/simnode/internal/protocol/team"
)

// A sweep is a job without members or an epoch. The Coordinator only gives it nodes. The
// leader's server drives it, and stores finished rows in the state so that they need not be
// repeated under the next leader or after a suspension.

// maxRows is the maximum size in bytes of the rows of all sweeps in the state.
const maxRows = 64 << 20

// Sweep is the command that appends Rows to Job.Rows or, if there are none, gives a sweep the
// nodes of the command's Turn. A sweep that gets rows must be active, or be stopping.
type Sweep struct {
	Job  string `json:"job"`
	Rows []byte `json:"rows,omitempty"`
}

func (c *Sweep) check() error {
	if len(c.Rows) > MaxResult {
		return fmt.Errorf("%d bytes of rows: the limit is %d", len(c.Rows), MaxResult)
	}
	return checkText("job", c.Job, 1, 64)
}

func (s *State) sweep(c *Sweep, turn *team.Turn) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	first := s.Current()
	mayHaveNodes := turn != nil || j.Active() || (first != nil && first.ID == j.ID)
	if !j.Spec.Sweep || (!mayHaveNodes && (j.Phase != Stopping || len(c.Rows) == 0)) {
		return fmt.Errorf("%s is not the current sweep", j.ID)
	}
	if turn != nil {
		if err := s.allotNodes(j, turn.Nodes, turn); err != nil {
			return err
		}
		j.Team.Nodes = turn.Nodes
	}
	size := len(c.Rows)
	for _, job := range s.Jobs {
		for _, batch := range job.Rows {
			size += len(batch)
		}
	}
	if size > maxRows {
		return fmt.Errorf("the cluster log holds at most %d MiB of the rows of sweeps", maxRows>>20)
	}
	if j.Phase == Initialising {
		j.Phase = Running
	}
	if len(c.Rows) > 0 {
		j.Rows = append(slices.Clip(j.Rows), c.Rows)
	} else {
		j.Away, j.Deferred = false, false
	}
	s.put(j)
	return nil
}

// need notes for how many nodes a sweep has work, and takes the idle ones from it.
func (s *State) need(c *team.Need) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	if !j.Spec.Sweep || !j.Active() {
		return fmt.Errorf("%s is not an active sweep", j.ID)
	}
	j.Team.Need = c.Nodes
	isIdle := func(node string) bool { return slices.Contains(c.Idle, node) }
	if busy := slices.DeleteFunc(slices.Clone(j.Team.Nodes), isIdle); len(busy) > 0 {
		j.Team.Nodes = busy
	}
	s.put(j)
	return nil
}

// placeSweep proposes the nodes that the schedule has for a sweep. One that is about to give up its
// nodes keeps them until then.
func (c *conductor) placeSweep(job *Job) {
	share := c.share()
	leaves := share.YieldsTo != "" || job.standing() == team.Leaving
	if leaves || !c.haveGossip || (job.Active() && slices.Equal(share.Ready, job.Team.Nodes)) {
		return
	}
	turn := c.turn()
	turn.Nodes = share.Ready
	what := fmt.Sprintf("sweep/%s/%x", job.ID, crc32.ChecksumIEEE(fmt.Append(nil, job.Nodes(), turn.Nodes)))
	c.propose(what, Command{Sweep: &Sweep{Job: job.ID}, Turn: turn})
}
