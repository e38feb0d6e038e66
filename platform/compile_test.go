package platform_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"testing"
)

// Regions share a world, and the compiler is not safe for concurrent use.
func TestFilesOfTheRunDoNotUseTheCompiler(t *testing.T) {
	ofSetup := regexp.MustCompile(`^(compile|slot|describe|world_setup)|_test\.go$`)
	names, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	files := token.NewFileSet()
	for _, name := range names {
		if ofSetup.MatchString(name) {
			continue
		}
		file, err := parser.ParseFile(files, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			if s, ok := n.(*ast.SelectorExpr); ok && s.Sel.Name == "compiler" {
				t.Errorf("%v uses the compiler; want such code in a file compile_*.go",
					files.Position(s.Pos()))
			}
		}
	}
}
