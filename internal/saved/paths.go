package saved

import (
	"os"
	"path/filepath"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/fileurl"
	"github.com/simnode/simnode/usage"
)

// IsArchive reports whether where is a URL or a directory that holds an archive.
func IsArchive(where string) bool {
	return archive.IsURL(where) || (isFile(filepath.Join(where, "run")) && !HoldsRun(where))
}

// ArchivesIn returns the paths of the archived runs in the directory of a cluster or of ranks.
func ArchivesIn(dir string) (paths []string) {
	entries, _ := os.ReadDir(dir) // anything but a readable directory has none
	for _, e := range entries {
		if path := filepath.Join(dir, e.Name()); IsArchive(path) {
			paths = append(paths, path)
		}
	}
	return paths
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// ResolveArchive makes an archive's location absolute. It refuses a location inside the run
// directory data.
func ResolveArchive(where, data string) (location string, err error) {
	location, path := where, ""
	if archive.IsURL(where) {
		path, _ = fileurl.Path(where) // any other URL has no path on this machine
	} else if where != "" {
		location, err = filepath.Abs(where)
		path = location
	}
	if path != "" && isInside(path, data) {
		return "", usage.Errorf("--archive %s is inside the run directory %s and would be lost with it: choose a location outside it", where, data)
	}
	return location, err
}

// ResolveOut makes an output directory's path absolute. It refuses a path inside the run directory
// data, except under its results subdirectory.
func ResolveOut(out, data string) (string, error) {
	if results := filepath.Join(data, resultsName); isInside(out, data) && !isInside(out, results) {
		return "", usage.Errorf("%w %s is inside the run directory %s: choose %s or a location outside it",
			diagnosis.Flag("--out"), out, data, results)
	}
	return filepath.Abs(out)
}

// WritesTo reports whether out is the run's output directory, under any name.
func (d *Dir) WritesTo(out string) bool { return isInside(out, d.Out()) && isInside(d.Out(), out) }

// isInside reports whether path is dir or lies inside it, following symbolic links. Neither has to
// exist.
func isInside(path, dir string) bool {
	// Abs fails only without a working directory, and then so does any use of the paths.
	path, _ = filepath.Abs(path)
	dir, _ = filepath.Abs(dir)
	there, _ := os.Stat(dir)
	for at := path; ; at = filepath.Dir(at) {
		info, err := os.Stat(at)
		if at == dir || (err == nil && there != nil && os.SameFile(info, there)) {
			return true
		}
		if at == filepath.Dir(at) {
			return false
		}
	}
}
