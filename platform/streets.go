package platform

import (
	"errors"
	"reflect"
	"slices"
	"strconv"
	"sync"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// streetFile is a file of roads or of nodes. The runs of a sweep share it.
type streetFile struct {
	data   []byte
	format streets.Format
	// made holds a function that returns the network, by its streetKey.
	made sync.Map
}

// streetKey is what a network depends on besides its file of roads.
type streetKey struct {
	streets.Options
	nodes *streetFile
}

func (w *World) streetFile(node scenario.Node) (*streetFile, bool) {
	return scenario.ReadGeographic(w.resolved(node), func(data []byte) (*streetFile, error) {
		return &streetFile{data: data, format: streets.FormatOf(data)}, nil
	})
}

// ReadStreets reads the road network that a setting names, for the profile "cars", "bicycles" or
// "walking", and reports its problems. The file is OpenStreetMap, lines as in GeoJSON, TNTP, or a
// table of links. For the last two, nodes may name the positions of the junctions. The same files
// and profile give the same pointer.
func (w *World) ReadStreets(file, nodes scenario.Node, profile string) (*geo.Streets, bool) {
	f, ok := w.streetFile(file)
	if !ok {
		return nil, false
	}
	key := streetKey{Options: streets.Options{Profile: profile, Earth: w.earth}}
	var places *streets.Places
	if nodes.Exists() && (f.format == streets.OSM || f.format == streets.Features) {
		nodes.Warnf("remove it", "not used, because %s has the positions", w.resolved(file).Text())
	} else if nodes.Exists() {
		if key.nodes, places, ok = w.readJunctions(nodes); !ok {
			return nil, false
		}
	}
	options := key.Options
	options.Team = w.Team()
	read, ok := w.streetReader(file, f, options, places)
	if !ok {
		return nil, false
	}
	made, _ := f.made.LoadOrStore(key, sync.OnceValues(read))
	network, err := made.(func() (*geo.Streets, error))()
	if !w.streetsAccepted(file, f, err) {
		return nil, false
	}
	if !slices.Contains(w.streets, network) {
		w.streets = append(w.streets, network)
		w.noteSystem(file, streets.ConversionOf(network))
		w.warnOfFile(file, network.Warnings...)
		w.noteSystem(file, streets.ConversionOf(network))
		for _, note := range network.Notes {
			w.doc.Note("%s: %s", w.resolved(file).Text(), note)
		}
		for _, l := range network.Links {
			for _, at := range l.Shape {
				w.extend(w.fitted(at))
			}
		}
	}
	return network, true
}

// roadsOf returns the roads for cars in OpenStreetMap as a graph of one-way edges.
func roadsOf(data []byte, earth bool) (*Roads, error) {
	network, err := streets.Options{Profile: streets.Cars, Earth: earth}.Read(data, nil)
	if err != nil {
		return nil, err
	}
	roads, names := &Roads{warnings: network.Warnings, conversion: streets.ConversionOf(network)}, map[sim.Vec]string{}
	node := func(at sim.Vec) string {
		if names[at] == "" {
			names[at] = strconv.Itoa(len(names) + 1)
			roads.Spec.Nodes, roads.Spec.Positions = append(roads.Spec.Nodes, names[at]), append(roads.Spec.Positions, at)
		}
		return names[at]
	}
	for _, l := range network.Links {
		for i, at := range l.Shape[1:] {
			if at != l.Shape[i] {
				roads.Spec.Edges = append(roads.Spec.Edges, sim.Edge{From: node(l.Shape[i]), To: node(at), OneWay: true})
				roads.Limits = append(roads.Limits, l.Length/l.FreeTime)
			}
		}
	}
	return roads, nil
}

// streetReader reads what only a scenario can read, and returns the function that does the rest.
func (w *World) streetReader(file scenario.Node, f *streetFile, o streets.Options, places *streets.Places) (func() (*geo.Streets, error), bool) {
	switch f.format {
	case streets.Table:
		table, ok := w.resolved(file).Table(reflect.TypeFor[streets.Row]())
		return func() (*geo.Streets, error) { return o.FromRows(table.Rows.Interface().([]streets.Row), places) }, ok
	case streets.Features:
		lines, ok := readGeographic(w, file, geodata.Read)
		return func() (*geo.Streets, error) { return o.FromLines(lines) }, ok
	}
	return func() (*geo.Streets, error) { return o.Read(f.data, places) }, true
}

// streetsAccepted is fileAccepted, but finds the line of a table's row.
func (w *World) streetsAccepted(file scenario.Node, f *streetFile, err error) bool {
	if p, ok := errors.AsType[*geodata.Problem](err); ok && f.format == streets.Table && p.Line > 0 {
		table, _ := w.resolved(file).Table(reflect.TypeFor[streets.Row]())
		table.Cell(p.Line-1, "from", "").Errorf(p.Help, "%s", p.Text)
		return false
	}
	return w.fileAccepted(file, err)
}

func (w *World) readJunctions(node scenario.Node) (*streetFile, *streets.Places, bool) {
	f, ok := w.streetFile(node)
	if !ok {
		return nil, nil, false
	} else if f.format != streets.Table {
		places, ok := readGeographic(w, node, func(data []byte, _ bool) (*streets.Places, error) { return streets.ReadPlaces(data) })
		return f, places, ok
	}
	row := reflect.TypeFor[sim.Node]()
	if w.earth {
		row = reflect.TypeFor[sim.EarthNode]()
	}
	table, ok := w.resolved(node).Table(row)
	if !ok {
		return nil, nil, false
	}
	var names []string
	var positions []sim.Vec
	switch rows := table.Rows.Interface().(type) {
	case []sim.Node:
		names, positions = sim.NodesOf(rows)
	case []sim.EarthNode:
		names, positions = sim.NodesOf(rows)
	}
	places := &streets.Places{Junctions: make([]streets.Junction, 0, len(names))}
	for i, name := range names {
		places.Junctions = append(places.Junctions, streets.Junction{Name: name, At: positions[i]})
	}
	return f, places, true
}
