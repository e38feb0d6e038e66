package scenario

import (
	"errors"

	"github.com/simnode/simnode/scenario/internal/parquettext"
)

// ReadAsCSV is ReadFile for a table whose columns are not known by name. parse gets a sheet of a
// workbook, or a Parquet file, as CSV.
func ReadAsCSV[T any](v Node, parse func(data []byte) (T, error)) (result T, ok bool) {
	return ReadGeographic(v, func(data []byte) (none T, _ error) {
		if !parquettext.IsParquet(inMemory(data)) {
			return parse(data)
		}
		table, f := parquettext.Open(inMemory(data), maxTable)
		text := ""
		if f == nil {
			table.PutIndexFirst()
			text, f = table.Text()
		}
		if f != nil {
			return none, errors.New(f.Text + "; " + f.Help)
		}
		return parse([]byte(text))
	})
}
