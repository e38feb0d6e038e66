package record

import (
	"path/filepath"
	"slices"
	"strings"
)

// WriteTable makes a recorder without files write the next rows of one table to a file, whose
// extension gives the format. Finish completes the file, and Discard removes it. A column that has
// one of the reserved names, which are in lower case, gets the suffix _2.
func (r *Recorder) WriteTable(series int, path string, reserved []string) error {
	s := r.series[series]
	columns := s.columns()
	for i, c := range columns {
		if slices.Contains(reserved, strings.ToLower(c.name)) {
			columns[i].name += "_2"
		}
	}
	o := &output{dir: filepath.Dir(path), name: filepath.Base(path), columns: distinct(columns)}
	if err := o.begin(); err != nil {
		return err
	}
	s.fileDir = o.dir
	s.table = append(s.table, o)
	r.outputs = append(r.outputs, o)
	return nil
}
