package secret

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Modes of new files, before the umask.
const (
	// Private is the mode of a copy whose source is private, or is not on this machine.
	Private   fs.FileMode = 0o600
	withGroup fs.FileMode = 0o660
	withAll   fs.FileMode = 0o666
)

// A Source is a file from which a copy takes content.
type Source struct {
	Path string
	// Bytes tells the file from another of its name, since Path may be of another time or machine.
	Bytes int64
}

// AnySize is the Bytes of a Source whose size is not known.
const AnySize = -1

// CopyMode returns the mode, before the umask, for a new file in dir that lets nobody read who
// cannot read all its sources. A source that is gone or has another size counts as private.
func CopyMode(dir string, sources ...Source) fs.FileMode {
	mode := withAll
	if len(sources) > 0 {
		dir = resolved(dir)
	}
	for _, source := range sources {
		path := resolved(source.Path)
		info, err := os.Stat(path)
		if err != nil || !info.Mode().IsRegular() || (info.Size() != source.Bytes && source.Bytes != AnySize) {
			return Private
		}
		const read, search = 0o4, 0o1
		mode &= openTo(info, read, dir)
		// A directory that holds the copy too keeps the same users from both.
		for above := filepath.Dir(path); !isWithin(dir, above); above = filepath.Dir(above) {
			if info, err = os.Stat(above); err != nil || above == filepath.Dir(above) {
				return Private
			}
			mode &= openTo(info, search, dir)
		}
	}
	return mode
}

// openTo returns the mode that opens a new file in dir to the users who have a right to a file.
func openTo(file fs.FileInfo, right fs.FileMode, dir string) fs.FileMode {
	switch {
	case file.Mode()&(right<<3) == 0:
		return Private
	case file.Mode()&right != 0:
		return withAll
	case newFilesHaveGroupOf(file, dir):
		return withGroup
	}
	return Private
}

// resolved returns the absolute path of a file without symbolic links, or "" if there is none.
func resolved(path string) string {
	absolute, _ := filepath.Abs(path)
	target, _ := filepath.EvalSymlinks(absolute)
	return target
}

func isWithin(path, dir string) bool {
	const separator = string(filepath.Separator)
	return strings.HasPrefix(path+separator, strings.TrimSuffix(dir, separator)+separator)
}
