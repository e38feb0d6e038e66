package control

import (
	"cmp"
	"math"
	"slices"
	"strings"
)

// Able reports whether the node can own regions. A draining node can, but gets them only as a last
// resort.
func (n Node) Able() bool {
	return n.Role != Coordinates && n.Capacity != NoCapacity && n.Alive && !n.Leaving
}

func (n Node) speed() float64 { return cmp.Or(n.Capacity, 1) }

// ableOf returns the nodes that can own regions, sorted by name.
func ableOf(nodes []Node) []Node {
	able := slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool { return !n.Able() })
	slices.SortFunc(able, func(a, b Node) int { return strings.Compare(a.Name, b.Name) })
	return able
}

// Takers returns the nodes that can own regions of the job and are neither draining nor excluded,
// sorted by name.
func (j *Job) Takers(nodes []Node) []Node {
	return slices.DeleteFunc(ableOf(nodes), func(n Node) bool { return n.Draining || slices.Contains(j.Excluded, processID(n)) })
}

// named returns the index of the node with the given name, or -1.
func named(nodes []Node, name string) int {
	return slices.IndexFunc(nodes, func(n Node) bool { return n.Name == name })
}

// assign chooses the first members and region owners of a job. If there are too few nodes, it
// returns nil and an explanation.
func assign(job *Job, nodes []Node, expected int) (*Start, string) {
	if why := job.Obstacle(nodes, expected); why != "" {
		return nil, job.ID + " is " + why
	}
	working := job.Takers(nodes)
	start := &Start{Job: job.ID}
	start.Members, start.Boots, start.Owner = job.assignRegions(working, nil, job.regionsFor(working))
	return start, ""
}

func (j *Job) workersAt(n Node) float64 {
	return float64(min(max(cmp.Or(j.Spec.Workers, n.Workers), 1), MaxRegions))
}

// weight returns the node's relative share of the job's work.
func (j *Job) weight(n Node) float64 { return j.workersAt(n) * n.speed() }

// RegionLimit returns the maximum number of regions of the job, which also limits its members.
func (j *Job) RegionLimit() int {
	return min(cmp.Or(j.Spec.Regions, MaxRegions), cmp.Or(j.MostRegions, MaxRegions))
}

// regionsFor returns the number of regions that the job should have on the given nodes, at most
// RegionLimit. Unless the user has fixed the number, each of the slowest workers adds two regions
// and each faster one up to eight, so that shares can be proportional to capacities.
func (j *Job) regionsFor(nodes []Node) int {
	slowest, regions := math.Inf(1), 0
	for _, n := range nodes {
		slowest = min(slowest, n.speed())
	}
	for _, n := range nodes {
		regions += int(math.Round(2 * j.workersAt(n) * min(n.speed()/slowest, 4)))
	}
	return min(cmp.Or(j.Spec.Regions, regions), j.RegionLimit())
}

// assignRegions gives each node a block of at least one region, in proportion to its weight. If
// there are fewer regions than nodes, it leaves some nodes out: it keeps the readers of checkpoint
// parts first, then current members, then the nodes with the greatest weight.
func (j *Job) assignRegions(nodes []Node, readers []string, regions int) (members, boots []string, owner []int) {
	// Each reader must be a member and so needs a region, but an old checkpoint may have more parts
	// than the job now has regions.
	regions = max(regions, len(readers))
	if len(nodes) > regions {
		nodes = slices.SortedStableFunc(slices.Values(nodes), func(a, b Node) int {
			return cmp.Or(
				isIn(readers, b.Name)-isIn(readers, a.Name),
				isIn(j.Members, b.Name)-isIn(j.Members, a.Name),
				cmp.Compare(j.weight(b), j.weight(a)))
		})[:regions]
	}
	nodes = j.orderMembers(nodes)
	shares := slices.Repeat([]int{1}, len(nodes))
	loadWithOneMore := func(i int) float64 { return float64(shares[i]+1) / j.weight(nodes[i]) }
	for range regions - len(nodes) {
		best := 0
		for i := range nodes {
			if loadWithOneMore(i) < loadWithOneMore(best) {
				best = i
			}
		}
		shares[best]++
	}
	for i, n := range nodes {
		members, boots = append(members, n.Name), append(boots, n.Boot)
		owner = append(owner, slices.Repeat([]int{i}, shares[i])...)
	}
	return members, boots, owner
}

// orderMembers orders nodes so that few regions change owner: members keep their order, and new
// nodes first take the places of members that have left.
func (j *Job) orderMembers(nodes []Node) (line []Node) {
	fresh := slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool { return slices.Contains(j.Members, n.Name) })
	for _, name := range j.Members {
		if i := named(nodes, name); i >= 0 {
			line = append(line, nodes[i])
		} else if len(fresh) > 0 {
			line, fresh = append(line, fresh[0]), fresh[1:]
		}
	}
	return append(line, fresh...)
}

func isIn(list []string, name string) int {
	if slices.Contains(list, name) {
		return 1
	}
	return 0
}
