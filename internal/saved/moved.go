package saved

import (
	"os"
	"path/filepath"
	"strings"
)

// This file finds the output directory of a run whose project folder was moved or copied. The
// settings have only its earlier path. But its lock file has the earlier path of the run directory,
// and the two paths tell how the directories lay to each other.

// followMove changes the settings, in memory, to the output directory and the archive that have
// moved or were copied together with the run directory.
func (d *Dir) followMove() {
	was := d.Settings.Out
	here, err := filepath.Abs(d.Path)
	if err != nil || !filepath.IsAbs(was) || isSameDir(ownerOf(was), here) {
		return
	}
	for _, out := range possiblePlaces(here, was) {
		owner := ownerOf(out)
		// A resume that has claimed the directory may have ended before it stored the settings.
		if owner == here || (owner != "" && movedWith(was, owner, here) == out) {
			d.Settings.Out = out
			if where := movedWith(d.Settings.Policy.Archive, owner, here); where != "" && IsArchive(where) {
				d.Settings.Policy.Archive = where
			}
			return
		}
	}
}

// OtherPlaceOfOut returns a directory that may be the output directory of a finished run in a copied
// project, or "". followMove cannot tell once a run without a run directory has written there.
func (d *Dir) OtherPlaceOfOut() string {
	out := d.Out()
	here, err := filepath.Abs(d.Path)
	if err != nil || !d.Finished() || isSameDir(ownerOf(out), here) {
		return ""
	}
	for _, place := range possiblePlaces(here, out) {
		if filepath.Base(place) == filepath.Base(out) && HasResults(place) {
			if isSameDir(place, out) {
				return ""
			}
			return place
		}
	}
	return ""
}

// possiblePlaces lists where a directory may be that has moved together with the directory here. It
// joins each folder that contains here with each end of the directory's earlier path.
func possiblePlaces(here, was string) (paths []string) {
	names := strings.Split(was, string(filepath.Separator))
	for folder := here; ; folder = filepath.Dir(folder) {
		for i := len(names); i > 0; i-- {
			paths = append(paths, filepath.Join(folder, filepath.Join(names[i:]...)))
		}
		if folder == filepath.Dir(folder) {
			return paths
		}
	}
}

// movedWith returns where an absolute path is if it has moved together with a directory, or "".
func movedWith(path, from, to string) string {
	way, err := filepath.Rel(from, path)
	if err != nil {
		return ""
	}
	return filepath.Join(to, way)
}

// ownerOf returns the path of the run directory that has last claimed an output directory, or "".
func ownerOf(out string) string {
	owner, _ := os.ReadFile(filepath.Join(out, outputLock)) // CheckClaim reports an error.
	return string(owner)
}

func isSameDir(a, b string) bool { return a != "" && isInside(a, b) && isInside(b, a) }
