//go:build linux

package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/cli"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/sim"
)

func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == "simnode" {
		cli.Main(append(models.All(), broken(), ledger(), toil())...)
	}
	os.Exit(m.Run())
}

// broken is a model that passes validation and fails when it runs.
func broken() sim.Model {
	return sim.Define(sim.Model{Name: "broken", Summary: "panics", Doc: "A model for tests.", Source: "none", Check: "none", Version: 1},
		func(b *sim.Builder, _ *struct{}) error {
			b.SetEnd(sim.Time(sim.Second))
			b.SetLimits(sim.Limits{Lookahead: sim.Second})
			k := sim.DefineKind[struct{ N int64 }](b, "fuse", "blows")
			sim.OnStart(k, func(*sim.Context, *struct{ N int64 }) { panic("the fuse has blown") })
			sim.Add(k, sim.Vec{}, struct{ N int64 }{})
			return nil
		})
}

// patience is the timeout for anything that a test waits for.
const patience = 4 * time.Minute

// space is a test's namespace, which enforces the Pod Security Standard "restricted" and has a
// claim named store.
type space struct {
	*testing.T
	namespace string
	// store is the claim's directory.
	store string
}

func newSpace(t *testing.T) *space {
	t.Helper()
	if os.Getenv("SIMNODE_E2E_PROGRAM") == "" {
		t.Skip("needs a Kubernetes cluster: see .ci/kubernetes")
	}
	store, err := os.MkdirTemp(os.Getenv("SIMNODE_E2E_VOLUMES"), "e2e-")
	if err == nil {
		err = os.Chmod(store, 0o777)
	}
	if err != nil {
		t.Fatal(err)
	}
	s := &space{t, filepath.Base(store), store}
	s.apply(fmt.Sprintf(`
apiVersion: v1
kind: Namespace
metadata: {name: %s, labels: {pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/warn: restricted}}`, s.namespace))
	t.Cleanup(func() {
		if t.Failed() {
			s.dump()
		}
		_, _ = s.try("", "kubectl", "delete", "jobs,statefulsets,pods", "--all", "--wait=false", "--grace-period=1")
		_, _ = s.try("", "kubectl", "delete", "namespace", s.namespace, "--wait=false")
	})
	s.volume("store", store)
	s.apply(`
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: store}
spec: {accessModes: [ReadWriteMany], storageClassName: "", resources: {requests: {storage: 1Gi}}}`)
	s.until("the namespace", func() bool {
		_, err := s.try("", "kubectl", "get", "serviceaccount", "default")
		return err == nil && s.get("pvc/store", "{.status.phase}") == "Bound"
	})
	return s
}

// volume provides a directory for a claim.
func (s *space) volume(claim, dir string) {
	s.Helper()
	s.apply(fmt.Sprintf(`
apiVersion: v1
kind: PersistentVolume
metadata: {name: %[1]s-%[2]s}
spec:
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteMany, ReadWriteOnce]
  claimRef: {namespace: %[1]s, name: %[2]s}
  hostPath: {path: %[3]q}`, s.namespace, claim, dir))
}

// dump logs the state of the namespace, to explain a failure.
func (s *space) dump() {
	for _, args := range [][]string{
		{"get", "jobs,pods", "-o", "wide"}, {"get", "events"},
		{"logs", "-l", "app.kubernetes.io/name=simnode", "--prefix", "--tail=60", "--ignore-errors"},
	} {
		out, err := s.try("", "kubectl", args...)
		s.Log(out, err)
	}
}

// try runs kubectl or simnode and returns its standard output. kubectl and simnode k8s run in the
// test's namespace.
func (s *space) try(stdin, program string, args ...string) (string, error) {
	switch {
	case program == "kubectl":
		args = append([]string{"--namespace", s.namespace}, args...)
	case args[0] == "k8s":
		args = append(args, "--namespace", s.namespace)
		fallthrough
	default:
		program = os.Getenv("SIMNODE_E2E_PROGRAM")
	}
	var stdout, stderr bytes.Buffer
	cmd := exec.Command(program, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(stdin), &stdout, &stderr
	if err := cmd.Start(); err != nil {
		return "", err
	}
	defer time.AfterFunc(patience, func() { _ = cmd.Process.Kill() }).Stop()
	if err := cmd.Wait(); err != nil {
		return stdout.String(), fmt.Errorf("%s %s: %w\n%s", filepath.Base(program), strings.Join(args, " "), err, &stderr)
	}
	return stdout.String(), nil
}

func (s *space) must(out string, err error) string {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
	return out
}

func (s *space) kubectl(args ...string) string {
	s.Helper()
	return s.must(s.try("", "kubectl", args...))
}

func (s *space) simnode(args ...string) string {
	s.Helper()
	return s.must(s.try("", "simnode", args...))
}

func (s *space) apply(manifests string) {
	s.Helper()
	s.must(s.try(manifests, "kubectl", "apply", "--warnings-as-errors", "-f", "-"))
}

// render returns the manifests of a release that uses the claim.
func (s *space) render(name string, args ...string) string {
	s.Helper()
	return s.simnode(append([]string{"k8s", "render", "--name", name, "--claim", "store", "--workers", "1"}, args...)...)
}

// eventually repeats a kubectl command until it succeeds.
func (s *space) eventually(args ...string) (out string) {
	s.Helper()
	s.until("kubectl "+strings.Join(args, " "), func() bool {
		var err error
		if out, err = s.try("", "kubectl", args...); err != nil {
			s.Log(err)
		}
		return err == nil
	})
	return out
}

// deletePods deletes pods of a StatefulSet, and waits until they are gone. kubectl's own wait can
// last for ever if a new pod takes the name at the wrong moment.
func (s *space) deletePods(names ...string) {
	s.Helper()
	var uids []string
	for _, name := range names {
		uids = append(uids, s.get("pod/"+name, "{.metadata.uid}"))
	}
	s.kubectl(append([]string{"delete", "pod", "--wait=false"}, names...)...)
	for _, uid := range uids {
		s.until("the pods to go", func() bool { return !strings.Contains(s.get("pods", "{.items[*].metadata.uid}"), uid) })
	}
}

func (s *space) get(object, path string) string {
	s.Helper()
	return s.eventually("get", object, "-o", "jsonpath="+path)
}

func (s *space) until(what string, met func() bool) {
	s.Helper()
	for end := time.Now().Add(patience); !met(); time.Sleep(500 * time.Millisecond) {
		if time.Now().After(end) {
			s.Fatalf("waited in vain for %s", what)
		}
	}
}

// ended waits for the end of a Job and returns "Complete", or the reason why it failed.
func (s *space) ended(job string) (how string) {
	s.Helper()
	s.until("the end of Job "+job, func() bool {
		how = s.get("job/"+job, `{.status.conditions[?(@.type=="Complete")].type}{.status.conditions[?(@.type=="Failed")].reason}`)
		return how != ""
	})
	return how
}

// pod holds the fields of a Kubernetes pod that the tests need.
type pod struct {
	Metadata struct{ Name, DeletionTimestamp string }
	Spec     struct{ Hostname, NodeName string }
	Status   struct {
		Phase, PodIP      string
		ContainerStatuses []struct {
			ContainerID string
			State       struct{ Terminated *termination }
		}
	}
}

type termination struct {
	ExitCode        int
	Reason, Message string
}

func (s *space) pods(release string) []pod {
	s.Helper()
	var list struct{ Items []pod }
	if err := json.Unmarshal([]byte(s.eventually("get", "pods", "-l", "app.kubernetes.io/instance="+release, "-o", "json")), &list); err != nil {
		s.Fatal(err)
	}
	return list.Items
}

// live returns the running pods of a release by host name, which is also their simnode node name.
func (s *space) live(release string) map[string]pod {
	s.Helper()
	live := map[string]pod{}
	for _, p := range s.pods(release) {
		if p.Status.Phase == "Running" && p.Metadata.DeletionTimestamp == "" {
			live[p.Spec.Hostname] = p
		}
	}
	return live
}

// podOf waits until a host of a release has a running pod.
func (s *space) podOf(release, host string) (p pod) {
	s.Helper()
	s.until("the pod of "+host, func() (ok bool) {
		p, ok = s.live(release)[host]
		return ok && len(p.Status.ContainerStatuses) > 0
	})
	return p
}

// terminations returns the termination states of a release's pods that still exist.
func (s *space) terminations(release string) (list []termination) {
	s.Helper()
	for _, p := range s.pods(release) {
		for _, c := range p.Status.ContainerStatuses {
			if c.State.Terminated != nil {
				list = append(list, *c.State.Terminated)
			}
		}
	}
	return list
}

// evict requests the eviction of all pods concurrently, and retries until all are granted.
// Evictions honour the disruption budget.
func (s *space) evict(pods ...pod) {
	s.Helper()
	s.until("evictions", func() bool {
		var group sync.WaitGroup
		var refused atomic.Bool
		for _, p := range pods {
			group.Go(func() {
				body := fmt.Sprintf(`{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": %q}}`, p.Metadata.Name)
				_, err := s.try(body, "kubectl", "create", "--raw", "/api/v1/namespaces/"+s.namespace+"/pods/"+p.Metadata.Name+"/eviction", "-f", "-")
				if err != nil && !strings.Contains(err.Error(), "NotFound") {
					refused.Store(true)
				}
			})
		}
		group.Wait()
		return !refused.Load()
	})
}

// signal sends a signal to the first process of a pod's container. Kubernetes itself always sends
// SIGTERM before SIGKILL.
func (s *space) signal(p pod, signal syscall.Signal) {
	s.Helper()
	_, id, _ := strings.Cut(p.Status.ContainerStatuses[0].ContainerID, "://")
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range processes {
		cgroup, _ := os.ReadFile(dir + "/cgroup")
		status, _ := os.ReadFile(dir + "/status")
		pid, _ := strconv.Atoi(filepath.Base(dir))
		if id != "" && bytes.Contains(cgroup, []byte(id)) && bytes.Contains(status, fmt.Appendf(nil, "NSpid:\t%d\t1\n", pid)) {
			s.must("", syscall.Kill(pid, signal))
			return
		}
	}
	s.Fatalf("pod %s has no process on this machine", p.Metadata.Name)
}

func exitCode(err error) int {
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return exit.ExitCode()
	}
	return 0
}
