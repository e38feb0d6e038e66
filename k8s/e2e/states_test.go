//go:build linux

package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
)

func TestEveryRenderingIsAdmitted(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	files, _ := filepath.Glob("../testdata/values/*.yaml")
	if len(files) < 6 {
		t.Fatalf("values: %q", files)
	}
	for _, file := range files {
		// The cluster lacks the Prometheus Operator's kinds. A violation of "restricted" is a
		// warning.
		manifests := s.simnode("k8s", "render", "--name", "x", "--values", file, "--value", "monitoring.podMonitor=false", "--value", "monitoring.prometheusRule=false")
		if _, err := s.try(manifests, "kubectl", "apply", "--dry-run=server", "--warnings-as-errors", "-f", "-"); err != nil {
			t.Errorf("%s: %v", file, err)
		}
	}
	lax := s.render("x", "phold", "--value", "securityContext.allowPrivilegeEscalation=true")
	if _, err := s.try(lax, "kubectl", "apply", "--dry-run=server", "--warnings-as-errors", "-f", "-"); err == nil || !strings.Contains(err.Error(), "PodSecurity") {
		t.Errorf("a pod that violates the standard: %v", err)
	}
}

func (s *space) file(name, text string) string {
	path := filepath.Join(s.TempDir(), name)
	s.must("", os.WriteFile(path, []byte(text), 0o666))
	return path
}

// endedWith waits until a pod of a release has ended with a code and a termination message.
func (s *space) endedWith(release string, code int, message string) {
	s.Helper()
	s.until("a pod to end with "+message, func() bool {
		return slices.ContainsFunc(s.terminations(release), func(e termination) bool { return e.ExitCode == code && strings.Contains(e.Message, message) })
	})
}

func TestExitCodes(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.apply(s.render("paced", "phold", "--ranks", "1", "--pace", "0.01", "--set", "params.entities=100"))
	s.apply(s.render("wrong", "--shape", "run", "--ranks", "2", "--value", "scenario.location=/nowhere.yaml"))

	if _, err := s.try("", "simnode", "k8s", "run", s.file("broken.yaml", "model: broken\n"), "--claim", "store", "--ranks", "2"); exitCode(err) != 1 || !strings.Contains(err.Error(), "the fuse has blown") {
		t.Errorf("k8s run of a model that fails: %v", err)
	}
	s.endedWith("broken", 1, "the fuse has blown")
	s.endedWith("wrong", 2, "nowhere.yaml")
	for _, job := range []string{"broken", "wrong"} {
		if how := s.ended(job); how != "PodFailurePolicy" {
			t.Errorf("Job %s ended with %s", job, how)
		}
	}

	d := &day{space: s, name: "paced"}
	s.until("the run", func() bool {
		log, _ := s.try("", "kubectl", "logs", "job/paced")
		return strings.Contains(log, "job running") && len(s.live("paced")) > 0
	})
	p := s.podOf("paced", "paced-0")
	s.signal(p, syscall.SIGTERM)
	s.endedWith("paced", 75, "asked to stop")
	d.replaced(1, p)
	if failed := s.get("job/paced", "{.status.failed}"); failed != "" {
		t.Errorf("exit code 75 counts as %s failures", failed)
	}
}

// The scenario and its table are embedded in the manifests.
func TestRunFetchesResults(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	dir, out := t.TempDir(), t.TempDir()
	s.simnode("examples", "queue-network", "--out", dir)
	file := filepath.Join(dir, "queue-network.yaml")
	if summary := s.simnode("k8s", "run", file, "--claim", "store", "--ranks", "2", "--workers", "1", "--seed", "7", "--out", out); !strings.Contains(summary, "digest") {
		t.Errorf("k8s run printed %q", summary)
	}
	s.sameResults(out, s.local("run", file, "--seed", "7"))
	s.endedWith("queue-network", 0, "")
	if how := s.ended("queue-network"); how != "Complete" {
		t.Errorf("the Job ended with %s", how)
	}
}

func TestStandingCluster(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	for _, name := range []string{"data-sim-0", "data-sim-1", "data-sim-2"} {
		dir := filepath.Join(s.store, name)
		s.must("", os.Mkdir(dir, 0o777))
		s.must("", os.Chmod(dir, 0o777))
		s.volume(name, dir)
	}
	s.apply(s.render("sim", "--shape", "cluster"))
	s.until("the nodes", func() bool { return len(s.live("sim")) == 3 })
	submit := []string{"exec", "sim-0", "--", "/simnode", "submit", "queue-network", "--wait", "--job-key", "k", "--watch", "-o", "json"}
	want := s.local("run", "queue-network")["summary.json"]
	if got := s.eventually(submit...); !strings.Contains(got, want) {
		t.Errorf("no %s in %s", want, got)
	}
	nodes := s.kubectl("exec", "sim-0", "--", "/simnode", "nodes")
	for _, p := range s.live("sim") {
		if !strings.Contains(nodes, p.Status.PodIP+":7373") {
			t.Errorf("the API of %s is not at its address %s:\n%s", p.Metadata.Name, p.Status.PodIP, nodes)
		}
	}
	submitted := func() string {
		return regexp.MustCompile(`"submitted": "[^"]+"`).FindString(s.eventually("exec", "sim-0", "--", "/simnode", "status", "job-1", "-o", "json"))
	}
	before := submitted()
	s.deletePods("sim-0", "sim-1", "sim-2")
	s.until("the nodes", func() bool { return len(s.live("sim")) == 3 })
	if got := s.eventually(submit...); !strings.Contains(got, want) || before == "" || submitted() != before ||
		strings.Contains(s.eventually("exec", "sim-0", "--", "/simnode", "status"), "job-2") {
		t.Errorf("after a restart of all nodes, the same key gives another job: %s", got)
	}
}

// The run needs up to 150 MiB: the peak of its anonymous memory with GOGC=10.
func TestLimitsOfThePod(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	start := func(name, memory string) {
		s.apply(s.simnode("k8s", "render", "phold", "--name", name, "--claim", "store", "--ranks", "1", "--set", "params.entities=500000",
			"--end", "4s", "--regions", "4", "--checkpoint-every-sim", "1s", "--memory", memory, "--value", "resources.limits.cpu=1", "--value", "job.backoffLimitPerIndex=0"))
	}
	start("enough", "240Mi")
	if how := s.ended("enough"); how != "Complete" {
		t.Errorf("with more memory than it needs, the Job ended with %s: %+v", how, s.terminations("enough"))
	}
	if log := s.kubectl("logs", "job/enough"); !regexp.MustCompile(`(?m)^workers +1$`).MatchString(log) {
		t.Errorf("expected one worker for one CPU:\n%s", log)
	}
	start("short", "64Mi")
	s.endedWith("short", 137, "out of memory")
	if ends := s.terminations("short"); !strings.Contains(ends[0].Message, "limit of 64 MiB") {
		t.Errorf("the message does not name the limit: %+v", ends)
	}
	if how := s.ended("short"); how != "MaxFailedIndexesExceeded" {
		t.Errorf("without enough memory, the Job ended with %s", how)
	}
}
