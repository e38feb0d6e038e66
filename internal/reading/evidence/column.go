package evidence

import (
	"maps"
	"slices"
	"strings"
)

// maxValues bounds the different values of a column. More are names or measurements, and not codes.
const maxValues = 1000

// Column is a column of a table, or a property of features. It holds the first 1,000 different
// values, and how many rows have each. A Column with only a Name is ready for Add.
type Column struct {
	Name string
	// rows holds pointers, since an assignment to a map would replace the key by the caller's text.
	rows map[string]*int
}

// Add counts the value of one row, without the spaces around it. An empty value is not counted.
// Add keeps no reference to the text, which may be part of a large file.
func (c *Column) Add(value string) {
	value = strings.TrimSpace(value)
	if count := c.rows[value]; count != nil {
		*count++
	} else if value != "" && len(c.rows) < maxValues {
		if c.rows == nil {
			c.rows = map[string]*int{}
		}
		c.rows[strings.Clone(value)] = new(1)
	}
}

// Values returns the different values in ascending order.
func (c *Column) Values() []string { return slices.Sorted(maps.Keys(c.rows)) }

// Count returns the number of rows whose value is among Values and passes a test.
func (c *Column) Count(passes func(value string) bool) (rows int) {
	for value, count := range c.rows {
		if passes(value) {
			rows += *count
		}
	}
	return rows
}

// Filled returns the number of rows whose value is among Values.
func (c *Column) Filled() int { return c.Count(func(string) bool { return true }) }
