package control

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Active jobs have nodes, no two the same one. The others wait in a queue whose order follows from
// the replicated state alone, so that every node shows the same places. The coordinator changes
// that order, and gives and takes nodes, only through commands; see queue_state.go.

const (
	// MaxPriority is the highest priority of a job, and -MaxPriority the lowest.
	MaxPriority = 1000
	// MaxTimeLimit is the longest time limit of a job.
	MaxTimeLimit = 100 * 365 * 24 * time.Hour
)

type (
	// Defer names the waiting jobs that cannot start at present, which go to the end of the queue.
	// It replaces the previous Defer.
	Defer struct {
		Jobs []string `json:"jobs,omitempty"`
	}
	// Spend raises Job.Spent to Millis. Logs before version 11 have it in place of a team.Charge.
	Spend struct {
		Job    string `json:"job"`
		Millis int64  `json:"millis"`
	}
)

// Active reports whether the job has nodes.
func (j *Job) Active() bool {
	return !j.Phase.Ended() && !j.Away && (j.Epoch != 0 || j.Phase != Initialising)
}

// Waiting reports whether the job is in the queue, to start or to resume.
func (j *Job) Waiting() bool {
	return (j.Phase == Initialising || j.Phase == Running || j.Phase == Paused) && !j.Active()
}

// compareQueued orders waiting jobs. Jobs that are equal go in order of submission.
func compareQueued(a, b *Job) int {
	switch {
	case a.Deferred == b.Deferred:
		return compareRanks(a, b)
	case a.Deferred:
		return 1
	}
	return -1
}

// compareRanks orders jobs by priority, and then by how little their owners have used the nodes.
func compareRanks(a, b *Job) int {
	return cmp.Or(cmp.Compare(b.Spec.Priority, a.Spec.Priority), cmp.Compare(a.Team.OwnerUse, b.Team.OwnerUse))
}

// Queue returns the waiting jobs among jobs, which are in order of submission, in the order of the
// queue.
func Queue(jobs []*Job) []*Job {
	queue := slices.DeleteFunc(slices.Clone(jobs), func(j *Job) bool { return !j.Waiting() })
	slices.SortStableFunc(queue, compareQueued)
	return queue
}

// Current returns the oldest active job, or else the first in the queue, or else nil. It suits a
// cluster that has only one job; for others, see JobOn.
func (s *State) Current() (current *Job) {
	for _, j := range s.Jobs {
		switch {
		case j.Active():
			return j
		case j.Waiting() && (current == nil || compareQueued(j, current) < 0):
			current = j
		}
	}
	return current
}

// Obstacle says why a waiting job could not start on nodes if it were first in the queue, or
// returns "". A job that does not name a number of nodes needs expected of them. An unhealthy node
// counts towards that number, and the job starts without it, as the job would continue without it
// later.
func (j *Job) Obstacle(nodes []Node, expected int) string {
	need := max(cmp.Or(j.Spec.Nodes, expected), 1)
	available := present(nodes)
	switch {
	case j.Phase == Paused:
		return "held in the queue until it is resumed"
	case !j.Away && available < need:
		return fmt.Sprintf("waiting for %d worker nodes, %d available", need, available)
	case available == 0:
		return "waiting for nodes to resume on"
	case len(j.Takers(nodes)) == 0:
		return j.WithUnhealthy("waiting for a usable worker node", nodes)
	case !j.Away || j.Spec.Sweep:
		return ""
	}
	// Waiting cannot help a job whose checkpoints are all bad: it must leave the queue in order to
	// fail.
	if _, missing := planRecovery(j, pool{there: nodes}, nil, holderWait{older: true}); missing != nil && !missing.permanent {
		return j.WithUnhealthy("waiting for a node that holds its checkpoint: it needs "+missing.needs, nodes)
	}
	return ""
}

// present counts the worker nodes that are staying, healthy or not.
func present(nodes []Node) int {
	return count(nodes, func(n Node) bool { return n.Able() && !n.Draining })
}

func (c *Defer) check() error {
	if len(c.Jobs) > MaxJobs {
		return fmt.Errorf("%d jobs are deferred: the limit is %d", len(c.Jobs), MaxJobs)
	}
	return nil
}

func (s *State) deferJobs(c *Defer) {
	s.Jobs = slices.Clone(s.Jobs)
	for i, j := range s.Jobs {
		if deferred := j.Waiting() && slices.Contains(c.Jobs, j.ID); deferred != j.Deferred && !j.Phase.Ended() {
			changed := *j
			changed.Deferred = deferred
			s.Jobs[i] = &changed
		}
	}
}

func (s *State) spend(c *Spend) error {
	j, err := s.find(c.Job)
	if err != nil || j.Phase.Ended() {
		return err
	}
	j.Spent = max(j.Spent, c.Millis)
	s.put(j)
	return nil
}
