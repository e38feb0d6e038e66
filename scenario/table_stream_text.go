package scenario

import (
	"compress/gzip"
	"errors"
	"io"

	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/scenario/internal/parquettext"
	"github.com/simnode/simnode/scenario/internal/workbook"
	"github.com/simnode/simnode/textfile"
)

// nextPiece returns the next piece of a table's text, which is valid until the next call. more is
// false after a fault.
type nextPiece func() (piece []byte, more bool, _ *fault)

// textStream is the text of a streamed table, for one goroutine. Text that cannot be read ends
// early, so its reader has to look at failure before it believes a row.
type textStream struct {
	file *io.SectionReader
	// begin starts to read the text from its start.
	begin   func() nextPiece
	failure *fault
	// parquet is nil for a CSV file.
	parquet *parquettext.Table
}

// openStream is readText for a file that is read piece by piece.
func (t *tableReader) openStream(file *io.SectionReader) (tableText, *csvtext.Error) {
	limit := int64(maxTable)
	if t.field.streamed {
		limit = maxStreamed
	}
	switch name := t.log.file(); {
	case workbook.Is(name, file):
		return streamSheet(name, file)
	case parquettext.IsParquet(file):
		return streamParquet(name, file, limit)
	default:
		return streamCSV(name, file, limit, t.isSpared)
	}
}

// streamSheet holds the sheet in memory, even for a streamed table.
func streamSheet(name string, file *io.SectionReader) (tableText, *csvtext.Error) {
	text, err := openSheet(name, file)
	whole := func() ([]byte, bool, *fault) { return []byte(text.whole), false, nil }
	return tableText{source: text.source, stream: &textStream{file: file, begin: func() nextPiece { return whole }}}, err
}

func streamParquet(name string, file *io.SectionReader, limit int64) (tableText, *csvtext.Error) {
	table, f := parquettext.Open(file, limit)
	if f != nil {
		return tableText{}, &csvtext.Error{Flaw: orFileFault(file, f)}
	}
	begin := func() nextPiece { return table.Pieces() }
	return tableText{source: newParquetSource(name, table), stream: &textStream{file: file, begin: begin, parquet: table}}, nil
}

func streamCSV(name string, file *io.SectionReader, limit int64, isSpared bool) (tableText, *csvtext.Error) {
	if isGzippedParquet(file) {
		return tableText{}, atFirstLine(
			faultf("unpack it: Parquet compresses its own pages", "a gzipped Parquet file cannot be streamed"))
	}
	text, err := textfile.NewStream(file, limit)
	if _, isMisencoded := errors.AsType[*textfile.EncodingError](err); isMisencoded && isSpared {
		text, err = migrateStream(file, limit)
	}
	if failure := decodingError(err); failure != nil {
		failure.Flaw = orFileFault(file, failure.Flaw)
		return tableText{}, failure
	}
	begin := func() nextPiece {
		next := text.Pieces()
		return func() ([]byte, bool, *fault) {
			piece, err := next()
			return piece, err == nil, textFault(err)
		}
	}
	return tableText{source: newCSVSource(name), stream: &textStream{file: file, begin: begin}}, nil
}

func isGzippedParquet(file *io.SectionReader) bool {
	z, err := gzip.NewReader(io.NewSectionReader(file, 0, file.Size()))
	if err != nil {
		return false
	}
	head, _ := io.ReadAll(io.LimitReader(z, 16)) // Reading it as text reports an error.
	return parquettext.IsParquet(inMemory(head))
}

func textFault(err error) *fault {
	switch {
	case err == nil, err == io.EOF:
		return nil
	case errors.Is(err, textfile.ErrTooLarge):
		return csvtext.TooLarge(maxStreamed)
	}
	return faultf("", "%v", err)
}

// orFileFault returns f, unless f comes from a file that has changed or cannot be read, which
// decoders take for damage.
func orFileFault(file *io.SectionReader, f *fault) *fault {
	if _, err := io.Copy(io.Discard, io.NewSectionReader(file, 0, file.Size())); err != nil {
		return fileFault(err)
	}
	return f
}

// from reads the text again, and returns what follows its first skip bytes.
func (s *textStream) from(skip int64) *csvtext.Piece {
	var next nextPiece
	return &csvtext.Piece{Fetch: func() (string, bool) {
		if next == nil {
			next = s.begin()
		}
		piece, more, f := next()
		if f != nil {
			s.failure = orFileFault(s.file, f)
		}
		n := min(skip, int64(len(piece)))
		skip -= n
		return string(piece[n:]), more
	}}
}
