package scenario

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// This file lets the caller of a table test its defaults against the columns that are not read.

// unreadColumn is a column that a table offers. The fields are exported for ParsedTables.
type unreadColumn struct {
	Heading headingCell
	Values  *evidence.Column
}

// offersUnread reports whether a table's rows review the unread columns, or have the tag that asks
// for them.
func (f *field) offersUnread() bool {
	hasRowType := f.typ != nil // The tables of a sweep have none.
	if hasRowType && reflect.PointerTo(f.rowType()).Implements(reflect.TypeFor[unreadReviewer]()) {
		return true
	}
	return slices.ContainsFunc(f.columns, func(c *field) bool { return c.tag.Get("offers_unread") == "yes" })
}

// unreadColumns returns the columns that have a heading, and are neither read, nor notes, nor in
// the mapping. It passes over the rows once more, and only if there are such columns. So the values
// that a column keeps do not depend on how the rows were read.
func (b *tableBody) unreadColumns(data *rowLines) (unread []unreadColumn) {
	var indexes []int
	for i, heading := range b.header.cells {
		if b.header.isSpare(i) && heading.Text != "" && !strings.HasPrefix(heading.Text, notesPrefix) {
			indexes = append(indexes, i)
			values := &evidence.Column{Name: strings.Clone(heading.Text)}
			unread = append(unread, unreadColumn{b.header.headingCell(i), values})
		}
	}
	if unread == nil {
		return nil
	}
	for row := range b.dataRows(data) {
		for k, i := range indexes {
			if i < len(row) {
				unread[k].Values.Add(row[i].Text)
			}
		}
	}
	return unread
}

// Unread offers the columns that a table does not read, so that its caller can test its defaults
// against them. It is for simnode itself.
//
// A table offers them if any field of its rows has the tag offers_unread:"yes". The caller of
// Node.Table or Node.Recording gets them from Table.Unread. The table of a Go model's parameter
// needs no tag, and passes them to the method ReviewUnread(Unread) of its row type.
type Unread struct {
	// Columns is in the order of the header, and must not be changed. A column that the mapping
	// names, or whose heading is empty or begins with _, is not among them.
	Columns []*evidence.Column

	file    *tableFile
	mapping tableMapping
	refuse  func(place, *fault)
	take    func(headingCell)
}

func newUnread(file *tableFile, mapping tableMapping) Unread {
	u := Unread{file: file, mapping: mapping}
	for _, c := range file.use.Unread {
		u.Columns = append(u.Columns, c.Values)
	}
	return u
}

// Unread returns the columns that the table offers. It is for simnode itself.
func (t Table) Unread() Unread {
	if t.file == nil {
		return Unread{}
	}
	v := t.by
	u := newUnread(t.file, v.doc.mappings.find(v.path, v.fileName()))
	u.refuse = func(at place, f *fault) { v.doc.warn(warning.Refused, at, v.path, f) }
	u.take = func(heading headingCell) {
		// The table's own file may be shared with other documents.
		taking := &tableFile{path: t.file.path, use: columnUse{Taken: []headingCell{heading}}}
		v.doc.update(func() { v.doc.tables = append(v.doc.tables, taking) })
	}
	return u
}

// Heading returns the heading of an unread column at its place, for reports. It is for simnode
// itself.
func (t Table) Heading(c *evidence.Column) Node {
	at := t.file.headingOf(c).in(t.file)
	return Node{t.by.doc, &node{Kind: yamltree.Scalar, At: at, Text: c.Name, MadeUp: true}, t.by.path, at}
}

func (t *tableFile) headingOf(c *evidence.Column) headingCell {
	i := slices.IndexFunc(t.use.Unread, func(offered unreadColumn) bool { return offered.Values == c })
	return t.use.Unread[i].Heading
}

// Has reports whether the table has values in one of the columns that it reads.
func (u Unread) Has(column string) bool {
	_, has := u.file.headings[column]
	return has
}

// Take says that the caller has dealt with some of the Columns, so that no table reports them as
// unused.
func (u Unread) Take(columns ...*evidence.Column) {
	for _, c := range columns {
		u.take(u.file.headingOf(c))
	}
}

// Refuse takes some of the Columns, and refuses the table at the heading of the first, unless an
// earlier release has stored the work. It adds to the help the line with which the mapping ignores
// them all. It does nothing if there are none.
func (u Unread) Refuse(columns []*evidence.Column, help, format string, args ...any) {
	if len(columns) == 0 {
		return
	}
	u.Take(columns...)
	entry := u.mapping.copyOfEntry()
	ignored := &node{Kind: yamltree.List, Items: slices.Clone(u.mapping.ignored())}
	for _, c := range columns {
		ignored.Items = append(ignored.Items, &node{Kind: yamltree.Scalar, Text: singleSpaced(c.Name)})
	}
	putNode(entry, ignored, ignoreKey)
	subject := "the column means"
	if len(columns) > 1 {
		subject = "the columns mean"
	}
	help = strings.TrimPrefix(fmt.Sprintf("%s; if %s something else, %s", help, subject, u.lineWith(entry)), "; ")
	u.refuse(u.file.headingOf(columns[0]).in(u.file), faultf(help, format, args...))
}

// ReadingHelp returns advice for Refuse: the line with which the mapping reads one of the Columns
// as the model's column, such as "lanes" or "speed (UNIT)". values, which may be nil, translates its
// cells, where "?" is a blank for the user.
func (u Unread) ReadingHelp(c *evidence.Column, as string, values map[string]string) string {
	entry := u.mapping.copyOfEntry()
	putText(entry, as, headingsKey, singleSpaced(c.Name))
	name, _ := cutBrackets(as)
	for _, text := range slices.Sorted(maps.Keys(values)) {
		putText(entry, values[text], valuesKey, name, text)
	}
	return "to read it, " + u.lineWith(entry)
}

// lineWith says where the table's whole entry belongs.
func (u Unread) lineWith(entry *node) string {
	return fmt.Sprintf("put `%s: %s` into the section %q", yamltree.Quote(u.mapping.key), entry.Flow(), mappingsKey)
}

// unreadReviewer is a row type that tests the defaults of a Go model's table.
type unreadReviewer interface{ ReviewUnread(Unread) }

// reviewedWarnings returns the warnings of the request's table, after its row type has reviewed the
// unread columns.
func (r *tableRequest) reviewedWarnings(table *paramTable) []placedWarning {
	if table.file.use.Unread == nil {
		return table.problems.warnings
	}
	reviewer, ok := reflect.New(r.field.rowType()).Interface().(unreadReviewer)
	if !ok {
		return table.problems.warnings
	}
	var refusals problemList
	file := new(*table.file) // The table may be cached.
	u := newUnread(file, r.mapping)
	u.refuse = func(at place, f *fault) { refusals.warn(warning.Refused, at, r.path, f) }
	u.take = func(heading headingCell) { file.use.Taken = append(file.use.Taken, heading) }
	reviewer.ReviewUnread(u)
	return append(withoutReadColumns(table.problems.warnings, []*tableFile{file}), refusals.warnings...)
}
