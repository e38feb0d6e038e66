package view

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/record/playback"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// highStreet is a road from west to east that lets out a vehicle every 10 s. In each of two iterations
// of an hour, 100 vehicles want to take it at once.
func highStreet(t *testing.T, set ...string) setup {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"nodes.csv": "name,x (m),y (m)\nw,0,0\ne,1000,0\nn,1000,500\n",
		"links.csv": "from,to,name,speed_limit (m/s),capacity (1/h)\nw,e,<b>High St,200,360\ne,n,Mill Lane,10,1800\n",
		"trips.csv": "depart,from,to\n" + strings.Repeat("0 s,w,e\n", 100),
		"s.yaml": `model: platforms
services:
  city: {is: roads, file: links.csv, nodes: nodes.csv, trips: trips.csv,
    iterations: 2, period: 1 h, interval: 5 min}
results: {gain: city.first_trip_time - city.trip_time}`,
	} {
		must(0, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))(t)
	}
	return example(filepath.Join(dir, "s.yaml"), scenario.Options{Set: set})
}

func (d direction) value(name string) string {
	for _, f := range d.Fields {
		if f.Name == name {
			return f.Value
		}
	}
	return ""
}

func TestAClickOnARoadShowsItsNameFlowAndQueue(t *testing.T) {
	b := watch(t, highStreet(t), 2)
	about := ask[About](b, "about", "")
	if about.Iterations != 2 || about.Period != 3600 || !about.Networks[0].Details {
		t.Errorf("%d iterations of %g s, and networks %+v", about.Iterations, about.Period, about.Networks)
	}
	sources := b.prog.ResultsInfo().Sources["gain"]
	if !slices.Equal(slices.Compact(sources), []string{"city.first_trip_time", "city.trip_time"}) {
		t.Errorf("the result gain is computed from %v", sources)
	}
	// The last time is in the past, and so comes from a replay.
	for _, start := range []sim.Duration{0, sim.Hour, 0} {
		b.goTo(sim.Time(start + 10*sim.Minute))
		road := ask[roadAnswer](b, "road", "at=400,-3").Directions
		if len(road) != 2 {
			t.Fatalf("the road has the directions %+v, want two", road)
		}
		east, west := road[0], road[1]
		if east.Name != "<b>High St" || east.Heading != 90 || west.Heading != 270 ||
			!slices.Equal(east.Course, [][2]float64{{0, 0}, {1000, 0}}) {
			t.Errorf("the road is %+v", road)
		}
		got := []string{east.value("flow"), east.value("queue"), east.value("passed so far"), west.value("flow")}
		if want := []string{"360", "40", "60", "0"}; !slices.Equal(got, want) {
			t.Errorf("10 min after %v: flow, queue, passed and the other flow are %v, want %v", start, got, want)
		}
	}
	for _, at := range []string{"", "1", "NaN,0", "1,2,3"} {
		if answer := b.answerTo("road?at=" + at); !strings.Contains(answer, "expected x and y") {
			t.Errorf("the place %q gives %s", at, answer)
		}
	}
}

func TestARecordingHasItsRoadsAndTheirLoads(t *testing.T) {
	s := highStreet(t, "record.tracks=[play]") // although it has no platform
	bare := recordingOf(t, s, 1)
	loaded := withLoads(t, bare, s, sim.EdgeHistory{
		Start:     sim.Time(sim.Hour),
		Every:     sim.Minute,
		Intervals: 2,
		OfEdge:    func(_ int, values []float32) { values[1] = 0.5 },
	})
	live := frameOf(watch(t, s, 1), "edges=1")
	for path, load := range map[string]string{bare: "", loaded: "0.5"} {
		b := must(playing(t, path))(t)
		b.goTo(sim.Time(sim.Hour + 90*sim.Second))
		f := frameOf(b, "edges=1")
		if !slices.EqualFunc(f.edges[:4], live.edges[:4], slices.Equal) || len(f.edges[0]) != 4 {
			t.Errorf("the roads are at %v, want %v", f.edges[:4], live.edges[:4])
		}
		if about := ask[About](b, "about", ""); about.Iterations != 2 || about.Roads == nil {
			t.Errorf("%d iterations, and roads in %v", about.Iterations, about.Roads)
		}
		north := ask[roadAnswer](b, "road", "at=1002,300").Directions[0]
		if north.Name != "Mill Lane" || north.Heading != 0 ||
			north.value("mean load in this interval") != load || (f.edges[5][0] == 0.5) != (load != "") {
			t.Errorf("the road is %+v with loads %v, want the load %q", north, f.edges[5], load)
		}
	}
}

func TestAClosedRoadIsShownAsClosedAlsoInARecording(t *testing.T) {
	space := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 9, Y: 9}}}
	s := custom(space, 2*sim.Minute, func(b *sim.Builder) {
		net, _ := sim.DefineNetwork(b, sim.NetworkSpec{
			Name:      "roads",
			Nodes:     []string{"a", "b"},
			Positions: []sim.Vec{{}, {X: 9}},
			Edges:     []sim.Edge{{From: "a", To: "b", OneWay: true}},
		})
		junctions := sim.DefineKind[int](b, "junction", "")
		id := sim.Add(junctions, sim.Vec{}, 0)
		sim.DrawEdges(net, junctions, sim.EdgeStyle[int]{
			Entity:  func(sim.Arc) sim.EntityID { return id },
			Closed:  func(_ sim.Arc, at sim.Time) bool { return at >= sim.Time(sim.Minute) },
			Details: func(sim.Arc, *int, sim.Time) sim.DetailGroup { return sim.DetailGroup{Name: "bridge"} },
		})
	})
	history := sim.EdgeHistory{Every: sim.Minute, Intervals: 2, OfEdge: func(int, []float32) {}}
	played := must(playing(t, withLoads(t, recordingOf(t, s, 1), s, history)))(t)
	for _, b := range []*bench{watch(t, s, 1), played} {
		for minute, want := range []string{"", "true"} {
			b.goTo(sim.Time(sim.Minute.Mul(int64(minute)) + sim.Second))
			closed := ask[roadAnswer](b, "road", "at=1,0").Directions[0].value("closed")
			dashed := frameOf(b, "edges=1").flags[0]&brokenForwards != 0
			if closed != want || dashed != (want != "") {
				t.Errorf("in minute %d, closed is %q and dashed %v, want %q", minute, closed, dashed, want)
			}
		}
	}
}

// withLoads returns the path of a copy of a recording, whose first network has a history.
func withLoads(t *testing.T, path string, s setup, h sim.EdgeHistory) string {
	file := must(os.Create(filepath.Join(t.TempDir(), "tracks.play")))(t)
	must(0, playback.CopyWithLoads(file, path, must(s())(t), playback.Loads{0: h}))(t)
	must(0, file.Close())(t)
	return file.Name()
}
