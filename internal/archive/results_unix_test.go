//go:build unix

package archive

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestResultsFollowTheUmask(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0o002))
	dir := filepath.Join(t.TempDir(), "out")
	a, err := OpenResults(t.Context(), dir)
	must(t, err)
	defer a.Close()
	must(t, a.Put(t.Context(), "ledger/x", strings.NewReader(""), 0))
	for name, want := range map[string]os.FileMode{".": 0o775, "ledger": 0o775, "ledger/x": 0o664} {
		info, err := os.Stat(filepath.Join(dir, name))
		must(t, err)
		if got := info.Mode().Perm(); got != want {
			t.Errorf("%s has mode %v, want %v", name, got, want)
		}
	}
}

func TestListsPassOverStrayFiles(t *testing.T) {
	a := openAt(t, t.TempDir())
	for _, name := range []string{"x", "._x", ".DS_Store", "Thumbs.db", ".nfs01", "@eaDir/x"} {
		must(t, a.Put(t.Context(), "ledger/"+name, strings.NewReader("1"), 1))
	}
	if got, err := a.List(t.Context(), "ledger"); len(got) != 1 || got["x"] != 1 || err != nil {
		t.Errorf("got %v, %v, want only x", got, err)
	}
	if got, err := a.Dirs(t.Context(), "ledger"); len(got) != 0 || err != nil {
		t.Errorf("got %q, %v, want no directory", got, err)
	}
}
