package saved

import (
	"path/filepath"

	"github.com/simnode/simnode/internal/outdir/dataset"
)

// EarlierResults lists the names of the files that RemoveResults would remove from dir.
func EarlierResults(dir string) (names []string) {
	for _, path := range listedFiles(dir) {
		if IsResult(path) {
			names = append(names, filepath.Base(path))
		}
	}
	return append(names, dataset.Keys(dir)...)
}
