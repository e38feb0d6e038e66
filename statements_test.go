package simnode_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strings"
	"testing"
)

// One statement does one thing. Two values are allowed, for swaps and for pairs such as x and y,
// and so are any number of results from one call.
func TestNoStatementAssignsMoreThanTwoValues(t *testing.T) {
	positions := token.NewFileSet()
	checked := 0
	for _, name := range filesOfModule(t, ".go") {
		if strings.HasSuffix(name, "_test.go") || strings.Contains(name, "testdata") {
			continue
		}
		file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		checked++
		for node := range ast.Preorder(file) {
			if n := valuesAssigned(node); n > 2 {
				t.Errorf("%s: got %d values in one statement, want at most 2: assign them one by one",
					positions.Position(node.Pos()), n)
			}
		}
	}
	if checked < 500 {
		t.Errorf("checked %d files, want at least 500", checked)
	}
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
