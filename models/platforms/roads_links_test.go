package platforms_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func TestATripGoesRoundABlockOfDirectedLinks(t *testing.T) {
	const links = "sw,se,true,300\nse,sw,true,300\nse,ne,true,300\nne,se,true,300\n" +
		"ne,nw,true,300\nnw,ne,true,300\nnw,sw,true,300\n"
	platformtest.New(t, platforms.Model(), "services: {town: {is: roads, file: links.csv, trips: trips.csv}}",
		"links.csv", "from,to,directed,length (m)\n"+links, "trips.csv", "depart,from,to\n0 s,sw,nw\n",
	).Run().Expect("town.distance", 900, 0.01)
}

// gmnsTown has a road from 11 over 12 to 13, and a short cut through the centroid 14.
func gmnsTown(t *testing.T, settings string, files ...string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), "services: {town: {is: roads, file: link.csv, "+settings+"}}",
		append(files,
			"config.csv", "long_length,speed,crs\nkm,kph,32619\n",
			"node.csv", "node_id,x_coord,y_coord,zone_id,node_type\n11,500000,4e6,1,\n12,501000,4001000,3,\n"+
				"13,502000,4e6,2.0,\n14,501000,4e6,3,centroid\n",
			"link.csv", "link_id,from_node_id,to_node_id,directed,length,free_speed\n"+
				"a,11,12,0,1.5,36\nb,12,13,0,1.5,36\nc,11,14,0,1,36\nd,14,13,0,1,36\ne,12,14,0,1,36\n")...)
}

func TestAMatrixOfGMNSNamesTheZonesOfItsNodes(t *testing.T) {
	c := gmnsTown(t, "matrix: demand.csv, trips: trips.csv",
		"demand.csv", "from,to,trips\n1,2,1\n1,3,10\n", "trips.csv", "depart,from,to\n0 s,11,12\n")
	if s := c.Load(); len(s.Warnings) > 0 || !slices.Contains(s.Formats, "link.csv: GMNS") {
		t.Errorf("got the warnings %v and the formats %v, want only GMNS", s.Warnings, s.Formats)
	}
	c.Run().Expect("town.distance", 3000+10*1000+1500, 0.01)
}

func TestTablesOfGMNSThatWouldChangeRoutesGetAWarning(t *testing.T) {
	c := gmnsTown(t, "trips: 1", "movement.csv", "node_id,ib_link_id,ob_link_id\n12,a,b\n",
		"link_tod.csv", "link_id,time_day,lanes\na,01111100_0700_0930,0\n")
	got := fmt.Sprint(c.Load().Warnings)
	if !strings.Contains(got, "5 turns") || !strings.Contains(got, "link_tod.csv") {
		t.Errorf("the warnings are %s, want those of five turns and of the times of day", got)
	}
}

func TestTheNodesOfTNTPShowItsUnitOfLength(t *testing.T) {
	files := []string{"m.csv", "from,to,trips\n1,4,1\n",
		"n.tntp", "<END OF METADATA>\n1 2 900 0.7 1 0 0 ;\n2 3 900 0.7 1 0 0 ;\n3 4 900 0.7 1 0 0 ;\n",
		"nodes.tntp", "Node X Y ;\n1 0 0 ;\n2 0 0.01 ;\n3 0 0.02 ;\n4 0 0.03 ;\n"}
	const text = "space: {kind: earth}\nservices: {city: {is: roads, file: n.tntp, nodes: nodes.tntp, matrix: m.csv"
	platformtest.New(t, platforms.Model(), text+"}}", files...).Run().Expect("city.distance", 2.1*1609.344, 0.01)
	platformtest.New(t, platforms.Model(), text+", length_unit: 1 km}}", files...).Refused("as if mi were read as km")
}

// pandas writes random networks as GMNS and as a directed table, and networkx finds their routes.
func TestPeerTablesOfLinks(t *testing.T) {
	first, end := tier.Seeds(4)
	dir := t.TempDir()
	script := exec.Command(tier.Peer(t, "python"), "testdata/peer_links.py", dir, fmt.Sprint(first), fmt.Sprint(end))
	if out, err := script.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for seed := first; seed < end; seed++ {
		folder := filepath.Join(dir, fmt.Sprint(seed))
		var want struct{ Metres, Seconds, Arrived, WithoutRoute float64 }
		if data, err := os.ReadFile(filepath.Join(folder, "want.json")); err != nil || json.Unmarshal(data, &want) != nil {
			t.Fatalf("seed %d has no answer: %v", seed, err)
		}
		for _, name := range []string{"gmns.yaml", "table.yaml"} {
			r := platformtest.Open(t, platforms.Model(), filepath.Join(folder, name)).Run()
			r.Expect("city.arrived", want.Arrived, 0)
			r.Expect("city.without_route", want.WithoutRoute, 0)
			r.Expect("city.distance", want.Metres, 0.1)
			r.Expect("city.trip_time", want.Seconds/want.Arrived, 0.01)
		}
	}
}
