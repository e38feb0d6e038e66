package geo

import (
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

type (
	// Streets is a road network: Junctions, the directed Links between them, a Backdrop and a
	// Credit for Builder.DrawBase, and Notes and Warnings about the file. It must not be changed.
	Streets = streets.Network
	// Junction is a place where links meet or end. It has a unique Name, and a position At.
	Junction = streets.Junction
	// Link is a road in one direction, From one junction To the next. It has a Name, a Shape, a
	// Length in metres, a FreeTime in seconds, Lanes, a Capacity in vehicles a second, and maybe a
	// Signal. Next lists the links into which a vehicle may turn.
	Link = streets.Link
	// StreetUnits gives what a TNTP network may leave open: the Seconds in its unit of time, the
	// Metres in its unit of length, whether it has a CapacityPer "lane" or "link", and a
	// CapacityFactor that gives vehicles an hour. A field that is zero is left to the file.
	StreetUnits = streets.Units
)

// ReadStreets reads the roads for a profile: "cars", "bicycles" or "walking". The file may hold
// OpenStreetMap data, lines in a format such as GeoJSON, osmnx edges, GMNS or TNTP. Positions are
// in the given kind of space. A parameter that may name a Shapefile or GMNS needs the tag geo:"yes".
//
// Pass each of the Warnings on, as in b.Warn(w.Code("doubtful-geography"), file.Name, "%v", w).
// That refuses a file which would be misread, but lets stored runs open.
func ReadStreets(file sim.File, space sim.SpaceKind, profile string) (*Streets, error) {
	options := streets.Options{Profile: profile, Earth: space == sim.Earth}
	network, err := options.Read(file.Data, nil)
	if err != nil {
		return nil, err
	}
	network.Warnings = append(network.Warnings, streets.DoubtsOf(network).WithoutMapping()...)
	network.Warnings = append(network.Warnings, streets.Refusals(network)...)
	return network, nil
}
