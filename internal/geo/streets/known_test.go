package streets

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/formats/sidefiles"
)

const (
	gmnsLinks = `link_id,from_node_id,to_node_id,directed,geometry_id,dir_flag,length,facility_type,free_speed,lanes,capacity,allowed_uses
1,1,2,1,g,1,0.08,freeway,60,2,2000,
2,2,1,1,g,-1,0.08,arterial,30,1,NULL,locals
3,2,3,0,,0,0.07,sidewalk,,,,
4,2,3,1,,1,0.07,arterial,30,0,900,auto
`
	gmnsNodes    = "node_id,x_coord,y_coord,ctrl_type\n1,0,0,none\n2,0.001,0,signal\n3,0.002,0,\n"
	gmnsGeometry = "geometry_id,geometry\ng,\"LINESTRING (0 0, 0.0005 0.0002, 0.001 0)\"\n"
)

func gmnsArchive(links, nodes, config string) []byte {
	files := map[string]string{
		"town/a_node.csv": nodes, "town/config.csv": config, "town/a_geometry.csv": gmnsGeometry,
		"town/use_group.csv": "use_group,uses\nlocals,\"car, walk\"\n",
	}
	return sidefiles.Pack("town/a_link.csv", []byte(links), func(name string) []byte {
		if files[name] == "" {
			return nil
		}
		return []byte(files[name])
	})
}

func TestGMNSIsReadWithTheTablesBesideIt(t *testing.T) {
	data := gmnsArchive(gmnsLinks, gmnsNodes, "")
	n := read(t, Cars, data)
	if got, want := n.describe(), "1>2 129m 5s 2x 4000/h [1]; 2>1 129m 10s 1x 1800/h [0]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if l := n.Links; !l[0].Signal || l[1].Signal || len(l[1].Shape) != 3 || l[1].Shape[0].X != 0.001 {
		t.Errorf("got %+v, want lights at 2, and the shape in both directions", l)
	}
	if got := read(t, Walking, data).describe(); strings.Count(got, ">") != 3 || !strings.Contains(got, "3>2 113m 81s") {
		t.Errorf("got %s, want the link 2 and both ways of the sidewalk", got)
	}
}

func TestUnitsOfGMNSThatMayBeWrongAreAskedFor(t *testing.T) {
	inMetres := strings.NewReplacer("0.08", "129", "0.07", "113").Replace(gmnsLinks)
	for _, c := range []struct{ links, nodes, config, want string }{
		{gmnsLinks, "", "", "length or free_speed"},
		{gmnsLinks, gmnsNodes, "long_length,speed\nkm,mph\n", "as if mi were read as km"},
		{strings.ReplaceAll(inMetres, ",30,", ",35,"), gmnsNodes, "", "unit of free_speed"},
		{strings.ReplaceAll(inMetres, ",30,", ",13.9,"), gmnsNodes, "", "unit of free_speed"},
	} {
		got := fmt.Sprint(Refusals(read(t, Cars, gmnsArchive(c.links, c.nodes, c.config))))
		if !strings.Contains(got, c.want) {
			t.Errorf("got %s, want a question with %q", got, c.want)
		}
	}
}

func TestACentroidStandsForItsZoneAlsoFromOutside(t *testing.T) {
	places, err := ReadKnownPlaces([]byte("node_id,x_coord,y_coord,zone_id\n1,0,0,1\n2,0,0,2\n3,0,0,2\n40,0,0,3\n"))
	if got := fmt.Sprint(places.zones()); err != nil || got != "[{1 [1]} {2 [2]} {3 [3]} {40 [40]}]" {
		t.Errorf("got %s and %v, want each node as its own zone", got, err)
	}
}

func FuzzReadKnown(f *testing.F) {
	f.Add(gmnsLinks, gmnsNodes, "long_length,speed,crs\nmile,mph,4326\n", true)
	f.Add(gmnsLinks, "node_id,x_coord,y_coord,zone_id,node_type\n1,0,0,7,centroid\n2,129,0,7\n3,242,0\n", "", false)
	f.Add("link_id,a_node,b_node,direction,distance,modes,speed_ba\n1,1,2,-1,5,cw,9\n", "", "", false)
	f.Add("init_node\tterm_node\tfree_flow_time (s)\n1\t2\t0\n2\t2\t3\n", "", "", true)
	f.Fuzz(func(t *testing.T, links, nodes, config string, earth bool) {
		if n, err := (Options{Profile: Cars, Earth: earth}).Read(gmnsArchive(links, nodes, config), nil); err == nil {
			check(t, n)
		}
	})
}
