package scenario

import (
	"bytes"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/scenario/internal/parquettext"
	"github.com/simnode/simnode/scenario/internal/workbook"
)

// tableRequest is all that is needed to parse the table of a parameter. Parsing does not change it.
type tableRequest struct {
	field *field
	path  string
	// shown is the name of the file in messages.
	shown   string
	content *io.SectionReader
	// data is the content, except of a large table.
	data []byte
	// sha256 is the hash of a large table.
	sha256    string
	calendar  calendar
	spellings spellings
	team      parallel.Team
	mapping   tableMapping
	isSpared  bool
}

// paramTable is the result of a tableRequest.
type paramTable struct {
	// value has the type of the parameter.
	value    reflect.Value
	problems problemList
	file     *tableFile
	// calendar has the start that the table's dates imply, if the request had none.
	calendar  calendar
	spellings spellings
}

// bindTable reads the table that n names.
func (b *binder) bindTable(f *field, path string, n *node, to reflect.Value) {
	if n.Text == "" && f.hasDefault && f.defaultText == "" {
		return // The empty default means that there is no table.
	}
	r := b.requestTable(b.withColumnsToRead(f), path, n)
	if r == nil {
		return
	}
	var table *paramTable
	if b.verbatim() && !f.streamed {
		t := r.newReader()
		table = t.result(t.readVerbatim())
	} else {
		table = b.options.Cache.parse(r)
	}
	for _, p := range table.problems.list {
		b.add(p.place(), p.Field, p.fault())
	}
	shown := onSheetOf(r.shown, table.file.path)
	for _, warning := range r.reviewedWarnings(table) {
		warning.File = shown + strings.TrimPrefix(warning.File, table.file.path) // It may name a part.
		b.warnings = append(b.warnings, warning)
	}
	if table.calendar.known && !b.calendar.known {
		b.calendar = table.calendar
	}
	maps.Copy(b.spellings, table.spellings)
	b.tables[f.name] = table.file.named(shown)
	to.Set(table.value)
}

// withColumnsToRead leaves the conditional additions out of a table, unless the scenario sets an
// added parameter. An older scenario may have notes of any kind under those headings.
func (b *binder) withColumnsToRead(table *field) *field {
	isSet := func(f *field) bool { return f.tag.Get("added") == "yes" && b.isGiven("params."+f.name) }
	if !slices.ContainsFunc(table.columns, (*field).isConditionalAddition) ||
		slices.ContainsFunc(b.fields, isSet) {
		return table
	}
	older := *table
	older.columns = slices.DeleteFunc(slices.Clone(table.columns), (*field).isConditionalAddition)
	return &older
}

// requestTable opens the file that n names. It returns nil after a problem.
func (b *binder) requestTable(f *field, path string, n *node) *tableRequest {
	r := &tableRequest{field: f, path: path, calendar: b.calendar, team: b.options.Team}
	r.mapping = b.mappings.use(path, n.Text)
	r.isSpared = b.options.isSpared()
	// A streamed table remembers no spellings, and the names in other tables have to match its own.
	if !f.streamed && !slices.ContainsFunc(b.fields, func(f *field) bool { return f.streamed }) {
		r.spellings = b.spellings
	}
	if f.streamed {
		large, problem := b.files.openLarge(n.Text)
		if problem != nil {
			b.add(n.At, path, problem)
			return nil
		}
		if large != nil {
			r.content = io.NewSectionReader(large, 0, large.size)
			r.sha256 = large.sha256
			b.warnOfPart(path, n, io.NewSectionReader(large, 0, large.size))
		}
	}
	if r.content == nil {
		data, ok := b.readNamed(path, n, maxTable, tooLargeTable())
		if !ok {
			return nil
		}
		r.content = inMemory(data)
		r.data = data
	}
	r.shown = shownName(b.files, n.Text)
	return r
}

func (r *tableRequest) newReader() *tableReader {
	input := memoryFile{bytes.NewReader(r.data)}
	t := newTableReader(r.field, r.path, r.shown, input, &problemList{})
	t.purpose = ofParam
	t.calendar = new(r.calendar)
	t.spellings = maps.Clone(r.spellings)
	t.team = r.team
	t.mapping = r.mapping
	t.isSpared = r.isSpared
	return t
}

func (t *tableReader) result(value reflect.Value) *paramTable {
	return &paramTable{value, *t.log.problems, t.tableFile(), *t.calendar, t.spellings}
}

func (r *tableRequest) parse() *paramTable {
	if table := r.parseQuickly(); table != nil {
		return table
	}
	return r.parseByRules()
}

// parseQuickly returns nil for a table at which a quickReader gives up.
func (r *tableRequest) parseQuickly() *paramTable {
	t := r.newReader()
	if workbook.Is(r.shown, r.content) || !t.beginQuickly(r.content) || !t.canReadQuickly() {
		return nil
	}
	if r.field.streamed {
		rows := newStreamBuilder(t)
		if !t.readQuickly(rows.table.row, rows.add) {
			rows.table.spool.discard()
			return nil
		}
		return t.result(rows.finish())
	}
	rows, ok := t.quickRows()
	if !ok {
		return nil
	}
	return t.result(rows)
}

// beginQuickly is begin, but turns no more of a Parquet file into text than its header needs.
func (t *tableReader) beginQuickly(content *io.SectionReader) bool {
	if !t.field.streamed && !parquettext.IsParquet(content) {
		return t.begin()
	}
	text, err := t.openStream(content)
	return err == nil && t.readHeader(text, csvtext.Scanner{More: text.stream.from(0), ByRow: text.source.facts().byRow})
}

// parseByRules reads any table, and finds all of its problems.
func (r *tableRequest) parseByRules() *paramTable {
	t := r.newReader()
	if !r.field.streamed {
		return t.result(t.read())
	}
	rows := newStreamBuilder(t)
	if failure := t.check(r.content, rows); failure != nil {
		*t.log.problems = problemList{} // Whatever else was found may come from text that is cut short.
		t.log.problems.add(t.log.place(failure.Line, failure.Column), t.log.path, failure.Flaw)
	}
	if t.log.problems.count > 0 {
		rows.table.spool.discard()
		return t.result(reflect.Zero(r.field.typ))
	}
	return t.result(rows.finish())
}
