package scenario

import (
	"bytes"
	"encoding/binary"
	"encoding/gob"
	"fmt"
	"io"
	"maps"
	"math"
	"math/bits"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/wire"
	"github.com/simnode/simnode/scenario/internal/parquettext"
	"github.com/simnode/simnode/scenario/internal/workbook"
)

// leastSharedRows is the minimum number of rows for a parsed table to be worth sharing with other
// processes.
const leastSharedRows = 4096

// ParsedTables passes the tables that one process has read with Node.Table or Node.Recording to
// other processes of the same program, which then need not parse them. The zero value collects
// tables for Write.
type ParsedTables struct {
	// dir is the directory from which tables are read. If dir is empty, tables are collected
	// instead.
	dir string

	mu sync.Mutex
	// collected holds the tables by the names of their files.
	collected map[string]parsedTable
}

// parsedTable is the outcome of reading a table that has no problems.
type parsedTable struct {
	Table
	warnings []placedWarning
}

// parsedHead starts the file of a parsed table. The rows follow.
type parsedHead struct {
	Rows     int
	Path     string
	Jumps    [][2]int
	Parts    parquettext.Parts
	Headings map[string]place
	Missing  map[string][]int
	Units    map[string]string
	Export   string
	OnGround []int
	Features []string
	Use      columnUse
	Warnings []placedWarning
}

// ParsedTablesIn returns the tables that Write has put into dir. Any other table is parsed as
// usual.
func ParsedTablesIn(dir string) *ParsedTables { return &ParsedTables{dir: dir} }

// Write moves the collected tables to files in dir. The format of the files is not stable.
func (p *ParsedTables) Write(dir string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	defer clear(p.collected)
	for name, table := range p.collected {
		data, err := table.encode()
		if err != nil {
			return err
		}
		options := atomicfile.Options{Suffix: ".partial", Mode: 0o600}
		if err := atomicfile.WriteBytes(filepath.Join(dir, name), options, data); err != nil {
			return err
		}
	}
	return nil
}

// read returns the table of a reader whose input has the given hash. p may be nil.
func (p *ParsedTables) read(r *tableReader, sum [32]byte) Table {
	if p == nil || !isPlainRow(r.field.typ.Elem()) {
		return r.readTable()
	}
	name := r.parsedName(sum)
	if p.dir != "" {
		parsed, err := loadParsed(filepath.Join(p.dir, name), r.field.typ)
		if err != nil {
			return r.readTable()
		}
		r.log.problems.warnings = parsed.warnings
		return parsed.Table
	}
	hadStart := r.calendar.known
	table := r.readTable()
	setsStart := r.calendar.known != hadStart
	if r.log.problems.count == 0 && !setsStart && table.Rows.Len() >= leastSharedRows {
		p.collect(name, parsedTable{table, r.log.problems.warnings})
	}
	return table
}

func (p *ParsedTables) collect(name string, table parsedTable) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.collected == nil {
		p.collected = map[string]parsedTable{}
	}
	p.collected[name] = table
}

func (t *tableReader) readTable() Table {
	t.listsMissing = true
	if table, ok := t.tryQuickly(); ok {
		return table
	}
	rows := t.read()
	return Table{Rows: rows, file: t.tableFile()}
}

// tryQuickly is readTable by a quickReader. If that gives up, it has no effect and returns false.
func (t *tableReader) tryQuickly() (_ Table, ok bool) {
	file, isInMemory := t.input.(memoryFile)
	if !isInMemory || t.purpose == ofRecording {
		return Table{}, false
	}
	content := io.NewSectionReader(file, 0, file.Size())
	// A quickReader would unpack all columns of a shared Parquet file again.
	if workbook.Is(t.log.file(), content) || (t.shared != nil && parquettext.IsParquet(content)) {
		return Table{}, false
	}
	trial := *t // It has no stages yet.
	trial.input = memoryFile{new(*file.Reader)}
	trial.log = t.log.aside()
	trial.calendar = new(*t.calendar)
	trial.spellings = maps.Clone(t.spellings)
	if !trial.beginQuickly(content) || !trial.canReadQuickly() || trial.gainsFromBlocks() {
		return Table{}, false
	}
	rows, ok := trial.quickRows()
	if !ok {
		return Table{}, false
	}
	*t.log.problems = *trial.log.problems
	*t.calendar = *trial.calendar
	maps.Copy(t.spellings, trial.spellings)
	return Table{Rows: rows, file: trial.tableFile()}, true
}

// gainsFromBlocks reports whether a column needs the slow rules in each row, and a team can share
// that work.
func (t *tableReader) gainsFromBlocks() bool {
	needsRules := func(c *column) bool { return c.at >= 0 && !c.isPlain() }
	return t.team.Size() > 1 && t.body.split == nil && slices.ContainsFunc(t.header.columns, needsRules)
}

// parsedName returns a file name derived from everything that affects the result of reading the
// table.
func (t *tableReader) parsedName(sum [32]byte) string {
	key := fmt.Appendln(sum[:], t.log.file(), t.log.path, t.purpose, t.calendar.key())
	key = append(key, t.mapping.text()...)
	for f := range t.field.typ.Elem().Fields() {
		key = fmt.Appendln(key, f.Name, f.Type, f.Tag)
	}
	return "table-" + stored.Hash(key)
}

// isPlainRow reports whether appendParsedCell can encode all fields of a row.
func isPlainRow(row reflect.Type) bool {
	for f := range row.Fields() {
		v := reflect.Zero(f.Type)
		isNumber := v.CanInt() || v.CanUint() || v.CanFloat()
		if !f.IsExported() || (!isNumber && v.Kind() != reflect.Bool && v.Kind() != reflect.String) {
			return false
		}
	}
	return true
}

// encode returns the content of the table's file. The rows are not encoded with package gob,
// because gob turns -0 into 0.
func (t parsedTable) encode() ([]byte, error) {
	head := parsedHead{
		Rows: t.Rows.Len(), Path: t.file.path, Units: t.file.units, Parts: t.file.parts,
		Headings: t.file.headings, Missing: t.file.missing, Warnings: t.warnings,
		Export: t.file.export, OnGround: t.file.onGround, Features: t.file.features, Use: t.file.use,
	}
	for _, jump := range t.file.lines.jumps {
		head.Jumps = append(head.Jumps, [2]int{jump.row, jump.line})
	}
	var buffer bytes.Buffer
	if err := gob.NewEncoder(&buffer).Encode(head); err != nil {
		return nil, err
	}
	buffer.Grow(head.Rows * int(t.Rows.Type().Elem().Size()) / 2)
	data := buffer.Bytes()
	for i := range head.Rows {
		row := t.Rows.Index(i)
		for k := range row.NumField() {
			data = appendParsedCell(data, row.Field(k))
		}
	}
	return data, nil
}

// loadParsed reads a file produced by encode. slice is the type of the table's slice of rows.
func loadParsed(path string, slice reflect.Type) (parsedTable, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return parsedTable{}, err
	}
	var head parsedHead
	buffer := bytes.NewBuffer(data)
	if err := gob.NewDecoder(buffer).Decode(&head); err != nil {
		return parsedTable{}, err
	}
	if head.Rows < 0 || head.Rows > buffer.Len() {
		return parsedTable{}, fmt.Errorf("%s has %d rows in %d bytes", path, head.Rows, buffer.Len())
	}
	file := &tableFile{path: head.Path, lines: rowLines{count: head.Rows}, headings: head.Headings,
		missing: head.Missing, units: head.Units, export: head.Export, onGround: head.OnGround,
		features: head.Features, use: head.Use}
	file.parts = head.Parts
	for _, jump := range head.Jumps {
		file.lines.jumps = append(file.lines.jumps, rowLine{row: jump[0], line: jump[1]})
	}
	rows := reflect.MakeSlice(slice, head.Rows, head.Rows)
	cells := wire.NewReader(buffer.Bytes())
	for i := range head.Rows {
		row := rows.Index(i)
		for k := range row.NumField() {
			loadParsedCell(&cells, row.Field(k))
		}
	}
	return parsedTable{Table{Rows: rows, file: file}, head.Warnings}, cells.Err()
}

// appendParsedCell encodes a value as a number, or a text as its length and its bytes.
func appendParsedCell(data []byte, v reflect.Value) []byte {
	switch {
	case v.CanInt():
		return binary.AppendUvarint(data, uint64(v.Int()))
	case v.CanUint():
		return binary.AppendUvarint(data, v.Uint())
	case v.CanFloat(): // the low bytes of a round number are 0
		return binary.AppendUvarint(data, bits.ReverseBytes64(math.Float64bits(v.Float())))
	case v.Kind() == reflect.String:
		return append(binary.AppendUvarint(data, uint64(v.Len())), v.String()...)
	case v.Bool():
		return append(data, 1)
	}
	return append(data, 0)
}

func loadParsedCell(cells *wire.Reader, to reflect.Value) {
	switch n := cells.Uvarint(); {
	case n == 0:
	case to.CanInt():
		to.SetInt(int64(n))
	case to.CanUint():
		to.SetUint(n)
	case to.CanFloat():
		to.SetFloat(math.Float64frombits(bits.ReverseBytes64(n)))
	case to.Kind() == reflect.String:
		to.SetString(string(cells.Bytes(int(n))))
	default:
		to.SetBool(true)
	}
}
