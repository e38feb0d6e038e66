//go:build !nok8s && !nocloud

package command

import (
	"bytes"
	"flag"
	"os"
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
	for name, want := range referencePages(t) {
		if *rewrite {
			if err := os.WriteFile(dir+name, []byte(want), 0o666); err != nil {
				t.Fatal(err)
			}
		}
		if got, _ := os.ReadFile(dir + name); string(got) != want {
			t.Errorf("docs/reference/%s is out of date: run %s", name, refpages.Command)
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
		"metrics.md":       must(refpages.Metrics(moduleRoot + "/internal/server")),
	}
	engineNames := strings.Split(read(t, moduleRoot+"/sim/testdata/engine-names.txt"), "\n")
	pages["go/sim.md"] = must(refpages.Package(moduleRoot, "sim", engineNames))
	return pages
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
