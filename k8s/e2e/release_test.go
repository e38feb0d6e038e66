//go:build linux

package e2e

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

// throughProxy returns a kubeconfig for a proxy of the API server, which acts as user unless that
// is empty. change may be nil.
func (s *space) throughProxy(user string, change func(*http.Response) error) string {
	s.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	s.must("", err)
	config.Impersonate.UserName, config.NextProtos = user, []string{"http/1.1"} // an exec needs an upgrade
	target, err := url.Parse(config.Host)
	s.must("", err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ModifyResponse = change
	proxy.Transport, err = rest.TransportFor(config)
	s.must("", err)
	web := httptest.NewServer(proxy)
	s.Cleanup(web.Close)
	return s.file("kubeconfig", `{current-context: a, clusters: [{name: c, cluster: {server: "`+web.URL+`"}}], contexts: [{name: a, context: {cluster: c}}]}`)
}

// objectsOf lists the objects of a release other than pods, one on each line.
func (s *space) objectsOf(release string) string {
	s.Helper()
	return s.eventually("get", "jobs,services,configmaps,secrets,pdb,networkpolicies,pvc", "-o", "name", "-l", "app.kubernetes.io/instance="+release)
}

// running is a k8s command in the background.
type running struct {
	*exec.Cmd
	// log is the file with its standard error.
	log string
}

func (s *space) background(args ...string) running {
	s.Helper()
	r := running{exec.CommandContext(s.Context(), os.Getenv("SIMNODE_E2E_PROGRAM"), append(args, "--namespace", s.namespace)...), filepath.Join(s.TempDir(), "log")}
	log, err := os.Create(r.log)
	s.must("", err)
	defer log.Close()
	r.Stderr = log
	s.must("", r.Start())
	timer := time.AfterFunc(patience, func() { _ = r.Process.Kill() })
	s.Cleanup(func() { timer.Stop(); _ = r.Wait() })
	return r
}

func (r running) said() string {
	text, _ := os.ReadFile(r.log)
	return string(text)
}

func TestTwoRunsOfOneNameWithTheRole(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	user := s.throughProxy("ann", nil)
	run := []string{"k8s", "run", "queue-network", "--name", "two", "--claim", "store", "--ranks", "2", "--workers", "1", "--kubeconfig", user}

	s.kubectl("create", "role", "jobs", "--verb", "*", "--resource", "jobs,services,configmaps,poddisruptionbudgets,networkpolicies,pods")
	s.kubectl("create", "rolebinding", "jobs", "--role", "jobs", "--user", "ann")
	s.eventually("auth", "can-i", "get", "jobs", "--as", "ann")
	if _, err := s.try("", "simnode", run...); exitCode(err) != 2 || !strings.Contains(err.Error(), "lack:\n  secrets: get, create, patch\n  pods/exec: create\nask") || s.objectsOf("two") != "" {
		t.Fatalf("with too few rights: %v\n%s", err, s.objectsOf("two"))
	}
	s.kubectl("delete", "rolebinding", "jobs")
	s.apply(s.simnode("k8s", "role"))
	s.kubectl("create", "rolebinding", "simnode", "--role", "simnode", "--user", "ann")
	s.eventually("auth", "can-i", "get", "secrets", "--as", "ann")

	dirs := []string{t.TempDir(), t.TempDir()}
	both, said := []running{s.background(append(run, "--out", dirs[0])...), s.background(append(run, "--out", dirs[1])...)}, ""
	want := s.local("run", "queue-network")
	for i, r := range both {
		if err := r.Wait(); err != nil {
			t.Fatalf("%v\n%s", err, r.said())
		}
		said += r.said()
		s.sameResults(dirs[i], want)
	}
	if strings.Count(said, "created job two") != 1 || strings.Count(said, "attached to job two") != 1 || strings.Contains(said, "outlive") {
		t.Errorf("they said:\n%s", said)
	}
	s.simnode("k8s", "stop", "two", "--delete", "--kubeconfig", user)
	s.until("the objects to go", func() bool { return s.objectsOf("two") == "" })
}

func TestOnlyTheClaimOutlivesItsJob(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.apply(fmt.Sprintf(`{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: %s}, provisioner: example.org/none, allowVolumeExpansion: true}`, s.namespace))
	t.Cleanup(func() { s.kubectl("delete", "storageclass", s.namespace) })
	s.volume("own-store", s.store)
	run := []string{"k8s", "run", "queue-network", "--name", "own", "--ranks", "2", "--workers", "1", "--out", t.TempDir(),
		"--value", "job.ttlSecondsAfterFinished=0", "--value", "storage.storageClass=" + s.namespace}
	// A suspended Job stays until the test has seen its objects.
	if _, err := s.try("", "simnode", append(run, "--value", "job.suspend=true")...); exitCode(err) != 75 || strings.Count(s.objectsOf("own"), "\n") != 7 {
		t.Fatalf("%v\n%s", err, s.objectsOf("own"))
	}
	s.until("the volume", func() bool { return s.get("pvc/own-store", "{.status.phase}") == "Bound" })
	for _, value := range []string{"storage.size=1Gi", "storage.accessMode=ReadWriteOnce", "storage.storageClass=other"} {
		if _, err := s.try("", "simnode", append(run, "--value", value)...); exitCode(err) != 2 || !strings.Contains(err.Error(), "can only grow") {
			t.Errorf("%s: %v", value, err)
		}
	}
	s.background(append(run, "--value", "storage.size=20Gi")...)
	s.until("the objects to go", func() bool { return s.objectsOf("own") == "persistentvolumeclaim/own-store\n" })
	if size := s.get("pvc/own-store", "{.spec.resources.requests.storage}"); size != "20Gi" {
		t.Errorf("the claim has %s", size)
	}
	s.sameResults(filepath.Join(s.store, "own", "results"), s.local("run", "queue-network"))
}

//simnode:norace it needs a real Kubernetes, whose pods run another build
func TestLogsThroughAProxyThatClosesStreams(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	var streams atomic.Int64
	cutting := s.throughProxy("", func(r *http.Response) error {
		if r.Request.FormValue("follow") == "true" {
			r.Body = struct {
				io.Reader
				io.Closer
			}{io.LimitReader(r.Body, 200*streams.Add(1)), r.Body}
		}
		return nil
	})
	s.apply(s.render("log", "phold", "--ranks", "1", "--set", "params.entities=100", "--end", "5s", "--pace", "0.001"))
	var following sync.WaitGroup
	defer following.Wait()
	var got string
	var err error
	following.Go(func() { got, err = s.try("", "simnode", "k8s", "logs", "log", "--follow", "--kubeconfig", cutting) })
	s.until("some streams", func() bool { return streams.Load() >= 3 })
	s.eventually("exec", "job/log", "--", "/simnode", "stop", "--cluster", "127.0.0.1:7373")
	following.Wait()
	if want := s.kubectl("logs", "job/log"); err != nil || got != want {
		t.Errorf("%v; got\n%s\nwant\n%s", err, got, want)
	}
}

// The steps are those of the manual.
func TestStandingClusterRenewsItsCertificate(t *testing.T) {
	if os.Getenv("SIMNODE_LONG_TESTS") == "" {
		t.Skip("set SIMNODE_LONG_TESTS=1")
	}
	t.Parallel()
	s := newSpace(t)
	for i := range 3 {
		dir := filepath.Join(s.store, fmt.Sprint("data-sim-", i))
		s.must("", os.Mkdir(dir, 0o777))
		s.must("", os.Chmod(dir, 0o777))
		s.volume(filepath.Base(dir), dir)
	}
	d := &day{space: s, name: "sim"}
	start := func() {
		s.kubectl("rollout", "status", "statefulset/sim")
		d.trust()
	}
	s.apply(s.render("sim", "--shape", "cluster"))
	start()
	s.eventually(append([]string{"exec", "sim-0", "--", "/simnode", "submit", "--cluster", "127.0.0.1:7373", "--wait", "--job-key", "k"}, lightDay("--pace", "10", "--checkpoint-every", "3s")...)...)
	_, before := d.running(3, 0)
	old := d.tls.Certificates[0].Leaf.Raw

	s.kubectl("delete", "secret", "sim")
	s.apply(s.render("sim", "--shape", "cluster"))
	s.kubectl("scale", "statefulset/sim", "--replicas", "0")
	s.kubectl("wait", "--for=delete", "pod", "-l", "app.kubernetes.io/instance=sim", "--timeout", "5m")
	s.kubectl("scale", "statefulset/sim", "--replicas", "3")
	start()

	if _, job := d.running(3, 0); bytes.Equal(d.tls.Certificates[0].Leaf.Raw, old) || job.ID != before.ID || job.Checkpoint.At < before.Checkpoint.At {
		t.Errorf("the certificate is the same, or %s at %v is not %s after %v", job.ID, job.Checkpoint.At, before.ID, before.Checkpoint.At)
	}
	d.pace(0)
	want := s.local(append([]string{"run"}, lightDay()...)...)["summary.json"]
	submit := append([]string{"exec", "sim-0", "--", "/simnode", "submit", "--cluster", "127.0.0.1:7373", "--job-key", "k", "--watch", "-o", "json"}, lightDay("--pace", "10", "--checkpoint-every", "3s")...)
	if got := s.eventually(submit...); !strings.Contains(got, want) {
		t.Errorf("no %s in %s", want, got)
	}
}

// A kubelet keeps an immutable Secret for as long as one of its pods uses it, so a new pod beside
// an old one would get the old keys.
func TestRunAgainWhileAnEarlierPodEnds(t *testing.T) {
	if os.Getenv("SIMNODE_LONG_TESTS") == "" {
		t.Skip("set SIMNODE_LONG_TESTS=1")
	}
	t.Parallel()
	s := newSpace(t)
	out := t.TempDir()
	run := []string{"k8s", "run", "queue-network", "--name", "again", "--claim", "store", "--ranks", "2", "--workers", "1", "--grace", "10s", "--out", out,
		"--value", "topologySpreadConstraints=[{topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: DoNotSchedule}]"}
	s.background(append(run, "--pace", "0.001", "--path", "first", "--out", t.TempDir())...)
	s.signal(s.podOf("again", "again-0"), syscall.SIGSTOP)
	s.podOf("again", "again-1")
	s.kubectl("delete", "job", "again")
	s.until("one pod", func() bool { return len(s.pods("again")) == 1 })
	s.simnode(run...)
	s.sameResults(out, s.local("run", "queue-network"))
}
