package command

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/parquet-go/parquet-go"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// AddRunsCSV adds the flag --runs-csv.
func (f *SweepFlags) AddRunsCSV(flags *pflag.FlagSet) {
	flags.StringVar(&f.runsCSV, "runs-csv", "", "also write the table of runs to `FILE`, as CSV")
}

// CheckRunsCSV refuses a --runs-csv that could not be written, before the sweep runs.
func (f *SweepFlags) CheckRunsCSV() error {
	switch {
	case f.runsCSV == "":
		return nil
	case f.part != "" || f.only != "" || archive.IsURL(f.options.Out):
		return usage.Errorf("--runs-csv needs a whole sweep in a directory: not --part, --only or an object store")
	case filepath.Ext(f.runsCSV) != ".csv":
		return usage.Errorf("--runs-csv %q: the name must end in .csv", f.runsCSV)
	}
	if info, err := os.Stat(filepath.Dir(f.runsCSV)); err != nil || !info.IsDir() {
		return usage.Errorf("--runs-csv %q: create its directory first", f.runsCSV)
	}
	return written.CheckFile(f.runsCSV)
}

// checkNotOwn refuses a --runs-csv that has the name of one of a sweep's files.
func (f *SweepFlags) checkNotOwn(s *sweep.Sweep) error {
	if slices.Contains(s.Files(), filepath.Base(f.runsCSV)) {
		return usage.Errorf("--runs-csv %q is one of the sweep's own files: choose another name", f.runsCSV)
	}
	return nil
}

// WriteRunsCSV writes the file of --runs-csv, if that was given, from the results in dir.
func (f *SweepFlags) WriteRunsCSV(dir string) error {
	if f.runsCSV == "" {
		return nil
	}
	claim, err := written.ClaimFile(f.runsCSV)
	if err != nil {
		return err
	}
	defer claim.Done()
	return copyAsCSV(filepath.Join(dir, "runs.parquet"), f.runsCSV)
}

// copyAsCSV writes a sweep's table of runs as CSV, for readers without a Parquet library.
func copyAsCSV(from, to string) (err error) {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	file, err := parquet.OpenFile(in, info.Size())
	if err != nil {
		return err
	}
	var columns []record.Column
	for _, field := range file.Schema().Fields() {
		like := cellOf(parquet.ZeroValue(field.Type().Kind()))
		columns = append(columns, record.Column{Name: field.Name(), Like: like})
	}
	table, err := record.NewTable(filepath.Dir(to), filepath.Base(to), columns)
	if err != nil {
		return err
	}
	defer func() { err = table.Close(err) }()
	reader := parquet.NewReader(file)
	defer reader.Close()
	rows, cells := make([]parquet.Row, 256), make([]any, len(columns))
	for {
		n, err := reader.ReadRows(rows)
		for _, row := range rows[:n] {
			for i, value := range row {
				cells[i] = cellOf(value)
			}
			if err := table.Write(cells); err != nil {
				return err
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// cellOf returns a value as record.Table takes it.
func cellOf(v parquet.Value) any {
	switch {
	case v.IsNull():
		return nil
	case v.Kind() == parquet.Boolean:
		return v.Boolean()
	case v.Kind() == parquet.Int64:
		return int(v.Int64())
	case v.Kind() == parquet.Double:
		return v.Double()
	}
	return string(v.ByteArray())
}
