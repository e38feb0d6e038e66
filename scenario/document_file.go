package scenario

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/sidefiles"
	"github.com/simnode/simnode/scenario/internal/workbook"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/textfile"
)

// ReadFile returns what parse makes of the file that v names, and reports its error. A file is
// parsed once for each type T, so the result must not be changed. Its name is relative to the YAML
// file that holds v. If the name chooses a sheet of a workbook, parse gets that sheet as CSV.
func ReadFile[T any](v Node, parse func(data []byte) (T, error)) (result T, ok bool) {
	return readAs(v, false, parse)
}

// ReadGeographic is ReadFile, except that a Shapefile or GMNS comes as a zip archive with its side
// files, and that a workbook comes as CSV even if its name chooses no sheet.
func ReadGeographic[T any](v Node, parse func(data []byte) (T, error)) (result T, ok bool) {
	return readAs(v, true, parse)
}

func readAs[T any](v Node, geographic bool, parse func(data []byte) (T, error)) (result T, ok bool) {
	f := v.read(reflect.TypeFor[T](), maxTable, func(name string, data []byte, f *parsedFile) bool {
		if refusal := refuseDirectory(name, data); refusal != nil {
			v.Errorf(refusal.Help, "%s", refusal.Text)
			return false
		}
		if geographic && (sidefiles.Kind(name) == sidefiles.Shapefile || sidefiles.IsGMNS(name, data)) {
			var failed *fault
			v.doc.files.mu.Lock()
			data, failed = packSideFiles(v.doc.files.source, name, data)
			v.doc.files.mu.Unlock()
			f.sum = sha256.Sum256(data)
			if failed != nil {
				v.Errorf(failed.Help, "%s", failed.Text)
				return false
			}
		}
		if shown := v.doc.files.shownName(name); (geographic || sheetOf(name) != "") && workbook.Is(shown, inMemory(data)) {
			var failed *fault
			var warnings problemList
			defer v.doc.adopt(&warnings)
			if f.value, failed = parseSheet(shown, data, parse, v.path, &warnings); failed != nil {
				v.Errorf(failed.Help, "%s", failed.Text)
			}
			return failed == nil
		}
		v.doc.files.mu.Lock()
		noteChoice(v.doc.files.source, name, wholeWorkbook)
		v.doc.files.mu.Unlock()
		if !isUTF8(data) {
			v.doc.files.hasOtherBytes.Store(true)
		}
		var err error
		if v.doc.rules.IsSpared() {
			f.value, err = parseMigrated(data, geographic, parse)
		} else {
			f.value, err = parse(data)
		}
		if err != nil {
			v.Errorf("", "%s: %s", v.doc.files.shown(name), shorten(err.Error()))
		}
		return err == nil
	})
	if f == nil {
		return result, false
	}
	return f.value.(T), true
}

// read returns the file that v names, parsed as a type, or nil if it has reported why not.
func (v Node) read(as reflect.Type, limit int64, parse func(name string, data []byte, f *parsedFile) bool) *parsedFile {
	name, files := v.fileName(), v.doc.files
	if v.Exists() && !v.IsText() {
		return nil
	}
	key := v.keyAs(as)
	files.mu.Lock()
	f := files.parsed[key]
	files.mu.Unlock()
	if f == nil {
		data, sum, ok := v.content(name, limit)
		if f = (&parsedFile{sum: sum}); !ok || !parse(name, data, f) {
			return nil
		}
		files.mu.Lock()
		files.parsed[key] = f
		files.mu.Unlock()
	}
	v.doc.update(func() { v.doc.inputs[name] = f.sum })
	return f
}

func (v Node) keyAs(as reflect.Type) parsedKey {
	name := v.fileName()
	return parsedKey{name, as, v.doc.mappings.find(v.path, name).text()}
}

// FileHash returns the SHA-256 of the file that v names, and false unless setup has read that file.
// For a table with a mapping, the hash covers that too.
func (v Node) FileHash() (sum [32]byte, isFile bool) {
	if !v.IsText() {
		return sum, false
	}
	name := v.fileName()
	v.doc.mu.Lock()
	defer v.doc.mu.Unlock()
	sum, isFile = v.doc.inputs[name]
	if mapping := v.doc.mappings.find(v.path, name).text(); isFile && mapping != "" {
		sum = sha256.Sum256(append(sum[:], mapping...))
	}
	return sum, isFile
}

// Mapping returns the entry of the section mappings for the file that v names, and the start of a
// line that would replace that entry. It is for simnode itself, for files that are no tables.
func (v Node) Mapping() (entry Node, key string) {
	m := v.doc.mappings.use(v.path, v.fileName())
	return Node{doc: v.doc, node: m.written, path: join(mappingsKey, m.key)}, yamltree.Quote(m.key) + ": "
}

// fileName returns the name of the file that v names, relative to the scenario.
func (v Node) fileName() string {
	name := v.Text()
	if from := v.origin().name; from != "" && name != "" && !filepath.IsAbs(name) && name[0] != '~' {
		return path.Join(path.Dir(filepath.ToSlash(from)), name)
	}
	return name
}

// content returns the bytes of a file, and their hash.
func (v Node) content(name string, limit int64) (data []byte, sum [32]byte, ok bool) {
	shared := v.doc.sharedFile(name)
	if shared != nil {
		ok = v.withFile(name, func(b *binder, n *node) bool {
			return b.openable(v.path, n, limit, tooLargeFile(name, limit))
		})
		return shared.data, shared.sum, ok
	}
	ok = v.withFile(name, func(b *binder, n *node) (isRead bool) {
		data, isRead = b.readNamed(v.path, n, limit, tooLargeFile(name, limit))
		return isRead
	})
	if !ok {
		return nil, sum, false
	}
	sum = sumOf(name, data)
	v.doc.shareFile(name, data, sum)
	return data, sum, true
}

// withFile calls use with the scenario's files and a node that names one, and reports its problems.
func (v Node) withFile(name string, use func(*binder, *node) bool) bool {
	files := v.doc.files
	l := binder{files: files.source}
	defer v.doc.adopt(&l.problemList)
	files.mu.Lock()
	defer files.mu.Unlock()
	return use(&l, &node{At: v.place(), Text: name})
}

// Include returns the content of the YAML file that v names. It is missing after a problem.
func (v Node) Include() Node {
	f := v.read(reflect.TypeFor[*node](), yamltree.MaxBytes, func(name string, data []byte, f *parsedFile) bool {
		var r problemList
		defer v.doc.adopt(&r)
		shown := v.doc.files.shown(name)
		data = migrateText(data, v.doc.rules.IsSpared())
		root := parseYAML(shown, data, &r)
		yamltree.RejoinCalls(root, "", r.add)
		v.doc.files.addOrigin(shown, name, data)
		f.value = root
		return root != nil
	})
	if f == nil {
		return v.Key()
	}
	return Node{doc: v.doc, node: f.value.(*node)}
}

func (f *documentFiles) addOrigin(shown, name string, data []byte) {
	text, _ := textfile.DecodeYAML(data) // parseYAML reports the error
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, known := f.origins[shown]; !known {
		f.origins[shown] = origin{name, strings.Split(string(text), "\n")}
	}
}

// Table is a table in CSV, Parquet or a workbook that a Node names.
type Table struct {
	// Rows is a slice of the row type. It must not be changed.
	Rows reflect.Value
	file *tableFile
	by   Node
	key  parsedKey
}

// Table reads the table that v names. The fields of row have the tags that sim.Define describes,
// and may have these:
//
//	any_unit:"yes"   the heading may give any unit; the caller converts by Table.Unit
//	clock:"yes"      7:00 is a time of day, like 7:00 am, also if it is earlier than the start
//	clock:"no"       7:00 is seven hours after the start
//	clock_help:"..." how to choose between the two, for the refusal of 7:00 without that tag
//	id_before:"a,b"  the column is an ID: of its headings, only a and b yield to another silently
//	declared:"yes"   the scenario has stated the tag unit, so numbers need none
//	standard:"yes"   tables usually lack this optional column, so no unused one is taken for it
//	rare:"yes"       a heading that resembles this optional column gets a warning, not an error
//	usual_max:"12"   an unused column of larger numbers is not taken for this one
//	sometimes_used:"yes"  as standard, unless the caller calls Table.UseAllColumns
//	offers_unread:"yes"   on any column: Table.Unread gives the columns that are not read
func (v Node) Table(row reflect.Type) (Table, bool) { return v.table(row, ofScenario) }

// Recording is Table for what a receiver or logger wrote. An optional cell that cannot be read, or
// stands for no value, counts as empty, and any other row that cannot be read is left out. Both
// get a warning. The table is refused if most of its rows, or most of a column, cannot be read.
// A known export of tracks gives the columns id, time, name and alt, and the units of all.
func (v Node) Recording(row reflect.Type) (Table, bool) { return v.table(row, ofRecording) }

func (v Node) table(row reflect.Type, purpose tablePurpose) (Table, bool) {
	declared, err := newField(reflect.StructField{Name: "Table", Type: reflect.SliceOf(row), Tag: `table:"yes"`}, "param")
	if err != nil {
		v.Errorf(modelBugHelp, "%v", err)
		return Table{}, false
	}
	d, key := v.doc, declared.typ
	if purpose == ofRecording {
		key = reflect.PointerTo(key)
	}
	f := v.read(key, maxTable, func(name string, data []byte, f *parsedFile) bool {
		var problems problemList
		defer d.adopt(&problems)
		f.calendar = d.currentCalendar()
		r := v.newReader(declared, name, data, &problems)
		r.calendar, r.purpose = &f.calendar, purpose
		f.value = d.parsed.read(r, f.sum)
		return problems.count == 0
	})
	if f == nil {
		return Table{}, false
	}
	t := f.value.(Table)
	d.update(func() {
		if !d.calendar.known {
			d.calendar = f.calendar
		}
		d.tables = append(d.tables, t.file)
		for _, name := range t.file.features {
			d.features[name] = true
		}
	})
	if export := t.file.export; export != "" {
		d.noteExport(v.fileName(), export)
	}
	t.by = v
	t.key = v.keyAs(key)
	return t, true
}

// newReader returns a reader of the file that v names.
func (v Node) newReader(declared *field, name string, data []byte, to *problemList) *tableReader {
	d := v.doc
	r := newTableReader(declared, v.path, d.files.shownName(name), memoryFile{bytes.NewReader(data)}, to)
	r.team = d.Team()
	r.isSpared = d.rules.IsSpared()
	r.mapping = d.mappings.use(v.path, name)
	r.shared = d.sharedFile(name)
	return r
}

// manyRows is the number of rows from which their memory matters more than a second parse.
const manyRows = 20_000

// Release tells the document that setup makes something smaller of the rows, so that a large table
// need not stay in memory for the whole run. t can still be used. If the table is read again, as
// in a sweep, it is parsed once more, and then stays.
func (t Table) Release() {
	if t.file == nil || t.Rows.Len() < manyRows {
		return
	}
	files := t.by.doc.files
	files.mu.Lock()
	defer files.mu.Unlock()
	if givesSameBytes(files.source) && !files.released[t.key] {
		files.released[t.key] = true
		delete(files.parsed, t.key)
	}
}

// FirstCells returns the text of up to n cells at the top of a column of the table that v names, so
// that the caller can choose a row type. It leaves the table's problems to Table.
func (v Node) FirstCells(column string, n int) []string {
	row := reflect.StructOf([]reflect.StructField{{
		Name: "Cell",
		Type: reflect.TypeFor[string](),
		Tag:  reflect.StructTag(fmt.Sprintf(`col:%q first:"%d"`, column, n)),
	}})
	declared := &field{kind: tableField}
	if declared.setColumns(row) != nil {
		return nil
	}
	f := v.read(row, maxTable, func(name string, data []byte, f *parsedFile) bool {
		f.value = v.newReader(declared, name, data, &problemList{}).firstCells(n)
		return true
	})
	if f == nil {
		return nil
	}
	return slices.Clone(f.value.([]string))
}

func (t *tableReader) firstCells(n int) (texts []string) {
	t.begin() // A title may look like data if only one column is known, so problems do not count.
	if t.header == nil || len(t.header.columns) == 0 {
		return nil
	}
	for row := range t.body.rows {
		if len(texts) >= n {
			break
		}
		texts = append(texts, strings.Clone(t.header.columns[0].in(row).Text))
	}
	return texts
}

// Unit returns the unit in the heading of a column that has the tag any_unit, or "".
func (t Table) Unit(column string) string { return t.file.units[column] }

// Has reports whether the table has a column with any values.
func (t Table) Has(column string) bool {
	_, ok := t.file.headings[column]
	return ok
}

// Missing reports whether the table has a column, but an empty or unknown cell for it in a row,
// counted from 0.
func (t Table) Missing(row int, column string) bool {
	_, missing := slices.BinarySearch(t.file.missing[column], row)
	return missing
}

// Cell returns a single value at the place of a row, counted from 0, for reports.
func (t Table) Cell(row int, column, text string) Node {
	at := t.file.rowPlace(t.file.lines.of(row), column)
	return Node{t.by.doc, &node{Kind: yamltree.Scalar, At: at, Text: text, MadeUp: true}, join(t.by.path, column), at}
}
