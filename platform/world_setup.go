package platform

import (
	"reflect"
	"time"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// This file holds the methods of World that parts call during setup. The compiler does their work.

// Team returns the workers among which setup may divide its work; see scenario.Document.Team.
func (w *World) Team() sim.Team { return w.compiler.doc.Team() }

// StartDate returns the date at time 0, and whether the scenario gives one.
func (w *World) StartDate() (time.Time, bool) { return w.compiler.doc.Start() }

// Corrected reports whether an entry of the model's Corrections applies to the run; see
// scenario.Document.Corrected.
func (w *World) Corrected(entry string) bool { return w.compiler.doc.Corrected(entry) }

// ReadDistricts returns each polygon of the file that a setting names, and reports the file's
// problems. property is the property that holds the names of the districts; if it is empty, the
// features' usual names are used. isFeatures is false if the setting does not name a file of
// features, for example if it names a table.
func (w *World) ReadDistricts(node scenario.Node, property string) (districts []District, isFeatures bool) {
	return w.compiler.files.readDistricts(node, property)
}

// ReadRoads returns the roads for cars that ReadStreets finds in a file of lines or of
// OpenStreetMap, as a graph of straight edges. The same file gives the same pointer.
func (w *World) ReadRoads(node scenario.Node) (*Roads, bool) {
	return w.compiler.files.readRoads(node)
}

// Family returns the template that a node names and the templates that extend it, omitting any that
// cannot have platforms. It reports an unknown name.
func (w *World) Family(name scenario.Node) (family []Template) {
	return w.compiler.family(name)
}

// ReadHeights reads the GeoTIFF file, tile of SRTM or ESRI ASCII grid that a setting names, and
// reports its problems.
func (w *World) ReadHeights(node scenario.Node) (Heights, bool) {
	return w.compiler.files.readHeights(node)
}

// Heard reports whether any part or rule listens to a type of message. It is for Slot.Later.
func (w *World) Heard(t *MessageType) bool {
	return w.compiler.messages.heard(t)
}

// Text returns the handle of a text. It is for setup. The handle is a hash, so that the states of a
// checkpoint keep their meaning in a fork with other texts.
func (w *World) Text(s string) Text {
	return w.compiler.names.text(s)
}

// Position reads a position during setup: coordinates, the name of a place, or an expression.
func (w *World) Position(node scenario.Node) (sim.Vec, bool) {
	return w.compiler.places.position(node)
}

// Locate returns the position in the space for coordinates that a table gives. It is for setup, and
// not for several goroutines at once. The two differ if the scenario is in the coordinates of a map
// that distorts lengths.
func (w *World) Locate(coordinates sim.Vec) sim.Vec { return w.compiler.atlas.locate(coordinates) }

// Select returns the Selection of the given templates and of the templates that extend them. It is
// for setup. Unlike a Selection from a setting, the result also chooses platforms that are aboard
// others.
func (w *World) Select(templates ...Template) Selection {
	return w.compiler.selectTemplates(templates...)
}

// ReadStreets reads the road network that a setting names, for the profile "cars", "bicycles" or
// "walking", and reports its problems. The file is OpenStreetMap, lines as in GeoJSON, TNTP, or a
// table of links. For the last two, nodes may name the positions of the junctions. The same files
// and profile give the same pointer.
func (w *World) ReadStreets(file, nodes scenario.Node, profile string) (*geo.Streets, bool) {
	return w.ReadStreetsIn(geo.StreetUnits{}, file, nodes, profile)
}

// ReadStreetsIn is like ReadStreets, with units for a TNTP network or for the capacities of a table.
func (w *World) ReadStreetsIn(
	units geo.StreetUnits, file, nodes scenario.Node, profile string,
) (*geo.Streets, bool) {
	return w.compiler.files.readStreets(units, file, nodes, profile, reflect.TypeFor[streets.Row]())
}

// ReadEmptyStreets is ReadStreets for roads without traffic. Of a table, it reads only the columns
// from, to, length, one_way, speed_limit and free_time.
func (w *World) ReadEmptyStreets(file, nodes scenario.Node, profile string) (*geo.Streets, bool) {
	row := streets.PartOfRow("From", "To", "Length", "Limit", "FreeTime",
		"OneWay", "Directed", "TwoWay", "Direction", "BackLimit", "BackTime")
	return w.compiler.files.readStreets(geo.StreetUnits{}, file, nodes, profile, row)
}

// Ceiling returns the greatest altitude of a template that is known. It is for Slot.Meets.
func (w *World) Ceiling(t Template) (altitude float64, known bool) {
	if a := w.templates[t-1].prospect.altitudes; a != nil {
		return a[1], true
	}
	return 0, false
}

// WarmUp returns the value of the key warm_up, or 0.
func (w *World) WarmUp() sim.Time { return w.compiler.doc.WarmUp() }
