package edit

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/stored"
	"github.com/simnode/simnode/textfile"
)

const (
	maxFileBytes = 4 << 20
	// A call of "file" reads the file every pollEvery for up to pollFor. Another editor may leave a
	// file empty or missing for savingTakes.
	pollEvery, pollFor, savingTakes = 30 * time.Millisecond, 15 * time.Second, 500 * time.Millisecond
)

// savedFile is the answer to "file" and "save".
type savedFile struct {
	Name       string `json:"name"`
	Exists     bool   `json:"exists"`
	Text       string `json:"text"`
	Revision   string `json:"revision"`
	Inputs     string `json:"inputs"`
	Unreadable string `json:"unreadable,omitempty"`
}

// read returns the file's bytes and their revision, which also tells errors apart.
func (e *Editor) read() (data []byte, revision string, _ error) {
	info, err := os.Stat(e.path)
	if err == nil && (!info.Mode().IsRegular() || info.Size() > maxFileBytes) {
		err = fmt.Errorf("%s is not a regular file of at most 4 MiB", e.path)
	} else if err == nil {
		data, err = os.ReadFile(e.path)
	}
	return data, stored.Hash(fmt.Appendf(nil, "%v %s", err, data)), err
}

// format is how a file holds its text. head has byte order marks, and tail a final Ctrl-Z.
type format struct {
	encoding   encoding.Encoding
	head, tail string
}

// decode finds the encoding in which data says what the loader reads, and comes back byte for byte.
// The one that the file had comes first, since ASCII alone does not tell Windows-1252 from UTF-8.
func decode(data []byte, had encoding.Encoding) (text string, f format, _ error) {
	want, err := textfile.Decode(data)
	if err != nil {
		return "", f, err
	}
	for _, f.encoding = range []encoding.Encoding{had, unicode.UTF8, charmap.Windows1252,
		unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
		utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM), utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM)} {
		plain, _ := f.encoding.NewDecoder().Bytes(data) // the comparisons find every error
		again, _ := f.encoding.NewEncoder().Bytes(plain)
		if got, _ := textfile.Decode(plain); bytes.Equal(got, want) && bytes.Equal(again, data) && !bytes.Contains(plain, []byte{0}) {
			rest := strings.TrimLeft(string(plain), "\ufeff")
			text = strings.TrimRight(rest, "\x1a")
			f.head, f.tail = string(plain[:len(plain)-len(rest)]), rest[len(text):]
			return text, f, nil
		}
	}
	return "", f, errors.New("the file is no text, or has an encoding that cannot be kept; save it as UTF-8")
}

// current reads and decodes the file. The caller holds e.writing.
func (e *Editor) current() savedFile {
	data, revision, err := e.read()
	f := savedFile{Name: filepath.Base(e.path), Exists: !errors.Is(err, fs.ErrNotExist), Revision: revision, Inputs: e.inputs()}
	text, format, undecoded := decode(data, e.format.encoding)
	if err = cmp.Or(err, undecoded); err == nil {
		f.Text, e.format = text, format
	} else if f.Exists {
		f.Unreadable = err.Error()
	}
	return f
}

// follow waits until the file has another revision than known, or a file that it names changes.
func (e *Editor) follow(ctx context.Context, known string) savedFile {
	ctx, cancel := context.WithTimeout(ctx, pollFor)
	defer cancel()
	inputs, last, since := e.inputs(), known, time.Now()
	for range wait.Poll(ctx, pollEvery) {
		data, revision, _ := e.read()
		if known != "" && revision != last { // whoever writes may not have finished
			last, since = revision, time.Now()
		} else if known == "" || revision == known && e.inputs() != inputs || revision != known && (len(data) > 0 || time.Since(since) > savingTakes) {
			break
		}
	}
	e.writing.Lock()
	defer e.writing.Unlock()
	return e.current()
}

// save replaces the file's text, if the file still has the revision base.
func (e *Editor) save(text, base string) (savedFile, error) {
	e.writing.Lock()
	defer e.writing.Unlock()
	f, conflict := e.current(), api.Errorf(api.Conflict, "another program has changed %s", e.path)
	data, _ := e.format.encoding.NewEncoder().Bytes([]byte(e.format.head + text + e.format.tail))
	switch again, _, err := decode(data, e.format.encoding); {
	case f.Revision != base:
		return f, conflict
	case f.Unreadable != "":
		return f, api.Errorf(api.Invalid, "%s", f.Unreadable)
	case f.Exists && text == f.Text:
		return f, nil
	case err != nil || again != text || len(data) > maxFileBytes:
		return f, api.Errorf(api.Invalid, "%s cannot hold this text, which must be YAML of at most 4 MiB in the file's "+
			"encoding, %v; for other characters, convert the file to UTF-8", e.path, e.format.encoding)
	}
	err := replace(e.path, data, func() error {
		if _, revision, _ := e.read(); revision != base {
			return conflict
		}
		return nil
	})
	if err != nil && !errors.Is(err, conflict) {
		err = api.Errorf(api.Invalid, "%s cannot be saved: %v", e.path, err)
	}
	return e.current(), err
}

// replace writes the file that path leads to, with the permissions that it has, unless check fails
// just before the new file would take its place.
func replace(path string, data []byte, check func() error) error {
	o := atomicfile.Options{Suffix: "." + rand.Text()[:8] + ".tmp", Mode: 0o666, Sync: func(f *os.File) error { return cmp.Or(f.Sync(), check()) }}
	if _, err := os.Lstat(path); err != nil {
		return atomicfile.WriteBytes(path, o, data)
	}
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	// A rename would replace a read-only file too.
	info, err := os.Stat(path)
	if old, _ := os.OpenFile(path, os.O_WRONLY, 0); old.Close() != nil || err != nil || info.Mode()&0o222 == 0 {
		return errors.New("it is read-only; allow writing, or edit a copy")
	}
	o.Mode = info.Mode().Perm()
	return atomicfile.Write(path, o, func(f *os.File) error {
		_ = f.Chmod(o.Mode) // undoes the umask, where the file system has permissions
		_, err := f.Write(data)
		return err
	})
}
