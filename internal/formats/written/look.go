package written

import (
	"io/fs"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/internal/base/oserror"
)

// This file tells a file that is absent from one that cannot be seen.

// regularFile describes the regular file at path. It returns nil if there is nothing, or a link or
// a folder.
func regularFile(path string) (fs.FileInfo, error) {
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() {
		return nil, unlessAbsent(err)
	}
	return info, nil
}

// mayBeFile is true in doubt, so that the caller goes on to use the file, and meets the error.
func mayBeFile(path string) bool {
	info, err := regularFile(path)
	return info != nil || err != nil
}

// mayExist is mayBeFile for links and folders too.
func mayExist(path string) bool {
	_, err := os.Lstat(path)
	return !oserror.IsAbsent(err)
}

func hasRecord(dir string) bool { return mayBeFile(filepath.Join(dir, Record)) }

func hasSummary(dir string) bool { return mayBeFile(filepath.Join(dir, summaryFile)) }

func unlessAbsent(err error) error {
	if oserror.IsAbsent(err) {
		return nil
	}
	return err
}
