package roads

import (
	"github.com/simnode/simnode/internal/base/hugepages"
	"github.com/simnode/simnode/internal/geo/streets"
)

// states is the graph that a search explores. A state holds as much of a route's past as decides
// how the route may continue.
//
// After most links, a vehicle may take any exit except the way back. All such links to junction j
// share the state j, which has an arc for every exit, so the graph allows some U-turns that the
// network bans. The further states have a history: a link with other restrictions, a local link, or
// the beginning of a forbidden sequence. Their arcs are exactly the allowed turns.
type states struct {
	graph graph
	// junctions is the number of states without a history.
	junctions int32
	// histories holds the last links of the routes in each further state.
	histories [][]int32
	// statesAt lists the further states at each junction.
	statesAt map[int32][]int32
	// sequels holds the state, or noState, of each move that continues a forbidden sequence.
	sequels map[move]int32
}

type move struct{ state, link int32 }

const (
	// noState is the result of a move that completes a forbidden sequence.
	noState = -1
	// localPenalty is the price of entering streets that are closed to through traffic. As a time,
	// it is over 18 hours. Bearings must have room for several penalties.
	localPenalty = 1 << 26
)

type graph struct {
	// The arcs of state s start at first[s].
	first []int32
	arcs  []arc
}

// arc leads along a link to a state. Its penalty affects the choice of a route, but takes no time.
type arc struct{ to, link, cost, penalty int32 }

func (g *graph) size() int { return len(g.first) - 1 }

func (g *graph) arcsOf(state int32) []arc { return g.arcs[g.first[state]:g.first[state+1]] }

func (g *graph) reversed() *graph {
	back := &graph{first: make([]int32, len(g.first)), arcs: make([]arc, len(g.arcs))}
	for _, a := range g.arcs {
		back.first[a.to]++
	}
	for state := range g.size() {
		back.first[state+1] += back.first[state]
	}
	for state := range int32(g.size()) {
		for _, a := range g.arcsOf(state) {
			back.first[a.to]--
			back.arcs[back.first[a.to]] = arc{state, a.link, a.cost, a.penalty}
		}
	}
	return back
}

// addStates adds the states that have a history.
func (r *Router) addStates() {
	r.junctions = int32(len(r.net.Junctions))
	r.statesAt = map[int32][]int32{}
	r.sequels = map[move]int32{}
	for link := range int32(len(r.steps)) {
		if r.steps[link].isLocal || r.isRestricted(link) {
			r.steps[link].state = r.addState([]int32{link})
		}
	}
	for _, sequence := range streets.Forbidden(r.net) {
		r.forbid(sequence)
	}
}

// isRestricted reports whether a turn other than a U-turn is banned at the end of a link.
func (r *Router) isRestricted(link int32) bool {
	l := &r.net.Links[link]
	allowed := r.next(link)
	for _, exit := range r.exits[l.To] {
		if len(allowed) > 0 && allowed[0] == exit {
			allowed = allowed[1:]
		} else if r.net.Links[exit].To != l.From {
			return true
		}
	}
	return false
}

func (r *Router) addState(history []int32) int32 {
	state := r.junctions + int32(len(r.histories))
	r.histories = append(r.histories, history)
	junction := r.junctionOf(state)
	r.statesAt[junction] = append(r.statesAt[junction], state)
	return state
}

// forbid gives each beginning of a sequence a state, and blocks the sequence's last move.
func (r *Router) forbid(sequence []int32) {
	first := &r.steps[sequence[0]]
	if first.state < r.junctions {
		first.state = r.addState(sequence[:1])
	}
	state, last := first.state, len(sequence)-1
	for i := 1; i < last; i++ {
		m := move{state, sequence[i]}
		if _, isKnown := r.sequels[m]; !isKnown {
			r.sequels[m] = r.addState(sequence[:i+1])
		}
		if state = r.sequels[m]; state == noState {
			return
		}
	}
	r.sequels[move{state, sequence[last]}] = noState
}

func (r *Router) connectStates() {
	g := &r.graph
	g.first = make([]int32, 1, int(r.junctions)+len(r.histories)+1)
	room := len(r.steps)
	for _, history := range r.histories {
		room += len(r.next(history[len(history)-1]))
	}
	g.arcs = hugepages.Resize[arc](nil, room)[:0]
	for _, exits := range r.exits {
		g.arcs = r.appendArcs(g.arcs, nil, exits)
		g.first = append(g.first, int32(len(g.arcs)))
	}
	for _, history := range r.histories {
		g.arcs = r.appendArcs(g.arcs, history, r.next(history[len(history)-1]))
		g.first = append(g.first, int32(len(g.arcs)))
	}
}

// appendArcs appends an arc for each of the links that is open to a route with the given history.
func (r *Router) appendArcs(arcs []arc, history, links []int32) []arc {
	isInside := len(history) > 0 && r.steps[history[len(history)-1]].isLocal
	for _, link := range links {
		s := &r.steps[link]
		a := arc{to: r.stateAfter(history, link), link: link, cost: s.cost}
		if s.isLocal && !isInside {
			a.penalty = localPenalty
		}
		if !s.isClosed && a.to != noState {
			arcs = append(arcs, a)
		}
	}
	return arcs
}

// stateAfter returns the state of a route that takes a link after the given history, or noState.
// Forbidden sequences may overlap, so the state is that of the longest ending that begins one.
func (r *Router) stateAfter(history []int32, link int32) int32 {
	state := r.steps[link].state
	for i := len(history) - 1; i >= 0 && state != noState; i-- {
		if longer, ok := r.sequelOf(history[i:], link); ok {
			state = longer
		}
	}
	return state
}

// sequelOf returns the state after a history and a link, if together they begin a forbidden
// sequence.
func (r *Router) sequelOf(history []int32, link int32) (state int32, ok bool) {
	state = r.steps[history[0]].state
	for _, driven := range history[1:] {
		if state, ok = r.sequels[move{state, driven}]; !ok {
			return noState, false
		}
	}
	state, ok = r.sequels[move{state, link}]
	return state, ok
}

func (r *Router) historyOf(state int32) []int32 {
	if state < r.junctions {
		return nil
	}
	return r.histories[state-r.junctions]
}

func (r *Router) junctionOf(state int32) int32 {
	if state < r.junctions {
		return state
	}
	history := r.historyOf(state)
	return r.net.Links[history[len(history)-1]].To
}

// allowsTurn reports whether a route in a state may turn from its last link into another.
func (r *Router) allowsTurn(state, from, to int32) bool {
	return r.hasTurn(from, to) && r.stateAfter(r.historyOf(state), to) != noState
}

// penaltyOf returns the sum of the penalties on a route that starts at a junction.
func (r *Router) penaltyOf(route []int32) (sum float64) {
	for i, link := range route {
		if r.steps[link].isLocal && (i == 0 || !r.steps[route[i-1]].isLocal) {
			sum += localPenalty
		}
	}
	return sum
}
