//go:build !nok8s

package k8scmd

import (
	"bytes"
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/usage"
)

// program is what an image runs.
type program struct {
	// name is the path of a file or the import path of a main package.
	name string
	// executables holds one executable for each architecture.
	executables [][]byte
	warnings    []string
}

// lacksCommands describes a program that cannot serve k8s run, which starts k8s store in a pod of
// the job's image.
const lacksCommands = "lacks the k8s commands, which start a job and fetch its results from the pods"

// readProgram reads the executable at path, or the running one if path is empty.
func readProgram(path string) (p *program, err error) {
	if path == "" {
		if path, err = os.Executable(); err != nil {
			return nil, usage.Errorf("cannot find this program's file: %w; specify it with --executable", err)
		}
	}
	executable, err := os.ReadFile(path)
	if err != nil {
		return nil, usage.Errorf("reading the executable: %w", err)
	}
	p = &program{name: path, executables: [][]byte{executable}}
	p.warnOfMissingCommands()
	return p, nil
}

// compileProgram compiles the main package in dir for each architecture.
func compileProgram(
	ctx context.Context, dir string, architectures []string, say func(string),
) (p *program, err error) {
	p = &program{}
	for _, arch := range architectures {
		if p.name, _, err = forLinux(dir, arch).checkPackage(ctx); err != nil {
			return nil, err
		}
	}
	temp, err := os.MkdirTemp("", "simnode-image-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temp)
	for _, arch := range architectures {
		say(fmt.Sprintf("compiling %s for linux/%s, which takes minutes the first time", p.name, arch))
		executable, err := forLinux(dir, arch).build(ctx, filepath.Join(temp, arch))
		if err != nil {
			return nil, err
		}
		p.executables = append(p.executables, executable)
	}
	p.warnOfMissingCommands()
	if len(architectures) > 1 && slices.Contains(architectures, "arm64") {
		p.warnOfRounding(filepath.Join(temp, "arm64"))
	}
	return p, nil
}

func (p *program) warnOfMissingCommands() {
	info, err := buildinfo.Read(bytes.NewReader(p.executables[0]))
	if err != nil || strings.HasSuffix(info.Path, ".test") {
		return // The executable does not list its modules.
	}
	isClient := func(m *debug.Module) bool { return m.Path == "k8s.io/client-go" }
	if !slices.ContainsFunc(info.Deps, isClient) {
		p.warnings = append(p.warnings, fmt.Sprintf("program %s %s: "+
			"call cli.Main in its main.go, and build it without the tag nok8s", p.name, lacksCommands))
	}
}

// warnOfRounding runs the scan with which a pod on arm64 decides whether it may join pods on amd64.
func (p *program) warnOfRounding(arm64File string) {
	findings, err := arithmetic.Scan(arm64File)
	if len(findings) > 0 {
		err = errors.New(findings[0].String())
	}
	if err == nil {
		return
	}
	p.warnings = append(p.warnings, fmt.Sprintf("program %s may compute differently on arm64 (%v), "+
		"so a job whose pods mix architectures is refused: change the lines that the portable command "+
		"lists, or start jobs with --value 'nodeSelector={kubernetes.io/arch: amd64}'", p.name, err))
}

// compiler runs the go command on the package in dir, for one system and architecture.
type compiler struct{ dir, system, arch string }

func forLinux(dir, arch string) compiler { return compiler{dir, "linux", arch} }

func (c compiler) platform() string { return c.system + "/" + c.arch }

// checkPackage returns the package's import path and the packages that it needs, or an error if the
// package cannot be a job.
func (c compiler) checkPackage(ctx context.Context) (importPath string, needs []string, _ error) {
	const format = `{{.Name}} {{.ImportPath}} {{join .Deps " "}}`
	listing, err := c.run(ctx, "list", "-buildvcs=false", "-f", format, ".")
	if err != nil {
		return "", nil, err
	}
	words := strings.Fields(listing)
	imports := func(pkg string) bool { return slices.Contains(words, "github.com/simnode/simnode/"+pkg) }
	switch {
	case len(words) < 2 || words[0] != "main":
		return "", nil, usage.Errorf("the directory %s holds no main package: "+
			"specify the directory of the program that calls cli.Main", c.dir)
	case imports("k8s/client"):
	case imports("cli"):
		return "", nil, usage.Errorf("with the build tag nok8s, program %s %s: remove the tag from GOFLAGS",
			words[1], lacksCommands)
	case imports("cli/light"):
		return "", nil, usage.Errorf("program %s calls light.Main, so it %s: %s",
			words[1], lacksCommands, command.UseFull)
	}
	return words[1], words[2:], nil
}

// buildFlagsFor returns the flags of the manual's go build, so that both give one executable. With
// them, neither the directory nor the state of its repository changes the hash. A flag that the
// user's GOFLAGS has is left to that variable.
func buildFlagsFor(usersFlags string) []string {
	return slices.DeleteFunc([]string{"-trimpath", "-buildvcs=false", "-ldflags=-s"}, func(flag string) bool {
		name, _, _ := strings.Cut(flag, "=")
		return regexp.MustCompile(`(^|\s)['"]?-?` + name + `\b`).MatchString(usersFlags)
	})
}

// build compiles the package to file, and returns the file's content.
func (c compiler) build(ctx context.Context, file string) ([]byte, error) {
	usersFlags, err := c.run(ctx, "env", "GOFLAGS")
	if err != nil {
		return nil, err
	}
	// Another mode from GOFLAGS could need a dynamic linker. The mode exe gives the same code as the
	// default, but another hash.
	args := append([]string{"build", "-buildmode=default", "-o", file}, buildFlagsFor(usersFlags)...)
	if _, err := c.run(ctx, args...); err != nil {
		return nil, err
	}
	return os.ReadFile(file)
}

// run returns the standard output of a go command.
func (c compiler) run(ctx context.Context, args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = c.dir
	cmd.Stderr = &stderr
	// The lowest levels start on every node, and a higher GOAMD64 would change the rounding.
	cmd.Env = append(cmd.Environ(),
		"CGO_ENABLED=0", "GOOS="+c.system, "GOARCH="+c.arch, "GOAMD64=v1", "GOARM64=v8.0")
	out, err := cmd.Output()
	switch {
	case ctx.Err() != nil:
		return "", ctx.Err()
	case errors.Is(err, exec.ErrNotFound):
		return "", usage.Errorf("the go command is not on PATH: install Go to compile a directory, " +
			"or pack a static Linux program with k8s image --executable")
	case err != nil:
		return "", usage.Errorf("the directory %s cannot be compiled for %s (%w): "+
			"expected a main package that builds without cgo\n%s",
			c.dir, c.platform(), err, strings.TrimSpace(stderr.String()))
	}
	return string(out), nil
}
