package streets

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestLinksKnowTheirWaysAndFrontage(t *testing.T) {
	n := read(t, Cars, extract("way 11 21 highway=primary name=A",
		"way 21 31 highway=primary name=A bridge=yes", "way 31 41 highway=primary name=A",
		"way 41 51 highway=primary name=A bridge=yes bridge:name=B",
		"way 51 61 highway=primary name=T tunnel=yes", "way 61 71 highway=trunk motorroad=yes",
		"way 71 81 highway=motorway_link", "way 81 91 highway=service tunnel=building_passage"))
	var got []string
	for i, l := range n.Links {
		if l.From < l.To || i == 1 {
			got = append(got, fmt.Sprint(l.Name, l.Ways, l.NoFrontage))
		}
	}
	const want = "A[1 2 3] false, A[3 2 1] false, B[4] true, T[5] true, [6] true, [7] true, [8] false"
	if strings.Join(got, ", ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
	for property, want := range map[string][]int64{
		`"osm_id": "7"`: {7}, `"osmid": [7, 8]`: {7, 8}, `"@id": "way/7"`: {7}, `"ways": [9]`: {9},
		`"@id": "relation/7"`: nil,
	} {
		if got := read(t, Cars, drawn("11 12 "+property)).Links[0].Ways; !slices.Equal(got, want) {
			t.Errorf("%s: got the ways %v, want %v", property, got, want)
		}
	}
	if got := read(t, Cars, []byte(edges)).Links[0].Ways; !slices.Equal(got, []int64{7, 8}) {
		t.Errorf("an edge of osmnx has the ways %v, want 7 and 8", got)
	}
}

func TestTheWholeNetworkAppendsItsIslands(t *testing.T) {
	data := extract("way 11 12 highway=primary", "way 95 99 highway=primary oneway=yes",
		"way 15 55 95 highway=primary", "way 21 22 32 21 natural=water")
	n, err := Options{Profile: Cars}.Read(data, nil)
	if err != nil {
		t.Fatal(err)
	}
	whole := Whole(n)
	check(t, whole)
	if got := whole.labels(func(l Link) bool { return l.Island }); got != "11>12 12>11 95>99" {
		t.Errorf("got the islands %s, want 11>12 12>11 95>99", got)
	}
	if !slices.Equal(whole.Junctions[:len(n.Junctions)], n.Junctions) || len(n.Links) != 2 {
		t.Errorf("got %v, want the junctions %v first", whole.Junctions, n.Junctions)
	}
	for i, l := range n.Links {
		if l.Next = whole.Links[i].Next; !reflect.DeepEqual(l, whole.Links[i]) {
			t.Errorf("link %d is %+v in the whole, want %+v", i, whole.Links[i], l)
		}
	}
	if part, all := n.turns("15>95"), whole.turns("15>95"); part != "15" || all != "15 99" {
		t.Errorf("got turns to %q and, in the whole, %q; want 15, and also 99", part, all)
	}
	if Whole(whole) != whole || whole.Credit == "" || len(whole.Backdrop) != 1 ||
		ConversionOf(whole) == nil || ConversionOf(whole) != ConversionOf(n) {
		t.Errorf("got %+v, want the credit, backdrop and conversion of the part", whole)
	}
}

// ladder has the rungs 11-15, 31-35 and 51-55, and an island. Ways 1 to 5 lead from 11 by 31 to 51.
func ladder(more ...string) []byte {
	return extract(append([]string{
		"way 15 11 21 highway=primary", "way 21 31 highway=primary", "way 31 41 highway=primary",
		"way 41 51 highway=primary", "way 51 55 highway=primary", "way 15 35 55 highway=primary",
		"way 31 35 highway=primary", "way 51 71 highway=primary", "way 88 89 highway=primary",
	}, more...)...)
}

func (n *Network) forbiddenRoutes() string {
	var routes []string
	for _, links := range Forbidden(n) {
		route := n.label(links[0])
		for _, link := range links[1:] {
			route += ">" + n.Junctions[n.Links[link].To].Name
		}
		routes = append(routes, route)
	}
	slices.Sort(routes)
	return strings.Join(routes, " ")
}

func TestRestrictionsViaWaysForbidSequences(t *testing.T) {
	for _, c := range []struct{ relation, want, turns string }{
		{"from:w2 via:w7 to:w6 restriction=no_u_turn", "35>31>35>31 35>31>35>51", "35 51"},
		{"from:w2 via:w3 via:w4 to:w8 restriction=no_straight_on", "35>31>51>71", "35 51"},
		{"from:w2 via:w4 via:w3 to:w8 restriction=no_straight_on", "35>31>51>71", "35 51"},
		{"from:w2 via:w3 via:w4 to:w8 restriction=only_straight_on", "35>31>51>35", "51"},
		{"from:w1 via:w2 via:w3 via:w4 to:w8 restriction=only_straight_on",
			"35>21>31>35 35>21>31>51>35", ""},
		{"from:w2 via:w3 to:w8 restriction=no_straight_on", "", "35 51"},
		{"from:w2 via:w3 via:w77 to:w8 restriction=only_straight_on", "", "35 51"},
		{"from:w2 via:w3 via:w4 to:w8 restriction=no_straight_on except=motorcar", "", "35 51"},
	} {
		n := read(t, Cars, ladder("relation "+c.relation))
		if got := n.forbiddenRoutes(); got != c.want || Whole(n).forbiddenRoutes() != c.want {
			t.Errorf("%s: got %q, want %q in both networks", c.relation, got, c.want)
		}
		var turns []string
		for _, l := range n.Links {
			if slices.Equal(l.Ways, []int64{6, 1, 2}) {
				for _, next := range l.Next {
					turns = append(turns, n.Junctions[n.Links[next].To].Name)
				}
			}
		}
		slices.Sort(turns)
		if got := strings.Join(turns, " "); got != c.turns {
			t.Errorf("%s: way 2 leads to %q, want %q", c.relation, got, c.turns)
		}
	}
}

func TestARestrictionForLorriesDoesNotBindCars(t *testing.T) {
	data := cross("relation from:w1 via:n55 to:w2 restriction=no_straight_on")
	data = []byte(strings.Replace(string(data), `v="restriction"`, `v="restriction:hgv"`, 1))
	if got := read(t, Cars, data).turns("15>55"); got != "51 59 95" {
		t.Errorf("got turns to %s, want all three", got)
	}
}

func TestOnlyIslandsThatTheFileMarksAreNoFlaw(t *testing.T) {
	const mark = " simnode:island=yes"
	for want, tags := range map[string][3]string{
		"found 3 links": {},
		"found 2 links": {mark, mark, ""},
		"found 1 link":  {"", mark, mark},
		"[]":            {mark, mark, mark},
	} {
		n := read(t, Cars, extract("way 15 55 95 highway=primary", "way 55 59 highway=primary",
			"way 95 99 highway=primary oneway=yes"+tags[0],
			"way 11 12 highway=primary"+tags[1], "way 12 13 highway=primary"+tags[2]))
		if got := fmt.Sprint(n.flaws()); !strings.Contains(got, want) {
			t.Errorf("%q: got the warnings %s, want %s", tags, got, want)
		}
		if !strings.Contains(fmt.Sprint(n.Notes), "dropped 3 links") {
			t.Errorf("%q: got the notes %q, want all 3 links in them", tags, n.Notes)
		}
	}
}
