package evidence

import (
	"regexp"
	"slices"
	"strings"
)

// The topics of roads. By default, a line is a two-way main road with one lane in each direction,
// and is open to all.
const (
	OneWay         Topic = "which streets are one-way"
	SpeedLimit     Topic = "the speed limits"
	Lanes          Topic = "the lanes"
	Capacity       Topic = "the capacities"
	NotForCars     Topic = "which lines are not for cars"
	NotForBicycles Topic = "which lines are not for bicycles"
	NotForWalking  Topic = "which lines are not for walking"
)

// className matches the names of the properties that say what kind of thing a line is.
const className = `class|klass|typ|kind|categ|func|code|desc|feat|hier|layer|nature|mtfcc|use$|` +
	`(high|rail|water)way$`

// Roads returns the clues in the properties of lines, and in the columns of links.
func Roads() Clues {
	const (
		maxCodes      = 10
		directionName = `direct|^dir($|code|of|trav|flow)|dir$|(traf|traffic|travel)flow|^flow$|` +
			`^sens($|cir|de)|senso|sentido|richtung|richting`
		// directionCode matches the values that can stand for a direction: not bearings or counts.
		directionCode = `-?\d|-?9+|\D.*|\d\D+`
		twoWay        = `0|no?|false|b|both|two.?way`
		// compassPoint matches the part of an address in "N Main St".
		compassPoint = `[nsew]|[ns][ew]|(north|south)?(east|west)?`
		// aboveZero matches a number other than 0, which may have a unit.
		aboveZero = `[-+]?[0.]*[1-9][\d.]*( .*)?`
		postcode  = `\d{5}` // CAP in Italy
	)
	// ofAnyWay also matches a name with a unit, and one for a single direction as in Cap_AB.
	ofAnyWay := func(name string) string { return `^(ab|ba)?(` + name + `)(ab|ba)?([(\[].*)?$` }
	return Clues{
		{About: OneWay, Name: `(two|2)way`},
		{About: OneWay, Name: `(one|1)way|einbahn|sensunique|sensounico`, Unless: []string{twoWay}},
		{About: OneWay, Some: []string{"FT", "TF"}, MaxValues: maxCodes}, // as ArcGIS writes them
		{About: OneWay, Name: directionName, All: directionCode, Unless: []string{twoWay, compassPoint},
			MaxValues: maxCodes},
		{About: SpeedLimit, Some: []string{aboveZero},
			Name: `(speed|spd)(lim|mph|kph|kmh)|(max|posted|post)(speed|spd)|^(speed|mph)$`},
		{About: Lanes, Some: []string{aboveZero},
			Name: `^(n|no|nb|nbr|num|number|total|travel|thru|through)(of)?lanes?$|^lanes?(count|cnt|num|total)$`},
		{About: SpeedLimit, Some: []string{aboveZero}, Name: ofAnyWay(`(free|freeflow|ff)?(speed|spd)`)},
		{About: Lanes, Some: []string{aboveZero}, Name: ofAnyWay(`(n|num|perm)?lanes`)},
		{About: Capacity, Some: []string{aboveZero}, Name: `^cap$`, Unless: []string{postcode}},
		{About: Capacity, Some: []string{aboveZero}, Name: `^(ab|ba)cap([(\[]|$)|^cap(ab|ba)?[(\[]|^cap(ab|ba)$`},
		{About: Capacity, Some: []string{aboveZero},
			Name: ofAnyWay(`capacity?|(link|road|hourly|total)cap(acity)?|cap(acity)?(vph|hr|(per)?hour|perh)`)},
	}
}

// classClues returns the clues to a city's own classes that a profile must keep off. Codes such as
// S1710 are those of the US Census.
func classClues() (clues Clues) {
	const (
		maxClasses = 60
		noRoads    = `rail(way|road)?s?|tram(way)?|subway|river|creek|stream|canal|shoreline|ferry|` +
			`(hydro|power).?line|boundary|proposed|unbuilt|paper street|[rhlp][1-4]0\d\d|` +
			`(eisen|straßen)bahn|voie ferrée`
		steps = `steps|step street|stair(s|way|case)?|s1720|treppe|escaliers?|escaleras?`
		walks = `foot.?(way|path|bridge)|walk.?way|(side|board|cross)walk|pedestrian|bridle.?way|s1710|s1830|` +
			`(fu(ß|ss)|geh)weg|voetpad|peatonal`
		paths = `(path(way)?|trail)s?|cycle.?(way|path|track)|bike.?(path|trail)|greenway|` +
			`non.?(motori[sz]ed|vehicular)|s1820|radweg|fietspad|sentier|piste cyclable|sendero`
		motorways = `motorway|freeway|expressway|interstate|s1100|autobahn|autoroute|autopista`
	)
	for _, barred := range []struct {
		about Topic
		words []string
	}{
		{NotForCars, []string{noRoads, steps, walks, paths}},
		{NotForBicycles, []string{noRoads, steps, walks, motorways}},
		{NotForWalking, []string{noRoads, motorways}},
	} {
		word := "(" + strings.Join(barred.words, "|") + ")"
		alone := Clue{About: barred.about, Some: []string{word}, MaxValues: maxClasses}
		amongOthers := alone
		amongOthers.Name = className
		amongOthers.Some = []string{`(.{0,30}[^\pL])?` + word + `([^\pL].{0,30})?`}
		clues = append(clues, alone, amongOthers)
	}
	return clues
}

// Barring returns the properties whose words show a city's own classes that a profile must keep
// off. The topic is NotForCars, NotForBicycles or NotForWalking.
func Barring(about Topic, columns []*Column) []*Column {
	// otherName matches the properties that name a line, or tell what lies beside or under it.
	otherName := regexp.MustCompile(`(?i)name|label|title|^(street|road|from|to)$|bike|cycl|sidewalk|` +
		`cross|under|over|left|right|surf|suffix`)
	// The end of a street's name may be Trail or Path as well.
	isAddressPart := whole(`ave?|avenue|blvd|boulevard|st|rd|dr|drive|ln|ct|court`)
	return slices.DeleteFunc(classClues().Find(about, columns), func(c *Column) bool {
		return otherName.MatchString(withoutPunctuation(c.Name)) || c.Count(isAddressPart) > 0
	})
}

// Lines is what the properties of a file of roads say.
type Lines struct {
	// Count is the number of lines.
	Count int
	// FromOSM is set if the lines have the IDs of ways of OpenStreetMap.
	FromOSM bool
	// FromGeofabrik is set for an export in which F and T are directions, not truth values.
	FromGeofabrik bool
	// IsRoad reports whether a value is one of OpenStreetMap's classes of roads and paths. IsKnown
	// also holds for its other classes, such as proposed.
	IsRoad, IsKnown func(value string) bool
}

// IsOdd reports whether so many rows of a property are only the few odd values that every export of
// OpenStreetMap has.
func (l Lines) IsOdd(c *Column, rows int) bool {
	return rows == 0 || (l.FromOSM && 20*rows <= c.Filled())
}

// GivesClasses reports whether a property holds OpenStreetMap's classes, whatever its name.
func (l Lines) GivesClasses(c *Column) bool {
	if 2*c.Count(l.IsRoad) <= l.Count || !l.IsOdd(c, c.Filled()-c.Count(l.IsKnown)) {
		return false
	}
	// A single value may be something else, such as the use of the land.
	return len(c.rows) > 1 || regexp.MustCompile(className).MatchString(withoutPunctuation(c.Name))
}

// HasOwnClasses reports whether a property that is named like OpenStreetMap's classes holds others,
// as a city's fclass does.
func (l Lines) HasOwnClasses(c *Column) bool {
	isTag := regexp.MustCompile(`^[a-z][a-z_;: ]*$`).MatchString
	others := c.Count(func(value string) bool { return !l.IsKnown(value) && !isTag(value) })
	return 2*c.Count(l.IsKnown) < c.Filled() || !l.IsOdd(c, others)
}

// The meanings of a code for directions, as values of the tag oneway.
const (
	along    = "yes"
	Against  = "-1"
	bothWays = "no"
	Closed   = "closed"
)

// Directions returns the meanings of the codes in a property about one-way streets. It leaves out
// the codes that may have several meanings.
func (l Lines) Directions(c *Column) map[string]string {
	name := strings.ToLower(withoutPunctuation(c.Name))
	has := func(pattern string) bool { return c.Count(whole(pattern)) > 0 }
	meanings := map[string]string{}
	read := func(pattern, meaning string) {
		is := whole(pattern)
		for value := range c.rows {
			if is(value) {
				meanings[value] = meaning
			}
		}
	}
	if regexp.MustCompile(`bike|bicy|cycl|bus|truck|park|ped|addr`).MatchString(name) {
		return meanings // The directions may be those of some traffic only.
	}
	read(`ft|from.?to|forward|same direction|sens direct`, along)
	read(`tf|to.?from|backward|opposite direction|sens inverse`, Against)
	// Without B, T and F may be true and false. Without T, B may be backward.
	if (has("b") && (has("t") || c.Name == "oneway")) || l.FromGeofabrik {
		read("f", along)
		read("t", Against)
	}
	if len(meanings) == 0 {
		const yes, no = `y|yes|true|1`, `n|no|false|0`
		if (name == "oneway" || name == "isoneway") && c.Count(whole(yes+"|-1|"+no)) == c.Filled() {
			read(yes, along)
			read("-1", Against)
			read(no, bothWays)
		}
		return meanings
	}
	const twoWay = `b|both(.?(ways|directions))?|tw|(two|2).?way|bi.?directional|double sens`
	read(twoWay, bothWays)
	read("nv", Closed) // non-vehicular
	// N is "no travel" to ArcGIS, which leaves two-way streets empty, and "not one-way" to others.
	switch n := c.Count(whole("n")); {
	case len(meanings)+1 < len(c.rows): // Beside unknown codes, it may be north.
	case 2*n > l.Count && !has(twoWay):
		read("n", bothWays)
	case has(twoWay) || n < l.Count-c.Filled():
		read("n", Closed)
	}
	return meanings
}

// ListsDirections tests the default that a line is two-way. If most lines have a reversed
// duplicate, each line may be one direction, and those without a duplicate one-way streets.
func ListsDirections(paired, lone int) bool { return lone > 0 && lone < paired }

// IsUnsplit reports whether so many dead ends touch a line between its vertices that the file does
// not split its lines at junctions.
func IsUnsplit(touching, deadEnds int) bool { return 20*touching > deadEnds }

// NearMiss is the widest gap, in metres, between a dead end and another line that counts as
// evidence.
const NearMiss = 5

// MissedJunctions tests the default that dead ends are real. gaps holds the metres to another line
// of each dead end that has one within NearMiss. If too many are that close to be chance, the
// result is how many lie within so many metres. Otherwise it is 0.
func MissedJunctions(gaps []float64, deadEnds int) (count int, metres float64) {
	// In exact maps with footways, up to 7 % of the dead ends lie within 2 m, and 22 % within 5 m.
	const fewest = 3
	for _, limit := range []struct {
		metres  float64
		percent int
	}{{NearMiss, 50}, {2, 20}} {
		count = 0
		for _, gap := range gaps {
			if gap <= limit.metres {
				count++
			}
		}
		if count >= fewest && 100*count > limit.percent*deadEnds {
			return count, limit.metres
		}
	}
	return 0, 0
}
