package streets

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/geo/geodata"
)

// sketch is a line on a plane, in metres.
type sketch struct {
	points     [][2]float64
	properties map[string]any
}

// randomTown returns lines along a grid of 100 m. Some have a twin, and some pass several corners.
func randomTown(r *rand.Rand) (lines []sketch) {
	const side = 6
	for row := range 2 * side {
		for from := 0; from < side-1; {
			to := min(from+1+r.IntN(3), side-1)
			line := sketch{properties: map[string]any{"oneway": []string{"no", "no", "no", "yes", "-1"}[r.IntN(5)]}}
			for k := from; k <= to; k++ {
				at := [2]float64{100 * float64(k), 100 * float64(row/2)}
				line.points = append(line.points, [2]float64{at[row%2], at[1-row%2]})
			}
			from = to
			if r.IntN(5) == 0 {
				continue
			}
			lines = append(lines, line)
			if line.properties["oneway"] == "no" && r.IntN(5) == 0 {
				line.points = slices.Clone(line.points)
				slices.Reverse(line.points)
				lines = append(lines, line)
			}
		}
	}
	return lines
}

// geoJSON returns the lines as a file. place converts their points.
func geoJSON(lines []sketch, place func([2]float64) [2]float64) []byte {
	var features []any
	for _, line := range lines {
		var points [][2]float64
		for _, at := range line.points {
			points = append(points, place(at))
		}
		features = append(features, map[string]any{"type": "Feature", "properties": line.properties,
			"geometry": map[string]any{"type": "LineString", "coordinates": points}})
	}
	data, _ := json.Marshal(map[string]any{"type": "FeatureCollection", "features": features})
	return data
}

func onPlane(at [2]float64) [2]float64 { return [2]float64{at[0] + 1000, at[1] + 1000} }

func readPlane(t *testing.T, lines ...sketch) *Network {
	t.Helper()
	n, err := Options{Profile: Cars}.Read(geoJSON(lines, onPlane), nil)
	if err != nil {
		t.Fatal(err)
	}
	check(t, n)
	return n
}

// jittered moves the ends of the lines by up to so many metres along each axis. Where one line ends
// at a corner that another passes, the other may lose that vertex.
func jittered(r *rand.Rand, lines []sketch, metres float64) (moved []sketch) {
	visits, ends := map[[2]float64]int{}, map[[2]float64]int{}
	for _, line := range lines {
		for _, at := range line.points {
			visits[at]++
		}
		ends[line.points[0]]++
		ends[line.points[len(line.points)-1]]++
	}
	for _, line := range lines {
		var points [][2]float64
		for k, at := range line.points {
			if k == 0 || k == len(line.points)-1 {
				at = [2]float64{at[0] + metres*(2*r.Float64()-1), at[1] + metres*(2*r.Float64()-1)}
			} else if visits[at] == 2 && ends[at] == 1 && r.IntN(2) == 0 {
				continue
			}
			points = append(points, at)
		}
		moved = append(moved, sketch{points, line.properties})
	}
	return moved
}

// routes lists the links and the shortest paths of a town, with its junctions and lengths in
// blocks.
func routes(n *Network, origin [2]float64, earth bool) (list []string) {
	corner := map[string]string{}
	for _, j := range n.Junctions {
		from := j.At
		from.X, from.Y = origin[0], origin[1]
		x, y := offset(from, j.At, earth)
		corner[j.Name] = fmt.Sprint(int(math.Round(x/100)), int(math.Round(y/100)))
	}
	for _, l := range n.Links {
		list = append(list, fmt.Sprint("link ", corner[n.Junctions[l.From].Name], ">",
			corner[n.Junctions[l.To].Name], " ", math.Round(l.Length/10), len(l.Next)))
	}
	for _, j := range n.Junctions {
		for to, metres := range shortest(n, j.Name) {
			list = append(list, fmt.Sprint(corner[j.Name], ">", corner[to], " ", math.Round(metres/10)))
		}
	}
	slices.Sort(list)
	return list
}

func TestJitteredEndsGiveTheLinksAndPathsOfExactOnes(t *testing.T) {
	for seed := range uint64(tier.Pick(24, 100)) {
		r := rand.New(rand.NewPCG(seed, 139))
		earth := seed%2 == 1
		place := onPlane
		if earth {
			lon := []float64{-70, 179.998, 180}[r.IntN(3)]
			lat := 140*r.Float64() - 60
			place = func(at [2]float64) [2]float64 {
				east := at[0] / metresPerDegree / math.Cos(lat*math.Pi/180)
				return [2]float64{math.Remainder(lon+east, 360), lat + at[1]/metresPerDegree}
			}
		}
		town := randomTown(r)
		var found [2][]string
		for i, lines := range [][]sketch{town, jittered(r, town, []float64{0.001, 0.01, 0.06}[r.IntN(3)])} {
			n, err := Options{Profile: Cars, Earth: earth}.Read(geoJSON(lines, place), nil)
			if err != nil {
				t.Fatal(err)
			}
			check(t, n)
			if len(n.doubts.List) > 0 || (i == 0 && n.features != nil) {
				t.Fatalf("seed %d: the doubts %v and the features %v", seed, n.doubts.List, n.features)
			}
			found[i] = routes(n, place([2]float64{}), earth)
		}
		if !slices.Equal(found[0], found[1]) {
			t.Fatalf("seed %d: got\n%.2000s\nwant\n%.2000s", seed, fmt.Sprint(found[1]), fmt.Sprint(found[0]))
		}
	}
}

func stroke(properties map[string]any, coordinates ...float64) sketch {
	line := sketch{properties: properties}
	for at := range slices.Chunk(coordinates, 2) {
		line.points = append(line.points, [2]float64(at))
	}
	return line
}

func TestOnlyGapsAreClosed(t *testing.T) {
	road := stroke(nil, 0, 0, 200, 0)
	for name, c := range map[string]struct {
		lines            []sketch
		junctions, links int
	}{
		"an end on a line":    {[]sketch{road, stroke(nil, 100, 50, 100, 0.1)}, 4, 6},
		"ends on both sides":  {[]sketch{road, stroke(nil, 100, 50, 100, 0.1), stroke(nil, 100, -50, 100, 0)}, 5, 8},
		"a long diagonal":     {[]sketch{stroke(nil, 0, 0, 9000, 9000), stroke(nil, 0, 9000, 4500, 4500.1)}, 4, 6},
		"a loop":              {[]sketch{stroke(nil, 0, 0, 200, 0, 200, 50, 100, 0.1)}, 2, 4},
		"a wider gap":         {[]sketch{road, stroke(nil, 100, 50, 100, 0.3)}, 4, 4},
		"lines that cross":    {[]sketch{road, stroke(nil, 100, 50, 100, 0), stroke(nil, 100, 0, 100, -50)}, 4, 4},
		"unsplit lines":       {[]sketch{road, stroke(nil, 100, 50, 100, 0), stroke(nil, 100, 0, 100, -50), stroke(nil, 50, 50, 50, 0)}, 7, 12},
		"a known dead end":    {[]sketch{road, stroke(map[string]any{"noexit": "yes"}, 100, 50, 100, 0)}, 4, 4},
		"beneath a bridge":    {[]sketch{stroke(map[string]any{"bridge": "yes"}, 0, 0, 200, 0), stroke(nil, 100, 50, 100, 0)}, 4, 4},
		"a line of 10 cm":     {[]sketch{road, stroke(map[string]any{"lanes": 4}, 200, 0, 200.1, 0), stroke(nil, 200.1, 0, 300, 0)}, 4, 6},
		"vertices 5 cm apart": {[]sketch{stroke(nil, 0, 0, 0.05, 0, 0.1, 0, 0.15, 0, 200, 0)}, 2, 2},
	} {
		n := readPlane(t, c.lines...)
		if len(n.Junctions) != c.junctions || len(n.Links) != c.links {
			t.Errorf("%s: got %s, want %d junctions and %d links", name, n.describe(), c.junctions, c.links)
		}
	}
}

func TestManyNearMissesAreRefusedUntilTheWidestGapIsGiven(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 139))
	town := randomTown(r)
	f, err := geodata.Read(geoJSON(jittered(r, town, 0.6), onPlane), false)
	if err != nil {
		t.Fatal(err)
	}
	want := routes(readPlane(t, town...), onPlane([2]float64{}), false)
	for _, metres := range []float64{-1, usualJoin, 2} {
		var m Mapping
		m.JoinWithin("given", metres) // -1 is refused, and sets nothing.
		n, err := Options{Profile: Cars}.FromLines(f, m)
		if err != nil {
			t.Fatal(err)
		}
		isRefused := strings.Contains(n.doubts.Text(), "dead ends lie within") &&
			strings.HasSuffix(n.doubts.Help(""), `{join_within: "?"}`) && n.doubts.WithoutMapping()[0].Refuses
		isRight := slices.Equal(routes(n, onPlane([2]float64{}), false), want)
		if isRefused != (metres < 0) || isRight != (metres == 2) {
			t.Errorf("within %g m: refused is %v, and right is %v", metres, isRefused, isRight)
		}
	}
}

func TestALineThatIsAddedToTheLinksOfARunFindsItsJunction(t *testing.T) {
	link := map[string]any{"from": "a", "to": "b", "capacity_per_h": 900, "free_time_s": 5}
	n := readPlane(t, stroke(link, 0, 0, 100, 0), stroke(nil, 100.05, 0, 50, 50, 0, 0.05))
	if got := n.capacities(); got != "a>b 1x900, b>a 1x1800" {
		t.Errorf("got %s", got)
	}
}

func TestLinesThatAllLieOnEachOtherAreLeftAsTheyAre(t *testing.T) {
	var lines []sketch
	for i := range 1100 {
		lines = append(lines, stroke(nil, float64(i)/500, 0, float64(i)/500, 1))
	}
	if n := readPlane(t, lines...); len(n.Links) != 2200 || !strings.Contains(fmt.Sprint(n.flaws()), "too many") {
		t.Errorf("got %d links and %v", len(n.Links), n.flaws())
	}
}
