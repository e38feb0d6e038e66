package sweep

import (
	"bufio"
	"bytes"
	"fmt"
	"path/filepath"

	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/summary"
)

// summaryFile writes summary.json one point at a time, producing the same bytes as summary.Encode.
type summaryFile struct {
	path   string
	file   *atomicfile.File
	out    *bufio.Writer
	points int
}

// aroundPoints returns the JSON of a summary before and after the elements of its points.
func aroundPoints(s Summary) (before, after []byte, err error) {
	const opening = "\n  \"points\": [" // no string holds a newline
	s.Points = []Point{}
	data, err := summary.Encode(s)
	before, after, _ = bytes.Cut(data, []byte(opening))
	return append(before, opening...), after, err
}

// createSummary starts the file. The fields of s before Points must be final.
func createSummary(dir string, s *Summary) (*summaryFile, error) {
	before, _, err := aroundPoints(*s)
	if err != nil {
		return nil, err
	}
	f := &summaryFile{path: filepath.Join(dir, summary.File)}
	o := atomicfile.Options{Suffix: ".partial", Mode: 0o666}
	if f.file, err = atomicfile.Create(f.path, o); err != nil {
		return nil, f.failed(err)
	}
	f.out = bufio.NewWriterSize(f.file, 1<<16)
	_, _ = f.out.Write(before) // out keeps an error for later calls
	return f, nil
}

func (f *summaryFile) add(p Point) error {
	data, err := summary.Encode(p)
	if err != nil {
		return err
	}
	if f.points++; f.points > 1 {
		_ = f.out.WriteByte(',')
	}
	for line := range bytes.SplitSeq(bytes.TrimSpace(data), []byte("\n")) {
		_, _ = f.out.WriteString("\n    ")
		_, err = f.out.Write(line)
	}
	return f.failed(err)
}

// finish adds the fields of s after Points, and gives the file its name.
func (f *summaryFile) finish(s *Summary) error {
	_, after, err := aroundPoints(*s)
	if err != nil {
		return err
	}
	if f.points > 0 {
		_, _ = f.out.WriteString("\n  ")
	}
	_, _ = f.out.Write(after)
	if err := f.out.Flush(); err != nil {
		return f.failed(err)
	}
	return f.failed(f.file.Commit())
}

func (f *summaryFile) failed(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("writing %s: %w", f.path, err)
}
