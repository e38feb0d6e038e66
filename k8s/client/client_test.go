package client

import (
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/k8s"
	"github.com/simnode/simnode/usage"
)

func wantRefusal(t *testing.T, err error, text string) {
	t.Helper()
	if !usage.Is(err) || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want a usage error with %q", err, text)
	}
}

func TestKubeconfig(t *testing.T) {
	t.Setenv("KUBECONFIG", kubeconfig(t, "http://unused.invalid"))
	for want, o := range map[string]Options{"team": {}, "default": {Context: "b"}, "other": {Namespace: "other"}} {
		if c, err := Open(o); err != nil || c.Namespace != want {
			t.Errorf("%+v: %+v, %v", o, c, err)
		}
	}
	missing := filepath.Join(t.TempDir(), "missing")
	t.Setenv("KUBECONFIG", missing)
	for want, o := range map[string]Options{
		"no Kubernetes cluster":  {},
		"reading the kubeconfig": {Kubeconfig: missing},
		"no server found":        {Kubeconfig: kubeconfig(t, "")},
		"nowhere":                {Kubeconfig: kubeconfig(t, "http://unused.invalid"), Context: "nowhere"},
		`"a/b"`:                  {Kubeconfig: kubeconfig(t, "http://unused.invalid"), Namespace: "a/b"},
	} {
		_, err := Open(o)
		wantRefusal(t, err, want)
	}
}

func TestApplyAgain(t *testing.T) {
	s := newServer(t)
	s.start(Created)
	if job := slices.Index(s.writes, "POST jobs/town"); job < 0 || !slices.Contains(s.writes[:job], "POST secrets/town") {
		t.Errorf("writes %q", s.writes)
	}
	s.forget()
	s.start(Attached)
	_, err := s.Apply(t.Context(), s.release("scenario.seed=2"), nil, true)
	wantRefusal(t, err, "different settings")
	_, err = s.Apply(t.Context(), s.release("tolerations=[{kee: x}]"), nil, true)
	wantRefusal(t, err, "tolerations[0].kee")
	s.wrote()

	if state, err := s.Stop(t.Context(), "town"); state != Stopped || err != nil {
		t.Fatal(state, err)
	}
	s.start(Continued)
	s.start(Attached)
	s.wrote("PATCH jobs/town", "PATCH jobs/town")
}

func TestParallelismMayChange(t *testing.T) {
	s := newServer(t)
	s.start(Created, "shape=sweep")
	s.start(Attached, "shape=sweep", "sweep.parallelism=1")
	if _, err := s.Apply(t.Context(), s.release("shape=sweep"), nil, false); err != nil {
		t.Fatal(err)
	}
	if got := k8s.Get(s.objects["jobs/town"], "spec.parallelism"); got != 1.0 {
		t.Errorf("parallelism %v", got)
	}
}

func TestKueueDecidesOnSuspension(t *testing.T) {
	s := newServer(t)
	s.start(Created, "queueName=q")
	s.set("jobs/town", "spec.suspend", true)
	s.forget()
	s.start(Attached, "queueName=q")
	_, err := s.Stop(t.Context(), "town")
	wantRefusal(t, err, "Kueue")
	s.wrote()
}

func TestRefusedReleaseLeavesNothing(t *testing.T) {
	for want, prepare := range map[string]func(*server){
		"belongs to something else": func(s *server) { s.set("services/town", "metadata.name", "town") },
		"not a simnode job":         func(s *server) { s.set("jobs/town", "metadata.name", "town") },
		"not started by k8s run":    func(s *server) { s.set("jobs/town", "metadata.labels", object{nameLabel: "simnode"}) },
		"administrator":             func(s *server) { s.refuses["POST jobs"] = http.StatusForbidden },
		"log in again":              func(s *server) { s.refuses["GET jobs/town"] = http.StatusUnauthorized },
		"does not know the kind":    func(s *server) { s.refuses["POST poddisruptionbudgets"] = http.StatusNotFound },
	} {
		s := newServer(t)
		prepare(s)
		_, err := s.Apply(t.Context(), s.release(), nil, true)
		wantRefusal(t, err, want)
		s.wrote()
	}
}

func TestDeleteKeepsOnlyTheClaim(t *testing.T) {
	s := newServer(t)
	s.start(Created, "networkPolicy.enabled=true", "monitoring.podMonitor=true", "scenario.builtin=", "scenario.text=x")
	s.set("secrets/other", "metadata.labels", object{nameLabel: "simnode", instanceLabel: "other", componentLabel: "run"})
	s.refuses["GET prometheusrules"] = http.StatusNotFound
	if removed, err := s.Delete(t.Context(), "town"); err != nil || removed[0] != "jobs/town" {
		t.Fatal(removed, err)
	}
	if len(s.objects) != 2 || s.objects["persistentvolumeclaims/town-store"] == nil || s.objects["secrets/other"] == nil {
		t.Errorf("left: %v", s.objects)
	}
	_, err := s.Delete(t.Context(), "town")
	wantRefusal(t, err, "no job town")
	_, err = s.Delete(t.Context(), "town,x")
	wantRefusal(t, err, "invalid name")
}

// follow calls Follow in the background; wait returns its result.
func (s *server) follow(ctx context.Context) (wait func() (*Job, error)) {
	var j *Job
	done := make(chan error, 1)
	go func() {
		var err error
		j, err = s.Follow(ctx, "town", true)
		done <- err
	}()
	return func() (*Job, error) {
		err := <-done
		return j, err
	}
}

//simnode:race kubernetes
func TestFollow(t *testing.T) {
	s := newServer(t)
	s.start(Created)
	s.logs["a"] = "time=now level=INFO\n42 %  10h of 1d\nscenario   town\n"
	s.setPod(pod("a", 0, "", object{"conditions": []object{{"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": "no room"}}}))
	s.set("events/e", "message", "no storage class")
	s.set("events/e", "reason", "FailedBinding")
	wait := s.follow(t.Context())
	s.awaitLine("rank 0 is waiting: Unschedulable: no room")
	s.awaitLine("claim town-store is not bound to a volume: FailedBinding: no storage class; if no storage class " +
		"provides such a volume, repeat k8s run with an existing --claim, or with an object store in --store")
	s.setPod(pod("a", 0, "n1", process("waiting", object{"reason": "ErrImagePull"})))
	s.awaitLine("rank 0 is waiting: ErrImagePull")
	s.setPod(pod("a", 0, "n1", process("running", object{})))
	s.awaitLine("42 %  10h of 1d")

	s.watch <- pod("b", 1, "n2", process("terminated", object{"exitCode": 75, "reason": "Error", "message": "saved\n"}))
	s.awaitLine("rank 1 ended with exit code 75: saved")

	s.locked(func() { s.refuses["GET jobs/town"] = http.StatusServiceUnavailable })
	s.awaitLine("the API server is not responding; retrying for 2m0s")
	s.end("Failed", "Container simnode for pod team/c failed with exit code 2 matching FailJob rule at index 2")
	s.locked(func() { clear(s.refuses) })
	if j, err := wait(); err != nil || j.State != Failed || j.ExitCode != 2 {
		t.Fatalf("%+v, %v", j, err)
	}
	runs := slices.DeleteFunc(slices.Clone(s.said), func(line string) bool { return line != "rank 0 is running in pod a on n1" })
	if all := strings.Join(s.said, "\n"); len(runs) != 1 || strings.Contains(all, "time=") || strings.Contains(all, "scenario") {
		t.Errorf("said:\n%s", all)
	}
}

func TestFollowEndsEarly(t *testing.T) {
	for want, event := range map[string]func(s *server, cancel func()){
		"canceled":     func(_ *server, cancel func()) { cancel() },
		"was deleted":  func(s *server, _ func()) { delete(s.objects, "jobs/town") },
		"cannot reach": func(s *server, _ func()) { s.refuses["GET jobs/town"] = http.StatusBadGateway },
	} {
		s := newServer(t)
		s.outageTimeout = 0
		s.start(Created)
		s.forget()
		s.setPod(pod("a", 0, "n1", process("running", object{})))
		ctx, cancel := context.WithCancel(t.Context())
		wait := s.follow(ctx)
		s.awaitLine("rank 0 is running in pod a on n1")
		s.locked(func() { event(s, cancel) })
		if _, err := wait(); err == nil || !strings.Contains(err.Error(), want) || usage.Is(err) {
			t.Errorf("%s: %v", want, err)
		}
		cancel()
		if want == "was deleted" { // the store may have its results
			s.wrote("POST pods/town", "DELETE pods/town")
		}
		s.wrote()
	}
}

//simnode:race kubernetes
func TestLogsContinueInTheNextPod(t *testing.T) {
	s := newServer(t)
	s.start(Created)
	s.logs = map[string]string{"a": "first\n", "b": "second", "other": "no\n"}
	s.setPod(pod("a", 1, "n1", process("running", object{})))
	s.setPod(pod("other", 0, "n1", process("running", object{})))
	var lines []string
	err := s.Logs(t.Context(), "town", 1, true, func(line string) error {
		lines = append(lines, line)
		s.setPod(pod("b", 1, "n1", process("terminated", object{"exitCode": 0})))
		return nil
	})
	if err != nil || !slices.Equal(lines, []string{"first", "second"}) {
		t.Errorf("%q, %v", lines, err)
	}
	wantRefusal(t, s.Logs(t.Context(), "town", 2, false, nil), "from 0 to 1")
	if _, err := s.Status(t.Context(), "none"); !errors.As(err, new(*NotFoundError)) {
		t.Error(err)
	}
}
