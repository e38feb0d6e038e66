package streets

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
)

const (
	tntp = `<NUMBER OF ZONES> 2
<FIRST THRU NODE>		3
<NUMBER OF LINKS> 4
<ORIGINAL HEADER>~ Tail	Head	Capacity (veh/h)	Length (ft)	Free Flow Time (min)
<END OF METADATA>

~	init_node	term_node	capacity	length	free_flow_time	b	power	speed	toll	link_type	;
	3	2	5400	1000	0	0.0E+00	0	0	7	1	;
1	3	1	5000	1.5	0.2	1.5	50	0	1;
	2	1	900	1000	1	0.15	4	;
	3	1	900	1000	1	0.15	4	;
`
	tntpNodes = "Node\tX\tY\t;\n1\t690000\t1976000\t;\n2\t691000\t1976000\t;\n3\t690000\t1977000\t;\n"
	trips     = "<NUMBER OF ZONES> 2\n<END OF METADATA>\n~ Date: 1999\nOrigin \t1\n 1 : 0.0;  2 :6.5;\n\nOrigin 2\n1\t:\t3;"
	edges     = `u,v,key,osmid,highway,lanes,maxspeed,name,oneway,reversed,length,geometry
1,2,0,"[7, 8]","['primary', 'residential']","['4', '2']","['100', '30']","[""King's Road"", 'The Long Street']",False,False,120.0,"LINESTRING (0 0, 0.0005 0.0001, 0.001 0)"
2,1,0,7,primary,,,,False,"[False, True]",120.0,"LINESTRING (0.001 0, 0.0005 0.0001, 0 0)"
2,3,0,9,primary,,,,True,False,111.0,"LINESTRING (0.001 0, 0.002 0)"
`
	nodes = "osmid,y,x,street_count,highway,geometry\n1,0,0,1,,POINT (0 0)\n2,0,0.001,2,traffic_signals,\n3,0,0.002,1,,\n"
	lines = `{"type": "FeatureCollection", "features": [
{"type": "Feature", "properties": {"fclass": "primary", "oneway": "T", "maxspeed": 0, "capacity": 900}, "geometry": {"type": "LineString", "coordinates": [[0,0],[0.001,0]]}},
{"type": "Feature", "properties": {"fclass": "tertiary", "oneway": "F", "maxspeed": 36}, "geometry": {"type": "LineString", "coordinates": [[0,0],[0,0.001],[0.001,0]]}},
{"type": "Feature", "properties": {"building": "yes"}, "geometry": {"type": "LineString", "coordinates": [[0,0],[0,1]]}},
{"type": "Feature", "properties": {"fclass": "track_grade2", "oneway": "B"}, "geometry": {"type": "LineString", "coordinates": [[0,0],[1,1]]}}]}`
)

func (n *Network) describe() string {
	var list []string
	for i, l := range n.Links {
		list = append(list, fmt.Sprintf("%s %.0fm %.0fs %gx %.0f/h %v",
			n.label(int32(i)), l.Length, l.FreeTime, l.Lanes, l.Capacity*hour, l.Next))
	}
	return strings.Join(list, "; ")
}

func readWith(t testing.TB, earth bool, links, nodes string) (n *Network, err error) {
	var places *Places
	if nodes != "" {
		if places, err = ReadPlaces([]byte(nodes)); err != nil {
			return nil, err
		}
	}
	if n, err = (Options{Profile: Cars, Earth: earth}).Read([]byte(links), places); err == nil {
		check(t, n)
	}
	return n, err
}

func TestFilesAreReadAsTheyCome(t *testing.T) {
	const (
		fromTNTP  = "3>2 305m 0s 3x 5400/h []; 1>3 1524m 90s 1x 1/h [0 3]; 2>1 305m 60s 1x 900/h []; 3>1 305m 60s 1x 900/h []"
		fromOSMnx = "1>2 120m 14s 1x 1800/h [1]; 2>1 120m 9s 1x 1800/h [0]"
	)
	for _, c := range []struct{ links, nodes, want, note string }{
		{tntp, "", fromTNTP, "are generated"},
		{strings.ReplaceAll(tntp, "\n", "\r\n"), tntpNodes, fromTNTP, "used only for drawing"},
		{strings.Replace(tntp, "(min)", "(h)", 1), "", "1>3 1524m 5400s", "units of 3600 s"},
		{tntp, "NodeID  Xcoord  Ycoord\n1 0 0\n2 0 0.01\n3 0.005 0.005", fromTNTP, "kept 4 links"},
		{edges, "", fromOSMnx, "dropped 1 links (0.1 km)"},
		{"\ufeff" + edges, nodes, fromOSMnx, "1 of them with traffic lights"},
		{lines, "", "2>1 111m 8s 1x 900/h [1]; 1>2 268m 27s 1x 1500/h [0]", "skipped 2 of 4 features"},
	} {
		n, err := readWith(t, true, c.links, c.nodes)
		if err != nil {
			t.Errorf("%.30s: %v", c.links, err)
			continue
		}
		drops := strings.Contains(fmt.Sprint(n.Notes), "dropped") || c.links == lines
		if got := n.describe(); !strings.Contains(got, c.want) ||
			!strings.Contains(fmt.Sprint(n.Notes), c.note) || (n.flaws() != nil) != drops {
			t.Errorf("%.30s: got %s, %q, %v, want %s, the note %q and a warning only of losses",
				c.links, got, n.Notes, n.flaws(), c.want, c.note)
		}
	}
	if l := read(t, Cars, []byte(tntp)).Links; l[0].B != 0 || l[0].Toll != 7 || l[1].B != 0.2 ||
		l[1].Power != 1.5 {
		t.Errorf("got %+v, want B 0 and toll 7, then B 0.2 and power 1.5", l)
	}
	if n := read(t, Walking, []byte(edges)); len(n.Links) != 4 || n.Links[0].Name != "King's Road" {
		t.Errorf("got %+v, want four links, starting with King's Road", n.Links)
	}
}

func TestBadTablesAreRefusedAtTheirLines(t *testing.T) {
	for _, c := range []struct{ links, nodes, want string }{
		{tntp + "1 2 -9 1 1 0.15 4 ;", "", "line 12: \"1 2 -9 1 1 0.15 4\" is not a valid link"},
		{tntp + "1 2 9 1 nan 0.15 4 ;", "", "line 12"},
		{tntp + "1 2 9 1", "", "line 12"},
		{tntp + "1 4 9 1 1 0.15 4 ;", tntpNodes, `line 12: the node file has no junction "4"`},
		{tntp, tntpNodes + "3 1 1 ;", `line 5: the node "3" is repeated`},
		{trips, "", "is not a valid link"},
		{edges + "1,2,0", "", "line 5: the row has 3 cells"},
		{strings.Replace(edges, "120.0", "far", 1), "", `line 2: the length "far"`},
		{edges, nodes, "in degrees"},
		{"from,to\na,b", "", "not in a known road network format"},
	} {
		if _, err := readWith(t, false, c.links, c.nodes); err == nil ||
			!strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

func TestDemandHasThePairsWithTrips(t *testing.T) {
	if got, err := ReadTNTPDemand([]byte(trips)); err != nil ||
		!reflect.DeepEqual(got, []Flow{{"1", "2", 6.5}, {"2", "1", 3}}) {
		t.Errorf("got %v and the error %v, want 6.5 trips from 1 to 2, and 3 back", got, err)
	}
	for _, text := range []string{"", tntp, "2 : 5;", trips + " 3 :", trips + " 3 : -1;", trips +
		" 3 : NaN;"} {
		if got, err := ReadTNTPDemand([]byte(text)); err == nil {
			t.Errorf("%q gives %v, want an error", text, got)
		}
	}
}

func FuzzRead(f *testing.F) {
	small, _ := os.ReadFile("../osm/testdata/plain.osm.pbf")
	for _, seed := range [][2]string{
		{tntp, tntpNodes}, {tntp}, {edges, nodes}, {edges}, {trips}, {lines}, {string(small)},
		{string(ladder("relation from:w2 via:w3 via:w4 to:w8 restriction=only_straight_on"))},
		{string(drawn(`11 12 "from": "a", "to": "b", "capacity_per_h": 9, "free_time_s": 5, "key": "k"`))},
		{string(cross("node 35 highway=traffic_signals", "relation from:w1 via:n55 to:w2 restriction=only_straight_on", "way 11 12 22 11 natural=water"))},
	} {
		f.Add(seed[0], seed[1], true)
	}
	f.Fuzz(func(t *testing.T, links, nodes string, earth bool) {
		ReadTNTPDemand([]byte(links))
		readWith(t, earth, links, nodes)
	})
}
