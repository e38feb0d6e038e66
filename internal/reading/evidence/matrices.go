package evidence

import (
	"math"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Side is what the rows of a matrix are. By default they are origins.
type Side uint8

// The sides. Unsaid is that of labels which name none.
const (
	Unsaid Side = iota
	Origins
	Destinations
	Unclear
)

func (s Side) other() Side { return [...]Side{Unsaid, Destinations, Origins, Unclear}[s] }

// and joins two statements about the rows.
func (s Side) and(t Side) Side {
	if s == Unsaid || t == Unsaid || s == t {
		return max(s, t)
	}
	return Unclear
}

// Labels holds the texts around the names of a matrix that has a column for each zone.
type Labels struct {
	// Corner is the heading of the first column.
	Corner string
	// OverCorner and OverColumns are in the row above the headings.
	OverCorner, OverColumns string
	// BesideRows stands left of the names of the rows, or above them in a row of its own.
	BesideRows string
}

// Rows returns what the labels say that the rows are.
func (l Labels) Rows() Side {
	// An exit alone may be any zone, such as a junction of a motorway.
	all := strings.ToLower(l.Corner + l.OverCorner + l.OverColumns + l.BesideRows)
	hasGates := strings.Contains(all, "exit") && strings.Contains(all, "entr")
	columns := readLabel(l.OverColumns, hasGates).caption()
	beside := readLabel(l.BesideRows, hasGates).caption()
	corner := readLabel(l.Corner, hasGates)
	rows := corner.rows()
	if beside != Unsaid && len(corner.sides) == 1 && corner.sides[0] != beside {
		rows = beside // pandas writes the name of the columns into the corner.
	}
	rows = rows.and(beside).and(columns.other())
	over := readLabel(l.OverCorner, hasGates)
	switch {
	case rows != Unsaid || over.words > maxCaption:
		return rows
	case len(over.sides) == 1 && over.caption() != Unsaid:
		return Unclear // It may be merged across the columns, or head the first.
	case len(over.sides) == 2 && strings.Contains(l.OverCorner, `\`):
		return over.rows()
	}
	return Unsaid
}

// maxCaption is the most words of a label outside the corner. More make a title.
const maxCaption = 3

// label is a text that may name the sides of a matrix.
type label struct {
	words int
	// sides holds the sides that its words name, in their order, and place is the word of the first.
	sides []Side
	place int
	// isNoun is set if that word is not a preposition.
	isNoun bool
	// pointers holds "r" for each arrow or word that points to the rows, and "c" for the columns.
	pointers  string
	isStacked bool
}

var (
	// In the words of both sides, group 1 is set for a noun.
	originWord      = regexp.MustCompile(`^(?:(orig(?:ins?|ines?|en|em)?|sources?|quelle|herkomst)|from|o|von|van|fra|från)$`)
	destinationWord = regexp.MustCompile(`^(?:(dest(?:inations?|ino|inazione)?|targets?|ziel|bestemming)|to|d|nach|naar|till?|vers)$`)
	pointer         = regexp.MustCompile(`(↓|▼|⬇|\brows?\b)|→|►|▶|➡|>|\bcol(?:umn)?s?\b`)
)

func readLabel(text string, hasGates bool) label {
	text = strings.ToLower(strings.TrimSpace(text))
	l := label{isStacked: strings.Contains(text, "\n") && !strings.ContainsAny(text, `\/`)}
	for _, g := range pointer.FindAllStringSubmatch(text, -1) {
		if g[1] != "" {
			l.pointers += "r"
		} else {
			l.pointers += "c"
		}
	}
	words := strings.FieldsFunc(pointer.ReplaceAllString(text, " "), func(r rune) bool { return !unicode.IsLetter(r) })
	l.words = len(words)
	for i, word := range words {
		side, isNoun := sideOf(word, hasGates)
		if side == Unsaid || slices.Contains(l.sides, side) {
			continue
		}
		if l.sides == nil {
			l.place, l.isNoun = i, isNoun
		}
		l.sides = append(l.sides, side)
	}
	return l
}

func sideOf(word string, hasGates bool) (_ Side, isNoun bool) {
	if g := originWord.FindStringSubmatch(word); g != nil {
		return Origins, g[1] != ""
	}
	if g := destinationWord.FindStringSubmatch(word); g != nil {
		return Destinations, g[1] != ""
	}
	switch {
	case hasGates && strings.HasPrefix(word, "entr"):
		return Origins, true
	case hasGates && strings.HasPrefix(word, "exit"):
		return Destinations, true
	}
	return Unsaid, false
}

// caption returns the one side that a short label names, as "To zone" does and "Trips to work" not.
func (l label) caption() Side {
	if len(l.sides) == 1 && l.words <= maxCaption && (l.isNoun || l.place == 0 || l.place == l.words-1) {
		return l.sides[0]
	}
	return Unsaid
}

// rows returns what a label in the corner says that the rows are.
func (l label) rows() Side {
	if l.sides == nil {
		return Unsaid
	}
	first := l.sides[0]
	switch hasBoth := len(l.sides) == 2; {
	case l.pointers == "cr" && hasBoth, l.pointers == "c" && !hasBoth:
		return first.other()
	case l.pointers == "rc" && hasBoth, l.pointers == "r" && !hasBoth:
		return first
	case hasBoth && l.isStacked: // Beside a diagonal border, the upper word is that of the columns.
		return Unclear
	case hasBoth && l.pointers != "" && first == Destinations:
		return Unclear
	case hasBoth, l.place == 0, l.isNoun && l.words == 2:
		return first
	case first == Destinations && (l.isNoun || l.place == l.words-1): // "Trips to", "Trips by destination"
		return Unclear
	}
	return Unsaid
}

// NamesSide reports whether a text is a caption such as "Destination" or "From zone".
func NamesSide(text string) bool { return readLabel(text, true).caption() != Unsaid }

// NamesTotal reports whether the name of a row or a column of a matrix can only be that of a total.
func NamesTotal(name string) bool {
	return slices.Contains([]string{"total", "totals", "sum", "grand total"}, strings.ToLower(name))
}

var totalWord = regexp.MustCompile(`(?i)^(all|Σ|)$|total|^sum|gesamt|totaal`)

// IsTotal tests whether a row or column of a matrix, whose name is that of no zone, holds the sums
// of so many others. With few others, a misspelt zone could add up by chance.
func IsTotal(name string, values, sums []float64, others int) bool {
	if others < 3 && !totalWord.MatchString(name) {
		return false
	}
	for i, sum := range sums {
		// Each number may have been rounded, but small numbers must not pass for that alone.
		if math.Abs(values[i]-sum) > max(sum/1000, min(sum/10, float64(others)/2)) {
			return false
		}
	}
	return true
}

// The topics of demand. By default, trips have no time, the rows of one pair are added up, and a
// row of a table of trips is one trip.
const (
	Departures  Topic = "when the trips depart"
	SortOfRow   Topic = "the sort of each row"
	PeriodOfRow Topic = "the period of each row"
	TripCount   Topic = "a number of trips for each row"
)

// Demand returns the clues in the columns of matrices and of tables of trips.
func Demand() Clues {
	const (
		clock = `\d\d?:\d\d(:00)?( ?[ap]m)?|\d\d? ?[ap]m`
		hours = `(` + clock + `|[012]\d[0-5][05]) ?(-|–|_|to) ?(` + clock + `|[012]\d[0-5]\d)`
		hour  = `([01]?\d|2[0-4])(\.0)?`
	)
	return Clues{
		{About: Departures, All: hours},
		{About: Departures, Name: `depart|start|begin|^(hora|heure|stunde|uur|ora|uhrzeit)$|hourof`, All: clock + `|` + hour},
		{About: Departures, All: `\d\d:(00|15|30|45)(:00)?`, Unless: []string{`0[0-2]:.*`}},
		{About: SortOfRow, Name: `mode|year|scenario|purpose|period|class|type|categ|segment|date|day$|month|season|hour|^(t|min|minute|step|slot)$`,
			Unless: []string{`\d+\.\d+|\d{5,}|\d{1,3}\.\d+`}, MaxValues: 400},
		{About: PeriodOfRow, Name: `period|^(t|step|slot|timestep)$`},
		{About: PeriodOfRow, Most: `(am|pm|md|op|ip|nt|ev|ea|morning|evening|midday|night|(off|inter).?peak)( ?peak)?`},
		{About: TripCount, Name: `^(n|num|numberof)?(trips|vehicles|count|volume|demand|flow)$`,
			All: `[\d.,]+`, Unless: []string{`1(\.0*)?`}},
	}
}

// PartingColumns tests the default that the rows of one pair are added up, given the most rows that
// a pair has. It returns the columns that seem to tell such rows apart, and not to measure them or
// to describe their zones: each has a few codes.
func PartingColumns(columns []*Column, repeats int) (parting []*Column) {
	const maxCodes = 12
	if repeats < 2 {
		return nil
	}
	sorts := Demand().Find(SortOfRow, columns)
	for _, c := range columns {
		values := c.Values()
		isWords := !slices.ContainsFunc(values, whole(`[-+]?[\d.,]+(e[-+]?\d+)?`))
		isCodes := len(values) <= repeats || (isWords && len(values) <= maxCodes) || slices.Contains(sorts, c)
		if len(values) > 1 && isCodes && !notASort.MatchString(c.Name) {
			parting = append(parting, c)
		}
	}
	return parting
}

// notASort matches the headings of what describes one end of a trip, or measures the trips.
var notASort = regexp.MustCompile(`(?i)^(o|d|from|to)[ _.]|^(orig|dest)|geometry|per[ _]|dist|length|cost|^$`)

// MatrixColumns holds the headings of a matrix with a row for each pair, or "" for those it lacks.
type MatrixColumns struct{ From, To, Trips string }

// UsualColumns finds the usual headings of a matrix: those of GMNS, of AequilibraE, of TNTP's
// tables, and any single pair such as origin_taz and dest_taz.
func UsualColumns(headings []string) MatrixColumns {
	const zone = `(zone|taz|node|district|centroid)?(id|no|code)?`
	c := MatrixColumns{
		From:  soleHeading(headings, `from|origin|o`, `(o|from|orig|origin|init)`+zone, `orig.*`),
		To:    soleHeading(headings, `to|destination|d`, `(d|to|dest|destination|term)`+zone, `dest.*`),
		Trips: soleHeading(headings, `(trip|demand|flow|count|volume)s?(\(.*|\[.*)?`, `(n|num|numberof|total)?(trips|vehicles|veh)(perday)?`),
	}
	if from, to := soleHeading(headings, "i"), soleHeading(headings, "j"); c.From+c.To == "" && from != "" && to != "" {
		c.From, c.To = from, to
	}
	if c.Trips == "" && len(headings) == 3 { // Beside other columns, it may include those who walk.
		c.Trips = soleHeading(headings, "total")
	}
	return c
}

// soleHeading returns the heading that the first pattern with any match has, unless it has several.
func soleHeading(headings []string, patterns ...string) string {
	for _, pattern := range patterns {
		matches := whole(pattern)
		found := slices.DeleteFunc(slices.Clone(headings), func(h string) bool { return !matches(withoutPunctuation(h)) })
		if len(found) == 1 {
			return found[0]
		} else if len(found) > 1 {
			break
		}
	}
	return ""
}

// IsUXsim reports whether the headings are those of UXsim's demand, which has its times in seconds
// and q in vehicles per second.
func IsUXsim(headings []string) bool {
	return slices.Equal(headings, []string{"orig", "dest", "start_t", "end_t", "q"})
}

// IsDaily reports whether the heading of some trips says that they are those of a whole day.
func IsDaily(heading string) bool {
	return whole(`.*(perday|daily|24h).*|aadt`)(withoutPunctuation(heading))
}
