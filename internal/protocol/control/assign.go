package control

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/duty"
	"github.com/simnode/simnode/internal/sizing/choice"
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

// usableOf returns the nodes that can own regions of the job together, sorted by name.
func (j *Job) usableOf(nodes []Node) []Node {
	able := slices.DeleteFunc(ableOf(nodes), func(n Node) bool { return j.excludes(n) || j.lacksProgram(n) })
	return slices.DeleteFunc(Diagnose(able, j), func(n Node) bool { return !n.usable() })
}

func (j *Job) excludes(n Node) bool { return slices.Contains(j.Excluded, processID(n)) }

// Takers returns the nodes that can own regions of the job and are neither draining nor excluded,
// sorted by name. It includes unhealthy nodes only if they can still compute and no node is healthy.
func (j *Job) Takers(nodes []Node) []Node {
	takers := slices.DeleteFunc(j.usableOf(nodes), func(n Node) bool { return n.Draining })
	if count(takers, Node.unhealthy) == len(takers) {
		return takers
	}
	return slices.DeleteFunc(takers, Node.unhealthy)
}

// named returns the index of the node with the given name, or -1.
func named(nodes []Node, name string) int {
	return slices.IndexFunc(nodes, func(n Node) bool { return n.Name == name })
}

// assign chooses the first members and region owners of a job.
func assign(job *Job, offer pool) *Start {
	nodes := offer.members(job)
	p := job.assignRegions(nodes, nil, job.regionsFor(nodes), offer.leader)
	return &Start{Job: job.ID, Members: p.members, Boots: p.boots, Owner: p.owner, Sheets: p.sheets, Lacking: p.lacking}
}

func (j *Job) workersAt(n Node) float64 {
	return float64(min(max(cmp.Or(j.Spec.Workers, n.Workers), 1), MaxRegions))
}

// weight returns the node's relative share of the job's work.
func (j *Job) weight(n Node) float64 { return j.workersAt(n) * n.speed() }

// RegionLimit returns the maximum number of regions of the job, which also limits its members.
// Each set that is kept apart may need a region beyond it.
func (j *Job) RegionLimit() int {
	return min(cmp.Or(j.Spec.Regions, MaxRegions), cmp.Or(j.MostRegions, MaxRegions), MaxRegions-2*len(j.Apart))
}

// regionsFor returns the number of regions that the job should have on the given nodes, at most
// RegionLimit. Unless the user has fixed the number, each of the slowest workers adds two regions
// and each faster one up to eight, so that shares can be proportional to capacities. Many
// ghosts lower that number, and so does speculation, in which no worker waits for a bound.
func (j *Job) regionsFor(nodes []Node) int {
	slowest, regions := math.Inf(1), 0
	for _, n := range nodes {
		slowest = min(slowest, n.speed())
	}
	workers := 0.0
	for _, n := range nodes {
		regions += int(math.Round(choice.RegionsPerWorker * j.workersAt(n) * min(n.speed()/slowest, 4)))
		workers += j.workersAt(n)
	}
	if j.KeepsToOneNode() {
		regions = int(workers)
	}
	if len(nodes) > 0 && len(j.Apart) == 0 {
		regions = choice.LimitByGhosts(regions, j.WithinGhosts, len(nodes), int(workers))
	}
	return min(cmp.Or(j.Spec.Regions, regions), j.RegionLimit())
}

// regionsAfterLoss is regionsFor in a recovery. With fewer nodes, a job keeps its regions if they
// divide evenly, or for the sake of a map that balancing has made. Otherwise the survivors with one
// region more would need half as much memory again.
func (j *Job) regionsAfterLoss(nodes []Node) int {
	hasTooMany := j.MostRegions > 0 && len(j.Owner) > j.MostRegions // after a correction
	if hasTooMany || j.KeepsToOneNode() || (j.Map() == nil && len(j.Owner)%len(nodes) != 0) {
		return j.regionsFor(nodes)
	}
	return max(len(j.Owner), j.regionsFor(nodes))
}

// placement says where the regions of an epoch run. Its fields are those of a Job.
type placement struct {
	members, boots []string
	owner, sheets  []int
	lacking        []string
}

// assignRegions gives each node a block of at least one region, in proportion to its weight. If
// there are fewer regions than nodes, it leaves some nodes out: it keeps the readers of checkpoint
// parts and a node for each label first, then current members, then the nodes with the greatest
// weight. There are more regions than asked for if those nodes, or the sheets, need them.
func (j *Job) assignRegions(nodes []Node, readers []string, regions int, l leader) (p placement) {
	preferring := func(names []string) []Node {
		return slices.SortedStableFunc(slices.Values(nodes), func(a, b Node) int {
			return cmp.Or(
				isIn(names, b.Name)-isIn(names, a.Name),
				isIn(j.Members, b.Name)-isIn(j.Members, a.Name),
				cmp.Compare(j.weight(b), j.weight(a)))
		})
	}
	needed := readers
	apart := j.Apart
	room := max(regions, len(readers))
	if room == 1 {
		apart = nil
	} else if len(apart) > 0 {
		needed, p.lacking = j.withLabels(preferring(nil), readers)
		// A region that an earlier epoch had to add must not bring in a node, which might need more.
		room = max(min(regions, j.RegionLimit()), len(needed))
	}
	if len(nodes) > room {
		nodes = preferring(needed)[:room]
	}
	nodes = j.orderMembers(nodes)
	l.putFirst(nodes)
	for _, n := range nodes {
		p.members, p.boots = append(p.members, n.Name), append(p.boots, n.Boot)
	}
	p.owner, p.sheets = newDealer(j, nodes, apart).deal(max(regions, len(readers)))
	return p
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

// leader is the node that plans an epoch, and will coordinate it.
type leader struct {
	name string
	rule duty.Rule
}

// putFirst makes the leader member 0 of a large job, so that it gets the smallest region.
func (l leader) putFirst(members []Node) {
	if i := named(members, l.name); i > 0 && l.rule.IsLarge(len(members)) {
		members[0], members[i] = members[i], members[0]
	}
}

func isIn(list []string, name string) int {
	if slices.Contains(list, name) {
		return 1
	}
	return 0
}
