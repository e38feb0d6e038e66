package platform

import (
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// This file puts a scenario's maps and positions onto one plane. The positions are in the
// coordinates of the map on which they lie. If lengths are true in those coordinates, they are the
// plane's. Otherwise the plane is a UTM zone, and positions are converted on their way in and out.
//
// Only the whole scenario shows which map that is. So setup begins with the plane of the first map,
// and starts again if that turns out to be wrong.

// chart says which coordinates a scenario has on a plane.
type chart struct {
	// plane is that of all maps. It is nil until a map has a known place on the earth.
	plane *crs.Conversion
	// written converts the scenario's own coordinates to the plane's. It is nil if they are the same.
	written *crs.Conversion
}

// atlas collects a scenario's maps and the positions that it writes, and finds their chart.
type atlas struct {
	*compilation
	chart
	// isSettled is set if an earlier setup has found the chart.
	isSettled bool
	maps      []*mapFile
	// positions are in the scenario's own coordinates.
	positions []sim.Vec
}

// mapFile is a geographic file as it was read, before any move onto the plane of others.
type mapFile struct {
	at         scenario.Node
	conversion *crs.Conversion
	bounds     sim.Box
	// isFixed is set if the file cannot be moved onto another plane.
	isFixed bool
	// moved is the file's whole conversion, including the move.
	moved *crs.Conversion
	// terrain and prj are set for a grid of heights. terrain includes the move.
	terrain *geodata.Grid
	prj     []byte
}

func newAtlas(base *compilation) *atlas {
	a := &atlas{compilation: base}
	a.chart, a.isSettled = base.doc.Finding().(chart)
	base.world.written = a.written
	return a
}

// notePosition keeps a position that the scenario writes.
func (a *atlas) notePosition(at sim.Vec) {
	// enough spares the memory of a large table, whose rows are all in the same coordinates.
	const enough = 1 << 16
	if len(a.positions) < enough && math.Abs(at.X)+math.Abs(at.Y) < farthestCoordinate {
		a.positions = append(a.positions, at)
	}
}

// locate implements World.Locate.
func (a *atlas) locate(at sim.Vec) sim.Vec {
	a.notePosition(at)
	return a.world.fromWritten(at)
}

// add notes a file once, and returns the conversion that moves it onto the plane, or nil.
func (a *atlas) add(m *mapFile) (move *crs.Conversion) {
	c := m.conversion
	if a.plane == nil && c.IsPlaced() {
		a.plane = c
	}
	switch {
	case c.From == crs.Unnamed:
		move = a.written
	case !m.isFixed:
		move = c.Onto(a.plane)
	}
	m.moved = c.Then(move)
	isSame := func(other *mapFile) bool { return other.at.Text() == m.at.Text() && other.isFixed == m.isFixed }
	if !slices.ContainsFunc(a.maps, isSame) {
		a.maps = append(a.maps, m)
	}
	a.usesIf(move != nil || c.IsFromProjection(), feature.ProjectedMap)
	return move
}

// tellsOf reports whether a warning about a file only tells of its conversion to a plane. review
// gives such a warning, once it knows whether the positions leave any doubt.
func (a *atlas) tellsOf(p *geodata.Problem) bool {
	isOf := func(m *mapFile) bool { return p.IsOf(m.moved) }
	return !a.world.earth && !p.Refuses && slices.ContainsFunc(a.maps, isOf)
}

// frame is a system of coordinates in which a scenario may give positions on a map.
type frame struct {
	*mapFile
	// isOwn is set for the file's own coordinates, rather than those that it was converted to.
	isOwn bool
	// box holds the map, in these coordinates.
	box sim.Box
}

// onto returns the conversion of the frame's coordinates onto a plane, or nil if they are the same.
func (f frame) onto(plane *crs.Conversion) *crs.Conversion {
	if f.isOwn {
		return f.conversion.Then(f.conversion.Onto(plane))
	}
	return f.conversion.Onto(plane)
}

// agrees reports whether two frames mean the same place by the same coordinates.
func (f frame) agrees(other frame) bool {
	const metres = 10
	here := converted(f.box.Min, f.onto(f.conversion))
	there := converted(f.box.Min, other.onto(f.conversion))
	return fp.Norm(here.X-there.X, here.Y-there.Y) < metres
}

func (f frame) String() string {
	if f.isOwn || !f.conversion.IsPlaced() {
		return "the coordinates of " + f.at.Text()
	}
	return fmt.Sprintf("%s, as for %s", f.conversion.Plane, f.at.Text())
}

// frames returns the frames between which positions can decide. unclear has the own coordinates of
// maps that their conversion hardly shifts, so that a position in them could also be a converted one.
func (a *atlas) frames() (clear, unclear []frame) {
	for _, m := range a.maps {
		if m.conversion.IsPlaced() {
			clear = append(clear, frame{mapFile: m, box: m.bounds})
		}
	}
	converted := slices.Clone(clear)
	for _, f := range converted {
		if !f.conversion.IsFromProjection() {
			continue
		}
		var own extent
		for _, corner := range cornersOf(f.box) {
			x, y := f.conversion.Inverse(corner.X, corner.Y)
			own.extend(sim.Vec{X: x, Y: y})
		}
		f.isOwn, f.box = true, own.box
		if slices.ContainsFunc(converted, func(other frame) bool { return !evidence.AreApart(f.box, other.box) }) {
			unclear = append(unclear, f)
		} else {
			clear = append(clear, f)
		}
	}
	return clear, unclear
}

func cornersOf(b sim.Box) []sim.Vec {
	return []sim.Vec{level(b.Min), {X: b.Max.X, Y: b.Min.Y}, level(b.Max), {X: b.Min.X, Y: b.Max.Y}}
}

// framesAt returns the frames in which positions lie on or near a map, the likeliest first.
func framesAt(positions []sim.Vec, frames []frame) (found []frame) {
	var boxes []sim.Box
	for _, f := range frames {
		boxes = append(boxes, f.box)
	}
	for _, i := range evidence.NearestMaps(positions, boxes) {
		found = append(found, frames[i])
	}
	return found
}

func (m *mapFile) middle() sim.Vec { return m.bounds.Min.Plus(m.bounds.Max).Times(0.5) }

// writtenPositions returns the scenario's positions, with the middle of each file that names no system.
func (a *atlas) writtenPositions() []sim.Vec {
	positions := slices.Clip(a.positions)
	for _, m := range a.maps {
		if m.conversion.From == crs.Unnamed {
			positions = append(positions, m.middle())
		}
	}
	return positions
}

// settle finds the chart. It returns false if setup has used another, and must start again.
func (a *atlas) settle() bool {
	frames, _ := a.frames()
	found := framesAt(a.writtenPositions(), frames)
	if len(found) > 1 {
		if i := slices.IndexFunc(found, func(f frame) bool { return !f.agrees(found[0]) }); i > 0 {
			found[0].at.Warn(warning.Refused,
				"write all positions in one system, and convert the files to it with ogr2ogr -t_srs or "+
					"gdalwarp -t_srs; or set space: {kind: earth}",
				"the scenario's positions could be in %v, or in %v", found[0], found[i])
			found = nil
		}
	}
	right := chart{plane: a.plane}
	if len(found) > 0 {
		right.plane = found[0].conversion
	}
	if fixed := firstWith(a.maps, func(m *mapFile) bool { return m.isFixed }); fixed != nil {
		right.plane = fixed.conversion
	}
	if len(found) > 0 {
		right.written = found[0].onto(right.plane)
	}
	if !a.isSettled && (right.written != nil || !right.plane.Agrees(a.plane)) {
		a.doc.StartAgain(right)
		return false
	}
	if a.written != nil && len(found) > 0 {
		a.doc.Note("the scenario's positions are in %v, and are converted to %s", found[0], a.plane.Plane)
	}
	return true
}

// review says how the maps were converted, and refuses those that do not fit the scenario.
func (a *atlas) review() {
	isInDoubt := a.isInDoubt()
	isRearranged := a.isSettled || slices.ContainsFunc(a.maps, func(m *mapFile) bool { return m.moved != m.conversion })
	a.usesIf(isRearranged, feature.ProjectedMap)
	for _, m := range a.maps {
		name, told := m.at.Text(), m.moved.Warning
		switch {
		case m.moved.Note != "":
			a.doc.Note("%s: %s", name, m.moved.Note)
		case a.world.earth || told == nil || told.Refuses:
		case isInDoubt:
			m.at.Warn(warning.DoubtfulGeography, told.Help, "%s: %s", name, told.Text)
		default:
			a.doc.Note("%s: %s", name, told.Text)
		}
		if !m.moved.Agrees(a.plane) {
			m.at.Warn(warning.Refused, "set space: {kind: earth}",
				"%s is in %s, but other roads are in %s", name, m.moved.Plane, a.plane.Plane)
		}
		if isRearranged && m.prj != nil {
			a.doc.DependsOn(string(m.prj))
		}
		if m.terrain != nil {
			a.refuseEmpty(m)
		}
	}
	if a.written != nil && !a.world.unbounded {
		a.doc.Section("space").Warn(warning.Refused, "remove it, and the plane is made to fit the positions",
			"the space cannot have bounds, since the scenario's positions are converted to %s", a.plane.Plane)
	}
	a.positions = nil
}

// isInDoubt reports whether the positions, or a file without a place on the earth, may be in other
// coordinates than the maps: they are near no map, or fit a map's own coordinates too. The origin
// is far from any converted map.
func (a *atlas) isInDoubt() bool {
	frames, unclear := a.frames()
	isAstray := func(positions ...sim.Vec) bool {
		return len(positions) > 0 && (framesAt(positions, frames) == nil || framesAt(positions, unclear) != nil)
	}
	return a.startsAtOrigin || isAstray(a.positions...) || slices.ContainsFunc(a.maps, func(m *mapFile) bool {
		return !m.conversion.IsPlaced() && isAstray(m.middle())
	})
}

// refuseEmpty refuses a terrain that lies beside all that the scenario has.
func (a *atlas) refuseEmpty(m *mapFile) {
	all := a.extent
	for _, at := range a.positions {
		all.extend(a.world.fromWritten(at))
	}
	if (!all.known && !a.startsAtOrigin) || m.terrain.Meets(all.box) {
		return
	}
	middle := a.world.asWritten(m.terrain.Middle())
	place := fmt.Sprintf("[%.0f m, %.0f m]", middle.X, middle.Y)
	if a.world.earth {
		place = fmt.Sprintf("{lat: %.5f deg, lon: %.5f deg}", middle.Y, math.Remainder(middle.X, 360))
	}
	m.at.Warn(warning.Refused,
		"correct the positions; if platforms get there only later, add its middle to the places: "+
			"places: {terrain_middle: "+place+"}",
		"no platform, place, area or route of the scenario is on the terrain %s", m.at.Text())
}

// converted applies a conversion, which may be nil. A position beyond its range stays as it is.
func converted(at sim.Vec, c *crs.Conversion) sim.Vec {
	if c == nil {
		return at
	}
	x, y := c.Forward(at.X, at.Y)
	return withLevel(at, x, y)
}

// withLevel returns a position with other coordinates on the ground, unless those are not finite.
func withLevel(at sim.Vec, x, y float64) sim.Vec {
	if math.Abs(x)+math.Abs(y) < farthestCoordinate {
		at.X, at.Y = x, y
	}
	return at
}

// fromWritten converts a position from the scenario's own coordinates to those of the space.
func (g *geometry) fromWritten(at sim.Vec) sim.Vec { return converted(at, g.written) }

// asWritten undoes fromWritten.
func (g *geometry) asWritten(at sim.Vec) sim.Vec {
	if g.written == nil {
		return at
	}
	x, y := g.written.Inverse(at.X, at.Y)
	return withLevel(at, x, y)
}

// isConverted reports whether an axis of the scenario's own coordinates differs from the space's.
func (g *geometry) isConverted(axis int) bool { return g.written != nil && axis < 2 }
