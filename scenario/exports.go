package scenario

import "github.com/simnode/simnode/internal/reading/quantity"

// This file declares the common exports of tracks. A recordingBinder applies the declarations.

// export says about a publisher's tables what a user would otherwise write in a mapping. Unlike a
// mapping, it may name headings that a file lacks, and leaves them to variables of the same name.
// Headings match in any case and punctuation. Lists of headings are separated by spaces.
type export struct {
	// name is shown in the summary.
	name string
	// identifiedBy lists the headings that a table must have to be this export.
	identifiedBy string
	// headings gives the headings of a column. In each row, the first that has a value counts.
	headings map[string]string
	// units holds the unit of each heading that has one.
	units map[string]string
	// unknown holds the value that stands for an empty cell under a heading.
	unknown map[string]string
	// overflows holds what a negative number under a heading lacks, in tenths.
	overflows map[string]float64
	// position is the heading of the latitude and the longitude, if they share one.
	position string
	// ground is the altitude that stands for the ground, if any.
	ground string
	// isOneTrack is set if a file has one track, whose ID some rows may lack.
	isOneTrack bool
	// dates is the order of dates that end with the year.
	dates quantity.DateOrder
	// others lists the remaining headings, which need not be read.
	others string
	// rival, unless nil, has the same headings and other units.
	rival *rivalExport
}

// rivalExport is an export that only the rows can tell from another.
type rivalExport struct {
	export
	// speed is the heading whose unit decides between the two.
	speed string
	// eitherName is shown in the summary if that decides nothing.
	eitherName string
}

func knownExports() []export {
	return []export{
		marineCadastre("MarineCadastre", "MMSI BaseDateTime LAT LON SOG COG"),
		marineCadastre("MarineCadastre (csv2)", "mmsi base_date_time longitude latitude sog cog"),
		danishMaritimeAuthority(),
		openSkyHistory(),
		openSkyLive(),
		trafficLibrary(),
		readsb(),
		flightradar24(),
	}
}

// marineCadastre follows data-dictionary.pdf and faq.pdf in coast.noaa.gov/data/marinecadastre/ais.
// The two forms differ only in the spelling and order of their headings.
func marineCadastre(name, identifiedBy string) export {
	return export{
		name:         name,
		identifiedBy: identifiedBy,
		headings:     map[string]string{"id": "MMSI", "time": "BaseDateTime", "name": "VesselName"},
		units: map[string]string{
			"BaseDateTime": "UTC", "SOG": "kt", "COG": "deg", "Heading": "deg",
			"Length": "m", "Width": "m", "Draft": "m",
		},
		unknown:   map[string]string{"SOG": "102.3", "COG": "360", "Heading": "511"},
		overflows: map[string]float64{"SOG": 1024, "COG": 4096},
		others:    "IMO CallSign VesselType Status Cargo TransceiverClass TranscieverClass transceiver",
	}
}

// danishMaritimeAuthority follows the description of the CSV files in web.ais.dk/aisdata. That
// gives the values as those of the AIS messages, so the units are those of ITU-R M.1371.
func danishMaritimeAuthority() export {
	return export{
		name:         "Danish Maritime Authority",
		identifiedBy: "Timestamp Type_of_mobile MMSI Latitude Longitude",
		headings:     map[string]string{"id": "MMSI", "time": "Timestamp", "name": "Name"},
		units: map[string]string{
			"Timestamp": "UTC", "SOG": "kt", "COG": "deg", "Heading": "deg",
			"Width": "m", "Length": "m", "Draught": "m", "A": "m", "B": "m", "C": "m", "D": "m",
		},
		unknown: map[string]string{"IMO": "Unknown", "Callsign": "Unknown"},
		dates:   quantity.DayFirst,
		others: "Navigational_status ROT Ship_type Cargo_type Type_of_position_fixing_device " +
			"Destination ETA Data_source_type",
	}
}

// openSkyHistory follows opensky-network.org/datasets/states/README.txt.
func openSkyHistory() export {
	return export{
		name:         "OpenSky state vectors",
		identifiedBy: "time icao24 lat lon velocity vertrate",
		headings: map[string]string{
			"id": "icao24", "time": "time", "name": "callsign",
			"alt": "geoaltitude baroaltitude",
		},
		units: map[string]string{
			"time": "UTC", "lastposupdate": "UTC", "geoaltitude": "m", "baroaltitude": "m",
			"velocity": "m/s", "vertrate": "m/s", "heading": "deg",
		},
		others: "onground alert spi squawk lastcontact serials hour",
	}
}

// openSkyLive follows docs/states-response.rst in github.com/openskynetwork/opensky-api.
func openSkyLive() export {
	return export{
		name:         "OpenSky state vectors (REST API)",
		identifiedBy: "icao24 time_position last_contact longitude latitude baro_altitude",
		headings: map[string]string{
			"id": "icao24", "time": "last_contact", "name": "callsign",
			"alt": "geo_altitude baro_altitude",
		},
		units: map[string]string{
			"time_position": "UTC", "last_contact": "UTC", "geo_altitude": "m", "baro_altitude": "m",
			"velocity": "m/s", "vertical_rate": "m/s", "true_track": "deg",
		},
		others: "time origin_country on_ground sensors squawk spi position_source category",
	}
}

// trafficLibrary follows the class Flight and the function format_history in
// github.com/xoolive/traffic, which renames OpenSky's columns and converts their units. The method
// REST.states of the library pyopensky renames them alike, and converts nothing.
func trafficLibrary() export {
	traffic := export{
		name:         "the library traffic, with altitudes in feet",
		identifiedBy: "timestamp icao24 latitude longitude altitude groundspeed",
		headings: map[string]string{
			"id": "icao24", "time": "timestamp", "name": "callsign",
			"alt": "altitude geoaltitude",
		},
		units: map[string]string{
			"timestamp": "UTC", "last_position": "UTC", "altitude": "ft", "geoaltitude": "ft",
			"groundspeed": "kt", "vertical_rate": "ft/min", "track": "deg",
		},
		others: "flight_id onground alert spi squawk lastcontact serials hour " +
			"origin_country sensors position_source",
	}
	pyOpenSky := traffic
	pyOpenSky.name = "the library pyopensky, with altitudes in metres"
	pyOpenSky.units = map[string]string{
		"timestamp": "UTC", "last_position": "UTC", "altitude": "m", "geoaltitude": "m",
		"groundspeed": "m/s", "vertical_rate": "m/s", "track": "deg",
	}
	traffic.rival = &rivalExport{pyOpenSky, "groundspeed", "the library traffic or pyopensky"}
	return traffic
}

// readsb follows the section on aircraft.json in README-json.md of github.com/wiedehopf/readsb.
// Whoever makes a table of those files adds their time, which they call now.
func readsb() export {
	return export{
		name:         "readsb",
		identifiedBy: "hex lat lon alt_baro",
		headings: map[string]string{
			"id": "hex", "time": "now", "name": "flight", "alt": "alt_geom alt_baro",
		},
		units: map[string]string{
			"alt_geom": "ft", "alt_baro": "ft", "nav_altitude_mcp": "ft", "nav_altitude_fms": "ft",
			"gs": "kt", "ias": "kt", "tas": "kt", "baro_rate": "ft/min", "geom_rate": "ft/min",
			"track": "deg", "roll": "deg", "mag_heading": "deg", "true_heading": "deg",
			"nav_heading": "deg", "rc": "m", "seen": "s", "seen_pos": "s",
		},
		others: "type mach track_rate squawk emergency category nav_qnh nav_modes nic version " +
			"nic_baro nac_p nac_v sil sil_type gva sda mlat tisb messages rssi alert spi " +
			"wd ws oat tat r t desc dbFlags lastPosition rr_lat rr_lon dst",
	}
}

// flightradar24 is the download of one flight. Flightradar24 writes 0 ft while the aircraft reports
// that it is on the ground, however high the airport lies.
func flightradar24() export {
	return export{
		name:         "Flightradar24",
		identifiedBy: "Timestamp UTC Callsign Position Altitude Speed Direction",
		headings: map[string]string{
			"id": "Callsign", "time": "Timestamp", "name": "Callsign", "alt": "Altitude",
		},
		units: map[string]string{
			"Timestamp": "UTC", "UTC": "UTC", "Altitude": "ft", "Speed": "kt", "Direction": "deg",
		},
		position:   "Position",
		ground:     "0",
		isOneTrack: true,
	}
}
