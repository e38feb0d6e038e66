package checkpoint

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/stray"
)

// sums holds the sizes and hashes of the database's immutable files.
type sums struct {
	// Clean is true if the store was closed cleanly, in which case Files lists every file.
	Clean bool      `json:"clean"`
	Files []fileSum `json:"files"`
	// Memory is the memory limit in bytes with which the database was opened. A repair needs at
	// least this limit to replay the logs.
	Memory int64 `json:"memory,omitempty"`

	// summed describes, by name, the large tables that this process has hashed, as they were then.
	summed map[string]fs.FileInfo
}

type fileSum struct {
	Name string `json:"name"`
	Size int64  `json:"size"`
	Sum  string `json:"sum"`
}

const (
	sumsName = "sums"
	dbName   = "db"
	// largeTable is the size in bytes from which a table is too costly to hash twice.
	largeTable = 1 << 20
)

func (u *sums) find(name string) (int, bool) {
	return slices.BinarySearchFunc(u.Files, name, func(f fileSum, n string) int { return strings.Compare(f.Name, n) })
}

// sumFile hashes a file of the database.
func sumFile(dir, name string) (fileSum, error) {
	f, err := os.Open(filepath.Join(dir, dbName, name))
	if err != nil {
		return fileSum{}, err
	}
	defer f.Close()
	h := sha256.New()
	n, err := io.Copy(h, f)
	return fileSum{Name: name, Size: n, Sum: hex.EncodeToString(h.Sum(nil))}, err
}

// dbFiles lists the files of the database. A missing directory gives an empty list.
func dbFiles(dir string) ([]string, error) {
	entries, err := stray.ReadDirWithout(filepath.Join(dir, dbName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}

// removeFalseLogs removes the stray files that Badger would take for logs because of their
// extension, such as the ._000001.vlog of a Mac's tar.
func removeFalseLogs(dir string) error {
	entries, _ := os.ReadDir(filepath.Join(dir, dbName)) // dbFiles reports errors
	for _, e := range entries {
		if !stray.Is(e.Name()) || !isLog(e.Name()) {
			continue
		}
		err := os.Remove(filepath.Join(dir, dbName, e.Name()))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return &AccessError{Dir: dir, Err: err}
		}
	}
	return nil
}

func isLog(name string) bool { return filepath.Ext(name) == ".mem" || filepath.Ext(name) == ".vlog" }

// bytes returns the size of the listed files.
func (u *sums) bytes() (total int64) {
	for _, f := range u.Files {
		total += f.Size
	}
	return total
}

// isAsSummed reports whether a file still has the size and the time of modification that it had
// when this process hashed it.
func (u *sums) isAsSummed(dir, name string) bool {
	now, err := os.Stat(filepath.Join(dir, dbName, name))
	was := u.summed[name]
	return err == nil && was != nil && was.Size() == now.Size() && was.ModTime().Equal(now.ModTime())
}

// sumAll returns the sums of a closed database. Files listed in sealed must be unchanged. Hashing
// is half the cost of a checkpoint, so a file that nothing has written to keeps its sum, which the
// next Open verifies.
func sumAll(dir string, sealed *sums) (*sums, error) {
	names, err := dbFiles(dir)
	if err != nil {
		return nil, err
	}
	u := &sums{Clean: true}
	for _, name := range names {
		i, isSealed := sealed.find(name)
		if isSealed && sealed.isAsSummed(dir, name) {
			u.Files = append(u.Files, sealed.Files[i])
			continue
		}
		f, err := sumFile(dir, name)
		if err != nil {
			return nil, err
		}
		if isSealed && sealed.Files[i] != f {
			return nil, damaged(dir, filepath.Join(dbName, name), "the file does not have the size and SHA-256 it had when it was written")
		}
		u.Files = append(u.Files, f)
	}
	return u, nil
}

// verify checks the files against the sums. After an unclean close the database may have deleted or
// added files, so only the listed files that still exist are checked.
func (u *sums) verify(dir string) error {
	names, err := dbFiles(dir)
	if err != nil {
		return err
	}
	here := make(map[string]bool, len(names))
	for _, name := range names {
		here[name] = true
		if _, ok := u.find(name); u.Clean && !ok {
			return damaged(dir, filepath.Join(dbName, name), "the file did not exist when the directory was closed")
		}
	}
	for _, want := range u.Files {
		if !here[want.Name] {
			if u.Clean {
				return damaged(dir, filepath.Join(dbName, want.Name), "the file is missing")
			}
			continue
		}
		if !u.Clean && isEmpty(dir, want.Name) {
			// Badger truncates a file before deleting it, and fails to open if it still needs it.
			continue
		}
		if err := want.compare(dir); err != nil {
			return err
		}
	}
	return nil
}

func isEmpty(dir, name string) bool {
	info, err := os.Stat(filepath.Join(dir, dbName, name))
	return err == nil && info.Size() == 0
}

func (want fileSum) compare(dir string) error {
	path := filepath.Join(dbName, want.Name)
	info, err := os.Stat(filepath.Join(dir, path))
	if err != nil {
		return damaged(dir, path, "cannot be read: %v", err)
	}
	if info.Size() != want.Size {
		return damaged(dir, path, "the file has %d bytes, not %d", info.Size(), want.Size)
	}
	got, err := sumFile(dir, want.Name)
	if err != nil {
		return damaged(dir, path, "cannot be read: %v", err)
	}
	if got != want {
		return damaged(dir, path, "the file does not have the SHA-256 it had when it was written")
	}
	return nil
}
