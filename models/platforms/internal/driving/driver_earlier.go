package driving

import (
	"cmp"
	"math"
	"reflect"
	"slices"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file serves only runs that lack ruleset.RoadNetworks.

// readEarlierRoads is readRoads for a file. Unless the file or the setting "for" asked for links,
// stored drivers hold the numbers of a graph with an edge for each row or straight piece of a line.
func readEarlierRoads(slot *platform.Slot, set *driverSettings, terrain platform.Terrain) *roadMap {
	w := slot.World()
	mapOf := func(net *geo.Streets) *roadMap {
		freeTime := func(link int) float64 { return net.Links[link].FreeTime }
		return newStreetMap(slot, set.Roads, net, freeTime, terrain)
	}
	if holdsStreets(set.Roads) || slot.Setting("for").Exists() {
		net, ok := w.ReadStreets(set.Roads, set.Nodes, set.For)
		if !ok {
			return nil
		}
		return sharedMap(slot, set, net, func() *roadMap { return mapOf(net) })
	}
	graph, identity := readEarlierGraph(w, set)
	if graph == nil {
		return nil
	}
	return sharedMap(slot, set, identity, func() *roadMap { return mapOf(linksOf(w, graph, terrain)) })
}

// readEarlierGraph returns a graph, or nil after a problem. The same files give the same identity.
func readEarlierGraph(w *platform.World, set *driverSettings) (graph *platform.Roads, identity any) {
	if !set.Nodes.Exists() {
		graph, _ = w.ReadRoads(set.Roads)
		return graph, graph
	}
	nodeRow := reflect.TypeFor[sim.Node]()
	if w.Space().Spec().Kind == sim.Earth {
		nodeRow = reflect.TypeFor[sim.EarthNode]()
	}
	nodes, nodesOK := set.Nodes.Table(nodeRow)
	edges, ok := set.Roads.Table(streets.PartOfRow("From", "To", "Length", "OneWay", "Limit"))
	if !ok || !nodesOK {
		return nil, nil
	}
	graph = &platform.Roads{}
	switch rows := nodes.Rows.Interface().(type) {
	case []sim.Node:
		graph.Spec.Nodes, graph.Spec.Positions = sim.NodesOf(rows)
	case []sim.EarthNode:
		graph.Spec.Nodes, graph.Spec.Positions = sim.NodesOf(rows)
	}
	known := slices.Sorted(slices.Values(graph.Spec.Nodes))
	for _, row := range streets.RowsOf(edges.Rows) {
		_, hasFrom := slices.BinarySearch(known, row.From)
		_, hasTo := slices.BinarySearch(known, row.To)
		if !hasFrom || !hasTo {
			set.Roads.Errorf("use names from "+set.Nodes.Text(),
				"the road from %q to %q has an unknown node", row.From, row.To)
			return nil, nil
		}
		edge := sim.Edge{From: row.From, To: row.To, Length: row.Length, OneWay: row.OneWay}
		graph.Spec.Edges = append(graph.Spec.Edges, edge)
		graph.Limits = append(graph.Limits, row.Limit)
	}
	if len(graph.Limits) == 0 {
		set.Roads.Errorf("add some rows", "there are no roads")
		return nil, nil
	}
	return graph, [2]uintptr{nodes.Rows.Pointer(), edges.Rows.Pointer()}
}

// linksOf returns a network whose junctions and first links have the numbers of a graph's nodes and
// edges. The ways back follow, and every turn is allowed.
func linksOf(w *platform.World, graph *platform.Roads, terrain platform.Terrain) *geo.Streets {
	net := &geo.Streets{}
	index := map[string]int32{}
	for i, name := range graph.Spec.Nodes {
		index[name] = int32(i)
		at := onGround(w, terrain, graph.Spec.Positions[i])
		net.Junctions = append(net.Junctions, geo.Junction{Name: name, At: at})
	}
	add := func(edge int, from, to int32) {
		l := geo.Link{From: from, To: to, Shape: []sim.Vec{net.Junctions[from].At, net.Junctions[to].At}}
		l.Length = cmp.Or(graph.Spec.Edges[edge].Length, w.Space().Distance(l.Shape[0], l.Shape[1]))
		l.FreeTime = l.Length / cmp.Or(graph.Limits[edge], math.Inf(1))
		net.Links = append(net.Links, l)
	}
	for i, e := range graph.Spec.Edges {
		add(i, index[e.From], index[e.To])
	}
	for i, e := range graph.Spec.Edges {
		if !e.OneWay {
			add(i, index[e.To], index[e.From])
		}
	}
	exits := streets.Exits(net)
	for i := range net.Links {
		net.Links[i].Next = exits[net.Links[i].To]
	}
	return net
}
