package streets

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// drawn returns GeoJSON for lines such as `11 12 "lanes": 2`, with the nodes of extract.
func drawn(lines ...string) []byte {
	var features []string
	for _, line := range lines {
		nodes, _, _ := strings.Cut(line, `"`)
		var points []string
		for node := range strings.FieldsSeq(nodes) {
			points = append(points, fmt.Sprintf("[0.000%c, 0.000%c]", node[0], node[1]))
		}
		features = append(features, fmt.Sprintf(`{"type": "Feature", "properties": {%s},
			"geometry": {"type": "LineString", "coordinates": [%s]}}`,
			line[len(nodes):], strings.Join(points, ",")))
	}
	return []byte(`{"type": "FeatureCollection", "features": [` + strings.Join(features, ",") + "]}")
}

// capacities lists the links with their lanes and vehicles an hour.
func (n *Network) capacities() string {
	var list []string
	for i, l := range n.Links {
		list = append(list, fmt.Sprintf("%s %gx%.0f", n.label(int32(i)), l.Lanes, l.Capacity*hour))
	}
	slices.Sort(list)
	return strings.Join(list, ", ")
}

func TestTwinsAndZerosInLines(t *testing.T) {
	const edge = `"u": 1, "v": 2, "osmid": 7, "highway": "primary", "lanes": 4`
	for _, c := range []struct {
		lines         []string
		want, warning string
	}{
		{[]string{`11 12 13 "lanes": 2`, `13 12 11 "capacity": 700`}, "1>2 2x3600, 2>1 1x700", ""},
		{[]string{`11 12 13 "lanes": 2`, `13 12`, `12 11`}, "1>2 2x3600, 2>1 1x1800", ""},
		{[]string{`11 12 13 ` + edge, `13 12 11 ` + edge}, "1>2 2x3600, 2>1 2x3600", ""},
		{[]string{`11 12`, `12 11 "capacity": 0`}, "1>2 1x1800", "closed 1 road"},
		{[]string{`11 12`, `12 11 "oneway": "yes"`}, "1>2 1x1800, 2>1 1x1800, 2>1 1x1800", ""},
		{[]string{`11 12`, `12 11`, `12 13 "lanes": 4, "oneway": "no"`},
			"1>2 1x1800, 2>1 1x1800, 2>3 2x3600, 3>2 2x3600", ""},
		{[]string{`11 12 "capacity": 0`, `12 13`}, "2>3 1x1800, 3>2 1x1800", "closed 1 road"},
		{[]string{`11 12 "lanes": "0"`, `12 13`}, "2>3 1x1800, 3>2 1x1800", "closed 1 road"},
		{[]string{`11 12 "maxspeed": "0 mph"`, `12 13`}, "2>3 1x1800, 3>2 1x1800", "closed 1 road"},
		{[]string{`11 12 "lanes:backward": 0`, `12 13 "oneway": 1`}, "1>2 1x1800", "closed 1 road"},
		{[]string{`11 12 "capacity": 0`}, "1>2 1x1800, 2>1 1x1800", "0 in every line"},
		{[]string{`11 12 "fclass": "primary", "maxspeed": 0`, `12 13 "fclass": "primary"`},
			"1>2 1x1800, 2>1 1x1800", ""},
		{[]string{`11 12 "num_lanes": 2`}, "1>2 1x1800, 2>1 1x1800", `"num_lanes" is not used`},
	} {
		n := read(t, Cars, drawn(c.lines...))
		warned := fmt.Sprint(n.flaws())
		if got := n.capacities(); got != c.want || !strings.Contains(warned, c.warning) ||
			len(n.flaws()) != min(len(c.warning), 1) {
			t.Errorf("%q: got %s and %s, want %s and %q", c.lines, got, warned, c.want, c.warning)
		}
	}
}

// written returns a network as the service roads writes it.
func written(t *testing.T, n *Network) []byte {
	exits := Exits(n)
	var features []any
	for i, l := range n.Links {
		var banned []int32
		for _, exit := range exits[l.To] {
			if !slices.Contains(l.Next, exit) {
				banned = append(banned, exit+1)
			}
		}
		var routes [][]int32
		for _, links := range Forbidden(n) {
			var route []int32
			for _, link := range links[1:] {
				route = append(route, link+1)
			}
			if links[0] == int32(i) {
				routes = append(routes, route)
			}
		}
		var points [][2]float64
		for _, at := range l.Shape {
			points = append(points, [2]float64{at.X, at.Y})
		}
		features = append(features, map[string]any{
			"type":     "Feature",
			"geometry": map[string]any{"type": "LineString", "coordinates": points},
			"properties": map[string]any{
				"link": i + 1, "key": "k", "name": l.Name, "ways": l.Ways, "other_names": l.OtherNames,
				"from": n.Junctions[l.From].Name, "to": n.Junctions[l.To].Name,
				"length_m": l.Length, "free_time_s": l.FreeTime, "signal": l.Signal,
				"lanes": l.Lanes, "capacity_per_h": l.Capacity * hour,
				"local": l.Local, "frontage": !l.NoFrontage, "island": l.Island, "ferry": l.ferry,
				"no_turn_into": banned, "no_route_along": routes,
			},
		})
	}
	data, err := json.Marshal(map[string]any{"type": "FeatureCollection", "features": features})
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestWrittenLinksReadBackAsTheSameNetwork(t *testing.T) {
	city, err := os.ReadFile(helsinki)
	if err != nil {
		t.Fatal(err)
	}
	for i, data := range [][]byte{
		city,
		ladder("relation from:w1 via:w2 via:w3 via:w4 to:w8 restriction=only_straight_on"),
		drawn(`11 12 13 "oneway": -1`, `12 22`, `55 56 "lanes": 3`),
	} {
		n := read(t, Cars, data)
		back := read(t, Cars, written(t, Whole(n)))
		for _, pair := range [][2]*Network{{n, back}, {Whole(n), Whole(back)}} {
			want, got := pair[0], pair[1]
			for i := range want.Links { // the written links state their lengths and times
				want.Links[i].measured, want.Links[i].noSpeed = false, false
			}
			if fmt.Sprint(got.Junctions, got.Links, Forbidden(got)) !=
				fmt.Sprint(want.Junctions, want.Links, Forbidden(want)) {
				t.Errorf("network %d: got %.500s, want %.500s", i, got.describe(), want.describe())
			}
		}
	}
}

func TestWrittenLinksMayBeEdited(t *testing.T) {
	link := func(number int, from, to, more string) string {
		return fmt.Sprintf(`%s %s "link": %d, "key": "k", "from": "j%[1]s", "to": "j%[2]s",
			"free_time_s": 5, "capacity_per_h": 900 %[4]s`, from, to, number, more)
	}
	n := read(t, Cars, drawn(link(7, "11", "12", `, "no_turn_into": [3], "no_route_along": [[5, 9]]`),
		link(3, "12", "11", ""), link(5, "12", "13", `, "closed": true`), `12 22 "lanes": 2`))
	const want = "j11>j12 1x900, j12>0.0002 0.0002 2x3600, j12>j11 1x900"
	if n.capacities() != want || n.turns("j11>j12") != "0.0002 0.0002" || len(n.flaws()) != 1 {
		t.Errorf("got %s and %v, want %s, no U-turn and a warning", n.describe(), n.flaws(), want)
	}
	for _, bad := range []string{`"lanes": -1`, `"signal": "red"`, `"no_turn_into": "x"`,
		`"no_route_along": [[1]]`, `"length_m": 1e99`} {
		key := strings.Split(bad, `"`)[1]
		_, err := Options{Profile: Cars, Earth: true}.Read(drawn(link(1, "11", "12", ","+bad)), nil)
		if err == nil || !strings.Contains(err.Error(), key) {
			t.Errorf("%s: got %v, want an error about %s", bad, err, key)
		}
	}
}

func TestOneNetworkInThreeFormatsHasTheSameLinks(t *testing.T) {
	fromOSM := read(t, Cars, extract("way 11 51 highway=primary lanes=4 maxspeed=36",
		"way 51 55 highway=primary oneway=yes", "way 55 11 highway=primary maxspeed=72",
		"way 55 59 highway=primary"))
	fromLines := read(t, Cars, drawn(`11 51 "lanes": 4, "maxspeed": 36`, `51 55 "oneway": true`,
		`55 11 "maxspeed": 72`, `55 59`))
	row := func(from, to string, limit, lanes float64, oneWay bool) Row {
		return Row{From: from, To: to, Limit: limit * kmh, Lanes: lanes, OneWay: fmt.Sprint(oneWay), FreeTime: noTime}
	}
	fromRows, err := Options{Profile: Cars, Earth: true}.FromRows(LinkTable{HasOneWay: true, Rows: []Row{
		row("11", "51", 36, 2, false), row("51", "55", 50, 1, true),
		row("55", "11", 72, 1, false), row("55", "59", 50, 1, false),
	}}, &Places{Junctions: fromOSM.Junctions})
	if err != nil {
		t.Fatal(err)
	}
	// Names and the order of links depend on the format.
	facts := func(n *Network) (list []string) {
		for _, l := range n.Links {
			list = append(list, fmt.Sprintf("%v %.6f %.6f %g %g",
				l.Shape, l.Length, l.FreeTime, l.Lanes, l.Capacity))
			for _, next := range l.Next {
				list = append(list, fmt.Sprint(l.Shape, n.Links[next].Shape))
			}
		}
		slices.Sort(list)
		return list
	}
	for _, n := range []*Network{fromLines, fromRows} {
		if !slices.Equal(facts(n), facts(fromOSM)) {
			t.Errorf("got %s, want %s", n.describe(), fromOSM.describe())
		}
	}
}
