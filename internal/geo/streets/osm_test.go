package streets

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

const helsinki = "../../../scenarios/data/city/helsinki.osm.pbf"

// extract returns XML for objects such as "way 11 12 highway=primary", "node 12 barrier=bollard"
// and "relation from:w1 via:n12 to:w2 restriction=no_u_turn". Ways count from 1. Node xy lies
// 11.1 m × x east and 11.1 m × y north of 0, 0, and the nodes from 100 on are missing.
func extract(objects ...string) []byte {
	text, ways := "<osm>", 0
	for i, object := range objects {
		words := strings.Fields(object)
		body := ""
		node := ""
		for _, word := range words[1:] {
			if key, value, ok := strings.Cut(word, "="); ok {
				body += fmt.Sprintf(`<tag k=%q v=%q/>`, key, strings.ReplaceAll(value, "~", " "))
			} else if role, member, ok := strings.Cut(word, ":"); ok {
				body += fmt.Sprintf(`<member type=%q ref=%q role=%q/>`, member[:1], member[1:], role)
			} else if node = fmt.Sprintf(`<node id=%q lon="0.000%c" lat="0.000%c"`, word, word[0], word[1]); words[0] == "way" {
				body += fmt.Sprintf(`<nd ref=%q/>`, word)
				if len(word) == 2 {
					text += node + "/>"
				}
			}
		}
		switch words[0] {
		case "node":
			text += node + ">" + body + "</node>"
		case "way":
			ways++
			text += fmt.Sprintf(`<way id="%d">%s</way>`, ways, body)
		default:
			text += fmt.Sprintf(`<relation id="%d"><tag k="type" v="restriction"/>%s</relation>`, i, body)
		}
	}
	return []byte(text + "</osm>")
}

func read(t testing.TB, profile string, data []byte) *Network {
	t.Helper()
	n, err := Options{Profile: profile, Earth: true}.Read(data, nil)
	if err != nil {
		t.Fatal(err)
	}
	check(t, n)
	return n
}

// check tests what the comments of Network promise.
func check(t testing.TB, n *Network) {
	t.Helper()
	names := map[string]bool{}
	for _, j := range n.Junctions {
		if names[j.Name] || math.IsNaN(j.At.X-j.At.X+j.At.Y-j.At.Y) {
			t.Fatalf("the junction %v is repeated or nowhere", j)
		}
		names[j.Name] = true
	}
	for _, l := range n.Links {
		astray := slices.ContainsFunc(l.Next, func(next int32) bool { return n.Links[next].From != l.To })
		if astray || !slices.IsSorted(l.Next) || l.Shape[0] != n.Junctions[l.From].At ||
			l.Shape[len(l.Shape)-1] != n.Junctions[l.To].At ||
			!(l.Length >= 0 && l.FreeTime >= 0 && l.Lanes >= 1 && l.Capacity > 0) ||
			math.IsInf(l.Length+l.FreeTime+l.Capacity, 0) {
			t.Fatalf("bad link %+v, want sorted turns from its end, "+
				"a shape between its junctions, and usable numbers",
				l)
		}
	}
}

func (n *Network) label(link int32) string {
	return n.Junctions[n.Links[link].From].Name + ">" + n.Junctions[n.Links[link].To].Name
}

// turns lists the junctions to which one can go on from a link such as "11>12".
func (n *Network) turns(label string) string {
	for i, l := range n.Links {
		if n.label(int32(i)) == label {
			var to []string
			for _, next := range l.Next {
				to = append(to, n.Junctions[n.Links[next].To].Name)
			}
			slices.Sort(to)
			return strings.Join(to, " ")
		}
	}
	return "no link"
}

func TestTagsGiveSpeedsLanesAndDirections(t *testing.T) {
	// Each direction is km/h, lanes and vehicles an hour.
	for tags, want := range map[string]string{
		"cars highway=primary":                                         "50 1 1800, 50 1 1800",
		"cars highway=motorway maxspeed=none":                          "110 2 4000, 0 0 0",
		"cars highway=residential oneway=-1 lanes=2 maxspeed=20~mph":   "0 0 0, 32 2 2400",
		"cars highway=primary junction=roundabout maxspeed=DE:rural":   "100 1 1800, 0 0 0",
		"cars highway=primary lanes=3 lanes:forward=2":                 "50 2 3600, 50 1 1800",
		"cars highway=primary lanes=4 maxspeed:backward=DE:zone30":     "50 2 3600, 30 2 3600",
		"cars highway=trunk maxspeed:type=GB:nsl_dual lanes=NaN":       "113 1 2000, 113 1 2000",
		"cars highway=primary access=no motor_vehicle=destination":     "50 1 1800, 50 1 1800",
		"cars highway=primary motor_vehicle:forward=no":                "0 0 0, 50 1 1800",
		"cars highway=primary access=private":                          "0 0 0, 0 0 0",
		"cars highway=footway access=yes":                              "0 0 0, 0 0 0",
		"cars highway=service service=driveway":                        "0 0 0, 0 0 0",
		"cars highway=construction motorcar=yes":                       "0 0 0, 0 0 0",
		"bicycles highway=primary oneway=yes":                          "15 1 1800, 0 0 0",
		"bicycles highway=primary oneway=yes oneway:bicycle=no":        "15 1 1800, 15 1 1800",
		"bicycles highway=footway bicycle=yes":                         "10 1 1800, 10 1 1800",
		"bicycles highway=trunk motorroad=yes":                         "0 0 0, 0 0 0",
		"walking highway=residential oneway=yes motor_vehicle=private": "5 1 1800, 5 1 1800",
		"walking highway=motorway":                                     "0 0 0, 0 0 0",
	} {
		words := strings.Fields(tags)
		values := map[string]string{}
		for _, word := range words[1:] {
			key, value, _ := strings.Cut(word, "=")
			values[key] = strings.ReplaceAll(value, "~", " ")
		}
		b := builder{Options: Options{Profile: words[0]}}
		l := b.lanesOf(func(key string) string { return values[key] })
		if got := fmt.Sprintf("%.0f %g %.0f, %.0f %g %.0f", l[0].speed/kmh, l[0].lanes, l[0].capacity*hour, l[1].speed/kmh, l[1].lanes, l[1].capacity*hour); got != want {
			t.Errorf("%s: got %s, want %s", tags, got, want)
		}
		b.noteLosses()
		if (len(b.flaws()) > 0) != strings.Contains(tags, "NaN") {
			t.Errorf("%s: warnings %v, want some exactly if a tag is NaN", tags, b.flaws())
		}
	}
}

// cross has a junction at 55, with arms to the west, east, north and south.
func cross(more ...string) []byte {
	return extract(append([]string{"way 15 35 55 highway=primary", "way 55 95 highway=primary", "way 59 55 51 highway=primary"},
		more...)...)
}

func TestRestrictionsAndDeadEndsDecideTheTurns(t *testing.T) {
	for _, c := range []struct{ profile, relation, link, want, note string }{
		{Cars, "", "15>55", "51 59 95", "kept 8 links (0.4 km) between 5 junctions"},
		{Cars, "", "55>15", "55", ""},
		{Cars, "from:w1 via:n55 to:w2 restriction=no_straight_on", "15>55", "51 59", "1 of 1 turn"},
		{Cars, "from:w1 via:n55 to:w2 restriction=only_straight_on", "15>55", "95", ""},
		{Cars, "from:w1 via:n55 to:w2 restriction=only_straight_on", "95>55", "15 51 59", ""},
		{Cars, "from:w3 via:n55 to:w3 restriction=no_u_turn", "59>55", "15 51 95", ""},
		{Cars, "from:w1 via:n55 to:w2 restriction:hgv=no_straight_on", "15>55", "51 59 95", ""},
		{Bicycles, "from:w1 via:n55 to:w2 restriction=no_straight_on except=psv;bicycle", "15>55", "51 59 95", ""},
		{Walking, "from:w1 via:n55 to:w2 restriction=no_straight_on", "15>55", "51 59 95", ""},
		{Cars, "from:w1 via:n55 to:w77 restriction=only_left_turn", "15>55", "51 59 95", "1 whose roads are closed or missing"},
		{Cars, "from:w1 via:w3 to:w2 restriction=no_u_turn", "15>55", "51 59 95", "0 of 1 turn"},
		{Cars, "from:w1 via:n55 to:w2 restriction:conditional=no_straight_on~@~(Mo)", "15>55", "51 59 95", "1 with a condition"},
	} {
		n := read(t, c.profile, cross("relation "+c.relation))
		if got := n.turns(c.link); got != c.want || !strings.Contains(fmt.Sprint(n.Notes), c.note) {
			t.Errorf("%v: got %s, %q, want %s and the note %q", c, got, n.Notes, c.want, c.note)
		}
	}
}

func TestLightsBelongToTheJunctionAhead(t *testing.T) {
	for tags, want := range map[string]string{
		"55 highway=traffic_signals":                                    "15>55 51>55 59>55 95>55",
		"35 highway=traffic_signals":                                    "15>55 51>55 59>55 95>55",
		"35 highway=traffic_signals traffic_signals:direction=backward": "15>35 55>35",
		"35 highway=crossing":                                           "",
	} {
		n := read(t, Cars, cross("node "+tags))
		var lit []string
		for i, l := range n.Links {
			if l.Signal {
				lit = append(lit, n.label(int32(i)))
			}
		}
		slices.Sort(lit)
		if strings.Join(lit, " ") != want {
			t.Errorf("%s: got %v, want lights at %s", tags, lit, want)
		}
	}
}

func TestAnExtractKeepsItsLargestPartAndSaysSo(t *testing.T) {
	n := read(t, Cars, cross("way 95 99 100 highway=primary oneway=yes",
		"way 11 12 highway=primary", "way 51 41 31 21 highway=service", "node 31 barrier=bollard"))
	if notes := fmt.Sprint(n.Notes); len(n.Links) != 10 ||
		!strings.Contains(notes, "dropped 3 links (0.1 km)") ||
		!strings.Contains(notes, "1 of those are cut off") {
		t.Errorf("%d links; %s, want 10 links, 3 dropped and 1 cut off", len(n.Links), notes)
	}
	if ring := read(t, Cars, extract("way 11 19 99 highway=primary oneway=yes", "way 11 99 highway=primary oneway=-1")); len(ring.Links) != 1 || len(ring.Links[0].Shape) != 4 {
		t.Errorf("a ring gives %+v, want one link of four points", ring.Links)
	}
	for want, data := range map[string][]byte{"none leads back": extract("way 11 12 highway=motorway"), "no roads for cars": extract("way 11 12 highway=steps")} {
		if _, err := (Options{Profile: Cars, Earth: true}).Read(data, nil); err == nil ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func reached(n *Network, from int32) map[int32]bool {
	seen := map[int32]bool{}
	for queue := []int32{from}; len(queue) > 0; queue = queue[1:] {
		for _, next := range n.Links[queue[0]].Next {
			if !seen[next] {
				seen[next] = true
				queue = append(queue, next)
			}
		}
	}
	return seen
}

func TestEveryLinkOfARandomExtractReachesEveryOther(t *testing.T) {
	for seed, end := tier.Seeds(300); seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 0))
		node := func() int { return 11 + 10*r.IntN(4) + r.IntN(3) }
		objects := []string{"way 11 12 highway=primary"}
		twoWay := seed%3 == 0
		for range r.IntN(14) {
			oneway := []string{"no", "yes", "-1"}[r.IntN(3)]
			if twoWay {
				oneway = "no"
			}
			objects = append(objects, fmt.Sprintf(
				"way %d %d %d highway=primary maxspeed=%d oneway=%s",
				node(), node(), node(), 30+20*r.IntN(2), oneway))
		}
		for i := 0; i < 20 && !twoWay; i++ {
			objects = append(objects, fmt.Sprintf(
				"relation from:w%d via:n%d to:w%d restriction=%s_turn",
				2+r.IntN(9), node(), 2+r.IntN(9), []string{"no", "only"}[r.IntN(2)]))
		}
		n, err := Options{Profile: Cars, Earth: true}.Read(extract(objects...), nil)
		if err != nil && strings.Contains(err.Error(), "none leads back") && !twoWay {
			continue
		} else if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		check(t, n)
		for i, l := range n.Links {
			back := slices.ContainsFunc(n.Links, func(other Link) bool {
				return other.From == l.To && isBack(&l, &other)
			})
			if len(reached(n, int32(i))) != len(n.Links) || twoWay && !back {
				t.Fatalf("seed %d: link %s is cut off, or has lost its other side", seed, n.label(int32(i)))
			}
		}
	}
}

func TestHelsinkiIsTheSameOnTheEarthAndOnAPlane(t *testing.T) {
	data, err := os.ReadFile(helsinki)
	if err != nil {
		t.Fatal(err)
	}
	n := read(t, Cars, data)
	layers := map[string]int{}
	plane, err := Options{Profile: Cars, Earth: false}.Read(data, nil)
	if err != nil || len(n.Links) != 614 || len(plane.Links) != 614 {
		t.Fatalf("got the error %v and the notes %q, want 614 links on the earth and on the plane",
			err, n.Notes)
	}
	for i, l := range n.Links {
		if math.Abs(plane.Links[i].Length/l.Length-1) > 0.005 {
			t.Errorf("%v m on the earth are %v m on the plane, want the same to 0.5 %%",
				l.Length, plane.Links[i].Length)
		}
	}
	for _, f := range plane.Backdrop {
		layers[f.Layer]++
		if f.Points[0].Y < 6e6 {
			t.Fatalf("%v is not in metres", f)
		}
	}
	if len(layers) != 4 || n.Credit == "" {
		t.Errorf("got the layers %v and the credit %q, want four layers and a credit", layers, n.Credit)
	}
}

func TestALayerKeepsItsLargestFigures(t *testing.T) {
	figure := func(points int, size float64) sim.Figure {
		return sim.Figure{Points: append(make([]sim.Vec, points-1), sim.Vec{X: size})}
	}
	kept := largest([]sim.Figure{figure(maxLayer/3, 1), figure(maxLayer/3, 2), figure(2*maxLayer, 3), figure(maxLayer/3,
		1.5)})
	if len(kept) != 3 || slices.Contains(kept[2].Points, sim.Vec{X: 1}) ||
		!slices.Contains(kept[0].Points, sim.Vec{X: 3}) {
		t.Errorf("%d figures are kept, want the 3 largest", len(kept))
	}
}
