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

// openStream makes t read a file piece by piece.
func (t *tableReader) openStream(file *io.SectionReader) (f *fault) {
	if workbook.Is(t.file, file) {
		return t.openSheetStream(file)
	}
	limit := int64(maxTable)
	if t.field.streamed {
		limit = maxStreamed
	}
	t.stream, f = t.openText(file, limit)
	return f
}

// openText returns the text of a CSV or Parquet file.
func (t *tableReader) openText(file *io.SectionReader, limit int64) (*textStream, *fault) {
	if parquettext.IsParquet(file) {
		table, f := t.openParquet(file, limit)
		if f != nil {
			return nil, orFileFault(file, f)
		}
		begin := func() nextPiece { return table.Pieces() }
		return &textStream{file: file, begin: begin, parquet: table}, nil
	}
	if isGzippedParquet(file) {
		return nil, faultf("unpack it: Parquet compresses its own pages", "a gzipped Parquet file cannot be streamed")
	}
	text, err := textfile.NewStream(file, limit)
	if _, isMisencoded := errors.AsType[*textfile.EncodingError](err); isMisencoded && t.isSpared {
		text, err = migrateStream(file, limit)
	}
	if err != nil {
		return nil, orFileFault(file, t.decodingFault(err))
	}
	return &textStream{file: file, begin: func() nextPiece {
		next := text.Pieces()
		return func() ([]byte, bool, *fault) {
			piece, err := next()
			return piece, err == nil, textFault(err)
		}
	}}, nil
}

func isGzippedParquet(file *io.SectionReader) bool {
	z, err := gzip.NewReader(io.NewSectionReader(file, 0, file.Size()))
	if err != nil {
		return false
	}
	head, _ := io.ReadAll(io.LimitReader(z, 16)) // Reading it as text reports an error.
	return parquettext.IsParquet(inMemory(head))
}

// decodingFault is textFault for the first reading of the text. It notes where bytes are not UTF-8.
func (t *tableReader) decodingFault(err error) *fault {
	e, isMisencoded := errors.AsType[*textfile.EncodingError](err)
	if !isMisencoded {
		return textFault(err)
	}
	t.misencoded = e
	help := `in a spreadsheet, choose "CSV UTF-8", or name the workbook itself`
	return &fault{Text: e.Problem(), Help: e.Remedy() + "; " + help, SparesStored: true}
}

// textPosition returns the line and column of a fault that keeps the text from being read.
func (t *tableReader) textPosition() (line, column int) {
	if t.misencoded != nil {
		return t.misencoded.Line, t.misencoded.Column
	}
	return t.scanner.FirstLine(), 1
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
