//go:build linux

package hosttest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
)

// startPiped starts simnode as in "simnode ... 2>&1 | tee log", with a log that all can read.
func (u *user) startPiped(name string, args ...string) *process {
	u.t.Helper()
	p := &process{t: u.t, dir: u.home, name: name, program: u.program, args: args, user: u}
	p.enter = []string{"sh", "-c", `"$@" 2>&1 | cat`, "sh"}
	if err := os.WriteFile(p.logFile(), nil, 0o644); err != nil {
		u.t.Fatal(err)
	}
	p.start()
	return p
}

// await returns the first group of a pattern, once the log matches it.
func (p *process) await(pattern string) string {
	p.t.Helper()
	wanted := regexp.MustCompile(pattern)
	if !poll(func() bool { return wanted.MatchString(p.log()) }) {
		p.t.Fatalf("%s has not printed %s:\n%s", p.name, pattern, p.log())
	}
	return wanted.FindStringSubmatch(p.log())[1]
}

const (
	pageAddress   = `(http://127\.0\.0\.1:\d+/#\S*token=\w+)\W`
	socketAddress = `listening on (127\.0\.0\.1:\d+)\D`
	ownPorts      = " --bind 127.0.0.1:0 --api 127.0.0.1:0 --workers 1"
)

//simnode:norace the servers are other processes
func TestAPipeGetsAnAddressThatOpensOneServerForOneUser(t *testing.T) {
	alice, bob := twoUsers(t)
	alice.may("run", "phold", "--end", "1s", "--set", "params.entities=20", "--out", "done")
	var earlier string
	for i, command := range []string{
		"run phold --set params.entities=20 --paused --view=127.0.0.1:0",
		"view done --listen 127.0.0.1:0",
		"edit new.yaml --listen 127.0.0.1:0",
		"rti 127.0.0.1:0 --status=127.0.0.1:0",
		"node --data node" + ownPorts,
	} {
		p := alice.startPiped(fmt.Sprint("server", i), strings.Fields(command)...)
		address := p.await(pageAddress)
		alice.may("status", "--cluster", address)
		bob.mayNot("status", "--cluster", address)
		bare, token, _ := strings.Cut(address, "token=")
		if earlier != "" {
			alice.mayNot("status", "--cluster", bare+"token="+earlier)
		}
		earlier = token
		p.kill()
		lasting, err := os.ReadFile(filepath.Join(alice.home, ".config", "simnode", "token"))
		if err != nil || strings.Contains(p.log(), strings.TrimSpace(string(lasting))) {
			t.Errorf("%s has printed the user's token (%v):\n%s", command, err, p.log())
		}
	}
}

//simnode:norace the servers are other processes
func TestANodeKeepsItsPrintedAddressWhenItIsRestarted(t *testing.T) {
	alice, _ := twoUsers(t)
	node := alice.serve("node", strings.Fields("node --data node"+ownPorts)...)
	// A node is restarted only once it has had a job.
	alice.may("submit", "phold", "--end", "1s", "--set", "params.entities=20", "--watch", "--wait=90s", "--cluster", node.address)
	if err := syscall.Kill(node.working(), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	node.await(`(?s)(is restarted).*node started`)
	alice.may("status", "--cluster", node.printed)
}

//simnode:norace the servers are other processes
func TestOnlyPublicLetsASecondUserTakePart(t *testing.T) {
	alice, bob := twoUsers(t)
	const request = `echo "POST / HTTP/1.1 and enough bytes for a header" >&3; `
	for i, c := range []struct {
		// command has a place for the options.
		command, protocol, script string
		// admitted is in the log of the run or the output of the script, once a peer has got in.
		admitted string
	}{
		{"run harbour-live --pace 1 --feed listen://127.0.0.1:0%s", "tcp", request + "cat <&3", "HTTP request"},
		{"run cartpole --pace 0.1 --end 1h --emit balance=listen://127.0.0.1:0%s", "tcp", "head -n 1 <&3", `"row"`},
		{"run exercise --pace 1 --hla 127.0.0.1:0%s", "tcp", request + "cat <&3", "must speak"},
		{"rti 127.0.0.1:0%s", "tcp", request + "cat <&3", "must speak"},
		// The sender stays until the run has said something of it.
		{"run exercise --pace 1 --dis 127.0.0.1:0%s", "udp",
			request + `until grep -q -e "a PDU from" -e "the sender" "$2"; do sleep 0.05; done`, "a PDU from"},
	} {
		send := func(u *user, p *process) (said string) {
			device := "/dev/" + c.protocol + "/" + strings.Replace(p.await(socketAddress), ":", "/", 1)
			// The script fails if the connection is reset.
			said, _ = u.exec("bash", "-c", `exec 3<>"$1"; `+c.script, "bash", device, p.logFile())
			return said
		}
		getsIn := func(u *user, p *process) {
			said := send(u, p)
			if !poll(func() bool { return strings.Contains(said+p.log(), c.admitted) }) {
				t.Errorf("%s: user %d was kept out:\n%s%s", p.args, u.id, said, p.log())
			}
			p.kill()
		}
		start := func(name, options string) *process {
			return alice.startPiped(fmt.Sprint(name, i), strings.Fields(fmt.Sprintf(c.command, options))...)
		}
		p := start("default", "")
		said := send(bob, p)
		p.await(`(another user).*public=yes`)
		if strings.Contains(said+p.log(), c.admitted) {
			t.Errorf("%s: Bob got in:\n%s%s", p.args, said, p.log())
		}
		getsIn(alice, p)
		getsIn(bob, start("public", ",public=yes"))
	}
}

//simnode:norace the servers are other processes
func TestAUnixSocketThatAllCanOpenKeepsASecondUserOut(t *testing.T) {
	alice, bob := twoUsers(t)
	path := filepath.Join(alice.home, "socket")
	p := alice.startPiped("feed", "run", "harbour-live", "--pace", "1", "--feed", "listen-unix://"+path)
	p.await(`(listening on)`)
	if err := os.Chmod(path, 0o777); err != nil {
		t.Fatal(err)
	}
	bob.startPiped("emit", "run", "cartpole", "--pace", "0.1", "--end", "1h", "--emit", "balance=unix://"+path)
	p.await(`(another user)`)
}

// fixModes gives every file in the user's home the mode 777, as a share can.
func (u *user) fixModes() {
	if _, err := exec.LookPath("bindfs"); err != nil {
		u.t.Skip("needs bindfs")
	}
	if out, err := exec.Command("bindfs", "--perms=777", u.home, u.home).CombinedOutput(); err != nil {
		u.t.Skipf("cannot mount: %v: %s", err, out)
	}
	u.t.Cleanup(func() { _ = syscall.Unmount(u.home, syscall.MNT_DETACH) })
}

// blockToken leaves the user no directory for a token.
func (u *user) blockToken() {
	if err := os.Mkdir(filepath.Join(u.home, ".config"), 0o555); err != nil {
		u.t.Fatal(err)
	}
}

//simnode:norace the servers are other processes
func TestServersRunInAHomeThatCannotHoldAToken(t *testing.T) {
	for name, spoil := range map[string]func(*user){"fixed modes": (*user).fixModes, "read-only": (*user).blockToken} {
		t.Run(name, func(t *testing.T) {
			alice, bob := twoUsers(t)
			spoil(alice)
			for i, command := range []string{
				"node --data a" + ownPorts,
				"node --data b --output json" + ownPorts,
				"run phold --set params.entities=20 --paused --view=127.0.0.1:0",
			} {
				p := alice.startPiped(fmt.Sprint("server", i), strings.Fields(command)...)
				address := p.await(pageAddress)
				p.await(`(address in --cluster)`)
				alice.may("status", "--cluster", address)
				bob.mayNot("status", "--cluster", address)
				p.kill()
			}
			alice.may("run", "phold", "--end", "1s", "--set", "params.entities=20", "--nodes", "2", "--out", "out")
			if left, _ := filepath.Glob(filepath.Join(alice.home, ".config", "simnode", "*")); len(left) > 0 {
				t.Errorf("others can read %s", left)
			}
		})
	}
}
