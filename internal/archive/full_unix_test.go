//go:build unix

package archive

import (
	"io"
	"io/fs"
	"strings"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/oserror"
)

func TestAFullDiskIsNamedWithItsRemedy(t *testing.T) {
	dir := t.TempDir()
	a, err := Open(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	for _, full := range []syscall.Errno{syscall.ENOSPC, syscall.EDQUOT} {
		_, err := a.put(t.Context(), "x", 1, true, func(io.Writer) error {
			return &fs.PathError{Op: "write", Path: "x.1.tmp", Err: full}
		})
		want := dir + " is full: " + full.Error() + "; " + diagnosis.FullStoreMark
		if !oserror.IsDiskFull(err) || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
