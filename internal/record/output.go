package record

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/formats/written"
)

// rowWriter encodes rows in one file format.
type rowWriter interface {
	// write adds n rows, at least one. The bytes depend neither on the team nor on n.
	write(team parallel.Team, rows rowSource, n int) error
	close() error
}

// output is a file being written. Its name ends in ".partial" until it is complete.
type output struct {
	dir, name string
	columns   []column
	// out is nil until the file is created or reopened.
	out *appender
	// rows is nil if the file is no table.
	rows rowWriter
	// durable is true if the file is synced before it gets its final name.
	durable bool
	// saved is true if Save records the file's length and hash.
	saved bool
	// isResult is true if the file gets a line in the record of its output directory.
	isResult bool
	// delta is Recorder.delta.
	delta bool
	// remade is set for a CSV file that replaces one with other columns, which keeps the usual
	// partial name.
	remade bool
}

const partial = ".partial"

func (o *output) path() string { return filepath.Join(o.dir, o.name) }

func (o *output) partial() string {
	if o.remade {
		return o.path() + ".new" + partial
	}
	return o.path() + partial
}

// create creates the file under its partial name.
func (o *output) create() error {
	f, err := os.Create(o.partial())
	if err != nil {
		return &DirError{o.dir, err}
	}
	o.out = &appender{file: f}
	if o.saved || (o.isResult && o.name != spoolName) {
		o.out.hash = xxhash.New()
	}
	return nil
}

// begin creates the file and prepares it for the first row.
func (o *output) begin() (err error) {
	if err := o.create(); err != nil {
		return err
	}
	switch {
	case o.name == spoolName:
		_, err := o.out.Write([]byte(spoolMagic))
		return err
	case o.name == agentfiles.Index:
		_, err := o.out.Write([]byte(agentfiles.Header))
		return err
	case strings.HasSuffix(o.name, parquetExt):
		o.rows = newParquet(o.out, o.columns, o.delta)
		return nil
	}
	if o.rows, err = newCSV(o.out, o.columns); err != nil {
		return errors.Join(o.fail(err), o.discard())
	}
	return nil
}

func (o *output) fail(err error) error {
	return fmt.Errorf("writing %s: %w: check the free space of %q", o.name, err, o.dir)
}

// finish completes the file and renames it to its final name.
func (o *output) finish() (err error) {
	if o.rows != nil {
		err = o.rows.close()
	}
	if err == nil {
		err = o.out.flush()
	}
	if err == nil && o.durable {
		err = o.out.sync()
	}
	if err = errors.Join(err, o.close()); err != nil {
		return o.keep(err)
	}
	if err := o.place(); err != nil {
		return o.fail(err)
	}
	return nil
}

func (o *output) place() error {
	if !o.isResult {
		return os.Rename(o.partial(), o.path())
	}
	return written.Place(written.File{
		From: o.partial(), Dir: o.dir, Name: o.name, Hash: o.out.hash.Sum64(), Durable: o.durable,
	})
}

// keep returns the error for a file that could not be completed. The file keeps its partial name,
// or is removed if it is empty and no saved state needs it.
func (o *output) keep(cause error) error {
	if info, err := os.Stat(o.partial()); err == nil && info.Size() == 0 && !o.saved {
		return errors.Join(o.fail(cause), os.Remove(o.partial()))
	}
	return fmt.Errorf("%w; the rows written so far are in %s", o.fail(cause), filepath.Base(o.partial()))
}

// discard closes and removes the file.
func (o *output) discard() error {
	if o.out == nil {
		return nil
	}
	return errors.Join(o.out.file.Close(), os.Remove(o.partial()))
}

// close closes the file and leaves it under its partial name.
func (o *output) close() error {
	if o.out == nil {
		return nil
	}
	if strings.HasSuffix(o.name, csvExt) {
		return errors.Join(o.out.dropTornRow(), o.out.file.Close())
	}
	return o.out.file.Close()
}

const (
	csvExt     = ".csv"
	parquetExt = ".parquet"
)

// formats returns the file extensions of the requested formats.
func (o Options) formats() (exts []string) {
	if o.CSV || !o.Parquet {
		exts = append(exts, csvExt)
	}
	if o.Parquet {
		exts = append(exts, parquetExt)
	}
	return exts
}

// fileNames converts table names to file names. Characters other than ASCII letters, digits, dashes
// and underscores become dashes, and a name that is already taken gets a number.
func fileNames(tables []string) []string {
	taken := map[string]bool{"series": true, "timeline": true, "events": true, "summary": true, "report": true}
	names := make([]string, len(tables))
	for i, t := range tables {
		base := strings.Map(fileRune, t)
		base = base[:min(len(base), 100)]
		if strings.Trim(base, "-") == "" {
			base = "table"
		}
		names[i] = base
		for n := 2; taken[strings.ToLower(names[i])]; n++ {
			names[i] = fmt.Sprintf("%s-%d", base, n)
		}
		taken[strings.ToLower(names[i])] = true
	}
	return names
}

func fileRune(r rune) rune {
	switch {
	case r >= 'a' && r <= 'z', r >= 'A' && r <= 'Z', r >= '0' && r <= '9', r == '-', r == '_':
		return r
	}
	return '-'
}

// makeDir creates the directory and checks that files can be created in it.
func makeDir(dir string) error {
	if dir == "" {
		return &DirError{dir, errors.New("no directory specified")}
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return &DirError{dir, err}
	}
	f, err := os.CreateTemp(dir, ".probe-*"+partial)
	if err != nil {
		return &DirError{dir, err}
	}
	if err := errors.Join(f.Close(), os.Remove(f.Name())); err != nil {
		return &DirError{dir, err}
	}
	return nil
}
