package version

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"
)

var rewrite = flag.Bool("rewrite", false, "copy Number to the chart and the Python package")

func TestChartAndPythonHaveTheProgramsVersion(t *testing.T) {
	line := regexp.MustCompile(`(?m)^(version:|appVersion:|__version__ =) "[^"]*"`)
	for _, name := range []string{"k8s/chart/Chart.yaml", "python/src/simnode/__init__.py"} {
		path := filepath.Join("../../..", name)
		got, err := os.ReadFile(path)
		if err != nil || !line.Match(got) {
			t.Fatalf("found no version in %s: %v", name, err)
		}
		want := line.ReplaceAll(got, []byte(`$1 "`+Number+`"`))
		if *rewrite {
			if err := os.WriteFile(path, want, 0o666); err != nil {
				t.Fatal(err)
			}
		} else if string(got) != string(want) {
			t.Errorf("%s lacks version %s: run go test ./internal/base/version -rewrite", name, Number)
		}
	}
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
	info := &debug.BuildInfo{Main: debug.Module{Version: "v1.2.3"}, Settings: []debug.BuildSetting{
		{Key: "vcs.revision", Value: "0123456789abcdef"}, {Key: "vcs.modified", Value: "true"}}}
	if got := describe(info); !strings.HasPrefix(got, "v1.2.3, commit 0123456789ab (modified), go1.") {
		t.Error(got)
	}
	if got := describe(&debug.BuildInfo{}); !strings.HasPrefix(got, "(development), go1.") {
		t.Error(got)
	}
}
