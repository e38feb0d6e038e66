package command

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
)

func (e *Env) saveCommand() *cobra.Command {
	noWait := false
	cmd := &cobra.Command{
		Use:   "save [JOB] [flags]",
		Short: "Checkpoint a cluster job now",
		Long: `Takes an extra checkpoint of a running or paused job and waits until it is stored.
JOB is optional if only one of your jobs is unfinished. Ctrl-C stops waiting but does not cancel the checkpoint.

` + clientCodes,
		Args: oneJob,
	}
	cmd.Flags().BoolVar(&noWait, "no-wait", false, "return without waiting for the checkpoint")
	return e.clientCommand(cmd, func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error {
		job, err := pickLive(ctx, c, args)
		if err != nil {
			return err
		}
		run := session.Attach(c, job)
		after, err := run.RequestSave(ctx)
		if err != nil {
			return err
		}
		if noWait {
			return e.printRequested(f, job, "save", fmt.Sprintf("%s: checkpoint requested", summary.OneLine(job)))
		}
		j, err := run.AwaitSaved(ctx, after)
		if err != nil {
			return err
		}
		return e.printCheckpoint(f, j, "saved")
	})
}

func (e *Env) suspendCommand() *cobra.Command {
	noWait := false
	cmd := &cobra.Command{
		Use:   "suspend [JOB] [flags]",
		Short: "Checkpoint a cluster job and release its nodes",
		Long: `Takes a final checkpoint of a running or paused job, waits until it is stored and releases the nodes for
other jobs. simnode resume JOB continues from that checkpoint on the nodes available at that time.
JOB is optional if only one of your jobs is unfinished. Ctrl-C stops waiting but does not cancel the suspension.

A sweep keeps its finished runs, and repeats those in progress. Any other job that takes no checkpoints cannot be
suspended; pause it instead.

` + clientCodes,
		Args: oneJob,
	}
	cmd.Flags().BoolVar(&noWait, "no-wait", false, "return without waiting for the checkpoint")
	return e.clientCommand(cmd, func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error {
		job, err := pickLive(ctx, c, args)
		if err != nil {
			return err
		}
		run := session.Attach(c, job)
		if err := run.Suspend(ctx); err != nil {
			return err
		}
		if noWait {
			return e.printRequested(f, job, string(control.Suspending), fmt.Sprintf("%s: suspend requested", summary.OneLine(job)))
		}
		j, err := run.AwaitSuspended(ctx)
		if err != nil {
			return err
		}
		return e.printCheckpoint(f, j, "suspended")
	})
}

// printRequested prints the confirmation of a request.
func (e *Env) printRequested(f *clientFlags, job, asked, text string) error {
	if f.format.Text == "json" {
		return e.PrintJSON(struct {
			Job   string `json:"job"`
			Asked string `json:"asked"`
		}{job, asked})
	}
	return e.Printf("%s\n", text)
}

// printCheckpoint prints the newest checkpoint of a job.
func (e *Env) printCheckpoint(f *clientFlags, j *api.JobStatus, what string) error {
	if f.format.Text == "json" {
		return e.PrintJSON(struct {
			Job        string        `json:"job"`
			Phase      control.Phase `json:"phase"`
			Checkpoint *savedJSON    `json:"checkpoint"`
		}{j.ID, j.Phase, newSavedJSON(j.Checkpoint)})
	}
	text := checkpointText(j.Checkpoint)
	if j.Spec.Sweep {
		text = "its finished runs are stored"
	}
	return e.Printf("%s is %s: %s\n", summary.OneLine(j.ID), what, text)
}

// savedJSON is a checkpoint in the output of status, save and suspend. Its keys and their order are
// stable.
type savedJSON struct {
	Number    uint64  `json:"number"`
	Time      float64 `json:"time_s"`
	Committed string  `json:"committed,omitempty"`
	Bytes     uint64  `json:"bytes"`
	Entities  uint64  `json:"entities"`
	Events    uint64  `json:"events"`
	Parts     int     `json:"parts"`
	Archived  bool    `json:"archived"`
	// Copies is nil if the cluster has not counted them.
	Copies  *int     `json:"copies,omitempty"`
	Holders []string `json:"holders,omitempty"`
}

func newSavedJSON(c *api.CheckpointStatus) *savedJSON {
	if c == nil {
		return nil
	}
	out := &savedJSON{
		Number: c.Number, Time: c.At.Seconds(), Committed: Stamp(c.Committed),
		Bytes: c.Bytes, Entities: c.Entities, Events: c.Events, Parts: c.Parts, Archived: c.Archived,
	}
	if c.Copies != nil {
		out.Copies, out.Holders = &c.Copies.Count, c.Copies.Holders
	}
	return out
}

// checkpointText describes a checkpoint in one line.
func checkpointText(c *api.CheckpointStatus) string {
	if c == nil {
		return "there is no checkpoint"
	}
	text := fmt.Sprintf("checkpoint %d at %v, %s bytes written, %s entities", c.Number, c.At, summary.Group(c.Bytes), summary.Group(c.Entities))
	if !c.Committed.IsZero() {
		text += ", stored " + Stamp(c.Committed)
	}
	if c.Archived {
		text += ", archived"
	}
	if c.Copies != nil {
		text += ", " + copiesText(c.Copies)
	}
	return text
}

// copiesText says how many copies a checkpoint has, and where.
func copiesText(c *api.Copies) string {
	const mostNamed = 8
	where := strings.Join(c.Holders, ", ")
	if len(c.Holders) > mostNamed {
		where = fmt.Sprintf("%s and %d more", strings.Join(c.Holders[:mostNamed], ", "), len(c.Holders)-mostNamed)
	}
	switch c.Count {
	case 0:
		return "no complete copy within reach"
	case 1:
		return fmt.Sprintf("1 copy (%s)", where)
	}
	return fmt.Sprintf("%d copies (%s)", c.Count, where)
}
