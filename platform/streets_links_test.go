package platform_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
)

// linksCase reads link.csv, with node.csv if that is among the files. links describes the network
// once the case has been loaded.
func linksCase(t *testing.T, mapping string, files ...string) (_ *platformtest.Case, links func() []string) {
	var network *geo.Streets
	type settings struct {
		File  scenario.Node
		Nodes scenario.Node `optional:"yes"`
	}
	reader := platform.DefinePart(platform.About{Name: "reader"}, func(s *platform.Slot, set *settings) {
		network, _ = s.World().ReadStreets(set.File, set.Nodes, "cars")
	})
	nodes := ""
	if slices.Contains(files, "nodes.csv") {
		nodes = ", nodes: nodes.csv"
	}
	text := "end: 1 s\ntemplates: {t: {parts: {a: {is: reader, file: link.csv" + nodes + "}}}}\nplatforms: [{template: t}]\n"
	if mapping != "" {
		text += "mappings: {link.csv: " + mapping + "}\n"
	}
	return platformtest.New(t, dataModel(reader), text, files...), func() (list []string) {
		for _, l := range network.Links {
			list = append(list, describeLink(network.Junctions[l.From].Name, network.Junctions[l.To].Name,
				l.Length, l.FreeTime, l.Capacity*3600))
		}
		slices.Sort(list)
		return list
	}
}

func describeLink(from, to string, metres, seconds, capacity float64) string {
	return fmt.Sprintf("%s>%s %.0f m %.0f s %.0f/h", from, to, metres, seconds, capacity)
}

// gridRoad joins two neighbours of a grid with cells of 600 m. Its speed is 20 m/s.
type gridRoad struct {
	from, to int
	isTwoWay bool
	metres   float64
	// lanes holds those along the road, and back.
	lanes [2]float64
}

const gridSide = 4

// randomRoads begins with a road of each kind, and with enough two-way roads to show a table's kind.
func randomRoads(r *rand.Rand) (roads []gridRoad) {
	for node := range gridSide * gridSide {
		for _, next := range []int{node + 1, node + gridSide} {
			if next >= gridSide*gridSide || (next == node+1 && next%gridSide == 0) {
				continue
			}
			road := gridRoad{from: node, to: next, metres: float64(600 + 20*r.IntN(3))}
			road.isTwoWay = len(roads) > 1 && (len(roads) < 12 || r.IntN(2) == 0)
			road.lanes = [2]float64{float64(1 + r.IntN(3)), float64(1 + r.IntN(3))}
			if r.IntN(2) == 0 {
				road.from, road.to = road.to, road.from
			}
			roads = append(roads, road)
		}
	}
	return roads
}

// byDirection returns a one-way road for each direction.
func byDirection(roads []gridRoad) (links []gridRoad) {
	for _, road := range roads {
		links = append(links, gridRoad{road.from, road.to, false, road.metres, road.lanes})
		if road.isTwoWay {
			links = append(links, gridRoad{road.to, road.from, false, road.metres, [2]float64{road.lanes[1]}})
		}
	}
	return links
}

func rowsOfRoads(header string, roads []gridRoad, row func(i int, road gridRoad) string) string {
	for i, road := range roads {
		header += "\n" + row(i, road)
	}
	return header + "\n"
}

func gridNodes(header string, unit float64) string {
	for node := range gridSide * gridSide {
		header += fmt.Sprintf("\n%d,%v,%v", node, float64(9000+node%gridSide*600)/unit, float64(9000+node/gridSide*600)/unit)
	}
	return header + "\n"
}

// writing is a way to write roads as files. refusal is part of the message that they get without
// their mapping, or is empty if they need none.
type writing struct {
	files            []string
	refusal, mapping string
}

// asPlainTable has a row for each road or for each direction, with codes that a program may use.
func asPlainTable(r *rand.Rand, roads []gridRoad) (w writing) {
	codes := [][4]string{ // a heading, and its values for along, against and both
		{"one_way", "true", "", ""}, {"oneway", "FT", "TF", "B"}, {"Directed", "1", "", "0"},
		{"two_way", "no", "", "yes"}, {"DIR", "1", "-1", "0"}, {"direction", "forward", "backward", "both"},
		{"TRAFDIR", "W", "A", "T"}, {"direction", "1", "3", "2"}, {"note", "", "", ""},
	}[r.IntN(9)]
	switch {
	case codes[0] == "note":
		roads = byDirection(roads)
		w.refusal, w.mapping = `link.csv: {one_way: "?"}`, "{one_way: true}"
	case codes[0] == "TRAFDIR":
		w.refusal = `{headings: {TRAFDIR: direction}, values: {direction: {A: "?", T: "?", W: "?"}}}`
		w.mapping = "{headings: {TRAFDIR: direction}, values: {direction: {A: backward, T: both, W: forward}}}"
	case codes[3] == "2":
		w.refusal, w.mapping = "{values: {direction: {", "{values: {direction: {1: forward, 2: both, 3: backward}}}"
	}
	header := "from,to," + codes[0] + ",length (m),speed (m/s),lanes_ab,lanes_ba,capacity_per_lane (1/h)"
	w.files = []string{"nodes.csv", gridNodes("name,x (m),y (m)", 1), "link.csv",
		rowsOfRoads(header, roads, func(i int, road gridRoad) string {
			code := codes[1]
			if road.isTwoWay {
				code = codes[3]
			} else if codes[2] != "" && i%2 == 1 {
				code = codes[2]
				road = gridRoad{road.to, road.from, false, road.metres, [2]float64{road.lanes[1], road.lanes[0]}}
			}
			return fmt.Sprintf("%d,%d,%s,%v,20,%v,%v,900", road.from, road.to, code, road.metres, road.lanes[0], road.lanes[1])
		})}
	return w
}

// asGMNS has random units, which config.csv may state, or misstate as the examples of GMNS do.
func asGMNS(r *rand.Rand, roads []gridRoad) (w writing) {
	units := []struct {
		length, speed string
		metres, pace  float64
	}{{"meter", "kph", 1, 1 / 3.6}, {"km", "km/h", 1000, 1 / 3.6}, {"mile", "mph", 1609.344, 0.44704}, {"foot", "mph", 0.3048, 0.44704}}
	u := units[r.IntN(len(units))]
	directed := []string{"1", "TRUE", ""}[r.IntN(3)]
	links := rowsOfRoads("link_id,from_node_id,to_node_id,directed,dir_flag,length,free_speed,lanes,capacity,allowed_uses",
		byDirection(roads), func(i int, road gridRoad) string {
			return fmt.Sprintf("%d,%d,%d,%s,%d,%v,%v,%v,900,%s", i, road.from, road.to, directed, 1-2*r.IntN(2),
				road.metres/u.metres, 20/u.pace, road.lanes[0], []string{"ALL", "", `"bike, auto"`}[r.IntN(3)])
		})
	links += fmt.Sprintf("path,0,1,0,0,%v,,0,,walk;bike\n", 600/u.metres)
	coordinates := []float64{1, 0.3048}[r.IntN(2)]
	w.files = []string{"link.csv", links, []string{"node.csv", "nodes.csv"}[r.IntN(2)], gridNodes("node_id,x_coord,y_coord", coordinates)}
	if r.IntN(2) == 0 {
		if u.length == "foot" && coordinates == 1 {
			u.length = "mile"
		}
		w.files = append(w.files, "config.csv", "long_length,speed\n"+u.length+","+u.speed+"\n")
	} else if coordinates == u.metres {
		w.refusal = `link.csv: {headings: {length: "length (UNIT)", free_speed: "free_speed (UNIT)"}}`
		w.mapping = fmt.Sprintf("{headings: {length: length (%s), free_speed: free_speed (%s)}}", u.length, u.speed)
	}
	return w
}

// asOSM2GMNS has the capacities of whole links, and speeds in the units in which they are posted.
func asOSM2GMNS(r *rand.Rand, roads []gridRoad) writing {
	links := rowsOfRoads("from_node_id,to_node_id,length (m),free_speed,free_speed_raw,lanes,capacity",
		byDirection(roads), func(_ int, road gridRoad) string {
			speed := []string{"72,", "72,45 mph", "44.73873,44.73873 mph"}[r.IntN(3)]
			return fmt.Sprintf("%d,%d,%v,%s,%v,%v", road.from, road.to, road.metres, speed, road.lanes[0], 900*road.lanes[0])
		})
	return writing{files: []string{"link.csv", links}}
}

func asMATSim(_ *rand.Rand, roads []gridRoad) writing {
	return writing{files: []string{"link.csv", rowsOfRoads("link;from_node;to_node;length;freespeed;capacity;lanes;modes",
		byDirection(roads), func(i int, road gridRoad) string {
			return fmt.Sprintf("%d;%d;%d;%v;20;%v;%v;car,bike", i, road.from, road.to, road.metres, 900*road.lanes[0], road.lanes[0])
		}) + "rail;0;5;10;30;9999;1;pt\n"}}
}

func asAequilibraE(_ *rand.Rand, roads []gridRoad) writing {
	header := "link_id,a_node,b_node,direction,distance,modes,speed_ab,speed_ba,capacity_ab,capacity_ba"
	return writing{
		files: []string{"link.csv", rowsOfRoads(header, roads, func(i int, road gridRoad) string {
			if road.isTwoWay {
				return fmt.Sprintf("%d,%d,%d,0,%v,tcw,72,72,%v,%v", i, road.from, road.to, road.metres, 900*road.lanes[0], 900*road.lanes[1])
			}
			return fmt.Sprintf("%d,%d,%d,-1,%v,c,,72,,%v", i, road.to, road.from, road.metres, 900*road.lanes[0])
		})},
		refusal: `{headings: {speed_ab: "speed_ab (UNIT)", speed_ba: "speed_ba (UNIT)"}}`,
		mapping: "{headings: {speed_ab: speed_ab (km/h), speed_ba: speed_ba (km/h)}}",
	}
}

func TestEveryWayToWriteLinksGivesTheSameNetwork(t *testing.T) {
	writers := []func(*rand.Rand, []gridRoad) writing{
		asPlainTable, asGMNS, asPlainTable, asGMNS, asMATSim, asPlainTable, asGMNS, asAequilibraE, asOSM2GMNS,
	}
	for seed := range tier.Pick(64, 200) {
		r := rand.New(rand.NewPCG(uint64(seed), 0))
		roads := randomRoads(r)
		var want []string
		for _, l := range byDirection(roads) {
			want = append(want, describeLink(fmt.Sprint(l.from), fmt.Sprint(l.to), l.metres, l.metres/20, 900*l.lanes[0]))
		}
		slices.Sort(want)
		w := writers[seed%len(writers)](r, roads)
		if w.refusal != "" {
			c, _ := linksCase(t, "", w.files...)
			c.Refused(w.refusal)
		}
		c, links := linksCase(t, w.mapping, w.files...)
		if c.Load(); !slices.Equal(links(), want) {
			t.Fatalf("seed %d: got %q, want %q from %s", seed, links(), want, w.files)
		}
	}
}

func TestLengthsInAnotherUnitThanIsSaidAreRefused(t *testing.T) {
	units := map[string]float64{"m": 1, "ft": 0.3048, "km": 1000, "mi": 1609.344}
	roads := randomRoads(rand.New(rand.NewPCG(1, 0)))
	for meant, size := range units {
		for said := range units {
			files := []string{"nodes.csv", gridNodes("name,x (m),y (m)", 1), "link.csv",
				rowsOfRoads("from,to,length ("+said+")", roads, func(_ int, road gridRoad) string {
					return fmt.Sprintf("%d,%d,%v", road.from, road.to, math.Round(road.metres/size*1000)/1000)
				})}
			c, _ := linksCase(t, "", files...)
			if said != meant {
				c.Refused("as if " + meant + " were read as " + said + ";")
				c, _ = linksCase(t, "{check_lengths: false}", files...)
			}
			c.Load()
		}
	}
}

func TestTablesOfTwoWayRoadsStayAsTheyAre(t *testing.T) {
	const directed = "a,b,100,\nb,a,100,\nb,c,100,\nc,b,100,\nc,a,100,\n"
	for _, c := range []struct{ mapping, table string }{
		{"", "from,to,length (m),lanes\na,b,100,1\nb,a,100,2\nb,c,100,1\nc,a,100,1\n"},
		{"", "from,to,length (m),direction\na,b,100,N\nb,c,100,SW\nc,a,100,E\n"},
		{"", "from,to,length (m),one_way\n" + directed},
		{"", "from,to,length (m),name\n" + directed + "a,c,100,\n"},
		{"{one_way: false}", "from,to,length (m),name\n" + directed},
		{"{ignore: [dir]}", "from,to,length (m),dir\na,b,100,1\nb,c,100,2\nc,a,100,1\n"},
		{"{headings: {from_node_id: from, to_node_id: to}}", "from_node_id,to_node_id,length (m)\na,b,1\nb,c,1\nc,a,1\n"},
	} {
		city, links := linksCase(t, c.mapping, "link.csv", c.table)
		if city.Load(); len(links()) != 6 {
			t.Errorf("got %q from %s, want six links", links(), c.table)
		}
	}
}

func TestTablesOfLinksAreRefusedWhereTheyHaveSeveralMeanings(t *testing.T) {
	const gmns = "from_node_id,to_node_id,length (m),free_speed (km/h),"
	for _, c := range []struct{ table, want string }{
		{"from,to,length (m),two_way\na,b,9,yes\nb,c,9,\n", `{values: {two_way: {"": "?"}}}`},
		{"from,to,length (m),dir\na,b,9,1\nb,a,9,0\nb,c,9,1\nc,b,9,0\n", `{direction: {1: "?", 0: "?"}}`},
		{"from,to,length (m),lanes,capacity (1/h)\n" + strings.Repeat("a,b,9,1,1700\nb,c,9,3,1900\n", 5), "capacity_per: lane"},
		{gmns + "dir_flag\na,b,9,50,0\n", `{one_way: "?"}`},
		{gmns + "allowed_uses\na,b,9,50,class2\n", `{values: {allowed_uses: {class2: "?"}}}`},
		{gmns + "lanes\na,b,9,50,two\n", `link.csv:2: lanes is "two"`},
	} {
		city, _ := linksCase(t, "", "link.csv", c.table)
		city.Refused(c.want)
	}
}

func TestNoDefaultAppliesBesideAColumnThatHoldsTheValue(t *testing.T) {
	const gmns = "from_node_id,to_node_id,directed,length (m),"
	for _, c := range []struct{ table, mapping, unit, ignored, want string }{
		{"from,to,length (m),Cap_AB,Cap_BA\na,b,100,900,700\n",
			`{Cap_AB: "capacity (UNIT)", Cap_BA: "capacity_ba (UNIT)"}`, "1/h", "Cap_AB, Cap_BA",
			"a>b 100 m 7 s 900/h, b>a 100 m 7 s 700/h"},
		{gmns + "free_speed (km/h),capacity,Cap_AB,Cap_BA\na,b,false,100,36,,900,700\n",
			`{Cap_AB: capacity_ab, Cap_BA: capacity_ba}`, "", "Cap_AB, Cap_BA",
			"a>b 100 m 10 s 900/h, b>a 100 m 10 s 700/h"},
		{gmns + "free_speed,speed_limit\na,b,false,100,,18\n", `{speed_limit: "free_speed (UNIT)"}`, "km/h",
			"speed_limit", "a>b 100 m 20 s 1800/h, b>a 100 m 20 s 1800/h"},
		{gmns + "free_speed (km/h),num_lanes\na,b,false,100,36,2\n", `{num_lanes: lanes}`, "", "num_lanes",
			"a>b 100 m 10 s 3600/h, b>a 100 m 10 s 3600/h"},
	} {
		city, _ := linksCase(t, "", "link.csv", c.table)
		city.Refused(c.mapping)
		city, _ = linksCase(t, "{ignore: ["+c.ignored+"]}", "link.csv", c.table)
		city.Load()
		city, links := linksCase(t, "{headings: "+strings.ReplaceAll(c.mapping, "UNIT", c.unit)+"}", "link.csv", c.table)
		if city.Load(); strings.Join(links(), ", ") != c.want {
			t.Errorf("got %q from %s, want %s", links(), c.table, c.want)
		}
	}
}

func TestNodesAreFoundByTheNamesThatTheLinksUse(t *testing.T) {
	for _, c := range []struct{ links, nodes, refusal string }{
		{"1,2", "id,x (m),y (m)\n1.0,0,0\n2.0,100,0", ""},
		{"1.0,2.0", "id,x (m),y (m)\n1,0,0\n2,100,0", ""},
		{"1,2\n2.0,1", "id,x (m),y (m)\n1,0,0\n2,100,0", `no junction "2.0"`},
		{"1,2", "nid,osmid,x (m),y (m)\n1,901,0,0\n2,902,100,0", "nodes.csv: {headings: {nid: name}}"},
		{"1,2", "nid,osmid,x (m),y (m)\n1,1,0,0\n3,3,100,0", "add it there"},
	} {
		city, links := linksCase(t, "", "link.csv", "from,to\n"+c.links+"\n", "nodes.csv", c.nodes+"\n")
		if c.refusal != "" {
			city.Refused(c.refusal)
		} else if city.Load(); len(links()) != 2 || !strings.Contains(links()[0], " 100 m ") {
			t.Errorf("got %q with %s, want two links of 100 m", links(), c.nodes)
		}
	}
}

func TestOptionalColumnsAreOfferedWithABlankForTheirUnit(t *testing.T) {
	city, _ := linksCase(t, "", "link.csv", "from,Z,a0\n1,2,6\n")
	city.Refused("speed_limit (UNIT), lanes, capacity (UNIT), free_time (UNIT), signal")
}
