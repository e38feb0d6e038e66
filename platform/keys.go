package platform

import "slices"

// key is a key of a scenario. The loader, the schema and the manual all take theirs from here.
type key struct {
	name, doc string
	// shape is the JSON Schema of its value. That of a key with keys of its own is made from those.
	shape object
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
		{"groups", "the names of groups; only one without members at the start needs to be listed", oneOrMore()},
		{"messages", "the types of messages, each with the types of its fields: number, bool, position, time, platform, text, side, " +
			"relation, group, template, area, route, a dimension such as length, or a unit", mappingOf(mappingOf(single()))},
		{"places", "positions by name: {x: ..., y: ..., z: ...}, [x, y], or on the earth {lat: ..., lon: ..., alt: ...}; or " + fromFile,
			mappingOf(pointsShape())},
		{"areas", "areas by name: {centre: ..., radius: ...}, {west: ..., east: ..., south: ..., north: ...}, a list of corners, or " + fromFile, mappingOf(anyShape())},
		{"routes", "routes by name: a list of positions, or " + fromFile, mappingOf(anyShape())},
		{"tables", "tables by name, which scripts call to look up or interpolate a number", mappingOf(only(shapesOf(lookupKeys(), nil)))},
		{"functions", "functions of your own: each key is a name with its parameters, such as eta(to, pace), and its value an expression or a script", mappingOf(single())},
		{"services", "services by name: each says what it is with \"is\", and has its settings", nil},
		{"templates", "templates by name: what platforms are made of", nil},
	}
}

func sectionKeys() []key {
	return append(libraryKeys(),
		key{"platforms", "the platforms at the start: a list of entries", nil},
		key{"results", "further results by name: expressions of params, end, and the series that rules write", mappingOf(single())},
		key{"ranges", "on the earth, how sensors and radios measure: over the ground, which is the default, or slant, along straight lines", single()},
		key{"streams", "what a platform's random numbers depend on besides the seed: by_id, the default, or stable, " +
			"by its parent and its number among the children, which pairs the runs of a sweep far better", choiceOf(streamChoices())},
		key{"lookahead", "how late platforms see and affect each other; by default 100 ms, or less if a part needs that. If it is given, radios may be faster", single()})
}

// publicKeys are those that both templates and entries of platforms have.
func publicKeys() []key {
	return []key{
		{"side", "its side, one of those under sides", single()},
		{"group", "one or more groups that it is in, besides inherited ones", oneOrMore()},
		{"status", "a text that others see", single()},
		{"strength", "how many units it stands for; 1 by default", single()},
		{"signature", "a number that others see, for the probability of a sensor to use as it.signature; 1 by default", single()},
	}
}

func templateKeys() []key {
	return slices.Concat([]key{
		{"extends", "one or more templates from which it inherits everything; a later one wins", oneOrMore()},
		{"doc", "a description, for the view", single()},
	}, publicKeys(), []key{
		{"cross_section", "its radar cross-section, as in 5 m2, 7 dBsm or a formula of the radar's contact it, such as of it.aspect; " +
			"by default its signature in m2", single()},
		{"vars", "variables by name, with initial values that give them their types and units; or lists, or {message: NAME}", mappingOf(anyShape())},
		{"parts", "parts by name; one with an inherited name changes that one's settings, replaces it if it is " +
			"of another kind, and removes it if it is none", nil},
		{"aboard", "how many platforms of each template it starts with aboard, where they live", mappingOf(single())},
		{"room", "how many of each template fit aboard; by default as many as it starts with", mappingOf(single())},
		{"carries", "how many platforms of each template it has for launch, as a mere number", mappingOf(single())},
		{"accepts", "the messages and the commands (PART.COMMAND) that may come from outside as inputs: a list, or for each " +
			"the min, max, values and default of its fields, and with \"as\" another name; none removes an inherited one", acceptsShape()},
		{"rules", "a list of rules, which follow the inherited ones", nil},
	})
}

func ruleKeys() []key {
	return []key{
		{"on", "one or more events that trigger it, such as start, PART.EVENT or outside.MESSAGE; the event's record is \"it\"", oneOrMore()},
		{"at", "the time since the start of the run, the time of day with am or pm, or the date that triggers it; with every, the first time", single()},
		{"every", "the time between triggers, computed anew each time", single()},
		{"rate", "how often it is triggered at random, such as 4/h or demand(now); exact also while the rate changes", single()},
		{"when", "a condition that triggers it each time it becomes true", single()},
		{"if", "a condition that must hold when it is triggered", single()},
		{"once", "if true, it runs at most once in each platform", single()},
		{"after", "a delay between the trigger and the action", single()},
		{"do", "a script, or a list of scripts", oneOrMore()},
		{"record", "the name of a table, to which it adds a row after do", single()},
		{"columns", "the columns of that row by name, each an expression", mappingOf(anyShape())},
		{"tolerance", "for columns of numbers or positions, the change above which a row is written; " +
			"any change of a text, name or bool also writes one", mappingOf(single())},
	}
}

func lookupKeys() []key {
	return []key{
		{"rows", "the values by key: a number, a time of day, a date or a name", mappingOf(single())},
		{"observed", "instead of rows, a list of observed values, from which empirical draws", oneOrMore()},
		{"file", "instead of rows, a CSV or Parquet file", single()},
		{"columns", "with file: the headings of the key and of the value, or one of observed values, each with its unit, its dimension, number or text", mappingOf(single())},
		{"between", "step, the default, keeps each value until the next key; linear interpolates", choiceOf([]string{"step", "linear"})},
		{"repeat", "the period of the keys, such as 360 deg; with whole days, they count from midnight", single()},
		{"otherwise", "the value beyond the ends and for other names, or fail; by default the ends hold, and other names fail", single()},
	}
}

func listKeys() []key {
	return []key{
		{"list", "the type of its elements: the name of a message, or a type that a message's field can have", single()},
		{"max", "the most elements that it may have, up to 100,000; required", single()},
		{"by", "one or more numbers, computed from the element \"it\", by which it is kept sorted: the least first, and then the earliest", oneOrMore()},
		{"values", "the elements that it starts with", anyShape()},
	}
}

func entryKeys() []key {
	return slices.Concat([]key{
		{"template", "what the platforms are made of; required", single()},
		{"name", "the name of a single platform, by which scripts refer to it", single()},
		{"count", "how many there are; 1 by default", single()},
		{"at", "where they start: a position, a place, or an expression that is computed for each; or a file as under places, " +
			"at each of whose points count of them start", pointsShape()},
		{"in", "an area, or its name, in which each starts at a random position", anyShape()},
		{"table", "a CSV or Parquet file with a row for each platform; its columns are coordinates, name, side, group, status, " +
			"strength, signature and variables", single()},
		{"tracks", "a CSV, Parquet or GPX file of recorded tracks, each of which a platform follows", anyShape()},
		{"elements", "two-line elements, as a file or as the lines themselves; each satellite is a platform with an orbiter", oneOrMore()},
		{"walker", "a constellation of such platforms: altitude, inclination, satellites (in all), planes, phasing and spread", mappingOf(single())},
	}, trackKeys(), publicKeys(), []key{
		{"vars", "initial values of the template's variables, computed for each platform", mappingOf(anyShape())},
	})
}

// trackKeys are those that only an entry with tracks has.
func trackKeys() []key {
	return []key{
		{"columns", "with tracks: the heading in the file of id, time, a coordinate, name or a variable; none leaves one out", mappingOf(single())},
		{"max_gap", "with tracks: the time between two reports above which the platform is hidden; 30 min by default", single()},
		{"max_speed", "with tracks: the speed above which a report is not used; 400 m/s by default", single()},
	}
}
