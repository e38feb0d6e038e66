package gomod

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

func write(t *testing.T, dir, name, text string) {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

// tinyCheckout returns a checkout with one empty package, at a path that needs quotes.
func tinyCheckout(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "Ada's $1 code")
	write(t, dir, "go.mod", "module "+simnode+"\r\n\r\n"+goLine+"\r\n")
	write(t, dir, "go.sum", "")
	write(t, dir, "sim/sim.go", "package sim\n")
	return dir
}

func TestFindsTheSourceOfEachKindOfBuild(t *testing.T) {
	own, other := tinyCheckout(t), tinyCheckout(t)
	gone := filepath.Join(t.TempDir(), "gone", "a.go")
	const trimmed = simnode + "/cli/a.go"
	tagged := debug.Module{Path: simnode, Version: "v1.2.3"}
	downloaded := debug.Module{Path: simnode, Version: "v1.2.3", Sum: "h1:x"}
	replaced := debug.Module{Path: simnode, Replace: &debug.Module{Path: own}}
	for name, c := range map[string]struct {
		module debug.Module
		paths  []string
		want   Source
	}{
		"checkout":          {tagged, []string{own + "/cli/a.go", other}, Source{Checkout: own}},
		"moved":             {tagged, []string{gone, other + "/simnode"}, Source{Checkout: other}},
		"lost":              {tagged, []string{gone, trimmed, ""}, Source{}},
		"downloaded":        {downloaded, []string{own}, Source{Version: "v1.2.3"}},
		"trimmed, replaced": {replaced, []string{trimmed, other}, Source{Checkout: own}},
	} {
		for _, info := range []debug.BuildInfo{{Main: c.module}, {Deps: []*debug.Module{&c.module}}} {
			if got := find(&info, c.paths...); got != c.want {
				t.Errorf("%s: got %+v, want %+v", name, got, c.want)
			}
		}
	}
}

//simnode:norace it only runs the go command
func TestModuleBuildsWhereverItIs(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs a shell")
	}
	t.Setenv("GOPROXY", "off")
	source := Source{Checkout: tinyCheckout(t)}
	const module, workspace = "module mine\n" + goLine + "\n", goLine + "\n"
	for name, c := range map[string]struct {
		file, text string
		commands   int
	}{
		"alone":               {"notes.txt", "", 0},
		"inside a module":     {"go.mod", module, 0},
		"inside a workspace":  {"go.work", workspace, 0},
		"root of a module":    {"my model/go.mod", module, 2},
		"root of a workspace": {"my model/go.work", workspace, 1},
		"GOWORK":              {"other/go.work", workspace, 1},
	} {
		t.Run(name, func(t *testing.T) {
			parent := t.TempDir()
			t.Setenv("GOWORK", "")
			if name == "GOWORK" {
				t.Setenv("GOWORK", filepath.Join(parent, c.file))
			}
			write(t, parent, c.file, c.text)
			dir := filepath.Join(parent, "my model")
			m, err := source.Module("flock", dir)
			if err != nil || len(m.Commands) != c.commands {
				t.Fatalf("got %+v and %v, want %d commands", m, err, c.commands)
			}
			for name, data := range m.Files {
				if hasFile(dir, name) {
					t.Errorf("%s would be replaced", name)
				}
				write(t, dir, name, string(data))
			}
			write(t, dir, "model.go", `package model; import _ "`+simnode+`/sim"`)
			build := exec.Command("sh", "-c", strings.Join(append(m.Commands, "go build"), " && "))
			build.Dir = dir
			if out, err := build.CombinedOutput(); err != nil {
				t.Errorf("%v: %v\n%s", build, err, out)
			}
		})
	}
}

func TestDownloadedProgramRequiresItsVersion(t *testing.T) {
	m, err := Source{Version: "v1.2.3"}.Module("flock", t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	text := string(m.Files["go.mod"])
	if !strings.Contains(text, simnode+" v1.2.3\n") || !slices.Contains(m.Commands, "go mod tidy") {
		t.Errorf("got the commands %q for\n%s", m.Commands, text)
	}
	own, err := os.ReadFile(filepath.Join(Find().Checkout, "go.mod"))
	if err != nil || !strings.Contains(string(own), "\n"+goLine) {
		t.Errorf("simnode's go.mod lacks %q: %v", goLine, err)
	}
}

//simnode:norace it only runs the go command
func TestColleaguesWithOneLayoutGetOneModule(t *testing.T) {
	t.Setenv("GOPROXY", "off")
	for _, place := range []string{"../model", "model"} {
		var texts []string
		for range 2 {
			source := Source{Checkout: tinyCheckout(t)}
			dir := filepath.Join(source.Checkout, place)
			m, err := source.Module("flock", dir)
			if err != nil {
				t.Fatal(err)
			}
			texts = append(texts, string(m.Files["go.mod"]))
			write(t, dir, "go.mod", string(m.Files["go.mod"]))
			write(t, dir, "model.go", `package model; import _ "`+simnode+`/sim"`)
			if out, err := exec.Command("go", "build", "-C", dir).CombinedOutput(); err != nil {
				t.Errorf("%s: %v\n%s", place, err, out)
			}
		}
		if texts[0] != texts[1] {
			t.Errorf("%s: got two modules: %q", place, texts)
		}
	}
}
