package repeat

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/bytesize"
)

const (
	seriesFile = "series.csv"
	runsFile   = "runs.parquet"

	// maxText and maxTable bound the bytes of a file that is held in memory. The summary of a sweep
	// can be gigabytes long.
	maxText  = 64 << 20
	maxTable = 1 << 30
)

func mostBytes(name string) int64 {
	if name == runsFile || name == bandsFile {
		return maxTable
	}
	return maxText
}

// content is an open file.
type content struct {
	*io.SectionReader
	close func() error
}

func inMemory(data []byte) content {
	return content{io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data))), func() error { return nil }}
}

// openFile opens a regular file. Anything else, such as a pipe, could block for ever.
func openFile(path string) (content, error) {
	info, err := os.Stat(path)
	if err != nil {
		return content{}, err
	}
	if !info.Mode().IsRegular() {
		return content{}, fmt.Errorf("%s is not a regular file", path)
	}
	file, err := os.Open(path)
	if err != nil {
		return content{}, err
	}
	return content{io.NewSectionReader(file, 0, info.Size()), file.Close}, nil
}

func readUpTo(path string, most int64) ([]byte, error) {
	file, err := openFile(path)
	if err != nil {
		return nil, err
	}
	defer file.close()
	if file.Size() > most {
		return nil, fmt.Errorf("%s is larger than %s", path, bytesize.MiB(most))
	}
	return io.ReadAll(file)
}

// read returns a small file of the stored results.
func (o *Original) read(name string) ([]byte, error) {
	if o.copies == nil {
		return readUpTo(filepath.Join(o.dir, name), maxText)
	}
	if data, isCopied := o.copies[name]; isCopied {
		return data, nil
	}
	return nil, fs.ErrNotExist
}

// open opens a stored table.
func (o *Original) open(name string) (content, error) {
	if o.copies == nil {
		return openFile(filepath.Join(o.dir, name))
	}
	data, err := o.read(name)
	return inMemory(data), err
}

// read returns a file of the new results.
func (r Results) read(ctx context.Context, name string) ([]byte, error) {
	switch {
	case r.Where == "":
		return nil, fs.ErrNotExist
	case archive.IsURL(r.Where):
		return archive.Download(ctx, archive.Join(r.Where, name), mostBytes(name))
	}
	return readUpTo(filepath.Join(r.Where, name), mostBytes(name))
}

// open opens a new table.
func (r Results) open(ctx context.Context, name string) (content, error) {
	if !archive.IsURL(r.Where) {
		return openFile(filepath.Join(r.Where, name))
	}
	data, err := r.read(ctx, name)
	return inMemory(data), err
}
