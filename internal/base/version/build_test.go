package version

import (
	"os"
	"path/filepath"
	"runtime/debug"
	"testing"
)

func TestReplacedExecutableIsNotStartedByItsPath(t *testing.T) {
	path := filepath.Join(t.TempDir(), "program")
	install := func(content string) {
		if err := os.WriteFile(path+".new", []byte(content), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(path+".new", path); err != nil {
			t.Fatal(err)
		}
	}
	install("first")
	hashed := newExecutable(path, path)
	unhashed := newExecutable(path, path)
	first := hashed.build()

	install("first")
	if _, err := hashed.command(nil); err != nil {
		t.Errorf("after an equal build: %v", err)
	}
	install("second")
	for _, e := range []*executable{hashed, unhashed} {
		if _, err := e.command(nil); err == nil || e.build() == hashFile(path) {
			t.Errorf("after another build: got error %v and build %s (at first %s), "+
				"want an error and not the new file's hash",
				err, e.build(), first)
		}
	}
}

func TestOnlySimnodeFromAnUnmodifiedCommitHasACommit(t *testing.T) {
	const own = "github.com/simnode/simnode/cmd/simnode"
	for _, c := range []struct{ path, modified, want string }{
		{own, "false", "abc"},
		{own, "true", ""},
		{"example.com/harbour", "false", ""},
	} {
		settings := []debug.BuildSetting{{Key: "vcs.revision", Value: "abc"}, {Key: "vcs.modified", Value: c.modified}}
		if got := commitOf(&debug.BuildInfo{Path: c.path, Settings: settings}); got != c.want {
			t.Errorf("%+v: got %q, want %q", c, got, c.want)
		}
	}
}
