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

	"github.com/simnode/simnode/internal/base/tier"
)

const prefix = "simnode-t"

// hosts is a cluster in which each node has its own host: a network namespace on a shared bridge.
type hosts struct {
	*cluster
	// bridge is the name of the bridge, and the start of the names of namespaces and devices.
	bridge string
	// netSwitch is the switch between the hosts, if this process simulates it.
	netSwitch *slowSwitch
}

func (h *hosts) namespace(i int) string { return fmt.Sprint(h.bridge, i) }

// newHosts creates a host for each node, all on one bridge, or skips the test. The nodes use TLS,
// and join by a name that resolves to all of them.
func newHosts(t *testing.T, list []nodeSpec) *hosts {
	t.Helper()
	return makeHosts(t, list, func(h *hosts, i int) {
		if i == 0 {
			if out, err := exec.Command("ip", "link", "add", h.bridge, "type", "bridge").CombinedOutput(); err != nil {
				t.Skipf("this system makes no bridge: %s", out)
			}
			h.ip("link", "set", h.bridge, "up")
		}
		h.ip("link", "add", h.namespace(i), "type", "veth", "peer", "name", "eth0", "netns", h.namespace(i))
		h.ip("link", "set", h.namespace(i), "master", h.bridge, "up")
	})
}

// makeHosts creates a host for each node. plug must give the host its device eth0.
func makeHosts(t *testing.T, list []nodeSpec, plug func(h *hosts, i int)) *hosts {
	t.Helper()
	tier.Slow(t)
	if os.Getuid() != 0 {
		t.Skip("network namespaces need root")
	}
	if _, err := exec.LookPath("ip"); err != nil {
		t.Skip("ip (iproute2) is not installed")
	}
	c := &cluster{t: t, dir: t.TempDir(), list: list}
	h := &hosts{cluster: c, bridge: reserveName(t)}
	h.remove()
	t.Cleanup(h.remove)
	for i := range list {
		c.address = append(c.address, fmt.Sprint("10.77.0.", i+1))
		if out, err := exec.Command("ip", "netns", "add", h.namespace(i)).CombinedOutput(); err != nil {
			t.Skipf("this system makes no network namespaces: %s", out)
		}
		plug(h, i)
		h.ip("-n", h.namespace(i), "addr", "add", c.address[i]+"/24", "dev", "eth0")
		h.ip("-n", h.namespace(i), "link", "set", "eth0", "up")
		h.ip("-n", h.namespace(i), "link", "set", "lo", "up")
	}
	c.enter = func(i int) []string { return []string{"ip", "netns", "exec", h.namespace(i)} }
	h.names()
	c.define()
	for _, m := range list {
		p := c.nodes[m.name]
		p.args = append(p.args, "--join", allHostsName)
	}
	c.secure()
	return h
}

// reserveName returns a name for a bridge that no other test, in any process, has until this one
// ends.
func reserveName(t *testing.T) string {
	t.Helper()
	for letter := 'a'; letter <= 'z'; letter++ {
		name := prefix + string(letter)
		file, err := os.OpenFile(filepath.Join(os.TempDir(), name+".lock"), os.O_CREATE|os.O_RDWR, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		if syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil {
			t.Cleanup(func() { _ = file.Close() })
			return name
		}
		_ = file.Close()
	}
	t.Fatal("too many tests have hosts at once")
	return ""
}

// allHostsName is a host name that resolves to all hosts.
const allHostsName = "everybody.simnode.test"

// etc returns the directory whose files "ip netns exec" substitutes for those in /etc.
func (h *hosts) etc(i int) string { return "/etc/netns/" + h.namespace(i) }

// names writes an /etc/hosts file for each host.
func (h *hosts) names() {
	h.t.Helper()
	table := "127.0.0.1 localhost\n"
	for _, a := range h.address {
		table += a + " " + allHostsName + "\n"
	}
	for i := range h.list {
		err := os.MkdirAll(h.etc(i), 0o755)
		if os.IsNotExist(err) { // Another test has just removed the empty parent.
			err = os.MkdirAll(h.etc(i), 0o755)
		}
		if err == nil {
			err = os.WriteFile(h.etc(i)+"/hosts", []byte(table), 0o644)
		}
		if err != nil {
			h.t.Fatal(err)
		}
	}
}

// remove removes everything that the test creates outside its directory, including the leftovers of
// a killed test that had the same names.
func (h *hosts) remove() {
	for i := range 16 {
		for path, remove := range map[string][]string{
			"/run/netns/" + h.namespace(i):     {"netns", "del", h.namespace(i)},
			"/sys/class/net/" + h.namespace(i): {"link", "del", h.namespace(i)},
		} {
			if _, err := os.Lstat(path); err == nil {
				_ = exec.Command("ip", remove...).Run() // Deleting one may have deleted the other.
			}
		}
		_ = os.RemoveAll(h.etc(i))
	}
	_ = os.Remove("/etc/netns") // fails unless it is empty
	_ = exec.Command("ip", "link", "del", h.bridge).Run()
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
func (h *hosts) disconnect(i int) { h.t.Helper(); h.ip("link", "set", h.namespace(i), "down") }
func (h *hosts) reconnect(i int)  { h.t.Helper(); h.ip("link", "set", h.namespace(i), "up") }

// filter adds an nftables rule for a host's incoming packets, or skips the test.
func (h *hosts) filter(i int, rule string) {
	h.t.Helper()
	if _, err := exec.LookPath("nft"); err != nil {
		h.t.Skip("nft (nftables) is not installed")
	}
	rules := "add table ip t; add chain ip t in { type filter hook input priority 0; }; add rule ip t in " + rule
	if out, err := exec.Command("ip", "netns", "exec", h.namespace(i), "nft", rules).CombinedOutput(); err != nil {
		h.t.Skipf("this system filters no packets: %s", out)
	}
}

// unfilter deletes all of a host's rules.
func (h *hosts) unfilter(i int) {
	h.t.Helper()
	h.ip("netns", "exec", h.namespace(i), "nft", "delete", "table", "ip", "t")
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
