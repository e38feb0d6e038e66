package arithmetic

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func read(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// buildLines builds testdata/lines for arm64, without symbols.
func buildLines(t *testing.T, system, mode string) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), "lines")
	build := exec.Command("go", "build", "-C", "testdata/lines", "-ldflags=-s", "-buildmode", mode, "-o", program)
	build.Env = append(os.Environ(), "GOARCH=arm64", "GOOS="+system, "CGO_ENABLED=0")
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	return program
}

func wantMarkedLines(t *testing.T, program string) {
	want := map[string]string{"math.Tanh": "is used as a value"}
	for _, file := range []string{"main.go", "helper/helper.go"} {
		for i, line := range strings.Split(string(read(t, "testdata/lines/"+file)), "\n") {
			if _, problem, ok := strings.Cut(line, "// want: "); ok {
				want[fmt.Sprint(filepath.Base(file), ":", i+1)] = problem
			}
		}
	}
	findings, err := Scan(program)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range findings {
		place := fmt.Sprint(filepath.Base(f.File), ":", f.Line)
		if strings.HasPrefix(f.Function, "math.") {
			place = f.Function
		}
		if problem, ok := want[place]; !ok || !strings.HasPrefix(f.Problem, problem) {
			t.Errorf("unexpected: %v", f)
		}
		delete(want, place)
	}
	if len(want) > 0 {
		t.Errorf("the scan lacks the wanted findings %v", want)
	}
}

func TestScanFindsTheMarkedLines(t *testing.T) {
	tier.Full(t) // compiles the runtime for arm64
	wantMarkedLines(t, buildLines(t, "linux", "exe"))
}

func TestScanReadsOtherFormats(t *testing.T) {
	tier.Slow(t)
	for _, system := range []string{"darwin", "windows", "linux"} {
		t.Run(system, func(t *testing.T) { wantMarkedLines(t, buildLines(t, system, "pie")) })
	}
}

// The linker's padding depends on the system, and on the lengths of the source files' paths.
func TestFunctionDataIsFoundAfterAnyPadding(t *testing.T) {
	tier.Full(t)
	e, err := readExecutable(bytes.NewReader(read(t, buildLines(t, "linux", "exe"))))
	if err != nil {
		t.Fatal(err)
	}
	_, _, last := e.lines.record(e.lines.word(headerCount) - 1)
	records, data := e.lines.data[:last], e.lines.from(e.lines.findFunctionData())
	for padding := 0; padding < 32; padding += 4 {
		padded := lineTable{data: slices.Concat(records, make([]byte, padding), data)}
		if got := padded.findFunctionData(); got != last+padding {
			t.Errorf("got a padding of %d bytes, want %d", got-last, padding)
		}
	}
}

func TestScanSurvivesDamage(t *testing.T) {
	tier.Full(t)
	program := read(t, buildLines(t, "linux", "exe"))
	for _, size := range []int{0, 3, 100, len(program) / 2} {
		if _, err := scan(bytes.NewReader(program[:size])); err == nil {
			t.Errorf("the first %d bytes pass for a program", size)
		}
	}
	r := rand.New(rand.NewPCG(1, 2))
	for range 100 {
		damaged := bytes.Clone(program)
		for range 300 {
			damaged[r.IntN(len(damaged))] = byte(r.Uint32())
		}
		if findings, err := scan(bytes.NewReader(damaged)); err == nil && len(findings) == 0 {
			t.Error("a damaged program passes as portable")
		}
	}
}

func TestRoles(t *testing.T) {
	r := newRoles(&debug.BuildInfo{
		Main: debug.Module{Path: "github.com/google/model"},
		Deps: []*debug.Module{{Path: "my.lib"}, {Path: "github.com/google/uuid"}, {Path: strings.TrimSuffix(module, "/")}},
	})
	for f, want := range map[frame]role{
		{function: "github.com/google/model/wind.Speed"}:       checked,
		{function: "my%2elib.Sum[go.shape.struct { a/b.c }]"}:  checked,
		{function: module + "spatial.f", file: "/a/motion.go"}: checked,
		{function: module + "spatial.f", file: "/a/sieve.go"}:  harmless,
		{function: "github.com/google/uuid.New"}:               library,
		{function: "math/cmplx.Abs"}:                           library,
	} {
		if got := r.of(f); got != want {
			t.Errorf("%v has role %d, want %d", f, got, want)
		}
	}
}

// A library that is missing from the list and fuses would keep all Go models from mixing.
func TestLibrariesCoverTheDependencies(t *testing.T) {
	known := newPathSet(libraries + " gonum.org") // Only tests use gonum, but models may.
	for line := range strings.Lines(string(read(t, "../../../go.mod"))) {
		if words := strings.Fields(line); strings.HasPrefix(line, "\t") && !known.covers(words[0]) {
			t.Errorf("add %s to the libraries in roles.go", words[0])
		}
	}
}
