// Package edit keeps and surveys the file of the editor. web/src/edit/answers.ts describes its JSON.
package edit

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/stored"
	"github.com/simnode/simnode/textfile"
)

const (
	maxFileBytes = 4 << 20
	// Follow reads the file every pollEvery for up to pollFor. Another editor may leave a file empty
	// or missing for savingTakes.
	pollEvery, pollFor, savingTakes = 30 * time.Millisecond, 15 * time.Second, 500 * time.Millisecond
)

type object = map[string]any

// File is a scenario file, which need not exist yet. It is safe for concurrent use.
type File struct {
	Path   string
	Models []sim.Model
	// writing guards the file and its format. settingUp admits one setup at a time.
	writing, settingUp sync.Mutex
	format             format
	latest             atomic.Pointer[Survey]
}

// format is how a file holds its text. head has byte order marks, and tail a final Ctrl-Z.
type format struct {
	encoding.Encoding
	head, tail string
}

// read returns the file's bytes and their revision, which also tells errors apart.
func (f *File) read() (data []byte, revision string, _ error) {
	info, err := os.Stat(f.Path)
	if err == nil && (!info.Mode().IsRegular() || info.Size() > maxFileBytes) {
		err = fmt.Errorf("%s is not a regular file of at most 4 MiB", f.Path)
	} else if err == nil {
		data, err = os.ReadFile(f.Path)
	}
	if err != nil {
		return nil, stored.Hash([]byte("\x00" + err.Error())), err
	}
	return data, stored.Hash(data), nil
}

// decode finds the encoding in which data says what the loader reads, and comes back byte for byte.
// The one that the file had comes first, since ASCII alone does not tell Windows-1252 from UTF-8.
func (had format) decode(data []byte) (text string, _ format, _ error) {
	want, err := textfile.Decode(data)
	for _, e := range []encoding.Encoding{cmp.Or(had.Encoding, unicode.UTF8), unicode.UTF8, charmap.Windows1252,
		unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
		utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM), utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM)} {
		plain, _ := e.NewDecoder().Bytes(data) // the comparisons find every error
		again, _ := e.NewEncoder().Bytes(plain)
		got, _ := textfile.Decode(plain)
		if err == nil && bytes.Equal(got, want) && bytes.Equal(again, data) && !bytes.Contains(plain, []byte{0}) {
			rest := strings.TrimLeft(string(plain), "\ufeff")
			text = strings.TrimRight(rest, "\x1a")
			return text, format{e, string(plain[:len(plain)-len(rest)]), rest[len(text):]}, nil
		}
	}
	return "", had, cmp.Or(err, errors.New("the file is no text, or has an encoding that cannot be kept; save it as UTF-8"))
}

// current reads the file and its format, and returns a SavedFile. The caller holds f.writing.
func (f *File) current() object {
	data, revision, err := f.read()
	text, format, undecoded := f.format.decode(data)
	answer := object{"name": filepath.Base(f.Path), "exists": !os.IsNotExist(err), "text": text, "revision": revision, "inputs": f.inputs()}
	if f.format, err = format, cmp.Or(err, undecoded); err != nil && !os.IsNotExist(err) {
		answer["unreadable"] = err.Error()
	}
	return answer
}

// Follow waits until the file has another revision than known, or a file that it names changes.
func (f *File) Follow(ctx context.Context, known string) object {
	ctx, cancel := context.WithTimeout(ctx, pollFor)
	defer cancel()
	inputs, last, since := f.inputs(), known, time.Now()
	for range wait.Poll(ctx, pollEvery) {
		data, revision, _ := f.read()
		settled := revision == last && (len(data) > 0 || time.Since(since) > savingTakes)
		if known == "" || settled && (revision != known || f.inputs() != inputs) {
			break
		} else if revision != last { // whoever writes may not have finished
			last, since = revision, time.Now()
		}
	}
	f.writing.Lock()
	defer f.writing.Unlock()
	return f.current()
}

// Save replaces the file's text, if the file still has the revision base.
func (f *File) Save(text, base string) (object, error) {
	f.writing.Lock()
	defer f.writing.Unlock()
	was, conflict := f.current(), api.Errorf(api.Conflict, "another program has changed %s", f.Path)
	if was["revision"] != base {
		return nil, conflict
	} else if was["unreadable"] != nil {
		return nil, fmt.Errorf("%s", was["unreadable"])
	}
	data, _ := f.format.NewEncoder().Bytes([]byte(f.format.head + text + f.format.tail))
	if again, _, err := f.format.decode(data); err != nil || again != text || len(data) > maxFileBytes {
		return nil, fmt.Errorf("%s cannot hold this text, which must be YAML of at most 4 MiB in the file's encoding, %v; "+
			"for other characters, convert the file to UTF-8", f.Path, f.format.Encoding)
	}
	path, mode := f.Path, os.FileMode(0)
	if _, err := os.Lstat(path); err == nil {
		path, _ = filepath.EvalSymlinks(path) // the next line then fails too
		old, err := os.OpenFile(path, os.O_WRONLY, 0)
		info, _ := old.Stat()
		if cmp.Or(err, old.Close()) != nil || info.Mode()&0o222 == 0 { // a rename would not mind
			return nil, fmt.Errorf("%s is read-only, or a link to nothing; allow writing, or edit a copy", f.Path)
		}
		mode = info.Mode().Perm()
	}
	o := atomicfile.Options{Suffix: "." + rand.Text()[:8] + ".tmp", Mode: cmp.Or(mode, 0o666), Sync: func(temporary *os.File) error {
		if mode != 0 {
			_ = temporary.Chmod(mode) // undoes the umask, where the file system has permissions
		}
		err := temporary.Sync()
		if _, revision, _ := f.read(); revision != base { // as late as possible
			return conflict
		}
		return err
	}}
	if err := atomicfile.WriteBytes(path, o, data); err != nil {
		return nil, fmt.Errorf("cannot save: %w", err)
	}
	was["exists"], was["text"], was["revision"] = true, text, stored.Hash(data)
	return was, nil
}
