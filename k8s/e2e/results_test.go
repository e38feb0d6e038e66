//go:build linux

package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

func onlyIfLong(t *testing.T) {
	if os.Getenv("SIMNODE_LONG_TESTS") != "1" {
		t.Skip("SIMNODE_LONG_TESTS is not 1")
	}
}

// call is a simnode k8s command that runs beside the test.
type call struct {
	*space
	cmd *exec.Cmd
	// output is the file with its standard output and error.
	output string
	ended  chan struct{}
}

func (s *space) call(args ...string) *call {
	s.Helper()
	c := &call{space: s, output: filepath.Join(s.TempDir(), "output"), ended: make(chan struct{})}
	file, err := os.Create(c.output)
	s.must("", err)
	defer file.Close()
	c.cmd = exec.Command(os.Getenv("SIMNODE_E2E_PROGRAM"), slices.Concat([]string{"k8s"}, args, []string{"--namespace", s.namespace})...)
	c.cmd.Stdout, c.cmd.Stderr = file, file
	s.must("", c.cmd.Start())
	go func() {
		defer close(c.ended)
		_ = c.cmd.Wait() // ends checks the exit code
	}()
	s.Cleanup(func() {
		_ = c.cmd.Process.Kill()
		<-c.ended
		s.Logf("k8s %s:\n%s", strings.Join(args, " "), c.printed())
	})
	return c
}

func (c *call) printed() string {
	data, _ := os.ReadFile(c.output)
	return strings.TrimSpace(string(data))
}

func (c *call) says(text string) {
	c.Helper()
	c.until(fmt.Sprintf("%q from %s", text, c.cmd.Args[1:4]), func() bool { return strings.Contains(c.printed(), text) })
}

// ends waits for the command's end, checks its exit code and that it has printed the texts, and
// returns its last line.
func (c *call) ends(code int, texts ...string) string {
	c.Helper()
	select {
	case <-c.ended:
	case <-time.After(patience):
		c.Fatalf("%s does not end", c.cmd.Args[1:])
	}
	out := c.printed()
	if got := c.cmd.ProcessState.ExitCode(); got != code || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(out, text) }) {
		c.Fatalf("%s: exit code %d, want %d and %q", c.cmd.Args[1:], got, code, texts)
	}
	return out[strings.LastIndex(out, "\n")+1:]
}

func (s *space) awaitNo(object string) {
	s.Helper()
	s.until("the removal of "+object, func() bool { return s.eventually("get", object, "--ignore-not-found", "-o", "name") == "" })
}

// The LimitRange admits neither the small transfer pod nor one without resources.
func TestResultsOutliveTheirJob(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.volume("queues-store", s.store)
	s.apply(`
apiVersion: v1
kind: LimitRange
metadata: {name: large}
spec: {limits: [{type: Pod, min: {memory: 200Mi}}]}`)
	want, first, second := s.local("run", "queue-network"), t.TempDir(), t.TempDir()
	s.call("run", "queue-network", "--name", "queues", "--path", "a/b", "--ranks", "1", "--workers", "1", "--memory", "300Mi",
		"--value", "job.ttlSecondsAfterFinished=0", "--out", first).ends(0, "digest")
	s.sameResults(first, want)
	s.awaitNo("job/queues")
	s.kubectl("delete", "secret,configmap", "-l", "app.kubernetes.io/instance=queues")

	status, list, fetch := s.call("status", "queues", "-o", "json"), s.call("list"), s.call("results", "queues", "--out", second)
	status.ends(0, `"state": "done"`, `"gone": true`)
	list.ends(0, "queues-store  a/b   run    done")
	fetch.ends(0, "digest")
	s.sameResults(second, want)

	mine := filepath.Join(s.store, "a", "notes.txt")
	s.must("", os.WriteFile(mine, nil, 0o666))
	s.call("delete", "queues").ends(0, "deleted the run at a/b in claim queues-store (done)")
	if left, _ := filepath.Glob(filepath.Join(s.store, "a", "*")); !slices.Equal(left, []string{mine}) {
		t.Errorf("left: %q", left)
	}
	if pods := s.kubectl("get", "pods", "-o", `go-template={{range .items}}{{if not .metadata.deletionTimestamp}}{{.metadata.name}} {{end}}{{end}}`); pods != "" {
		t.Errorf("left: %s", pods)
	}
}

// awaitLog waits until a line of a release's logs has the text.
func (s *space) awaitLog(release, text string) {
	s.Helper()
	s.until(text+" in the log of "+release, func() bool {
		log, _ := s.try("", "kubectl", "logs", "-l", "app.kubernetes.io/instance="+release, "--tail=-1")
		return strings.Contains(log, text)
	})
}

func TestResultsSoFarAfterSimnodeStop(t *testing.T) {
	onlyIfLong(t)
	t.Parallel()
	s := newSpace(t)
	first, second := t.TempDir(), t.TempDir()
	run := s.call(append([]string{"run"}, lightDay("--name", "day", "--claim", "store", "--ranks", "2", "--workers", "1", "--pace", "60", "--checkpoint-every", "3s", "--out", first)...)...)
	s.awaitLog("day", "job running")
	s.call("delete", "day").ends(1, "nothing was deleted, because day in claim store is in use by day")
	s.call("list").ends(0, "running")
	s.call("results", "day", "--out", second).ends(1, "k8s checkpoint", "no final results yet")
	s.awaitLog("day", "checkpoint archived")
	checkpoint := filepath.Join(t.TempDir(), "checkpoint")
	s.call("checkpoint", "day", "--out", checkpoint).ends(0)
	if report := s.simnode("results", checkpoint, "--out", t.TempDir()); !strings.Contains(report, "so far") {
		t.Errorf("the results of the checkpoint are not marked:\n%s", report)
	}
	_, _ = s.try("", "kubectl", "exec", "job/day", "--", "/simnode", "stop") // the pod may end before the command
	run.ends(130, "digest", "contains its results so far")
	s.call("stop", "day", "--delete").ends(0)

	s.call("results", "day").ends(2, "--claim or --store")
	s.call("list", "--claim", "store").ends(0, "partial")
	s.call("results", "day", "--claim", "store", "--out", second).ends(130, "digest")
	s.sameResults(second, results(t, first))
	s.call("delete", "day", "--claim", "store", "--dry-run").ends(0, "would delete")
	s.call("delete", "day", "--claim", "store").ends(0, "deleted")
	if left, _ := os.ReadDir(s.store); len(left) > 0 {
		t.Errorf("left: %v", left)
	}
}

// Kueue adds a gate to the template of a Job that it admits, and lifts it from the Job's own pods.
func TestResultsOfAJobWithASchedulingGate(t *testing.T) {
	onlyIfLong(t)
	t.Parallel()
	s := newSpace(t)
	s.apply(s.render("gated", "queue-network", "--ranks", "1", "--value", "job.suspend=true"))
	s.kubectl("patch", "job", "gated", "-p", `{"spec": {"suspend": false, "template": {
		"metadata": {"labels": {"kueue.x-k8s.io/podset": "main"}, "annotations": {"kueue.x-k8s.io/workload": "w"}},
		"spec": {"schedulingGates": [{"name": "kueue.x-k8s.io/topology"}]}}}}`)
	s.until("the pod", func() bool { return len(s.pods("gated")) > 0 })
	s.kubectl("patch", "pod", s.pods("gated")[0].Metadata.Name, "--type=merge", "-p", `{"spec": {"schedulingGates": null}}`)
	s.ended("gated")
	out := t.TempDir()
	s.call("results", "gated", "--out", out).ends(0, "digest")
	s.sameResults(out, s.local("run", "queue-network"))
	s.call("delete", "gated").ends(0, "deleted jobs/gated")
	s.awaitNo("job/gated")
}

func TestReasonOfAFailureOutlivesItsPods(t *testing.T) {
	onlyIfLong(t)
	t.Parallel()
	s := newSpace(t)
	lastLine := func(c *call, want string) {
		t.Helper()
		if last := c.ends(1); !strings.Contains(last, want) {
			t.Errorf("%s ends with %q, not with %q", c.cmd.Args[1:], last, want)
		}
	}
	lastLine(s.call("run", s.file("broken.yaml", "model: broken\n"), "--claim", "store", "--ranks", "2", "--value", "job.ttlSecondsAfterFinished=0"), "the fuse has blown")
	s.awaitNo("job/broken")
	lastLine(s.call("results", "broken", "--claim", "store"), "the fuse has blown")
	s.call("status", "broken", "--claim", "store").ends(0, "failed", "the fuse has blown")

	run := s.call("run", "phold", "--claim", "store", "--ranks", "1", "--pace", "0.01", "--set", "params.entities=100", "--value", "job.backoffLimitPerIndex=0")
	s.awaitLog("phold", "job running")
	s.signal(s.podOf("phold", "phold-0"), syscall.SIGKILL)
	lastLine(run, "exit code 137: killed")
	s.kubectl("delete", "pods", "-l", "app.kubernetes.io/instance=phold")
	lastLine(s.call("results", "phold"), "killed without warning")
}

// silence suspends the kubelet of a node until the test ends. Its containers go on.
func (s *space) silence(node string) {
	s.Helper()
	file := filepath.Join(filepath.Dir(os.Getenv("SIMNODE_E2E_VOLUMES")), "kubelet"+strings.TrimPrefix(node, "node")+".pid")
	text, err := os.ReadFile(file)
	s.must("", err)
	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	s.must("", err)
	if command, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)); !strings.Contains(string(command), "--hostname-override="+node) {
		s.Fatalf("%s does not name the kubelet of %s", file, node)
	}
	s.Cleanup(func() {
		_, _ = s.try("", "kubectl", "taint", "node", node, "node.kubernetes.io/out-of-service-")
		s.must("", syscall.Kill(pid, syscall.SIGCONT))
		s.until("node "+node, func() bool { return s.get("node/"+node, "{.spec.taints}") == "" })
	})
	s.must("", syscall.Kill(pid, syscall.SIGSTOP))
}

// readyOn waits until a release has n ready pods, and returns them by node.
func (s *space) readyOn(release string, n int) map[string][]pod {
	s.Helper()
	s.until("the pods of "+release, func() bool {
		ready, _ := s.try("", "kubectl", "get", "job", release, "-o", "jsonpath={.status.ready}")
		return ready == strconv.Itoa(n)
	})
	byNode := map[string][]pod{}
	for _, p := range s.live(release) {
		byNode[p.Spec.NodeName] = append(byNode[p.Spec.NodeName], p)
	}
	return byNode
}

// This test is not parallel, because it takes a node away.
func TestResultsAfterAMachineIsLost(t *testing.T) {
	onlyIfLong(t)
	s := newSpace(t)
	sweep := []string{"grid-rts79", "--workers", "1"}
	wantDay, wantSweep := s.local(append([]string{"run"}, lightDay()...)...), s.local(append([]string{"sweep"}, sweep...)...)
	start := func(name string, args ...string) (*call, string) {
		out := t.TempDir()
		return s.call(slices.Concat([]string{"run", "--name", name, "--claim", "store", "--out", out, "--no-progress", "--value",
			"topologySpreadConstraints=[{topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: DoNotSchedule}]"}, args)...), out
	}
	day, dayOut := start("day", lightDay("--ranks", "3", "--workers", "1", "--pace", "10", "--checkpoint-every", "3s")...)
	slow, _ := start("slow", "phold", "--ranks", "2", "--workers", "1", "--pace", "0.01", "--set", "params.entities=100")
	s.awaitLog("day", "job running")
	ranks, lost, other := s.readyOn("day", 3), "node1", "node2"
	if len(ranks[lost]) != 1 {
		lost, other = other, lost
	}
	s.readyOn("slow", 2)
	rts, rtsOut := start("rts", append(sweep, "--parts", "2", "--cpu", "200m")...)
	parts := s.readyOn("rts", 2)
	s.until("the start of the parts", func() bool {
		markers, _ := filepath.Glob(filepath.Join(s.store, "rts", "results", "ledger", "*.part"))
		return len(markers) == 2
	})

	s.silence(lost)
	silenced := time.Now()
	s.signal(ranks[lost][0], syscall.SIGKILL)
	s.signal(parts[lost][0], syscall.SIGKILL)
	stop := s.call("stop", "slow")
	s.eventually("exec", ranks[other][0].Metadata.Name, "--", "/simnode", "pace", "none")
	day.ends(0, "digest")
	t.Logf("the run's results came %v after the loss", time.Since(silenced).Round(time.Second))
	s.sameResults(dayOut, wantDay)

	remedy := "kubectl taint node " + lost + " node.kubernetes.io/out-of-service=nodeshutdown:NoExecute"
	stop.says(remedy)
	t.Logf("the remedy came %v after the loss", time.Since(silenced).Round(time.Second))
	slow.says(remedy)
	rts.ends(0, remedy)
	t.Logf("the sweep's results came %v after the loss", time.Since(silenced).Round(time.Second))
	s.sameResults(rtsOut, wantSweep)

	status := s.simnode("k8s", "status", "day", "-o", "json")
	var shown struct{ State string }
	if s.must("", json.Unmarshal([]byte(status), &shown)); shown.State != "done" || !strings.Contains(status, `"lost": true`) || !strings.Contains(status, remedy) {
		t.Errorf("k8s status printed %s", status)
	}
	s.call("delete", "day").ends(1, "nothing was deleted", remedy)
	remove := s.call("stop", "rts", "--delete")
	remove.says(remedy)

	s.kubectl(strings.Fields(remedy)[1:]...)
	stop.ends(0, "job slow is stopped")
	slow.ends(75)
	remove.ends(0, "deleted jobs/rts")
}
