package team

import (
	"cmp"
	"fmt"
	"maps"
)

// maxOwners is the largest number of owners with limits of their own.
const maxOwners = 1024

// Policy holds the rules that an operator has set.
type Policy struct {
	// Default applies to each owner who is not in Owners.
	Default Limits            `json:"default,omitzero"`
	Owners  map[string]Limits `json:"owners,omitempty"`
	// OwnersOnly lets only a job's owner and administrators stop or change it.
	OwnersOnly bool `json:"owners_only,omitempty"`
}

// Limits bound what one owner may have. The zero value allows everything.
type Limits struct {
	// Nodes is the greatest number of nodes of all the owner's jobs together, or 0.
	Nodes int `json:"nodes,omitempty"`
	// Queued is the greatest number of jobs in the queue at which a submission is accepted, or 0.
	Queued int `json:"queued,omitempty"`
	// Priority is the highest priority of a submission, or nil.
	Priority *int `json:"priority,omitempty"`
}

// SetLimits replaces the limits of an owner, or Policy.Default if Owner is empty.
type SetLimits struct {
	Owner  string `json:"owner,omitempty"`
	Limits Limits `json:"limits"`
	// Remove gives the owner the default limits again.
	Remove bool `json:"remove,omitempty"`
}

// Protect sets Policy.OwnersOnly.
type Protect struct {
	On bool `json:"on"`
}

// Of returns the limits of an owner. All jobs without a named owner have one owner, "".
func (p Policy) Of(owner string) Limits {
	if limits, ok := p.Owners[owner]; ok {
		return limits
	}
	return p.Default
}

// With returns the policy after a command.
func (p Policy) With(c *SetLimits) (Policy, error) {
	if c.Owner == "" {
		p.Default = c.Limits
		return p, nil
	}
	owners := map[string]Limits{}
	maps.Copy(owners, p.Owners)
	owners[c.Owner] = c.Limits
	if c.Remove {
		delete(owners, c.Owner)
	}
	if len(owners) > maxOwners {
		return p, fmt.Errorf("at most %d owners can have limits of their own", maxOwners)
	}
	p.Owners = owners
	return p, nil
}

func (l Limits) check() error {
	if l.Nodes < 0 || l.Queued < 0 {
		return fmt.Errorf("limits of %d nodes and %d queued jobs: neither may be negative",
			l.Nodes, l.Queued)
	}
	return nil
}

// Admit returns why the limits refuse a submission, or nil. The job needs so many nodes, and queued
// jobs of its owner are waiting already.
func (l Limits) Admit(owner string, nodes, priority, queued int) error {
	who := Name(owner)
	switch {
	case l.Nodes > 0 && nodes > l.Nodes:
		return fmt.Errorf("the job needs %d nodes, but the limit for %s is %d: lower --nodes",
			nodes, who, l.Nodes)
	case l.Queued > 0 && queued >= l.Queued:
		return fmt.Errorf("the limit of queued jobs for %s is %d, and has been reached: "+
			"stop one, or try again once one has started", who, l.Queued)
	}
	return l.AdmitPriority(owner, priority)
}

// AdmitPriority returns why the limits refuse a priority, or nil.
func (l Limits) AdmitPriority(owner string, priority int) error {
	if l.Priority != nil && priority > *l.Priority {
		return fmt.Errorf("priority %d is above the limit for %s: use --priority=%d or less",
			priority, Name(owner), *l.Priority)
	}
	return nil
}

// Name returns how a message calls an owner.
func Name(owner string) string { return cmp.Or(owner, "jobs without a named owner") }
