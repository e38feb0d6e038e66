package roads

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// Result is a number among the results of a run. It is NaN if it has no value.
type Result struct {
	Name, Unit string
	Of         func(f *sim.Final) float64
}

// Results lists the results of the traffic. Most describe the last iteration.
func (t *Traffic) Results() []Result {
	mean := func(s sim.Stats) float64 { return s.Sum / float64(s.Count) }
	list := []Result{
		{"trips", "", t.countTrips},
		{"arrived", "", func(f *sim.Final) float64 { return float64(t.tripTime.Of(f).Count) }},
		{"under_way", "", func(f *sim.Final) float64 { return t.driving.Of(f).Last }},
		{"without_route", "", func(f *sim.Final) float64 { return t.unrouted.Of(f).Sum }},
		{"trip_time", "s", func(f *sim.Final) float64 { return mean(t.tripTime.Of(f)) }},
		{"distance", "m", t.distance},
		{"gridlocks", "", func(f *sim.Final) float64 {
			return t.gridlocks.Of(f).ByLabel[t.Iterations-1].Sum
		}},
	}
	if t.assigned != nil {
		return append(list, Result{"gap", "", func(*sim.Final) float64 { return t.assigned.Gap }})
	}
	if t.Iterations == 1 {
		return list
	}
	return append(list,
		Result{"first_trip_time", "s", func(f *sim.Final) float64 {
			return mean(t.iterationTime.Of(f).ByLabel[0])
		}},
		Result{"gap", "", func(f *sim.Final) float64 {
			previous := t.Iterations - 2
			return mean(t.saving.Of(f).ByLabel[previous]) / mean(t.iterationTime.Of(f).ByLabel[previous])
		}})
}

// countTrips returns the number of trips of the demand.
func (t *Traffic) countTrips(f *sim.Final) float64 {
	f.WholeRun(t.Name + ".trips")
	if f.WarmUp() > 0 && t.Iterations > 1 {
		f.Warnf("%s: warm_up leaves out the start of the first iteration, and not that of each: "+
			"remove it, or use one iteration", t.Name)
	}
	return float64(len(t.trips))
}

// tallies returns the tallies of each link at the end of the run, and the length of the longest
// list. The caller must not modify the tallies.
func (t *Traffic) tallies(f *sim.Final) (byLink [][]tally, intervals int) {
	byLink = make([][]tally, len(t.links))
	sim.Each(f, t.junctions, func(id sim.EntityID, s *junction) {
		if !t.isLast(s.Iteration) {
			return
		}
		for k, link := range t.router.entries[t.junctionOf(id)] {
			q := queue{Tallies: s.Queues[k].Tallies}
			if p := *s.port(int32(k)); p.Passed > 0 { // the run has ended within an interval
				q.Tallies = slices.Clone(q.Tallies)
				q.tally(t.intervalAt(s, f.End-1)).addPassed(&p, p.Passed)
			}
			byLink[link] = q.Tallies
			intervals = max(intervals, len(q.Tallies))
		}
	})
	return byLink, intervals
}

func sum(tallies []tally) (all tally) {
	for _, one := range tallies {
		all.Left += one.Left
		all.LeftWait = all.LeftWait.Add(one.LeftWait)
		all.Longest = max(all.Longest, one.Longest)
	}
	return all
}

// distance returns the metres that all vehicles have driven.
func (t *Traffic) distance(f *sim.Final) (metres float64) {
	f.WholeRun(t.Name + ".distance")
	byLink, _ := t.tallies(f)
	driven := make([]float64, len(byLink))
	f.Team.Ranges(len(byLink), linksPerTask, func(from, to int) {
		for i := from; i < to; i++ {
			driven[i] = fp.Unfused(float64(sum(byLink[i]).Left) * t.Network.Links[i].Length)
		}
	})
	for _, onLink := range driven {
		metres += onLink
	}
	return metres
}

// load returns the share of a link's room that the waiting vehicles take. Without queues, it
// returns the share of the link's capacity that is used.
func (t *Traffic) load(link int32, waiting float64) float64 {
	if a := t.assigned; a != nil {
		return a.Flows[link] / (t.Network.Links[link].Capacity * a.Seconds)
	}
	return min(waiting/float64(t.links[link].room), 1)
}

// Draw shows the load of the links on a network, whose edge e is a piece of link linkOf[e]. It also
// adds a GeoJSON file of the links to the run's output.
func (t *Traffic) Draw(net *sim.Network, linkOf []int32) {
	sim.Draw(t.junctions, sim.Style[junction]{
		Hidden: true,
		Label: func(id sim.EntityID, _ *junction) string {
			return t.Network.Junctions[t.junctionOf(id)].Name
		},
	})
	sim.DrawEdges(net, t.junctions, sim.EdgeStyle[junction]{
		Name:   "load",
		Max:    1,
		Entity: func(a sim.Arc) sim.EntityID { return t.entityOf(t.links[linkOf[a.Edge]].to) },
		Value: func(a sim.Arc, s *junction) float64 {
			link := linkOf[a.Edge]
			return t.load(link, float64(len(s.Queues[t.links[link].queue].Waiting)))
		},
	})
	net.MapHistory(func(f *sim.Final) sim.EdgeHistory {
		byLink, intervals := t.tallies(f)
		history := sim.EdgeHistory{Name: "load", Every: t.Interval}
		for range intervals {
			history.Values = append(history.Values, make([]float32, len(linkOf)))
		}
		f.Team.Ranges(len(linkOf), linksPerTask, func(from, to int) {
			for e := from; e < to; e++ {
				for i, one := range byLink[linkOf[e]] {
					history.Values[i][e] = float32(t.load(linkOf[e], t.meanQueue(one)))
				}
			}
		})
		return history
	})
	prefix := strings.Map(inFileName, strings.ToLower(t.Name))
	t.builder.File(prefix+"_links.geojson", t.writeGeoJSON)
}

// inFileName replaces the letters that sim.Builder.File refuses.
func inFileName(r rune) rune {
	if r > 'z' {
		return '_'
	}
	return r
}

// meanQueue estimates the mean length of a queue in an interval by Little's law.
func (t *Traffic) meanQueue(one tally) float64 {
	if one.Left == 0 {
		return float64(one.Longest)
	}
	return min(float64(one.LeftWait)/float64(t.Interval), float64(one.Longest))
}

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
	From     string  `json:"from"`
	To       string  `json:"to"`
	Name     string  `json:"name"`
	Length   float64 `json:"length_m"`
	Lanes    float64 `json:"lanes"`
	Capacity float64 `json:"capacity_per_h"`
	Room     int32   `json:"room,omitempty"`
	FreeTime float64 `json:"free_time_s"`
	Signal   bool    `json:"signal"`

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

func (t *Traffic) properties(i int, tallies []tally, intervals int) linkProperties {
	given := &t.Network.Links[i]
	l := &t.links[i]
	all := sum(tallies)
	p := linkProperties{
		Link:       i + 1,
		From:       t.Network.Junctions[l.from].Name,
		To:         t.Network.Junctions[l.to].Name,
		Name:       given.Name,
		Length:     thousandths(given.Length),
		Lanes:      given.Lanes,
		Capacity:   thousandths(given.Capacity * 3600),
		Room:       l.room,
		FreeTime:   thousandths(given.FreeTime),
		Signal:     l.signal != nil,
		Vehicles:   all.Left,
		Time:       thousandths(t.meanTime(l, all)),
		Queue:      all.Longest,
		Interval:   t.Interval.Seconds(),
		VehiclesBy: make([]int32, intervals),
		TimeBy:     make([]float64, intervals),
		QueueBy:    make([]int32, intervals),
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
		p.TimeBy[k] = thousandths(t.meanTime(l, one))
		p.QueueBy[k] = one.Longest
	}
	return p
}

// writeGeoJSON writes one line for each link, with the link's traffic in the last iteration.
func (t *Traffic) writeGeoJSON(f *sim.Final, to io.Writer) error {
	w := bufio.NewWriter(to) // keeps its first error for Flush
	credit, _ := json.Marshal(t.Network.Credit)
	w.WriteString(`{"type":"FeatureCollection","attribution":` + string(credit))
	w.WriteString(`,"features":[` + "\n")
	byLink, intervals := t.tallies(f)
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
				errs[i] = t.encodeLinks(&next[i], from, piece, intervals)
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
func (t *Traffic) encodeLinks(to *bytes.Buffer, first int, byLink [][]tally, intervals int) error {
	encoder := json.NewEncoder(to)
	feature := linkFeature{Type: "Feature"}
	feature.Geometry.Type = "LineString"
	for k, tallies := range byLink {
		link := first + k
		if link > 0 {
			to.WriteByte(',')
		}
		feature.Properties = t.properties(link, tallies, intervals)
		feature.Geometry.Coordinates = feature.Geometry.Coordinates[:0]
		for _, at := range t.Network.Links[link].Shape {
			x, y, _ := streets.ConversionOf(t.Network).OnEarth(at.X, at.Y)
			feature.Geometry.Coordinates = append(feature.Geometry.Coordinates, [2]float64{x, y})
		}
		if err := encoder.Encode(&feature); err != nil {
			return err
		}
	}
	return nil
}
