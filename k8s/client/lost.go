package client

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/simnode/simnode/usage"
)

// overdue is how long after the end of its grace period a pod that is still there counts as lost.
const overdue = 30 * time.Second

// isLost reports whether a pod that has not ended is on a node that does not answer. It goes by the
// pod alone, because users often may not read nodes.
//
// When a node falls silent, Kubernetes marks its pods as not ready, but leaves ContainersReady to
// the kubelet. A pod that was not ready anyway shows only after it has been deleted.
func isLost(pod *corev1.Pod, now time.Time) bool {
	is := func(kind corev1.PodConditionType, status corev1.ConditionStatus) bool {
		return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == kind && c.Status == status && c.Reason != "ReadinessGatesNotReady"
		})
	}
	return pod.Spec.NodeName != "" && ((is(corev1.PodReady, corev1.ConditionFalse) && is(corev1.ContainersReady, corev1.ConditionTrue)) ||
		(pod.DeletionTimestamp != nil && now.Sub(pod.DeletionTimestamp.Time) > overdue))
}

// nodesOf returns the sorted nodes of the job's pods that match.
func (j *Job) nodesOf(match func(Pod) bool) (nodes []string) {
	for _, p := range j.Pods {
		if p.Node != "" && match(p) {
			nodes = append(nodes, p.Node)
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

func (j *Job) lostNodes() []string { return j.nodesOf(func(p Pod) bool { return p.Lost }) }

func (c *Client) lostMessage(node string) string {
	return fmt.Sprintf("node %s is not responding, so Kubernetes can neither stop nor replace its pods. If the machine is off, "+
		"you or an administrator can release them with: %s taint node %s node.kubernetes.io/out-of-service=nodeshutdown:NoExecute",
		node, cmp.Or(c.Kubectl, "kubectl"), usage.Quote(node))
}

// reportLost reports the job's lost nodes.
func (c *Client) reportLost(j *Job, notified *once) {
	for _, node := range j.lostNodes() {
		notified.obstacle("", c.lostMessage(node))
	}
}
