//go:build !nok8s && linux

package k8scmd

import (
	"bytes"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// documentedBuilds returns the commands with which the manual builds a model, without their tags.
func documentedBuilds(t *testing.T) (commands []string) {
	command := regexp.MustCompile(`(?m)^(?:    |\$ )?((?:\w+=\w+ )*go build.*?)(?: -tags.*| +#.*)?$`)
	err := filepath.WalkDir("../../../docs", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".md" || filepath.Base(filepath.Dir(path)) == "internals" {
			return err
		}
		text, err := os.ReadFile(path)
		for _, m := range command.FindAllSubmatch(text, -1) {
			commands = append(commands, string(m[1]))
		}
		return err
	})
	if err != nil || len(commands) == 0 {
		t.Fatalf("found no go build in the manual: %v", err)
	}
	return commands
}

func TestTheManualBuildsAModelWithTheFlagsOfBuild(t *testing.T) {
	want := "CGO_ENABLED=0 go build " + strings.Join(buildFlagsFor(""), " ")
	for _, got := range documentedBuilds(t) {
		if got != want {
			t.Errorf("the manual has %q, want %q", got, want)
		}
	}
}

func TestBuildLeavesTheUsersFlagsAlone(t *testing.T) {
	for usersFlags, want := range map[string]string{
		"-buildvcs=true":                   "-trimpath -ldflags=-s",
		"'-ldflags=-s -w' --trimpath":      "-buildvcs=false",
		"-gcflags=-trimpath=/x -tags=mine": "-trimpath -buildvcs=false -ldflags=-s",
	} {
		if got := strings.Join(buildFlagsFor(usersFlags), " "); got != want {
			t.Errorf("%s: got %s, want %s", usersFlags, got, want)
		}
	}
}

//simnode:norace the other processes are the go command
func TestTheManualsCommandGivesTheExecutableOfBuild(t *testing.T) {
	tier.Slow(t) // It compiles Go's runtime with other flags.
	t.Setenv("GOFLAGS", "")
	t.Setenv("GOWORK", "off")
	source := func() string {
		dir := t.TempDir()
		for name, text := range map[string]string{
			"go.mod": "module tiny\ngo 1.27\n", "main.go": "package main\nfunc main() { println(1) }\n",
		} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		return dir
	}
	built, err := forLinux(source(), runtime.GOARCH).build(t.Context(), filepath.Join(t.TempDir(), "other"))
	if err != nil {
		t.Fatal(err)
	}
	byHand := exec.CommandContext(t.Context(), "sh", "-c", documentedBuilds(t)[0]+" && cat tiny")
	byHand.Dir = source()
	byHand.Stderr = t.Output()
	if got, err := byHand.Output(); err != nil || !bytes.Equal(got, built) {
		t.Errorf("the executables differ (%v)", err)
	}
}
