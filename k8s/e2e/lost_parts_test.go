//go:build linux

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
)

// This test is not parallel, because a lost machine affects the pods of all tests.
func TestPartsDoTheRunsOfALostMachine(t *testing.T) {
	if os.Getenv("SIMNODE_LONG_TESTS") == "" {
		t.Skip("takes minutes: set SIMNODE_LONG_TESTS=1")
	}
	const node = "node2"
	s := newSpace(t)
	s.apply(s.render("rts", "grid-rts79", "--parts", "3", "--value", "resources.limits.cpu=150m",
		"--value", "topologySpreadConstraints=[{topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: DoNotSchedule}]"))
	dir := filepath.Join(s.store, "rts", "results")
	count := func(pattern string) int {
		names, _ := filepath.Glob(filepath.Join(dir, pattern))
		return len(names)
	}
	var pods map[string]pod
	s.until("rows of all parts", func() bool {
		pods = s.live("rts")
		return len(pods) == 3 && count("ledger/*-0of*.rows")*count("ledger/*-1of*.rows")*count("ledger/*-2of*.rows") > 0
	})

	// Without its kubelet, Kubernetes does not learn that the pods are dead.
	text, err := os.ReadFile(filepath.Join(filepath.Dir(os.Getenv("SIMNODE_E2E_VOLUMES")), "kubelet2.pid"))
	s.must("", err)
	kubelet, err := strconv.Atoi(strings.TrimSpace(string(text)))
	s.must("", err)
	if command, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", kubelet)); !strings.Contains(string(command), "--hostname-override="+node) {
		t.Fatalf("process %d is not the kubelet of %s", kubelet, node)
	}
	s.must("", syscall.Kill(kubelet, syscall.SIGSTOP))
	comeBack := sync.OnceFunc(func() {
		s.must("", syscall.Kill(kubelet, syscall.SIGCONT))
		s.eventually("wait", "--for=condition=Ready", "node/"+node)
	})
	t.Cleanup(comeBack)
	var survivors []pod
	for _, p := range pods {
		if p.Spec.NodeName == node {
			s.signal(p, syscall.SIGKILL)
		} else {
			survivors = append(survivors, p)
		}
	}
	s.until("the merge", func() bool { return count("summary.json") == 1 })
	var logs string
	for _, p := range survivors {
		logs += s.kubectl("logs", p.Metadata.Name)
	}
	if t.Log(logs); !strings.Contains(logs, "its runs are free again") || len(s.pods("rts")) != 3 {
		t.Errorf("expected freed runs, and no pod replaced: there are %d", len(s.pods("rts")))
	}
	merged := results(t, dir)

	comeBack()
	if how := s.ended("rts"); how != "Complete" {
		t.Errorf("with the machine back, the Job ended with %s", how)
	}
	s.sameResults(dir, merged)
	s.sameResults(dir, s.local("sweep", "grid-rts79", "--workers", "1"))
}
