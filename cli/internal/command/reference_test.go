//go:build !nok8s && !nocloud

package command

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/cli/internal/refpages"
	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/models/platforms"
)

var rewrite = flag.Bool("rewrite", false, "write the generated pages of docs/reference")

func TestReferencePagesAreCurrent(t *testing.T) {
	const dir = moduleRoot + "/docs/reference/"
	pages := referencePages(t)
	for name, want := range pages {
		if *rewrite {
			if err := os.WriteFile(dir+name, []byte(want), 0o666); err != nil {
				t.Fatal(err)
			}
		}
		if got, _ := os.ReadFile(dir + name); string(got) != want {
			t.Errorf("docs/reference/%s is out of date: run %s", name, refpages.Command)
		}
	}
	files, _ := filepath.Glob(dir + "go/*")
	for _, file := range files {
		if pages["go/"+filepath.Base(file)] == "" {
			t.Errorf("%s belongs to no package for users: delete it", file)
		}
	}
}

// referencePages generates the pages, by their paths in docs/reference.
func referencePages(t *testing.T) map[string]string {
	must := func(page string, err error) string {
		if err != nil {
			t.Fatal(err)
		}
		return page
	}
	var schema bytes.Buffer
	Run(t.Context(), []string{"simnode", "schema"}, &schema, &schema, models.All()...)
	e := &Env{Console: Console{Program: "simnode"}, Models: models.All(), extras: Everything}
	pages := map[string]string{
		"commands.md":      refpages.Commands(e.root()),
		"parts.md":         refpages.Parts(manual.Of(platforms.Model())),
		"scenario-keys.md": must(refpages.ScenarioKeys(schema.Bytes())),
		"warning-codes.md": refpages.WarningCodes(),
		"metrics.md":       must(refpages.Metrics(moduleRoot + "/server")),
	}
	hidden := map[string][]string{
		"sim": strings.Split(read(t, moduleRoot+"/sim/testdata/engine-names.txt"), "\n"),
	}
	for _, name := range packagesForUsers(t) {
		pages["go/"+filepath.Base(name)+".md"] = must(refpages.Package(moduleRoot, name, hidden[name]))
	}
	return pages
}

// packagesForUsers returns the packages that layers_test.go lists. Of a tree, it returns the root.
func packagesForUsers(t *testing.T) []string {
	list := regexp.MustCompile("forUsers = `([^`]+)`").FindStringSubmatch(read(t, moduleRoot+"/internal/moduletest/layers_test.go"))
	if list == nil {
		t.Fatal("layers_test.go has no list forUsers")
	}
	return strings.Fields(strings.ReplaceAll(list[1], "/...", ""))
}

func TestReferenceOfSimLeavesOutTheEngine(t *testing.T) {
	page := read(t, moduleRoot+"/docs/reference/go/sim.md")
	for name := range strings.Lines(read(t, moduleRoot+"/sim/testdata/engine-names.txt")) {
		if strings.Contains(page, "## "+name) {
			t.Errorf("the page of sim describes %s", name)
		}
	}
	if !strings.Contains(page, "\n### Event.Send\n") {
		t.Error("the page of sim lacks Event.Send")
	}
}
