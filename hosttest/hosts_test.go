//go:build linux

package hosttest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

const prefix = "simnode-t"

// hosts is a cluster in which each node has its own host: a network namespace on a shared bridge.
type hosts struct {
	*cluster
	// netSwitch is the switch between the hosts, if this process simulates it.
	netSwitch *slowSwitch
}

func namespace(i int) string { return fmt.Sprint(prefix, i) }

// newHosts creates a host for each node, all on one bridge, or skips the test. Tests with hosts
// cannot run in parallel, because they use the same names. The nodes use TLS, and join by a name
// that resolves to all of them.
func newHosts(t *testing.T, list []nodeSpec) *hosts {
	t.Helper()
	return makeHosts(t, list, func(h *hosts, i int) {
		if i == 0 {
			if out, err := exec.Command("ip", "link", "add", prefix, "type", "bridge").CombinedOutput(); err != nil {
				t.Skipf("this system makes no bridge: %s", out)
			}
			h.ip("link", "set", prefix, "up")
		}
		h.ip("link", "add", namespace(i), "type", "veth", "peer", "name", "eth0", "netns", namespace(i))
		h.ip("link", "set", namespace(i), "master", prefix, "up")
	})
}

// makeHosts creates a host for each node. plug must give the host its device eth0.
func makeHosts(t *testing.T, list []nodeSpec, plug func(h *hosts, i int)) *hosts {
	t.Helper()
	if os.Getuid() != 0 {
		t.Skip("network namespaces need root")
	}
	if _, err := exec.LookPath("ip"); err != nil {
		t.Skip("ip (iproute2) is not installed")
	}
	c := &cluster{t: t, dir: t.TempDir(), list: list}
	h := &hosts{cluster: c}
	lock(t)
	removeHosts()
	t.Cleanup(removeHosts)
	for i := range list {
		c.address = append(c.address, fmt.Sprint("10.77.0.", i+1))
		if out, err := exec.Command("ip", "netns", "add", namespace(i)).CombinedOutput(); err != nil {
			t.Skipf("this system makes no network namespaces: %s", out)
		}
		plug(h, i)
		h.ip("-n", namespace(i), "addr", "add", c.address[i]+"/24", "dev", "eth0")
		h.ip("-n", namespace(i), "link", "set", "eth0", "up")
		h.ip("-n", namespace(i), "link", "set", "lo", "up")
	}
	c.enter = func(i int) []string { return []string{"ip", "netns", "exec", namespace(i)} }
	h.names()
	c.define()
	for _, m := range list {
		p := c.nodes[m.name]
		p.args = append(p.args, "--join", allHostsName)
	}
	c.secure()
	return h
}

// lock waits until no other process has hosts, since all use the same names.
func lock(t *testing.T) {
	t.Helper()
	file, err := os.OpenFile(filepath.Join(os.TempDir(), prefix+".lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err == nil {
		t.Cleanup(func() { _ = file.Close() })
		err = syscall.Flock(int(file.Fd()), syscall.LOCK_EX)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// allHostsName is a host name that resolves to all hosts.
const allHostsName = "everybody.simnode.test"

// etc returns the directory whose files "ip netns exec" substitutes for those in /etc.
func etc(i int) string { return "/etc/netns/" + namespace(i) }

// names writes an /etc/hosts file for each host.
func (h *hosts) names() {
	h.t.Helper()
	table := "127.0.0.1 localhost\n"
	for _, a := range h.address {
		table += a + " " + allHostsName + "\n"
	}
	for i := range h.list {
		err := os.MkdirAll(etc(i), 0o755)
		if err == nil {
			err = os.WriteFile(etc(i)+"/hosts", []byte(table), 0o644)
		}
		if err != nil {
			h.t.Fatal(err)
		}
	}
}

// removeHosts removes everything that these tests create outside their directories, including
// leftovers of killed tests.
func removeHosts() {
	for i := range 16 {
		for path, remove := range map[string][]string{
			"/run/netns/" + namespace(i):     {"netns", "del", namespace(i)},
			"/sys/class/net/" + namespace(i): {"link", "del", namespace(i)},
		} {
			if _, err := os.Lstat(path); err == nil {
				_ = exec.Command("ip", remove...).Run() // Deleting one may have deleted the other.
			}
		}
		_ = os.RemoveAll(etc(i))
	}
	_ = os.Remove("/etc/netns") // fails unless it is empty
	_ = exec.Command("ip", "link", "del", prefix).Run()
}

func (h *hosts) ip(args ...string) {
	h.t.Helper()
	if out, err := exec.Command("ip", args...).CombinedOutput(); err != nil {
		h.t.Fatalf("ip %s: %v\n%s", strings.Join(args, " "), err, out)
	}
}

// host returns the index of a node's host.
func (h *hosts) host(node string) int {
	for i, m := range h.list {
		if m.name == node {
			return i
		}
	}
	h.t.Fatalf("no node %q", node)
	return 0
}

// disconnect takes a host's network interface down, and reconnect brings it back up.
func (h *hosts) disconnect(i int) { h.t.Helper(); h.ip("link", "set", namespace(i), "down") }
func (h *hosts) reconnect(i int)  { h.t.Helper(); h.ip("link", "set", namespace(i), "up") }

// filter adds an nftables rule for a host's incoming packets, or skips the test.
func (h *hosts) filter(i int, rule string) {
	h.t.Helper()
	if _, err := exec.LookPath("nft"); err != nil {
		h.t.Skip("nft (nftables) is not installed")
	}
	rules := "add table ip t; add chain ip t in { type filter hook input priority 0; }; add rule ip t in " + rule
	if out, err := exec.Command("ip", "netns", "exec", namespace(i), "nft", rules).CombinedOutput(); err != nil {
		h.t.Skipf("this system filters no packets: %s", out)
	}
}

// unfilter deletes all of a host's rules.
func (h *hosts) unfilter(i int) {
	h.t.Helper()
	h.ip("netns", "exec", namespace(i), "nft", "delete", "table", "ip", "t")
}

// runWithFault submits a scenario, calls disturb (if not nil) while the job runs, and compares the
// results with those of a run in one process.
func (h *hosts) runWithFault(scenario string, disturb func()) {
	h.t.Helper()
	file := h.scenario(scenario)
	want := h.alone(file)
	h.start()
	job := h.submit(file)
	if disturb != nil {
		h.reach(0.01)
		disturb()
	}
	h.same(job, want)
}
