package roads

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"math"
	"slices"
	"strconv"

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
	Ferry    bool  `json:"ferry,omitempty"`
	Frontage *bool `json:"frontage,omitempty"`
	// NoTurnInto lists the exits at the link's end into which no vehicle may turn.
	NoTurnInto []int32 `json:"no_turn_into,omitempty"`
	// NoRouteAlong lists the sequences of links that must not follow the link.
	NoRouteAlong [][]int32 `json:"no_route_along,omitempty"`

	Vehicles    int32    `json:"vehicles"`
	Equilibrium *float64 `json:"equilibrium_vehicles,omitempty"`
	Time        float64  `json:"travel_time_s"`
	Queue       int32    `json:"queue"`

	// The lists of appendLists follow.
	Interval float64 `json:"interval_s"`
}

func thousandths(x float64) float64 { return math.Round(x*1000) / 1000 }

func (g linkFile) properties(i int, tallies []tally) linkProperties {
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
		Ferry:      streets.IsFerry(given),
		Vehicles:   all.Left,
		Time:       thousandths(t.overallTime(l, tallies)),
		Queue:      all.Longest,
		Interval:   t.Interval.Seconds(),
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
	return p
}

// appendLists appends the properties that have a value for each of a link's tallies. They make up
// most of the file, and package json would take ten times as long for them.
func (g linkFile) appendLists(b []byte, l *link, tallies []tally) []byte {
	t := g.traffic
	b = append(b, `,"vehicles_by_interval":[`...)
	for k := range tallies {
		b = appendCount(b, tallies[k].Left)
	}
	b = append(endList(b), `,"travel_time_s_by_interval":[`...)
	var memory [32]byte
	free := appendThousandths(memory[:0], t.meanTime(l, tally{}, t.windowOf(0)))
	for k := range tallies {
		if l.timetable == 0 && !tallies[k].hasWaits() {
			b = append(b, free...)
		} else {
			b = appendThousandths(b, t.meanTime(l, tallies[k], t.windowOf(k)))
		}
	}
	b = append(endList(b), `,"queue_by_interval":[`...)
	for k := range tallies {
		b = appendCount(b, tallies[k].Longest)
	}
	return endList(b)
}

// appendCount appends an element of a list, with its comma.
func appendCount(b []byte, n int32) []byte {
	if n < 10 {
		return append(b, '0'+byte(n), ',')
	}
	return append(strconv.AppendInt(b, int64(n), 10), ',')
}

// appendThousandths is appendCount for thousandths(seconds), in the shortest form.
func appendThousandths(b []byte, seconds float64) []byte {
	n := int64(math.Round(seconds * 1000))
	b = strconv.AppendInt(b, n/1000, 10)
	if n%1000 != 0 {
		b = append(b, '.', '0'+byte(n/100%10), '0'+byte(n/10%10), '0'+byte(n%10))
		b = bytes.TrimRight(b, "0")
	}
	return append(b, ',')
}

func endList(b []byte) []byte { return append(bytes.TrimSuffix(b, []byte{','}), ']') }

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
	all := t.tallies(f)
	forbidden := forbiddenAfter(t.Network)
	// Links are encoded in pieces of about 100 kB. One task writes the finished pieces while the
	// other tasks encode the next ones.
	linksPerPiece := 1 + 10_000/(all.intervals+40)
	ready := make([]bytes.Buffer, 2*f.Team.Size()-1)
	next := make([]bytes.Buffer, len(ready))
	writeReady := func() {
		for i := range ready {
			w.Write(ready[i].Bytes())
			ready[i].Reset()
		}
	}
	for first := 0; first < len(t.links); first += len(next) * linksPerPiece {
		errs := make([]error, len(next))
		tasks := []func(){writeReady}
		for i := range next {
			from := first + i*linksPerPiece
			until := min(from+linksPerPiece, len(t.links))
			tasks = append(tasks, func() { errs[i] = g.encodeLinks(&next[i], from, until, all, forbidden) })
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

// encodeLinks appends a feature for each link of a range.
func (g linkFile) encodeLinks(
	to *bytes.Buffer, from, until int, all *finalTallies, forbidden map[int32][][]int32,
) error {
	encoder := json.NewEncoder(to)
	encoder.SetEscapeHTML(false) // keeps the keys readable
	feature := linkFeature{Type: "Feature"}
	feature.Geometry.Type = "LineString"
	const endOfFeature = "}}\n"
	tallies := make([]tally, 0, all.intervals)
	for link := from; link < until; link++ {
		if link > 0 {
			to.WriteByte(',')
		}
		tallies = all.ofLink(tallies, int32(link))
		feature.Properties = g.properties(link, tallies)
		feature.Properties.NoRouteAlong = forbidden[int32(link)]
		feature.Geometry.Coordinates = feature.Geometry.Coordinates[:0]
		for _, at := range g.traffic.Network.Links[link].Shape {
			x, y, _ := streets.ConversionOf(g.traffic.Network).OnEarth(at.X, at.Y)
			feature.Geometry.Coordinates = append(feature.Geometry.Coordinates, [2]float64{x, y})
		}
		if err := encoder.Encode(&feature); err != nil {
			return err
		}
		tallies = reaching(tallies, all.intervals-1)
		to.Truncate(to.Len() - len(endOfFeature))
		to.Write(g.appendLists(to.AvailableBuffer(), &g.traffic.links[link], tallies))
		to.WriteString(endOfFeature)
	}
	return nil
}
