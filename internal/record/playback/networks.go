package playback

import (
	"errors"
	"reflect"
	"strconv"

	"github.com/simnode/simnode/sim"
)

// network is a network with positions, such as roads. Earlier programs ignore it.
type network struct {
	Title string
	// Value, Unit, Doc and Max are from the network's sim.EdgeStyle.
	Value, Unit string
	Doc         string `json:",omitempty"`
	Max         float64
	Points      [][2]float64
	Edges       []edge
	// Roads holds the details of consecutive edges that have the same entity and details.
	Roads []sim.DetailGroup
}

// edge holds the indexes of its two Points and of its road, and 1 if it is two-way.
type edge [4]int

func (e edge) road() int      { return e[2] }
func (e edge) isTwoWay() bool { return e[3] == 1 }

// isRecorded reports whether a network has a place on the map of a recording.
func isRecorded(p *sim.Program, n sim.DrawnNetwork) bool {
	return n.HasPositions() && n.Space.Kind == p.Space.Kind
}

func networksOf(p *sim.Program) (list []network) {
	for _, n := range p.DrawnNetworks() {
		if isRecorded(p, n) {
			list = append(list, newNetwork(n))
		}
	}
	return list
}

func newNetwork(drawn sim.DrawnNetwork) network {
	n := network{Title: drawn.Title, Roads: []sim.DetailGroup{{}}}
	style := drawn.Style
	if style != nil && style.Max > 0 { // any other value would need states
		n.Value = style.Name
		n.Unit = style.Unit
		n.Doc = style.Meaning().Doc
		n.Max = style.Max
	}
	var holder sim.EntityID
	for _, a := range drawn.Edges() {
		if style != nil && style.Details != nil {
			details := style.Details(a, nil, 0)
			if drawn.Holder(a) != holder || !reflect.DeepEqual(details, n.Roads[len(n.Roads)-1]) {
				n.Roads = append(n.Roads, details)
			}
			holder = drawn.Holder(a)
		}
		n.Edges = append(n.Edges, edge{a.From, a.To, len(n.Roads) - 1})
	}
	for node := range drawn.Nodes() {
		at := drawn.Position(node)
		n.Points = append(n.Points, [2]float64{at.X, at.Y})
		for _, a := range drawn.Arcs(node) {
			if node != n.Edges[a.Edge][0] {
				n.Edges[a.Edge][3] = 1
			}
		}
	}
	return n
}

// define declares the network. The view joins the edges of one entity, so neighbouring roads get
// different holders.
func (n *network) define(b *sim.Builder, kind sim.Kind[sim.None]) error {
	spec := sim.NetworkSpec{Name: n.Title}
	for node, at := range n.Points {
		spec.Nodes = append(spec.Nodes, strconv.Itoa(node))
		spec.Positions = append(spec.Positions, sim.Vec{X: at[0], Y: at[1]})
	}
	for _, e := range n.Edges {
		if e.road() < 0 || e.road() >= len(n.Roads) {
			return errors.New("a road is invalid")
		}
		spec.Edges = append(spec.Edges, sim.Edge{
			From:   strconv.Itoa(e[0]),
			To:     strconv.Itoa(e[1]),
			Length: 1,
			OneWay: !e.isTwoWay(),
		})
	}
	net, err := sim.DefineNetwork(b, spec)
	if err != nil {
		return err
	}
	holders := [2]sim.EntityID{
		sim.Add(kind, sim.Vec{}, sim.None{}),
		sim.Add(kind, sim.Vec{}, sim.None{}),
	}
	style := sim.EdgeStyle[sim.None]{
		Name:   n.Value,
		Unit:   n.Unit,
		Doc:    n.Doc,
		Max:    n.Max,
		Entity: func(a sim.Arc) sim.EntityID { return holders[n.Edges[a.Edge].road()%2] },
	}
	if len(n.Roads) > 1 {
		style.Details = func(a sim.Arc, _ *sim.None, _ sim.Time) sim.DetailGroup {
			return n.Roads[n.Edges[a.Edge].road()]
		}
	}
	sim.DrawEdges(net, kind, style)
	return nil
}
