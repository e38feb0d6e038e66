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
	// Trips, unless nil, returns the number of trips that have arrived by the end of a run, and
	// their mean time in seconds. A sweep then reports the delay.
	Trips func(f *Final) (arrived, seconds float64)
	// Margins, unless nil, returns how far that mean time may be off, and the total of each link.
	// links is nil if the totals are exact.
	Margins func(f *Final) (seconds Margin, links []float64)
	// Changes, unless nil, lists what the scenario does to links. A map marks the changes in which a
	// point differs from the baseline.
	Changes func() []FlowChange
	// Affected, unless nil, returns how many trips would use any of the changed links at the time
	// of its change. The changes may be those of another point.
	Affected func(changes []FlowChange) float64
}

// FlowChange is a closure or another change of one link.
type FlowChange struct {
	// Key is that of a FlowLink.
	Key         string
	From, Until Time
	Closed      bool
	// Effect is any text that tells the change from other changes of the link.
	Effect string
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
