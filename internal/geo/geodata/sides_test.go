package geodata

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

func unite(space *spatial.Space, f *File) (*Union, error) {
	var features []*Feature
	for i := range f.Features {
		features = append(features, &f.Features[i])
	}
	return Unite(space, features)
}

func mustUnite(t *testing.T, text string) *Union {
	t.Helper()
	u, err := unite(mustSpace(t, true), mustRead(t, text, true))
	if err != nil {
		t.Fatal(err)
	}
	return u
}

func polygon(rings string) string { return `{"type":"Polygon","coordinates":[` + rings + `]}` }

// borderWays returns the distances in metres at which a great circle enters or leaves an area.
func borderWays(space *spatial.Space, a Area, from sim.Vec, course, length float64) (ways []float64) {
	const speed = 100
	m := sim.Motion{
		From: from,
		Vel:  sim.Vec{X: course, Y: speed},
		Stop: sim.Time(length / speed * float64(sim.Second)),
	}
	for now := sim.Time(0); ; {
		if a.Contains(space.Position(m, now)) {
			now = a.NextLeave(m, now)
		} else {
			now = a.NextEnter(m, now)
		}
		if now == sim.Never {
			return ways
		}
		ways = append(ways, now.Sub(0).Seconds()*speed)
	}
}

func TestSidesAreStraightInLongitudeAndLatitude(t *testing.T) {
	for name, c := range map[string]struct {
		rings   string
		in, out [][2]float64
		warning string
	}{
		"box":        {"[[20,40],[30,40],[30,45],[20,45]]", [][2]float64{{25, 40}, {25, 40.045}}, [][2]float64{{25, 45.0000001}}, "[]"},
		"band":       {"[[-100,30],[100,30],[100,60],[-100,60]]", [][2]float64{{0, 45}}, [][2]float64{{179, 78}, {179, 45}}, "spans 200 degrees"},
		"Antarctica": {"[[-180,-90.00000001],[180,-90],[180,-70],[0,-70],[-180,-70]]", [][2]float64{{15, -80}, {180, -80}, {0, -90}}, [][2]float64{{15, -60}}, "[]"},
		"Fiji":       {"[[176,-19],[182,-19],[182,-16],[176,-16]]", [][2]float64{{-179, -17.5}, {177, -17}}, [][2]float64{{-177, -17}}, "[]"},
		"world":      {"[[0,-90],[0,90],[360,90],[360,-90]],[[300,0],[310,0],[310,9]]", [][2]float64{{0, 0}, {-1, 90}}, [][2]float64{{-51, 1}}, "[]"},
		"spike":      {"[[0,0],[9,0],[9,9],[20,20],[9,9],[0,9]]", [][2]float64{{5, 5}}, [][2]float64{{15, 14}}, "[]"},
		"flat hole":  {"[[0,0],[9,0],[9,9]],[[5,1],[6,1],[5,1],[5,1]]", [][2]float64{{5.5, 1}}, nil, "[]"},
		"jump":       {"[[178,0],[179,-2],[-179,-1],[-178,3],[179,1],[177,4]]", [][2]float64{{180, 0}}, [][2]float64{{0, 0}}, "the short way"},
		"cap":        {"[[0,80],[90,80],[180,80],[-90,80]]", [][2]float64{{45, 81}, {-45, 81}}, [][2]float64{{45, 79}}, "the short way"},
	} {
		u := mustUnite(t, polygon(c.rings))
		for i, p := range slices.Concat(c.in, c.out) {
			if got := u.Contains(sim.Vec{X: p[0], Y: p[1]}); got != (i < len(c.in)) {
				t.Errorf("%s: %v is inside: %v, want %v", name, p, got, !got)
			}
		}
		if got := fmt.Sprint(u.Warnings); !strings.Contains(got, c.warning) {
			t.Errorf("%s: warnings: %s, want %q", name, got, c.warning)
		}
	}
}

func TestAMapIsCrossedAtItsSidesAndNotAtItsSeams(t *testing.T) {
	const degree = spatial.EarthRadius * math.Pi / 180
	south := polygon("[[-180,-90],[180,-90],[180,-70],[-180,-70]]")
	// The northern side of the first box has the corner of the second on it.
	boxes := collection(feature("", polygon("[[0,-50.01],[0.04,-50.01],[0.04,-50],[0,-50]]")),
		feature("", polygon("[[0,-50],[0.02,-50],[0.02,-49.99],[0,-49.99]]")))
	for _, c := range []struct {
		text   string
		from   sim.Vec
		course float64
		want   []float64
	}{
		{south, sim.Vec{X: 15, Y: -60}, 180, []float64{10, 50}},
		{south, sim.Vec{X: 180, Y: -60}, 180, []float64{10, 50}},
		{polygon("[[176,0],[182,0],[182,5],[176,5]]"), sim.Vec{X: 170}, 90, []float64{6, 12}},
		{boxes, sim.Vec{X: 0.01, Y: -51}, 0, []float64{0.99, 1.01}},
	} {
		got := borderWays(mustSpace(t, true), mustUnite(t, c.text).Area, c.from, c.course, 100*degree)
		if !slices.EqualFunc(got, c.want, func(a, b float64) bool { return math.Abs(a-b*degree) < 1e-3 }) {
			t.Errorf("%+v: got %v m, want %v degrees", c, got, c.want)
		}
	}
}

func TestAnAreaOfShortSidesEqualsItsListOfCorners(t *testing.T) {
	corners := []sim.Vec{{X: 8, Y: 47}, {X: 8.05, Y: 47}, {X: 8.05, Y: 47.05}}
	want, _ := mustSpace(t, true).Polygon(corners)
	u := mustUnite(t, polygon("[[8,47],[8.05,47],[8.05,47.05]]"))
	if !reflect.DeepEqual(u.pieces[0].outline, want) || !slices.Equal(u.Outlines[0][0], corners) {
		t.Errorf("got %+v, want the outline %+v", u, want)
	}
}

func TestLegsAlongAnOutlineFollowItsSides(t *testing.T) {
	space := mustSpace(t, true)
	for a, b := range sides(mustUnite(t, polygon("[[-60,-30],[20,30],[20,49],[-60,49]]")).Outlines[0][0]) {
		m := space.Toward(a, b, 1000, 0)
		p := space.Position(m, m.Stop/2)
		// The distance from the side, in a plane that fits the ground at p.
		east := math.Cos(p.Y * math.Pi / 180)
		dx, dy := (b.X-a.X)*east, b.Y-a.Y
		if off := math.Abs(dx*(p.Y-a.Y)-dy*(p.X-a.X)*east) / math.Hypot(dx, dy) * 111195; off > outlineBow {
			t.Fatalf("the leg from %v to %v is %v m off, want at most %v m", a, b, off, outlineBow)
		}
	}
}

func TestWhatIsNotUsedOrMayBeMisreadGetsAWarning(t *testing.T) {
	in := func(system string) string {
		return `{"type":"FeatureCollection","crs":` + system + `,"features":[` +
			feature("", point("1200000,8399738")) + `]}`
	}
	for _, c := range []struct {
		text  string
		earth bool
		want  string
	}{
		{collection(feature("", point("1,2")), feature("", polygon("[[9,4],[8,4],[9,4],[9,4]]"))), true, "line 3: feature 2: ring 1 of polygon 1 has 2 different positions, and is not used"},
		{`{"type":"LineString","coordinates":[[-120,49],[-119.9,49],[-95,49]]}`, true, "the great circle from vertex 2"},
		{`{"type":"LineString","coordinates":[[179.9,49],[-179.9,49]]}`, true, "[]"},
		{in(`{"type":"name","properties":{"name":"urn:ogc:def:crs:EPSG::3857"}}`), false, "to metres of UTM zone 32N"},
		{in(`{"type":"EPSG","properties":{"code":2263}}`), false, "from a projection that distorts lengths here"},
		{in(`{"type":"name","properties":{"name":"EPSG:25832"}}`), false, "[]"},
		{in("null"), false, "[]"},
	} {
		if got := fmt.Sprint(mustRead(t, c.text, c.earth).Warnings); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s, want %q", c, got, c.want)
		}
	}
}

// fromBorder returns the distance in metres to the nearest side, for a place close to one.
func fromBorder(f *File, lon, lat float64) float64 {
	least := math.Inf(1)
	east := math.Cos(lat * math.Pi / 180)
	for _, ring := range slices.Concat(f.Features[0].Polygons...) {
		for a, b := range sides(ring) {
			x := math.Remainder(lon-a.X, 360) * east
			y := lat - a.Y
			dx := (b.X - a.X) * east
			dy := b.Y - a.Y
			share := min(max((x*dx+y*dy)/(dx*dx+dy*dy), 0), 1)
			least = min(least, math.Hypot(x-share*dx, y-share*dy))
		}
	}
	return least * spatial.EarthRadius * math.Pi / 180
}

func TestPeerAreasHoldWhatGDALSays(t *testing.T) {
	first, end := tier.Seeds(200)
	command := exec.Command(tier.Peer(t, "python"), "testdata/areas.py", fmt.Sprint(first), fmt.Sprint(end))
	command.Stderr = os.Stderr
	out, err := command.Output()
	var cases []struct {
		Seed int
		Text string
		// Points hold longitude, latitude, and 1 if inside.
		Points [][3]float64
		Paths  []struct {
			Lon, Lat, Course, Length float64
			Crossings                []float64
		}
	}
	if err != nil || json.Unmarshal(out, &cases) != nil || len(cases) == 0 {
		t.Fatalf("the peer gave the error %v and %.200s, want a list of cases", err, out)
	}
	space := mustSpace(t, true)
	worstPoint := 0.0
	worstCrossing := 0.0
	crossed := 0
	for _, c := range cases {
		f := mustRead(t, c.Text, true)
		u := mustUnite(t, c.Text)
		small := true
		for _, ring := range slices.Concat(f.Features[0].Polygons...) {
			for a, b := range sides(ring) {
				small = small && bow(a, b) <= smallBow
			}
		}
		for _, p := range c.Points {
			if u.Contains(sim.Vec{X: p[0], Y: p[1]}) == (p[2] == 1) {
				continue
			}
			off := fromBorder(f, p[0], p[1])
			worstPoint = max(worstPoint, off)
			if !small || off > smallBow {
				t.Errorf("seed %d: the point %v is on the wrong side of %s", c.Seed, p, c.Text)
			}
		}
		for _, p := range c.Paths {
			ours := append(borderWays(space, u.Area, sim.Vec{X: p.Lon, Y: p.Lat}, p.Course, p.Length),
				math.Inf(1))
			for i := 0; i < len(p.Crossings) && !small; i++ {
				next, _ := slices.BinarySearch(ours, p.Crossings[i]-1e-3)
				off := math.Abs(ours[next] - p.Crossings[i])
				crossed++
				worstCrossing = max(worstCrossing, off)
				if off > 1e-3 {
					t.Errorf("seed %d: %+v crosses at %v, want an error under 0.001, not %g",
						c.Seed, p, ours, off)
				}
			}
		}
	}
	t.Logf("%d areas: points wrong up to %.2g m from a border, %d crossings up to %.2g m off",
		len(cases), worstPoint, crossed, worstCrossing)
}

func TestOnlyASlightCrossingIsAccepted(t *testing.T) {
	for _, ring := range []string{"[[0,0],[9.1,0],[9,-0.1],[9,9],[0,9]]", "[[9,-0.1],[9,9],[0,9],[0,0],[9.1,0]]"} {
		u := mustUnite(t, polygon(ring))
		if !u.Contains(sim.Vec{X: 8.99, Y: 0.01}) || u.Contains(sim.Vec{X: 9.01, Y: -0.01}) ||
			!strings.Contains(fmt.Sprint(u.Warnings), "slightly") {
			t.Errorf("%s: %v, want the area without its small loop, and a warning", ring, u)
		}
	}
	if _, err := unite(mustSpace(t, true), mustRead(t, polygon("[[0,0],[12,0],[9,-3],[9,9],[0,9]]"), true)); err == nil {
		t.Error("a large loop is accepted")
	}
}

func TestOnlyChosenFeaturesGetWarnings(t *testing.T) {
	const square = "[[0,0],[1,0],[1,1],[0,1]]"
	f := mustRead(t, collection(feature("", polygon(square)),
		feature("", polygon(square+",[[0,0],[1,1]]"))), true)
	for i := range f.Features {
		if got := f.WarningsOf([]*Feature{&f.Features[i]}); len(got) != i {
			t.Errorf("feature %d: %v, want %d warnings", i+1, got, i)
		}
	}
}
