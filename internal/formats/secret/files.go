// Package secret keeps keys and tokens from the other users of a machine. It owns the user's token,
// which that user's servers accept and that user's clients send.
package secret

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"runtime"

	"github.com/simnode/simnode/textfile"
)

// Permissions of users other than a file's owner.
const (
	othersWrite fs.FileMode = 0o022
	othersAny   fs.FileMode = 0o077
	allRead     fs.FileMode = 0o004
)

// grants returns the mode of a regular file, and whether that has any of the permissions. A missing
// file is left for its reader to report.
func grants(path string, permissions fs.FileMode) (fs.FileMode, bool) {
	if runtime.GOOS == "windows" {
		return 0, false // Windows uses access control lists, which the mode does not reflect.
	}
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return 0, false
	}
	return info.Mode().Perm(), info.Mode()&permissions != 0
}

// CheckUnwritable returns an error if other users can write a file that decides who is let in.
func CheckUnwritable(path string) error {
	if mode, open := grants(path, othersWrite); open {
		return fmt.Errorf("other users can write %s (mode %04o), and so let themselves in: "+
			"check its content, and restrict it with chmod go-w", path, mode)
	}
	return nil
}

// ReadFile reads a file of keys or certificates as text, unless other users can write it.
func ReadFile(path string) ([]byte, error) {
	if err := CheckUnwritable(path); err != nil {
		return nil, err
	}
	return textfile.ReadFile(path)
}

// CheckPrivate returns an error if all users can read a file that holds a secret. The group may,
// because that is how Kubernetes passes a secret to a pod.
func CheckPrivate(path string) error {
	if mode, open := grants(path, allRead); open {
		return fmt.Errorf("%s contains a secret but is readable by all users (mode %04o); "+
			"restrict it with chmod 600", path, mode)
	}
	return nil
}

// Conceal is called before a token is printed to w, and reports whether w is kept from other users.
// That is true of a terminal, and never of a pipe, which may lead anywhere. From a file, such as
// the log of a batch job, Conceal takes all permissions of other users.
func Conceal(w io.Writer) bool {
	file, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	if err != nil {
		return false
	}
	if !info.Mode().IsRegular() {
		return info.Mode()&fs.ModeCharDevice != 0
	}
	// The log of a service manager is not ours to change, and some file systems ignore the change.
	_ = file.Chmod(info.Mode() &^ othersAny)
	info, err = file.Stat()
	return err == nil && info.Mode()&othersAny == 0
}
