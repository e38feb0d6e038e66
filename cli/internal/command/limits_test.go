package command

import (
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The jobs of alice and bob run side by side. The worker b is not the leader.
func TestATeamSeesWhoHasWhichNodeAndKeepsToItsLimits(t *testing.T) {
	t.Parallel()
	const secret = "-0123456789abcdef"
	dir := tempDirWith(t, map[string]string{
		"s.yaml": "model: probe\nend: 2 s\n",
		"tokens": "operate alice" + secret + " name=alice\noperate bob" + secret + " name=bob\nadmin root" + secret,
	})
	flags := append(strings.Fields("--api 127.0.0.1:0 --bind 127.0.0.1:0 --job-nodes 2 --tokens"), filepath.Join(dir, "tokens"))
	a := daemonAt(t, dir, "a", flags...)
	b := daemonAt(t, dir, "b", append(flags, "--role", "worker", "--join", a.at.Address)...)
	try := func(user, command string) result {
		args := strings.Fields(command)
		if args[0] == "submit" {
			args = append(args, filepath.Join(dir, "s.yaml"), "--pace", "0.001")
		}
		return simnode(t.Context(), append(args, "--cluster", b.at.API, "--token", user+secret)...)
	}
	as := func(user, command string, code int, want string) {
		t.Helper()
		if r := try(user, command); r.code != code || !regexp.MustCompile(want).MatchString(r.stdout+r.stderr) {
			t.Fatalf("%s: %s: %+v, want %s", user, command, r, want)
		}
	}
	as("alice", "submit --max-nodes 1 --nodes 2", BadUsage, "raise --max-nodes")
	as("alice", "submit --max-nodes 1 --job-key twin --wait", Done, "job-1")
	as("bob", "limits --nodes 1", BadUsage, "ask an administrator")
	as("root", "limits --owner bob", BadUsage, "--owner needs")
	as("root", "limits --queued 1 --priority 0", Done, `\(default\) .* none +1 +0`)
	as("root", "limits --owner bob --nodes 1", Done, `\nbob .* 1 +1 +0 +own`)
	as("bob", "submit --nodes 2", Failed, "the limit for bob is 1")
	as("bob", "submit --priority 1", Failed, "--priority=0")
	as("bob", "submit", Done, "job-2")
	eventually(t, func() bool { return strings.Count(try("bob", "status").stdout, " running ") == 2 })
	as("bob", "nodes", Done, `JOB +OWNER(\n[ab] .* (job-1 +alice|job-2 +bob)){2}\n`)
	as("bob", "status job-1", Done, `nodes +[ab]\nneeds +1 node\n`)
	as("bob", "limits -o json", Done, `"name": "alice",\s+"nodes": 1,`)
	metrics := scrapeWith(t, b.at.API, "bob"+secret)
	for _, want := range []string{`simnode_node_job{job_id="job-1",node="[ab]",owner="alice"} 1`, `simnode_owner_nodes{owner="bob"} 1`} {
		if !regexp.MustCompile(want).MatchString(metrics) {
			t.Errorf("the metrics lack %s", want)
		}
	}

	as("bob", "pause job-1", Done, "pause requested")
	as("root", "limits --owners-only on", Done, "owners-only is on")
	for _, command := range []string{"stop", "resume", "suspend", "save", "pace 2", "step"} {
		as("bob", command+" job-1", BadUsage, "job-1 belongs to alice")
	}
	as("bob", "submit --max-nodes 1 --job-key twin", Failed, "not yours")
	as("bob", "drain b", BadUsage, "role admin")
	as("root", "stop", BadUsage, "no job of yours")
	as("bob", "stop", Done, "job-2: stop requested")
	as("root", "stop job-1", Done, "job-1: stop requested")
	as("root", "limits --owner bob --reset", Done, `\(default\)`)
	if r := try("bob", "limits"); strings.Contains(r.stdout, " own\n") {
		t.Errorf("after --reset: %+v", r)
	}
}

func scrapeWith(t *testing.T, address, token string) string {
	request, _ := http.NewRequestWithContext(t.Context(), "GET", "http://"+address+"/metrics", nil)
	request.Header.Set("Authorization", "Bearer "+token)
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	return string(text)
}
