package server

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/sweeps"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

const (
	// milestonesKept is how many milestones of each kind a job keeps, so that frequent checkpoints
	// do not displace a loss.
	milestonesKept = 50
	// maxMilestoneText is the number of characters of a reason that are kept.
	maxMilestoneText = 500
)

// The kinds of milestone.
const (
	kindState      = "state"
	kindCheckpoint = "checkpoint"
	kindMigration  = "migration"
	kindLoss       = "loss"
	kindRecovery   = "recovery"
)

// milestone is an entry in a job's history.
type milestone struct {
	// Time is the wall time in Unix milliseconds, or 0 if it is unknown.
	Time int64  `json:"time_ms"`
	Kind string `json:"kind"`
	Text string `json:"text"`
	// At is the simulated time, if the milestone has one.
	At *sim.Time `json:"at_ns,omitempty"`

	// starts is set if the job has started or resumed here.
	starts bool
}

// milestones holds the history of each job. Every node derives it from the commands that it
// applies, so it outlasts a leader without being part of the replicated state.
type milestones struct {
	mu    sync.Mutex
	byJob map[string][]milestone
}

// of returns a job's history, oldest first.
func (m *milestones) of(job string) []milestone {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.byJob[job])
}

// elapsed returns the milliseconds from a job's first start until its end or now, across all
// restarts, or 0 if they are not known. If the history lacks the first start, they count from the
// submission.
func elapsed(job *control.Job, history []milestone, now int64) int64 {
	first := slices.IndexFunc(history, func(m milestone) bool { return m.starts || m.Time == 0 })
	if first < 0 {
		return 0
	}
	from := history[first].Time
	if from == 0 || history[0] != submission(job) {
		from = job.Submitted
	}
	if job.Phase.Ended() {
		for _, m := range history {
			if m.Kind == kindState {
				now = m.Time
			}
		}
	}
	return max(now-from, 0)
}

// apply records the changes that a command has made at a wall time.
func (m *milestones) apply(before, after *control.State, time int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	// Both lists are in order of submission, and share the jobs that have not changed.
	rest := after.Jobs
	for _, was := range before.Jobs {
		if len(rest) == 0 || rest[0].ID != was.ID {
			delete(m.byJob, was.ID)
			continue
		}
		if rest[0] != was {
			for _, change := range changesOf(was, rest[0]) {
				change.Time = time
				m.add(was.ID, change)
			}
		}
		rest = rest[1:]
	}
	for _, job := range rest {
		m.add(job.ID, submission(job))
	}
}

// restore replaces all histories by what a snapshot holds of them.
func (m *milestones) restore(state *control.State) {
	m.mu.Lock()
	defer m.mu.Unlock()
	clear(m.byJob)
	for _, job := range state.Jobs {
		m.add(job.ID, submission(job))
		if job.Phase == control.Initialising && job.Epoch == 0 {
			continue
		}
		const gap = "this node has read a snapshot of the cluster's log, so entries are missing"
		m.add(job.ID, milestone{Kind: kindState, Text: gap})
		if loss := withLastLoss(job).LastLoss; loss != "" {
			m.add(job.ID, milestone{Kind: kindLoss, Text: loss})
		}
		for i := range job.Checkpoints {
			m.add(job.ID, checkpointMilestone(&job.Checkpoints[i]))
		}
	}
}

// add appends to a job's history. m.mu must be held.
func (m *milestones) add(job string, next milestone) {
	if m.byJob == nil {
		m.byJob = map[string][]milestone{}
	}
	next.Text = fmt.Sprintf("%.*s", maxMilestoneText, next.Text)
	list := append(m.byJob[job], next)
	count := 0
	for i, kept := range slices.Backward(list) {
		if kept.Kind == next.Kind {
			count++
		}
		if count > milestonesKept {
			list = slices.Delete(list, i, i+1)
			break
		}
	}
	m.byJob[job] = list
}

func submission(job *control.Job) milestone {
	m := milestone{Time: job.Submitted, Kind: kindState, Text: "submitted"}
	if job.User != "" {
		m.Text += " by " + job.User
	}
	return m
}

func checkpointMilestone(c *control.Checkpoint) milestone {
	text := fmt.Sprintf("checkpoint %d stored", c.Number)
	return milestone{Time: c.Committed, Kind: kindCheckpoint, Text: text, At: new(c.At)}
}

// changesOf describes what one command has done to a job.
func changesOf(was, job *control.Job) (list []milestone) {
	for _, note := range job.Stops {
		switch loss := sweeps.Loss(job, note); {
		case slices.Contains(was.Stops, note):
		case loss != "":
			list = append(list, milestone{Kind: kindLoss, Text: loss})
		default:
			list = append(list, milestone{Kind: kindState, Text: note})
		}
	}
	if job.Spec.Sweep && len(job.Nodes()) > 0 && !slices.Equal(was.Nodes(), job.Nodes()) {
		list = append(list, sweepMilestone(was, job))
	}
	if job.Recoveries > was.Recoveries {
		list = append(list, milestone{Kind: kindLoss, Text: job.LastLoss})
	}
	if job.Epoch != was.Epoch && len(job.Members) > 0 {
		list = append(list, epochMilestone(was, job))
	}
	if c, old := job.Newest(), was.Newest(); c != nil && (old == nil || c.Number > old.Number) {
		list = append(list, checkpointMilestone(c))
	}
	if b := job.Balance; b != nil && (was.Balance == nil || b.Number > was.Balance.Number) {
		text := fmt.Sprintf("about %s entities change region; imbalance from %.2f to %.2f",
			summary.Group(uint64(b.Moved)), b.Before, b.After)
		list = append(list, milestone{Kind: kindMigration, Text: text, At: new(b.At)})
	}
	if job.Phase != was.Phase {
		seen := displayedJob(job)
		text := seen.Status()
		if diagnoseEnd(seen).Cause == diagnosis.Stopped { // the reason says so, as in "stopped by a user"
			text = seen.Reason
		} else if seen.Reason != "" {
			text += ": " + seen.Reason
		}
		list = append(list, milestone{Kind: kindState, Text: text, starts: begins(was, job)})
	}
	return list
}

// nodesText names some nodes, or counts them if they are many.
func nodesText(names []string) string {
	const mostNamed = 8
	if len(names) > mostNamed {
		return fmt.Sprintf("%d nodes", len(names))
	}
	return strings.Join(names, ", ")
}

// sweepMilestone describes a change of a sweep's nodes.
func sweepMilestone(was, job *control.Job) milestone {
	nodes := nodesText(job.Nodes())
	switch {
	case was.Phase == control.Initialising:
		return milestone{Kind: kindState, Text: "assigned to " + nodes}
	case len(was.Nodes()) == 0:
		return milestone{Kind: kindState, Text: "resumed on " + nodes}
	}
	return milestone{Kind: kindMigration, Text: "continued on " + nodes}
}

// epochMilestone describes the start of a job's epoch.
func epochMilestone(was, job *control.Job) milestone {
	nodes := nodesText(job.Members)
	m := milestone{Kind: kindState}
	from := "the start"
	if r := job.Restore; r != nil {
		from = fmt.Sprintf("checkpoint %d", r.Number)
		m.At = new(r.At)
	}
	switch {
	case job.Recoveries > was.Recoveries:
		m.Kind = kindRecovery
		m.Text = fmt.Sprintf("rolled back to %s, on %s", from, nodes)
	case was.Epoch == 0:
		m.Text = "assigned to " + nodes
	case was.Away:
		m.Text = fmt.Sprintf("resumed from %s, on %s", from, nodes)
	default:
		m.Kind = kindMigration
		m.Text = fmt.Sprintf("continued from %s, on %s", from, nodes)
	}
	return m
}
