package moduletest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// One statement does one thing. Two values are allowed, for swaps and for pairs such as x and y,
// and so are any number of results from one call.
func TestNoStatementAssignsMoreThanTwoValues(t *testing.T) {
	eachNodeOfSource(t, func(node ast.Node) bool { return valuesAssigned(node) > 2 },
		"more than 2 values in one statement: assign them one by one")
}

// Of the results of one call, the condition needs to use only one.
func TestAnIfAssignsOnlyWhatItsConditionUses(t *testing.T) {
	eachNodeOfSource(t, assignsWithoutAsking,
		"the condition does not use what the head assigns: give the assignment a line of its own")
}

// A reader should not need to recall which of the two binds more tightly.
func TestNoConditionMixesAndWithOrWithoutBrackets(t *testing.T) {
	eachNodeOfSource(t, hasBareAndInOr, "&& stands inside || without brackets: bracket or name it")
}

// eachNodeOfSource reports the faulty nodes of all Go files but tests.
func eachNodeOfSource(t *testing.T, isFaulty func(ast.Node) bool, complaint string) {
	eachFileOfSource(t, func(_ string, file *ast.File) {
		for node := range ast.Preorder(file) {
			if isFaulty(node) {
				t.Errorf("%s: %s", source.positions.Position(node.Pos()), complaint)
			}
		}
	})
}

// source holds the parsed Go files but tests, by their paths with slashes. The tests share it.
var source struct {
	sync.Mutex
	positions token.FileSet
	files     map[string]*ast.File
}

func eachFileOfSource(t *testing.T, visit func(name string, file *ast.File)) {
	source.Lock()
	defer source.Unlock()
	if source.files == nil {
		source.files = parseSource(t, &source.positions)
	}
	for _, name := range slices.Sorted(maps.Keys(source.files)) {
		visit(name, source.files[name])
	}
}

func parseSource(t *testing.T, positions *token.FileSet) map[string]*ast.File {
	files := map[string]*ast.File{}
	for _, name := range filesOfModule(t, ".go") {
		if strings.HasSuffix(name, "_test.go") || strings.Contains(name, "testdata") {
			continue
		}
		file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files[filepath.ToSlash(name)] = file
	}
	if len(files) < 500 {
		t.Fatalf("found %d files, want at least 500", len(files))
	}
	return files
}

// valuesAssigned returns the number of expressions on the right of an assignment or a declaration.
func valuesAssigned(node ast.Node) int {
	switch node := node.(type) {
	case *ast.AssignStmt:
		return len(node.Rhs)
	case *ast.ValueSpec:
		return len(node.Values)
	}
	return 0
}

func assignsWithoutAsking(node ast.Node) bool {
	head, isIf := node.(*ast.IfStmt)
	if !isIf {
		return false
	}
	switch statement := head.Init.(type) {
	case *ast.IncDecStmt:
		return !contains(head.Cond, statement.X)
	case *ast.AssignStmt:
		used := 0
		for _, target := range statement.Lhs {
			if contains(head.Cond, target) {
				used++
			}
		}
		return used < len(statement.Rhs)
	}
	return false
}

func hasBareAndInOr(node ast.Node) bool {
	or, isBinary := node.(*ast.BinaryExpr)
	return isBinary && or.Op == token.LOR && (isAnd(or.X) || isAnd(or.Y))
}

func isAnd(e ast.Expr) bool {
	binary, isBinary := e.(*ast.BinaryExpr)
	return isBinary && binary.Op == token.LAND
}

func contains(whole, part ast.Expr) bool {
	for node := range ast.Preorder(whole) {
		if e, ok := node.(ast.Expr); ok && types.ExprString(e) == types.ExprString(part) {
			return true
		}
	}
	return false
}

// Warnf serves the models of users. A scenario could accept such a warning only with all others.
func TestEveryBuiltInWarningHasACode(t *testing.T) {
	eachNodeOfSource(t, func(node ast.Node) bool {
		selector, ok := node.(*ast.SelectorExpr)
		return ok && selector.Sel.Name == "Warnf"
	}, "this warning has no code: call Warn with one of internal/base/warning")
}
