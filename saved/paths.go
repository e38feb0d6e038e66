package saved

import (
	"net/url"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/usage"
)

// IsArchive reports whether a place that a user names is an archive: a URL, or a directory that holds one.
func IsArchive(where string) bool {
	return archive.IsURL(where) || isFile(filepath.Join(where, "run")) && !HoldsRun(where)
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// ResolveArchive makes the place of an archive absolute, and refuses one inside the run directory.
func ResolveArchive(where, data string) (place string, err error) {
	place, path := where, ""
	if archive.IsURL(where) {
		if u, err := url.Parse(where); err == nil && u.Scheme == "file" {
			path = filepath.FromSlash(u.Path)
		}
	} else if where != "" {
		place, err = filepath.Abs(where)
		path = place
	}
	if path != "" && isInside(path, data) {
		return "", usage.Errorf("--archive %s is inside the run directory %s and would be lost with it: choose a location outside it", where, data)
	}
	return place, err
}

// ResolveOut makes an output directory absolute, and refuses one among the files of the run directory.
func ResolveOut(out, data string) (string, error) {
	if results := filepath.Join(data, resultsName); isInside(out, data) && !isInside(out, results) {
		return "", usage.Errorf("--out %s is inside the run directory %s: choose %s or a location outside it", out, data, results)
	}
	return filepath.Abs(out)
}

// WritesTo reports whether out is the run's output directory, under any name.
func (d *Dir) WritesTo(out string) bool { return isInside(out, d.Out()) && isInside(d.Out(), out) }

// isInside reports whether path is dir or leads into it, also through links. Neither has to exist.
func isInside(path, dir string) bool {
	path, _ = filepath.Abs(path) // Without a working directory, whatever uses the paths fails.
	dir, _ = filepath.Abs(dir)
	there, _ := os.Stat(dir)
	for at := path; ; at = filepath.Dir(at) {
		info, err := os.Stat(at)
		if at == dir || err == nil && there != nil && os.SameFile(info, there) {
			return true
		}
		if at == filepath.Dir(at) {
			return false
		}
	}
}
