package scenario

import (
	"fmt"
	"iter"
	"reflect"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/simnode/simnode/internal/reading/quantity"
)

// column is a declared column of a table, with what is known about it in one file.
type column struct {
	*field
	// at is the column's index in a row, or -1 if the file lacks the column.
	at int
	// unit is the one that the header gives, if any.
	unit string
	// writtenUnit takes the place of unit in a column that has the tag any_unit.
	writtenUnit string
	// clockUnit is h or min if the header gives the unit of the first part of a time like 1:30.
	clockUnit string
	// unitAssumed is set if neither the header nor the column's name gives the unit of bare
	// numbers.
	unitAssumed bool
	// osmSpeed is set for the column maxspeed of OpenStreetMap, which also holds lists and words.
	osmSpeed bool
	// exported is nil unless the table is a known export.
	exported *exportedCells
	// dated is set if the cells are dates.
	dated bool
	// order is that of dates that end with the year; see findDateOrder.
	order quantity.DateOrder
	// utc is set if the header says that the column's dates are in UTC.
	utc bool
	// suspects, unless nil, holds the hashes of the only values that may occur twice; see
	// findSuspects.
	suspects map[uint64]bool
	// proven are the decimal marks that its cells prove; see surveyMarks.
	proven quantity.Marks
	// parsedDefault is the value of an empty cell, once there has been one.
	parsedDefault reflect.Value
	// applies, unless nil, selects the rows that have the column.
	applies func(row []cell) bool
	cellFindings
}

// cellFindings is what the cells of a column have shown so far. adopt joins those of two blocks.
type cellFindings struct {
	// bare counts the cells that were read in the assumed unit.
	bare warnedCells
	// assumed counts the cells that needed another assumption.
	assumed warnedCells
	// thousands counts the cells such as 12.345 whose only mark was taken to separate thousands.
	thousands warnedCells
	// percents counts the cells with a percent sign.
	percents warnedCells
	// nonPercents counts the non-zero cells without a percent sign.
	nonPercents warnedCells
	// odd counts the cells that cannot be read, and count as empty.
	odd oddCells
	// notAvailable counts the cells of a recording that stand for no value.
	notAvailable warnedCells
	// unknown counts the cells such as n/a that the model cannot tell from empty ones.
	unknown warnedCells
	// zeros counts the cells with a 0 in a column that has the tag zero.
	zeros warnedCells
	// missing lists the rows that have no value in the column, for Table.Missing.
	missing []int
	// seen holds the line of each value of a key column.
	seen map[any]int
	// total is the sum of the column so far.
	total float64
	// subtotal is the sum since the last totals row.
	subtotal float64
	// totals notices numbers that are sums of earlier ones.
	totals totalFinder
	// addends holds the numbers that a draft has read, so that the sums are rounded in row order.
	addends []float64
	// converted holds the values of some cells by their text; see cachedValue.
	converted map[string]reflect.Value
}

func (c *cellFindings) addToSums(x float64) {
	c.total += x
	c.subtotal += x
	c.totals.add(x)
}

func (c *cellFindings) noteKey(key any, line int) {
	if c.seen == nil {
		c.seen = map[any]int{}
	}
	c.seen[key] = line
}

// in returns the column's cell, which is empty if the row has none.
func (c *column) in(row []cell) cell {
	if c.at < 0 || c.at >= len(row) || (c.applies != nil && !c.applies(row)) {
		return cell{}
	}
	return row[c.at]
}

// looksValid reports whether text looks like a value of the column, in range or not.
func (c *column) looksValid(text string) bool {
	if c.numeric() {
		n := cellNumeral(text)
		return n.Body != "" && len(strings.Fields(n.Rest)) <= 1
	}
	_, fault := c.parse(text, true)
	return text != "" && fault == nil
}

// cellNumeral is like quantity.NewNumeral, but also accepts the accounting forms of negative numbers, (5)
// and 5-, and the '5 of a number that a spreadsheet stores as text.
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
func (t *tableReader) cachedValue(c *column, text string) (reflect.Value, *fault) {
	const maxCached = 32
	if v, known := c.converted[text]; known {
		return v, nil
	}
	v, fault := t.value(c, text)
	if fault == nil && c.converts() && len(c.converted) < maxCached {
		if c.converted == nil {
			c.converted = map[string]reflect.Value{}
		}
		c.converted[strings.Clone(text)] = v
	}
	return v, fault
}

// value parses one cell. It returns an invalid reflect.Value if the field keeps its zero value.
func (t *tableReader) value(c *column, text string) (v reflect.Value, _ *fault) {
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
		return t.date(c, text)
	case given && c.numeric() && c.isLength(text):
		return t.number(c, text)
	case given && c.numeric():
		return t.number(c, t.calendar.elapsed(c.field, text))
	case given:
		return c.parse(t.spellings.first(text), true)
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

func (t *tableReader) number(c *column, text string) (reflect.Value, *fault) {
	if t.countsDurations(c) {
		text = t.counted(c, text)
	}
	// Fast path for the typical cell of a large table, which the rest would leave as it is.
	decimals, ok := quantity.PlainDecimals(strings.TrimPrefix(text, "-"))
	if ok && !c.converts() && (decimals != 3 || t.isTyped(c) || (t.surveyed && c.proven == quantity.DecimalPoint)) {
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
		mark = t.decimalMark(c, n)
	}
	return c.number(n, mark)
}

// converts reports whether the header gives another unit than the model's.
func (c *column) converts() bool { return c.unit != "" && c.unit != c.measure.Name }

func (c *column) number(n quantity.Numeral, mark quantity.Marks) (reflect.Value, *fault) {
	text, fault := n.Plain(mark)
	if fault != nil {
		return reflect.Value{}, fault
	}
	if _, rest := quantity.CutNumber(text); rest == "" && c.converts() {
		text += " " + c.unit
	} else if c.clockUnit != "" && quantity.IsShortClock(text) {
		text += " " + c.clockUnit
	}
	return c.parse(text, true)
}

// decimalMark returns the decimal mark for an ambiguous number such as 1.234 or 1,234. It returns
// EitherMark if the table does not settle the question.
func (t *tableReader) decimalMark(c *column, n quantity.Numeral) quantity.Marks {
	if t.isTyped(c) {
		return quantity.DecimalPoint
	}
	table := t.surveyMarks()
	decimal, commas := n.AsDecimal(), t.scanner.Separator == ','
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
func (t *tableReader) surveyMarks() quantity.Marks {
	if !t.surveyed {
		t.addMarks(t.marksIn(t.rows))
		t.surveyed = true
	}
	return t.proven
}

// columnMarks holds the decimal marks that some rows prove, in the order of tableReader.columns.
type columnMarks []quantity.Marks

func (t *tableReader) addMarks(proven columnMarks) {
	for i, c := range t.columns {
		c.proven |= proven[i]
		t.proven |= proven[i]
	}
}

func (t *tableReader) marksIn(rows iter.Seq[[]cell]) columnMarks {
	proven := make(columnMarks, len(t.columns))
	// Spreadsheets separate with semicolons where the comma is the decimal mark.
	usual := quantity.DecimalPoint
	if t.scanner.Separator == ';' {
		usual = quantity.DecimalComma
	}
	for row := range rows {
		for i, c := range t.columns {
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

// unique returns a fault if an earlier row has the same value in a key column.
func (t *tableReader) unique(c *column, v reflect.Value, at cell, line int) *fault {
	if !c.key || !v.IsValid() || (c.suspects != nil && !c.suspects[keyHash(v)]) {
		return nil
	}
	key := v.Interface()
	if first, is := c.seen[key]; is && t.parts != nil {
		return faultf("keep one", "duplicate %s: %s", quote(at.Text), t.rowsInParts(first, line))
	} else if is {
		return faultf("keep one", "duplicate %s: %ss %d and %d", quote(at.Text), t.scanner.LineWord(), first, line)
	}
	c.noteKey(key, line)
	return nil
}
