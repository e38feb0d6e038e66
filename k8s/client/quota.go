package client

import (
	"context"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// fullQuota returns the server's words if it has refused an object for a full ResourceQuota, or
// else "". Kubernetes tells that from a missing permission only in its text.
func fullQuota(err error) string {
	refusal, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || !apierrors.IsForbidden(err) {
		return ""
	}
	if i := strings.Index(refusal.Error(), "exceeded quota"); i >= 0 {
		return refusal.Error()[i:]
	}
	return ""
}

// awaitQuota repeats create for as long as a full quota refuses it, and says so.
func (c *Client) awaitQuota(ctx context.Context, what string, create func() error) error {
	notified := newOnce(c.notify)
	return c.await(ctx, func() (bool, error) {
		err := create()
		full := fullQuota(err)
		if full == "" {
			return true, err
		}
		notified.say("", fmt.Sprintf("waiting until namespace %s has room for %s: %s", c.Namespace, what, full))
		return false, nil
	})
}

// createJob creates the Job of a release. A quota still counts the Job that it replaces for a while.
func (c *Client) createJob(
	ctx context.Context, job unstructured.Unstructured, mode writeMode, answer any,
) error {
	return c.awaitQuota(ctx, "job "+job.GetName(), func() error {
		err := c.create(ctx, job, mode, answer)
		if fullQuota(err) == "" {
			return err
		}
		if _, none := c.job(ctx, job.GetName()); none == nil {
			return fmt.Errorf("job %s was started by someone else in the meantime: try again", job.GetName())
		}
		return err
	})
}
