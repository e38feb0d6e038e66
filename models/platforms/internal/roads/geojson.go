package roads

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// linkFile is the GeoJSON file of a Traffic's links.
type linkFile struct{ traffic *Traffic }

type linkFeature struct {
	Type     string `json:"type"`
	Geometry struct {
		Type        string       `json:"type"`
		Coordinates [][2]float64 `json:"coordinates"`
	} `json:"geometry"`
	Properties linkProperties `json:"properties"`
}

type linkProperties struct {
	Link     int     `json:"link"`
	Key      string  `json:"key"`
	From     string  `json:"from"`
	To       string  `json:"to"`
	Name     string  `json:"name"`
	Length   float64 `json:"length_m"`
	Lanes    float64 `json:"lanes"`
	Capacity float64 `json:"capacity_per_h"`
	Room     int32   `json:"room,omitempty"`
	FreeTime float64 `json:"free_time_s"`
	Signal   bool    `json:"signal"`

	// These properties are present only where they apply.
	Ways  []int64  `json:"ways,omitempty"`
	B     *float64 `json:"b,omitempty"`
	Power *float64 `json:"power,omitempty"`
	Toll  float64  `json:"toll,omitempty"`
	// OtherNames is that of streets.Link.
	OtherNames string `json:"other_names,omitempty"`
	// AtLights is set if the map has lights at the link's end, but no plan stops its vehicles.
	AtLights bool  `json:"at_lights,omitempty"`
	Closed   bool  `json:"closed,omitempty"`
	Local    bool  `json:"local,omitempty"`
	Island   bool  `json:"island,omitempty"`
	Frontage *bool `json:"frontage,omitempty"`
	// NoTurnInto lists the exits at the link's end into which no vehicle may turn.
	NoTurnInto []int32 `json:"no_turn_into,omitempty"`
	// NoRouteAlong lists the sequences of links that must not follow the link.
	NoRouteAlong [][]int32 `json:"no_route_along,omitempty"`

	Vehicles    int32    `json:"vehicles"`
	Equilibrium *float64 `json:"equilibrium_vehicles,omitempty"`
	Time        float64  `json:"travel_time_s"`
	Queue       int32    `json:"queue"`

	Interval   float64   `json:"interval_s"`
	VehiclesBy []int32   `json:"vehicles_by_interval"`
	TimeBy     []float64 `json:"travel_time_s_by_interval"`
	QueueBy    []int32   `json:"queue_by_interval"`
}

func thousandths(x float64) float64 { return math.Round(x*1000) / 1000 }

func (g linkFile) properties(i int, tallies []tally, intervals int) linkProperties {
	t := g.traffic
	given := &t.Network.Links[i]
	l := &t.links[i]
	all := sum(tallies)
	p := linkProperties{
		Link:       i + 1,
		Key:        t.Key(i),
		From:       t.Network.Junctions[l.from].Name,
		To:         t.Network.Junctions[l.to].Name,
		Name:       given.Name,
		Length:     thousandths(given.Length),
		Lanes:      given.Lanes,
		Capacity:   thousandths(given.Capacity * 3600),
		Room:       l.room,
		FreeTime:   thousandths(given.FreeTime),
		Signal:     l.signal != nil,
		Ways:       given.Ways,
		OtherNames: given.OtherNames,
		Toll:       given.Toll,
		AtLights:   given.Signal && l.signal == nil,
		Closed:     given.Closed,
		Local:      given.Local,
		Island:     given.Island,
		Vehicles:   all.Left,
		Time:       thousandths(t.overallTime(l, tallies)),
		Queue:      all.Longest,
		Interval:   t.Interval.Seconds(),
		VehiclesBy: make([]int32, intervals),
		TimeBy:     make([]float64, intervals),
		QueueBy:    make([]int32, intervals),
	}
	if !streets.HasUsualFunction(given) {
		p.B, p.Power = &given.B, &given.Power
	}
	if given.NoFrontage {
		p.Frontage = new(false)
	}
	for _, exit := range t.router.exits[l.to] {
		if !slices.Contains(given.Next, exit) {
			p.NoTurnInto = append(p.NoTurnInto, exit+1)
		}
	}
	if t.assigned != nil {
		p.Equilibrium = new(thousandths(t.assigned.Flows[i]))
		p.Room = 0
	}
	for k := range intervals {
		var one tally
		if k < len(tallies) {
			one = tallies[k]
		}
		p.VehiclesBy[k] = one.Left
		p.TimeBy[k] = thousandths(t.meanTime(l, one, t.windowOf(k)))
		p.QueueBy[k] = one.Longest
	}
	return p
}

// forbiddenAfter returns the values of linkProperties.NoRouteAlong, by the index of the link.
func forbiddenAfter(net *streets.Network) map[int32][][]int32 {
	after := map[int32][][]int32{}
	for _, links := range streets.Forbidden(net) {
		var numbers []int32
		for _, link := range links[1:] {
			numbers = append(numbers, link+1)
		}
		after[links[0]] = append(after[links[0]], numbers)
	}
	return after
}

// write writes one line for each link, with the link's traffic in the last iteration.
func (g linkFile) write(f *sim.Final, to io.Writer) error {
	t := g.traffic
	w := bufio.NewWriter(to) // keeps its first error for Flush
	credit, _ := json.Marshal(t.Network.Credit)
	w.WriteString(`{"type":"FeatureCollection","attribution":` + string(credit))
	w.WriteString(`,"features":[` + "\n")
	byLink, intervals := t.tallies(f)
	forbidden := forbiddenAfter(t.Network)
	// Links are encoded in pieces of about 100 kB. One task writes the finished pieces while the
	// other tasks encode the next ones.
	linksPerPiece := 1 + 10_000/(intervals+40)
	ready := make([]bytes.Buffer, 2*f.Team.Size()-1)
	next := make([]bytes.Buffer, len(ready))
	writeReady := func() {
		for i := range ready {
			w.Write(ready[i].Bytes())
			ready[i].Reset()
		}
	}
	for first := 0; first < len(byLink); first += len(next) * linksPerPiece {
		errs := make([]error, len(next))
		tasks := []func(){writeReady}
		for i := range next {
			from := min(first+i*linksPerPiece, len(byLink))
			piece := byLink[from:min(from+linksPerPiece, len(byLink))]
			tasks = append(tasks, func() {
				errs[i] = g.encodeLinks(&next[i], from, piece, intervals, forbidden)
			})
		}
		f.Team.Do(tasks...)
		if err := cmp.Or(errs...); err != nil {
			return err
		}
		ready, next = next, ready
	}
	writeReady()
	w.WriteString("]}\n")
	return w.Flush()
}

// encodeLinks appends a feature for each element of byLink, which starts at the link first.
func (g linkFile) encodeLinks(
	to *bytes.Buffer, first int, byLink [][]tally, intervals int, forbidden map[int32][][]int32,
) error {
	encoder := json.NewEncoder(to)
	encoder.SetEscapeHTML(false) // keeps the keys readable
	feature := linkFeature{Type: "Feature"}
	feature.Geometry.Type = "LineString"
	for k, tallies := range byLink {
		link := first + k
		if link > 0 {
			to.WriteByte(',')
		}
		feature.Properties = g.properties(link, tallies, intervals)
		feature.Properties.NoRouteAlong = forbidden[int32(link)]
		feature.Geometry.Coordinates = feature.Geometry.Coordinates[:0]
		for _, at := range g.traffic.Network.Links[link].Shape {
			x, y, _ := streets.ConversionOf(g.traffic.Network).OnEarth(at.X, at.Y)
			feature.Geometry.Coordinates = append(feature.Geometry.Coordinates, [2]float64{x, y})
		}
		if err := encoder.Encode(&feature); err != nil {
			return err
		}
	}
	return nil
}
