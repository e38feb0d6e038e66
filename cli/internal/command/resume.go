package command

import (
	"cmp"
	"context"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// resumeCommand returns the resume command, which resumes either a saved run or a cluster job.
func (e *Env) resumeCommand() *cobra.Command {
	f := e.NewRunFlags()
	at := ""
	job := ""
	cmd := &cobra.Command{Short: "Resume a run from a checkpoint, or a job that is paused, suspended or has ended", Args: oneJob}
	cmd.Use = "resume DIR|WHERE|JOB [flags]"
	cmd.Long = `Resumes the run in DIR (created by run --data) from its newest checkpoint and continues checkpointing.
The results and recorded files are bit-identical to those of an uninterrupted run, on any number of regions
and nodes. Use --nodes to resume in several processes, or --regions without --nodes to resume in one.
With a later --end, a finished run continues too.

Given an archive WHERE (a directory or URL used with --archive), restores the run into the new directory
--data and continues archiving to WHERE.

Given a cluster JOB, resumes that job if it is paused, suspended, stopped or failed, and says from which
simulated time it continues. A job that is done needs a later --end, unless its files are out of reach: it
then writes them again. --time-limit and --priority replace the job's own. JOB is optional if only one job is
unfinished.

Instead of the argument, use --data DIR, --from WHERE or --job JOB to state which of the three you mean.

Exit codes: 0 done, 1 the run failed, 2 bad usage or unusable directory, 3 cluster unreachable,
74 disk or store unresponsive, 75 stopped with a checkpoint, 130 interrupted.`
	client := e.clientFlags(cmd)
	flags := cmd.Flags()
	flags.StringVar(&at, "at", "latest", "resume from checkpoint `N`, or latest; later checkpoints are abandoned")
	flags.Var(&f.nodes, "nodes", "number of node processes, which share the workers (default: as in the original run; a single process with --regions)")
	flags.Var(&f.regions, "regions", "number of regions (default: as in the original run)")
	flags.Var(&f.workers, "workers", "number of regions to run in parallel (default: as in the original run)")
	flags.StringVar(&f.End, "end", "", "new end time `T`, such as \"6 h\"")
	flags.StringVar(&f.Pace, "pace", "", "new pace: at most `X` simulated seconds per second, or none")
	f.addRecordWithHelp(cmd, "recording level from this point on")
	flags.StringArrayVar(&f.Set, "set", nil, "override end, pace, apart or a record setting, as `path=value` (repeatable)")
	addAgentShorthands(flags)
	flags.StringVar(&f.Data, "data", "", "run directory `DIR` to resume, or a new or empty one to restore an archived run into")
	flags.StringVar(&f.From, "from", "", "archive `WHERE` to restore the run from")
	flags.StringVar(&job, "job", "", "cluster `JOB` to resume")
	flags.Var((*priority)(&f.Priority), "priority", "new priority of a cluster job, from -1000 to 1000")
	flags.Func("time-limit", "stop a cluster job after it has used the nodes for a further wall time `T` "+
		"(default: the job's limit, which starts anew if the job has ended)", f.parseTimeLimit)
	flags.StringVar(&f.Out, "out", "", "new output directory `DIR`; the output recorded so far is copied there")
	f.addTuning(flags, defaultOfResume)
	f.addLocal(flags)
	e.AddSummaryFlags(cmd)
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		if err := checkIsOneRun(cmp.Or(args...)); err != nil {
			return err
		}
		isJob, err := meansJob(cmd, client, args)
		if err != nil {
			return err
		}
		if job != "" {
			args = []string{job}
		}
		if isJob {
			with := api.Resumption{End: f.End, TimeLimit: f.TimeLimit}
			if flags.Changed("priority") {
				with.Priority = &f.Priority
			}
			if err := NotEmpty(flags, "end"); err != nil {
				return err
			}
			return client.call(cmd, args, e.resumeJob(with))
		}
		f.At, err = saved.ParseNumber(at)
		if err := cmp.Or(needsUnix(runtime.GOOS, "resuming from a directory or archive"), err, f.Parse(flags), f.setSource(args)); err != nil {
			return err
		}
		return e.run(cmd.Context(), f, client.format.Text)
	})
	return cmd
}

// resumeJob asks a cluster to resume a job, and says from where the job continues.
func (e *Env) resumeJob(with api.Resumption) clientFunc {
	return func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error {
		job, err := pickLive(ctx, c, args)
		var start, afresh string
		if err == nil {
			start, err = describeStart(ctx, session.Attach(c, job))
		}
		if err == nil {
			afresh, err = c.Resume(ctx, job, with)
		}
		if err != nil && with == (api.Resumption{}) {
			start = ""
			job, err = orSteerReplay(ctx, c, args, "continue", job, err)
		}
		if err != nil {
			return err
		}
		text := summary.OneLine(job) + ": resume requested"
		if afresh != "" {
			text += "; it is computed again from the start, because " + summary.OneLine(afresh)
		} else if start != "" {
			text += "; it continues from " + start
		}
		return e.printRequested(f, job, string(control.Running), text)
	}
}

// checkIsOneRun refuses the archive of a cluster or of ranks, and names the runs in it.
func checkIsOneRun(name string) error {
	runs := saved.ArchivesIn(name)
	if len(runs) == 0 || control.IsJobID(name) || saved.HoldsRun(name) || saved.IsArchive(name) {
		return nil
	}
	return usage.Errorf("%s contains no run itself: specify one of the archived runs in it: %s",
		usage.Quote(name), strings.Join(runs, ", "))
}

// setSource interprets the argument of resume as an archive or a run directory, by its content.
func (f *RunFlags) setSource(args []string) error {
	switch {
	case len(args) == 0:
	case saved.IsArchive(args[0]):
		f.From = args[0]
	case f.Data != "":
		return usage.Errorf("--data applies only to archives, and %s is not one: a run directory is resumed in place", args[0])
	default:
		f.Data = args[0]
	}
	return nil
}

// meansJob reports whether resume refers to a cluster job. The flags decide, or else the argument.
func meansJob(cmd *cobra.Command, client *clientFlags, args []string) (bool, error) {
	flags := cmd.Flags()
	var ofJob, ofRun string
	flags.Visit(func(f *pflag.Flag) {
		if slices.Contains([]string{"job", "cluster", "token", "ca", "cert", "key", "time-limit", "priority"}, f.Name) {
			ofJob = f.Name
		} else if f.Name != "output" && f.Name != "end" {
			ofRun = cmp.Or(ofRun, f.Name)
		}
	})
	name := cmp.Or(args...)
	isRun := (name != "" && (saved.HoldsRun(name) || saved.IsArchive(name))) || flags.Changed("data") || flags.Changed("from")
	if flags.Changed("end") && ofJob == "" && (isRun || !control.IsJobID(name)) {
		ofRun = cmp.Or(ofRun, "end")
	}
	switch kept := FirstGiven(flags, tuningNames()...); {
	case len(args) > 0 && (flags.Changed("job") || flags.Changed("from")):
		return false, usage.Errorf("--job and --from replace the argument %q: use only one", name)
	case len(args) > 0 && name == "":
		return false, usage.Errorf("the argument is empty: specify a run directory, an archive or a job")
	case kept != "" && !isRun:
		return false, usage.Errorf("--%s needs the directory or archive of a run, and none was found: a job in a cluster keeps the setting it was submitted with", kept)
	case ofJob != "" && ofRun != "":
		return false, usage.Errorf("--%s applies to a cluster job and --%s to a run directory: use only one", ofJob, ofRun)
	case ofRun != "" && name == "" && !isRun:
		return false, usage.Errorf("--%s applies to a run directory: specify the directory", ofRun)
	case ofRun != "" || ofJob != "" || name == "":
		return ofRun == "", NotEmpty(flags, "job")
	case !isRun && !control.IsJobID(name):
		return false, usage.Errorf("%s contains no run and is not a job ID such as job-1: specify a run directory with --data, an archive with --from, or a cluster job with --job", usage.Quote(name))
	case isRun && control.IsJobID(name) && hasLiveJob(cmd, client, name):
		return false, usage.Errorf("%[1]s is both a saved run here and a job in the cluster: use --data %[1]s for a run directory, --from %[1]s for an archive, or --job %[1]s", name)
	}
	return !isRun, nil
}

// hasLiveJob reports whether a cluster answers promptly that it has a job with that ID that is
// unfinished or has failed.
func hasLiveJob(cmd *cobra.Command, client *clientFlags, id string) bool {
	c, err := client.connect(cmd)
	if err != nil {
		return false
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(cmd.Context(), 2*time.Second)
	defer cancel()
	s, err := session.Attach(c, id).Status(ctx)
	return err == nil && (!s.Phase.Ended() || s.Phase == control.Failed)
}
