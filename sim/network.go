package sim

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
	// space is where the positions are. Its kind is NoSpace if that was not known.
	space Space
	// edges holds each edge in the direction in which it was given.
	edges []Arc
	// arcs is ordered by From and then by Edge. Those of node i start at first[i].
	arcs  []Arc
	first []int
	// entities holds the first entity that was placed at each node, or 0.
	entities []EntityID
	// homes holds, by ID - 1, the node of each entity plus 1, or 0. It may lack the last entities.
	homes []int32
	// history is the function that MapHistory was given, or nil.
	history func(*Final) EdgeHistory
	// flows is what MapFlows was given, or nil.
	flows *Flows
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

// HasPositions reports whether the nodes were given positions.
func (n *Network) HasPositions() bool { return len(n.positions) > 0 }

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
	case id == 0 || uint64(id) > uint64(len(p.EntityKind)):
		n.b.faultf("entity %d is placed at node %s of network %s, but has not been added", id, n.names[node], n.name)
		return
	case p.Placed != nil && p.Placed != n:
		n.b.faultf("entities are placed on networks %s and %s: only one can have entities", p.Placed.name, n.name)
		return
	}
	if home, ok := n.NodeOf(id); ok && home != node {
		n.b.faultf("entity %d is placed at nodes %s and %s of network %s: place it once", id, n.names[home], n.names[node], n.name)
		return
	}
	n.homes = append(n.homes, make([]int32, max(int(id)-len(n.homes), 0))...)
	p.Placed, n.homes[id-1] = n, int32(node+1)
	if n.entities[node] == 0 {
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
	panic(breach("network %s has no node %d: it has %d nodes, numbered from 0", n.name, node, len(n.names)))
}
