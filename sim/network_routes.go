package sim

import (
	"math"
	"sync"
	"sync/atomic"
)

// Closed is the cost of an arc that no path may use.
const Closed = math.MaxFloat64

// ByLength is the cost of an arc in metres.
func ByLength(a Arc) float64 { return a.Length }

// ByDelay is the cost of an arc in seconds.
func ByDelay(a Arc) float64 { return a.Delay.Seconds() }

// ByHops gives every arc the cost 1.
func ByHops(Arc) float64 { return 1 }

// routeCacheBytes bounds the memory that the trees of one Routes take.
const routeCacheBytes = 128 << 20

// Routes finds the cheapest paths of a network. Among paths of equal cost it takes one with the
// fewest arcs, and among those the one whose first differing edge comes first in the table.
//
// Any number of handlers may use it at once. It caches its searches by target, which changes the
// time that an answer takes but never the answer.
type Routes struct {
	net *Network
	// costs is indexed like Network.arcs.
	costs []float64
	// inbound holds the arcs by the node that they reach. Those of node i start at first[i].
	inbound []inboundArc
	first   []int
	// trees holds the cached tree of each target, or nil. It is written with mu held.
	trees []atomic.Pointer[routeTree]
	// scratch holds *searchScratch.
	scratch sync.Pool

	mu sync.Mutex
	// cached lists the targets that have a tree, at most capacity of them.
	cached    []int
	capacity  int
	evictions uint64
}

// inboundArc repeats what a search needs of an arc, so that it reads consecutive memory.
type inboundArc struct {
	from, arc int32
	cost      float64
}

// routeTree holds the cheapest paths to one target. It is immutable.
type routeTree struct {
	// next holds, by node, 1 + the index of the first arc of its path, or 0.
	next []int32
	// complete is set if every node without an arc is the target or has no path.
	complete bool
}

// Routes returns the cheapest paths by a cost, such as ByLength. It calls cost once for each arc,
// before it returns. A cost must be 0 or more; Closed and +Inf close the arc.
func (n *Network) Routes(cost func(Arc) float64) *Routes {
	if cost == nil {
		panic(breach("network %s: Routes needs a cost, such as sim.ByLength", n.name))
	}
	n.reviewCost(cost)
	r := &Routes{
		net: n, costs: make([]float64, len(n.arcs)), inbound: make([]inboundArc, len(n.arcs)),
		trees: make([]atomic.Pointer[routeTree], len(n.names)), capacity: max(routeCacheBytes/(4*len(n.names)+1), 1),
	}
	for i, a := range n.arcs {
		if r.costs[i] = cost(a); !(r.costs[i] >= 0) {
			panic(breach("network %s: the arc from %q to %q, of the edge in row %d, has the cost %g: use 0 or more, or sim.Closed",
				n.name, n.names[a.From], n.names[a.To], a.Edge+1, r.costs[i]))
		}
	}
	var order []int32
	order, r.first = n.groupArcs(func(a *Arc) int { return a.To })
	for i, arc := range order {
		r.inbound[i] = inboundArc{int32(n.arcs[arc].From), arc, r.costs[arc]}
	}
	return r
}

// Next returns the first arc of the path from one node to another. ok is false if there is no path,
// or if the nodes are the same.
func (r *Routes) Next(from, to int) (a Arc, ok bool) {
	if next, _ := r.find(from, to); next != nil {
		return r.net.arcs[next[from]-1], true
	}
	return Arc{}, false
}

// Path returns the arcs from one node to another, in a new slice. ok is false if there is no path.
// The path from a node to itself is empty.
func (r *Routes) Path(from, to int) (path []Arc, ok bool) {
	next, ok := r.find(from, to)
	for ; ok && from != to; from = path[len(path)-1].To {
		path = append(path, r.net.arcs[next[from]-1])
	}
	return path, ok
}

// Cost returns the sum of the costs along the path from one node to another. ok is false if there
// is no path.
func (r *Routes) Cost(from, to int) (sum float64, ok bool) {
	next, ok := r.find(from, to)
	for ; ok && from != to; from = r.net.arcs[next[from]-1].To {
		sum += r.costs[next[from]-1]
	}
	return sum, ok
}

// find reports whether there is a path. If that has any arcs, it returns a routeTree.next with
// them.
func (r *Routes) find(from, to int) (next []int32, ok bool) {
	if r.net.check(from) == r.net.check(to) {
		return nil, true
	}
	// The first search for a target ends at from, which is quick if that is near. A target that
	// is wanted from farther away is likely to be wanted again, so the second search is complete.
	t := r.trees[to].Load()
	if t == nil {
		t = r.keep(to, r.search(to, from))
	} else if t.next[from] == 0 && !t.complete {
		t = r.keep(to, r.search(to, -1))
	}
	if t.next[from] == 0 {
		return nil, false
	}
	return t.next, true
}

// keep caches a tree and returns it.
func (r *Routes) keep(target int, t *routeTree) *routeTree {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch old := r.trees[target].Load(); {
	case old != nil && old.complete:
		return old
	case old != nil:
	case len(r.cached) < r.capacity:
		r.cached = append(r.cached, target)
	default:
		// Evicting the oldest tree would miss every time if the targets came round in turn.
		r.evictions++
		victim := &r.cached[mix64(r.evictions)%uint64(len(r.cached))]
		r.trees[*victim].Store(nil)
		*victim = target
	}
	r.trees[target].Store(t)
	return t
}

// search runs Dijkstra's algorithm backwards from target, until it has the path of the node until.
// A path ranks strictly after its tail, even over an arc that costs nothing, so all that can offer
// a node its best path are settled before it. Where the search ends therefore changes no path.
func (r *Routes) search(target, until int) *routeTree {
	t := &routeTree{next: make([]int32, len(r.trees))}
	s, ok := r.scratch.Get().(*searchScratch)
	if !ok {
		s = &searchScratch{best: make([]pathRank, len(r.trees))}
	}
	defer r.release(s)
	frontier := append(make(pathHeap, 0, 64), pathRank{of: int32(target)})
	for len(frontier) > 0 {
		tail := frontier.pop()
		node := int(tail.of)
		if t.next[node] != 0 {
			continue
		}
		if node != target {
			t.next[node] = s.best[node].of + 1
		}
		if node == until {
			return t
		}
		for _, in := range r.inbound[r.first[node]:r.first[node+1]] {
			offer, held := pathRank{tail.cost + in.cost, tail.arcs + 1, in.arc}, &s.best[in.from]
			switch {
			case in.cost >= Closed || int(in.from) == target:
			case held.arcs == 0:
				s.reached = append(s.reached, in.from)
				fallthrough
			case offer.before(*held):
				*held, offer.of = offer, in.from
				frontier.push(offer)
			case !held.before(offer):
				held.of = min(held.of, in.arc)
			}
		}
	}
	t.complete = true
	return t
}

// searchScratch is reused, so that a search nearby need not clear a rank for every node.
type searchScratch struct {
	// best holds, by node, the rank and the first arc of the best path found so far.
	best []pathRank
	// reached lists the nodes whose best is not zero.
	reached []int32
}

func (r *Routes) release(s *searchScratch) {
	for _, node := range s.reached {
		s.best[node] = pathRank{}
	}
	s.reached = s.reached[:0]
	r.scratch.Put(s)
}

// pathRank is what paths are compared by, and the node or arc at which the path starts.
type pathRank struct {
	cost     float64
	arcs, of int32
}

func (a pathRank) before(b pathRank) bool {
	return a.cost < b.cost || (a.cost == b.cost && a.arcs < b.arcs)
}

// pathHeap is a binary heap. With container/heap, each push would allocate.
type pathHeap []pathRank

func (h *pathHeap) push(p pathRank) {
	*h = append(*h, p)
	raisePath(*h, len(*h)-1, p)
}

// raisePath puts p into the free place i, or above it.
func raisePath(h pathHeap, i int, p pathRank) {
	for ; i > 0 && p.before(h[(i-1)/2]); i = (i - 1) / 2 {
		h[i] = h[(i-1)/2]
	}
	h[i] = p
}

func (h *pathHeap) pop() pathRank {
	s, n := *h, len(*h)-1
	least, free := s[0], 0
	for child := 1; child < n; child = 2*free + 1 {
		if child+1 < n && s[child+1].before(s[child]) {
			child++
		}
		s[free], free = s[child], child
	}
	raisePath(s, free, s[n])
	*h = s[:n]
	return least
}
