package report

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

func TestTilesCoverTheDrawingOnce(t *testing.T) {
	for name, spec := range map[string]sim.Space{
		"plane":   {Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 3}}},
		"cube":    {Kind: sim.Plane, Dims: 3, Bounds: sim.Box{Max: sim.Vec{X: 9, Y: 9, Z: 9}}},
		"globe":   {Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Min: sim.Vec{X: -180, Y: -90}, Max: sim.Vec{X: 180, Y: 90, Z: 1}}},
		"pacific": {Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Min: sim.Vec{X: 150, Y: -20}, Max: sim.Vec{X: -140, Y: 30, Z: 1}}},
	} {
		space, err := spatial.New(spec)
		if err != nil {
			t.Fatal(err)
		}
		for _, regions := range []int{1, 7, 1024} {
			m, err := partition.Build(space, nil, regions)
			if err != nil {
				t.Fatal(err)
			}
			p, area := Partition{Map: m, Load: make([]float64, regions)}, 0
			for _, tile := range p.tiles(100, 50) {
				area += tile.width * tile.height
			}
			if area != 100*50 {
				t.Errorf("%s, %d regions: tiles cover %d of 5000", name, regions, area)
			}
			for line := range strings.SplitSeq(p.Text(false), "\n") {
				if len([]rune(line)) > 72 {
					t.Errorf("%s, %d regions: line too long: %s", name, regions, line)
				}
			}
		}
	}
}

func TestPartitionShowsLoadAndNames(t *testing.T) {
	p := Partition{Title: "<b>\x00", Load: []float64{1, 9}, Owners: []string{"<b>&", "east"}}
	svg := string(p.SVG())
	if err := wellFormed(svg); err != nil || strings.Contains(svg, "<b>") || !strings.Contains(svg, ">&lt;b&gt;&amp;</text>") {
		t.Errorf("names are not text (%v):\n%s", err, svg)
	}
	if text := p.Text(false); !strings.Contains(text, "· 0.20 ·") || !strings.Contains(text, "█ east █") {
		t.Errorf("shades:\n%s", text)
	}
	if text := p.Text(true); !strings.Contains(text, "48;5;220m") || strings.Contains(text, "█") {
		t.Errorf("colours: %q", text)
	}
	r := full()
	r.Partitions = []Partition{p}
	check(t, write(t, r))
}
