package queue

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// Station is a row of the stations table.
type Station struct {
	Name     string       `col:"name" key:"yes" doc:"name of the station"`
	Service  sim.Duration `col:"service" default:"0 s" min:"0 s" fork:"yes" doc:"mean service time, or the value of service in a service_time; required unless the service_time does not use it"`
	Servers  int          `col:"servers" default:"1" min:"1" fork:"yes" doc:"number of servers"`
	Arrivals float64      `col:"arrival_rate" default:"0 1/s" unit:"1/s" min:"0 1/s" max:"1000000 1/s" fork:"yes" doc:"rate of arrivals from outside"`
	Patience sim.Duration `col:"patience" default:"0 s" min:"0 s" zero:"that customers never give up" fork:"yes" doc:"mean time until a waiting customer gives up; if empty, never"`

	ServiceTime string `col:"service_time" default:"" added:"yes" fork:"yes" doc:"distribution of the service time; replaces params.service_time"`
	Capacity    int    `col:"capacity" default:"0" min:"0" added:"yes" zero:"no limit" fork:"yes" doc:"limit on customers waiting or in service; if empty, there is none"`
}

// Route is a row of the routes table.
type Route struct {
	From        string  `col:"from" doc:"station that has served the customer"`
	To          string  `col:"to" doc:"next station"`
	Probability float64 `col:"probability" min:"0" max:"1" fork:"yes" doc:"fraction of the served customers who take this route"`
}

// network has a node for each station, and an edge for each route.
type network struct {
	*sim.Network
	stations []Station
	// cumulative holds the probability of each route and the earlier ones from its station.
	cumulative []float64
}

func newNetwork(b *sim.Builder, p *Params) (n *network, err error) {
	n = &network{stations: p.allStations()}
	spec := sim.NetworkSpec{Name: "routes", Noun: "station", NodesFrom: "params.stations", EdgesFrom: "params.routes"}
	spec.AnyEdges = true // the probabilities of repeated routes add up
	for _, s := range n.stations {
		spec.Nodes = append(spec.Nodes, s.Name)
	}
	for _, r := range p.Routes {
		spec.Edges = append(spec.Edges, sim.Edge{From: r.From, To: r.To, Delay: p.Transit, OneWay: true})
	}
	if n.Network, err = sim.DefineNetwork(b, spec); err != nil {
		return nil, err
	}
	totals := p.sumRoutes()
	sums := make([]float64, len(n.stations))
	for i, r := range p.Routes {
		from, total := n.Edges()[i].From, totals[r.From]
		sums[from] += r.Probability
		cumulative := sums[from]
		if total.sum > 1+sumTolerance {
			if cumulative > 1+sumTolerance && !total.roundsToOne() {
				return nil, &sim.ParamError{Path: "params.routes", Row: i + 1, Reason: fmt.Sprintf(
					"the probabilities of the routes from %q add up to %.10g: lower them to a total of at most 1", r.From, total.sum)}
			}
			cumulative /= total.sum
		} else if total.isRoundedDown {
			b.Uses(feature.InexactRoutes)
			cumulative /= total.sum
		}
		n.cumulative = append(n.cumulative, cumulative)
	}
	return n, nil
}

const (
	// sumTolerance is the tolerance within which a sum of probabilities counts as exactly 1.
	sumTolerance = 1e-9
	// warningTolerance is the difference from 1 that needs no warning.
	warningTolerance = 1e-6
)

// routeSum adds up the routes from one station.
type routeSum struct {
	sum float64
	// routes counts the routes with a probability above 0.
	routes int
	// decimals is the largest number of decimals in any of the probabilities.
	decimals int
	lastRow  int
	// isRoundedDown is set if the sum is below 1 only because of rounding, so that nobody leaves.
	isRoundedDown bool
}

func (p *Params) sumRoutes() map[string]routeSum {
	totals := map[string]routeSum{}
	for i, r := range p.Routes {
		t := totals[r.From]
		_, fraction, _ := strings.Cut(strconv.FormatFloat(r.Probability, 'f', -1, 64), ".")
		t.sum += r.Probability
		t.decimals = max(t.decimals, len(fraction))
		t.lastRow = i + 1
		if r.Probability > 0 {
			t.routes++
		}
		totals[r.From] = t
	}
	p.findRoundedDown(totals)
	return totals
}

// findRoundedDown marks the sums just below 1 of fractions such as thirds, and any such sum in a
// closed network. It marks none if customers arrive, and would have no other way to leave.
func (p *Params) findRoundedDown(totals map[string]routeSum) {
	stations := p.allStations()
	isOpen := slices.ContainsFunc(stations, func(s Station) bool { return s.Arrivals > 0 })
	shares := map[string][]float64{}
	for _, r := range p.Routes {
		shares[r.From] = append(shares[r.From], r.Probability)
	}
	var rounded []string
	hasExit := false
	for _, s := range stations {
		t := totals[s.Name]
		if t.sum >= 1-sumTolerance {
			continue
		}
		if t.areFractions(shares[s.Name]) || (!isOpen && t.roundsToOne()) {
			rounded = append(rounded, s.Name)
		} else {
			hasExit = true
		}
	}
	if isOpen && !hasExit {
		return
	}
	for _, name := range rounded {
		t := totals[name]
		t.isRoundedDown = true
		totals[name] = t
	}
}

// areFractions reports whether the probabilities are sixths or equal shares of 1, but for the last
// digit.
func (t routeSum) areFractions(probabilities []float64) bool {
	lastDigit := 1 / math.Pow10(max(t.decimals, 2))
	return t.routes > 1 && slices.ContainsFunc([]int{6, t.routes}, func(parts int) bool {
		total := 0.0
		for _, share := range probabilities {
			count := math.Round(share * float64(parts))
			if math.Abs(share-count/float64(parts)) > lastDigit-sumTolerance {
				return false
			}
			total += count
		}
		return total == float64(parts)
	})
}

// roundsToOne reports whether the probabilities may have added up to 1 before they were rounded.
// Nobody rounds them to fewer than two decimals.
func (t routeSum) roundsToOne() bool {
	rounding := float64(t.routes) / 2 / math.Pow10(max(t.decimals, 2))
	return math.Abs(t.sum-1) < max(rounding-sumTolerance, warningTolerance)
}

// Warnings implements sim.Warner.
func (p *Params) Warnings() (warnings []sim.ParamError) {
	totals := p.sumRoutes()
	warnings = append(p.drainWarnings(totals), p.serviceWarnings()...)
	for i, r := range p.Routes {
		t := totals[r.From]
		isRounded := t.roundsToOne() || t.isRoundedDown
		if t.lastRow != i+1 || math.Abs(t.sum-1) < warningTolerance || !isRounded {
			continue
		}
		effect := "they are scaled to a total of 1"
		if t.sum < 1 && !t.isRoundedDown {
			effect = "the other customers leave"
		}
		warnings = append(warnings, sim.ParamError{Path: "params.routes", Row: i + 1, Reason: warning.Markf(
			warning.AssumedValue, "",
			"the probabilities of the routes from %q add up to %.10g, and %s; if they are rounded, use more digits",
			r.From, t.sum, effect)})
	}
	return warnings
}

// next draws the route that a customer takes next, or returns nil if the customer leaves.
func (n *network) next(from int, r *sim.Rand) *sim.Arc {
	routes := n.Arcs(from)
	if len(routes) == 0 {
		return nil
	}
	u := r.Float64()
	for i := range routes {
		if u < n.cumulative[routes[i].Edge] {
			return &routes[i]
		}
	}
	return nil
}
