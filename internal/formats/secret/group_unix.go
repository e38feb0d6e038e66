//go:build unix

package secret

import (
	"io/fs"
	"os"
	"syscall"
)

// newFilesHaveGroupOf reports whether a new file in dir is sure to get the group of a file. By the
// system, it gets that of the directory or that of the process.
func newFilesHaveGroupOf(file fs.FileInfo, dir string) bool {
	info, err := os.Stat(dir)
	if err != nil {
		return false
	}
	group := info.Sys().(*syscall.Stat_t).Gid
	inherited := info.Mode()&fs.ModeSetgid != 0 || int(group) == os.Getegid()
	return inherited && file.Sys().(*syscall.Stat_t).Gid == group
}
