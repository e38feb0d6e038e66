package server

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/replica"
	"github.com/simnode/simnode/node"
)

// withStore returns a job's checkpoint directory with a closed store in it.
func withStore(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	k := replicaIn(dir)
	_, err := k.Open()
	if err := errors.Join(err, k.Close()); err != nil {
		t.Fatal(err)
	}
	return dir
}

func replicaIn(dir string) *replica.Store {
	return replica.New(dir, "job-1", checkpoint.Options{Job: "job-1", Node: "a"}, slog.New(slog.DiscardHandler), nil)
}

// setFormat rewrites a store's identity file to state another format.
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

// contents maps every path under dir to its content.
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

// A node refuses a data directory whose checkpoints have another format, and leaves it unchanged.
func TestDataDirectoryOfOtherFormatIsRefused(t *testing.T) {
	kept := withStore(t)
	dir := t.TempDir()
	store := replica.DatabaseDir(filepath.Join(dir, checkpointsDir, "job-1"))
	if err := os.CopyFS(store, os.DirFS(replica.DatabaseDir(kept))); err != nil {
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

// A store of another format that is found after the start is not treated as damaged, which would
// log the copy as lost. Nor is it set aside for a new one.
func TestOtherFormatIsNoDamage(t *testing.T) {
	kept := withStore(t)
	k := replicaIn(kept)
	setFormat(t, replica.DatabaseDir(kept), 1)
	before := contents(t, kept)
	from := &control.Checkpoint{Number: 3, Parts: []control.CheckpointPart{{}}}
	_, _, err := openOwnPart(k, from, 0)
	var unable *control.Unable
	var bad *unreadable
	if !errors.As(err, &unable) || errors.As(err, &bad) {
		t.Errorf("to read it: %v", err)
	}
	var other *stored.FormatError
	if _, err := k.Save(t.Context(), new(node.Capture), 1, 0, "", nil, replica.Recorded{}); !errors.As(err, &other) {
		t.Errorf("to write to it: %v", err)
	}
	if !maps.Equal(contents(t, kept), before) {
		t.Error("the directory was changed")
	}
}
