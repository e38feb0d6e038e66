package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// web/test/manual.test.js tests the site in a browser.

func TestDocsPrintsAPageByAnyOfItsNames(t *testing.T) {
	for name, file := range map[string]string{
		"":                      "docs/README.md",
		"Install":               "docs/install.md",
		"./docs/install.md#top": "docs/install.md",
		"performance":           "docs/PERFORMANCE.md",
		"parts":                 "docs/reference/parts.md",
		"go/sim":                "docs/reference/go/sim.md",
		"models/grid/":          "models/grid/README.md",
		"deploy/ranks.sbatch":   "deploy/ranks.sbatch",
	} {
		got := simnode(t.Context(), "docs", name, "--print")
		if got.stdout != read(t, filepath.Join(moduleRoot, file)) {
			t.Errorf("docs %q does not print %s: %s", name, file, got.stderr)
		}
	}
}

func TestDocsRefusesWhatItCannotDo(t *testing.T) {
	foreign := tempDirWith(t, map[string]string{"index.html": "mine"})
	for want, args := range map[string][]string{
		`did you mean "docs/install.md"?`: {"docs/instal.md"},
		"docs --print lists the pages":    {"--print", "how", "to"},
		"writes the whole manual":         {"install", "--out", foreign},
		"is not known to be simnode's":    {"--out", foreign},
		"specify another HOST:PORT":       {"--listen", "127.0.0.1:99999"},
	} {
		got := simnode(t.Context(), append([]string{"docs"}, args...)...)
		if got.code != BadUsage || !strings.Contains(got.stderr, want) {
			t.Errorf("docs %q: got exit %d and %q, want %q", args, got.code, got.stderr, want)
		}
	}
	files, _ := os.ReadDir(foreign)
	if len(files) != 1 || read(t, filepath.Join(foreign, "index.html")) != "mine" {
		t.Error("a refused --out has changed the directory")
	}
}

func TestDocsWritesOverItsOwnSite(t *testing.T) {
	dir := tempDirWith(t, map[string]string{"CNAME": "kept"})
	for range 2 {
		if got := simnode(t.Context(), "docs", "--out", dir); got.code != Done {
			t.Fatal(got.stderr)
		}
	}
	if read(t, filepath.Join(dir, "CNAME")) != "kept" {
		t.Error("another file in the directory has changed")
	}
}
