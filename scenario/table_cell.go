package scenario

import (
	"fmt"
	"iter"
	"reflect"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// cellParser turns the text of a cell into the value of its column. It reports nothing.
type cellParser struct {
	header    *tableHeader
	body      *tableBody
	calendar  *calendar
	spellings spellings
	// proven holds the decimal marks that the table's numbers prove. It is valid once surveyed is
	// set.
	proven   quantity.Marks
	surveyed bool
}

func newCellParser(body *tableBody, dates *calendar, seen spellings) *cellParser {
	p := &cellParser{header: body.header, body: body, calendar: dates, spellings: seen}
	if p.header.source.facts().hasPoint {
		for _, c := range p.header.columns {
			c.proven = quantity.DecimalPoint
		}
		p.surveyed = true
	}
	return p
}

// copyFor returns a parser for a copy of the body. It has seen no spellings, knows the decimal
// marks that p knows, and shares the calendar, which it only reads.
func (p *cellParser) copyFor(body *tableBody) *cellParser {
	own := *p
	own.header, own.body = body.header, body
	if p.spellings != nil {
		own.spellings = spellings{}
	}
	return &own
}

// cellNumeral is like quantity.NewNumeral, but also accepts the accounting forms of negative
// numbers, (5) and 5-, and the '5 of a number that a spreadsheet stores as text.
func cellNumeral(text string) quantity.Numeral {
	inner, bracket := strings.CutPrefix(strings.TrimPrefix(text, "'"), "(")
	n := quantity.NewNumeral(inner)
	switch {
	case n.Sign == "" && n.Body != "" && ((bracket && n.Rest == ")") || (!bracket && n.Rest == "-")):
		return quantity.Numeral{Sign: "-", Body: n.Body}
	case bracket:
		return quantity.Numeral{Rest: text}
	}
	return n
}

// cachedValue is value with a cache for columns whose unit is converted. Exact conversion is slow,
// and many such columns, like speed limits, have few different values.
func (p *cellParser) cachedValue(c *column, text string) (reflect.Value, *fault) {
	const maxCached = 32
	if v, known := c.converted[text]; known {
		return v, nil
	}
	v, fault := p.value(c, text)
	if fault == nil && c.converts() && len(c.converted) < maxCached {
		if c.converted == nil {
			c.converted = map[string]reflect.Value{}
		}
		c.converted[strings.Clone(text)] = v
	}
	return v, fault
}

// value parses one cell. It returns an invalid reflect.Value if the field keeps its zero value.
func (p *cellParser) value(c *column, text string) (v reflect.Value, _ *fault) {
	if !utf8.ValidString(text) {
		return v, faultf("save the table as UTF-8", "%s is not valid UTF-8", quote(text))
	}
	if c.kind != textField || len(c.enum) > 0 {
		text = strings.TrimSpace(text)
	}
	switch given := !c.isMissing(text); {
	case given && c.time == timeStamp && c.unit == "" && roundedUnixTime.MatchString(text):
		return v, faultf("export the times with all their digits", "%s looks like a Unix time that has been rounded", quote(text))
	case given && c.dated:
		return p.date(c, text)
	case given && c.numeric() && c.isLength(text):
		return p.number(c, text)
	case given && c.numeric():
		return p.number(c, p.calendar.elapsed(c.field, text))
	case given:
		return c.parse(p.spellings.first(text), true)
	case c.parsedDefault.IsValid():
		return c.parsedDefault, nil
	case c.hasDefault && c.defaultText != "":
		v, fault := c.parse(c.defaultText, true)
		if fault == nil {
			c.parsedDefault = v
		}
		return v, fault
	case c.optional || (c.kind == textField && !c.key && len(c.enum) == 0):
		return v, nil
	}
	return v, faultf(c.cellHelp(), "the cell is empty")
}

func (f *field) cellHelp() string {
	if f.measure.Name != "" {
		return fmt.Sprintf("expected a number in %s, or with its unit", f.measure.Name)
	}
	return f.help()
}

// spellings maps Unicode-normalized text to the first spelling seen of it. Accents may be combining
// characters in one cell and precomposed in another. A nil map remembers nothing, and takes the
// normalized spelling for the first.
type spellings map[string]string

// agrees reports whether all texts that both know have the same spelling.
func (s spellings) agrees(other spellings) bool {
	for normal, spelling := range other {
		if first, known := s[normal]; known && first != spelling {
			return false
		}
	}
	return true
}

// first returns the first spelling seen of text. The result is a copy, so that a row does not keep
// the whole file in memory.
func (s spellings) first(text string) string {
	text = strings.Clone(text)
	if utf8.RuneCountInString(text) == len(text) {
		return text
	}
	key := norm.NFC.String(text)
	if s == nil {
		return key
	}
	if s[key] == "" {
		s[key] = text
	}
	return s[key]
}

func (p *cellParser) number(c *column, text string) (reflect.Value, *fault) {
	if c.countsDurations() {
		text = p.header.counted(c, text)
	}
	// Fast path for the typical cell of a large table, which the rest would leave as it is.
	decimals, ok := quantity.PlainDecimals(strings.TrimPrefix(text, "-"))
	if ok && !c.converts() && (decimals != 3 || c.stored.isTyped || (p.surveyed && c.proven == quantity.DecimalPoint)) {
		return c.parse(text, true)
	}
	if c.isBearing {
		if degrees, ok := quantity.ReadCompass(text); ok {
			return c.parse(fmt.Sprint(degrees), true)
		}
	}
	n := cellNumeral(text)
	var mark quantity.Marks
	if n.ValidMarks() == quantity.EitherMark {
		mark = p.decimalMark(c, n)
	}
	return c.number(n, mark)
}

// decimalMark returns the decimal mark for an ambiguous number such as 1.234 or 1,234. It returns
// EitherMark if the table does not settle the question.
func (p *cellParser) decimalMark(c *column, n quantity.Numeral) quantity.Marks {
	if c.stored.isTyped {
		return quantity.DecimalPoint
	}
	table := p.surveyMarks()
	decimal, commas := n.AsDecimal(), p.body.separator() == ','
	thousands := quantity.EitherMark &^ decimal
	switch {
	case c.proven != 0:
		return c.proven
	case table == thousands:
		return thousands
	case c.mustBeWhole(n) && !c.converts():
		if commas && table&quantity.DecimalComma == 0 && decimal == quantity.DecimalComma {
			return quantity.DecimalPoint
		}
		return quantity.EitherMark
	case table != 0:
		return table
	case commas && decimal == quantity.DecimalPoint:
		return decimal
	}
	if _, outOfRange := c.number(n, thousands); outOfRange != nil && c.measure.Dimension == quantity.Angle {
		return decimal
	}
	return quantity.EitherMark
}

// surveyMarks finds, once, which decimal marks the numbers of each column prove, and returns them
// all.
func (p *cellParser) surveyMarks() quantity.Marks {
	if !p.surveyed {
		p.addMarks(p.marksIn(p.body.rows))
		p.surveyed = true
	}
	return p.proven
}

// columnMarks holds the decimal marks that some rows prove, in the order of tableHeader.columns.
type columnMarks []quantity.Marks

func (p *cellParser) addMarks(proven columnMarks) {
	for i, c := range p.header.columns {
		c.proven |= proven[i]
		p.proven |= proven[i]
	}
}

func (p *cellParser) marksIn(rows iter.Seq[[]cell]) columnMarks {
	proven := make(columnMarks, len(p.header.columns))
	// Spreadsheets separate with semicolons where the comma is the decimal mark.
	usual := quantity.DecimalPoint
	if p.body.separator() == ';' {
		usual = quantity.DecimalComma
	}
	for row := range rows {
		for i, c := range p.header.columns {
			if text := c.in(row).Text; !c.numeric() || quantity.Digits(text) == len(text) {
				continue
			}
			n := cellNumeral(c.in(row).Text)
			if m := n.ValidMarks(); m != quantity.EitherMark {
				proven[i] |= m
			} else if c.mustBeWhole(n) && !c.converts() && n.AsDecimal() != usual && !strings.HasSuffix(n.Body, "000") {
				proven[i] |= usual // 9,847 is a whole number in one reading only.
			}
		}
	}
	return proven
}

// parseDate reads a date or, in a column of time stamps, any time stamp.
func (p *cellParser) parseDate(c *column, text string) (time.Time, bool) {
	dates := p.calendar
	if c.utc {
		dates = &calendar{}
	}
	if date, ok := dates.parseDate(c.order.YearFirst(text)); ok || c.time != timeStamp {
		// Programs write the first or the last of all years where they have no date.
		return date, ok && !(p.header.purpose == ofRecording && (date.Year() <= 1 || date.Year() == 9999))
	}
	return dates.parseStamp(text, c.unit)
}

// date reads a cell of a column of dates.
func (p *cellParser) date(c *column, text string) (reflect.Value, *fault) {
	date, ok := p.parseDate(c, text)
	if !ok && c.order != "" {
		return reflect.Value{}, faultf(fmt.Sprintf("the dates of this column have the %s", c.order), "%s is not a date", quote(text))
	}
	if !ok {
		return reflect.Value{}, faultf(quantity.DateHelp, "%s is not a date", quote(text))
	}
	if doubt := p.calendar.dateDoubt(c.order.YearFirst(text)); doubt != nil && !c.utc {
		return reflect.Value{}, doubt
	}
	if c.time == timeStamp && c.kind == durationField {
		return reflect.ValueOf(sim.Duration(date.Sub(p.calendar.start))), nil
	}
	d, fault := p.calendar.since(date, text)
	if fault != nil {
		return reflect.Value{}, fault
	}
	if c.kind == durationField && c.measure.Name == "s" && !c.isNearLimit(d) {
		return reflect.ValueOf(d), nil // parse would take longer than the rest of the row.
	}
	return c.parse(d.String(), true)
}

// isNearLimit reports whether a duration is out of range, or so near that rounding may decide.
func (f *field) isNearLimit(d sim.Duration) bool {
	return f.excludes(d.Seconds()-1) || f.excludes(d.Seconds()+1)
}

// magnitude returns a number as a float, and 0 for anything else.
func magnitude(v reflect.Value) float64 {
	switch {
	case v.CanFloat():
		return v.Float()
	case v.CanInt():
		return float64(v.Int())
	case v.CanUint():
		return float64(v.Uint())
	}
	return 0
}
