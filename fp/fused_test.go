//go:build amd64.v3

package fp

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// TestNothingIsFused reads the compiler's output for the packages that compute results. It finds
// fused multiply-adds, and calls of those functions of package math that vary between processors or
// builds.
func TestNothingIsFused(t *testing.T) {
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("go", "build", "-tags=nocloud", "-gcflags=-S", "./fp", "./stats", "./design", "./replicate", "./sim", "./spatial", "./partition", "./node", "./record", "./scenario/...", "./internal/reading/...", "./internal/geo/crs", "./internal/geo/worldmap", "./internal/geo/mapdraw", "./internal/geo/raster", "./internal/geo/geodata", "./internal/geo/streets", "./internal/roads", "./internal/orbit", "./geo", "./internal/rules/script", "./platform", "./models/...")
	cmd.Dir, cmd.Env = root, append(os.Environ(), "GOAMD64=v3")
	listing, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %.2000s", err, listing)
	}
	// These files only propose candidates for a query, with a margin for rounding
	// (spatial/DESIGN.md).
	proposing := []string{"spatial/boxes.go", "spatial/candidates.go", "spatial/chart.go", "spatial/rebuild.go", "spatial/sieve.go"}
	intended := regexp.MustCompile(`math\.FMA|\*0\+`) // a product with 0 is exact
	varying := regexp.MustCompile(`math\.(Exp|Pow\(|Log2|Log1p|Sin|Cos|Tan|Asin|Acos|Atan|Cbrt|Erf|Gamma|Lgamma)`)
	instruction := regexp.MustCompile(`\(` + regexp.QuoteMeta(filepath.ToSlash(root)) + `/(\S+\.go):(\d+)\)\t(VFN?M(?:ADD|SUB)|TEXT)`)
	fused := map[string][]string{} // line numbers by file
	for _, m := range instruction.FindAllStringSubmatch(string(listing), -1) {
		lines := fused[m[1]]
		if m[3] != "TEXT" {
			lines = append(lines, m[2])
		}
		fused[m[1]] = lines
	}
	if len(fused["fp/exp_amd64.go"]) == 0 {
		t.Fatal("the listing does not show the fused operations of Exp: has its format changed?")
	}
	for file, lines := range fused {
		if slices.Contains(proposing, file) {
			continue
		}
		source, err := os.ReadFile(filepath.Join(root, file))
		if err != nil {
			t.Fatal(err)
		}
		for i, line := range strings.Split(string(source), "\n") {
			if slices.Contains(lines, strconv.Itoa(i+1)) && !intended.MatchString(line) {
				t.Errorf("%s:%d: wrap the product in fp.Unfused: %s", file, i+1, strings.TrimSpace(line))
			}
			if !strings.HasPrefix(file, "fp/") && varying.MatchString(line) {
				t.Errorf("%s:%d: use package fp instead of math: %s", file, i+1, strings.TrimSpace(line))
			}
		}
	}
}
