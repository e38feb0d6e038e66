package scenario

import (
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/parquettext"
	"github.com/simnode/simnode/sim"
)

// quickColumn stores the plain cells of a column. Each of its set methods has the effect of
// tableReader.readCell, or else has no effect and returns false.
type quickColumn struct {
	*column
	// to is the column's field in the current row.
	to reflect.Value
	// toPresence is its sim.Presence, if it has one.
	toPresence reflect.Value
	// plain is false if all cells need the rules for units or times.
	plain bool
	// isSettled is set once to holds the default of a column that the file lacks.
	isSettled bool
	// hasPoint is set if a number such as 1.234 is known to have three decimals.
	hasPoint bool
	// keepsText is set if the rows outlive the text of the file.
	keepsText bool
	// least and most are the limits of an integer type.
	least, most int64
	// warns is set if a plain number may deserve a warning.
	warns  bool
	hashes keyHashes
}

func (q *quickReader) newColumn(c *column) *quickColumn {
	quick := &quickColumn{
		column:    c,
		to:        q.row.FieldByIndex(c.path),
		plain:     c.isPlain(),
		hasPoint:  c.kind == floatField && (q.assumesPoint || c.proven == quantity.DecimalPoint),
		keepsText: !q.field.streamed,
		warns:     c.unitAssumed || c.countsPercents(),
	}
	if c.presence != nil {
		quick.toPresence = q.row.FieldByIndex(c.presence.path)
	}
	if c.whole() {
		low, high := c.intBounds()
		quick.least = low.Int64()
		quick.most = int64(min(high.Uint64(), math.MaxInt64))
	}
	return quick
}

// isPlain reports whether the column can have cells that need no rules for units or times.
func (c *column) isPlain() bool {
	return !c.converts() && !c.utc && c.measure.Dimension != quantity.Duration && c.measure.Doubtful == 0
}

// noteGiven follows each value that has been stored.
func (c *quickColumn) noteGiven() {
	if c.key {
		c.hashes.add(c.to)
	}
	if c.presence != nil {
		c.toPresence.SetUint(uint64(sim.CellGiven))
	}
}

func (c *quickColumn) setValue(v *parquettext.Value) bool {
	switch {
	case !c.plain || !v.Given:
		return false
	case v.Column.Kind == parquettext.Other || !c.numeric():
		return c.setText(v.Text())
	case v.Column.Kind == parquettext.Int:
		return c.setInt(v.Int())
	}
	return c.setFloat(v.Float())
}

func (c *quickColumn) setText(text string) bool {
	switch {
	case c.kind == durationField:
		return c.setDuration(text)
	case !c.plain || text == "":
		return false
	case c.kind == textField:
		return c.setString(text)
	case c.kind == boolField:
		return c.setBool(text)
	}
	return c.setNumber(text)
}

func (c *quickColumn) setString(text string) bool {
	for i := range len(text) {
		if text[i] >= utf8.RuneSelf || text[i] == '"' {
			return false
		}
	}
	if len(c.enum) > 0 {
		i := slices.Index(c.enum, text)
		if i < 0 {
			return false
		}
		text = c.enum[i]
	} else if c.keepsText {
		text = strings.Clone(text)
	}
	c.to.SetString(text)
	c.noteGiven()
	return true
}

func (c *quickColumn) setBool(text string) bool {
	switch text {
	case "true", "True", "TRUE", "yes", "1":
		c.to.SetBool(true)
	case "false", "False", "FALSE", "no", "0":
		c.to.SetBool(false)
	default:
		return false
	}
	c.noteGiven()
	return true
}

// These are the numbers of decimal digits that a float64 and an int64 always hold exactly.
const (
	floatDigits = 15
	intDigits   = 18
)

// setNumber accepts digits with an optional minus sign and decimal point.
func (c *quickColumn) setNumber(text string) bool {
	body, negative := strings.CutPrefix(text, "-")
	digits, decimals, ok := digitsOf(body)
	sign := int64(1)
	if negative {
		sign = -1
	}
	switch {
	case !ok || (decimals == 3 && !c.hasPoint) || len(text) > quantity.MaxNumberText:
		return false
	case c.whole() && decimals == 0 && len(body) <= intDigits:
		return c.setInt(sign * digits)
	case len(body) <= floatDigits: // Both operands are exact, so the quotient is rounded correctly.
		return c.setFloat(math.Copysign(float64(digits)/math.Pow10(decimals), float64(sign)))
	}
	x, err := strconv.ParseFloat(text, 64)
	return err == nil && !c.whole() && c.setFloat(x)
}

// setDuration accepts digits with an optional decimal point, in the column's own unit.
func (c *quickColumn) setDuration(text string) bool {
	if c.converts() || c.dated || c.warns || c.zeroMeans != "" {
		return false
	}
	if _, decimals, _ := digitsOf(text); decimals == 3 { // The point may separate thousands.
		return false
	}
	d, ok := c.wholeTicks(text)
	if !ok {
		return false
	}
	c.addToSums(float64(d))
	c.to.SetInt(int64(d))
	c.noteGiven()
	return true
}

// digitsOf is quantity.PlainDecimals, and also returns the number without its point, which
// overflows beyond intDigits.
func digitsOf(text string) (digits int64, decimals int, ok bool) {
	for i := range len(text) {
		switch digit := text[i] - '0'; {
		case digit <= 9:
			digits = 10*digits + int64(digit)
		case text[i] == '.' && decimals == 0 && i > 0 && i < len(text)-1:
			decimals = len(text) - 1 - i
		default:
			return 0, 0, false
		}
	}
	return digits, decimals, text != ""
}

func (c *quickColumn) setInt(n int64) bool {
	switch {
	case c.kind == floatField:
		return c.setFloat(float64(n))
	case n < c.least || n > c.most || !c.admit(float64(n)):
		return false
	case c.kind == intField:
		c.to.SetInt(n)
	default:
		c.to.SetUint(uint64(n))
	}
	c.noteGiven()
	return true
}

func (c *quickColumn) setFloat(x float64) bool {
	if c.whole() {
		return math.Abs(x) < math.Pow10(floatDigits) && x == math.Trunc(x) && c.setInt(int64(x))
	}
	if math.IsNaN(x) || math.IsInf(x, 0) || !c.admit(x) {
		return false
	}
	c.to.SetFloat(x)
	c.noteGiven()
	return true
}

// admit adds a number to the column's findings, unless a message must quote its text.
func (c *quickColumn) admit(x float64) bool {
	if c.excludes(x) || (x == 0 && c.zeroMeans != "") || (c.warns && x != 0 && !c.countWarnings()) {
		return false
	}
	c.addToSums(x)
	return true
}

// countWarnings counts a number other than 0, unless it is the first to deserve a warning.
func (c *quickColumn) countWarnings() bool {
	bare := c.unitAssumed
	nonPercent := c.countsPercents()
	if (bare && c.bare.count == 0) || (nonPercent && c.nonPercents.count == 0) {
		return false
	}
	if bare {
		c.bare.count++
	}
	if nonPercent {
		c.nonPercents.count++
	}
	return true
}
