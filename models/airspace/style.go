package airspace

import (
	"fmt"

	"github.com/simnode/simnode/sim"
)

// draw declares how the live view shows the model.
func (m *airspace) draw(b *sim.Builder) {
	sim.Draw(m.routeKind, sim.Style[routeState]{
		Label:  func(_ sim.EntityID, s *routeState) string { return m.routeLabel(s.Route) },
		Hidden: true,
	})
	sim.Draw(m.aircraftKind, sim.Style[flight]{
		Label: func(_ sim.EntityID, f *flight) string { return m.flightLabel(*f) },
		Derived: map[string]func(*flight) float64{
			"flight_hours": func(f *flight) float64 { return m.net.routes[f.Route].flightTime.Seconds() / sim.Hour.Seconds() },
		},
		Colour: "Level", Ring: m.p.Separation,
	})
	b.DescribeAttribute("Level", "hundreds of feet", "flight level at which the aircraft cruises")
	b.DescribeAttribute("flight_hours", "h", "duration of the whole flight")
	sim.Draw(m.radarKind, sim.Style[radarState]{
		Label: func(_ sim.EntityID, s *radarState) string { return "radar " + m.net.codes[s.Airport].String() },
		Ring:  m.p.RadarRange,
	})
	b.Plot("Aircraft in the air", "airborne")
	b.Plot("Departures and arrivals", "departures", "arrivals")
	b.Plot("Losses of separation", "conflicts")
}

func (m *airspace) routeLabel(i int32) string {
	r := &m.net.routes[i]
	return m.net.codes[r.origin].String() + " to " + m.net.codes[r.destination].String()
}

func (m *airspace) flightLabel(f flight) string {
	// The level is not chosen until take-off.
	if f.Level == 0 {
		return m.routeLabel(f.Route)
	}
	return fmt.Sprintf("%s, FL%03d", m.routeLabel(f.Route), f.Level)
}
