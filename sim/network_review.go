package sim

import (
	"math"
	"reflect"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
)

// reviewEdges warns of edges that are valid, but seldom meant. table names their source.
func (n *Network) reviewEdges(table string) {
	warn := func(code string, edges []int, flaw, help string) {
		if len(edges) == 0 {
			return
		}
		flaw += wording.MoreLikeIt(len(edges) - 1)
		e := n.edges[edges[0]]
		n.b.Warn(code, table, "%s, row %d: the edge from %q to %q %s: %s",
			table, e.Edge+1, n.names[e.From], n.names[e.To], flaw, help)
	}
	warn(warning.DoubtfulValue, n.repeatedEdges(), "repeats an earlier one, and so doubles it",
		"list a two-way edge only once, or make both rows one-way")
	help := "give it one"
	if n.HasPositions() {
		help += ", or give its ends different positions"
	}
	warn(warning.MissingValue, n.freeEdges(ByLength), "has no length, although others do", help)
	warn(warning.MissingValue, n.freeEdges(ByDelay), "has no delay, although others do", "give it one")
}

// repeatedEdges lists, in order, the edges with an arc that equals the previous one between its
// nodes. Lengths and delays may differ by 1 %, as those of two directions often do.
func (n *Network) repeatedEdges() (edges []int) {
	near := func(x, y float64) bool { return math.Abs(x-y) <= x/100 }
	previous := make([]*Arc, len(n.names)) // by the node that it reaches
	repeats := make([]bool, len(n.edges))
	for i := range n.arcs {
		a := &n.arcs[i]
		if o := previous[a.To]; o != nil && o.From == a.From {
			isSame := near(o.Length, a.Length) && near(float64(o.Delay), float64(a.Delay))
			repeats[a.Edge] = repeats[a.Edge] || isSame
		}
		previous[a.To] = a
	}
	for edge, is := range repeats {
		if is {
			edges = append(edges, edge)
		}
	}
	return edges
}

// freeEdges lists the edges between two nodes that cost nothing, unless all edges do.
func (n *Network) freeEdges(cost func(Arc) float64) (edges []int) {
	if n.isFree(cost) {
		return nil
	}
	for _, e := range n.edges {
		if e.From != e.To && cost(e) == 0 {
			edges = append(edges, e.Edge)
		}
	}
	return edges
}

func (n *Network) isFree(cost func(Arc) float64) bool {
	for _, e := range n.edges {
		if cost(e) > 0 {
			return false
		}
	}
	return true
}

// reviewCost refuses routes by a length or a delay that no edge has. A model's own cost may well
// be 0 throughout, to find out what is connected.
func (n *Network) reviewCost(cost func(Arc) float64) {
	if n.b == nil || n.b.done || len(n.edges) == 0 {
		return
	}
	column := ""
	switch reflect.ValueOf(cost).Pointer() {
	case reflect.ValueOf(ByLength).Pointer():
		column = "length"
	case reflect.ValueOf(ByDelay).Pointer():
		column = "delay"
	}
	if column != "" && n.isFree(cost) {
		n.b.Warn(warning.Refused, "network "+n.name, "network %s is searched by %s, but no edge "+
			"has one, so every path costs 0: give each edge a %[2]s, or use sim.ByHops", n.name, column)
	}
}
