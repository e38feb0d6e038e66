//go:build linux

package e2e

import (
	"slices"
	"strings"
	"testing"
)

func TestStudyOutlastsItsJobs(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	out := t.TempDir()
	run := func(more ...string) *call {
		return s.call(slices.Concat([]string{"run"},
			lightDay("--name", "day", "--claim", "store", "--workers", "1", "--out", out), more)...)
	}
	mistyped := run("--ranks", "2", "--image", "localhost/mistyped:1", "--value", "imagePullPolicy=Never")
	mistyped.says("check the image")
	paced := run("--ranks", "2", "--pace", "10")
	s.awaitLog("day", "job running")
	run("--ranks", "2", "--seed", "77").ends(2, "and is now 77", "--fresh")

	run("--ranks", "1").ends(0, "replacing job day (running)", "--ranks was 2 and is now 1", "digest")
	paced.ends(1)
	s.sameResults(out, s.local(append([]string{"run"}, lightDay()...)...))

	run("--ranks", "1", "--seed", "77", "--fresh").ends(0, "deleted the run at day", "digest")
	s.sameResults(out, s.local(append([]string{"run"}, lightDay("--seed", "77")...)...))
}

func TestStudyGoesOnUnderFullQuotasAndKeepsItsOwner(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	out := t.TempDir()
	run := func(more ...string) *call {
		return s.call(slices.Concat([]string{"run", "queue-network", "--name", "day", "--claim", "store",
			"--ranks", "1", "--workers", "1", "--out", out}, more)...)
	}
	quota := func(pods string) {
		s.apply("{apiVersion: v1, kind: ResourceQuota, metadata: {name: all}, spec: {hard: {count/jobs.batch: 1, pods: " + pods + "}}}")
		s.until("the quota", func() bool { return s.get("resourcequota/all", "{.status.hard.pods}") == pods })
	}
	quota("5")
	run("--end", "2h").ends(0, "digest")
	run("--name", "second").ends(2, "exceeded quota")
	run("--end", "4h").ends(0, "replacing job day (done)", "digest")
	if log := s.simnode("k8s", "logs", "day"); !strings.Contains(log, "continues to a later end") {
		t.Errorf("the run has not continued:\n%s", log)
	}

	quota("0")
	results := s.call("results", "day", "--wait", "--out", out)
	results.says("exceeded quota")
	quota("5")
	results.ends(0, "digest")

	s.apply(s.simnode("k8s", "role"))
	s.kubectl("create", "rolebinding", "simnode", "--role", "simnode", "--user", "bob")
	s.eventually("auth", "can-i", "get", "secrets", "--as", "bob")
	bob := s.throughProxy("bob", nil)
	run("--fresh", "--kubeconfig", bob).ends(2, "belongs to", "as bob", "--take-over")
	s.simnode("k8s", "stop", "day", "--delete")
	s.call("delete", "day", "--claim", "store", "--kubeconfig", bob).ends(2, "belongs to")
	s.call("delete", "day", "--claim", "store", "--kubeconfig", bob, "--take-over").ends(0, "deleted the run")
}
