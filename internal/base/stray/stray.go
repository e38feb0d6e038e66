// Package stray recognizes the files that file managers, archivers and file servers put into other
// programs' directories. Whatever lists a directory, an archive or a zip file passes over them.
package stray

import (
	"io/fs"
	"os"
	"slices"
	"strings"
)

// Is reports whether a slash-separated relative path names a stray file, or lies in a stray
// directory.
func Is(path string) bool { return slices.ContainsFunc(strings.Split(path, "/"), isName) }

func isName(name string) bool {
	name = strings.ToLower(name)
	switch name {
	case ".ds_store", "__macosx", ".appledouble", ".localized", "icon\r", ".apdisk",
		".spotlight-v100", ".fseventsd", ".trashes", ".temporaryitems", // macOS
		"thumbs.db", "ehthumbs.db", "desktop.ini", "$recycle.bin",
		"system volume information",                                 // Windows
		".directory", ".ipynb_checkpoints", ".dropbox", ".stfolder", // other programs
		"lost+found", "@eadir", ".snapshot", ".snapshots": // file systems and servers
		return true
	}
	// The last four stand for files that were deleted while they were open.
	prefixes := []string{"._", ".trash-", ".~lock.", ".nfs", ".fuse_hidden", ".smbdelete", ".__afs"}
	for _, prefix := range prefixes {
		if strings.HasPrefix(name, prefix) {
			return true
		}
	}
	return strings.HasSuffix(name, "zone.identifier") // a download's mark, copied out of Windows
}

// ReadDirWithout is like [os.ReadDir], without the stray files.
func ReadDirWithout(dir string) ([]fs.DirEntry, error) {
	entries, err := os.ReadDir(dir)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return isName(e.Name()) }), err
}
