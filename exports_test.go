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
	"archive":            0,
	"chaos":              0,
	"checkpoint":         0,
	"cluster":            0,
	"cluster/certs":      0,
	"cluster/link":       0,
	"cluster/logstore":   0,
	"cluster/transport":  0,
	"control":            0,
	"examples":           0,
	"hosttest":           0,
	"hugepages":          0,
	"k8s":                0,
	"k8s/client":         0,
	"k8s/e2e":            0,
	"k8s/image":          0,
	"lbts":               0,
	"limits":             0,
	"loadbalance":        0,
	"node":               0,
	"nodeloop":           0,
	"partition":          0,
	"prefetch":           0,
	"record/report":      0,
	"saved":              0,
	"saved/replica":      0,
	"server":             0,
	"session/supervisor": 0,
	"stored":             0,
	"view":               0,
	"watchdog":           0,
	"web":                0,
}

func TestTheEngineExportsNoFurtherNames(t *testing.T) {
	for dir, want := range engine {
		if got := len(exportsOf(t, dir)); got != want {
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
