package streets

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/crs"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/sim"
)

// MaxLayer bounds the vertices in each layer of a backdrop.
const MaxLayer = 100_000

// readOSM reads the roads of an OpenStreetMap file, and their surroundings.
func (o Options) readOSM(data []byte) (*Network, error) {
	d, problem := osm.Read(data)
	if problem != nil {
		return nil, (*geodata.Problem)(problem)
	}
	return o.build(func(b *builder) error {
		sea := d.Sea()
		if err := b.project(d, sea); err != nil {
			return err
		}
		m, vertexOf := b.meshOf(d)
		bans := b.restrictions(d, m, vertexOf)
		if err := b.addMesh(m); err != nil {
			return err
		}
		b.Credit = osm.Credit
		b.bans = map[int32][]ban{}
		for _, ban := range bans {
			via := m.vertices[ban.via].junction - 1
			b.bans[via] = append(b.bans[via], ban)
		}
		if err := b.finish(true); err != nil {
			return err
		}
		b.addBackdrop(d, sea)
		return nil
	})
}

// project brings the nodes and the sea onto a plane, unless the run is on the earth.
func (b *builder) project(d *osm.Data, sea []osm.Polygon) error {
	if b.Earth || len(d.Nodes) == 0 {
		return nil
	}
	low, high := d.Bounds.Min, d.Bounds.Max
	c, flawed := crs.Coded(4326).Into(false, (low.X+high.X)/2, (low.Y+high.Y)/2)
	fits := flawed == nil
	move := func(x, y *float64) {
		if fits {
			*x, *y = c.Forward(*x, *y)
			fits = !math.IsNaN(*x + *y)
		}
	}
	for i := range d.Nodes {
		move(&d.Nodes[i].Lon, &d.Nodes[i].Lat)
	}
	for _, ring := range slices.Concat(sea...) {
		for i := range ring {
			move(&ring[i].X, &ring[i].Y)
		}
	}
	move(&low.X, &low.Y)
	move(&high.X, &high.Y)
	if !fits || max(c.Stretch(low.X, low.Y), c.Stretch(high.X, high.Y)) > crs.MaxStretch {
		return problemf(0, "set space: {kind: earth}", "the file covers too much of the earth for a plane")
	}
	b.conversion = c
	b.warnf(c.Warning.Help, "%s", c.Warning.Text)
	return nil
}

// meshOf builds the mesh of the roads. For each node, vertexOf holds the index of the node's vertex
// plus 1, or 0 if the node has no vertex.
func (b *builder) meshOf(d *osm.Data) (m *mesh, vertexOf []int32) {
	m = &mesh{}
	vertexOf = make([]int32, len(d.Nodes))
	vertexAt := func(node int64) int32 {
		if n := &d.Nodes[node]; vertexOf[node] == 0 {
			m.vertices = append(m.vertices, vertex{at: d.At(node), id: n.ID, signal: signalOf(n.Tag)})
			vertexOf[node] = int32(len(m.vertices))
		}
		return vertexOf[node] - 1
	}
	passable := func(node int64) bool {
		barrier := d.Nodes[node].Tag("barrier")
		usually := b.Profile != Cars || barrier != "bollard" && barrier != "block"
		return barrier == "" || allowed(d.Nodes[node].Tag, b.Profile, "", usually)
	}
	closed, cut := 0, 0
	for _, w := range d.Ways {
		if w.Tag("highway") == "" {
			continue
		}
		lanes := b.lanesOf(func(key string) string {
			if key == "capacity" { // Mappers count parking spaces with it.
				return ""
			}
			return w.Tag(key)
		})
		if lanes == [2]lane{} {
			closed++
			continue
		} else if w.Cut() {
			cut++
		}
		m.roads = append(m.roads, road{w.ID, lanes})
		for i := 1; i < len(w.Nodes) && len(m.steps) <= 2*MaxVertices; i++ {
			from, to := w.Nodes[i-1], w.Nodes[i]
			if from >= 0 && to >= 0 && passable(from) && passable(to) {
				m.addStep(vertexAt(from), vertexAt(to))
			}
		}
	}
	b.notef("%d of %d highways are open to %s; %d of those are cut off where the file lacks nodes",
		len(m.roads), len(m.roads)+closed, b.Profile, cut)
	return m, vertexOf
}

// restrictions returns the turn restrictions that bind the profile, and pins their vertices.
func (b *builder) restrictions(d *osm.Data, m *mesh, vertexOf []int32) (bans []ban) {
	const mostMembers = 16
	modes := accessKeys(b.Profile)
	var viaWay, timed, elsewhere int
	for _, r := range d.Relations {
		kind := first(r.Tag, "restriction:"+modes[0], "restriction:"+modes[1], "restriction")
		exempt := slices.ContainsFunc(strings.Split(r.Tag("except"), ";"), func(mode string) bool {
			return slices.Contains(modes, strings.TrimSpace(mode))
		})
		isRestriction := strings.HasPrefix(r.Tag("type"), "restriction") &&
			(kind != "" || r.Tag("restriction:conditional") != "")
		if b.Profile == Walking || !isRestriction || exempt {
			continue
		}
		ban := ban{via: -1, only: strings.HasPrefix(kind, "only_")}
		alongWay := false
		for _, member := range r.Members[:min(len(r.Members), mostMembers)] {
			switch member.Role + ":" + string(member.Type) {
			case "from:w":
				ban.from = append(ban.from, member.ID)
			case "to:w":
				ban.to = append(ban.to, member.ID)
			case "via:w":
				alongWay = true
			case "via:n":
				if node := osm.Find(d.Nodes, member.ID); node >= 0 {
					ban.via = vertexOf[node] - 1
				}
			}
		}
		meets := func(ways []int64) bool {
			exits := m.vertices[ban.via].exits
			return len(exits) <= mostMembers && slices.ContainsFunc(exits, func(s int32) bool {
				return slices.Contains(ways, m.roads[m.steps[s].road].id)
			})
		}
		switch {
		case !ban.only && !strings.HasPrefix(kind, "no_") || strings.HasSuffix(kind, "_on_red"):
			timed++
		case alongWay:
			viaWay++
		case ban.via < 0 || !meets(ban.from) || !meets(ban.to):
			elsewhere++
		default:
			m.vertices[ban.via].pinned = true
			bans = append(bans, ban)
		}
	}
	if all := len(bans) + viaWay + timed + elsewhere; all > 0 {
		b.notef("%d of %d turn restrictions are used; not used are %d via a way, "+
			"%d with a condition, and %d whose roads are closed or missing",
			len(bans), all, viaWay, timed, elsewhere)
	}
	return bans
}

// layerOf returns the layer of the backdrop for an area or a line with some tags, or "" for none.
func layerOf(tag tags, area bool) string {
	is := func(key string, values ...string) bool { return slices.Contains(values, tag(key)) }
	switch {
	case is("tunnel", "yes", "culvert") || is("location", "underground"):
	case is("railway", "rail", "light_rail", "narrow_gauge", "subway", "tram") && !area:
		return "railways"
	case is("waterway", "river", "canal") && !area:
		return "water"
	case !area:
	case is("natural", "water") || is("waterway", "riverbank", "dock") ||
		is("landuse", "reservoir", "basin"):
		return "water"
	case is("leisure", "park", "garden") || is("natural", "wood") ||
		is("landuse", "forest", "grass", "meadow", "cemetery", "recreation_ground"):
		return "parks"
	case !is("building", "", "no"):
		return "buildings"
	}
	return ""
}

func (b *builder) addBackdrop(d *osm.Data, sea []osm.Polygon) {
	layers := map[string][]sim.Figure{}
	add := func(tag tags, geometry func() osm.Geometry) {
		lines, areas := layerOf(tag, false), layerOf(tag, true)
		if lines == "" && areas == "" {
			return
		}
		g := geometry()
		for _, line := range g.Lines {
			layers[lines] = append(layers[lines], sim.Figure{
				Shape:  sim.LineFigure,
				Layer:  lines,
				Points: line,
			})
		}
		for _, p := range g.Polygons {
			layers[areas] = append(layers[areas], sim.Figure{
				Shape:  sim.AreaFigure,
				Layer:  areas,
				Points: p[0],
				Holes:  p[1:],
			})
		}
	}
	water := osm.Object{Tags: []string{"natural", "water"}}
	add(water.Tag, func() osm.Geometry { return osm.Geometry{Polygons: sea} })
	for _, w := range d.Ways {
		add(w.Tag, func() osm.Geometry { return d.WayGeometry(&w) })
	}
	for _, r := range d.Relations {
		if r.IsArea() {
			add(r.Tag, func() osm.Geometry { return d.RelationGeometry(&r) })
		}
	}
	for _, name := range []string{"parks", "water", "buildings", "railways"} {
		kept := largest(layers[name])
		b.Backdrop = append(b.Backdrop, kept...)
		if len(kept) < len(layers[name]) {
			b.notef("the map shows the largest %d of %d figures in the layer %s",
				len(kept), len(layers[name]), name)
		}
	}
}

// largest returns as many of the largest figures as fit into a layer.
func largest(figures []sim.Figure) (kept []sim.Figure) {
	order := make([]int, len(figures))
	sizes := make([]float64, len(figures))
	room := MaxLayer
	for i, f := range figures {
		box := osm.BoxOf(f.Points)
		order[i] = i
		sizes[i] = fp.Norm(box.Max.X-box.Min.X, box.Max.Y-box.Min.Y)
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Or(cmp.Compare(sizes[b], sizes[a]), a-b) })
	for _, i := range order {
		f := figures[i]
		for most := MaxLayer / 2; f.Weight() > MaxLayer/2 && most > 3; most /= 2 {
			f = f.Thinned(most)
		}
		if f.Weight() <= room {
			kept = append(kept, f)
			room -= f.Weight()
		}
	}
	return kept
}
