package evidence

import (
	"math"
	"regexp"
	"slices"
	"strings"
)

// This file tests the defaults of a table of links: that each row is a two-way road, that a
// capacity is that of all lanes, and that lengths and speeds have the units that are said.

// LinkDirections returns the meanings of the codes in a column about the directions of links:
// whether a row leads from its first node to its second (0), and back (1). It leaves out the codes
// that may have several meanings.
func LinkDirections(c *Column, listing Listing) map[string][2]bool {
	const (
		yes = `true|yes|on|1|t|y|1\.0|wahr|vrai|verdadero|verdadeiro|vero|waar`
		no  = `false|no|off|0|f|n|0\.0|falsch|faux|falso|onwaar`
	)
	meanings := Lines{Count: listing.Rows}.Directions(c)
	read := func(pattern, meaning string) {
		is := whole(pattern)
		for value := range c.rows {
			if is(value) && meanings[value] == "" {
				meanings[value] = meaning
			}
		}
	}
	hasLetters := c.Count(whole(`ft|tf|b`)) > 0 // Beside these, N, T and F need not be truth values.
	readTruth := func(ifTrue, ifFalse string) {
		if !hasLetters {
			read(yes, ifTrue)
			read(no, ifFalse)
		}
	}
	read(`both`, bothWays)
	switch strings.ToLower(withoutPunctuation(c.Name)) {
	case "oneway", "directed":
		readTruth(along, bothWays)
		read(`-1(\.0)?`, Against)
	case "twoway":
		readTruth(bothWays, along)
	default:
		// Where each direction has its row, such numbers tell the two rows apart.
		isSigned := c.Count(whole(`-?1(\.0)?|0(\.0)?|\D.*`)) == c.Filled()
		if isSigned && (!listing.IsByDirection() || c.Count(whole(`1(\.0)?`)) == c.Filled()) {
			read(`1(\.0)?`, along)
			read(`-1(\.0)?`, Against)
			read(`0(\.0)?`, bothWays)
		}
	}
	ways := map[string][2]bool{}
	for value, meaning := range meanings {
		if meaning != Closed {
			ways[value] = [2]bool{meaning != Against, meaning != along}
		}
	}
	return ways
}

// TellingDirections returns the columns of a table of links that seem to say which are one-way.
func TellingDirections(columns []*Column) []*Column {
	clues := append(Roads(), Clue{About: OneWay, Name: `bidi|both(ways|dir)`, MaxValues: 2})
	return clues.Find(OneWay, columns)
}

// Listing counts how the rows of a table of links pair up.
type Listing struct {
	Rows int
	// Reversed counts the rows for which another row has the same ends in reverse.
	Reversed int
	// Repeated counts those of them whose reverse row says nothing new.
	Repeated int
}

// IsByDirection reports whether a table has a row for each direction. A table of two-way roads
// lists a road again only to give its way back other values, and so for few roads.
func (l Listing) IsByDirection() bool {
	const twoPairs = 4
	return (l.Reversed >= twoPairs && 2*l.Reversed > l.Rows) || (l.Repeated >= twoPairs && 10*l.Repeated >= l.Rows)
}

// Unit is a unit in which networks have their lengths or speeds. Its Size is in metres, or in m/s.
// The zero Unit is unknown.
type Unit struct {
	Name string
	Size float64
}

const (
	foot = 0.3048
	mile = 1609.344
)

func lengthUnits() []Unit { return []Unit{{"m", 1}, {"ft", foot}, {"km", 1000}, {"mi", mile}} }

// Span is the length that a table gives a link, and the length of the link's line.
type Span struct{ Stated, Drawn float64 }

// Spans holds the links of a network. Those that lack one of the two lengths do not count.
type Spans []Span

// The greatest ratios of a typical link's length to its line. Rounding may make it 5 % shorter.
const (
	// winding leaves kilometres and miles apart.
	winding = 1.45
	// plain is for a test that many factors could pass by chance.
	plain = 1.15
	// straight is for kilometres that are read as miles: a few roads can all wind by that factor.
	straight = 1.03
)

// fit reports whether most stated lengths, times a factor, are those of the lines.
func (spans Spans) fit(factor, greatest float64, fewest int) bool {
	var fitting, all int
	for _, s := range spans {
		if s.Stated > 0 && s.Drawn > 0 {
			all++
			if ratio := s.Stated * factor / s.Drawn; ratio >= 0.95 && ratio <= greatest {
				fitting++
			}
		}
	}
	return fitting >= fewest && 2*fitting > all
}

// LengthUnit returns the unit in which the stated lengths fit lines that are measured in metres.
func (spans Spans) LengthUnit() Unit {
	for _, u := range lengthUnits() {
		if spans.fit(u.Size, winding, 1) {
			return u
		}
	}
	return Unit{}
}

// PlaneUnits is LengthUnit for lines whose coordinates may be metres or feet. stated is the size of
// the unit that the file names for its lengths, or 0; it decides if both are in the same unit.
func (spans Spans) PlaneUnits(stated float64) (coordinates, lengths Unit) {
	var found [][2]Unit
	for _, c := range lengthUnits()[:2] {
		for _, l := range lengthUnits() {
			if !spans.fit(l.Size/c.Size, plain, 1) {
				continue
			} else if l.Is(stated) {
				return c, l
			}
			found = append(found, [2]Unit{c, l})
		}
	}
	if len(found) != 1 {
		return Unit{}, Unit{}
	}
	return found[0][0], found[0][1]
}

// Is reports whether a size is that of the unit. The kinds of feet count as one.
func (u Unit) Is(size float64) bool { return math.Abs(size-u.Size) < u.Size/1000 }

// Mistaken tests lengths that have been converted to metres. If they fit the lines only by the
// factor between two units, it returns the unit that was meant, and the one that was read.
func (spans Spans) Mistaken() (meant, read Unit, isMistaken bool) {
	const fewest, many = 3, 8
	for _, read := range lengthUnits() {
		for _, meant := range lengthUnits() {
			greatest := plain
			if meant.Name == "km" && read.Name == "mi" && len(spans) < many {
				greatest = straight
			}
			if meant != read && spans.fit(meant.Size/read.Size, greatest, fewest) {
				return meant, read, true
			}
		}
	}
	return Unit{}, Unit{}, false
}

// TooShort counts the links whose lines are over a hundred times as long as is stated in metres.
func (spans Spans) TooShort() (count int) {
	for _, s := range spans {
		if s.Stated > 0 && s.Drawn > 100*s.Stated {
			count++
		}
	}
	return count
}

// SpeedUnitBeside returns the unit of speed that goes with a unit of length, unless the speeds
// speak against it. The format GMNS pairs them so.
func SpeedUnitBeside(lengthUnit float64, speeds []float64) Unit {
	if lengthUnit == 0 {
		return Unit{}
	} else if (Unit{Size: mile}).Is(lengthUnit) || (Unit{Size: foot}).Is(lengthUnit) {
		if 10*count(speeds, func(x float64) bool { return x > 85 }) > len(speeds) {
			return Unit{}
		}
		return Unit{"mph", mile / 3600}
	}
	// Limits such as 25 and 35 are posted in miles, and speeds such as 13.9 are in m/s.
	isPostedInMiles := func(x float64) bool { return x > 20 && math.Mod(x, 10) == 5 }
	isMetresASecond := func(x float64) bool { return x < 20 || (x < 37 && x != math.Floor(x)) }
	// Most links may have the default of a tool, beside a few with posted limits.
	if 50*count(speeds, isPostedInMiles) > len(speeds) || 2*count(speeds, isMetresASecond) > len(speeds) {
		return Unit{}
	}
	return Unit{"km/h", 1 / 3.6}
}

func count(list []float64, is func(float64) bool) (n int) {
	for _, x := range list {
		if is(x) {
			n++
		}
	}
	return n
}

// Capacities collects the capacities of links, in vehicles an hour, as their table has them.
type Capacities struct {
	// single holds those of links with one lane, and wide those of the others.
	single, wide []float64
	// shared holds each of wide, divided by its lanes.
	shared []float64
	// byWhole and byLane group the links by their kind and their capacity, whole or divided.
	byWhole, byLane widths
}

// widths holds the lanes of the links in each group.
type widths map[widthKey][]float64

type widthKey struct {
	kind     string
	capacity float64
}

// mixed counts the links in the groups that have links of different widths.
func (w widths) mixed() (links int) {
	for _, lanes := range w {
		if slices.Min(lanes) < slices.Max(lanes) {
			links += len(lanes)
		}
	}
	return links
}

// AddOfKind is Add for a link whose kind of road is known.
func (c *Capacities) AddOfKind(kind string, capacity, lanes float64) {
	if c.byWhole == nil {
		c.byWhole, c.byLane = widths{}, widths{}
	}
	if capacity > 0 && lanes >= 1 {
		whole, lane := widthKey{kind, capacity}, widthKey{kind, capacity / lanes}
		c.byWhole[whole] = append(c.byWhole[whole], lanes)
		c.byLane[lane] = append(c.byLane[lane], lanes)
	}
	c.Add(capacity, lanes)
}

// Add notes a link, unless one of its values is unknown.
func (c *Capacities) Add(capacity, lanes float64) {
	if capacity > 0 && lanes == 1 {
		c.single = append(c.single, capacity)
	} else if capacity > 0 && lanes >= 2 {
		c.wide = append(c.wide, capacity)
		c.shared = append(c.shared, capacity/lanes)
	}
}

const (
	// mostPerLane is more vehicles than a lane carries in an hour.
	mostPerLane = 2500
	// fewestCapacities is how many links of a width it takes to show what is typical.
	fewestCapacities = 5
)

// median returns NaN for too few values, which then pass no test.
func median(values []float64) float64 {
	if len(values) < fewestCapacities {
		return math.NaN()
	}
	slices.Sort(values)
	return values[len(values)/2]
}

// SeemPerLane reports whether further lanes add little or nothing to the capacities.
func (c *Capacities) SeemPerLane() bool {
	single := median(c.single)
	return single <= mostPerLane && median(c.wide) <= min(mostPerLane, 1.3*single)
}

// ArePerLink reports whether the capacities can only be those of all lanes together: they are
// possible only once they are divided, or each kind of road has them in proportion to its lanes.
func (c *Capacities) ArePerLink() bool {
	if !(median(c.shared) <= mostPerLane) || median(c.single) > mostPerLane {
		return false
	}
	isProportional := c.byLane.mixed() >= len(c.wide) && c.byLane.mixed() > 10*c.byWhole.mixed()
	return median(c.wide) > mostPerLane || isProportional
}

// ExceedLanes reports whether the capacities are too high for an hour, however they are read.
func (c *Capacities) ExceedLanes() bool { return median(c.shared) > mostPerLane }

// Users returns who is meant by a word in a list of allowed uses: a text that holds each of cars,
// bicycles and walking that is. It is empty for other traffic, such as buses.
func Users(word string) (users string, isKnown bool) {
	for _, u := range [][2]string{
		{`all|any`, "cars bicycles walking"},
		{`a|c|p|autos?|automobiles?|cars?|sov|da|drive|passenger|motor.?vehicles?|vehicles?`, "cars"},
		{`b|bikes?|bicycles?|cycle|cycling`, "bicycles"},
		{`w|walk(ing)?|foot|ped(estrians?)?`, "walking"},
		{`t|none|bus(es)?|transit|pt|(light.?)?rail(way)?|train|tram|subway|metro|ferry|aeroway|taxi|` +
			`trucks?|freight|hgv|hov\d?\+?|sr\d\+?|ride|e.?(bike|scoot(er)?)|artificial|stop\w*`, ""},
	} {
		if regexp.MustCompile(`^(?:` + u[0] + `)$`).MatchString(word) {
			return u[1], true
		}
	}
	return "", false
}

// FacilityClass returns the class of OpenStreetMap for a model's own kind of facility that is not
// open to all: "no" for what is no road. It returns "" for any other kind.
func FacilityClass(kind string) string {
	for _, c := range [][2]string{
		{`(side|cross)walk|walk(way|ing)?|foot.?path|stairs`, "footway"},
		{`bike.?(way|path|lane)?|cycle.?(path|track)`, "cycleway"},
		{`trail|shared.?use.?path`, "path"},
		{`freeway|interstate|expressway`, "motorway"},
		{`(light.?|mono)?rail(way|road)?|tram|subway|metro|funicular|narrow.?gauge|transit|bus(.?(way|lane))?|` +
			`aeroway|helipad|runway|taxiway|apron`, "no"},
	} {
		if whole(c[0])(kind) {
			return c[1]
		}
	}
	return ""
}

// WayOf returns "_ab" for a column that is named as one for the way along a row, "_ba" for the way
// back, and otherwise "".
func WayOf(c *Column) string {
	name, _, _ := strings.Cut(strings.ReplaceAll(c.Name, "[", "("), "(")
	name = strings.ToLower(withoutPunctuation(name))
	for _, way := range []string{"ab", "ba"} {
		if strings.HasPrefix(name, way) || strings.HasSuffix(name, way) {
			return "_" + way
		}
	}
	return ""
}

// ToRead chooses among columns about one topic: the first, and its twin for the other direction.
func ToRead(found []*Column) []*Column {
	for _, c := range found {
		if first, way := WayOf(found[0]), WayOf(c); first != "" && way != "" && way != first {
			return []*Column{found[0], c}
		}
	}
	return found[:min(len(found), 1)]
}

// NamingNodes returns the column of a table of nodes that has far more of the links' ends than the
// column of names does, or nil.
func NamingNodes(columns []*Column, names *Column, isEnd func(string) bool) (best *Column) {
	most := 2 * names.Count(isEnd)
	for _, c := range columns {
		if ends := c.Count(isEnd); ends > most && c.Filled() == len(c.rows) {
			best, most = c, ends
		}
	}
	return best
}
