package version

import (
	"bytes"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"
)

var rewrite = flag.Bool("rewrite", false, "copy Number to the chart, the Python package and the manual")

const root = "../../.."

func TestChartAndPythonHaveTheProgramsVersion(t *testing.T) {
	line := regexp.MustCompile(`(?m)^(version:|appVersion:|__version__ =|_RELEASE =) "[^"]*"`)
	const python = "python/src/simnode/"
	for _, name := range []string{"k8s/chart/Chart.yaml", python + "__init__.py", python + "_command.py"} {
		if !checkCopies(t, filepath.Join(root, name), line, `$1 "`+Number+`"`) {
			t.Errorf("found no version in %s", name)
		}
	}
}

func TestManualHasTheProgramsVersion(t *testing.T) {
	// A version counts where it names the program, a release's file, or a build of one's own.
	copies := regexp.MustCompile(`(simnode[_-]|simnode v|VERSION=v)\d+\.\d+\.\d+(-[a-z]+\.\d+)?`)
	found := checkCopies(t, filepath.Join(root, "README.md"), copies, "${1}"+Number)
	err := filepath.WalkDir(filepath.Join(root, "docs"), func(path string, _ fs.DirEntry, err error) error {
		if filepath.Ext(path) == ".md" {
			found = checkCopies(t, path, copies, "${1}"+Number) || found
		}
		return err
	})
	if err != nil || !found {
		t.Errorf("found no version in the manual: %v", err)
	}
}

// checkCopies checks that each match in a file equals its replacement, or with -rewrite replaces it.
// It reports whether there is a match.
func checkCopies(t *testing.T, path string, copies *regexp.Regexp, replacement string) bool {
	t.Helper()
	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	switch want := copies.ReplaceAll(got, []byte(replacement)); {
	case bytes.Equal(got, want):
	case *rewrite:
		if err := os.WriteFile(path, want, 0o666); err != nil {
			t.Fatal(err)
		}
	default:
		t.Errorf("%s lacks version %s: run go test ./internal/base/version -rewrite", path, Number)
	}
	return copies.Match(got)
}

func TestOnlySimnodesOwnSourceHasItsNumber(t *testing.T) {
	const untagged = "v0.0.0-20270101000000-0123456789ab"
	for main, want := range map[debug.Module]string{
		{Path: module, Version: "(devel)"}:             "v" + Number,
		{Path: module, Version: untagged}:              "v" + Number,
		{Path: module, Version: untagged, Sum: "h1:x"}: untagged,
		{Path: "harbour", Version: "(devel)"}:          "(development)",
		{Path: "harbour", Version: "v0.3.0"}:           "v0.3.0",
	} {
		if got := versionOf(main); got != want {
			t.Errorf("%+v: got %s, want %s", main, got, want)
		}
	}
}

func TestVersionNamesReleaseCommitAndGo(t *testing.T) {
	stamp := []debug.BuildSetting{{Key: "vcs.revision", Value: "0123456789abcdef"}, {Key: "vcs.modified", Value: "true"}}
	for want, info := range map[string]*debug.BuildInfo{
		"v9.8.7, commit 0123456789ab (modified), go1.": {Main: debug.Module{Path: module}, Settings: stamp},
		"v1.2.3, module bell, commit 0123456789ab (modified), simnode v9.8.7, go1.": {
			Main: debug.Module{Path: "bell", Version: "v1.2.3"}, Settings: stamp},
		"(development), module unknown, revision unknown, simnode v9.8.7, go1.": {},
	} {
		if got := describe(info, "v9.8.7"); !strings.HasPrefix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
