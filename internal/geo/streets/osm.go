package streets

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/sim"
)

// maxLayer bounds the vertices in each layer of a backdrop.
const maxLayer = 100_000

// readOSM reads the roads of an OpenStreetMap file, and their surroundings.
func (o Options) readOSM(data []byte) (*Network, error) {
	d, problem := osm.Read(data, o.choice())
	if problem != nil {
		return nil, geodata.ProblemOf(problem)
	}
	if err := o.checkVertices(d); err != nil {
		return nil, err
	}
	return o.build(func(b *builder) error {
		b.warnOfFile(d)
		sea := d.Sea()
		if err := b.project(d, sea); err != nil {
			return err
		}
		m, vertexOf := b.meshOf(d)
		bans, passages := b.restrictions(d, m, vertexOf)
		if err := b.addMesh(m); err != nil {
			return err
		}
		b.Credit = osm.Credit
		b.bans = map[int32][]ban{}
		for _, ban := range bans {
			via := m.vertices[ban.via].junction - 1
			b.bans[via] = append(b.bans[via], ban)
		}
		if err := b.connect(); err != nil {
			return err
		}
		for _, p := range passages {
			b.forbidPassage(m, p)
		}
		if err := b.keepLargest(true); err != nil {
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
	b.knownIslands = map[int64]bool{}
	vertexOf = make([]int32, len(d.Nodes))
	vertexAt := func(node int64) int32 {
		n := &d.Nodes[node]
		if vertexOf[node] == 0 {
			v := vertex{at: d.At(node), id: n.ID, signal: b.signalOf(n.Tag)}
			m.vertices = append(m.vertices, v)
			vertexOf[node] = int32(len(m.vertices))
		}
		return vertexOf[node] - 1
	}
	var highways, open, cut int
	landings := landingsOf(d)
	for _, w := range d.Ways {
		tag := wayTags(&w, landings)
		if tag("highway") == "" {
			continue
		}
		highways++
		b.nextObject()
		lanes := b.lanesOf(tag)
		if lanes == [2]lane{} {
			continue
		}
		open++
		if w.Cut() {
			cut++
		} else { // The duration of a ferry is that of its whole way.
			lanes = b.withDuration(lanes, tag, func() float64 { return b.wayLength(d, &w) })
		}
		if w.Tag("highway") == "" {
			b.use(feature.Ferry)
		}
		if w.Tag(islandTag) == "yes" {
			b.knownIslands[w.ID] = true
		}
		b.addWay(d, m, &w, b.roadOf(lanes, tag, []int64{w.ID}), vertexAt)
	}
	b.notef("%d of %d highways are open to %s; %d of those are cut off where the file lacks nodes",
		open, highways, b.Profile, cut)
	if cut > 0 {
		b.losef("cut off %s where the file lacks nodes", wording.Counted(cut, "way"))
	}
	return m, vertexOf
}

// wayLength returns the metres along a way that has all its nodes.
func (b *builder) wayLength(d *osm.Data, w *osm.Way) (metres float64) {
	for i := 1; i < len(w.Nodes); i++ {
		metres += b.length(d.At(w.Nodes[i-1]), d.At(w.Nodes[i]))
	}
	return metres
}

// addWay adds the steps of a way. A step is no more open than the nodes at its ends.
func (b *builder) addWay(
	d *osm.Data, m *mesh, w *osm.Way, r road, vertexAt func(node int64) int32,
) {
	road := m.addRoad(r)
	before := noEntry
	for i, node := range w.Nodes {
		if len(m.steps) > 2*maxVertices {
			return
		}
		here := freeEntry
		if node < 0 {
			here = noEntry
		} else if len(d.Nodes[node].Tags) > 0 {
			here = b.nodeEntry(d.Nodes[node].Tag)
		}
		switch min(before, here) {
		case freeEntry:
			m.addStep(vertexAt(w.Nodes[i-1]), vertexAt(node), road)
		case localEntry:
			local := m.roads[road]
			for side := range local.lanes {
				local.lanes[side].local = local.lanes[side].speed > 0
			}
			m.addStep(vertexAt(w.Nodes[i-1]), vertexAt(node), m.addRoad(local))
		}
		before = here
	}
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
	flawed := 0
	add := func(tag tags, geometry func() osm.Geometry) {
		lines, areas := layerOf(tag, false), layerOf(tag, true)
		if lines == "" && areas == "" {
			return
		}
		g := geometry()
		if g.Cut || g.Flaw != "" {
			flawed++
		}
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
	if flawed > 0 { // Every extract has some at its edge, so they get no warning.
		b.notef("objects of the base map that are cut off or malformed: %d", flawed)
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
	room := maxLayer
	for i, f := range figures {
		box := osm.BoxOf(f.Points)
		order[i] = i
		sizes[i] = fp.Norm(box.Max.X-box.Min.X, box.Max.Y-box.Min.Y)
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Or(cmp.Compare(sizes[b], sizes[a]), a-b) })
	for _, i := range order {
		f := figures[i]
		for most := maxLayer / 2; f.Weight() > maxLayer/2 && most > 3; most /= 2 {
			f = f.Thinned(most)
		}
		if f.Weight() <= room {
			kept = append(kept, f)
			room -= f.Weight()
		}
	}
	return kept
}
