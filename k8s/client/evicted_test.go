package client

import (
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/diagnosis"
)

// endedBy returns the status of a failed pod. Its process has the given end, unless that is nil.
func endedBy(reason, message string, end object) object {
	status := object{}
	if end != nil {
		status = process("terminated", end)
	}
	status["phase"] = "Failed"
	status["reason"], status["message"] = reason, message
	return status
}

const overLimit = "Pod ephemeral local storage usage exceeds the total limit of containers 1Gi. "

func TestStatusSaysWhyKubernetesEndedAPod(t *testing.T) {
	asked := object{"exitCode": 75, "reason": "Error", "message": "asked to stop"}
	unknown := object{"exitCode": 137, "reason": "ContainerStatusUnknown", "message": "not located"}
	preempted := endedBy("", "", asked)
	preempted["conditions"] = []object{
		{"type": "DisruptionTarget", "status": "True", "reason": "PreemptionByScheduler", "message": "preempting"},
	}
	const limit = "Evicted: Pod ephemeral local storage usage exceeds the total limit of containers 1Gi"
	s := newServer(t)
	s.start(Created)
	for _, c := range []struct {
		status      object
		why, advice string
	}{
		{endedBy("Evicted", overLimit, asked), limit + "; asked to stop", "resources.limits.ephemeral-storage"},
		{endedBy("Evicted", overLimit, unknown), limit + ".", "resources.limits.ephemeral-storage"},
		{endedBy("Evicted", "The node was low on resource: memory.", nil), "Evicted: The node was low on resource: memory.", "--memory"},
		{preempted, "PreemptionByScheduler: preempting; asked to stop", "priorityClassName"},
		{endedBy("Terminated", "node shutdown.", asked), "Terminated: node shutdown; asked to stop", ""},
		{endedBy("DeadlineExceeded", "too long", unknown), "DeadlineExceeded: too long", ""},
		{endedBy("OutOfcpu", "Pod was rejected", nil), "OutOfcpu: Pod was rejected", "nodeSelector"},
	} {
		s.setPod(pod("a", 0, "n1", c.status))
		j, err := s.Status(t.Context(), "town")
		must(t, err)
		p := j.Pods[0]
		if p.Why() != c.why || !strings.Contains(p.advice, c.advice) || (p.advice == "") != (c.advice == "") {
			t.Errorf("got %q and %q, want %q and %q", p.Why(), p.advice, c.why, c.advice)
		}
		advises := func(m string) bool { return strings.HasSuffix(m, "; "+p.advice) }
		if slices.ContainsFunc(j.Messages, advises) != (c.advice != "") {
			t.Errorf("%s: the job says %q", c.why, j.Messages)
		}
	}
}

func TestFailedJobSaysWhyKubernetesEndedItsPods(t *testing.T) {
	s := newServer(t)
	s.start(Created)
	wantReason := func(parts ...string) {
		t.Helper()
		j, err := s.Status(t.Context(), "town")
		must(t, err)
		for _, part := range parts {
			if !strings.Contains(j.Reason, part) {
				t.Errorf("the reason %q lacks %q", j.Reason, part)
			}
		}
	}
	s.setPod(pod("a", 1, "n1", endedBy("Evicted", overLimit, object{"exitCode": 75})))
	s.setPod(pod("b", 1, "n1", process("terminated", object{"exitCode": 1, "message": "giving up: 20 starts" +
		diagnosis.Diagnosis{Cause: diagnosis.TooManyStarts}.Line()})))
	s.end("Failed", "failed with exit code 1")
	wantReason("giving up: 20 starts", "ephemeral local storage", "--value resources.limits.ephemeral-storage")

	s.setPod(pod("a", 1, "n1", process("terminated", object{"exitCode": 1, "message": "full: free some"})))
	s.setPod(pod("b", 1, "n1", process("terminated", object{"exitCode": 1, "message": "full: free some" +
		diagnosis.Of(diagnosis.MorePagingSpace.As("free some")).Line()})))
	wantReason("full: " + reserveDisk)

	s.setPod(pod("a", 1, "n1", endedBy("Evicted", overLimit, object{"exitCode": 75})))
	s.setPod(pod("b", 1, "n1", endedBy("OutOfmemory", "Pod was rejected", nil)))
	s.set("jobs/town", "status.failedIndexes", "0-1")
	s.end("Failed", "too many")
	wantReason("rank 1 failed too often, most recently: OutOfmemory: Pod was rejected", "nodeSelector")

	s.set("jobs/town", "status.conditions", []object{{"type": "Failed", "status": "True", "reason": "DeadlineExceeded"}})
	wantReason("DeadlineExceeded", "--value job.activeDeadlineSeconds")
}

func TestAPodThatLackedMemoryGetsTheAdviceOfItsClient(t *testing.T) {
	const advice = "--paging would help"
	for want, p := range map[string]Pod{
		"OOMKilled: out of memory; " + advice: {Reason: "OOMKilled", Message: "out of memory"},
		"OOMKilled: " + advice:                {Reason: "OOMKilled"},
		"Evicted: low on resource: memory; reserve it; " + advice: {
			Reason: "Evicted", Message: "low on resource: memory", advice: "reserve it"},
		"full; " + advice:    {Message: "full", cause: diagnosis.KilledForMemory},
		"the fuse has blown": {Message: "the fuse has blown"},
	} {
		if p.noteLackOfMemory(advice); p.advised() != want {
			t.Errorf("got %q, want %q", p.advised(), want)
		}
	}
}
