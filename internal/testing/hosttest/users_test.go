//go:build linux

package hosttest

import (
	"errors"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// user is a Unix user with a home of their own, which all users can enter.
type user struct {
	t             *testing.T
	id            uint32
	home, program string
}

// twoUsers returns two users of this machine.
func twoUsers(t *testing.T) (alice, bob *user) {
	t.Helper()
	tier.Full(t)
	if os.Getuid() != 0 {
		t.Skip("needs root")
	}
	lengthy(t)
	dir, err := os.MkdirTemp("", "simnode-users-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	shared := filepath.Join(dir, "simnode")
	if out, err := exec.Command("install", "-m", "755", program(), shared).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	newUser := func(name string, id int) *user {
		home := filepath.Join(dir, name)
		if err := errors.Join(os.Chmod(dir, 0o755), os.Mkdir(home, 0o755), os.Chown(home, id, id)); err != nil {
			t.Fatal(err)
		}
		return &user{t, uint32(id), home, shared}
	}
	return newUser("alice", 61001), newUser("bob", 61002)
}

// owns makes a command run as the user.
func (u *user) owns(cmd *exec.Cmd) {
	cmd.Env = append(os.Environ(), "HOME="+u.home, "XDG_CONFIG_HOME=", "XDG_CACHE_HOME=", "TMPDIR="+u.home)
	cmd.SysProcAttr.Credential = &syscall.Credential{Uid: u.id, Gid: u.id}
}

func (u *user) exec(program string, args ...string) (string, error) {
	cmd := exec.CommandContext(u.t.Context(), program, args...)
	cmd.Dir, cmd.SysProcAttr = u.home, &syscall.SysProcAttr{}
	u.owns(cmd)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// may runs simnode, which must succeed.
func (u *user) may(args ...string) string {
	u.t.Helper()
	out, err := u.exec(u.program, args...)
	if err != nil {
		u.t.Fatalf("%s: %v\n%s", args, err, out)
	}
	return out
}

// mayNot runs simnode, which must be refused for want of a token.
func (u *user) mayNot(args ...string) {
	u.t.Helper()
	if out, err := u.exec(u.program, args...); err == nil || !strings.Contains(out, "token") {
		u.t.Errorf("%s: %v\n%s", args, err, out)
	}
}

var printedAddress = regexp.MustCompile(`http://(127\.0\.0\.1:\d+)/#\S*token=(\S+)\n`)

// served is a process that has printed an address with a token.
type served struct {
	*process
	printed, address, token string
}

// serve starts simnode with a log that all users could read, as a shell would create it.
func (u *user) serve(name string, args ...string) served {
	u.t.Helper()
	p := &process{t: u.t, dir: u.home, name: name, program: u.program, args: args, user: u}
	if err := errors.Join(os.WriteFile(p.logFile(), nil, 0o644), os.Chown(p.logFile(), int(u.id), int(u.id))); err != nil {
		u.t.Fatal(err)
	}
	p.start()
	if !poll(func() bool { return printedAddress.MatchString(p.log()) }) {
		u.t.Fatalf("no address with a token:\n%s", p.log())
	}
	m := printedAddress.FindStringSubmatch(p.log())
	return served{p, strings.TrimSpace(m[0]), m[1], m[2]}
}

// status returns the HTTP status of a request with a token, which may be empty.
func (s served) status(path, token string) int {
	s.t.Helper()
	request, _ := http.NewRequest("GET", "http://"+s.address+path, nil)
	request.Close = true
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		s.t.Fatal(err)
	}
	defer response.Body.Close()
	return response.StatusCode
}

//simnode:norace the servers are other processes
func TestASecondUserIsKeptOutOfEveryServer(t *testing.T) {
	alice, bob := twoUsers(t)
	nodeFlags := []string{"--bind", "127.0.0.1:0", "--api", "127.0.0.1:0", "--workers", "1"}
	node := alice.serve("node", append([]string{"node", "--name", "a", "--data", "a"}, nodeFlags...)...)
	view := alice.serve("view", "run", "phold", "--end", "1s", "--view=127.0.0.1:0", "--paused")
	editor := alice.serve("editor", "edit", "new.yaml", "--listen", "127.0.0.1:0")
	alice.may("submit", "phold", "--end", "1s", "--set", "params.entities=20", "--watch", "--wait=90s", "--cluster", node.address)

	// Bob's node has the default name of a cluster, and gives Bob a token of his own.
	bind := regexp.MustCompile(`cluster traffic on (\S+),`).FindStringSubmatch(node.log())[1]
	intruder := bob.serve("node", append([]string{"node", "--name", "b", "--data", "b", "--role", "worker", "--join", bind}, nodeFlags...)...)
	node.waitForLog("different gossip keys", waitLimit)
	bob.mayNot("delete", "job-1", "--cluster", node.address)
	bob.mayNot("results", "job-1", "--cluster", node.address, "--token", intruder.token)
	bob.mayNot("stop", "--cluster", view.address)
	alice.mayNot("nodes", "--cluster", intruder.address)
	for path, s := range map[string]served{"/metrics": node, "/jobs/job-1/view/state": view, "/edit/file": editor} {
		for token, want := range map[string]int{"": 401, intruder.token: 401, s.token: 200} {
			if got := s.status(path, token); got != want {
				t.Errorf("%s with the token %q: status %d, want %d", path, token, got, want)
			}
		}
	}
	if found, _ := bob.exec("grep", "-rlsF", node.token, alice.home); found != "" {
		t.Errorf("Bob can read Alice's token in %s", found)
	}

	alice.serve("second", append([]string{"node", "--name", "c", "--data", "c", "--role", "worker", "--join", bind}, nodeFlags...)...)
	var nodes string
	poll(func() bool {
		nodes = alice.may("nodes", "--cluster", node.address)
		return strings.Contains(nodes, "\nc ")
	})
	if !strings.Contains(nodes, "\nc ") || strings.Contains(nodes, "\nb ") {
		t.Errorf("want Alice's nodes a and c, and not Bob's b:\n%s", nodes)
	}
	alice.may("results", "job-1", "--cluster", node.address)
	bob.may("step", "--cluster", view.printed) // Alice has handed the address on.
}
