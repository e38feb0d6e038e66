package platform

import (
	"slices"
	"sync"
)

// key is a key of a scenario. The loader, the schema and the manual all take theirs from here.
type key struct {
	name, doc string
	// shape is the JSON Schema of its value. That of a key with keys of its own is made from those.
	shape object
}

// The names of the keys that each setup checks. A sweep sets up each of its points, and the keys
// come with their schemas, which are slow to build.
var (
	templateKeyNames = namesOnce(templateKeys)
	ruleKeyNames     = namesOnce(ruleKeys)
	lookupKeyNames   = namesOnce(lookupKeys)
	entryKeyNames    = namesOnce(entryKeys)
	trackKeyNames    = namesOnce(trackKeys)
)

func namesOnce(keys func() []key) func() []string {
	return sync.OnceValue(func() []string { return slices.Clip(keyNames(keys())) })
}

func keyNames(keys []key) []string {
	return namesOf(keys, func(k key) string { return k.name })
}

// libraryKeys are the sections that an included file may have.
func libraryKeys() []key {
	const fromFile = "a GeoJSON, GPX, Shapefile or OpenStreetMap file, alone or as {file: ..., feature: NAME, where: {PROPERTY: VALUE}}"
	return []key{
		{"include", "YAML files, relative to this one, with any of the sections from include to templates", oneOrMore()},
		{"sides", "the names of the sides, or for each the sides that it regards as friendly, neutral, hostile or unknown; " +
			"a relation is mutual unless both sides state one", sidesShape()},
		{"groups", "the names of groups; only a group with no initial members needs to be listed", oneOrMore()},
		{"messages", "the types of messages, each with the types of its fields: number, bool, position, time, platform, text, side, " +
			"relation, group, template, area, route, a dimension such as length, or a unit", mappingOf(mappingOf(single()))},
		{"places", "positions by name: {x: ..., y: ..., z: ...}, [x, y], or on the earth {lat: ..., lon: ..., alt: ...}; or " + fromFile,
			mappingOf(pointsShape())},
		{"areas", "areas by name: {centre: ..., radius: ...}, {west: ..., east: ..., south: ..., north: ...}, a list of corners, or " + fromFile, mappingOf(anyShape())},
		{"routes", "routes by name: a list of positions, or " + fromFile, mappingOf(anyShape())},
		{"tables", "tables by name, which scripts call to look up or interpolate a number", mappingOf(only(shapesOf(lookupKeys(), nil)))},
		{"functions", "functions of your own: each key is a name with its parameters, such as eta(to, pace), and its value an expression or a script", mappingOf(single())},
		{"services", "services by name: each has its kind under \"is\", and its settings", nil},
		{"templates", "templates by name, from which platforms are created", nil},
	}
}

func sectionKeys() []key {
	return append(libraryKeys(),
		key{"platforms", "the platforms at the start: a list of entries", nil},
		key{"results", "additional results by name: expressions of params, end, and the series that rules write", mappingOf(single())},
		key{"ranges", "on the earth, how sensors and radios measure range: " +
			"ground (the default) along the surface, or slant along straight lines", single()},
		key{"streams", "what a platform's random numbers depend on besides the seed: by_id (the default), or stable, " +
			"which uses its parent and its number among that parent's children, and pairs the runs of a sweep far better",
			choiceOf(streamChoices())},
		key{"lookahead",
			"the delay with which platforms see and affect each other; by default 0 in a scenario with a resource, " +
				"buffer or dispatcher, and otherwise 100 ms, or less if a part requires it. " +
				"If it is specified, radios may be faster. With 0, platforms exchange at once, in one region", single()})
}

// publicKeys are those that both templates and entries of platforms have.
func publicKeys() []key {
	return []key{
		{"side", "its side, one of those under sides", single()},
		{"group", "one or more groups that it belongs to, in addition to inherited ones", oneOrMore()},
		{"status", "text that is visible to other platforms", single()},
		{"strength", "the number of units that it represents; 1 by default", single()},
		{"signature",
			"a number visible to other platforms, which a sensor's probability can use as it.signature; 1 by default", single()},
	}
}

func templateKeys() []key {
	return slices.Concat([]key{
		{"extends", "one or more templates from which it inherits everything; later ones take precedence", oneOrMore()},
		{"doc", "a description, for the view", single()},
	}, publicKeys(), []key{
		{"cross_section",
			"its radar cross-section, as in 5 m2, 7 dBsm or a formula that uses the radar's contact \"it\", such as it.aspect; " +
				"by default its signature in m2", single()},
		{"vars", "variables by name, with initial values that determine their types and units; or lists, or {message: NAME}",
			mappingOf(anyShape())},
		{"parts", "parts by name; a part with an inherited name changes the inherited part's settings, replaces it if it is " +
			"of another kind, and removes it if it is none", nil},
		{"aboard", "the number of platforms of each template that start aboard, each simulated individually", mappingOf(single())},
		{"room", "the number of platforms of each template that fit aboard; by default the initial number", mappingOf(single())},
		{"carries", "the number of platforms of each template that it can launch, kept only as a count", mappingOf(single())},
		{"accepts", "the messages and the commands (PART.COMMAND) that are accepted as external inputs: a list, or for each " +
			"the min, max, values and default of its fields, and with \"as\" another name; none removes an inherited one", acceptsShape()},
		{"rules", "a list of rules, which follow the inherited ones", nil},
		{"process", "a script that begins when the platform starts, and can use wait and while; or a list of such scripts, " +
			"which run side by side, as do the inherited ones", oneOrMore()},
	})
}

func ruleKeys() []key {
	return []key{
		{"on", "one or more events that trigger it, such as start, PART.EVENT or outside.MESSAGE; the event's record is \"it\"", oneOrMore()},
		{"at", "the time since the start of the run, the time of day or the date that triggers it; with every, the first time", single()},
		{"every", "the time between triggers, recomputed each time; the rule knows the time since its last turn as elapsed", single()},
		{"stretch", "with every: the largest factor, from 1 to 1000, by which a paced run that is behind may lengthen the period", single()},
		{"rate", "how often it is triggered at random, such as 4/h or demand(now); exact even while the rate changes", single()},
		{"when", "a condition that triggers it each time it becomes true, and again if the rule changes what it reads and leaves it true", single()},
		{"if", "a condition that must hold when it is triggered", single()},
		{"once", "if true, it runs at most once in each platform", single()},
		{"after", "a delay between the trigger and the action", single()},
		{"do", "a script, or a list of scripts", oneOrMore()},
		{"record", "the name of a table to which a row is added after do has run", single()},
		{"columns", "the columns of that row by name, each an expression", mappingOf(anyShape())},
		{"tolerance", "for columns of numbers or positions, the change above which a row is written; " +
			"any change in a text, name or bool column also writes one", mappingOf(single())},
	}
}

func lookupKeys() []key {
	return []key{
		{"rows", "the values by key: a number, a time of day, a date, a name, " +
			"or days and hours such as Mon-Fri 06:00-14:00", mappingOf(single())},
		{"observed", "instead of rows, a list of observed values, from which empirical draws", oneOrMore()},
		{"file", "instead of rows, a table in CSV, Parquet or a workbook", single()},
		{"columns", "with file: the headings of the key and of the value, or the heading of the observed values, " +
			"each with its unit, its dimension, number or text", mappingOf(single())},
		{"between", "step (the default) keeps each value until the next key; linear interpolates",
			choiceOf([]string{"step", "linear"})},
		{"repeat", "the period of the keys, such as 360 deg; if it is whole days, keys are measured from midnight", single()},
		{"overlap", "where the days and hours of several rows overlap: sum adds their values, " +
			"and last takes the last row", choiceOf([]string{"sum", "last"})},
		{"otherwise", "the value for keys out of range and for unknown names, or fail; " +
			"by default the nearest end value is used, and unknown names fail", single()},
	}
}

func listKeys() []key {
	return []key{
		{"list", "the type of its elements: the name of a message, or a type that a message's field can have", single()},
		{"max", "the maximum number of elements, up to 100,000; required", single()},
		{"by", "one or more numbers, computed from the element \"it\", by which it is kept sorted: " +
			"lowest first, then in order of insertion", oneOrMore()},
		{"values", "its initial elements", anyShape()},
	}
}

func entryKeys() []key {
	return slices.Concat([]key{
		{"template", "the template from which the platforms are created; required", single()},
		{"name", "the name of a single platform, by which scripts refer to it", single()},
		{"count", "the number of platforms; 1 by default", single()},
		{"at", "where they start: a position, a place, or an expression that is computed for each; or a file as under places, " +
			"in which case count platforms start at each of its points", pointsShape()},
		{"in", "an area, or its name, in which each starts at a random position", anyShape()},
		{"table", "a table in a file, with a row for each platform; its columns are coordinates, name, side, group, status, " +
			"strength, signature and variables", single()},
		{"tracks", "a table or a GPX file of recorded tracks, each followed by one platform", anyShape()},
		{"elements", "two-line elements or OMM in CSV, as a file or as the lines themselves; each satellite is a platform with an orbiter", oneOrMore()},
		{"walker", "a constellation of such platforms: altitude, inclination, satellites (in all), planes, phasing and spread", mappingOf(single())},
	}, trackKeys(), publicKeys(), []key{
		{"vars", "initial values of the template's variables, computed for each platform", mappingOf(anyShape())},
	})
}

// trackKeys are those that only an entry with tracks has.
func trackKeys() []key {
	return []key{
		{"columns", "with tracks: the file's heading for id, time, a coordinate, name or a variable; none ignores that column",
			mappingOf(single())},
		{"max_gap", "with tracks: the time between two reports above which the platform is hidden; by default 30 min, or more if the track is that sparse", single()},
		{"max_speed", "with tracks: the speed above which a report is not used; by default 400 m/s, or more if the track keeps up such a speed", single()},
	}
}
