package scenario

import (
	"bytes"
	"io"
	"slices"
	"unicode/utf8"

	"github.com/simnode/simnode/scenario/internal/oldtext"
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

// migrateFile unpacks and converts a file of spared work that may be text. isChanged is false for
// UTF-8 and for a binary file, which are returned as they are.
func migrateFile(data []byte) (_ []byte, isChanged bool) {
	text, err := textfile.Gunzip(data, maxTable)
	// Binary numbers can pass for UTF-16, but begin with a zero byte or have a run of them.
	if err != nil || isUTF8(text) || text[0] == 0 || bytes.Contains(text, make([]byte, 4)) {
		return data, false
	}
	text = oldtext.ToUTF8(text)
	if bytes.ContainsFunc(text, func(r rune) bool { return r < '\t' }) {
		return data, false
	}
	return text, true
}

// migrateStream is textfile.NewStream for a table of spared work that is not UTF-8. The stream
// holds all of the text in memory.
func migrateStream(file *io.SectionReader, limit int64) (*textfile.Stream, error) {
	data, err := io.ReadAll(io.NewSectionReader(file, 0, file.Size()))
	if err == nil {
		data, err = textfile.Gunzip(data, limit)
	}
	if err != nil {
		return nil, err
	}
	return textfile.NewStream(inMemory(oldtext.ToUTF8(data)), limit)
}

// parseMigrated parses a file of spared work. A model may read its own formats in any encoding, so
// parse gets such a file converted only after it has refused the stored one.
func parseMigrated[T any](data []byte, geographic bool, parse func([]byte) (T, error)) (T, error) {
	text, isChanged := migrateFile(data)
	if isChanged && !geographic {
		if value, err := parse(data); err == nil {
			return value, nil
		}
	}
	return parse(text)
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
		if text, isChanged := migrateFile(file.Data); isChanged {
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

// markForMigration lets the problems of a setup spare stored work if their cause may be a file that
// is not UTF-8.
func (l *loader) markForMigration() {
	if len(l.list) == 0 {
		return
	}
	if len(l.filesToMigrate()) > 0 || l.documentFiles.hasOtherBytes.Load() {
		l.list = slices.Clone(l.list) // The points of a sweep share the list.
		l.list[len(l.list)-1].sparesStored = true
	}
}
