package command

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// A command without a job ID means one of the caller's own jobs; see api.JobStatus.Foreign.

// oneJob accepts at most one argument, a job.
func oneJob(cmd *cobra.Command, args []string) error {
	if len(args) > 1 {
		return fmt.Errorf("%s takes one job, got extra argument %q: %s", cmd.Name(), args[1], cmd.UseLine())
	}
	return nil
}

// ownJobs is what a node knows of the caller's jobs.
type ownJobs struct {
	// live lists the unfinished jobs, and last is the last one that has ended.
	live []string
	last string
	// others is set if the cluster also has jobs of other users.
	others bool
	// old is the reason why the node's state may be stale, or empty.
	old string
}

func askOwnJobs(ctx context.Context, c *api.Client) (*ownJobs, error) {
	k, jobs, err := c.Status(ctx, "")
	own := &ownJobs{old: k.Old}
	var lastOrder uint64
	for _, j := range jobs {
		switch {
		case j.Foreign:
			own.others = true
		case !j.Phase.Ended():
			own.live = append(own.live, j.ID)
		case j.EndOrder >= lastOrder:
			own.last, lastOrder = j.ID, j.EndOrder
		}
	}
	return own, err
}

// onlyLive returns the only unfinished job.
func (own *ownJobs) onlyLive() (string, error) {
	switch len(own.live) {
	case 0:
		return "", own.none("is waiting or running", "specify one of the jobs listed by status")
	case 1:
		return own.live[0], nil
	}
	return "", usage.Errorf("there are several jobs: specify one of %s", strings.Join(own.live, ", "))
}

// none returns the error that the caller has no job of the wanted sort, which what describes.
func (own *ownJobs) none(what, remedy string) error {
	if own.others {
		what = "of yours " + what
	}
	if own.old != "" {
		return staleError("no job "+what, own.old)
	}
	return usage.Errorf("no job %s; %s", what, remedy)
}

// pickLive returns the job named in args or, by default, the only unfinished job.
func pickLive(ctx context.Context, c *api.Client, args []string) (string, error) {
	if len(args) > 0 {
		return args[0], nil
	}
	own, err := askOwnJobs(ctx, c)
	if err != nil {
		return "", err
	}
	return own.onlyLive()
}

// pickAny is like pickLive, but returns the last job if all have ended.
func pickAny(ctx context.Context, c *api.Client, args []string) (string, error) {
	if len(args) > 0 {
		return args[0], nil
	}
	own, err := askOwnJobs(ctx, c)
	if err != nil || (len(own.live) == 0 && own.last != "") {
		return own.last, err
	}
	return own.onlyLive()
}

// pickEnded returns the job named in args or, by default, the last job that has ended.
func pickEnded(ctx context.Context, c *api.Client, args []string) (string, error) {
	if len(args) > 0 {
		return args[0], nil
	}
	own, err := askOwnJobs(ctx, c)
	if err == nil && own.last == "" {
		err = own.none("has finished yet", "use status to list the jobs")
	}
	return own.last, err
}

// staleError returns an error that states what, according to a node whose state may be stale.
func staleError(what, old string) error {
	return api.Errorf(api.Unavailable, "%s according to this node, whose state may be stale: %s", what, summary.OneLine(old))
}
