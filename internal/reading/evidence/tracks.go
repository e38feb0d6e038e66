package evidence

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// IsTimeOfPosition reports whether a heading names the time at which a row's position was measured.
// A receiver repeats the last position in later rows.
func IsTimeOfPosition(heading string) bool {
	return isOneOf(heading, "lastposition", "lastposupdate", "timeposition", "positiontime", "fixtime")
}

// IsAgeOfPosition reports whether a heading names the seconds since the position was measured.
func IsAgeOfPosition(heading string) bool { return isOneOf(heading, "seenpos") }

// IsGroundFlag reports whether a heading names a flag that an aircraft is on the ground.
func IsGroundFlag(heading string) bool { return isOneOf(heading, "onground", "isonground", "ground") }

// SetsGroundFlag reports whether a value of such a flag means the ground. BaseStation writes -1.
func SetsGroundFlag(value string) bool {
	switch strings.ToLower(value) {
	case "true", "t", "yes", "y", "1", "1.0", "-1", "g", "ground":
		return true
	}
	return false
}

// IsGround reports whether a cell has the word that ADS-B writes in place of an altitude.
func IsGround(value string) bool { return strings.EqualFold(value, "ground") }

// IsAltitude reports whether the words of a heading, in lower case, name the altitude of a track.
func IsAltitude(words []string) bool {
	altitude := regexp.MustCompile(`^((geo|baro|gps)?alt(itude)?|height|elev(ation)?)$`)
	other := regexp.MustCompile(`^(accura|err|rate|nav|selected|target|wave|antenna|max|min|geoid|gain)`)
	return slices.ContainsFunc(words, altitude.MatchString) && !slices.ContainsFunc(words, other.MatchString)
}

// IsHemisphere reports whether a heading names the letter that gives an axis, lat or lon, its sign.
func IsHemisphere(heading, axis string) bool {
	letters := map[string]string{"lat": "ns", "lon": "ew"}[axis]
	return letters != "" &&
		isOneOf(strings.ReplaceAll(heading, "/", ""), letters, letters+"indicator", axis+"dir", axis+"hemisphere")
}

// IsNegativeHemisphere reports whether such a letter is that of the south or the west.
func IsNegativeHemisphere(value string) bool {
	return strings.EqualFold(value, "S") || strings.EqualFold(value, "W")
}

// isOneOf compares a text without its case and punctuation.
func isOneOf(text string, forms ...string) bool {
	return slices.Contains(forms, strings.ToLower(withoutPunctuation(text)))
}

// Coordinates returns the numbers of a position in one cell, such as "47.5, 9.5" or, in well-known
// text, "POINT (9.5 47.5)". n is 2 or 3, or 0 for any other text.
func Coordinates(text string) (numbers [3]string, n int) {
	if isWellKnownText(text) {
		_, text, _ = strings.Cut(text, "(")
	}
	isBetween := func(c rune) bool { return c == ',' || c == ';' || c == ' ' }
	for number := range strings.FieldsFuncSeq(strings.Trim(text, "()[] "), isBetween) {
		x, err := strconv.ParseFloat(number, 64)
		if n == len(numbers) || err != nil || math.IsNaN(x) || math.IsInf(x, 0) {
			return [3]string{}, 0
		}
		numbers[n] = number
		n++
	}
	if n < 2 {
		return [3]string{}, 0
	}
	return numbers, n
}

// isWellKnownText is false for POINT M, whose third number is no altitude.
func isWellKnownText(text string) bool {
	word, _, hasBracket := strings.Cut(text, "(")
	word = word[strings.IndexByte(word, ';')+1:] // PostGIS begins with SRID=4326;
	return hasBracket && isOneOf(word, "point", "pointz")
}

// Positions is what a column shows about positions in one cell.
type Positions struct {
	// Axes is the number of coordinates in most cells, or 0 if the column has no positions.
	Axes int
	// Order holds the names of the coordinates on the earth. It is nil unless there is one meaning.
	Order []string
	// IsNamed is set if the heading says that these are positions, and not velocities or sizes.
	IsNamed bool
}

// PositionsIn tests whether the values of a column are positions.
func PositionsIn(c *Column) (p Positions) {
	count := func(passes func(numbers [3]string, n int) bool) int {
		return c.Count(func(value string) bool { return passes(Coordinates(value)) })
	}
	all := c.Count(func(value string) bool { return strings.ContainsAny(value, "0123456789") })
	wellKnown := c.Count(isWellKnownText)
	for axes := 2; axes <= 3; axes++ {
		if 2*count(func(_ [3]string, n int) bool { return n == axes }) > all {
			p.Axes = axes
		}
	}
	// Without a point, 12,5 is one number.
	hasPoint := func(value string) bool { return strings.Count(value, ".") >= 2 }
	if p.Axes == 0 || (wellKnown == 0 && c.Count(hasPoint) == 0) {
		return Positions{}
	}
	noLatitudes := func(axis int) int {
		return count(func(numbers [3]string, _ int) bool {
			x, _ := strconv.ParseFloat(numbers[axis], 64)
			return math.Abs(x) > 90
		})
	}
	name := strings.ToLower(c.Name)
	lat, lon := strings.Index(name, "lat"), max(strings.Index(name, "lon"), strings.Index(name, "lng"))
	namesBoth := lat >= 0 && lon >= 0
	p.IsNamed = namesBoth || regexp.MustCompile(`pos|loc|coord|geom|wkt|point|shape|gps`).MatchString(name)
	switch {
	case 2*wellKnown > all:
		p.Order = []string{"lon", "lat", "alt"}[:p.Axes]
	case p.Axes == 3: // The third number may be an altitude in any unit, or an accuracy.
	case namesBoth && lat < lon, !namesBoth && noLatitudes(0) == 0 && 10*noLatitudes(1) > all:
		p.Order = []string{"lat", "lon"}
	case namesBoth, noLatitudes(1) == 0 && 10*noLatitudes(0) > all:
		p.Order = []string{"lon", "lat"}
	}
	return p
}
