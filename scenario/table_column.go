package scenario

import (
	"reflect"
	"strings"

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
	// exported is nil unless the table is a known export, or the column has several sources.
	exported *exportedCells
	// coordinate is set if the cell holds a whole position.
	coordinate positionCell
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
	// stored is what the file says about the column.
	stored storedColumn
	// sheet is nil unless the column is read from a sheet.
	sheet *sheetColumn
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
	if c.coordinate > 0 {
		return c.coordinate.of(row[c.at])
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

// isLength reports whether the heading makes a point in time such as 8:00:00 count from the start.
// The unit h does not, since people write it above times of day too.
func (c *column) isLength(text string) bool {
	if !c.isPointInTime() || c.clock == alwaysTimeOfDay || (c.clockUnit != "min" && c.unit != "s") {
		return false
	}
	_, half, isClock := quantity.ReadClock(text)
	return isClock && !half
}
