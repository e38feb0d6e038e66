package partition

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/sim"
)

// Link joins two nodes of a graph.
type Link struct {
	A, B int
	// Delay is the lookahead that is left if a border cuts the link.
	Delay sim.Duration
}

// Line gives each node of a graph a coordinate between 0 and 1, so that a map of these points cuts
// few links, and only those with long delays. Nodes that no border should part get one coordinate.
// weights holds the load of each node, and regions is the number that the map will have.
func Line(weights []float64, links []Link, regions int) []float64 {
	cluster, n := clusters(weights, links, regions)
	o := ordering{adjacent: make([][]int32, n), part: make([]int32, n), hops: make([]int32, n), key: make([]int64, n)}
	for _, l := range links {
		if a, b := cluster[l.A], cluster[l.B]; a != b {
			o.adjacent[a], o.adjacent[b] = append(o.adjacent[a], b), append(o.adjacent[b], a)
		}
	}
	order := make([]int32, n)
	for i := range order {
		order[i] = int32(i)
	}
	o.bisect(order, max(n/(16*regions), 2))
	points := make([]float64, n)
	for rank, c := range order {
		points[c] = (float64(rank) + 0.5) / float64(n)
	}
	at := make([]float64, len(weights))
	for node, c := range cluster {
		at[node] = points[c]
	}
	return at
}

// A cluster may weigh fineShare of a region, which leaves room for balancing. It may weigh
// coarseShare if that makes the lookahead coarseGain times as long.
const (
	fineShare   = 1.0 / 8
	coarseShare = 1.2
	coarseGain  = 8
)

// clusters joins the nodes along all links that are shorter than some delay. It returns the cluster
// of each node and their number.
func clusters(weights []float64, links []Link, regions int) (cluster []int32, n int) {
	links = slices.SortedStableFunc(slices.Values(links), func(a, b Link) int { return cmp.Compare(a.Delay, b.Delay) })
	perRegion := 0.0
	for _, w := range weights {
		perRegion += w / float64(regions)
	}
	joined := joinable(weights, links, fineShare*perRegion)
	if more := joinable(weights, links, coarseShare*perRegion); more > joined &&
		(more == len(links) || links[more].Delay/coarseGain >= links[joined].Delay) {
		joined = more
	}
	f := newForest(weights)
	for _, l := range links[:joined] {
		f.join(l.A, l.B)
	}
	cluster = make([]int32, len(weights))
	for node := range cluster {
		if root := f.root(node); root != node {
			cluster[node] = cluster[root]
		} else {
			cluster[node], n = int32(n), n+1
		}
	}
	return cluster, n
}

// joinable returns how many of the sorted links can be joined before a cluster outweighs limit.
// Links of one delay go together, since cutting any of them costs the same lookahead.
func joinable(weights []float64, links []Link, limit float64) (n int) {
	f := newForest(weights)
	for i, l := range links {
		if l.Delay > links[n].Delay {
			n = i
		}
		if f.join(l.A, l.B) > limit {
			return n
		}
	}
	return len(links)
}

// forest holds disjoint sets of nodes. The root of each is its lowest node.
type forest struct {
	parent []int
	weight []float64
}

func newForest(weights []float64) *forest {
	f := &forest{make([]int, len(weights)), slices.Clone(weights)}
	for i := range f.parent {
		f.parent[i] = i
	}
	return f
}

func (f *forest) root(node int) int {
	for f.parent[node] != node {
		f.parent[node] = f.parent[f.parent[node]]
		node = f.parent[node]
	}
	return node
}

// join unites two sets and returns their weight, or 0 if they were one.
func (f *forest) join(a, b int) float64 {
	if a, b = f.root(a), f.root(b); a == b {
		return 0
	}
	a, b = min(a, b), max(a, b)
	f.parent[b] = a
	f.weight[a] += f.weight[b]
	return f.weight[a]
}

// ordering orders the nodes of a graph by recursive bisection. Each step finds two nodes that are
// far apart, and sorts the others by how much nearer they are to the first than to the second.
type ordering struct {
	adjacent [][]int32
	// part holds a mark for each node. A search stays among the nodes that have the same.
	part  []int32
	marks int32
	// hops holds the distances from the start of the last search.
	hops  []int32
	key   []int64
	queue []int32
}

// bisect reorders nodes, and then each half down to stretches of least nodes.
func (o *ordering) bisect(nodes []int32, least int) {
	if len(nodes) <= least {
		return
	}
	o.marks++
	unseen := o.marks
	for _, node := range nodes {
		o.part[node] = unseen
	}
	// Connected components follow one another. Each begins at the end that is nearer to its first
	// node, and so to the stretch before it.
	for i, node := range nodes {
		if o.part[node] != unseen {
			continue
		}
		last := o.search(node)
		first := o.search(last)
		for _, n := range o.queue {
			o.key[n] = int64(i)<<32 - int64(o.hops[n])
		}
		o.search(first)
		for _, n := range o.queue {
			o.key[n] += int64(o.hops[n])
		}
	}
	slices.SortStableFunc(nodes, func(a, b int32) int { return cmp.Compare(o.key[a], o.key[b]) })
	o.bisect(nodes[:len(nodes)/2], least)
	o.bisect(nodes[len(nodes)/2:], least)
}

// search lists in o.queue the component of a node, breadth first, and gives it a new mark. It
// returns the farthest node.
func (o *ordering) search(start int32) int32 {
	old := o.part[start]
	o.marks++
	o.queue = append(o.queue[:0], start)
	o.part[start] = o.marks
	o.hops[start] = 0
	for i := 0; i < len(o.queue); i++ {
		from := o.queue[i]
		for _, to := range o.adjacent[from] {
			if o.part[to] == old {
				o.queue = append(o.queue, to)
				o.part[to] = o.marks
				o.hops[to] = o.hops[from] + 1
			}
		}
	}
	return o.queue[len(o.queue)-1]
}
