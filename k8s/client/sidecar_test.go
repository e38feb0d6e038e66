package client

import (
	"net/http"
	"strings"
	"testing"
)

// held returns a pod in which simnode has ended and a proxy still runs.
func held(name string, rank, code int) object {
	return pod(name, rank, "n1", object{"phase": "Running", "containerStatuses": []object{
		{"name": "proxy", "state": object{"running": object{}}},
		{"name": "simnode", "state": object{"terminated": object{"exitCode": code, "message": "why"}}},
	}})
}

//simnode:race kubernetes
func TestJobEndsBesideASidecar(t *testing.T) {
	for _, shape := range []string{"run", "sweep"} {
		for code, want := range map[int]State{0: Done, 1: Failed, 2: Failed, 130: Failed} {
			s := newServer(t)
			s.start(Created, "shape="+shape, "sweep.parts=2")
			s.set("jobs/town", "status.active", 2)
			s.setPod(held("a", 0, code))
			s.setPod(held("b", 1, code))
			s.forget()
			j, err := s.Follow(t.Context(), "town", false)
			if err != nil || j.State != want || j.ExitCode != code || want == Failed && j.Reason != "why" {
				t.Errorf("%s with exit code %d: got %+v, %v", shape, code, j, err)
			}
			if all, err := s.List(t.Context()); err != nil || all[0].State != want {
				t.Errorf("%s with exit code %d is not listed as %s: %v", shape, code, want, err)
			}
			s.wrote()
		}
	}
}

//simnode:race kubernetes
func TestHeldPodIsDeletedIfTheJobWaitsForIt(t *testing.T) {
	for _, code := range []int{0, 75, 137} {
		s := newServer(t)
		s.start(Created, "shape=sweep", "sweep.parts=2", "sweep.parallelism=1")
		s.set("jobs/town", "status.active", 1)
		s.setPod(held("a", 0, code))
		s.forget()
		wait := s.follow(t.Context())
		s.awaitLine("container proxy keeps pod a alive after simnode has ended: " +
			"deleting the pod, since the job waits for it")
		s.end("Complete", "")
		if _, err := wait(); err != nil {
			t.Error(err)
		}
		s.wrote("DELETE pods/a")
	}
}

//simnode:race kubernetes
func TestHeldPodThatCannotBeDeletedEndsTheWait(t *testing.T) {
	s := newServer(t)
	s.start(Created)
	s.setPod(held("a", 0, 137))
	s.locked(func() { s.refuses["DELETE pods/a"] = http.StatusForbidden })
	_, err := s.Follow(t.Context(), "town", false)
	if err == nil || !strings.Contains(err.Error(), "container proxy keeps pod a alive") {
		t.Errorf("got %v, want an error that names the sidecar", err)
	}
}
