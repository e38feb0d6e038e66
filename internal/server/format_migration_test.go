package server

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
)

// A migration renames two subdirectories. Its first attempt crashes between the two.
func TestDataDirectoryMigration(t *testing.T) {
	config, _, err := Settings{}.Config()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	config.Dir, config.Bind, config.API = dir, "127.0.0.1:0", "127.0.0.1:0"
	n, err := Start(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	first, second := filepath.Join(dir, "first"), filepath.Join(dir, "second")
	must(t, errors.Join(os.Mkdir(first, 0o700), os.Mkdir(second, 0o700)))
	before := contents(t, dir)
	// The format file must change, as the refusal below shows.
	delete(before, filepath.Join(dir, formatFile))

	crash, calls := errors.New("crash"), 0
	next := dataFormat()
	next.Migrations = append(next.Migrations, func(string) error {
		calls++
		for _, path := range []string{first, second} {
			if err := os.Rename(path, path+".d"); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
			if calls == 1 {
				return crash
			}
		}
		return stored.SyncDir(dir)
	})
	for _, want := range []error{crash, nil, nil} {
		if err := upgradeData(dir, next); !errors.Is(err, want) || calls > 2 {
			t.Fatalf("got %v after %d migrations, want %v", err, calls, want)
		}
	}
	after, moved := contents(t, dir), strings.NewReplacer(first, first+".d", second, second+".d")
	for path, want := range before {
		if got, ok := after[moved.Replace(path)]; !ok || got != want {
			t.Errorf("%s was lost or changed", path)
		}
	}

	if n, err = Start(t.Context(), config); err == nil {
		_ = n.Close()
	}
	_, _, recovering := Recover(dir, false)
	for _, err := range []error{err, recovering} {
		if !errors.As(err, new(*stored.FormatError)) || !maps.Equal(contents(t, dir), after) {
			t.Errorf("a newer directory must be refused unchanged: %v", err)
		}
	}
}
