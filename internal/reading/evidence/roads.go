package evidence

// The topics of roads. By default, a line is a two-way main road with one lane in each direction.
const (
	OneWay     Topic = "which streets are one-way"
	SpeedLimit Topic = "the speed limits"
	Lanes      Topic = "the lanes"
)

// Roads returns the clues in the properties of lines.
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
	)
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
	}
}
