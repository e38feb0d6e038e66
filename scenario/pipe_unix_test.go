//go:build unix

package scenario

import (
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// Reading a pipe that has no writer would block forever.
func TestPipesAreRefused(t *testing.T) {
	dir := writeFiles(t, map[string]string{"s.yaml": "model: tower\nparams: {plain: 1, airports: pipe}\n"})
	pipe := filepath.Join(dir, "pipe")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Skip(err)
	}
	for path, want := range map[string]string{
		pipe:                         "pipe\" is not a regular file; specify a regular file",
		"/dev/zero":                  "\"/dev/zero\" is not a regular file; specify a regular file",
		filepath.Join(dir, "s.yaml"): "pipe\" is not a regular file; specify a regular file; paths are relative to the scenario",
	} {
		_, err := Load(path, Options{Models: testModels()})
		if err == nil || !strings.HasSuffix(err.Error(), want) || strings.Contains(err.Error(), ";;") {
			t.Errorf("%s: %v", path, err)
		}
	}
}
