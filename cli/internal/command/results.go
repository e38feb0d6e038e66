package command

import (
	"cmp"
	"context"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/session"
)

func (e *Env) resultsCommand() *cobra.Command {
	dir := ""
	cmd := &cobra.Command{
		Use:   "results [JOB | WHERE] [flags]",
		Short: "Fetch the summary and files of a finished job, or the results so far of a sweep or run",
		Long: `Prints the summary of a finished job, in the same format as run or sweep. With --out, also downloads its files
through any node. JOB defaults to your last finished job. If the cluster has an archive, JOB may also be a job that
status no longer lists.

WHERE is the --out of a sweep, a directory or an object store, and needs no cluster. Its results are made from the runs
that are stored, and are partial unless those are all. No run is computed, and nothing is changed there. WHERE may also
be the --data or --archive of a run, which may be going on. Its results so far come from its latest checkpoint.

` + clientCodes,
		Args: oneJob,
	}
	cmd.Flags().StringVar(&dir, "out", "", "download the files to `DIR`, created if missing; replaces the files of an earlier run and leaves others alone")
	e.AddSummaryFlags(cmd)
	ofPlace := func(ctx context.Context, where string, f *clientFlags) error {
		if err := NotEmpty(cmd.Flags(), "out"); err != nil {
			return err
		}
		return e.resultsOfPlace(ctx, where, dir, f.format.Text)
	}
	return e.jobOrPlaceCommand(cmd, ofPlace, func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error {
		if err := NotEmpty(cmd.Flags(), "out"); err != nil {
			return err
		}
		job, err := pickEnded(ctx, c, args)
		if err != nil {
			return err
		}
		format := e.SummaryFormat(f.format.Text)
		j := session.Attach(c, job)
		status, err := j.Status(ctx)
		if status.Spec.Sweep {
			s, err := j.SweepResults(ctx, dir)
			if err != nil {
				return err
			}
			return cmp.Or(e.printFetchedSweep(s, f.format.Text, dir), e.CheckStrict(s.Warnings))
		}
		if err != nil {
			return err
		}
		s, err := j.Results(ctx, dir)
		if err != nil {
			return err
		}
		return cmp.Or(e.ToPrint(s, format).Print(e.Stdout, format), e.CheckStrict(s.Warnings))
	})
}
