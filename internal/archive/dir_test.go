package archive

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
)

//simnode:race
func TestOneOfSeveralWritersCreatesAnObjectInADirectory(t *testing.T) {
	dir := t.TempDir()
	var writers sync.WaitGroup
	created := make(chan string, 8)
	for i := range cap(created) {
		a, content := openAt(t, dir), strconv.Itoa(i)
		writers.Go(func() {
			if exists, err := a.put(t.Context(), "parts/x", 1, false, writeBytes([]byte(content))); err != nil {
				t.Error(err)
			} else if !exists {
				created <- content
			}
		})
	}
	writers.Wait()
	if len(created) != 1 {
		t.Fatalf("%d writers created the object", len(created))
	}
	sameTree(t, dir, map[string]string{"parts/x": <-created})
	for name, want := range map[string]os.FileMode{"parts": 0o700, "parts/x": 0o600} {
		info, err := os.Stat(filepath.Join(dir, name))
		must(t, err)
		if got := info.Mode().Perm(); got != want && runtime.GOOS != "windows" {
			t.Errorf("%s has mode %v, want %v", name, got, want)
		}
	}
}

func TestUnfinishedWriteLeavesADirectoryUnchanged(t *testing.T) {
	dir := t.TempDir()
	a := openAt(t, dir)
	must(t, a.Put(t.Context(), "d/x", strings.NewReader("old"), 3))
	for _, want := range []error{io.ErrUnexpectedEOF, context.Canceled} {
		ctx, cancel := context.WithCancel(t.Context())
		_, err := a.put(ctx, "d/x", 3, true, func(w io.Writer) error {
			must(t, writeBytes([]byte("new"))(w))
			// Prune must recognize the file that a killed writer would leave.
			all, err := a.list(ctx, "d")
			if err != nil || len(all) != 2 || finishedKey(all[1].key) != "d/x" {
				t.Errorf("during the write, the directory holds %v: %v", all, err)
			}
			if want == context.Canceled {
				cancel()
				return nil
			}
			return want
		})
		cancel()
		if !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
		sameTree(t, dir, map[string]string{"d/x": "old"})
	}
}

func TestKeysStayWithinADirectory(t *testing.T) {
	top := t.TempDir()
	must(t, os.WriteFile(filepath.Join(top, "x"), []byte("old"), 0o600))
	a := openAt(t, filepath.Join(top, "archive"))
	for _, key := range []string{"", ".", "..", "../x", "d/../../x"} {
		if a.Put(t.Context(), key, strings.NewReader("new"), 3) == nil || a.Get(t.Context(), key, io.Discard) == nil || a.Delete(t.Context(), key) == nil {
			t.Errorf("%q is a key", key)
		}
	}
	sameTree(t, top, map[string]string{"x": "old"})
}

func TestSubdirectoryIsNoObject(t *testing.T) {
	a := openAt(t, t.TempDir())
	must(t, a.Put(t.Context(), "d/x", strings.NewReader("x"), 1))
	for _, key := range []string{"d", "d/y"} {
		if there, err := a.exists(t.Context(), key); there || err != nil {
			t.Errorf("%s exists: %v, %v", key, there, err)
		}
		if _, err := a.open(t.Context(), key); !errors.Is(err, errMissing) {
			t.Errorf("opening %s: %v", key, err)
		}
	}
}
