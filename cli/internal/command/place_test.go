package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestTheNameOfAJobIsNoPlace(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, dir := range []string{"job-1", "day/ledger", "out"} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for arg, want := range map[string]bool{
		"job-1": false, "team/war game": false, "day": true, "./job-1": true, "out/misspelt": true, "s3://bucket/day": true,
	} {
		if isPlace(new(cobra.Command), arg) != want {
			t.Errorf("%s is a place: expected %v", arg, want)
		}
	}
}

//simnode:race
func TestStatusAndResultsReadTheOutputOfASweep(t *testing.T) {
	file, out := probeFile(t, "")
	dir := filepath.Dir(file)
	soFar, usageFile := filepath.Join(dir, "so-far"), filepath.Join(dir, "usage.csv")
	succeeds(t, "sweep", file, "--replications", "4", "--part", "0/1", "--workers", "1", "--out", out)
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"status", out, "--usage-csv", usageFile}, Done, "runs       4 done\n"},
		{[]string{"status", "file://" + out, "-o", "json"}, Done, `"state": "unmerged"`},
		{[]string{"results", out, "--out", soFar, "-o", "json"}, Done, `"runs": 4`},
		{[]string{"results", out}, Done, "4 runs"},
		{[]string{"results", out, "--out", out}, BadUsage, "choose another directory"},
		{[]string{"status", out, "--usage-csv", file}, BadUsage, "must end in .csv"},
		{[]string{"status", filepath.Join(dir, "missing")}, BadUsage, "missing"},
	} {
		if r := simnode(t.Context(), c.args...); r.code != c.code || !strings.Contains(r.stdout+r.stderr, c.want) {
			t.Errorf("%v: exit code %d\n%s%s", c.args, r.code, r.stdout, r.stderr)
		}
	}
	if lines := strings.Count(read(t, usageFile), "\n"); lines != 5 {
		t.Errorf("the usage has %d lines", lines)
	}
	if _, err := os.Stat(filepath.Join(dir, "missing")); err == nil {
		t.Error("status has made a directory")
	}
}
