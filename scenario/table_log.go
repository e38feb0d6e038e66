package scenario

import "github.com/simnode/simnode/internal/base/wording"

// tableLog is where all stages report the problems and warnings of one table.
type tableLog struct {
	// path is that of the table in the scenario.
	path string
	// source gives the places. It is one of CSV until the file has been opened.
	source   tableSource
	problems *problemList
	// count counts the table's problems, listed or not.
	count int
	// last is the place of the last problem listed.
	last place
}

// aside returns an empty log for a trial. It shares only the source, which never changes.
func (l *tableLog) aside() *tableLog {
	return &tableLog{path: l.path, source: l.source, problems: &problemList{}}
}

// file returns the name of the table in messages.
func (l *tableLog) file() string { return l.source.facts().name }

func (l *tableLog) place(line, column int) place { return l.source.place(line, column) }

// pathOf returns the path of a column, or of the table if name is empty.
func (l *tableLog) pathOf(name string) string {
	if name == "" {
		return l.path
	}
	return join(l.path, name)
}

// isFull reports whether further problems are only counted.
func (l *tableLog) isFull() bool { return l.count >= maxTableProblems }

// problem reports a fault in the table.
func (l *tableLog) problem(line, column int, name string, f *fault) {
	if l.isFull() {
		l.count++
		return
	}
	l.problemAt(l.place(line, column), l.pathOf(name), f)
}

// problemAt reports a fault that may be outside the table, as in its mapping.
func (l *tableLog) problemAt(at place, path string, f *fault) {
	if !l.isFull() {
		l.last = at
		l.problems.add(at, path, f)
	}
	l.count++
}

func (l *tableLog) warn(code string, at cell, name string, f *fault) {
	l.problems.warn(code, l.place(at.Line, max(at.Column, 1)), l.pathOf(name), f)
}

func (l *tableLog) lastWarning() *placedWarning {
	return &l.problems.warnings[len(l.problems.warnings)-1]
}

// warnOf gives one warning for the cells in d, at the first of them.
func (l *tableLog) warnOf(code string, d warnedCells, name string, f *fault) {
	f.Text += wording.MoreLikeIt(d.count - 1)
	l.warn(code, d.first, name, f)
}

// reportUnlisted reports the number of problems that were only counted.
func (l *tableLog) reportUnlisted() {
	if more := l.count - maxTableProblems; more > 0 {
		l.problems.add(l.last, l.path, faultf("fix these first", "and %d more problems in this table", more))
	}
}

// warnedCells counts the cells that deserve the same warning, so that the warning is given only
// once.
type warnedCells struct {
	first cell
	count int
}

func (d *warnedCells) note(at cell) {
	if d.count++; d.count == 1 {
		d.first = at
	}
}

// extend adds the cells of later rows.
func (d *warnedCells) extend(later warnedCells) {
	if d.count == 0 {
		d.first = later.first
	}
	d.count += later.count
}
