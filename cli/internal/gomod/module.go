package gomod

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/simnode/simnode/usage"
)

// goLine is the go directive of simnode's go.mod.
const goLine = "go 1.27.0"

// Module is what a directory needs in order to build.
type Module struct {
	// Files holds the content of go.mod, go.sum and go.work, where they are needed.
	Files map[string][]byte
	// Commands must be run in the directory before the first build.
	Commands []string
	// Notes tell the user what was decided.
	Notes []string
}

// Module returns the module with the given name for dir, and writes nothing. A go.mod of the
// user's in dir is kept. The source must be known.
func (s Source) Module(name, dir string) (*Module, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	m, err := s.newModule(name, dir)
	if err != nil {
		return nil, err
	}
	if hasFile(dir, "go.mod") && m.differsFrom(dir) {
		return &Module{
			Commands: []string{s.editCommand(dir), "go mod tidy"},
			Notes:    []string{"kept the go.mod that was there"},
		}, nil
	}
	m.fitWorkspace(dir)
	return m, nil
}

func (s Source) newModule(name, dir string) (*Module, error) {
	if s.Checkout == "" {
		text := fmt.Appendf(nil, "module %s\n\n%s\n\nrequire %s %s\n", name, goLine, simnode, s.Version)
		return &Module{
			Files:    map[string][]byte{"go.mod": text},
			Commands: []string{"go mod tidy"},
			Notes:    []string{"the module uses simnode " + s.Version},
		}, nil
	}
	// With simnode's own requirements and checksums, the module needs only what the build of
	// simnode has downloaded, even after a change from light.Main to cli.Main.
	requirements, err := os.ReadFile(filepath.Join(s.Checkout, "go.mod"))
	if err != nil {
		return nil, err
	}
	sums, err := os.ReadFile(filepath.Join(s.Checkout, "go.sum"))
	if err != nil {
		return nil, err
	}
	head := fmt.Appendf(nil, checkoutHead, name, simnode, s.pathFrom(dir))
	text := moduleLine.ReplaceAllLiteral(requirements, head)
	return &Module{
		Files: map[string][]byte{"go.mod": text, "go.sum": sums},
		Notes: []string{"the module uses the checkout of simnode in " + usage.Quote(s.Checkout)},
	}, nil
}

const checkoutHead = `module %s

// If this directory or the checkout moves, change this path. After updating the checkout, run go mod tidy.
replace %s => %q

require %[2]s v0.0.0
`

// pathFrom returns the path by which the module in dir names the checkout. Go copies that path into
// each executable, so it is relative where it can be: colleagues with one layout then get one build.
func (s Source) pathFrom(dir string) string {
	switch filepath.Dir(dir) {
	case filepath.Dir(s.Checkout):
		return "../" + filepath.Base(s.Checkout)
	case s.Checkout:
		return "../"
	}
	return s.Checkout
}

// editCommand returns the command that points an existing module to the source.
func (s Source) editCommand(dir string) string {
	if s.Checkout == "" {
		return "go get " + simnode + "@" + s.Version
	}
	return "go mod edit -replace " + usage.Quote(simnode+"="+s.pathFrom(dir))
}

// differsFrom reports whether dir has one of the module's files with other content.
func (m *Module) differsFrom(dir string) bool {
	for name, data := range m.Files {
		there, err := os.ReadFile(filepath.Join(dir, name))
		if err == nil && !bytes.Equal(there, data) {
			return true
		}
	}
	return false
}

// fitWorkspace deals with a workspace around dir, in which Go builds only the listed modules.
func (m *Module) fitWorkspace(dir string) {
	around := nearest(dir, func(dir string) bool { return hasFile(dir, "go.work") })
	switch chosen := os.Getenv("GOWORK"); {
	case chosen == "off":
	case filepath.IsAbs(chosen) || around == dir:
		m.Commands = append(m.Commands, "go work use .")
	case around != "":
		version := regexp.MustCompile(`(?m)^go \S+`).Find(m.Files["go.mod"])
		m.Files["go.work"] = fmt.Appendf(nil, "%s\n\nuse .\n", version)
		m.Notes = append(m.Notes,
			"go.work keeps the module apart from the workspace in "+usage.Quote(around))
	}
}

func hasFile(dir, name string) bool {
	info, err := os.Stat(filepath.Join(dir, name))
	return err == nil && !info.IsDir()
}
