package command

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
)

// asProgram is the environment variable that makes the test binary act as a program with the test
// models. Its value is the ID of the process that runs the tests.
const asProgram = "SIMNODE_TEST_AS_PROGRAM"

func TestMain(m *testing.M) {
	if tests, err := strconv.Atoi(os.Getenv(asProgram)); err == nil && os.Getenv(asOwner) != "" {
		go endWith(tests)
		Everything.Main(append(testModels(), hazard())...)
	}
	session.Init()
	sweep.Init(testModels())
	if tests, err := strconv.Atoi(os.Getenv(asProgram)); err == nil {
		go endWith(tests)
		os.Args[0] = "simnode"
		os.Exit(runWithoutProgress(new(lifecycle).untilSignal(), os.Args, os.Stdout, os.Stderr))
	}
	// Most tests wait for processes, so more of them can run at once than there are processors.
	// The command line is parsed later, and overrides this.
	if err := flag.Set("test.parallel", strconv.Itoa(max(5, runtime.GOMAXPROCS(0)))); err != nil {
		panic(err)
	}
	tier.CollectLess()
	goleak.VerifyTestMain(tier.WithNodes{M: m})
}

// runWithoutProgress is like Run, but prints no periodic progress lines, which would depend on
// machine load.
func runWithoutProgress(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	e := &Env{
		Console: Console{Stdout: stdout, Stderr: stderr, FirstLine: time.Hour},
		hooks:   testHooks{viewIdle: time.Hour},
		extras:  Everything,
		Models:  testModels(),
	}
	return e.execute(ctx, args)
}

type result struct {
	code           int
	stdout, stderr string
}

func simnode(ctx context.Context, args ...string) result {
	var out, errs bytes.Buffer
	code := runWithoutProgress(ctx, append([]string{"/usr/bin/simnode"}, args...), &out, &errs)
	return result{code, out.String(), errs.String()}
}

// probeFile writes a scenario of the probe model, and returns its path and an output directory.
func probeFile(t testing.TB, more string) (file, out string) {
	dir := tempDirWith(t, map[string]string{"probe.yaml": "model: probe\n" + more})
	return filepath.Join(dir, "probe.yaml"), filepath.Join(dir, "results")
}

func TestHintAtASweepNamesTheUsersProgram(t *testing.T) {
	var out, errs bytes.Buffer
	args := []string{"./rumour", "run", "queue-mm1", "--end", "1h", "--set", "params.warmup=0s", "--out", t.TempDir()}
	if code := runWithoutProgress(t.Context(), args, &out, &errs); code != Done || !strings.Contains(out.String(), "rumour sweep queue-mm1") {
		t.Errorf("exit code %d\n%s%s", code, &out, &errs)
	}
}

func TestRunWritesWhatTheSummaryNames(t *testing.T) {
	for _, c := range []struct {
		level string
		want  []string
	}{
		{"off", nil},
		{"summary", []string{"as-run.yaml", "dot.svg", "report.html", "summary.json"}},
		{"statistical", []string{"rows.csv", "series.csv", "timeline.csv", "as-run.yaml", "dot.svg", "report.html", "summary.json"}},
		{"raw", []string{"rows.csv", "events.csv", "series.csv", "timeline.csv", "as-run.yaml", "dot.svg", "report.html", "summary.json"}},
	} {
		t.Run(c.level, func(t *testing.T) {
			file, out := probeFile(t, "")
			r := simnode(t.Context(), "run", file, "--out", out, "--record", c.level, "-o", "json")
			if r.code != Done || r.stderr != "" {
				t.Fatalf("exit %d: %s", r.code, r.stderr)
			}
			var s summary.Summary
			if err := json.Unmarshal([]byte(r.stdout), &s); err != nil {
				t.Fatal(err)
			}
			var want []string
			for _, name := range c.want {
				want = append(want, filepath.Join(out, name))
			}
			if !slices.Equal(s.Outputs, want) && len(s.Outputs)+len(want) > 0 {
				t.Errorf("outputs %q, not %q", s.Outputs, want)
			}
			if got := names(t, out); !slices.Equal(got, slices.Sorted(slices.Values(c.want))) {
				t.Errorf("the directory holds %q, not %q", got, c.want)
			}
			if c.level != "off" {
				data, err := os.ReadFile(filepath.Join(out, "summary.json"))
				if err != nil || string(data) != r.stdout {
					t.Errorf("summary.json is not what was printed (%v)", err)
				}
			}
		})
	}
}

// names lists the files in a directory, except for the lock and the record. A missing directory
// counts as empty.
func names(t testing.TB, dir string) (list []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	for _, e := range entries {
		if e.Name() != lockFile && e.Name() != written.Record {
			list = append(list, e.Name())
		}
	}
	return list
}

// mask zeroes the values in a JSON summary that depend on the machine.
func mask(text string) string {
	for _, key := range []string{"wall_s", "events_per_s", "peak_rss_bytes"} {
		text = regexp.MustCompile(`"`+key+`": [0-9.e+-]+`).ReplaceAllString(text, `"`+key+`": 0`)
	}
	return regexp.MustCompile(`(?s)\n  "limit": \{.*?\n  \}`).ReplaceAllString(text, "\n  \"limit\": {}")
}

func TestJSONHasFixedKeysInOrder(t *testing.T) {
	file, out := probeFile(t, "seed: 18446744073709551615\nrecord: {level: summary, report: false}\n")
	t.Chdir(filepath.Dir(out))
	r := simnode(t.Context(), "run", filepath.Base(file), "--regions", "3", "--workers", "2", "-o", "json")
	got := regexp.MustCompile(`"digest": "[0-9a-f]{16}"`).ReplaceAllString(mask(r.stdout), `"digest": "D"`)
	got = regexp.MustCompile(`"events": [0-9]+`).ReplaceAllString(got, `"events": E`)
	got = regexp.MustCompile(`"(simnode|package|revision|source|go|flags)": ".+"`).ReplaceAllString(got, `"$1": "X"`)
	got = strings.ReplaceAll(got, version.Build(), "B")
	const want = `{
  "scenario": "probe.yaml",
  "model": "probe",
  "seed": 18446744073709551615,
  "regions": 3,
  "workers": 2,
  "end_time_s": 10,
  "events": E,
  "entities": 20,
  "digest": "D",
  "wall_s": 0,
  "events_per_s": 0,
  "peak_rss_bytes": 0,
  "outputs": [
    "out/probe/as-run.yaml",
    "out/probe/summary.json"
  ],
  "results": {
    "answer": 42,
    "by_year": {
      "10": 2,
      "9": 1,
      "x": 3
    },
    "list": [
      1,
      2
    ],
    "text": "a<b"
  },
  "limit": {},
  "programs": [
    {
      "builds": [
        "B"
      ],
      "simnode": "X",
      "module": "github.com/simnode/simnode",
      "package": "X",
      "revision": "X",
      "source": "X",
      "go": "X",
      "flags": "X"
    }
  ],
  "random": true
}
`
	if r.code != Done || got != want {
		t.Fatalf("exit %d\n%s%s\nwant\n%s", r.code, r.stderr, got, want)
	}
}

func TestTextSummary(t *testing.T) {
	file, out := probeFile(t, "")
	r := simnode(t.Context(), "run", file, "--out", out, "--regions", "2", "--workers", "5", "--seed", "7", "--end", "90 s", "--set", "params.entities=30")
	if r.code != Done || r.stderr != "" {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	for _, want := range []string{"model      probe\n", "seed       7\n", "regions    2\n", "workers    2\n", "end        1m30s\n", "entities   30\n",
		"results\n  answer  42\n  by_year\n    9   1\n    10  2\n    x   3\n  list    1, 2\n  text    a<b\noutputs\n", "  " + filepath.Join(out, "report.html") + "\n"} {
		if !strings.Contains(r.stdout, want) {
			t.Errorf("no %q in\n%s", want, r.stdout)
		}
	}
}

func TestReportPageHoldsSummaryPictureAndSeries(t *testing.T) {
	file, out := probeFile(t, "title: A trial\n")
	if r := simnode(t.Context(), "run", file, "--out", out, "--regions", "4"); r.code != Done {
		t.Fatal(r.stderr)
	}
	page, err := os.ReadFile(filepath.Join(out, "report.html"))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"A trial", "A dot", "<circle", "level", "by_year", "map version", "region 3", "Event rate", "Load by region over simulated time"} {
		if !bytes.Contains(page, []byte(want)) {
			t.Errorf("the page has no %q", want)
		}
	}
}

func TestOtherFilesInOutputDirectoryStay(t *testing.T) {
	file, out := probeFile(t, "")
	putFile(t, out, "notes.txt", "mine")
	for range 2 {
		succeeds(t, "run", file, "--out", out)
	}
	if read2(t, filepath.Join(out, "notes.txt")) != "mine" {
		t.Error("notes.txt has changed")
	}
}

// A second run that records less leaves no files of the first.
func TestOutputDirectoryHoldsOneRun(t *testing.T) {
	file, out := probeFile(t, "")
	for _, level := range []string{"raw", "summary"} {
		if r := simnode(t.Context(), "run", file, "--out", out, "--record", level); r.code != Done {
			t.Fatal(r.stderr)
		}
	}
	if got, want := names(t, out), []string{"as-run.yaml", "dot.svg", "report.html", "summary.json"}; !slices.Equal(got, want) {
		t.Errorf("the directory holds %q, not %q", got, want)
	}
}

// A summary that lists unrelated files does not cause their removal.
func TestForeignSummaryRemovesNothingElsewhere(t *testing.T) {
	file, out := probeFile(t, "")
	dir := filepath.Dir(file)
	if err := os.MkdirAll(out, 0o777); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		filepath.Join(dir, "keep.csv"):     "mine",
		filepath.Join(out, "keep.txt"):     "mine",
		filepath.Join(out, "summary.json"): `{"digest": "1", "outputs": ["../keep.csv", "keep.txt", "..", "", "summary.json"]}`,
	} {
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	if r := simnode(t.Context(), "run", file, "--out", out); r.code != Done {
		t.Fatal(r.stderr)
	}
	for _, name := range []string{filepath.Join(dir, "keep.csv"), filepath.Join(out, "keep.txt")} {
		if data, err := os.ReadFile(name); err != nil || string(data) != "mine" {
			t.Errorf("%s is gone (%v)", name, err)
		}
	}
}

// The files of a run that fails must not mix with earlier results.
func TestFailedRunLeavesNoSummary(t *testing.T) {
	file, out := probeFile(t, "")
	if r := simnode(t.Context(), "run", file, "--out", out); r.code != Done {
		t.Fatal(r.stderr)
	}
	r := simnode(t.Context(), "run", file, "--out", out, "--set", "params.mode=panic")
	if r.code != Failed || r.stdout != "" {
		t.Fatalf("exit %d, output %q", r.code, r.stdout)
	}
	if got, want := names(t, filepath.Join(out, written.Aside)), []string{"as-run.yaml", "rows.csv", "series.csv", "timeline.csv"}; !slices.Equal(got, want) {
		t.Errorf("the directory holds %q, not %q", got, want)
	}
}

func TestRunFailures(t *testing.T) {
	for mode, want := range map[string][]string{
		"panic":         {"index out of range", "entity", "counter", "tick", "model_test.go:"},
		"breach":        {"lookahead", "100ms", "counter", "model_test.go:"},
		"chain":         {"zero-delay", "counter"},
		"nan":           {"wait", "counter", "finite"},
		"results-error": {"probe", "results", "no results today"},
		"results-panic": {"probe", "results", "results in panic"},
		"picture-error": {"probe", "pictures", "no picture today"},
		"picture-name":  {"probe", "pictures", "../dot"},
		"picture-panic": {"probe", "pictures", "picture in panic"},
	} {
		t.Run(mode, func(t *testing.T) {
			file, out := probeFile(t, "params: {mode: "+mode+"}\n")
			r := simnode(t.Context(), "run", file, "--out", out, "-o", "json", "--regions", "2")
			if r.code != Failed || r.stdout != "" {
				t.Fatalf("exit %d, output %q, %s", r.code, r.stdout, r.stderr)
			}
			for _, w := range want {
				if !strings.Contains(r.stderr, w) {
					t.Errorf("no %q in: %s", w, r.stderr)
				}
			}
			if strings.Count(r.stderr, "\n") != 1 {
				t.Errorf("more than one line: %s", r.stderr)
			}
			for _, name := range names(t, out) {
				if strings.HasSuffix(name, ".partial") {
					t.Errorf("%s is left", name)
				}
			}
		})
	}
}

func TestNaNResultIsNamedAndCostsNothing(t *testing.T) {
	file, out := probeFile(t, "params: {mode: results-nan}\n")
	r := simnode(t.Context(), "run", file, "--out", out)
	if r.code != Done {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	for _, text := range []string{r.stdout, read2(t, filepath.Join(out, summary.File)), read2(t, filepath.Join(out, summary.Page))} {
		if !strings.Contains(text, "result mean is NaN") {
			t.Errorf("the result is not named in %.600s", text)
		}
	}
}

func TestFullDiskFailsTheRun(t *testing.T) {
	if _, err := os.Stat("/dev/full"); err != nil {
		t.Skip("there is no /dev/full here")
	}
	file, out := probeFile(t, "end: 2000 s\n")
	if err := os.MkdirAll(out, 0o777); err != nil {
		t.Fatal(err)
	}
	putFile(t, out, written.Record, "")
	if err := os.Symlink("/dev/full", filepath.Join(out, "rows.csv.partial")); err != nil {
		t.Fatal(err)
	}
	r := simnode(t.Context(), "run", file, "--out", out, "-o", "json")
	if r.code != Failed || r.stdout != "" || !strings.Contains(r.stderr, "no space left on device") || !strings.Contains(r.stderr, "rows.csv") {
		t.Fatalf("exit %d, %q, %s", r.code, r.stdout, r.stderr)
	}
}

// failingWriter acts as a closed standard output.
type failingWriter struct{}

func (failingWriter) Write([]byte) (int, error) { return 0, os.ErrClosed }

func TestClosedOutputIsAnError(t *testing.T) {
	file, out := probeFile(t, "")
	for _, args := range [][]string{{"run", file, "--out", out}, {"validate", file}, {"validate", file, "-o", "json"}, {"models"}, {"models", "probe"}, {"schema"}, {"version"}} {
		var errs bytes.Buffer
		if code := Run(t.Context(), append([]string{"simnode"}, args...), failingWriter{}, &errs, testModels()...); code != Failed || errs.Len() == 0 {
			t.Errorf("%v: exit %d, %q", args, code, errs.String())
		}
	}
}

func TestCPUProfile(t *testing.T) {
	file, out := probeFile(t, "")
	profile := filepath.Join(filepath.Dir(file), "cpu.prof")
	if r := simnode(t.Context(), "run", file, "--out", out, "--cpuprofile", profile); r.code != Done {
		t.Fatal(r.stderr)
	}
	if info, err := os.Stat(profile); err != nil || info.Size() == 0 {
		t.Errorf("no profile: %v", err)
	}
}

func TestProfileIsInTheSummaryAndTheReport(t *testing.T) {
	file, out := probeFile(t, "")
	r := simnode(t.Context(), "run", file, "--out", out, "--profile")
	if r.code != Done || !strings.Contains(r.stdout, "time by event") {
		t.Fatalf("got exit %d, want a table of events:\n%s%s", r.code, r.stdout, r.stderr)
	}
	for name, want := range map[string]string{"summary.json": `"calls"`, "report.html": "time by event"} {
		data, err := os.ReadFile(filepath.Join(out, name))
		if err != nil || !strings.Contains(string(data), want) {
			t.Errorf("%s lacks %s: %v", name, want, err)
		}
	}
}

func TestEmptyFlagsAreRefused(t *testing.T) {
	file, out := probeFile(t, "")
	for _, empty := range []string{"--seed=", "--end=", "--out=", "--record="} {
		r := simnode(t.Context(), "run", file, empty)
		if r.code != BadUsage || r.stdout != "" || strings.Contains(r.stderr, "allowed: ,") || strings.Count(r.stderr, "\n") != 1 {
			t.Errorf("%s: exit %d: %s%s", empty, r.code, r.stdout, r.stderr)
		}
	}
	if got := names(t, out); len(got) > 0 {
		t.Errorf("something was written: %q", got)
	}
	r := simnode(t.Context(), "run", file, "--record", "verbose")
	if r.code != BadUsage || !strings.Contains(r.stderr, "allowed: off, summary, statistical, raw") {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
}
