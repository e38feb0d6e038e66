package command

import (
	"encoding/json"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestUsersShareACluster(t *testing.T) {
	t.Parallel()
	const secret = "-0123456789abcdef"
	dir := tempDirWith(t, map[string]string{
		"s.yaml": "model: probe\nend: 2 s\n", "tokens": "operate alice" + secret + " name=alice\noperate bob" + secret + " name=bob\n",
	})
	a := daemonAt(t, dir, "a", "--api", "127.0.0.1:0", "--bind", "127.0.0.1:0", "--log-level", "info", "--pause-limit", "100ms",
		"--tokens", filepath.Join(dir, "tokens"))
	as := func(user string, code int, want string, args ...string) string {
		t.Helper()
		r := simnode(t.Context(), append(args, "--cluster", a.at.API, "--token", user+secret)...)
		if r.code != code || !regexp.MustCompile(want).MatchString(r.stdout+r.stderr) {
			t.Fatalf("%s: %v: %+v, want %s", user, args, r, want)
		}
		return r.stdout
	}
	file := filepath.Join(dir, "s.yaml")
	as("alice", Done, "job-1", "submit", file, "--nodes", "30", "--priority", "-3", "--wait")
	as("bob", BadUsage, "no job of yours is waiting or running", "stop")
	as("bob", BadUsage, "from -1000 to 1000", "submit", file, "--priority", "high")
	as("bob", BadUsage, "with its unit", "submit", file, "--time-limit", "90")
	as("bob", Interrupted, "(?s)interrupted.*job-2 was stopped by its time limit of 200ms",
		"submit", file, "--pace", "0.001", "--time-limit", "200ms", "--watch", "--no-progress")
	as("bob", Done, `OWNER +PRIORITY +PLACE +REASON\njob-1 +s +queued .* alice +-3 +1 +waiting for 30 worker nodes, `+
		`1 available; to start without the missing nodes, stop it and submit it with --nodes 1\n`+
		`job-2 +s +stopped .* bob +- +- +stopped by its time limit of 200ms at `, "status")
	as("alice", BadUsage, "no job of yours has finished yet", "results")
	as("bob", Done, "digest", "results")
	as("alice", Done, "job-1: stop requested", "stop")

	var status statusJSON
	if err := json.Unmarshal([]byte(as("bob", Done, "", "status", "job-1", "-o", "json")), &status); err != nil {
		t.Fatal(err)
	}
	if j := status.Jobs[0]; j.Phase != "done" || j.State != "stopped" || j.Owner != "alice" || !strings.Contains(j.Reason, "stopped by alice") {
		t.Errorf("%+v", j)
	}
	as("alice", Done, "job-3", "submit", file, "--pace", "0.001")
	eventually(t, func() bool {
		return simnode(t.Context(), "pause", "--cluster", a.at.API, "--token", "alice"+secret).code == Done
	})
	as("bob", Done, "digest", "submit", file, "--watch")
	as("alice", Done, "(?s)suspended.*it was paused while job-4 waited", "status", "job-3")
	as("bob", Done, `call=Stop job=job-1 caller=alice`, "logs")
}
