package platform

import (
	"cmp"
	"errors"
	"reflect"
	"slices"
	"sync"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// streetFile is a file of roads or of nodes. The runs of a sweep share it.
type streetFile struct {
	// data is nil for a table, which the document reads.
	data   []byte
	format streets.Format
	// made maps a streetKey to a function that returns the network.
	made sync.Map
	// graphs maps such a network to a function that returns it as Roads.
	graphs sync.Map
}

// streetKey is what a network depends on besides its file of roads.
type streetKey struct {
	streets.Options
	nodes *streetFile
	// row is the type of a table's rows.
	row reflect.Type
	// landmark is a position of the lines or nodes, which tells the plane that they were moved onto.
	landmark sim.Vec
}

func (gf *geoFiles) streetFile(node scenario.Node) (*streetFile, bool) {
	gf.builder.Uses(feature.Roads)
	return scenario.ReadGeographic(gf.source.resolved(node), func(data []byte) (*streetFile, error) {
		f := &streetFile{format: streets.FormatOf(data)}
		if f.format == streets.Known && !streets.IsKnown(data, translationOf(gf.source.resolved(node))) {
			f.format = streets.Table
		}
		if f.format != streets.Table {
			f.data = data
		}
		return f, nil
	})
}

// readStreets implements World.ReadStreetsIn and World.ReadEmptyStreets. row is streets.Row, or a
// part of it.
func (gf *geoFiles) readStreets(
	units streets.Units, file, nodes scenario.Node, profile string, row reflect.Type,
) (*geo.Streets, bool) {
	f, ok := gf.streetFile(file)
	if !ok {
		return nil, false
	}
	key := streetKey{Options: gf.streetOptions(file, f.format, units, profile)}
	// Where it makes no difference, drivers share the network of the traffic.
	key.IgnoresCapacity = row != reflect.TypeFor[streets.Row]() && listsLinks(f.format)
	if f.format == streets.Table {
		key.row = row
	}
	var places *streets.Places
	switch {
	case !nodes.Exists():
	case f.format == streets.OSM || f.format == streets.Features:
		nodes.Warn(warning.UnusedInput,
			"remove it", "not used, because %s contains the positions", gf.source.resolved(file).Text())
	case f.format == streets.Known:
		key.nodes, places, ok = gf.readKnownJunctions(nodes)
	default:
		key.nodes, places, ok = gf.readJunctions(nodes)
	}
	if !ok {
		if f.format == streets.Table {
			gf.source.resolved(file).Table(row) // Its problems need not wait for another try.
		}
		return nil, false
	}
	if places != nil && len(places.Junctions) > 0 {
		key.landmark = places.Junctions[0].At
	} else if f.format == streets.Features {
		lines, ok := gf.readFeatures(file)
		if !ok {
			return nil, false
		}
		key.landmark = lines.Bounds.Min
	}
	options := key.Options
	options.Team = gf.doc.Team()
	read, ok := gf.streetReader(file, f, row, options, places)
	if !ok {
		return nil, false
	}
	made, _ := f.made.LoadOrStore(key, sync.OnceValues(read))
	network, err := made.(func() (*geo.Streets, error))()
	if !gf.streetsAccepted(file, nodes, f, row, err) {
		return nil, false
	}
	gf.builder.Uses(streets.FeaturesOf(network)...)
	if !slices.Contains(gf.networks, network) {
		gf.networks = append(gf.networks, network)
		if f.format == streets.OSM || f.format == streets.Known {
			gf.addFixed(file, network)
		}
		for _, w := range network.Warnings {
			gf.warn(warning.DoubtfulGeography, file, w)
		}
		refuseDoubts(gf.source.resolved(file), streets.DoubtsOf(network))
		refuseQuestions(gf.source.resolved(file), streets.QuestionsOf(network))
		if format := streets.KnownFormatOf(network); format != "" {
			gf.source.resolved(file).NoteFormat(format)
		}
		for _, note := range network.Notes {
			gf.doc.Note("%s: %s", gf.source.resolved(file).Text(), note)
		}
		for _, l := range network.Links {
			for _, at := range l.Shape {
				gf.extent.extend(gf.world.fitted(at))
			}
		}
	}
	return network, true
}

// addFixed tells the atlas of roads from OpenStreetMap or GMNS, which choose their own plane.
func (gf *geoFiles) addFixed(file scenario.Node, network *geo.Streets) {
	var all extent
	for _, j := range network.Junctions {
		all.extend(j.At)
	}
	if c := streets.ConversionOf(network); c != nil {
		gf.atlas.add(&mapFile{at: gf.source.resolved(file), conversion: c, bounds: all.box, isFixed: true})
	}
}

// streetReader reads the rows or features of a file through the document, which reports their
// problems. It returns the function that builds the network.
func (gf *geoFiles) streetReader(
	file scenario.Node, f *streetFile, row reflect.Type, o streets.Options, places *streets.Places,
) (func() (*geo.Streets, error), bool) {
	switch f.format {
	case streets.Table:
		table, ok := gf.source.resolved(file).Table(row)
		if !ok {
			return nil, false
		}
		table.Release()
		hasOneWay := table.Has("one_way") || table.Missing(0, "one_way")
		if !hasOneWay && o.OneWay == "" && !slices.ContainsFunc([]string{"directed", "two_way"}, table.Has) {
			refuseUnreadDirections(table)
		}
		refuseUnreadAmounts(gf.source.resolved(file), table, o)
		return func() (*geo.Streets, error) {
			return o.FromRows(streets.LinkTable{Rows: streets.RowsOf(table.Rows), HasOneWay: hasOneWay}, places)
		}, true
	case streets.Known:
		translation := translationOf(gf.source.resolved(file))
		return func() (*geo.Streets, error) { return o.ReadKnown(f.data, places, translation) }, true
	case streets.Features:
		lines, ok := gf.readFeatures(file)
		mapping := roadMapping(gf.source.resolved(file))
		return func() (*geo.Streets, error) { return o.FromLines(lines, mapping) }, ok
	}
	return func() (*geo.Streets, error) { return o.Read(f.data, places) }, true
}

// roadMapping returns what the section mappings says about the properties of a file of lines.
func roadMapping(file scenario.Node) streets.Mapping {
	entry, _ := file.Mapping()
	entry.Known("headings", "values", "ignore", streets.JoinKey)
	var m streets.Mapping
	for _, e := range entry.Get("headings").Entries() {
		if f := m.Rename(e.Key, e.Value.Text()); f != nil {
			e.Value.Errorf(f.Help, "%s", f.Text)
		}
	}
	for _, property := range entry.Get("values").Entries() {
		for _, e := range property.Value.Entries() {
			m.Replace(property.Key, e.Key, e.Value.Text())
		}
	}
	for _, item := range entry.Get("ignore").Items() {
		m.Ignore(item.Text())
	}
	if gap := entry.Get(streets.JoinKey); gap.Exists() {
		if metres, ok := gap.Quantity("m"); !ok {
			gap.Errorf("write, for example, 2 m", "expected a length")
		} else if f := m.JoinWithin(gap.Text(), metres); f != nil {
			gap.Errorf(f.Help, "%s", f.Text)
		}
	}
	return m
}

// refuseDoubts refuses a file of lines whose properties would be lost or misread.
func refuseDoubts(file scenario.Node, doubts streets.Doubts) {
	if len(doubts.List) == 0 {
		return
	}
	_, key := file.Mapping()
	file.Warn(warning.Refused, doubts.Help(key), "%s: %s", file.Text(), doubts.Text())
}

// streetsAccepted is like accepted, but finds the line of a table's row.
func (gf *geoFiles) streetsAccepted(file, nodes scenario.Node, f *streetFile, row reflect.Type, err error) bool {
	if p, ok := errors.AsType[*geodata.Problem](err); ok && f.format == streets.Table && p.Line > 0 {
		table, _ := gf.source.resolved(file).Table(row)
		help := cmp.Or(gf.otherNamesHelp(nodes, streets.RowsOf(table.Rows)), p.Help)
		table.Cell(p.Line-1, "from", "").Errorf(help, "%s", p.Text)
		return false
	}
	return gf.accepted(file, err)
}

// nodeRow returns the type of the rows of a table of nodes. Its first field is the name.
func (gf *geoFiles) nodeRow() reflect.Type {
	if gf.world.earth {
		return reflect.TypeFor[sim.EarthNode]()
	}
	return reflect.TypeFor[sim.Node]()
}

func (gf *geoFiles) readJunctions(node scenario.Node) (*streetFile, *streets.Places, bool) {
	f, ok := gf.streetFile(node)
	if !ok {
		return nil, nil, false
	} else if f.format != streets.Table {
		places, ok := readGeographic(gf, node, func(data []byte, _ bool) (*streets.Places, error) {
			return streets.ReadPlaces(data)
		})
		return f, places, ok
	}
	table, ok := gf.source.resolved(node).Table(gf.nodeRow())
	if !ok {
		return nil, nil, false
	}
	table.Release()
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
		places.Junctions = append(places.Junctions, streets.Junction{Name: name, At: gf.atlas.locate(positions[i])})
	}
	return f, places, true
}
