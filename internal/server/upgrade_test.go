package server

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/cluster/transport"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/protocol/link"
)

// asOfEarlierRelease stops a node, and gives its data directory the previous format.
func asOfEarlierRelease(t *testing.T, n *Node) {
	t.Helper()
	must(t, n.Close())
	data, err := stored.Seal(formatHeader, dataFormat().Version()-1)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(n.config.Dir, formatFile), data, 0o600))
}

// earlierReleaseOpens reports whether a program that lacks the latest format accepts a directory.
func earlierReleaseOpens(dir string) bool {
	earlier := dataFormat()
	earlier.Migrations = earlier.Migrations[:len(earlier.Migrations)-1]
	_, err := dataVersion(dir, earlier)
	return err == nil
}

// peerOfEarlierRelease returns the address of a port that speaks the previous protocol.
func peerOfEarlierRelease(t *testing.T) string {
	t.Helper()
	self := link.Identity{Cluster: clusterName(t), Name: "a", Boot: "1", Version: Protocol - 1}
	port, err := transport.Listen(transport.Options{Self: self, Bind: "127.0.0.1:0"})
	must(t, err)
	t.Cleanup(func() { must(t, port.Close()) })
	return port.Addr().String()
}

//simnode:race
func TestUpgradeCanBeUndoneUntilMostVotersHaveIt(t *testing.T) {
	t.Parallel()
	before := testCluster(t, 3, nil)
	for _, n := range before {
		eventually(t, "a coordinator", func() bool { return backend{n}.Ready() == nil })
		eventually(t, "three voters", func() bool { return n.cluster.Metrics().Voters == 3 })
	}
	for _, n := range before {
		asOfEarlierRelease(t, n)
	}
	upgraded := func(name, dir, join string) *Node {
		return testNode(t, name, func(c *Config) {
			c.Dir = dir
			c.Expected = 3
			c.Join = []string{join}
		})
	}

	earlier := peerOfEarlierRelease(t)
	for name, dir := range map[string]string{"c": before[2].config.Dir, "added": t.TempDir()} {
		n := upgraded(name, dir, earlier)
		eventually(t, "the reason for the wait", func() bool {
			return strings.Contains(backend{n}.Ready().Error(), "different releases")
		})
		wantParts(t, backend{n}.Ready().Error(), earlier,
			"kubectl delete pod -l app.kubernetes.io/instance="+clusterName(t),
			"kubectl rollout undo statefulset/"+clusterName(t), "kubectl delete pod "+name)
		must(t, n.Close())
		if !earlierReleaseOpens(dir) {
			t.Errorf("the earlier release refuses the directory of %s, which has only waited", name)
		}
	}

	c := upgraded("c", before[2].config.Dir, earlier)
	b := upgraded("b", before[1].config.Dir, c.Address())
	for _, n := range []*Node{b, c} {
		eventually(t, "the upgraded majority", func() bool { return backend{n}.Ready() == nil })
		if earlierReleaseOpens(n.config.Dir) {
			t.Errorf("the earlier release accepts the directory of %s, whose log has grown", n.Name())
		}
	}
}

func TestRecoveryCommitsAnUpgrade(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", nil)
	eventually(t, "a coordinator", func() bool { return backend{n}.Ready() == nil })
	asOfEarlierRelease(t, n)
	for _, dryRun := range []bool{true, false} {
		_, _, err := Recover(n.config.Dir, dryRun)
		must(t, err)
		if opens := earlierReleaseOpens(n.config.Dir); opens != dryRun {
			t.Errorf("dry run %t: the earlier release opens the directory: %t", dryRun, opens)
		}
	}
}
