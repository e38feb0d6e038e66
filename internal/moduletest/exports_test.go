package moduletest

import (
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"
	"testing"
)

// engine holds the packages that are outside internal/ but are not meant for users, with their
// numbers of promised names. Each such name must stay compatible, so no package joins the list and
// no number grows. A field or function whose type comes from internal/ is not counted, because no
// user can name that type.
var engine = map[string]int{
	"archive":            96,
	"chaos":              108,
	"checkpoint":         149,
	"cluster":            131,
	"cluster/certs":      19,
	"cluster/link":       70,
	"cluster/logstore":   47,
	"cluster/transport":  72,
	"control":            828,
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
	"node":               466,
	"nodeloop":           51,
	"partition":          46,
	"prefetch":           5,
	"record/report":      108,
	"saved":              256,
	"saved/replica":      16,
	"server":             75,
	"session/supervisor": 30,
	"stored":             28,
	"view":               338,
	"watchdog":           1,
	"web":                1,
}

func TestTheEnginePromisesNoFurtherNames(t *testing.T) {
	promised := map[string]map[string]bool{}
	for dir := range engine {
		promised[dir] = map[string]bool{}
	}
	eachFileOfSource(t, func(name string, file *ast.File) {
		if names, isEngine := promised[path.Dir(name)]; isEngine {
			for _, name := range promisedNames(file, "", file) {
				names[name] = true // files for different systems repeat names
			}
		}
	})
	for dir, want := range engine {
		if got := len(promised[dir]); got != want {
			t.Errorf("%s promises %d names, want %d: a new field or function needs a type from internal/",
				dir, got, want)
		}
	}
}

func TestOnlyAFieldOrFunctionWithAnInternalTypeIsNoPromise(t *testing.T) {
	file := parseTests(t, token.NewFileSet(), "x.go", `package p
		import (
			"time"
			"`+module+`internal/team"
			asking "`+module+`node/internal/poll"
		)
		type Options struct {
			Wait    time.Duration
			Users   []*team.User
			private int
		}
		type Alias = team.User
		var Nobody team.User
		func (Options) Ask(asking.Poll) {}
		func (Options) Check() { team.Check() }
		func Owner() team.User`)
	want := []string{".Options", "Options.Wait", ".Alias", ".Nobody", "Options.Check"}
	if got := promisedNames(file, "", file); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// promisedNames returns the exported names in a part of a file, with methods and fields. It leaves
// out the fields and functions whose types come from internal packages.
func promisedNames(file *ast.File, owner string, part ast.Node) (names []string) {
	add := func(owner string, list ...*ast.Ident) {
		for _, name := range list {
			if name.IsExported() && (owner == "" || ast.IsExported(owner)) {
				names = append(names, owner+"."+name.Name)
			}
		}
	}
	ast.Inspect(part, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			if !hasInternalType(file, node.Type) {
				add(receiverOf(node), node.Name)
			}
		case *ast.Field:
			if !hasInternalType(file, node.Type) {
				add(owner, node.Names...)
			}
		case *ast.TypeSpec:
			add("", node.Name)
			names = append(names, promisedNames(file, node.Name.Name, node.Type)...)
		case *ast.ValueSpec:
			add("", node.Names...)
		default:
			return true
		}
		return false
	})
	return names
}

func hasInternalType(file *ast.File, typ ast.Expr) bool {
	for node := range ast.Preorder(typ) {
		selector, isSelector := node.(*ast.SelectorExpr)
		if isSelector && strings.Contains(importPath(file, types.ExprString(selector.X)), "/internal/") {
			return true
		}
	}
	return false
}

// importPath returns the path of the package that a file knows by this name.
func importPath(file *ast.File, name string) string {
	for _, spec := range file.Imports {
		imported := strings.Trim(spec.Path.Value, `"`)
		known := path.Base(imported)
		if spec.Name != nil {
			known = spec.Name.Name
		}
		if known == name {
			return imported
		}
	}
	return ""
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
