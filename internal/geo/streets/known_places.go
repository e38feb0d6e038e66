package streets

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/sim"
)

// This file reads the nodes, zones and shapes of a network in a known format.

// Zone is a set of junctions, at which the trips of a matrix start and end.
type Zone struct {
	Name      string
	Junctions []string
}

// ZonesOf returns the zones that the nodes of a network belong to, or nil. They may name junctions
// that the network lacks.
func ZonesOf(n *Network) []Zone { return n.zones }

// ReadKnownPlaces reads the nodes beside a table in a known format, and leaves their coordinates as
// they are. It returns nil if the table has other headings, or units, and is thus a plain one.
func ReadKnownPlaces(data []byte) (*Places, error) {
	s := readSheet("the table of nodes", data, Translation{})
	id := s.find("node_id node id name")
	x, y := s.find("x_coord x"), s.find("y_coord y")
	if !slices.Contains(s.headings, "x_coord") && (!id.exists() || !x.exists() || !y.exists() || s.units[x.at] != "") {
		return nil, nil
	}
	control, kind := s.find("ctrl_type control_type"), s.find("node_type")
	zone := s.find("zone_id")
	p := &Places{lit: map[string]bool{}, centroids: map[string]bool{}}
	isSeen := map[string]bool{}
	for row := range s.rows {
		name, at := id.id(row), sim.Vec{X: x.number(row), Y: y.number(row)}
		if name == "" || isSeen[name] || math.IsNaN(at.X+at.Y) {
			s.fail(s.lines[row], "each node needs a unique name and two coordinates",
				"the node %s is repeated or has no position", flaw.Quote(name))
		}
		isSeen[name] = true
		p.Junctions = append(p.Junctions, Junction{name, at})
		p.zoneOf = append(p.zoneOf, zone.id(row))
		// osm2gmns has written 1 for a signal.
		if how := strings.ToLower(control.id(row)); how == "1" || strings.HasPrefix(how, "signal") {
			p.lit[name] = true
		}
		if strings.Contains(strings.ToLower(kind.text(row)), "centroid") {
			p.centroids[name] = true
		}
	}
	return p, s.err
}

// zones returns the zones of the nodes. A zone that has centroids consists of those alone.
func (p *Places) zones() (zones []Zone) {
	if p == nil {
		return nil
	}
	index := map[string]int{}
	namesakes := 0
	for i, name := range p.zoneOf {
		if name == "" {
			continue
		} else if _, isKnown := index[name]; !isKnown {
			index[name] = len(zones)
			zones = append(zones, Zone{Name: name})
		}
		z := &zones[index[name]]
		z.Junctions = append(z.Junctions, p.Junctions[i].Name)
		if name == p.Junctions[i].Name {
			namesakes++
		}
	}
	if 2*namesakes > len(zones) {
		return p.zonesOfNamesakes(zones)
	}
	for i, z := range zones {
		centroids := slices.DeleteFunc(slices.Clone(z.Junctions), func(j string) bool { return !p.centroids[j] })
		if len(centroids) > 0 {
			zones[i].Junctions = centroids
		}
	}
	return zones
}

// zonesOfNamesakes is for a model that numbers each centroid like its zone. A centroid may lie in
// another zone, and an outer station in none, so each node stands for itself.
func (p *Places) zonesOfNamesakes(zones []Zone) []Zone {
	var own []Zone
	isNode := map[string]bool{}
	for _, j := range p.Junctions {
		own = append(own, Zone{j.Name, []string{j.Name}})
		isNode[j.Name] = true
	}
	return append(own, slices.DeleteFunc(zones, func(z Zone) bool { return isNode[z.Name] })...)
}

// closeCentroids lets no route pass through a centroid. If a link joins two, they are junctions of
// real roads, as in a small network for teaching.
func (b *builder) closeCentroids(places *Places) {
	is := func(j int32) bool { return places != nil && places.centroids[b.Junctions[j].Name] }
	if slices.ContainsFunc(b.Links, func(l Link) bool { return is(l.From) && is(l.To) }) {
		return
	}
	for i := range b.Links {
		if is(b.Links[i].To) {
			b.Links[i].Next = nil
		}
	}
}

// readShapes gives the junctions their positions and the rows their lines, in the file's coordinates.
func (r *knownReader) readShapes(places *Places) error {
	s, shared := r.links, r.side("geometry")
	lines := map[string]string{}
	ids, texts := shared.find("geometry_id"), shared.find("geometry")
	for row := range shared.rows {
		lines[ids.id(row)] = texts.text(row)
	}
	own, id := s.find("geometry"), s.find("geometry_id")
	flag := s.find("dir_flag")
	shapes := make([][]sim.Vec, len(s.rows))
	isPlaced := make([]bool, len(r.Junctions))
	for row := range shapes {
		shapes[row] = lineString(cmp.Or(own.text(row), lines[id.id(row)]))
		if flag.id(row) == "-1" {
			slices.Reverse(shapes[row])
		}
		if line := shapes[row]; line != nil && places == nil {
			from, to := r.ends[row][0], r.ends[row][1]
			r.Junctions[from].At, r.Junctions[to].At = line[0], line[len(line)-1]
			isPlaced[from], isPlaced[to] = true, true
		}
	}
	if places == nil && slices.Contains(isPlaced, false) {
		return shared.err
	} else if places != nil {
		firstRow := func(junction int32) int {
			return s.lines[slices.IndexFunc(r.ends, func(ends [2]int32) bool { return slices.Contains(ends[:], junction) })]
		}
		if err := r.place(places, firstRow); err != nil {
			return err
		}
	}
	for row, ends := range r.ends {
		shapes[row] = fitted(shapes[row], r.Junctions[ends[0]].At, r.Junctions[ends[1]].At)
	}
	r.shapes = shapes
	return shared.err
}

// fitted returns a line that leads from one position to another. It is straight if the given line,
// whichever way round, lies elsewhere.
func fitted(line []sim.Vec, from, to sim.Vec) []sim.Vec {
	if line == nil {
		return []sim.Vec{from, to}
	}
	last := len(line) - 1
	along := flatLength(from, line[0]) + flatLength(line[last], to)
	against := flatLength(from, line[last]) + flatLength(line[0], to)
	if min(along, against) > flatLength(line...) {
		return []sim.Vec{from, to}
	} else if against < along {
		slices.Reverse(line)
	}
	line[0], line[last] = from, to
	return line
}
