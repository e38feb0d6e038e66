package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/cli/light"
	"github.com/simnode/simnode/internal/testing/renametest"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/models/platforms"
)

func TestOwnPartsWorkLikeBuiltInOnes(t *testing.T) {
	all := append(models.All(), platforms.Model(tideService(), meterPart()))
	for command, want := range map[string]string{
		"run tide.yaml -o json --record off --out " + t.TempDir(): `"high_waters": 2`,
		"check tide.yaml --no-progress -o json":                   `"ok": true`,
		"parts":                                                   "tide sea 1 the harbour office",
		"parts meter":                                             "it.level (length): the level of the sea",
		"parts store":                                             "capacity",
		"schema":                                                  "the height of high water",
	} {
		var out, errs strings.Builder
		code := light.Run(t.Context(), strings.Fields("tide "+command), &out, &errs, all...)
		if code != 0 || !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
			t.Errorf("%s: exit %d, without %q:\n%s%s", command, code, want, &out, &errs)
		}
	}
}

func TestEveryNameCanBeRenamed(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(".")); err != nil {
		t.Fatal(err)
	}
	model := platforms.Model(tideService(), meterPart())
	if count := renametest.All(t, model, filepath.Join(dir, "tide.yaml")); count != 5 {
		t.Errorf("the scenario has %d names, want 5", count)
	}
}

func TestManualShowsThisProgram(t *testing.T) {
	page, err := os.ReadFile("../../docs/guides/own-parts.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"main.go", "tide.yaml"} {
		if text, err := os.ReadFile(name); err != nil || !strings.Contains(string(page), "\n"+string(text)+"```") {
			t.Errorf("docs/guides/own-parts.md does not show %s as it is: %v", name, err)
		}
	}
}
