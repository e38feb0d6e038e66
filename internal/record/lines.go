package record

// Heading returns the name that a column with a unit has in a table's file.
func Heading(name, unit string) string { return header(name, unit) }

// AppendCSVText appends a text as a cell of a CSV file, in which no spreadsheet evaluates it.
func AppendCSVText(dst, text []byte) []byte { return appendText(dst, text) }
