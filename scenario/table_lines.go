package scenario

import "sort"

// rowLines holds the line number of each data row, in a constant size if the rows are on
// consecutive lines.
type rowLines struct {
	count int
	// jumps lists the rows that are not on the line after the row before.
	jumps []rowLine
}

type rowLine struct{ row, line int }

func (r *rowLines) add(line int) {
	if n := len(r.jumps); n == 0 || line-r.jumps[n-1].line != r.count-r.jumps[n-1].row {
		r.jumps = append(r.jumps, rowLine{r.count, line})
	}
	r.count++
}

// extend adds later rows.
func (r *rowLines) extend(later rowLines) {
	first := r.count
	for _, jump := range later.jumps {
		r.count = first + jump.row
		r.add(jump.line)
	}
	r.count = first + later.count
}

// of returns the line of a row, counted from 0.
func (r *rowLines) of(row int) int {
	j := r.jumps[sort.Search(len(r.jumps), func(i int) bool { return r.jumps[i].row > row })-1]
	return j.line + row - j.row
}

// has reports whether a data row is on a line.
func (r *rowLines) has(line int) bool {
	return r.is(sort.Search(r.count, func(row int) bool { return r.of(row) >= line }), line)
}

// is reports whether there is such a row, and it is on that line.
func (r *rowLines) is(row, line int) bool { return row < r.count && r.of(row) == line }
