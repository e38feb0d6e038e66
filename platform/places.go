package platform

import (
	"math"
	"reflect"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// places holds the areas and routes of a scenario.
type places struct {
	placedFiles []placedFile
	areas       []*area
	routes      []*route
	// extent holds every position that the scenario has, if known is set.
	extent sim.Box
	known  bool
	// handles holds the positions that were read since the last call of sketchShape.
	handles [][2]float64
}

type area struct {
	name string
	// shape is nil after a problem.
	shape shape
	// outline holds the corners of its border, which are close enough to be joined by straight
	// legs.
	outline [][]sim.Vec
	// draw returns a uniform position from a region that holds the area.
	draw func(r *sim.Rand) sim.Vec
}

// shape is given positions and motions without their altitude.
type shape interface {
	Contains(p sim.Vec) bool
	NextEnter(m sim.Motion, from sim.Time) sim.Time
	NextLeave(m sim.Motion, from sim.Time) sim.Time
}

type route struct {
	name   string
	points []sim.Vec
}

// readSpace takes the scenario's space, or else a plane whose bounds setSpace will find.
func (w *World) readSpace() (err error) {
	space := w.builder.Space()
	if w.unbounded = space.Kind == sim.NoSpace; w.unbounded {
		space = sim.Space{Kind: sim.Plane, Dims: 3, Bounds: sim.Box{Max: sim.Vec{X: 1, Y: 1, Z: 1}}}
	}
	w.earth, w.everywhere = space.Kind == sim.Earth, farthest(space)
	if w.space, err = spatial.New(space); err != nil {
		return sim.BadParam("space", "%v", err)
	}
	return nil
}

// setSpace sets a plane around all positions, unless the scenario has a space.
func (w *World) setSpace() {
	if w.builder.Space().Kind != sim.NoSpace {
		return
	}
	size := w.extent.Max.Plus(w.extent.Min.Times(-1))
	room := max(size.X, size.Y, 1000) / 20
	w.builder.SetSpace(sim.Space{Kind: sim.Plane, Dims: 3, Bounds: sim.Box{
		Min: w.extent.Min.Plus(sim.Vec{X: -room, Y: -room}), Max: w.extent.Max.Plus(sim.Vec{X: room, Y: room, Z: 1})}})
}

func (p *places) extend(v sim.Vec) {
	if !p.known {
		p.extent, p.known = sim.Box{Min: v, Max: v}, true
	}
	low, high := &p.extent.Min, &p.extent.Max
	*low, *high = sim.Vec{X: min(low.X, v.X), Y: min(low.Y, v.Y), Z: min(low.Z, v.Z)}, sim.Vec{X: max(high.X, v.X), Y: max(high.Y, v.Y), Z: max(high.Z, v.Z)}
}

func (w *World) axisNames() [3]string {
	if w.earth {
		return [3]string{"lon", "lat", "alt"}
	}
	return [3]string{"x", "y", "z"}
}

// axisHeadings returns what else a table may call each coordinate.
func (w *World) axisHeadings() [3]string {
	if w.earth {
		return [3]string{"longitude,lng,long", "latitude", "altitude,geo_altitude,baro_altitude,elevation,ele"}
	}
	return [3]string{"easting", "northing", "altitude"}
}

func (w *World) axisType(axis int) script.Type {
	if w.earth && axis < 2 {
		return script.NumberOf("deg")
	}
	return metresType()
}

// Position reads a position during setup: coordinates, the name of a place, or an expression.
func (w *World) Position(node scenario.Node) (sim.Vec, bool) {
	e := w.fixed(node, script.Want{Type: positionType()})
	if !e.OK() {
		return sim.Vec{}, false
	}
	w.extend(e.Vec(nil))
	w.handles = append(w.handles, [2]float64{e.Vec(nil).X, e.Vec(nil).Y})
	return e.Vec(nil), true
}

// maxCoordinate keeps distances within the range that stands for the whole plane, in metres.
const maxCoordinate = "1e11 m"

// coordinates reads {x: 1 km, y: 2 km}, [1 km, 2 km] or {lat: 40 deg, lon: -74 deg}.
func (w *World) coordinates(node scenario.Node) (sim.Vec, bool) {
	names, before := w.axisNames(), w.doc.Problems()
	var axes []scenario.Node
	switch items := node.IsList(); {
	case node.Get("lat").Written() && !w.earth:
		node.Errorf("add \"space: {kind: earth}\", or write x and y", "a latitude needs the earth")
	case items && w.earth:
		node.Errorf("write {lat: 40 deg, lon: -74 deg}", "a list does not say which is the latitude")
	case items && (len(node.Items()) < 2 || len(node.Items()) > 3):
		node.Errorf("write [x, y] or [x, y, z]", "a position has two or three coordinates")
	case items:
		axes = node.Items()
	case !node.Exists():
		node.Errorf("write {"+names[0]+": ..., "+names[1]+": ...}", "has no value")
	default:
		node.Known(names[:]...)
		axes = []scenario.Node{node.Get(names[0]), node.Get(names[1])}
		if node.Get(names[2]).Written() {
			axes = append(axes, node.Get(names[2]))
		}
	}
	var v [3]float64
	for i := 0; i < len(axes) && w.doc.Problems() == before; i++ {
		v[i] = w.common.fixedNumber(w.axisLimits(i), axes[i], w.axisType(i))
	}
	if v[2] != 0 && w.space.Spec().Dims == 2 {
		axes[2].Errorf("give the space three lengths", "the space has no third axis")
	}
	return sim.Vec{X: v[0], Y: v[1], Z: v[2]}, w.doc.Problems() == before
}

func (w *World) axisLimits(axis int) reflect.StructTag {
	most := maxCoordinate
	if w.earth && axis < 2 {
		most = [...]string{"180 deg", "90 deg"}[axis]
	}
	return reflect.StructTag(`min:"-` + most + `" max:"` + most + `"`)
}

func (w *World) readPlaces() {
	for _, e := range w.entries("places") {
		read := w.Position
		if w.namesFeatures(e.Value) {
			read = w.placeFromFile
		}
		at, ok := read(e.Value)
		if ok {
			w.sketchShape("places", e, sim.PointFigure, []sim.Vec{at})
		}
		ValidName(e.Key, e.Value.Key())
		w.declare(e.Key, e.Value.Key(), script.ConstantPosition(at))
	}
	if bounds := w.builder.Space().Bounds; w.builder.Space().Kind != sim.NoSpace {
		w.areas = append(w.areas, w.boxArea(bounds))
		w.areas[0].name = everywhereName
		w.declareHandle(areaName, everywhereName, w.doc.Section("space"), 1)
	}
	for _, e := range w.entries("areas") {
		ValidName(e.Key, e.Value.Key())
		w.declareHandle(areaName, e.Key, e.Value.Key(), int(w.addArea(e.Key, e.Value)))
		w.sketchShape("areas", e, sim.AreaFigure, w.areas[len(w.areas)-1].outline...)
	}
	for _, e := range w.entries("routes") {
		ValidName(e.Key, e.Value.Key())
		w.declareHandle(routeName, e.Key, e.Value.Key(), int(w.addRoute(e.Key, e.Value)))
		w.sketchShape("routes", e, sim.LineFigure, w.routes[len(w.routes)-1].points)
	}
}

// everywhereName is the name of the area that the bounds of the space enclose.
const everywhereName = "everywhere"

// areaOf returns the area that a node names or describes.
func (w *World) areaOf(node scenario.Node) Area {
	if node.IsText() && !w.namesFeatures(node) {
		return Area(w.handle(node, areaName))
	}
	return w.addArea(node.Path(), node)
}

// routeOf returns the route that a node names or describes.
func (w *World) routeOf(node scenario.Node) Route {
	if node.IsText() && !w.namesFeatures(node) {
		return Route(w.handle(node, routeName))
	}
	return w.addRoute(node.Path(), node)
}

func (w *World) positions(list scenario.Node) (points []sim.Vec) {
	for _, item := range list.Items() {
		at, _ := w.Position(item)
		points = append(points, at)
	}
	return points
}

func (w *World) addRoute(name string, node scenario.Node) Route {
	r := &route{name: name}
	switch {
	case w.namesFeatures(node):
		r.points = w.routeFromFile(node)
	case node.IsList() && len(node.Items()) > 0:
		r.points = w.positions(node)
	default:
		node.Errorf("list its positions, or name a GeoJSON or GPX file", "a route needs at least one position")
	}
	w.routes = append(w.routes, r)
	return Route(len(w.routes))
}

func (w *World) addArea(name string, node scenario.Node) Area {
	a, before := &area{}, w.doc.Problems()
	var err error
	switch {
	case w.namesFeatures(node):
		a = w.areaFromFile(node)
	case node.IsList():
		if corners := w.positions(node); w.doc.Problems() == before {
			a, err = w.polygonArea(corners)
		}
	case node.Get("radius").Written() || node.Get("centre").Written():
		node.Known("centre", "radius")
		centre, _ := w.Position(node.Get("centre"))
		if radius := w.common.fixedNumber(`above:"0 m" max:"1e11 m"`, node.Get("radius"), metresType()); w.doc.Problems() == before {
			a, err = w.circleArea(centre, radius)
		}
	case node.IsMapping():
		if box := w.readBox(node); w.doc.Problems() == before {
			a, w.handles = w.boxArea(box), [][2]float64{{box.Min.X, box.Min.Y}, {box.Max.X, box.Max.Y}}
		}
	default:
		node.Errorf("write {centre: ..., radius: ...}, {west: ..., east: ..., south: ..., north: ...}, a list of corners or a GeoJSON file", "this is no area")
	}
	if err != nil {
		node.Errorf("", "%v", err)
	}
	for _, ring := range a.outline {
		for _, corner := range ring {
			w.extend(corner)
		}
	}
	a.name, w.areas = name, append(w.areas, a)
	return Area(len(w.areas))
}

func (w *World) readBox(node scenario.Node) sim.Box {
	before := w.doc.Problems()
	if node.Known("west", "east", "south", "north", "centre", "radius"); w.doc.Problems() > before {
		return sim.Box{}
	}
	side := func(name string, axis int) float64 {
		return w.common.fixedNumber(w.axisLimits(axis), node.Get(name), w.axisType(axis))
	}
	b := sim.Box{Min: sim.Vec{X: side("west", 0), Y: side("south", 1)}, Max: sim.Vec{X: side("east", 0), Y: side("north", 1)}}
	if w.doc.Problems() == before && (b.Min.Y >= b.Max.Y || b.Min.X == b.Max.X || b.Min.X > b.Max.X && !w.earth) {
		node.Errorf("west must be less than east, and south less than north", "the area is empty")
	}
	return b
}

func level(v sim.Vec) sim.Vec { return sim.Vec{X: v.X, Y: v.Y} }

func (w *World) circleArea(centre sim.Vec, radius float64) (*area, error) {
	const corners = 72
	circle, err := w.space.Circle(level(centre), radius)
	if err != nil {
		return &area{}, err
	}
	ring := make([]sim.Vec, corners)
	for i := range ring {
		if ring[i] = w.Ahead(level(centre), float64(i*360/corners), radius); !w.earth {
			ring[i] = level(centre).Plus(w.Heading(centre, float64(i*360/corners), radius, 0).Vel) // not wrapped
		}
	}
	return &area{shape: circle, outline: [][]sim.Vec{ring}, draw: w.inCircle(level(centre), radius)}, nil
}

func (w *World) inCircle(centre sim.Vec, radius float64) func(*sim.Rand) sim.Vec {
	return func(r *sim.Rand) sim.Vec {
		course, share := r.Uniform(0, 360), math.Sqrt(r.Float64())
		if !w.earth {
			return w.Ahead(centre, course, share*radius)
		}
		const diameter = 2 * spatial.EarthRadius
		return w.Ahead(centre, course, diameter*fp.Asin(share*fp.Sin(min(radius/diameter, math.Pi/2))))
	}
}

func (w *World) polygonArea(corners []sim.Vec) (*area, error) {
	polygon, err := w.space.Polygon(corners)
	if err != nil {
		return &area{}, err
	}
	outline := [][]sim.Vec{w.levelled(corners)}
	return &area{shape: polygon, outline: outline, draw: w.aroundPolygons(outline)}, nil
}

// surround is a box or, on the earth, a circle that holds a polygon.
type surround struct {
	size     float64
	draw     func(*sim.Rand) sim.Vec
	contains func(sim.Vec) bool
}

func (w *World) surround(corners []sim.Vec) surround {
	var around places
	reach := 0.0
	for _, corner := range corners {
		around.extend(corner)
		reach = max(reach, w.space.Distance(corners[0], corner))
	}
	if b := around.extent; !w.earth {
		return surround{(b.Max.X - b.Min.X) * (b.Max.Y - b.Min.Y), w.inBox(b), w.boxArea(b).shape.Contains}
	}
	if reach > spatial.EarthRadius { // a larger circle would not hold the sides
		reach = math.Inf(1)
	}
	chord := fp.Sin(min(reach/(2*spatial.EarthRadius), math.Pi/2))
	return surround{chord * chord, w.inCircle(corners[0], reach), func(at sim.Vec) bool { return w.space.Distance(corners[0], at) <= reach }}
}

// aroundPolygons returns the draw of an area of polygons, however far apart they are. It chooses a
// surround by its size, and draws again if an earlier one has the position too.
func (w *World) aroundPolygons(outlines [][]sim.Vec) func(*sim.Rand) sim.Vec {
	all, sums, sum := make([]surround, len(outlines)), make([]float64, len(outlines)), 0.0
	for i, corners := range outlines {
		all[i] = w.surround(corners)
		sum += all[i].size
		sums[i] = sum
	}
	if len(all) == 1 {
		return all[0].draw
	}
	return func(r *sim.Rand) sim.Vec {
		for {
			i, _ := slices.BinarySearch(sums[:len(sums)-1], r.Uniform(0, sum))
			if at := all[i].draw(r); !slices.ContainsFunc(all[:i], func(s surround) bool { return s.contains(at) }) {
				return at
			}
		}
	}
}

// box is the shape of a sim.Box.
type box struct {
	space *spatial.Space
	sim.Box
}

func (b box) Contains(p sim.Vec) bool { return b.space.Contains(b.Box, p) }
func (b box) NextEnter(m sim.Motion, from sim.Time) sim.Time {
	return b.space.NextEnter(m, b.Box, from)
}
func (b box) NextLeave(m sim.Motion, from sim.Time) sim.Time {
	return b.space.NextLeave(m, b.Box, from)
}

func (w *World) boxArea(b sim.Box) *area {
	b.Min.Z, b.Max.Z = math.Inf(-1), math.Inf(1)
	a := &area{shape: box{w.space, b}}
	if b.Max.X < b.Min.X {
		b.Max.X += 360
	}
	// On the earth, legs are great circles, so a parallel takes one for each degree.
	var south, north []sim.Vec
	legs := 1.0
	if w.earth {
		legs = math.Ceil(b.Max.X - b.Min.X)
	}
	for i := 0.0; i <= legs; i++ {
		x := b.Min.X + fp.Unfused((b.Max.X-b.Min.X)*(i/legs))
		if w.earth && x > 180 {
			x -= 360
		}
		south, north = append(south, sim.Vec{X: x, Y: b.Min.Y}), append(north, sim.Vec{X: x, Y: b.Max.Y})
	}
	slices.Reverse(north)
	a.outline, a.draw = [][]sim.Vec{append(south, north...)}, w.inBox(b)
	return a
}

func (w *World) inBox(b sim.Box) func(*sim.Rand) sim.Vec {
	return func(r *sim.Rand) sim.Vec {
		x := r.Uniform(b.Min.X, b.Max.X)
		if !w.earth {
			return w.space.Wrap(sim.Vec{X: x, Y: r.Uniform(b.Min.Y, b.Max.Y)})
		}
		return w.space.Wrap(sim.Vec{X: x, Y: fp.Asin(r.Uniform(fp.Sin(b.Min.Y*degree), fp.Sin(b.Max.Y*degree))) / degree})
	}
}

// area returns an area that can be used, or nil.
func (w *World) area(a Area) *area {
	if a == 0 || w.areas[a-1].shape == nil {
		return nil
	}
	return w.areas[a-1]
}

// Contains reports whether a position is in an area, at any altitude.
func (w *World) Contains(a Area, at sim.Vec) bool {
	return w.area(a) != nil && w.area(a).shape.Contains(level(at))
}

// NextCrossing returns the first tick after from at which a motion enters or leaves an area.
func (w *World) NextCrossing(a Area, m sim.Motion, from sim.Time) sim.Time {
	m.From.Z, m.Vel.Z = 0, 0
	switch {
	case w.area(a) == nil:
		return sim.Never
	case w.Contains(a, w.space.Position(m, from)):
		return w.area(a).shape.NextLeave(m, from)
	}
	return w.area(a).shape.NextEnter(m, from)
}

// Outline returns the corners of each border of an area. They must not be changed. On a torus they
// may run over the edge.
func (w *World) Outline(a Area) [][]sim.Vec {
	if w.area(a) == nil {
		return nil
	}
	return w.area(a).outline
}

// tooThin says why Anywhere has failed.
const tooThin = "no random position was found in the area, which is too thin or too scattered: use a compact one"

// Anywhere draws a uniform position in an area, at the altitude 0. It reports false if the area is
// so thin that it finds none.
func (w *World) Anywhere(a Area, r *sim.Rand) (sim.Vec, bool) {
	const tries = 1_000_000
	for i := 0; i < tries && w.area(a) != nil; i++ {
		if at := w.area(a).draw(r); w.Contains(a, at) {
			return at, true
		}
	}
	return sim.Vec{}, false
}

// Points returns the positions of a route. They must not be changed.
func (w *World) Points(r Route) []sim.Vec {
	if r == 0 {
		return nil
	}
	return w.routes[r-1].points
}
