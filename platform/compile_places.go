package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// placeReader reads the space, and the places, areas and routes in it.
type placeReader struct {
	*compilation
	files *geoFiles
	// handles holds the positions that were read since the last call of layOutShape.
	handles [][2]float64
	// fitsSpace is set if the space is made to fit the positions in the scenario.
	fitsSpace bool
}

// readSpace takes the scenario's space, or else a plane whose bounds setSpace will find.
func (pr *placeReader) readSpace() (err error) {
	w := pr.world
	space := pr.builder.Space()
	w.unbounded = space.Kind == sim.NoSpace
	if w.unbounded {
		space = sim.Space{Kind: sim.Plane, Dims: 3, Bounds: sim.Box{Max: sim.Vec{X: 1, Y: 1, Z: 1}}}
	}
	w.earth = space.Kind == sim.Earth
	w.everywhere = farthest(space)
	w.space, err = spatial.New(space)
	if err != nil {
		return sim.BadParam("space", "%v", err)
	}
	return nil
}

// setSpace sets a plane around all positions, unless the scenario has a space.
func (pr *placeReader) setSpace() {
	if pr.builder.Space().Kind != sim.NoSpace {
		return
	}
	pr.fitsSpace = true
	all := pr.extent
	if pr.startsAtOrigin {
		all.extend(sim.Vec{})
	}
	size := all.box.Max.Plus(all.box.Min.Times(-1))
	room := max(size.X, size.Y, 1000) / 20
	pr.builder.SetSpace(sim.Space{Kind: sim.Plane, Dims: 3, Bounds: sim.Box{
		Min: all.box.Min.Plus(sim.Vec{X: -room, Y: -room}),
		Max: all.box.Max.Plus(sim.Vec{X: room, Y: room, Z: 1})}})
}

// position implements World.Position.
func (pr *placeReader) position(node scenario.Node) (sim.Vec, bool) {
	e := pr.values.fixed(node, script.Want{Type: positionType()})
	if !e.OK() {
		return sim.Vec{}, false
	}
	pr.extent.extend(e.Vec(nil))
	pr.handles = append(pr.handles, [2]float64{e.Vec(nil).X, e.Vec(nil).Y})
	return e.Vec(nil), true
}

// maxCoordinate keeps distances within the range that stands for the whole plane, in metres.
const maxCoordinate = "1e11 m"

func (pr *placeReader) read() {
	w := pr.world
	if !w.unbounded {
		w.areas = append(w.areas, boxArea(w, pr.builder.Space().Bounds))
		w.areas[0].name = everywhereName
	}
	for _, e := range pr.source.entries("places") {
		read := pr.position
		if pr.source.namesFeatures(e.Value) {
			read = pr.placeFromFile
		}
		at, ok := read(e.Value)
		if ok {
			pr.checkMixUps(e.Value, []sim.Vec{at})
			pr.layOutShape(analysis.Places, e, sim.PointFigure, []sim.Vec{at})
		}
		ValidName(e.Key, e.Value.Key())
		pr.names.declare(e.Key, e.Value.Key(), script.ConstantPosition(at))
	}
	if !w.unbounded {
		pr.names.declareHandle(areaName, everywhereName, pr.doc.Section("space"), 1)
	}
	for _, e := range pr.source.entries("areas") {
		ValidName(e.Key, e.Value.Key())
		pr.names.declareHandle(areaName, e.Key, e.Value.Key(), int(pr.addArea(e.Key, e.Value)))
		pr.layOutShape(analysis.Areas, e, sim.AreaFigure, w.areas[len(w.areas)-1].outline...)
	}
	for _, e := range pr.source.entries("routes") {
		ValidName(e.Key, e.Value.Key())
		pr.names.declareHandle(routeName, e.Key, e.Value.Key(), int(pr.addRoute(e.Key, e.Value)))
		pr.layOutShape(analysis.Routes, e, sim.LineFigure, w.routes[len(w.routes)-1].points)
	}
}

// everywhereName is the name of the area that the bounds of the space enclose.
const everywhereName = "everywhere"

// areaOf returns the area that a node names or describes.
func (pr *placeReader) areaOf(node scenario.Node) Area {
	if node.IsText() && !pr.source.namesFeatures(node) {
		return Area(pr.values.handle(node, areaName))
	}
	return pr.addArea(node.Path(), node)
}

// routeOf returns the route that a node names or describes.
func (pr *placeReader) routeOf(node scenario.Node) Route {
	if node.IsText() && !pr.source.namesFeatures(node) {
		return Route(pr.values.handle(node, routeName))
	}
	return pr.addRoute(node.Path(), node)
}

func (pr *placeReader) positions(list scenario.Node) (points []sim.Vec) {
	for _, item := range list.Items() {
		at, _ := pr.position(item)
		points = append(points, at)
	}
	return points
}

func (pr *placeReader) addRoute(name string, node scenario.Node) Route {
	r := &route{name: name}
	switch {
	case pr.source.namesFeatures(node):
		r.points = pr.routeFromFile(node)
	case node.IsList() && len(node.Items()) > 0:
		r.points = pr.positions(node)
	default:
		node.Errorf("list its positions, or specify a GeoJSON or GPX file",
			"a route needs at least one position")
	}
	pr.checkMixUps(node, r.points)
	pr.world.routes = append(pr.world.routes, r)
	return Route(len(pr.world.routes))
}

func (pr *placeReader) addArea(name string, node scenario.Node) Area {
	w := pr.world
	a := &area{}
	before := pr.doc.Problems()
	var err error
	var written []sim.Vec
	switch {
	case pr.source.namesFeatures(node):
		a = pr.areaFromFile(node)
		written = slices.Concat(a.outline...)
	case node.IsList():
		written = pr.positions(node)
		if pr.doc.Problems() == before {
			a, err = polygonArea(w, written)
		}
	case node.Get("radius").Written() || node.Get("centre").Written():
		node.Known("centre", "radius")
		centre, _ := pr.position(node.Get("centre"))
		written = []sim.Vec{centre}
		radius := pr.values.number(`above:"0 m" max:"1e11 m"`, node.Get("radius"), metresType())
		if pr.doc.Problems() == before {
			a, err = circleArea(w, centre, radius)
		}
	case node.IsMapping():
		box := pr.readBox(node)
		written = []sim.Vec{box.Min, box.Max}
		if pr.doc.Problems() == before {
			a, err = pr.writtenBox(box)
			pr.handles = [][2]float64{{box.Min.X, box.Min.Y}, {box.Max.X, box.Max.Y}}
		}
	default:
		node.Errorf("write {centre: ..., radius: ...}, {west: ..., east: ..., south: ..., north: ...}, a list of corners or a GeoJSON file",
			"this is not an area")
	}
	if err != nil {
		node.Errorf("", "%v", err)
	}
	for _, ring := range a.outline {
		for _, corner := range ring {
			pr.extent.extend(corner)
		}
	}
	if pr.doc.Problems() == before {
		pr.checkMixUps(node, written)
	}
	a.name = name
	w.areas = append(w.areas, a)
	return Area(len(w.areas))
}

// writtenBox returns the area of a box in the scenario's own coordinates. If those are converted,
// the box lies aslant on the plane, and its sides bend a little.
func (pr *placeReader) writtenBox(b sim.Box) (*area, error) {
	const pieces = 16
	w := pr.world
	if !w.earth {
		pr.atlas.notePosition(b.Min.Plus(b.Max).Times(0.5))
	}
	if w.written == nil {
		return boxArea(w, b), nil
	}
	var ring []sim.Vec
	corners := cornersOf(b)
	for i, from := range corners {
		side := minus(corners[(i+1)%len(corners)], from)
		for piece := range pieces {
			ring = append(ring, w.fromWritten(from.Plus(side.Times(float64(piece)/pieces))))
		}
	}
	return polygonArea(w, ring)
}

func (pr *placeReader) readBox(node scenario.Node) sim.Box {
	before := pr.doc.Problems()
	node.Known("west", "east", "south", "north", "centre", "radius")
	if pr.doc.Problems() > before {
		return sim.Box{}
	}
	side := func(name string, axis int) float64 {
		return pr.values.number(pr.world.axisLimits(axis), node.Get(name), pr.world.axisType(axis))
	}
	b := sim.Box{
		Min: sim.Vec{X: side("west", 0), Y: side("south", 1)},
		Max: sim.Vec{X: side("east", 0), Y: side("north", 1)},
	}
	if pr.doc.Problems() == before &&
		(b.Min.Y >= b.Max.Y || b.Min.X == b.Max.X || (b.Min.X > b.Max.X && !pr.world.earth)) {
		node.Errorf("west must be less than east, and south less than north", "the area is empty")
	}
	return b
}

func (pr *placeReader) placeFromFile(node scenario.Node) (sim.Vec, bool) {
	file, f := pr.files.oneFeature(node, pointsOf(node))
	if f == nil || (len(f.Points) > 1 && !pr.files.accepted(file,
		f.Problemf("make each point a named feature", "it has %d points, not one", len(f.Points)))) {
		return sim.Vec{}, false
	}
	at := pr.world.fitted(f.Spots()[0])
	pr.extent.extend(at)
	return at, true
}

// routeFromFile joins the lines of a feature, such as the segments of a track, in their order.
func (pr *placeReader) routeFromFile(node scenario.Node) (points []sim.Vec) {
	_, f := pr.files.oneFeature(node, sortOfFeature{"line", func(f *geodata.Feature) bool {
		return len(f.Lines) > 0
	}})
	if f == nil {
		return nil
	}
	for _, at := range slices.Compact(slices.Concat(f.Lines...)) {
		points = append(points, pr.world.fitted(at))
		pr.extent.extend(pr.world.fitted(at))
	}
	return points
}

// areaFromFile unites all the polygons that a node chooses.
func (pr *placeReader) areaFromFile(node scenario.Node) *area {
	w := pr.world
	file, found := pr.files.features(node, sortOfFeature{"polygon", func(f *geodata.Feature) bool {
		return len(f.Polygons) > 0
	}})
	unite := geodata.Unite
	if node.Get("where").Written() {
		unite = geodata.UniteValid
	}
	union, err := unite(w.space, found)
	if !pr.files.accepted(file, err) || len(found) == 0 {
		return &area{}
	}
	pr.files.warn(warning.DoubtfulGeography, file, union.Warnings...)
	var outlines, rings [][]sim.Vec
	for _, polygon := range union.Outlines {
		outlines = append(outlines, w.levelled(polygon[0]))
		for _, ring := range polygon {
			rings = append(rings, w.levelled(ring))
		}
	}
	return &area{shape: union.Area, outline: rings, draw: aroundPolygons(w, outlines)}
}

func (pr *placeReader) readRanges() {
	if node := pr.doc.Section("ranges"); node.Exists() && !pr.world.earth {
		node.Warn(warning.UnusedInput, "remove it", "not used: ground ranges apply only on the earth")
	} else if node.Exists() {
		pr.world.slant = pr.source.choice(node, []string{"ground", "slant"}) == "slant"
		pr.world.statesRanges = true
	}
}
