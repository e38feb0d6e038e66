package server

import (
	"io/fs"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/internal/server/internal/sweeps"
	"github.com/simnode/simnode/usage"
)

// refuseUsersFolders refuses a directory that no node has used if it has files in a folder that
// nodes clean up.
func refuseUsersFolders(dir string) error {
	for _, mark := range []string{".lock", logDir + "/raft", "*/job-[0-9]*"} {
		if found, _ := fs.Glob(os.DirFS(dir), mark); len(found) > 0 {
			return nil
		}
	}
	ofSweeps := []string{sweeps.LedgersDir, sweeps.TablesDir, sweeps.CheckpointsDir}
	for _, name := range append([]string{"jobs", checkpointsDir, fetchedDir, tablesDir}, ofSweeps...) {
		path := filepath.Join(dir, name)
		if entries, _ := stray.ReadDirWithout(path); len(entries) > 0 {
			return usage.Errorf("%s is not a node's, and the node would remove files from it: %w", path, otherDataDir())
		}
	}
	return nil
}
