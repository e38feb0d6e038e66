package oserror

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
)

func TestWritingToAnUnreadPipe(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	_ = r.Close()
	if _, err := w.WriteString("x"); !IsBrokenPipe(err) || IsDiskFull(err) {
		t.Errorf("got error %v, want a broken pipe", err)
	}
}

func TestNumbersOfWindowsCountOnlyThere(t *testing.T) {
	err := errors.Join(syscall.EIO, &fs.PathError{Op: "write", Err: syscall.Errno(diskFull)})
	if got := IsDiskFull(err); got != (runtime.GOOS == "windows") {
		t.Errorf("IsDiskFull is %v for %v, want true only on Windows", got, err)
	}
}

func TestNoOtherPackageComparesTheseErrors(t *testing.T) {
	comparison := regexp.MustCompile(`(Is\(.*|[=!]= |case )syscall\.E(NOSPC|DQUOT|FBIG|PIPE|CONN\w+)`)
	module := os.DirFS("../../..")
	err := fs.WalkDir(module, ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && (e.Name() == "oserror" || e.Name() == "node_modules" || e.Name() == ".git"):
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		source, err := fs.ReadFile(module, name)
		if !bytes.Contains(source, []byte("syscall.E")) { // much faster than the pattern
			return err
		}
		if found := comparison.Find(source); found != nil {
			t.Errorf("%s has %q, which never holds on Windows: use package oserror", name, found)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
