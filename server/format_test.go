package server

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/stored"
)

// withCheckpoint returns a keeper whose store has part 0 of checkpoint 3 and is not open.
func withCheckpoint(t *testing.T) (*keeper, *checkpoint.Part) {
	t.Helper()
	p := newPair(t)
	_, c := captured(t, 3)
	part, err := p.a.save(context.Background(), c, 7, 0, "b", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	was := p.a
	if err := was.close(); err != nil {
		t.Fatal(err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.a = newKeeper(was.dir, was.job, was.options, was.log, was.send)
	return p.a, part
}

// setFormat makes a store one that a version of the program with another format wrote.
func setFormat(t *testing.T, store string, format int) {
	t.Helper()
	path := filepath.Join(store, "identity")
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	line, body, _ := bytes.Cut(text, []byte{'\n'})
	was := fmt.Appendf(nil, `"format": %d,`, checkpoint.Format)
	if !bytes.Contains(body, was) {
		t.Fatalf("no format in %s", text)
	}
	body = bytes.Replace(body, was, fmt.Appendf(nil, `"format": %d,`, format), 1)
	line = fmt.Appendf(line[:len(line)-2*sha256.Size], "%x\n", sha256.Sum256(body))
	if err := os.WriteFile(path, append(line, body...), 0o600); err != nil {
		t.Fatal(err)
	}
}

// contents are the names of all that is in a folder, with the content of files.
func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := map[string]string{}
	if err := filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			all[name] = "a directory"
			return err
		}
		data, err := os.ReadFile(name)
		all[name] = string(data)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return all
}

// A node does not start in a folder with checkpoints that another version must go on with, and leaves it as it is.
func TestFolderOfOtherFormatIsRefused(t *testing.T) {
	k, _ := withCheckpoint(t)
	dir := t.TempDir()
	store := storeOf(filepath.Join(dir, checkpointsFolder, "job-1"))
	if err := os.CopyFS(store, os.DirFS(k.options.Dir)); err != nil {
		t.Fatal(err)
	}
	setFormat(t, store, 1)
	before := contents(t, dir)
	config, _, err := Settings{}.Config()
	if err != nil {
		t.Fatal(err)
	}
	config.Dir, config.Bind, config.API = dir, "127.0.0.1:0", "127.0.0.1:0"
	n, err := Start(t.Context(), config)
	if err == nil {
		_ = n.Close()
		t.Fatal("the node starts")
	}
	for _, want := range []string{dir, "job-1 in format 1", fmt.Sprintf("reads format %d", checkpoint.Format), "--data"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%q is not in: %v", want, err)
		}
	}
	if !maps.Equal(contents(t, dir), before) {
		t.Error("the refusal changed the directory")
	}
}

// A store of another format that is met later is neither a damaged copy, of which the log would note that it is lost, nor
// set aside for a new one.
func TestOtherFormatIsNoDamage(t *testing.T) {
	k, part := withCheckpoint(t)
	setFormat(t, k.options.Dir, 1)
	before := contents(t, k.dir)
	from := &control.Checkpoint{Number: 3, Parts: []control.CheckpointPart{{Root: part.Root}}}
	_, _, err := new(executor).open(&share{keeper: k}, from, 0, false)
	var unable *control.Unable
	var bad *unreadable
	if !errors.As(err, &unable) || errors.As(err, &bad) {
		t.Errorf("to read it: %v", err)
	}
	var other *stored.FormatError
	if _, err := k.openToWrite(); !errors.As(err, &other) {
		t.Errorf("to write to it: %v", err)
	}
	if !maps.Equal(contents(t, k.dir), before) {
		t.Error("the directory was changed")
	}
}
