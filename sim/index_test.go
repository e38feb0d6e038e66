package sim

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// exported describes an exported name. Methods and fields are named Type.Member.
type exported struct {
	// owner is the type of a method, a field or a constant, and otherwise empty.
	owner string
	// mentions lists the exported types and the packages in the signature of a method or field.
	mentions []string
	// inEngineFile is set for a method or constant in a file engine*.go.
	inEngineFile bool
}

type exports map[string]exported

// forUsers is the rule that tells the names of users from the engine's. A name is for users if the
// index links it. A method, field or constant is also for users if its type is, unless it belongs
// to Context or Builder, which serve every task, or stands in a file engine*.go, or mentions
// package unsafe or a type of the engine.
func (all exports) forUsers(name string, index []string) bool {
	if slices.Contains(index, name) {
		return true
	}
	e := all[name]
	if e.owner == "" || e.owner == "Context" || e.owner == "Builder" || e.inEngineFile {
		return false
	}
	for _, m := range e.mentions {
		if _, ours := all[m]; m == "unsafe" || ours && !slices.Contains(index, m) {
			return false
		}
	}
	return slices.Contains(index, e.owner)
}

func TestEveryExportIsIndexedForUsersOrListedForTheEngine(t *testing.T) {
	all, index := parseExports(t, sources(t)), indexedNames(t)
	text, err := os.ReadFile("testdata/engine-names.txt")
	if err != nil {
		t.Fatal(err)
	}
	listed := strings.Fields(regexp.MustCompile(`(?m)^#.*`).ReplaceAllString(string(text), ""))
	for _, name := range slices.Sorted(maps.Keys(all)) {
		isPromised := !slices.Contains(all[name].mentions, "declared") // no user can name its types
		if isPromised && !all.forUsers(name, index) && !slices.Contains(listed, name) {
			t.Errorf("%s is a new export: link it in the index in doc.go if models use it, or else move it under internal/", name)
		}
	}
	const closedAt = 481
	if len(listed) > closedAt {
		t.Errorf("testdata/engine-names.txt has %d names, but is closed at %d", len(listed), closedAt)
	}
	for _, name := range listed {
		if slices.Contains(index, name) {
			t.Errorf("%s is in the index for users: take it off testdata/engine-names.txt", name)
		}
	}
	for _, name := range slices.Concat(index, listed) {
		if _, ok := all[name]; !ok {
			t.Errorf("doc.go or testdata/engine-names.txt names %s, which is not exported", name)
		}
	}
}

func TestNewExportsOfTheEngineAreToldFromThoseForUsers(t *testing.T) {
	all := parseExports(t, map[string]string{
		"engine.go": `package sim; type Program struct{ New int }; func (Vec) Pack() {}`,
		"geometry.go": `package sim
			type Vec struct { W float64; Owner *Program; shared }
			type shared struct{ Promoted unsafe.Pointer }
			func (s *shared) Share() {}
			func (v Vec) Cross(Vec) Vec
			func (v Vec) In(*Program)
			func (v Vec) Address() unsafe.Pointer
			type Context struct{}
			func (c *Context) Now()
			func (c *Context) Reset()
			type Tone int
			const ( Loud Tone = iota; Soft )
			const Limit = 1
			var Default Vec
			func Unlisted()`,
	})
	var users, engine []string
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if all.forUsers(name, []string{"Vec", "Context", "Context.Now", "Tone"}) {
			users = append(users, name)
		} else {
			engine = append(engine, name)
		}
	}
	if got, want := strings.Join(users, " "), "Context Context.Now Loud Soft Tone Vec Vec.Cross Vec.Share Vec.W"; got != want {
		t.Errorf("for users: %s, want %s", got, want)
	}
	want := "Context.Reset Default Limit Program Program.New Unlisted Vec.Address Vec.In Vec.Owner Vec.Pack Vec.Promoted"
	if got := strings.Join(engine, " "); got != want {
		t.Errorf("the engine's: %s, want %s", got, want)
	}
}

// sources returns the package's files without its tests, by name.
func sources(t *testing.T) map[string]string {
	files := map[string]string{}
	names, _ := filepath.Glob("*.go")
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		files[name] = string(text)
	}
	return files
}

// indexedNames returns the names that the index in the package comment links.
func indexedNames(t *testing.T) (names []string) {
	_, index, _ := strings.Cut(sources(t)["doc.go"], "// # Index by task\n")
	index, _, _ = strings.Cut(index, "// # ")
	for _, link := range regexp.MustCompile(`\[([\w.]+)\]`).FindAllStringSubmatch(index, -1) {
		names = append(names, link[1])
	}
	return names
}

// declarations collects exported names, also the members of unexported types.
type declarations struct {
	all exports
	// embedded lists the unexported types that each struct embeds.
	embedded map[string][]string
}

func parseExports(t *testing.T, files map[string]string) exports {
	d := declarations{exports{}, map[string][]string{}}
	for name, text := range files {
		f, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range f.Decls {
			d.add(decl, strings.HasPrefix(name, "engine"))
		}
	}
	shown := exports{}
	var promote func(owner, from string)
	promote = func(owner, from string) {
		for name, e := range d.all {
			if member, ok := strings.CutPrefix(name, from+"."); ok {
				e.owner = owner
				shown[owner+"."+member] = e
			}
		}
		for _, inner := range d.embedded[from] {
			promote(owner, inner)
		}
	}
	for name, e := range d.all {
		if !strings.Contains(name, ".") {
			shown[name] = e
			promote(name, name)
		}
	}
	return shown
}

func (d declarations) add(decl ast.Decl, inEngineFile bool) {
	switch decl := decl.(type) {
	case *ast.FuncDecl:
		if decl.Recv != nil {
			d.addMember(identifiers(decl.Recv.List[0].Type)[0], decl.Name.Name, decl.Type, inEngineFile)
		} else if decl.Name.IsExported() {
			d.all[decl.Name.Name] = exported{}
		}
	case *ast.GenDecl:
		owner := "" // a constant without a type has that of the one before
		for _, spec := range decl.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				d.addType(spec)
			case *ast.ValueSpec:
				if decl.Tok == token.CONST && spec.Type != nil {
					owner = identifiers(spec.Type)[0]
				}
				for _, name := range spec.Names {
					if name.IsExported() {
						d.all[name.Name] = exported{owner: owner, inEngineFile: inEngineFile}
					}
				}
			}
		}
	}
}

func (d declarations) addType(spec *ast.TypeSpec) {
	owner := spec.Name.Name
	if spec.Name.IsExported() {
		d.all[owner] = exported{}
	}
	var members []*ast.Field
	switch typ := spec.Type.(type) {
	case *ast.StructType:
		members = typ.Fields.List
	case *ast.InterfaceType:
		members = typ.Methods.List
	}
	for _, m := range members {
		for _, name := range m.Names {
			d.addMember(owner, name.Name, m.Type, false)
		}
		if m.Names != nil {
			continue
		}
		if inner := identifiers(m.Type)[0]; ast.IsExported(inner) {
			d.addMember(owner, inner, m.Type, false)
		} else {
			d.embedded[owner] = append(d.embedded[owner], inner)
		}
	}
}

func (d declarations) addMember(owner, name string, signature ast.Expr, inEngineFile bool) {
	if ast.IsExported(name) {
		d.all[owner+"."+name] = exported{owner, identifiers(signature), inEngineFile}
	}
}

// identifiers lists the names in a type. Of a name from another package, it lists the package.
func identifiers(typ ast.Expr) (names []string) {
	ast.Inspect(typ, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			names = append(names, identifiers(n.X)...)
			return false
		case *ast.Ident:
			names = append(names, n.Name)
		}
		return true
	})
	return names
}
