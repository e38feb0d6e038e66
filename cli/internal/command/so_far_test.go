package command

import (
	"path/filepath"
	"strings"
	"testing"
)

// At level off a run takes no closing checkpoint, so its archive ends with a periodic one. That
// lies between two phases of a step, which the results must finish.
//
//simnode:race
func TestStatusAndResultsReadTheCheckpointsOfARun(t *testing.T) {
	dir := t.TempDir()
	data, archive := filepath.Join(dir, "data"), filepath.Join(dir, "archive")
	succeeds(t, "run", "wolf-sheep", "--end", "4s", "--record", "off",
		"--data", data, "--archive", archive, "--checkpoint-every-sim", "2000000005ns")
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"status", archive}, Done, "has reached 2.000000005s of at most 4s"},
		{[]string{"status", "file://" + archive, "-o", "json"}, Done, `"end_s": 4,`},
		{[]string{"status", data}, Done, "has finished"},
		{[]string{"results", archive}, Done, "Results so far: up to 3s of 4s"},
		{[]string{"results", data, "-o", "json"}, Done, `"end_time_s": 4,`},
		{[]string{"results", data, "--out", data}, BadUsage, "only read"},
		{[]string{"status", data, "--usage-csv", filepath.Join(dir, "a.csv")}, BadUsage, "applies to a sweep"},
		{[]string{"status", "file://" + filepath.Join(dir, "missing")}, BadUsage, "neither a sweep nor a run"},
	} {
		if r := simnode(t.Context(), c.args...); r.code != c.code || !strings.Contains(r.stdout+r.stderr, c.want) {
			t.Errorf("%v: exit code %d\n%s%s", c.args, r.code, r.stdout, r.stderr)
		}
	}
	var printed strings.Builder
	e := &Env{Console: Console{Program: "shop", Stdout: &printed}}
	if err := e.resultsOfRun(t.Context(), data, "", "text"); err != nil || !strings.Contains(printed.String(), ": shop sweep ") {
		t.Errorf("the hint does not name the user's program: %v\n%s", err, &printed)
	}
}
