package client

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/simnode/simnode/usage"
)

// Logs passes each line of a rank's log to print. If follow is set, it continues with the pods that
// replace the current one, until the rank is done or the job has ended.
func (c *Client) Logs(ctx context.Context, name string, rank int, follow bool, print func(line string) error) error {
	j, err := c.Status(ctx, name)
	if err != nil {
		return err
	}
	if rank < 0 || rank >= j.Ranks {
		return usage.Errorf("job %s has no %s %d: choose --rank from 0 to %d", name, j.Unit(), rank, j.Ranks-1)
	}
	shown := ""
	return c.await(ctx, func() (done bool, err error) {
		if j, err = c.Status(ctx, name); err != nil {
			return false, err
		}
		var newest *Pod
		for i, p := range j.Pods {
			if p.Rank == rank && p.State != Waiting {
				newest = &j.Pods[i]
			}
		}
		last := !follow || j.State == Done || j.State == Failed || j.State == Stopped || newest != nil && newest.State == Done
		switch {
		case last && newest == nil && shown == "":
			return true, fmt.Errorf("%s %d has no pod with a log, and job %s is %s: see k8s status %[3]s -n %[5]s", j.Unit(), rank, name, j.State, c.Namespace)
		case newest == nil || newest.uid == shown:
			return last, nil
		case shown != "":
			c.notify(fmt.Sprintf("%s %d goes on in pod %s", j.Unit(), rank, newest.Name))
		}
		stream, err := c.request("GET", pods(), newest.Name, "log").Param("container", containerName).Param("follow", fmt.Sprint(follow)).Stream(ctx)
		if err != nil {
			if follow && apierrors.IsNotFound(err) { // the pod was just deleted
				return false, nil
			}
			return last, c.classify(ctx, err)
		}
		defer stream.Close()
		shown = newest.uid
		return last, eachLine(stream, print)
	})
}

// eachLine calls f with each line of r, however long.
func eachLine(r io.Reader, f func(line string) error) error {
	for lines := bufio.NewReader(r); ; {
		line, err := lines.ReadString('\n')
		if line != "" {
			if err := f(strings.TrimSuffix(line, "\n")); err != nil {
				return err
			}
		}
		if err == io.EOF {
			return nil
		} else if err != nil {
			return fmt.Errorf("reading the log: %w", err)
		}
	}
}
