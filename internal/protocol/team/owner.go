package team

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Owner describes somebody who has limits of their own, unfinished jobs or recent use.
type Owner struct {
	Name string
	// Limits are those that apply.
	Limits Limits
	// OwnLimits is set unless they are the default.
	OwnLimits bool
	// Nodes is the number of nodes that the owner's jobs have.
	Nodes int
	// Queued is the number of the owner's jobs in the queue.
	Queued int
	// Use is the owner's recent use, in time of one node.
	Use time.Duration
}

// Holding is what one unfinished job adds to an Owner.
type Holding struct {
	Owner  string
	Nodes  int
	Queued bool
}

// Owners lists the owners in order of name, with their use as it has faded by now.
func (s State) Owners(jobs []Holding, now time.Time) []*Owner {
	owners := map[string]*Owner{}
	owner := func(name string) *Owner {
		if owners[name] == nil {
			owners[name] = &Owner{Name: name, Limits: s.Policy.Of(name)}
		}
		return owners[name]
	}
	for name := range s.Policy.Owners {
		owner(name).OwnLimits = true
	}
	for name, use := range s.Usage.With("", 0, now.UnixMilli()).Owners {
		if use > 0 {
			owner(name).Use = time.Duration(use) * time.Millisecond
		}
	}
	for _, job := range jobs {
		o := owner(job.Owner)
		o.Nodes += job.Nodes
		if job.Queued {
			o.Queued++
		}
	}
	byName := func(a, b *Owner) int { return cmp.Compare(a.Name, b.Name) }
	return slices.SortedFunc(maps.Values(owners), byName)
}
