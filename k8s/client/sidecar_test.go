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

func TestPartIsDoneAlthoughItsSidecarFailedItsPod(t *testing.T) {
	s := newServer(t)
	s.start(Created, "shape=sweep", "sweep.parts=2")
	s.setPod(pod("a", 0, "n1", endedBy("", "", object{"exitCode": 137, "reason": "OOMKilled"})))
	s.setPod(pod("b", 0, "n1", endedBy("", "", object{"exitCode": 0})))
	s.set("jobs/town", "status.failedIndexes", "0")
	if j, err := s.Status(t.Context(), "town"); err != nil || j.Succeeded != 1 || j.givenUp() != nil {
		t.Errorf("got %+v, %v", j, err)
	}
	s.setPod(pod("c", 1, "n1", endedBy("", "", object{"exitCode": 0})))
	s.set("jobs/town", "status.failedIndexes", "0,1")
	s.end("Failed", "too many")
	if all, err := s.List(t.Context()); err != nil || all[0].State != Done {
		t.Errorf("got %+v, %v", all[0], err)
	}
}

func TestSweepGoesOnWithoutAPartThatFailedTooOften(t *testing.T) {
	s := newServer(t)
	s.start(Created, "shape=sweep", "sweep.parts=2")
	s.setPod(pod("a", 1, "n1", endedBy("", "", object{"exitCode": 137, "reason": "OOMKilled"})))
	s.set("jobs/town", "status.failedIndexes", "1")
	wait := s.follow(t.Context())
	s.awaitLine("part 1 failed too often, most recently with exit code 137: OOMKilled")
	writeFiles(t, s.store+"/town", union(fileSet{summaryKey: sweepSummary},
		by("a", attempt(1, "uid", "part-0", 0, "")), by("a", attempt(2, "uid", "part-1", killed, ""))))
	s.set("jobs/town", "status.succeeded", 1)
	s.end("Failed", "too many")
	if j, err := wait(); err != nil || j.State != Done {
		t.Errorf("got %+v, %v", j, err)
	}
	job, err := s.job(t.Context(), "town")
	if err != nil || count(job.Spec.MaxFailedIndexes) != 1 {
		t.Errorf("the Job allows %d failed parts; %v", count(job.Spec.MaxFailedIndexes), err)
	}
}
