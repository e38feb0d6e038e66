package atomicfile

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wantTree compares everything under dir with want, in which a directory's content is "/".
func wantTree(t *testing.T, dir string, want map[string]string) {
	t.Helper()
	got := map[string]string{}
	check(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		data := []byte("/")
		if !e.IsDir() {
			data, err = os.ReadFile(filepath.Join(dir, name))
		}
		got[name] = string(data)
		return err
	}))
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestContentIsSyncedBeforeItReplacesTheFile(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "f")
	check(t, os.WriteFile(path, []byte("old"), 0o644))
	check(t, os.WriteFile(path+".new", []byte("left by a crash"), 0o600))
	syncs := 0
	check(t, WriteBytes(path, Options{".new", 0o600, func(*os.File) error {
		syncs++
		wantTree(t, dir, map[string]string{"f": "old", "f.new": "new"})
		return nil
	}}, []byte("new")))
	wantTree(t, dir, map[string]string{"f": "new"})
	if syncs != 1 {
		t.Errorf("%d syncs", syncs)
	}
}

func TestANewFileHasTheMode(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("no permission bits")
	}
	path := filepath.Join(t.TempDir(), "f")
	check(t, WriteBytes(path, Options{Suffix: ".new", Mode: 0o600}, nil))
	info, err := os.Stat(path)
	check(t, err)
	if info.Mode() != 0o600 {
		t.Errorf("the mode is %v", info.Mode())
	}
}

func TestAFailedWriteChangesNothing(t *testing.T) {
	fault := errors.New("fault")
	fail := func(*os.File) error { return fault }
	write := func(f *os.File) error {
		_, err := f.WriteString("new")
		return err
	}
	for _, c := range []struct {
		step, name string
		fill, sync func(*os.File) error
	}{
		{"create", "missing/f", write, nil},
		{"fill", "f", fail, nil},
		{"sync", "f", write, fail},
		{"close", "f", (*os.File).Close, nil},
		{"rename", "d", write, nil},
	} {
		t.Run(c.step, func(t *testing.T) {
			dir := t.TempDir()
			check(t, os.WriteFile(filepath.Join(dir, "f"), []byte("old"), 0o600))
			check(t, os.Mkdir(filepath.Join(dir, "d"), 0o700))
			err := Write(filepath.Join(dir, c.name), Options{".new", 0o600, c.sync}, c.fill)
			if err == nil || errors.Is(err, fault) != (c.step == "fill" || c.step == "sync") {
				t.Errorf("the error is %v", err)
			}
			wantTree(t, dir, map[string]string{"f": "old", "d": "/"})
		})
	}
}

func TestDiscardAfterCommitSparesTheNextWrite(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "f")
	f, err := Create(path, Options{Suffix: ".new", Mode: 0o600})
	check(t, err)
	check(t, f.Commit())
	check(t, os.WriteFile(path+".new", []byte("next"), 0o600))
	f.Discard()
	wantTree(t, dir, map[string]string{"f": "", "f.new": "next"})
}

func TestADirectoryAppearsCompleteOrNotAtAll(t *testing.T) {
	root := t.TempDir()
	fault := errors.New("fault")
	fill := func(temp string) error { return os.WriteFile(filepath.Join(temp, "f"), []byte("x"), 0o600) }
	check(t, os.Mkdir(filepath.Join(root, "empty"), 0o700))
	check(t, CreateDir(filepath.Join(root, "empty")+"/", ".new", fill))
	check(t, CreateDir(filepath.Join(root, "a", "b"), ".new", fill))
	if err := CreateDir(filepath.Join(root, "a"), ".new", fill); err == nil || !strings.Contains(err.Error(), "not empty") {
		t.Errorf("a directory with files: %v", err)
	}
	if err := CreateDir(filepath.Join(root, "c"), ".new", func(temp string) error {
		check(t, fill(temp))
		return fault
	}); err != fault {
		t.Errorf("a fault: %v", err)
	}
	if err := CreateDir("", ".new", fill); err == nil {
		t.Error("an empty name was accepted")
	}
	wantTree(t, root, map[string]string{"empty": "/", "empty/f": "x", "a": "/", "a/b": "/", "a/b/f": "x"})
}
