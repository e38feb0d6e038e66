package sim

import "slices"

// Flows is the traffic on the links of a network. It affects no result of a run.
type Flows struct {
	// Unit names what is counted, such as "vehicles".
	Unit string
	// Links describes the links. The seed must not affect their keys or their order.
	Links func() []FlowLink
	// Read returns, at the end of a run, the total of each link. A total lies between 0 and 1e12,
	// and a sweep keeps two of its decimals.
	Read func(f *Final) []float64
	// OnEarth, unless nil, converts a position on a plane to longitude and latitude.
	OnEarth func(x, y float64) (lon, lat float64)
}

// FlowLink is one direction of a street, or of another line that carries traffic.
type FlowLink struct {
	// Key is unique in the network, and is the same for other parameters of the model.
	Key string
	// Name is that of the street, and may be empty.
	Name string
	// Ways lists the IDs of the link's ways in OpenStreetMap, if it has any.
	Ways []int64
	// Course holds the positions from the start of the link to its end.
	Course []Vec
}

// MapFlows makes a sweep with a baseline map the difference in the traffic of each link. The
// network needs positions.
func (n *Network) MapFlows(flows Flows) {
	n.b.mustBeInSetup("MapFlows")
	isNamesake := func(other *Network) bool { return other.name == n.name && other.flows != nil }
	switch {
	case flows.Links == nil || flows.Read == nil || !n.HasPositions():
		n.b.faultf("MapFlows for network %s needs Links, Read, and nodes with Positions", n.name)
	case slices.ContainsFunc(n.b.prog.Networks, isNamesake):
		n.b.faultf("MapFlows is called twice for a network with the name %s", n.name)
	default:
		n.flows = &flows
	}
}

// Flows returns what Network.MapFlows was given, or nil.
func (n DrawnNetwork) Flows() *Flows { return n.flows }
