package queue

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// allStations returns the stations table, or the one station that the other parameters describe.
func (p *Params) allStations() []Station {
	if len(p.Stations) > 0 {
		return p.Stations
	}
	return []Station{{Name: "station", Service: p.Service, Servers: p.Servers, Arrivals: p.Arrivals, Patience: p.Patience, Capacity: p.Capacity}}
}

// atStation places a problem in a row of the stations table or, without one, at a parameter.
func (p *Params) atStation(i int, param, reason string) *sim.ParamError {
	if len(p.Stations) == 0 {
		return &sim.ParamError{Path: "params." + param, Reason: reason}
	}
	return &sim.ParamError{Path: "params.stations", Row: i + 1, Reason: reason}
}

func (p *Params) checkStations() error {
	for i, s := range p.allStations() {
		if s.Capacity > 0 && s.Capacity < s.Servers {
			return p.atStation(i, "capacity", fmt.Sprintf(
				"a capacity of %d leaves servers unused, since it includes the customers in service: use at least %d, or remove the limit", s.Capacity, s.Servers))
		}
		if i == 0 && s.Capacity > 0 && s.Capacity < p.Customers {
			return sim.BadParam("params.customers", "%d customers do not fit into the first station, %q: use at most %d, or put another station first",
				p.Customers, s.Name, s.Capacity)
		}
	}
	return nil
}

// drainWarnings warns if a network without arrivals is empty, or will become so.
func (p *Params) drainWarnings(totals map[string]routeSum) []sim.ParamError {
	switch {
	case len(p.Stations) == 0 || slices.ContainsFunc(p.Stations, func(s Station) bool { return s.Arrivals > 0 }):
		return nil
	case p.Customers == 0:
		return []sim.ParamError{{Path: "params.stations",
			Reason: warning.Mark(warning.MissingValue, "", "no customer ever arrives; give a station an "+
				"arrival_rate above 0, or set params.customers for a closed network")}}
	}
	for i, s := range p.Stations {
		var cure string
		switch {
		case totals[s.Name].sum < 1-sumTolerance && !totals[s.Name].isRoundedDown:
			cure = "make the probabilities of its routes add up to 1"
		case s.Patience > 0:
			cure = "leave its patience empty"
		case s.Capacity > 0 && s.Capacity < p.Customers:
			cure = "leave its capacity empty"
		default:
			continue
		}
		return []sim.ParamError{*p.atStation(i, "", warning.Markf(warning.DoubtfulValue, "",
			"customers leave at %q, and none arrive; for a closed network, %s", s.Name, cure))}
	}
	return nil
}

// serviceWarnings warns of the first doubtful service time, and of one that no station uses.
func (p *Params) serviceWarnings() (warnings []sim.ParamError) {
	stations := p.allStations()
	if p.ServiceTime != "" && !slices.ContainsFunc(stations, func(s Station) bool { return s.ServiceTime == "" }) {
		warnings = append(warnings, sim.ParamError{Path: "params.service_time",
			Reason: warning.Mark(warning.UnusedInput, "", "not used, because every station has its own")})
	}
	services, _ := newServices(p) // setup reports the error
	for i, s := range services {
		if len(s.doubts) > 0 {
			return append(warnings, *p.atStation(i, "service_time", s.doubts[0]))
		}
		isDefault := stations[i].Service == 0 || (len(p.Stations) == 0 && p.Service == sim.Second)
		if !s.usesValue && !isDefault {
			return append(warnings, *p.atStation(i, "service", warning.Markf(warning.UnusedInput, "",
				"service is not used, because %s does not refer to it",
				s.name())))
		}
	}
	return warnings
}
