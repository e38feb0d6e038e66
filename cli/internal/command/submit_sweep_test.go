package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sweep"
)

func TestSubmitGivesWhatSweepGives(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\nend: 2 s\nsweep: {replications: 4, outputs: [series.ticks.sum]}\n"})
	a := daemonAt(t, dir, "a", "--api", "127.0.0.1:0", "--bind", "127.0.0.1:0")
	ask := func(args ...string) result { return simnode(t.Context(), append(args, "--cluster", a.at.API)...) }
	file := filepath.Join(dir, "s.yaml")
	here := filepath.Join(dir, "here")
	there := filepath.Join(dir, "there")
	want := simnode(t.Context(), "sweep", file, "--seed", "7", "-o", "json", "--out", here)
	for _, args := range [][]string{{"submit", file, "--seed", "7", "--watch"}, {"results", "--out", there}} {
		if r := ask(append(args, "-o", "json")...); r.code != Done || r.stdout != want.stdout {
			t.Fatalf("%v: %+v, want %+v", args, r, want)
		}
	}
	for _, name := range new(sweep.Sweep).Files() {
		if read(t, filepath.Join(here, name)) != read(t, filepath.Join(there, name)) {
			t.Errorf("%s differs", name)
		}
	}
	fetchesExtraFiles(t, file, ask)
	for _, c := range []struct {
		args []string
		code int
		text string
	}{
		{[]string{"status", "job-1"}, Done, "4 runs"},
		{[]string{"submit", file, "--once", "--watch"}, Done, "digest"},
		{[]string{"submit", file, "--once", "--replications", "3"}, BadUsage, "use only one"},
		{[]string{"submit", file, "--pace", "1"}, BadUsage, "does not apply to a sweep"},
	} {
		if r := ask(c.args...); r.code != c.code || !strings.Contains(r.stdout+r.stderr, c.text) {
			t.Errorf("%v: %+v", c.args, r)
		}
	}
}

// fetchesExtraFiles checks that the files of a comparison and of bands arrive from a cluster in a
// directory and in a store, and go when the results of job-1, which has none, replace them.
func fetchesExtraFiles(t *testing.T, file string, ask func(...string) result) {
	here := t.TempDir()
	design := []string{file, "--vary", "params.entities=3,4", "--set", "sweep.baseline=0", "--set", "sweep.over_time=[ticks]"}
	succeeds(t, append([]string{"sweep", "--out", here}, design...)...)
	if r := ask(append([]string{"submit", "--watch"}, design...)...); !strings.Contains(r.stdout, "Differences from entities=3") {
		t.Fatalf("%+v", r)
	}
	for _, scheme := range []string{"", "file://"} {
		there := t.TempDir()
		for _, job := range []string{"job-2", "job-1"} {
			if r := ask("results", job, "--out", scheme+there); r.code != Done {
				t.Fatalf("%+v", r)
			}
			for _, name := range []string{"compare.csv", "over_time.parquet"} {
				got, err := os.ReadFile(filepath.Join(there, name))
				if job == "job-1" && err == nil || job == "job-2" && string(got) != read(t, filepath.Join(here, name)) {
					t.Errorf("%s in %s after fetching %s: %d bytes, %v", name, scheme+there, job, len(got), err)
				}
			}
		}
	}
}
