package scenario

import (
	"bytes"
	"io"
	"unicode/utf8"

	"github.com/simnode/simnode/internal/compat/oldtext"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

// Work that an earlier release has stored may have files that are not UTF-8. They are converted
// just before they are parsed, so that bundles and hashes keep the stored bytes.

func isUTF8(data []byte) bool { return utf8.Valid(data) && bytes.IndexByte(data, 0) < 0 }

// migrateText converts a text of spared work to UTF-8. It returns the text of new work as it is.
func migrateText(text []byte, isSpared bool) []byte {
	if !isSpared || isUTF8(text) {
		return text
	}
	return oldtext.ToUTF8(text)
}

// migrateFile unpacks a file that may be text, and converts it. It returns nil if there is nothing
// to convert.
func migrateFile(data []byte) []byte {
	text, err := textfile.Gunzip(data, maxStreamed)
	if err != nil || isUTF8(text) {
		return nil
	}
	return oldtext.ToUTF8(text)
}

// migrateStream is textfile.NewStream for a table of spared work that is not UTF-8. The stream
// holds all of the text in memory.
func migrateStream(file *io.SectionReader, limit int64) (*textfile.Stream, error) {
	data, err := io.ReadAll(io.NewSectionReader(file, 0, file.Size()))
	if err != nil {
		return nil, err
	}
	return textfile.NewStream(inMemory(migrateFile(data)), limit)
}

// parseMigrated parses a file of spared work. Only parse knows whether the file is text or binary,
// so it gets the converted file after it has refused the stored one. XML is always converted,
// because earlier releases overlooked the code page in its declaration.
func parseMigrated[T any](data []byte, parse func([]byte) (T, error)) (T, error) {
	value, err := parse(data)
	if err == nil && !bytes.HasPrefix(data, []byte("<?xml")) {
		return value, nil
	}
	if text := migrateFile(data); text != nil {
		return parse(text)
	}
	return value, err
}

// filesToMigrate returns the file parameters that are not UTF-8, be they text or binary.
func (l *loader) filesToMigrate() (files []*sim.File) {
	for _, f := range l.fields {
		if f.kind != fileField || l.hasSections {
			continue
		}
		if file := l.valueOf(f).Addr().Interface().(*sim.File); !isUTF8(file.Data) {
			files = append(files, file)
		}
	}
	return files
}

// newMigratedProgram is newProgram. If the model refuses the file parameters of spared work, it
// gets them once more, converted.
func (l *loader) newMigratedProgram(seed uint64, antithetic bool) (*sim.Program, error) {
	p, err := l.newProgram(seed, antithetic)
	if err == nil || !l.options.isSpared() {
		return p, err
	}
	hasChanged := false
	for _, file := range l.filesToMigrate() {
		if text := migrateFile(file.Data); text != nil && isPrintable(text) {
			defer func(stored []byte) { file.Data = stored }(file.Data)
			file.Data = text
			hasChanged = true
		}
	}
	if !hasChanged {
		return nil, err
	}
	return l.newProgram(seed, antithetic)
}

// isPrintable reports whether text lacks the control characters that binary files have.
func isPrintable(text []byte) bool {
	return !bytes.ContainsFunc(text, func(r rune) bool { return r < '\t' })
}
