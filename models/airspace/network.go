package airspace

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Airport is a row of the table of airports.
type Airport struct {
	Code      string  `col:"iata" doc:"airport code; if used by a flight, at most four characters and no duplicates"`
	Latitude  float64 `col:"latitude" unit:"deg" min:"-90 deg" max:"90 deg" doc:"degrees north"`
	Longitude float64 `col:"longitude" unit:"deg" min:"-180 deg" max:"180 deg" doc:"degrees east"`
}

// Pair is a row of the table of flights.
type Pair struct {
	Origin      string `col:"origin" doc:"code of the airport of departure"`
	Destination string `col:"destination" doc:"code of the airport of arrival"`
	Count       int64  `col:"count" min:"0" max:"100000000" doc:"number of flights in the period covered by the table"`
}

// code is an airport's code, padded with zero bytes.
type code [4]byte

func (c code) String() string {
	n := 0
	for n < len(c) && c[n] != 0 {
		n++
	}
	return string(c[:n])
}

// airportSet holds the airports that flights use, in the order of the table.
type airportSet struct {
	codes []code
	pos   []sim.Vec
	// movements are departures and arrivals a year.
	movements []int64
	pairs     []pair
	// leftOut counts the airports without flights whose code is missing, too long or repeated.
	leftOut int
}

// pair is a row of the flights table whose airports are known.
type pair struct {
	origin, destination int32
	count               int64
	row                 int
}

func newAirportSet(p *Params) (*airportSet, error) {
	index, err := indexAirports(p)
	if err != nil {
		return nil, err
	}
	pairs, err := newPairs(p, index)
	if err != nil {
		return nil, err
	}
	pl := usedAirports(p, pairs)
	pl.leftOut = len(p.Airports) - len(index)
	return pl, nil
}

// indexAirports maps codes to rows. Public lists hold many airports without a usable code, which is
// an error only if a flight names it.
func indexAirports(p *Params) (map[string]int32, error) {
	named := map[string]bool{}
	for _, f := range p.Flights {
		named[f.Origin], named[f.Destination] = true, true
	}
	index := make(map[string]int32, len(p.Airports))
	for i, a := range p.Airports {
		first, repeated := index[a.Code]
		long := len(a.Code) > len(code{})
		switch {
		case a.Code == "", (long || repeated || a.Code == `\N`) && !named[a.Code]:
			continue
		case long:
			return nil, badRow("params.airports", i, "code %.20q must have 1 to %d characters", a.Code, len(code{}))
		case !(math.Abs(a.Latitude) <= 90) || !(math.Abs(a.Longitude) <= 180):
			return nil, badRow("params.airports", i, "airport %s at latitude %g, longitude %g: they must be within -90 to 90 and -180 to 180", a.Code, a.Latitude, a.Longitude)
		case repeated:
			return nil, &sim.DuplicateError{Path: "params.airports", First: int(first) + 1, Row: i + 1, What: a.Code, Help: "keep one"}
		}
		index[a.Code] = int32(i)
	}
	return index, nil
}

func unknownAirport(p *Params, i int, column, name string) error {
	codes := make([]string, len(p.Airports))
	for k, a := range p.Airports {
		codes[k] = a.Code
	}
	return sim.UnknownName("params.flights", i+1, name, codes,
		"%s %.20q is not in the table of airports: %s", column, name, unknownHelp(p, name))
}

// unknownHelp returns the hint for a code that no airport has.
func unknownHelp(p *Params, name string) string {
	if name == "" {
		return "the cell is empty; fill it in (merged cells are saved only once) or remove the row"
	}
	bare := func(s string) string { return strings.Trim(norm.NFKC.String(s), " \t.'") }
	for _, a := range p.Airports {
		if strings.EqualFold(bare(a.Code), bare(name)) {
			return fmt.Sprintf("it has %.20q, which differs only in letter case, width, spaces or punctuation; "+
				"use the same spelling in both tables", a.Code)
		}
	}
	return "add it there or remove the row"
}

func newPairs(p *Params, index map[string]int32) ([]pair, error) {
	var pairs []pair
	first := make(map[[2]int32]int, len(p.Flights))
	for i, f := range p.Flights {
		o, okO := index[f.Origin]
		d, okD := index[f.Destination]
		switch {
		case !okO:
			return nil, unknownAirport(p, i, "origin", f.Origin)
		case !okD:
			return nil, unknownAirport(p, i, "destination", f.Destination)
		case o == d:
			return nil, badRow("params.flights", i, "origin and destination are both %s: such a flight has no great circle; remove the row", f.Origin)
		case f.Count < 0:
			return nil, badRow("params.flights", i, "count %d must be 0 or more", f.Count)
		case first[[2]int32{o, d}] > 0:
			return nil, &sim.DuplicateError{Path: "params.flights", First: first[[2]int32{o, d}], Row: i + 1,
				What: f.Origin + "-" + f.Destination, Help: "keep one and add up the counts"}
		}
		first[[2]int32{o, d}] = i + 1
		if f.Count > 0 {
			pairs = append(pairs, pair{o, d, f.Count, i})
		}
	}
	if len(pairs) == 0 {
		return nil, sim.BadParam("params.flights", "no row has a count above 0: at least one flight is needed")
	}
	return pairs, nil
}

// usedAirports keeps the airports that pairs use and renumbers them.
func usedAirports(p *Params, pairs []pair) *airportSet {
	movements := make([]int64, len(p.Airports))
	for _, q := range pairs {
		movements[q.origin] += q.count
		movements[q.destination] += q.count
	}
	pl := &airportSet{pairs: pairs}
	number := make([]int32, len(p.Airports))
	for i, n := range movements {
		if n == 0 {
			continue
		}
		a := p.Airports[i]
		number[i] = int32(len(pl.codes))
		var c code
		copy(c[:], a.Code)
		pl.codes = append(pl.codes, c)
		pl.pos = append(pl.pos, sim.Vec{X: a.Longitude, Y: a.Latitude})
		pl.movements = append(pl.movements, n)
	}
	for i, q := range pairs {
		pairs[i].origin, pairs[i].destination = number[q.origin], number[q.destination]
	}
	return pl
}

func badRow(path string, i int, format string, args ...any) error {
	return &sim.ParamError{Path: path, Row: i + 1, Reason: fmt.Sprintf(format, args...)}
}

// bounds returns the box around the airports, widened by one degree and clipped to valid
// coordinates.
func (pl *airportSet) bounds() sim.Box {
	b := sim.Box{Min: pl.pos[0], Max: pl.pos[0]}
	for _, p := range pl.pos {
		b.Min.X, b.Min.Y = math.Min(b.Min.X, p.X), math.Min(b.Min.Y, p.Y)
		b.Max.X, b.Max.Y = math.Max(b.Max.X, p.X), math.Max(b.Max.Y, p.Y)
	}
	b.Min.X, b.Min.Y = math.Max(b.Min.X-1, -180), math.Max(b.Min.Y-1, -90)
	b.Max.X, b.Max.Y = math.Min(b.Max.X+1, 180), math.Min(b.Max.Y+1, 90)
	b.Max.Z = maxLevel * metresPerLevel
	return b
}

// busiest returns the n airports with most movements, busiest first, ties by code.
func (pl *airportSet) busiest(n int) ([]int32, error) {
	if n < 0 || n > len(pl.codes) {
		return nil, sim.BadParam("params.radars", "%d radars for %d airports with flights: use 0 to %d", n, len(pl.codes), len(pl.codes))
	}
	all := make([]int32, len(pl.codes))
	for i := range all {
		all[i] = int32(i)
	}
	slices.SortFunc(all, func(a, b int32) int {
		if d := pl.movements[b] - pl.movements[a]; d != 0 {
			return int(max(min(d, 1), -1))
		}
		return slices.Compare(pl.codes[a][:], pl.codes[b][:])
	})
	return all[:n], nil
}

// network is the routes between the airports.
type network struct {
	*airportSet
	routes []route
	// enRouteFrom and a route's enRouteTo bound the closed interval, measured from departure, that is
	// outside both terminal areas. It is empty on a short route. Every look reads them, and apart
	// from the routes they fit into the cache.
	enRouteFrom sim.Duration
	enRouteTo   []sim.Duration
}

// route is a pair of airports with everything about its flights that does not change.
type route struct {
	origin, destination int32
	// levels are the flight levels allowed on it.
	levels levels
	// perSecond is the mean rate of departures.
	perSecond float64
	// peakGap is the mean time between departures at the peak of the profile.
	peakGap sim.Duration
	// motion is the motion of a flight that departs at time 0, at altitude 0.
	motion sim.Motion
	// flightTime is the time from departure to arrival.
	flightTime sim.Duration
}

// minRouteLength is the shortest route, in metres: below it a great circle has no course.
const minRouteLength = 1

func newNetwork(s *spatial.Space, pl *airportSet, p *Params, peak float64) (*network, error) {
	n := &network{airportSet: pl, routes: make([]route, len(pl.pairs))}
	if err := checkTraffic(s, pl, p); err != nil {
		return nil, err
	}
	n.enRouteFrom = sim.FromSeconds(p.TerminalRadius / p.Speed)
	for i, q := range pl.pairs {
		from, to := pl.pos[q.origin], pl.pos[q.destination]
		length := s.Distance(from, to)
		if length < minRouteLength {
			return nil, badRow("params.flights", q.row, "%s and %s are at the same place: such a flight has no great circle; remove the row", pl.codes[q.origin], pl.codes[q.destination])
		}
		motion := s.Toward(from, to, p.Speed, 0)
		flightTime := motion.Stop.Sub(0)
		rate := p.Traffic * float64(q.count) / (p.YearDays * daySeconds)
		n.routes[i] = route{
			origin: q.origin, destination: q.destination,
			levels:    levelsFor(motion.Vel.X, length),
			perSecond: rate, peakGap: sim.FromSeconds(1 / (rate * peak)),
			motion: motion, flightTime: flightTime,
		}
		n.enRouteTo = append(n.enRouteTo, flightTime-n.enRouteFrom)
	}
	return n, nil
}

// These limits bound the traffic, and therefore memory and run time.
const (
	maxAirborne   = 1_000_000
	maxDepartures = 100_000_000 // a day
)

// checkTraffic refuses more traffic than a run can hold.
func checkTraffic(s *spatial.Space, pl *airportSet, p *Params) error {
	airborne, departures := 0.0, 0.0
	for _, q := range pl.pairs {
		daily := p.Traffic * float64(q.count) / p.YearDays
		departures += daily
		airborne += daily / daySeconds * s.Distance(pl.pos[q.origin], pl.pos[q.destination]) / p.Speed
	}
	// A sum that overflowed is refused as well.
	if !(airborne <= maxAirborne) {
		return sim.BadParam("params.traffic", "traffic %g, year_days %g and speed %g m/s give %.4g airborne aircraft, but the limit is %d: lower traffic, or raise year_days or speed",
			p.Traffic, p.YearDays, p.Speed, airborne, maxAirborne)
	}
	if !(departures <= maxDepartures) {
		return sim.BadParam("params.traffic", "traffic %g and year_days %g give %.4g departures per day, but the limit is %d: lower traffic or raise year_days",
			p.Traffic, p.YearDays, departures, maxDepartures)
	}
	return nil
}

func (n *network) place(a int32) sim.Vec { return n.pos[a] }

func (n *network) name(r *route) string {
	return n.codes[r.origin].String() + "-" + n.codes[r.destination].String()
}
