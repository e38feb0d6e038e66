package client

import (
	"cmp"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/simnode/simnode/internal/base/diagnosis"
)

// This file explains pods that Kubernetes has ended or refused. The process in such a pod knows
// only that it was asked to stop.

// removal returns why Kubernetes has ended or refused a pod, or empty strings if it has not. The
// kubelet's reason is more exact than the condition that it adds.
func removal(status corev1.PodStatus) (reason, message string) {
	if status.Reason != "" && status.Reason != "NodeLost" { // a lost node may come back
		return status.Reason, strings.TrimSpace(status.Message)
	}
	for _, c := range status.Conditions {
		if c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue {
			return c.Reason, strings.TrimSpace(c.Message)
		}
	}
	return "", ""
}

// noteRemoval puts Kubernetes' reason for ending a pod before what its process has said. end is
// nil if the process has not ended.
func (p *Pod) noteRemoval(status corev1.PodStatus, end *corev1.ContainerStateTerminated) {
	reason, message := removal(status)
	if reason == "" || p.State == Done {
		return
	}
	p.Reason, p.Message = reason, message
	p.advice = adviceOnRemoval(reason, message)
	if end == nil || end.Reason == "ContainerStatusUnknown" { // the kubelet has made that end up
		return
	}
	text, _ := fromPod(end.Message)
	said := Pod{Message: text}
	if end.Reason != "Error" {
		said.Reason = end.Reason
	}
	if said.Why() != "" {
		p.Message = strings.TrimPrefix(strings.TrimSuffix(message, ".")+"; "+said.Why(), "; ")
	}
}

// noteLackOfMemory adds the advice of the client that has started a pod, if the pod lacked memory.
func (p *Pod) noteLackOfMemory(advice string) {
	switch {
	case advice == "":
	case p.Reason == "Evicted" && strings.Contains(p.Message, "low on resource: memory"):
		p.advice += "; " + advice
	case p.Reason == "OOMKilled", p.cause == diagnosis.KilledForMemory:
		p.Message = strings.TrimPrefix(p.Message+"; "+advice, "; ")
	}
}

// adviceOnRemoval returns what prevents a removal that is likely to recur, or "".
func adviceOnRemoval(reason, message string) string {
	says := func(text string) bool { return strings.Contains(message, text) }
	switch {
	case reason == "Evicted" && says("low on resource: memory"):
		return "reserve the memory that a pod needs with k8s run --memory"
	case reason == "Evicted" && says("low on resource: ephemeral-storage"):
		return reserveDisk
	case reason == "Evicted" && says("EmptyDir"):
		return "raise the sizeLimit of that volume in the value extraVolumes"
	case reason == "Evicted" && says("ephemeral") && says("limit"):
		return "raise the limit with k8s run --value resources.limits.ephemeral-storage=SIZE"
	case reason == "PreemptionByScheduler", reason == "Preempting":
		return "if that recurs, ask for a higher priority with k8s run --value priorityClassName=CLASS"
	case strings.HasPrefix(reason, "OutOf"), reason == "UnexpectedAdmissionError",
		reason == "NodeAffinity", reason == "TopologyAffinityError":
		return "each pod that a node refuses counts as a failure: choose other nodes with " +
			"k8s run --value nodeSelector.LABEL=VALUE, or allow more with --value job.backoffLimitPerIndex=N"
	}
	return ""
}

// advised joins Why and the advice.
func (p Pod) advised() string {
	if p.advice == "" {
		return p.Why()
	}
	return strings.TrimSuffix(p.Why(), ".") + "; " + p.advice
}

// removals sums up the pods that Kubernetes has ended for a reason that calls for advice, or
// returns "" if there are none.
func (j *Job) removals() string {
	var last Pod
	n := 0
	for _, p := range j.Pods {
		if p.advice == "" {
			continue
		}
		n++
		if !p.created.Before(last.created) {
			last = p
		}
	}
	switch n {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("Kubernetes has ended a pod of %s %d: %s", j.Unit(), last.Rank, last.advised())
	}
	return fmt.Sprintf("Kubernetes has ended %d pods, most recently of %s %d: %s",
		n, j.Unit(), last.Rank, last.advised())
}

// failedTooOften explains the last pod of an index that the Job has given up.
func (j *Job) failedTooOften(p Pod) string {
	code := ""
	if p.ExitCode != nil {
		code = fmt.Sprintf(" with exit code %d", *p.ExitCode)
	}
	return fmt.Sprintf("%s %d failed too often, most recently%s: %s",
		j.Unit(), p.Rank, code, cmp.Or(p.advised(), "no reason given"))
}
