package refpages

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/doc"
	"go/doc/comment"
	"go/parser"
	"go/printer"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
)

// parsePackage parses the package in dir, without its tests. Every system selects the same files.
func parsePackage(positions *token.FileSet, dir string) (files []*ast.File, err error) {
	linux := build.Context{GOOS: "linux", GOARCH: "amd64", Compiler: "gc"}
	pkg, err := linux.ImportDir(dir, 0)
	if err != nil {
		return nil, err
	}
	for _, name := range pkg.GoFiles {
		file, err := parser.ParseFile(positions, filepath.Join(dir, name), nil, parser.ParseComments)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

// Package returns the page of a package, given by its directory below the module's root. The page
// leaves out the names in hidden, which have the form Name or Type.Member.
func Package(root, name string, hidden []string) (string, error) {
	positions := token.NewFileSet()
	files, err := parsePackage(positions, filepath.Join(root, name))
	if err != nil {
		return "", err
	}
	for _, file := range files {
		hide(file, hidden)
	}
	pkg, err := doc.NewFromFiles(positions, files, "github.com/simnode/simnode/"+name)
	if err != nil {
		return "", err
	}
	b := newPage("Package "+name, fmt.Sprintf("`import %q`", pkg.ImportPath))
	p := packagePage{b: b, pkg: pkg, positions: positions}
	p.writeComment(pkg.Doc)
	if values := slices.Concat(pkg.Consts, pkg.Vars); len(values) > 0 {
		b.WriteString("\n## Constants and variables\n")
		p.writeValues(values)
	}
	if len(pkg.Funcs) > 0 {
		b.WriteString("\n## Functions\n")
		p.writeFunctions("", pkg.Funcs)
	}
	for _, t := range pkg.Types {
		fmt.Fprintf(b, "\n## %s\n", t.Name)
		p.writeDeclaration(t.Decl, t.Doc)
		p.writeValues(slices.Concat(t.Consts, t.Vars))
		p.writeFunctions("", t.Funcs)
		p.writeFunctions(t.Name+".", t.Methods)
	}
	return b.String(), nil
}

// hide makes the declarations of some names unexported, so that go/doc leaves them out.
func hide(file *ast.File, hidden []string) {
	rename := func(prefix string, names ...*ast.Ident) {
		for _, name := range names {
			if slices.Contains(hidden, prefix+name.Name) {
				name.Name = "_" + name.Name
			}
		}
	}
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.FuncDecl:
			rename(receiverPrefix(node), node.Name)
		case *ast.ValueSpec:
			rename("", node.Names...)
		case *ast.TypeSpec:
			for inner := range ast.Preorder(node.Type) {
				if field, ok := inner.(*ast.Field); ok {
					rename(node.Name.Name+".", field.Names...)
				}
			}
			rename("", node.Name)
		}
	}
}

// receiverPrefix returns "Type." for a method, and "" for a function.
func receiverPrefix(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return ""
	}
	for node := range ast.Preorder(f.Recv.List[0].Type) {
		if name, ok := node.(*ast.Ident); ok {
			return name.Name + "."
		}
	}
	return ""
}

type packagePage struct {
	b         *strings.Builder
	pkg       *doc.Package
	positions *token.FileSet
}

func (p packagePage) writeValues(values []*doc.Value) {
	for _, v := range values {
		p.writeDeclaration(v.Decl, v.Doc)
	}
}

func (p packagePage) writeFunctions(prefix string, functions []*doc.Func) {
	for _, f := range functions {
		fmt.Fprintf(p.b, "\n### %s%s\n", prefix, f.Name)
		p.writeDeclaration(f.Decl, f.Doc)
	}
}

func (p packagePage) writeDeclaration(decl ast.Decl, text string) {
	var code strings.Builder
	config := printer.Config{Mode: printer.UseSpaces, Tabwidth: 4}
	_ = config.Fprint(&code, p.positions, decl) // a Builder accepts every write
	writeCode(p.b, "go", code.String())
	p.writeComment(text)
}

func (p packagePage) writeComment(text string) {
	markdown := comment.Printer{
		HeadingLevel: 2,
		HeadingID:    func(*comment.Heading) string { return "" },
		DocLinkURL:   func(*comment.DocLink) string { return "" },
	}
	for _, block := range p.pkg.Parser().Parse(text).Content {
		if code, ok := block.(*comment.Code); ok {
			writeCode(p.b, "", code.Text)
			continue
		}
		prose := markdown.Markdown(&comment.Doc{Content: []comment.Block{block}})
		p.b.WriteString("\n" + strings.ReplaceAll(string(prose), `\](`, `\]\(`))
	}
}
