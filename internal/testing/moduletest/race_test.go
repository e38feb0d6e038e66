package moduletest

import (
	"go/ast"
	"go/build/constraint"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	// markPrefix begins each mark, and so also a misspelt one.
	markPrefix = "//simnode:"
	raceMark   = markPrefix + "race"
	// exemptionMark is followed by the reason why a test is not raced.
	exemptionMark = markPrefix + "norace "
)

// tagsOfMark holds the build tags with which .ci/race compiles the tests of each mark.
var tagsOfMark = map[string][]string{
	raceMark:                 {"nok8s", "nocloud"},
	raceMark + " stores":     {"nok8s"},
	raceMark + " kubernetes": {},
}

// startingCall matches the functions that start a goroutine, a socket or a process.
var startingCall = regexp.MustCompile(
	`^(.*\.Go|time\.AfterFunc|(net|tls)\.Listen\w*|httptest\.New\w*Server|exec\.Command\w*)$`)

// .ci/race chooses tests by their marks alone, so a missing or misplaced mark would go unnoticed.
func TestConcurrentTestsAreMarkedForTheRaceDetector(t *testing.T) {
	positions := token.NewFileSet()
	packages := map[string][]*ast.File{}
	for _, name := range filesOfModule(t, ".go") {
		if strings.HasSuffix(name, "_test.go") && !strings.Contains(name, "testdata") {
			dir := filepath.Dir(name)
			packages[dir] = append(packages[dir], parseTests(t, positions, name, read(t, name)))
		}
	}
	for _, files := range packages {
		for _, fault := range faultsOfMarks(positions, files) {
			t.Error(fault)
		}
	}
	if len(packages) < 100 {
		t.Errorf("checked %d packages, want at least 100", len(packages))
	}
}

func TestFaultsOfMarksAreFound(t *testing.T) {
	const (
		head  = "package p\n"
		plain = "func TestX(t *testing.T) {}"
	)
	for _, c := range []struct{ source, want string }{
		{head + plain, ""},
		{head + "// Why.\n//\n//simnode:race\nfunc TestX() { go f() }", ""},
		{head + "//simnode:norace it only waits\nfunc TestX() { go f() }", ""},
		{head + "func TestX() { tier.Slow(t); go f() }", ""},
		{head + "func TestX() { if testing.Short() { t.Skip() }; go f() }", ""},
		{head + "func TestX() { rare(t); go f() }\nfunc rare() { tier.Slow(t) }", ""},
		{head + "func TestX() { go f() }", "starts"},
		{head + "func TestX() { group.Go(f) }", "starts"},
		{head + "func TestX() { net.Listen() }", "starts"},
		{head + "//simnode:race\nfunc TestX() { tier.Slow(t) }", "skips"},
		{head + "//simnode:race\n\n" + plain, "last line"},
		{head + "//simnode:race\n// Why.\n" + plain, "last line"},
		{head + "//simnode:race\nfunc helper() {}", "last line"},
		{head + "// simnode:race\n" + plain, "no mark"},
		{head + "//simnode:norace\n" + plain, "no mark"},
		{"//go:build !nocloud\n" + head + "//simnode:race\n" + plain, "leaves out"},
		{"//go:build !nocloud\n" + head + "//simnode:race stores\n" + plain, ""},
		{"//go:build nocloud\n" + head + plain, "never runs"},
	} {
		positions := token.NewFileSet()
		file := parseTests(t, positions, "x_test.go", c.source)
		got := strings.Join(faultsOfMarks(positions, []*ast.File{file}), "\n")
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s\nhas the faults %q, want %q", c.source, got, c.want)
		}
	}
}

func parseTests(t *testing.T, positions *token.FileSet, name, source string) *ast.File {
	file, err := parser.ParseFile(positions, name, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// faultsOfMarks lists what is wrong with the marks in the test files of one directory.
func faultsOfMarks(positions *token.FileSet, files []*ast.File) (faults []string) {
	report := func(at ast.Node, fault string) {
		faults = append(faults, positions.Position(at.Pos()).String()+": "+fault)
	}
	skipping := skippingFunctions(files)
	for _, file := range files {
		inPlace := map[*ast.Comment]bool{}
		for _, test := range functionsOf(file) {
			name := test.Name.Name
			if !strings.HasPrefix(name, "Test") || name == "TestMain" {
				continue
			}
			mark := ""
			if last := lastLine(test.Doc); last != nil && resemblesMark(last) {
				mark = last.Text
				inPlace[last] = true
			}
			if fault := faultOfMark(mark, test, file, skipping[name]); fault != "" {
				report(test, name+" "+fault)
			}
		}
		for _, group := range file.Comments {
			for _, line := range group.List {
				if resemblesMark(line) && !inPlace[line] {
					report(line, "a mark must be the last line of a test's doc comment")
				}
			}
		}
	}
	return faults
}

// faultOfMark says why a mark, which may be empty, does not suit a test.
func faultOfMark(mark string, test *ast.FuncDecl, file *ast.File, skips bool) string {
	tags, isRaced := tagsOfMark[mark]
	switch {
	case isRaced && skips:
		return "is marked, but skips itself in the full tier with -short"
	case isRaced && !isBuilt(file, append([]string{"race"}, tags...)):
		return "is marked, but .ci/race leaves out its file: see the build tags there"
	case isRaced:
		return ""
	case !isBuilt(file, nil) && isBuilt(file, tagsOfMark[raceMark]):
		return "never runs without " + raceMark + ", since only .ci/race builds its file"
	case strings.HasPrefix(mark, exemptionMark):
		return ""
	case mark != "":
		return "has " + mark + ", which is no mark: docs/internals/testing.md lists them"
	case startsSomething(test) && !skips:
		return "starts a goroutine, a socket or a process: end its doc comment with " +
			raceMark + " or " + exemptionMark + "REASON"
	}
	return ""
}

// functionsOf returns the functions of a file without its methods.
func functionsOf(file *ast.File) (functions []*ast.FuncDecl) {
	for _, declaration := range file.Decls {
		if function, isFunction := declaration.(*ast.FuncDecl); isFunction && function.Recv == nil {
			functions = append(functions, function)
		}
	}
	return functions
}

func lastLine(doc *ast.CommentGroup) *ast.Comment {
	if doc == nil {
		return nil
	}
	return doc.List[len(doc.List)-1]
}

func resemblesMark(line *ast.Comment) bool {
	return strings.HasPrefix(line.Text, markPrefix) || strings.HasPrefix(line.Text, "// simnode:race")
}

func startsSomething(test *ast.FuncDecl) bool {
	for node := range ast.Preorder(test.Body) {
		if _, isGo := node.(*ast.GoStmt); isGo || startingCall.MatchString(calledName(node)) {
			return true
		}
	}
	return false
}

// skippingFunctions names the tests and helpers that skip in the full tier with -short.
func skippingFunctions(files []*ast.File) map[string]bool {
	skipping := map[string]bool{"tier.Slow": true, "tier.Peer": true}
	for known := 0; known < len(skipping); {
		known = len(skipping)
		for _, file := range files {
			for _, function := range functionsOf(file) {
				if alwaysSkips(function, skipping) {
					skipping[function.Name.Name] = true
				}
			}
		}
	}
	return skipping
}

// alwaysSkips passes over inner blocks, which may affect only a part of a test.
func alwaysSkips(function *ast.FuncDecl, skipping map[string]bool) (skips bool) {
	ast.Inspect(function.Body, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.BlockStmt:
			return node == function.Body
		case *ast.IfStmt:
			condition := types.ExprString(node.Cond)
			holds := strings.HasPrefix(condition, "testing.Short()") || condition == "!tier.IsLong()"
			skips = skips || (holds && beginsWithSkip(node.Body))
		}
		skips = skips || skipping[calledName(node)]
		return true
	})
	return skips
}

func beginsWithSkip(block *ast.BlockStmt) bool {
	if len(block.List) == 0 {
		return false
	}
	first, isExpression := block.List[0].(*ast.ExprStmt)
	return isExpression && strings.HasPrefix(calledName(first.X), "t.Skip")
}

// calledName returns the function of a call as it is written, and nothing for any other node.
func calledName(node ast.Node) string {
	if call, isCall := node.(*ast.CallExpr); isCall {
		return types.ExprString(call.Fun)
	}
	return ""
}

// isBuilt reports whether a build for Linux with these further tags includes the file.
func isBuilt(file *ast.File, tags []string) bool {
	isSet := func(tag string) bool { return tag == "linux" || tag == "unix" || slices.Contains(tags, tag) }
	for _, group := range file.Comments {
		for _, line := range group.List {
			if condition, err := constraint.Parse(line.Text); err == nil {
				return condition.Eval(isSet)
			}
		}
	}
	return true
}
