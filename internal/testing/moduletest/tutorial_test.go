package moduletest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// TestTutorial follows docs/tutorials/go.md in an empty directory. A block of Go or YAML is the file
// that its first line names. A console block holds commands, each followed by its standard output.
func TestTutorial(t *testing.T) {
	tier.Full(t)
	if testing.Short() || runtime.GOOS == "windows" {
		t.Skip("links three programs, and needs a shell and local nodes")
	}
	// Reading the source directories makes go test drop a cached result when a file in them changes.
	filesOfModule(t, ".go")
	checkout, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("CHECKOUT", checkout)
	dir, commands := t.TempDir(), 0
	block := regexp.MustCompile("(?ms)^```(\\w*)\n(.*?)^```$")
	for _, m := range block.FindAllStringSubmatch(read(t, "docs/tutorials/go.md"), -1) {
		language, text := m[1], m[2]
		if language != "console" {
			first, _, _ := strings.Cut(text, "\n")
			write(t, filepath.Join(dir, strings.TrimLeft(first, "/# ")), text)
			continue
		}
		for _, entry := range strings.Split("\n"+text, "\n$ ")[1:] {
			command, shown, _ := strings.Cut(entry, "\n")
			commands++
			if command == "go mod tidy" {
				requireCheckout(t, dir)
			} else if got := shell(t, dir, command); !matchesShown(got, shown) {
				t.Errorf("%s printed\n%s\nbut the tutorial shows\n%s", command, got, shown)
			}
		}
	}
	if commands < 10 {
		t.Errorf("only %d commands were found", commands)
	}
}

// requireCheckout stands in for go mod tidy, which needs a network. The module in dir gets simnode,
// and the same versions of all other modules as this checkout.
func requireCheckout(t *testing.T, dir string) {
	t.Helper()
	own, file := read(t, "go.mod"), filepath.Join(dir, "go.mod")
	write(t, file, read(t, file)+own[strings.Index(own, "\nrequire"):]+
		"require github.com/simnode/simnode v0.0.0\n")
	write(t, filepath.Join(dir, "go.sum"), read(t, "go.sum"))
}

// shell runs a command in dir and returns its standard output.
func shell(t *testing.T, dir, command string) string {
	t.Helper()
	var stderr strings.Builder
	// Other settings than those of the tests would make Go compile all libraries again.
	command = strings.Replace(command, "CGO_ENABLED=0 go build -trimpath", "go build", 1)
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "exec "+command)
	cmd.Dir, cmd.Stderr = dir, &stderr
	// Linking is faster without symbols, and no package has to be compiled again for that.
	flags := os.Getenv("GOFLAGS") + " -ldflags=-s -buildvcs=false"
	cmd.Env = append(cmd.Environ(), "GOFLAGS="+flags, "GOPROXY=off", "GOWORK=off")
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", command, err, out, &stderr)
	}
	return string(out)
}

// matchesShown reports whether got is the output shown, apart from wall times, rates and memory.
// A line "..." in shown stands for one or more lines.
func matchesShown(got, shown string) bool {
	if runtime.GOARCH != "amd64" {
		return true // the tutorial's model is not written to be portable
	}
	measured := regexp.MustCompile(`(?m)^(wall|rate|peak RSS|limited by) .*|( runs in) [^;]*`)
	mask := func(s string) string { return measured.ReplaceAllString(strings.TrimSpace(s), "$1$2") }
	pattern := ""
	for _, line := range strings.Split(mask(shown), "\n") {
		if line == "..." {
			pattern += `(.*\n)+`
		} else {
			pattern += regexp.QuoteMeta(line) + `\n`
		}
	}
	return regexp.MustCompile("^" + pattern + "$").MatchString(mask(got) + "\n")
}

func write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}
