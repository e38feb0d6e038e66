package client

import (
	"context"

	corev1 "k8s.io/api/core/v1"
)

// Scenario returns what an existing job runs: its packed scenario, if a ConfigMap holds that, and
// the arguments of its pods, followed by their variables as NAME=value. It returns nothing for a
// job that is missing or cannot be read, which is left for Apply to report.
func (c *Client) Scenario(ctx context.Context, name string) (packed []byte, args []string) {
	job, err := c.job(ctx, name)
	if err != nil {
		return nil, nil
	}
	pod := job.Spec.Template.Spec
	for _, container := range pod.Containers {
		args = append(args, container.Args...)
		for _, variable := range container.Env {
			args = append(args, variable.Name+"="+variable.Value)
		}
	}
	for _, volume := range pod.Volumes {
		if volume.Name != "scenario" || volume.ConfigMap == nil {
			continue
		}
		var content corev1.ConfigMap
		if c.get(ctx, resource{"v1", "configmaps"}, volume.ConfigMap.Name, &content) == nil {
			packed = content.BinaryData["scenario"]
		}
	}
	return packed, args
}
