// Package team decides how the jobs of several owners share the nodes of a cluster. It holds what
// the replicated state keeps for that, and the schedule. It is pure: package control feeds it, and
// acts on its answers.
//
// Values of this package are part of a control.State, and so are never modified in place.
//
// # Terms
//
//   - claim: what the schedule needs to know of a job, such as its least and greatest numbers of
//     nodes
//   - share: the nodes that the schedule wants a job to have
//   - spare node: a node of a job beyond its least number
//   - account: the time and nodes that a job has used
package team

import (
	"errors"
	"fmt"
)

// State is what a cluster keeps about its team.
type State struct {
	Policy Policy `json:"policy,omitzero"`
	Usage  Usage  `json:"usage,omitzero"`
	// History holds what finished jobs have measured.
	History History `json:"history,omitzero"`
	// KeepEnded is how long a job is kept once it has ended, in milliseconds. It is 0 in a cluster
	// for one run, whose jobs neither expire nor resume.
	KeepEnded int64 `json:"keep_failed,omitempty"`
	// Formed is set once the cluster has had its expected size. No job waits for that size again.
	Formed bool `json:"formed,omitempty"`
}

// Awaited returns the number of nodes that a job waits for by default, if so many are expected.
func (s *State) Awaited(expected int) int {
	if s.Formed {
		return 1
	}
	return expected
}

// Request is what a submission says about the nodes for its job, beyond the least number.
type Request struct {
	// MaxNodes is the greatest number of nodes, or 0 for as many as pay.
	MaxNodes int `json:"max_nodes,omitempty"`
	// Study identifies the job's work, so that its time can be predicted.
	Study Study `json:"study,omitzero"`
	// IsLarge is set if the job's state is unlikely to fit into the memory of one node.
	IsLarge bool `json:"large,omitempty"`
}

// Check validates a request whose job has at least so many nodes.
func (r *Request) Check(least int) error {
	if r.MaxNodes < 0 || (r.MaxNodes > 0 && r.MaxNodes < least) {
		return fmt.Errorf("at most %d nodes, but at least %d: raise --max-nodes, or lower --nodes",
			r.MaxNodes, max(least, 1))
	}
	return r.Study.check()
}

// Job is what a cluster keeps about the share of one job.
type Job struct {
	Request
	Ended
	// Nodes are the nodes of a sweep, while it is active.
	Nodes []string `json:"nodes,omitempty"`
	// Need is the number of nodes that a sweep has work for, or 0 if that is not known.
	Need int `json:"need,omitempty"`
	// Fits is the least number of nodes since the job has run out of memory on fewer, or 0.
	Fits int `json:"fits,omitempty"`
	// IsSparse is set while the job's lookaheads hold too little work for several nodes.
	IsSparse bool `json:"sparse,omitempty"`
	// Passed lists the jobs that this one passed when it got its nodes. From a suspension on, it
	// holds at most the one for which it has made way.
	Passed []string `json:"passed,omitempty"`
	// OwnerUse is the owner's entry in State.Usage, which orders the queue.
	OwnerUse int64 `json:"owner_use,omitempty"`
	// Account is the latest that was logged.
	Account Account `json:"account,omitzero"`
	// LimitFrom is the value of Account.Millis from which the job's time limit counts.
	LimitFrom int64 `json:"limit_from,omitempty"`
	// ChargedAt is the wall time of Account in Unix milliseconds. It is for display only.
	ChargedAt int64 `json:"charged_at,omitempty"`
	// Pays limits the nodes of an active job without MaxNodes.
	Pays Allowance `json:"pays,omitzero"`
	// Swept is the share of its runs that a sweep has behind it.
	Swept float64 `json:"swept,omitempty"`
}

// Account says what a job has used and done since its submission.
type Account struct {
	// Millis is the wall time for which it has had nodes.
	Millis int64 `json:"millis,omitempty"`
	// NodeMillis is the sum of those times over its nodes.
	NodeMillis int64 `json:"node_millis,omitempty"`
	// SteadyMillis is the longest time for which its number of nodes has stayed the same.
	SteadyMillis int64 `json:"steady_millis,omitempty"`
	// Done is the share of its simulated time or its runs that is behind it, or 0 if not known.
	Done float64 `json:"done,omitempty"`
	// Delayed is set if the time is no measure of the work, because of a pace, a pause or a
	// participant.
	Delayed bool `json:"delayed,omitempty"`
	// Behind is set if the job has not kept its pace since the account before.
	Behind bool   `json:"behind,omitempty"`
	Counts Counts `json:"counts,omitzero"`
}

// Turn accompanies a command that gives a job nodes, and lets that job run beside others.
type Turn struct {
	// Nodes becomes Job.Nodes. It is empty for a run, whose nodes are its members.
	Nodes []string `json:"nodes,omitempty"`
	// Passed becomes Job.Passed if the job leaves the queue.
	Passed []string `json:"passed,omitempty"`
	// Pays becomes Job.Pays then.
	Pays Allowance `json:"pays,omitzero"`
}

// Command changes what a cluster keeps about its team. Exactly one of the pointers is set.
type Command struct {
	SetLimits *SetLimits `json:"set_limits,omitempty"`
	Protect   *Protect   `json:"protect,omitempty"`
	Charge    *Charge    `json:"charge,omitempty"`
	Need      *Need      `json:"need,omitempty"`
	Swept     *Swept     `json:"swept,omitempty"`
	Outgrow   *Outgrow   `json:"outgrow,omitempty"`
	Assess    *Assess    `json:"assess,omitempty"`

	KeepEnded *KeepEnded `json:"keep_failed,omitempty"`
	Expire    *Expire    `json:"expire,omitempty"`
	Delete    *Delete    `json:"delete,omitempty"`
	Crash     *Crash     `json:"crash,omitempty"`

	DropBundle *DropBundle `json:"drop_bundle,omitempty"`

	MoveCopy *MoveCopy `json:"move_copy,omitempty"`
	Form     *Form     `json:"form,omitempty"`
}

// Form sets State.Formed.
type Form struct{}

// Charge replaces a job's account by a later one, and adds the difference to its owner's use.
type Charge struct {
	Job     string  `json:"job"`
	Account Account `json:"account"`
	// Pays replaces Job.Pays.
	Pays Allowance `json:"pays,omitzero"`
}

// Outgrow returns a run to the queue that has run out of memory in an epoch, and sets Job.Fits. The
// run will continue from its last checkpoint.
type Outgrow struct {
	Job    string `json:"job"`
	Epoch  uint64 `json:"epoch"`
	Nodes  int    `json:"nodes"`
	Reason string `json:"reason"`
}

// Assess replaces Job.IsSparse by what an epoch has shown. It can set Job.IsLarge, but not clear it.
type Assess struct {
	Job      string `json:"job"`
	Epoch    uint64 `json:"epoch"`
	IsSparse bool   `json:"sparse,omitempty"`
	IsLarge  bool   `json:"large,omitempty"`
}

// Swept sets Job.Swept.
type Swept struct {
	Job  string  `json:"job"`
	Done float64 `json:"done"`
}

// Need sets Job.Need of a sweep, and gives back the nodes that have no work.
type Need struct {
	Job   string   `json:"job"`
	Nodes int      `json:"nodes"`
	Idle  []string `json:"idle,omitempty"`
}

// Check validates a command independently of the state.
func (c *Command) Check() error {
	var results []error
	if c.SetLimits != nil {
		results = append(results, c.SetLimits.Limits.check())
	}
	if c.Protect != nil {
		results = append(results, nil)
	}
	if c.Charge != nil {
		results = append(results, c.Charge.Account.check())
	}
	if c.Need != nil {
		results = append(results, c.Need.check())
	}
	if c.Outgrow != nil {
		results = append(results, nil)
	}
	if c.Assess != nil {
		results = append(results, nil)
	}
	if c.Swept != nil {
		results = append(results, Account{Done: c.Swept.Done}.check())
	}
	if c.KeepEnded != nil {
		results = append(results, c.KeepEnded.check())
	}
	if c.Expire != nil {
		results = append(results, nil)
	}
	if c.Delete != nil {
		results = append(results, nil)
	}
	if c.DropBundle != nil {
		results = append(results, nil)
	}
	if c.Crash != nil {
		results = append(results, c.Crash.check())
	}
	if c.MoveCopy != nil {
		results = append(results, c.MoveCopy.check())
	}
	if c.Form != nil {
		results = append(results, nil)
	}
	if len(results) != 1 {
		return fmt.Errorf("a command must contain exactly one operation, not %d", len(results))
	}
	return results[0]
}

func (a Account) check() error {
	if a.Millis < 0 || a.NodeMillis < 0 || !(a.Done >= 0 && a.Done <= 1) {
		return fmt.Errorf("invalid account %+v", a)
	}
	return nil
}

func (n *Need) check() error {
	if n.Nodes < 1 {
		return errors.New("a sweep needs at least one node")
	}
	return nil
}
