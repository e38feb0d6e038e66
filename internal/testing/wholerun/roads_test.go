package wholerun_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/wholerun"
	"github.com/simnode/simnode/models"
)

// writeRoadGrid writes a scenario of fast roads on a square of 15 km, and returns its path. Each
// junction starts a trip, and many trips queue for the same few junctions.
func writeRoadGrid(t *testing.T, settings string) string {
	const side = 16
	nodes := []string{"name,x (m),y (m)"}
	links := []string{"from,to,speed_limit (m/s),capacity (1/h)"}
	trips := []string{"depart (s),from,to"}
	for j := range side * side {
		nodes = append(nodes, fmt.Sprintf("%d,%d,%d", j, j%side*1000, j/side*1000))
		if j%side > 0 {
			links = append(links, fmt.Sprintf("%d,%d,300,1200", j-1, j))
		}
		if j >= side {
			links = append(links, fmt.Sprintf("%d,%d,250,1200", j-side, j))
		}
		trips = append(trips, fmt.Sprintf("%d,%d,%d", j%20, j, (j+3)%7*41))
	}
	service := "{is: roads, file: links.csv, nodes: nodes.csv, trips: trips.csv, period: 1 min, " + settings + "}"
	dir := t.TempDir()
	for name, lines := range map[string][]string{
		"nodes.csv": nodes, "links.csv": links, "trips.csv": trips,
		"grid.yaml": {"model: platforms", "services: {city: " + service + "}"},
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(strings.Join(lines, "\n")), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(dir, "grid.yaml")
}

// The run waits for its traffic, so the counter of trips also sends to all junctions. So many nodes
// never choose to speculate.
//
//simnode:norace the tests of node and chaos run the same code with less work
func TestRoadsWaitOnlyForTheirNeighboursAndTheCounter(t *testing.T) {
	if flag.NArg() > 0 {
		t.Skip("the arguments name another scenario")
	}
	for _, m := range wholerun.Measure(t, models.All(), writeRoadGrid(t, "interval: 45 s, iterations: 1")+" --nodes 20") {
		const lookaheads = 60
		var partners []int
		for _, frames := range m.Frames {
			often := slices.DeleteFunc(slices.Clone(frames), func(n int) bool { return n < lookaheads/2 })
			partners = append(partners, len(often))
		}
		slices.Sort(partners)
		if hub, most := partners[19], partners[18]; hub != 19 || most > 11 {
			t.Errorf("the members send frames often to %v others; want one hub with 19, and otherwise at most 11", partners)
		}
	}
}

//simnode:norace the tests of node and chaos run the same code with less work
func TestIteratedRoadsHaveTheFilesOfOneRegion(t *testing.T) {
	if flag.NArg() > 0 {
		t.Skip("the arguments name another scenario")
	}
	const settings = "iterations: 2, planners: 3, changes: [{link: 41>42, closed: true, from: 9 s, for: 20 s, known: false}]"
	wholerun.Measure(t, models.All(), writeRoadGrid(t, settings)+" --end 100s --nodes 5")
}
