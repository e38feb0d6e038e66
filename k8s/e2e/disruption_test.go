//go:build linux

package e2e

import (
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/k8s/client"
)

// "simnode sidecar now" exits with 143 at once, and "simnode sidecar later" when it is told to.
func init() {
	if len(os.Args) != 3 || os.Args[1] != "sidecar" {
		return
	}
	if os.Args[2] == "later" {
		told := make(chan os.Signal, 1)
		signal.Notify(told, syscall.SIGTERM)
		<-told
	}
	os.Exit(143)
}

// withSidecar adds a container to the pods of a release, as a service mesh would.
func withSidecar(manifests, ends string) string {
	const containers = "\n      containers:\n"
	return strings.Replace(manifests, containers, containers+`        - name: proxy
          image: `+os.Getenv("SIMNODE_IMAGE")+`
          args: [sidecar, `+ends+`]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
`, 1)
}

func TestSidecarThatExitsWith143RepeatsNothing(t *testing.T) {
	t.Parallel()
	sweep := []string{"queue-mm1", "--replications", "2", "--end", "1h", "--parts", "2", "--parallelism", "1"}
	run := []string{"phold", "--set", "params.entities=10", "--end", "1s", "--ranks", "2"}
	for _, c := range []struct {
		name, ends, records string
		args                []string
	}{
		{"sweep-alone", "now", "results", sweep},
		{"sweep-followed", "later", "results", sweep},
		{"run-alone", "now", "checkpoints", run},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := newSpace(t)
			s.apply(withSidecar(s.render("mesh", c.args...), c.ends))
			if containers := s.get("job/mesh", "{.spec.template.spec.containers[*].name}"); containers != "proxy simnode" {
				t.Fatalf("the pods have the containers %s", containers)
			}
			if c.ends == "later" {
				s.follow("mesh")
			} else {
				s.ended("mesh")
			}
			if status := s.simnode("k8s", "status", "mesh", "--output", "json"); !strings.Contains(status, "\n  \"state\": \"done\"") {
				t.Errorf("the job is not done: %s", status)
			}
			s.simnode("k8s", "results", "mesh", "--out", t.TempDir())
			h, err := attempts.Read(t.Context(), filepath.Join(s.store, "mesh", c.records))
			if err != nil || len(h.Records) != 2 {
				t.Errorf("2 ranks or parts were started %d times; %v", len(h.Records), err)
			}
		})
	}
}

// follow waits for a job as k8s run does, which cannot itself start a job with a sidecar.
func (s *space) follow(name string) {
	s.Helper()
	c, err := client.Open(client.Options{
		Kubeconfig: os.Getenv("KUBECONFIG"), Namespace: s.namespace, Notify: func(line string) { s.Log(line) },
	})
	s.must("", err)
	defer c.Close()
	ctx, cancel := context.WithTimeout(s.Context(), patience)
	defer cancel()
	if j, err := c.Follow(ctx, name, false); err != nil || j.State != client.Done {
		s.Fatalf("the job ended as %+v; %v", j, err)
	}
}

func TestRunThatLacksRanksBlocksNoDrain(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	// Each of the two nodes takes one rank, so the third is pending.
	values := s.file("values.yaml", `
run: {rankWait: 3s}
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector: {matchLabels: {app.kubernetes.io/instance: short}}`)
	s.apply(s.render("short", "phold", "--set", "params.entities=10", "--end", "1h", "--pace", "1",
		"--ranks", "3", "--values", values))
	s.until("a run on two ranks", func() bool {
		n := 0
		for _, p := range s.live("short") {
			if p.Status.PodIP != "" && strings.Contains(readiness(p), "only 2 of its 3 ranks") {
				n++
			}
		}
		return n == 2
	})
	if listed := s.simnode("k8s", "status"); !strings.Contains(listed, "running") {
		t.Errorf("the run is not listed as running:\n%s", listed)
	}
	// A drain evicts like this, and waits for as long as the budget refuses.
	pods := s.pods("short")
	pending := slices.IndexFunc(pods, func(p pod) bool { return p.Status.Phase == "Pending" })
	if pending < 0 {
		t.Fatalf("no rank is pending: %+v", pods)
	}
	s.evict(pods[pending], pods[(pending+1)%len(pods)])
}

// readiness returns a pod's answer to its readiness probe, or "".
func readiness(p pod) string {
	direct := http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: 5 * time.Second}
	response, err := direct.Get("http://" + net.JoinHostPort(p.Status.PodIP, "7375") + "/readyz")
	if err != nil {
		return ""
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	return string(text)
}
