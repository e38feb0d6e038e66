package sim

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/wording"
)

// Edge joins two nodes of a network. A parameter of type []Edge is a table of edges. For a table
// with more columns, embed Edge in the type of its rows.
type Edge struct {
	From   string   `col:"from" doc:"node at one end"`
	To     string   `col:"to" doc:"node at the other end"`
	Length float64  `col:"length" unit:"m" default:"0 m" min:"0 m" zero:"the distance between the nodes, if they have positions" doc:"length of the edge; if empty or 0, the distance between its nodes"`
	Delay  Duration `col:"delay" default:"0 s" min:"0 s" doc:"minimum time to traverse the edge"`
	OneWay bool     `col:"one_way" default:"false" doc:"whether it leads only from the first node to the second"`
}

// Node is a row of a table of nodes on a plane or torus. It can be embedded like Edge.
type Node struct {
	Name string  `col:"name" also:"osmid,node_id,id" key:"yes" doc:"name of the node"`
	X    float64 `col:"x" unit:"m" doc:"position towards the east"`
	Y    float64 `col:"y" unit:"m" doc:"position towards the north"`
}

// EarthNode is a row of a table of nodes on the earth. It can be embedded like Edge.
type EarthNode struct {
	Name string  `col:"name" also:"osmid,node_id,id" key:"yes" doc:"name of the node"`
	Lat  float64 `col:"lat" also:"latitude,y" unit:"deg" min:"-90 deg" max:"90 deg" doc:"degrees north"`
	Lon  float64 `col:"lon" also:"longitude,lng,x" unit:"deg" min:"-180 deg" max:"180 deg" doc:"degrees east"`
}

func (e Edge) edge() Edge               { return e }
func (n Node) node() (string, Vec)      { return n.Name, Vec{X: n.X, Y: n.Y} }
func (n EarthNode) node() (string, Vec) { return n.Name, Vec{X: n.Lon, Y: n.Lat} }

// EdgesOf returns the edges of a table whose rows embed Edge.
func EdgesOf[R interface{ edge() Edge }](rows []R) []Edge {
	edges := make([]Edge, len(rows))
	for i, row := range rows {
		edges[i] = row.edge()
	}
	return edges
}

// NodesOf returns the names and positions of a table whose rows are, or embed, Node or EarthNode.
func NodesOf[R interface{ node() (string, Vec) }](rows []R) (names []string, positions []Vec) {
	names, positions = make([]string, len(rows)), make([]Vec, len(rows))
	for i, row := range rows {
		names[i], positions[i] = row.node()
	}
	return names, positions
}

// NetworkSpec describes a network to DefineNetwork.
type NetworkSpec struct {
	Name string
	// Nodes are the names of the nodes. Without them, the nodes are those that the edges name, in
	// the order in which they first appear.
	Nodes []string
	// Positions is empty, or holds the position of each of Nodes. With positions, an edge of length
	// 0 is as long as the distance between its nodes.
	Positions []Vec
	// Space is where the positions are. The default is the space of the run or, without one, a
	// plane.
	Space Space
	Edges []Edge
	// NodesFrom and EdgesFrom name the tables in errors, such as "params.roads".
	NodesFrom, EdgesFrom string
	// Noun is what errors call a node, such as "station". The default is "node".
	Noun string
	// AnyEdges turns off the warnings about edges that repeat another, or lack a length or a delay
	// that others have. It is for a model in which those are usual, such as a grid's double lines.
	AnyEdges bool
}

// DefineNetwork declares a network. The error names the row of the table that is wrong.
func DefineNetwork(b *Builder, spec NetworkSpec) (*Network, error) {
	if b.done {
		panic(breach("network %s: DefineNetwork may only be called in setup", spec.Name))
	}
	spec.Noun = cmp.Or(spec.Noun, "node")
	spec.NodesFrom = cmp.Or(spec.NodesFrom, "the nodes of network "+spec.Name)
	spec.EdgesFrom = cmp.Or(spec.EdgesFrom, "the edges of network "+spec.Name)
	if spec.Space.Kind == NoSpace {
		spec.Space = b.prog.Space
	}
	n := &Network{b: b, name: spec.Name, space: spec.Space, numbers: make(map[string]int, len(spec.Nodes))}
	if err := n.addNodes(&spec); err != nil {
		return nil, err
	}
	n.edges = slices.Grow(n.edges, len(spec.Edges))
	n.arcs = slices.Grow(n.arcs, len(spec.Edges))
	for i := range spec.Edges {
		if err := n.addEdge(&spec, i); err != nil {
			return nil, err
		}
	}
	n.orderArcs()
	if !spec.AnyEdges {
		n.reviewEdges(spec.EdgesFrom)
	}
	if spec.Space.Kind == NoSpace && n.HasPositions() {
		b.later = append(b.later, n.checkSpaceIsFlat)
	}
	defined := n.checksum()
	b.later = append(b.later, func() {
		if n.checksum() != defined {
			b.refuse("setup changes what Edges or Arcs of network %s has returned, so routes may be "+
				"wrong: change the edges before DefineNetwork, or work on a copy", n.name)
		}
	})
	n.entities = make([]EntityID, len(n.names))
	b.prog.Networks = append(b.prog.Networks, n)
	return n, nil
}

func (n *Network) checksum() (sum uint64) {
	for _, list := range [][]Arc{n.edges, n.arcs} {
		for _, a := range list {
			sum = Digest(sum, uint64(a.From)<<32^uint64(a.To), math.Float64bits(a.Length)^uint64(a.Delay))
		}
	}
	return sum
}

func (n *Network) addNodes(spec *NetworkSpec) error {
	if len(spec.Positions) > 0 && len(spec.Positions) != len(spec.Nodes) {
		return &Fault{fmt.Sprintf("network %s has %d positions for %d nodes: provide one for each element of Nodes, or none",
			n.name, len(spec.Positions), len(spec.Nodes))}
	}
	n.names, n.positions = slices.Clone(spec.Nodes), slices.Clone(spec.Positions)
	for i, name := range n.names {
		first, taken := n.numbers[name]
		switch at := n.Position(i); {
		case name == "":
			return badRow(spec.NodesFrom, i, "the %s has no name: give it one", spec.Noun)
		case taken:
			return &DuplicateError{spec.NodesFrom, first + 1, i + 1, name, "give each " + spec.Noun + " a unique name"}
		case !finite(at.X) || !finite(at.Y) || !finite(at.Z):
			return badRow(spec.NodesFrom, i, "%s %q is at %v: a position must be finite", spec.Noun, name, at)
		case spec.Space.Kind == Earth && (math.Abs(at.X) > 180 || math.Abs(at.Y) > 90):
			return badRow(spec.NodesFrom, i, "%s %q is at longitude %g and latitude %g: use -180 to 180 and -90 to 90 degrees",
				spec.Noun, name, at.X, at.Y)
		}
		n.numbers[name] = i
	}
	return nil
}

func (n *Network) addEdge(spec *NetworkSpec, i int) error {
	e := spec.Edges[i]
	var ends [2]int
	for end, name := range [2]string{e.From, e.To} {
		node, known := n.numbers[name]
		switch {
		case name == "":
			return badRow(spec.EdgesFrom, i,
				"the edge from %q to %q is missing an end: specify the %s at each end", e.From, e.To, spec.Noun)
		case !known && len(spec.Nodes) > 0:
			return UnknownName(spec.EdgesFrom, i+1, name, slices.Sorted(slices.Values(n.names)),
				"unknown %s %q%s: use a name from %s", spec.Noun, name, n.moreUnknown(spec.Edges[i+1:]), spec.NodesFrom)
		case !known:
			node = len(n.names)
			n.numbers[name], n.names = node, append(n.names, name)
		}
		ends[end] = node
	}
	a := Arc{From: ends[0], To: ends[1], Edge: i, Length: e.Length, Delay: e.Delay}
	if a.Length == 0 && n.HasPositions() {
		a.Length = spec.Space.distance(n.positions[a.From], n.positions[a.To])
	}
	switch {
	case !(a.Length >= 0 && finite(a.Length)):
		return badRow(spec.EdgesFrom, i, "the edge from %q to %q has the length %g m: it must be 0 or more, and finite", e.From, e.To, a.Length)
	case a.Delay < 0 || a.Delay == Forever:
		return badRow(spec.EdgesFrom, i, "the edge from %q to %q has the delay %v: it must be 0 or more, and finite", e.From, e.To, a.Delay)
	}
	n.edges, n.arcs = append(n.edges, a), append(n.arcs, a)
	if a.From, a.To = a.To, a.From; !e.OneWay && a.From != a.To {
		n.arcs = append(n.arcs, a)
	}
	return nil
}

// moreUnknown counts, for a message, the edges that name an unknown node.
func (n *Network) moreUnknown(edges []Edge) string {
	count := 0
	for _, e := range edges {
		_, from := n.numbers[e.From]
		if _, to := n.numbers[e.To]; !from || !to {
			count++
		}
	}
	return wording.MoreLikeIt(count)
}

// badRow makes the error of the row with index i.
func badRow(table string, i int, format string, args ...any) error {
	return &ParamError{Path: table, Row: i + 1, Reason: fmt.Sprintf(format, args...)}
}

func (n *Network) orderArcs() {
	var order []int32
	order, n.first = n.groupArcs(func(a *Arc) int { return a.From })
	arcs := make([]Arc, len(order))
	for i, arc := range order {
		arcs[i] = n.arcs[arc]
	}
	n.arcs = arcs
}

// groupArcs sorts the indexes of the arcs by one of their nodes, stably. Those of node i start at
// first[i].
func (n *Network) groupArcs(node func(*Arc) int) (order []int32, first []int) {
	order, first = make([]int32, len(n.arcs)), make([]int, len(n.names)+1)
	for i := range n.arcs {
		first[node(&n.arcs[i])]++
	}
	for i := range n.names {
		first[i+1] += first[i]
	}
	for i := len(n.arcs) - 1; i >= 0; i-- {
		at := &first[node(&n.arcs[i])]
		*at--
		order[*at] = int32(i)
	}
	return order, first
}

// checkSpaceIsFlat refuses a space that was set after the edges had been measured on a plane.
func (n *Network) checkSpaceIsFlat() {
	if kind := n.b.prog.Space.Kind; kind == Torus || kind == Earth {
		n.b.faultf("the space is set after network %s was defined: set it first, since it determines the lengths of the edges", n.name)
	}
}

// distance is spatial.Space.Distance but for rounding; that package imports this one.
func (s *Space) distance(a, b Vec) float64 {
	p := s.period()
	x := shortWay(b.X-a.X, p.X)
	y := shortWay(b.Y-a.Y, p.Y)
	z := shortWay(b.Z-a.Z, p.Z)
	if s.Kind == Earth {
		const radius, degree = 6371008.8, math.Pi / 180
		north, east := Sin(y*(degree/2)), Sin(x*(degree/2))
		haversine := fp.Unfused(north*north) + fp.Unfused(Cos(a.Y*degree)*Cos(b.Y*degree)*east*east)
		return 2 * radius * Asin(math.Sqrt(min(max(haversine, 0), 1)))
	}
	if s.Dims == 2 {
		z = 0
	}
	return math.Sqrt(fp.Unfused(x*x) + fp.Unfused(y*y) + fp.Unfused(z*z))
}
