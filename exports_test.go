package simnode_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"
)

// engine holds the packages that are outside internal/ but are not meant for users, with their
// numbers of exported names. Each such name must stay compatible, so no package joins the list and
// no number grows. New code of the engine goes under internal/.
var engine = map[string]int{
	"archive":            96,
	"chaos":              108,
	"checkpoint":         149,
	"cluster":            131,
	"cluster/certs":      19,
	"cluster/link":       70,
	"cluster/logstore":   47,
	"cluster/transport":  72,
	"control":            830,
	"examples":           7,
	"hosttest":           0,
	"hugepages":          4,
	"k8s":                12,
	"k8s/client":         113,
	"k8s/e2e":            0,
	"k8s/image":          10,
	"lbts":               145,
	"limits":             21,
	"loadbalance":        71,
	"node":               470,
	"nodeloop":           51,
	"partition":          46,
	"prefetch":           5,
	"record/report":      108,
	"saved":              275,
	"saved/replica":      16,
	"server":             75,
	"session/supervisor": 30,
	"stored":             28,
	"view":               338,
	"watchdog":           1,
	"web":                1,
}

// doors lists, by package, the further names through which the engine's packages pass each other
// the data of internal packages, and ask about one of several jobs.
var doors = map[string][]string{
	"control": {
		"Command.Team", "Command.Turn", "Job.Team", "State.Team", "Submit.Team",
		"Job.Nodes", "State.Claims", "State.JobOn", "Coordinator.PositionOf", "Coordinator.StatusOf",
		"Position.Reading",
	},
	"lbts":          {"Standing.Governor", "Timekeeper.Gauge"},
	"k8s/client":    {"Upload.Files"},
	"node":          {"Spent.Paging", "Options.Governor", "Lens.Gauge"},
	"record/report": {"Report.Clock", "Report.Stretch", "Series.AnswerUnit"},
	"saved/replica": {"Store.OnAttempt"},
}

func TestTheEngineExportsNoFurtherNames(t *testing.T) {
	for dir, want := range engine {
		names := exportsOf(t, dir)
		for _, door := range doors[dir] {
			if !names[door] {
				t.Errorf("%s does not export %s", dir, door)
			}
			delete(names, door)
		}
		if got := len(names); got != want {
			t.Errorf("%s exports %d names, want %d: put new ones under internal/", dir, got, want)
		}
	}
}

// exportsOf returns the exported names of a package on all systems, with methods and fields.
func exportsOf(t *testing.T, dir string) map[string]bool {
	names := map[string]bool{}
	files, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		addExports(names, "", file)
	}
	return names
}

func addExports(names map[string]bool, owner string, within ast.Node) {
	add := func(owner string, list ...*ast.Ident) {
		for _, name := range list {
			if name.IsExported() && (owner == "" || ast.IsExported(owner)) {
				names[owner+"."+name.Name] = true
			}
		}
	}
	ast.Inspect(within, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			add(receiverOf(node), node.Name)
		case *ast.TypeSpec:
			add("", node.Name)
			addExports(names, node.Name.Name, node.Type)
		case *ast.ValueSpec:
			add("", node.Names...)
		case *ast.Field:
			add(owner, node.Names...)
		default:
			return true
		}
		return false
	})
}

// receiverOf returns the name of a method's type, or "" for a function.
func receiverOf(f *ast.FuncDecl) string {
	if f.Recv != nil {
		for node := range ast.Preorder(f.Recv.List[0].Type) {
			if name, ok := node.(*ast.Ident); ok {
				return name.Name
			}
		}
	}
	return ""
}
