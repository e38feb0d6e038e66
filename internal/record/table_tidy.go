package record

// NewTidyTable is like NewTable, for a CSV file that is read without a schema. The columns keep
// their names, with dots and spaces, and the caller must make them distinct. A whole float64 is
// written as 2.0, so that the type which a reader infers does not depend on the values.
func NewTidyTable(dir, stem string, columns []Column) (*Table, error) {
	t := &Table{file: output{dir: dir, name: stem + ".csv", durable: true}}
	for _, c := range columns {
		_, typ := cellOf(c.Like)
		if typ == float64s {
			typ = decimals
		}
		t.file.columns = append(t.file.columns, column{c.Name, typ, true})
	}
	return t, t.file.begin()
}
