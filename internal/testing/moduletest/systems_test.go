package moduletest

import (
	"errors"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// Building for another system takes minutes. This test checks the types of each package without its
// imports, apart from those of system calls, and reports the errors that Linux does not have too.
func TestPackagesAndTheirTestsCompileOnAMac(t *testing.T) {
	tier.Full(t)
	linux := newSystem(t, "linux")
	mac := newSystem(t, "darwin")
	var dirs []string
	for _, name := range filesOfModule(t, ".go") {
		if !strings.Contains(name, "testdata") {
			dirs = append(dirs, filepath.Dir(name))
		}
	}
	slices.Sort(dirs)
	checked := 0
	for _, dir := range slices.Compact(dirs) {
		onLinux := linux.find(dir)
		onMac := mac.find(dir)
		imports := slices.Concat(onMac.Imports, onMac.TestImports, onMac.XTestImports)
		sameFiles := slices.Equal(onLinux.IgnoredGoFiles, onMac.IgnoredGoFiles)
		if sameFiles && !slices.ContainsFunc(imports, hasSystemCalls) {
			continue
		}
		checked++
		expected := linux.errorsOf(onLinux)
		for _, message := range mac.errorsOf(onMac) {
			if !slices.Contains(expected, message) {
				t.Errorf("on macOS: %s", message)
			}
		}
	}
	if checked < 10 {
		t.Errorf("checked %d packages, want at least 10", checked)
	}
}

func hasSystemCalls(path string) bool { return path == "syscall" || path == "golang.org/x/sys/unix" }

var errLeftOut = errors.New("left out by the test")

// system checks types for one operating system.
type system struct {
	t         *testing.T
	build     build.Context
	positions *token.FileSet
	imported  map[string]*types.Package
}

func newSystem(t *testing.T, goos string) *system {
	s := &system{t, build.Default, token.NewFileSet(), map[string]*types.Package{}}
	s.build.GOOS = goos
	s.build.GOARCH = "arm64"
	s.build.CgoEnabled = false
	return s
}

func (s *system) find(dir string) *build.Package {
	p, err := s.build.ImportDir(dir, 0)
	if err != nil && !errors.As(err, new(*build.NoGoError)) {
		s.t.Fatal(err)
	}
	return p
}

func (s *system) Import(path string) (*types.Package, error) {
	if !hasSystemCalls(path) {
		return nil, errLeftOut
	}
	if s.imported[path] == nil {
		p, err := s.build.Import(path, ".", 0)
		if err != nil {
			s.t.Fatal(err)
		}
		s.imported[path], _ = s.check(p.Dir, p.GoFiles)
	}
	return s.imported[path], nil
}

func (s *system) errorsOf(p *build.Package) []string {
	_, inside := s.check(p.Dir, slices.Concat(p.GoFiles, p.TestGoFiles))
	_, outside := s.check(p.Dir, p.XTestGoFiles)
	return append(inside, outside...)
}

func (s *system) check(dir string, names []string) (p *types.Package, messages []string) {
	var files []*ast.File
	for _, name := range names {
		path := filepath.Join(dir, name)
		file, err := parser.ParseFile(s.positions, path, nil, parser.SkipObjectResolution)
		if err != nil {
			s.t.Fatal(err)
		}
		files = append(files, file)
	}
	config := types.Config{Importer: s, Error: func(err error) {
		if !strings.Contains(err.Error(), errLeftOut.Error()) {
			messages = append(messages, err.Error())
		}
	}}
	p, _ = config.Check(dir, s.positions, files, nil)
	return p, messages
}
