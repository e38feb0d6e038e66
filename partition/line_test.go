package partition_test

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// divide partitions a graph whose nodes are numbered at random. It returns the links that are cut,
// and the number of nodes in the largest region.
func divide(t *testing.T, nodes int, links []partition.Link, regions int) (cut []partition.Link, largest int) {
	number := make([]int, nodes)
	for i := range number {
		number[i] = i
	}
	sim.Shuffle(new(sim.NewRand(1, 1)), number)
	links = slices.Clone(links)
	for i, l := range links {
		links[i].A, links[i].B = number[l.A], number[l.B]
	}
	var points []partition.Point
	for _, x := range partition.Line(slices.Repeat([]float64{1}, nodes), links, regions) {
		points = append(points, partition.Point{Pos: sim.Vec{X: x}, Weight: 1})
	}
	space, _ := spatial.New(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1, Y: 1}}})
	m, err := partition.Build(space, points, regions)
	if err != nil {
		t.Fatal(err)
	}
	sizes := make([]int, regions)
	for _, p := range points {
		sizes[m.Region(p.Pos)]++
	}
	return slices.DeleteFunc(links, func(l partition.Link) bool { return m.Region(points[l.A].Pos) == m.Region(points[l.B].Pos) }), slices.Max(sizes)
}

// mesh returns a square lattice of nodes that are numbered from first.
func mesh(first, side int, delay sim.Duration) (links []partition.Link) {
	for i := range side * side {
		if i%side > 0 {
			links = append(links, partition.Link{A: first + i, B: first + i - 1, Delay: delay})
		}
		if i >= side {
			links = append(links, partition.Link{A: first + i, B: first + i - side, Delay: delay})
		}
	}
	return links
}

func TestLineCutsFewLinks(t *testing.T) {
	var ring []partition.Link
	for i := range 1000 {
		ring = append(ring, partition.Link{A: i, B: (i + 1) % 1000})
	}
	if cut, largest := divide(t, 1000, ring, 8); len(cut) != 8 || largest != 125 {
		t.Errorf("a ring in 8 regions: %d links are cut, and the largest has %d nodes", len(cut), largest)
	}
	// Straight borders cut 600 links, and a partition by number 18,500.
	if cut, largest := divide(t, 10_000, mesh(0, 100, 1), 16); len(cut) > 1200 || largest != 625 {
		t.Errorf("a mesh in 16 regions: %d links are cut, and the largest has %d nodes", len(cut), largest)
	}
	if cut, _ := divide(t, 3, nil, 8); len(cut) != 0 {
		t.Errorf("no links, but %v are cut", cut)
	}
}

func TestLineCutsOnlySlowLinks(t *testing.T) {
	for _, towns := range []int{4, 7, 50} {
		var links []partition.Link
		for i := range towns {
			links = append(links, mesh(25*i, 5, sim.Millisecond)...)
			for node := range 25 { // more links than within the town
				links = append(links, partition.Link{A: 25*i + node, B: (25*i + 25 + node) % (25 * towns), Delay: sim.Second})
			}
		}
		cut, largest := divide(t, 25*towns, links, 4)
		if slices.ContainsFunc(cut, func(l partition.Link) bool { return l.Delay < sim.Second }) || largest > 25*((towns+3)/4) {
			t.Errorf("%d towns: the largest region has %d nodes, and these are cut: %v", towns, largest, cut)
		}
	}
}
