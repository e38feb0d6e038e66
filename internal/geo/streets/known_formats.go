package streets

import (
	"slices"
	"strings"
)

// knownFormat is a table of links whose headings tell which program or standard it follows. Unless
// a column says otherwise, each row leads one way.
type knownFormat struct {
	name string
	// identifiedBy lists headings that the table has, besides those of from and to.
	identifiedBy string
	// These list the headings of a column, in order of preference. A heading that ends in _ab or
	// _ba there gives the value for one direction.
	from, to, length, speed, time, b, power string
	// laneCapacity is for each lane, and capacity for all lanes together.
	laneCapacity, capacity string
	// uses lists who may use a link, and class is its kind of road.
	uses, class string
	// lengthUnit, speedUnit and timeUnit are empty if the format leaves them open.
	lengthUnit, speedUnit, timeUnit string
	// usesAreLetters is set if each letter under uses is a mode.
	usesAreLetters bool
}

// gmns is the name of the General Modeling Network Specification.
const gmns = "GMNS"

func knownFormats() []knownFormat {
	return []knownFormat{{
		// A Shapefile cuts headings to ten letters. Those with vdf are from Path4GMNS and DTALite.
		name: gmns,
		from: "from_node_id from_node_", to: "to_node_id",
		length: "length", speed: "free_speed", time: "vdf_fftt1 vdf_fftt", timeUnit: "min",
		laneCapacity: "lane_capacity capacity", capacity: "link_capacity vdf_cap1 vdf_cap",
		b: "vdf_alpha1 vdf_alpha", power: "vdf_beta1 vdf_beta",
		uses:  "allowed_uses allowed_us allowed_use",
		class: "facility_type facility_t link_type_name link_type_",
	}, {
		name: "MATSim", identifiedBy: "link freespeed",
		from: "from_node", to: "to_node",
		length: "length", lengthUnit: "m", speed: "freespeed", speedUnit: "m/s",
		capacity: "capacity", uses: "modes",
	}, {
		name: "AequilibraE", identifiedBy: "link_id direction distance",
		from: "a_node", to: "b_node",
		length: "distance", lengthUnit: "m", speed: "speed", time: "travel_time free_flow_time",
		capacity: "capacity", b: "b alpha", power: "power beta",
		uses: "modes", usesAreLetters: true, class: "link_type",
	}, {
		name: "UXsim", identifiedBy: "u kappa",
		from: "start", to: "end",
		length: "length", lengthUnit: "m", speed: "u", speedUnit: "m/s",
	}, {
		name: "TNTP as a table", identifiedBy: "free_flow_time",
		from: "init_node", to: "term_node",
		length: "length", time: "free_flow_time", capacity: "capacity", b: "b", power: "power",
	}}
}

// formatWith returns the known format that has some headings, or nil. A table with the column "to"
// is in simnode's own terms, whatever else it has.
func formatWith(headings []string) *knownFormat {
	has := func(heading string) bool { return slices.Contains(headings, heading) }
	lacks := func(heading string) bool { return !has(heading) }
	hasAny := func(list string) bool { return slices.ContainsFunc(strings.Fields(list), has) }
	for _, f := range knownFormats() {
		isWhole := hasAny(f.from) && hasAny(f.to) && !slices.ContainsFunc(strings.Fields(f.identifiedBy), lacks)
		if isWhole && !hasAny("to v target") {
			return &f
		}
	}
	return nil
}
