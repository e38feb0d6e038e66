package roads

import (
	"math"
	"slices"
)

// search settles the states of a graph in the order of their rank: by Dijkstra's algorithm, or by A*
// if it has a goal.
//
// A loose search keeps one label for each state, and may take the U-turns that only the graph
// allows. A strict search gives each link to a junction's state a label of its own, and takes only
// allowed turns.
type search struct {
	router   *Router
	graph    *graph
	query    query
	isStrict bool
	// goal is the bearing of the destination, if hasGoal is set.
	goal    bearing
	hasGoal bool
	// labels holds the labels of the states, followed by those of the links in a strict search.
	labels []label
	// round distinguishes the labels of this search from the stale labels of earlier ones.
	round    uint32
	frontier frontier
	// firstArcs and route are kept for their memory.
	firstArcs []arc
	route     []int32
}

// label describes the best route found so far.
type label struct {
	// rank is the cost with penalties. Whole numbers are exact in a float64.
	rank, cost float64
	// link is the route's last link, and previous is the index of the label before it, or noLabel.
	link, previous int32
	// rest is a lower bound on the rank of the way to the goal.
	rest  int32
	round uint32
}

const noLabel = -1

func (l *label) key() uint64 { return math.Float64bits(l.rank + float64(l.rest)) }

// reset forgets the previous search.
func (s *search) reset(g *graph, q *query, isStrict bool) {
	s.graph = g
	s.query = *q
	s.isStrict = isStrict
	s.hasGoal = false
	s.frontier.clear()
	size := g.size()
	if isStrict {
		size += len(s.router.steps)
	}
	s.round++
	if len(s.labels) < size || s.round == 0 {
		s.labels = make([]label, size)
		s.round = 1
	}
}

// setOut offers the first links of the query.
func (s *search) setOut() {
	s.firstArcs = s.router.appendArcs(s.firstArcs[:0], s.query.behind, s.query.first)
	s.offer(noLabel, s.firstArcs)
}

// reach searches for the query's destination, and returns the last label of the best route.
func (s *search) reach(q *query, isStrict bool) (last int32, ok bool) {
	r := s.router
	s.reset(&r.graph, q, isStrict)
	s.goal = r.bearingOf(q.to)
	s.hasGoal = true
	s.setOut()
	for e := range s.settle {
		if r.junctionOf(e.state) != q.to {
			continue
		}
		if q.onto == noLink || r.allowsTurn(e.state, s.labels[e.label].link, q.onto) {
			return e.label, true
		}
	}
	return noLabel, false
}

// reachAll searches the whole network. It sets arrivals[j] to the last label of the best route to
// junction j, or to noLabel.
func (s *search) reachAll(q *query, arrivals []int32) {
	for j := range arrivals {
		arrivals[j] = noLabel
	}
	s.reset(&s.router.graph, q, true)
	s.setOut()
	for e := range s.settle {
		if j := s.router.junctionOf(e.state); arrivals[j] == noLabel {
			arrivals[j] = e.label
		}
	}
}

// settle yields each entry once its label is final.
func (s *search) settle(yield func(entry) bool) {
	for !s.frontier.isEmpty() {
		e := s.frontier.pop()
		if e.key != s.labels[e.label].key() {
			continue // a better route has replaced this one
		}
		if !yield(e) {
			return
		}
		s.offer(e.label, s.graph.arcsOf(e.state))
	}
}

// offer extends the route of a label by each of the arcs, and keeps the routes that are better than
// those known.
func (s *search) offer(from int32, arcs []arc) {
	var before label
	if from != noLabel {
		before = s.labels[from]
	}
	q := &s.query
	hasExtras := q.delays != nil || q.schedule != nil || q.surcharges != nil
	k, stride := q.shuffle(len(arcs))
	for range arcs {
		if k += stride; k >= len(arcs) {
			k -= len(arcs)
		}
		a := &arcs[k]
		index := a.to
		if s.isStrict && a.to < s.router.junctions {
			index = int32(s.graph.size()) + a.link
		}
		held := &s.labels[index]
		isKnown := held.round == s.round
		cost := float64(a.cost)
		base := before.rank + float64(a.penalty)
		if isKnown && held.rank <= base+cost {
			continue
		}
		if hasExtras {
			cost = q.withExtras(a, from == noLabel, before.cost)
			if isKnown && held.rank <= base+cost {
				continue
			}
		}
		if s.isStrict && from != noLabel && !slices.Contains(s.router.next(before.link), a.link) {
			continue
		}
		if !isKnown {
			held.round = s.round
			held.rest = 0
			if s.hasGoal {
				held.rest = s.router.bearings[a.to].leastCostTo(&s.goal)
			}
		}
		held.rank, held.cost = base+cost, before.cost+cost
		held.link, held.previous = a.link, from
		if held.rest <= farthest {
			s.frontier.push(entry{held.key(), index, a.to})
		}
	}
}

// shuffle returns a pseudo-random start and stride for a walk round n arcs, so that trips spread
// over routes of equal cost. Each of two arcs is as likely to come first as the other.
func (q *query) shuffle(n int) (start, stride int) {
	q.salt = q.salt*747796405 + 2891336453
	start = int(uint64(q.salt<<1) * uint64(n) >> 32)
	return start, 1 + int(q.salt>>31)*(n-2)
}

// withExtras returns the cost of an arc with all that the query adds.
func (q *query) withExtras(a *arc, isFirst bool, elapsed float64) float64 {
	if q.surcharges != nil {
		return float64(a.cost) + q.surcharges[a.link]
	}
	return float64(q.withDelays(int64(a.cost), a.link, isFirst, int64(elapsed)))
}

// trace returns the route that ends with a label, and leaves it in s.route.
func (s *search) trace(last int32) []int32 {
	s.route = s.route[:0]
	for ; last != noLabel; last = s.labels[last].previous {
		s.route = append(s.route, s.labels[last].link)
	}
	slices.Reverse(s.route)
	return s.route
}

// frontier is a priority queue in which no key is below the one taken last. With container/heap,
// each push would allocate.
type frontier struct {
	// ties is a stack of entries with the key least. It spares them the binary heap, and leads the
	// search of a regular grid straight to its goal.
	ties  []entry
	least uint64
	heap  []entry
}

type entry struct {
	key          uint64
	label, state int32
}

func (f *frontier) clear() { *f = frontier{ties: f.ties[:0], heap: f.heap[:0]} }

func (f *frontier) isEmpty() bool { return len(f.ties)+len(f.heap) == 0 }

func (f *frontier) push(e entry) {
	if e.key == f.least {
		f.ties = append(f.ties, e)
		return
	}
	f.heap = append(f.heap, e)
	raise(f.heap, len(f.heap)-1, e)
}

// raise sifts e up from the free index i to its place in a heap.
func raise(heap []entry, i int, e entry) {
	for i > 0 {
		parent := (i - 1) >> 1
		if heap[parent].key <= e.key {
			break
		}
		heap[i] = heap[parent]
		i = parent
	}
	heap[i] = e
}

func (f *frontier) pop() entry {
	if n := len(f.ties) - 1; n >= 0 {
		e := f.ties[n]
		f.ties = f.ties[:n]
		return e
	}
	heap := f.heap
	n := len(heap) - 1
	top := heap[0]
	free := 0
	for child := 1; child < n; child = 2*free + 1 {
		// Keys are below 2^63, so the sign of their difference chooses the child. A branch would be
		// mispredicted half of the time.
		child += int((heap[child+1].key - heap[child].key) >> 63)
		heap[free] = heap[child]
		free = child
	}
	raise(heap, free, heap[n])
	f.heap = heap[:n]
	f.least = top.key
	return top
}
