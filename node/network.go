package node

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// cutEdges returns the shortest delay of the arcs from each region to each other.
func (w *world) cutEdges() *lbts.Matrix {
	m := w.distantMatrix()
	w.placement.EachCutEdge(func(from, to int, delay sim.Duration) { m.Set(from, to, min(m.At(from, to), delay)) })
	return m
}

// neighbour is a node that an arc leads to, with the arc's delay.
type neighbour struct {
	node  int
	delay sim.Duration
}

// neighboursOf returns the neighbours of each node of a network, by number and then by delay.
func neighboursOf(net *sim.Network) [][]neighbour {
	all := make([][]neighbour, net.Nodes())
	for node := range all {
		for _, a := range net.Arcs(node) {
			all[node] = append(all[node], neighbour{a.To, a.Delay})
		}
		slices.SortFunc(all[node], func(a, b neighbour) int { return cmp.Or(a.node-b.node, cmp.Compare(a.delay, b.delay)) })
	}
	return all
}

// checkEdge rejects a send that neither stays at a node nor takes the time of an arc.
func (r *region) checkEdge(to sim.EntityID, d sim.Duration, event uint16) {
	w, net := r.world, r.world.prog.Placed
	from, there := r.nodeOf(r.self.id, to, event), r.nodeOf(to, to, event)
	if from == there {
		return
	}
	list := w.neighbours[from]
	i, ok := slices.BinarySearchFunc(list, there, func(n neighbour, node int) int { return n.node - node })
	if !ok {
		remedy := "add one"
		if slices.ContainsFunc(w.neighbours[there], func(n neighbour) bool { return n.node == from }) {
			remedy = "make the one-way edge between them two-way"
		}
		r.breach("event %s sent to entity %d, but no edge leads from node %s to its node %s: %s, or %s",
			w.prog.EventName(event), to, net.Name(from), net.Name(there), remedy, w.otherWays())
	}
	if d < list[i].delay {
		r.breach("event %s sent to entity %d after %v, sooner than the edge from node %s to node %s allows: send it after at least %v",
			w.prog.EventName(event), to, d, net.Name(from), net.Name(there), list[i].delay)
	}
}

// nodeOf returns the node of the sender or the receiver of an event, and rejects one without.
func (r *region) nodeOf(id, to sim.EntityID, event uint16) int {
	w := r.world
	node, ok := w.prog.Placed.NodeOf(id)
	if ok {
		return node
	}
	remedy := "place it with Network.Place in setup, or " + w.otherWays()
	switch {
	case id == 0:
		remedy = "0 is not an entity; it is what Network.Entity returns for a node without entities"
	case id > sim.EntityID(w.scenarioEntities):
		remedy = "only the scenario's entities can be placed, so " + w.otherWays()
	}
	r.breach("event %s sent to entity %d with Limits.LocalSends, but entity %d is not placed at a node: %s",
		w.prog.EventName(event), to, id, remedy)
	return 0
}

// otherWays says how to make a send that Limits.LocalSends forbids.
func (w *world) otherWays() string {
	if d := w.limits.Distant; d > 0 {
		return "send it after at least " + d.String() + ", which is Limits.Distant"
	}
	return "declare a delay for such sends as Limits.Distant, or turn LocalSends off"
}
