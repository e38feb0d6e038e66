package server

import (
	"os"
	"path/filepath"

	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/usage"
)

// refuseUsersFolders refuses a directory that no node has used if it has files in a folder that
// nodes clean up.
func refuseUsersFolders(dir string) error {
	for _, mark := range []string{"raft", ".lock"} {
		if _, err := os.Lstat(filepath.Join(dir, mark)); err == nil {
			return nil
		}
	}
	for _, name := range []string{"jobs", checkpointsDir, fetchedDir, sweepDir, keptTablesDir, tablesDir} {
		path := filepath.Join(dir, name)
		if entries, _ := stray.ReadDirWithout(path); len(entries) > 0 {
			return usage.Errorf("%s is not a node's, and the node would remove files from it: %w", path, otherDataDir())
		}
	}
	return nil
}
