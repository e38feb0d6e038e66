package roads

import (
	"math"
	"slices"

	"github.com/simnode/simnode/models/platforms/internal/roads/internal/hierarchy"
)

// search settles the states of a graph in the order of their rank: by Dijkstra's algorithm, or by
// A* if it has a goal.
//
// A loose search keeps one label for each state, and may take the U-turns that only the graph
// allows. A strict search gives each link to a junction's state a label of its own, and takes only
// allowed turns.
type search struct {
	router   *Router
	graph    *graph
	query    query
	isStrict bool
	// hasExtras is set if the query adds to the costs of the arcs.
	hasExtras bool
	// goal is the bearing of the destination, or empty.
	goal []int32
	// climber gives the bounds in place of a goal if isAimed is set.
	climber hierarchy.Search
	isAimed bool
	// labels holds the labels in the order in which they were made, which keeps them in the cache.
	labels []label
	// slots holds the index of each state's label, and in a strict search then that of each link's.
	slots    []int32
	frontier frontier
	// improved holds the entries between improve and enqueue. Their keys are 0 or a bound.
	improved []entry
	// These lists are kept for their memory.
	firstArcs     []arc
	route, states []int32
}

// label describes the best route found so far.
type label struct {
	// rank is the cost with penalties. Whole numbers are exact in a float64.
	rank, cost float64
	// link is the route's last link, and previous is the index of the label before it.
	link, previous int32
	// slot is the label's place in search.slots.
	slot    int32
	isFinal bool
}

// noLabel is the index of the label of the empty route.
const noLabel = 0

// reset forgets the previous search, and keeps its memory.
func (s *search) reset(g *graph, q *query, isStrict bool) {
	s.graph = g
	s.query = *q
	s.isStrict = isStrict
	s.hasExtras = q.delays != nil || q.schedule != nil || q.surcharges != nil
	s.goal = s.goal[:0]
	s.isAimed = false
	s.frontier.clear()
	for i := range s.labels {
		s.slots[s.labels[i].slot] = noLabel
	}
	s.labels = append(s.labels[:0], label{})
	size := g.size()
	if isStrict {
		size += len(s.router.steps)
	}
	if len(s.slots) < size {
		s.slots = make([]int32, size)
	}
}

// setOut offers the first links of the query.
func (s *search) setOut() {
	first := s.query.first
	if s.query.isWhole() {
		first = s.router.exits[s.query.from]
	}
	s.firstArcs = s.router.appendArcs(s.firstArcs[:0], s.query.behind, first)
	s.improve(noLabel, s.firstArcs)
	s.enqueue()
	s.query.stir()
}

// reach searches for the query's destination, and returns the last label of the best route.
func (s *search) reach(q *query, isStrict bool) (last int32, ok bool) {
	r := s.router
	s.reset(&r.graph, q, isStrict)
	if s.isAimed = r.emptyRoads != nil; s.isAimed {
		s.climber.AimAt(r.emptyRoads, s.statesOf(q.to))
	} else {
		s.goal = r.appendGoal(s.goal, q.to)
	}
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
		l := &s.labels[e.label]
		if l.isFinal {
			continue
		}
		l.isFinal = true
		if !yield(e) {
			return
		}
		if s.isStrict || s.hasExtras {
			s.improve(e.label, s.graph.arcsOf(e.state))
		} else {
			s.improvePlainly(e.label, s.graph.arcsOf(e.state))
		}
		s.enqueue()
	}
}

// improve extends the route of a label by each of the arcs. It keeps the routes that are better
// than those known, and lists their labels in s.improved.
func (s *search) improve(from int32, arcs []arc) {
	s.improved = s.improved[:0]
	rank := s.labels[from].rank
	k, stride := s.query.shuffle(len(arcs))
	for range arcs {
		if k += stride; k >= len(arcs) {
			k -= len(arcs)
		}
		a := &arcs[k]
		slot := a.to
		if s.isStrict && slot < s.router.junctions {
			slot = int32(s.graph.size()) + a.link
		}
		index := s.slots[slot]
		if index != noLabel && s.labels[index].rank <= rank+float64(a.cost) {
			continue
		}
		if s.isStrict && from != noLabel && !s.router.hasTurn(s.labels[from].link, a.link) {
			continue
		}
		cost := float64(a.cost)
		if s.hasExtras {
			cost = s.query.withExtras(a, from == noLabel, s.labels[from].cost)
		}
		newRank := rank + float64(a.penalty) + cost
		if index == noLabel {
			index = int32(len(s.labels))
			s.slots[slot] = index
			s.labels = append(s.labels, label{})
		} else if s.labels[index].rank <= newRank {
			continue
		}
		l := &s.labels[index]
		l.rank, l.cost = newRank, s.labels[from].cost+cost
		l.link, l.previous = a.link, from
		l.slot = slot
		s.improved = append(s.improved, entry{label: index, state: a.to})
	}
}

// improvePlainly is improve for a loose search without extras, where most of the time goes.
func (s *search) improvePlainly(from int32, arcs []arc) {
	s.labels = slices.Grow(s.labels, len(arcs))
	s.improved = slices.Grow(s.improved[:0], len(arcs))
	rank, cost := s.labels[from].rank, s.labels[from].cost
	found := 0
	k, stride := s.query.shuffle(len(arcs))
	for range arcs {
		if k += stride; k >= len(arcs) {
			k -= len(arcs)
		}
		a := &arcs[k]
		newRank := rank + float64(a.cost+a.penalty)
		index := s.slots[a.to]
		if index == noLabel {
			index = int32(len(s.labels))
			s.slots[a.to] = index
			s.labels = s.labels[:index+1]
		} else if s.labels[index].rank <= newRank {
			continue
		}
		l := &s.labels[index]
		l.rank, l.cost = newRank, cost+float64(a.cost)
		l.link, l.previous = a.link, from
		l.slot, l.isFinal = a.to, false
		s.improved = s.improved[:found+1]
		s.improved[found] = entry{label: index, state: a.to}
		found++
	}
}

// enqueue adds the improved labels to the frontier, unless they cannot lead to the goal.
func (s *search) enqueue() {
	if len(s.goal) > 0 {
		setBounds(s.improved, s.goal, &s.router.bearings, s.graph)
	} else if s.isAimed {
		s.boundByHierarchy()
	}
	ties := len(s.frontier.ties)
	for _, e := range s.improved {
		if bound := int64(e.key); bound <= farthest {
			e.key = math.Float64bits(s.labels[e.label].rank + float64(bound))
			s.frontier.push(e)
		}
	}
	// Arcs keep their order until it has decided a tie, because a steady order is much faster.
	if len(s.frontier.ties) > ties+1 {
		s.query.stir()
	}
}

func (q *query) stir() { q.salt = q.salt*747796405 + 2891336453 }

// shuffle returns a pseudo-random start and stride for a walk round n arcs, so that trips spread
// over routes of equal cost. Each of two arcs is as likely to come first as the other.
func (q *query) shuffle(n int) (start, stride int) {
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
