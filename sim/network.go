package sim

import (
	"fmt"
	"slices"
)

// Edge joins two nodes of a network. A parameter of type []Edge is a table of edges.
type Edge struct {
	From   string   `col:"from" doc:"node at one end"`
	To     string   `col:"to" doc:"node at the other end"`
	Length float64  `col:"length" unit:"m" default:"0 m" min:"0 m" doc:"length of the edge"`
	Delay  Duration `col:"delay" default:"0 s" min:"0 s" doc:"least time that it takes to pass the edge"`
	OneWay bool     `col:"one_way" default:"false" doc:"whether it leads only from the first node to the second"`
}

// NetworkSpec describes a network to DefineNetwork.
type NetworkSpec struct {
	Name string
	// Nodes are the names of the nodes. Without them, the nodes are those that the edges name, in
	// the order in which they first appear.
	Nodes []string
	// Positions is empty, or holds the position of each of Nodes.
	Positions []Vec
	Edges     []Edge
	// NodesFrom and EdgesFrom name the tables in errors, such as "params.roads".
	NodesFrom, EdgesFrom string
}

// Arc is an edge in one direction.
type Arc struct {
	// From and To are the numbers of its nodes, and Edge is the index in NetworkSpec.Edges.
	From, To, Edge int
	Length         float64
	Delay          Duration
}

// Network is a graph whose nodes are numbered from 0. It does not change after setup, so handlers
// can share it.
type Network struct {
	b         *Builder
	name      string
	names     []string
	numbers   map[string]int
	positions []Vec
	// edges holds each edge in the direction in which it was given.
	edges []Arc
	// arcs is ordered by From and then by Edge. Those of node i start at first[i].
	arcs  []Arc
	first []int
	// entities holds the first entity that was placed at each node, or 0.
	entities []EntityID
	// homes holds, by ID - 1, the node of each entity plus 1, or 0. It may lack the last entities.
	homes []int32
}

// DefineNetwork declares a network. The error names the row of the table that is wrong.
func DefineNetwork(b *Builder, spec NetworkSpec) (*Network, error) {
	n := &Network{b: b, name: spec.Name, names: slices.Clone(spec.Nodes), numbers: map[string]int{}, positions: slices.Clone(spec.Positions)}
	for i, name := range n.names {
		if first, ok := n.numbers[name]; ok {
			return nil, &DuplicateError{spec.NodesFrom, first + 1, i + 1, name, "give each node a name of its own"}
		}
		n.numbers[name] = i
	}
	for i, e := range spec.Edges {
		for _, name := range []string{e.From, e.To} {
			if _, ok := n.numbers[name]; ok {
				continue
			}
			if len(spec.Nodes) > 0 {
				return nil, UnknownName(spec.EdgesFrom, i+1, name, slices.Sorted(slices.Values(n.names)),
					"unknown node %q: use a name from %s", name, spec.NodesFrom)
			}
			n.numbers[name], n.names = len(n.names), append(n.names, name)
		}
		a := Arc{n.numbers[e.From], n.numbers[e.To], i, e.Length, e.Delay}
		n.edges, n.arcs = append(n.edges, a), append(n.arcs, a)
		if a.From, a.To = a.To, a.From; !e.OneWay && a.From != a.To {
			n.arcs = append(n.arcs, a)
		}
	}
	slices.SortStableFunc(n.arcs, func(a, b Arc) int { return a.From - b.From })
	n.first, n.entities = make([]int, len(n.names)+1), make([]EntityID, len(n.names))
	for _, a := range n.arcs {
		n.first[a.From+1]++
	}
	for i := range n.names {
		n.first[i+1] += n.first[i]
	}
	b.prog.Networks = append(b.prog.Networks, n)
	return n, nil
}

// Nodes returns the number of nodes.
func (n *Network) Nodes() int { return len(n.names) }

// Name returns the name of a node.
func (n *Network) Name(node int) string { return n.names[n.check(node)] }

// Node returns the number of the node that has a name.
func (n *Network) Node(name string) (node int, ok bool) {
	node, ok = n.numbers[name]
	return node, ok
}

// Position returns the position of a node, or the zero Vec if the network has none.
func (n *Network) Position(node int) (at Vec) {
	if n.check(node) < len(n.positions) {
		at = n.positions[node]
	}
	return at
}

// Edges returns the edges in the order and direction in which they were given. The caller must not
// change them.
func (n *Network) Edges() []Arc { return n.edges }

// Arcs returns the arcs that leave a node, and so its neighbours, in the order of their edges. The
// caller must not change them.
func (n *Network) Arcs(node int) []Arc {
	from, to := n.first[n.check(node)], n.first[node+1]
	return n.arcs[from:to:to]
}

// Place puts an entity of the scenario at a node for the whole run. A model without a space is then
// divided into regions along the network. Only one network of a model can have entities.
func (n *Network) Place(id EntityID, node int) {
	p := n.b.prog
	switch n.check(node); {
	case n.b.done:
		panic(breach("network %s: Place may only be called in setup", n.name))
	case id == 0 || int(id) > len(p.EntityKind):
		n.b.faultf("entity %d is placed at node %s of network %s, but has not been added", id, n.names[node], n.name)
		return
	case p.Placed != nil && p.Placed != n:
		n.b.faultf("entities are placed on networks %s and %s: only one can have entities", p.Placed.name, n.name)
		return
	}
	n.homes = append(n.homes, make([]int32, max(int(id)-len(n.homes), 0))...)
	if p.Placed, n.homes[id-1] = n, int32(node+1); n.entities[node] == 0 {
		n.entities[node] = id
	}
}

// Entity returns the first entity that was placed at a node, or 0 if there is none.
func (n *Network) Entity(node int) EntityID { return n.entities[n.check(node)] }

// NodeOf returns the node at which an entity was placed.
func (n *Network) NodeOf(id EntityID) (node int, ok bool) {
	if i := uint64(id) - 1; i < uint64(len(n.homes)) && n.homes[i] > 0 {
		return int(n.homes[i] - 1), true
	}
	return 0, false
}

// check returns node, which must be the number of a node.
func (n *Network) check(node int) int {
	if uint(node) >= uint(len(n.names)) {
		n.refuse(node)
	}
	return node
}

func (n *Network) refuse(node int) {
	panic(&Breach{fmt.Sprintf("network %s has no node %d: its nodes are 0 to %d", n.name, node, len(n.names)-1)})
}
