package roads

import (
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// MapFlows lets a sweep compare the traffic of the links between its points.
func (t *Traffic) MapFlows(net *sim.Network) {
	net.MapFlows(sim.Flows{
		Unit:  "vehicles",
		Links: t.flowLinks,
		Read:  t.vehiclesByLink,
		OnEarth: func(x, y float64) (lon, lat float64) {
			lon, lat, _ = streets.ConversionOf(t.Network).OnEarth(x, y)
			return lon, lat
		},
	})
}

func (t *Traffic) flowLinks() []sim.FlowLink {
	links := make([]sim.FlowLink, len(t.Network.Links))
	for i := range links {
		l := &t.Network.Links[i]
		links[i] = sim.FlowLink{Key: t.Key(i), Name: l.Name, Ways: l.Ways, Course: l.Shape}
	}
	return links
}

// vehiclesByLink returns the vehicles that have left each link in the last iteration or, with
// travel-time functions, the flows of the equilibrium.
func (t *Traffic) vehiclesByLink(f *sim.Final) []float64 {
	if t.assigned != nil {
		return t.assigned.Flows
	}
	byLink, _ := t.tallies(f)
	vehicles := make([]float64, len(byLink))
	for i, tallies := range byLink {
		vehicles[i] = float64(sum(tallies).Left)
	}
	return vehicles
}
