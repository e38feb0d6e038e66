//go:build !nok8s

package k8scmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/cli/internal/repeat"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/k8s"
	"github.com/simnode/simnode/k8s/client"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// kubeFlags holds the flags that select a Kubernetes cluster.
type kubeFlags struct{ client.Options }

// newKubeFlags adds the flags that select a cluster, and --namespace unless the command has it.
func newKubeFlags(cmd *cobra.Command) *kubeFlags {
	f, flags := &kubeFlags{}, cmd.Flags()
	flags.StringVar(&f.Kubeconfig, "kubeconfig", "", "kubeconfig `FILE` (default KUBECONFIG, or ~/.kube/config)")
	flags.StringVar(&f.Context, "context", "", "`NAME` of a context in the kubeconfig (default: the current one)")
	if flags.Lookup("namespace") == nil {
		flags.StringP("namespace", "n", "", "Kubernetes `NAMESPACE` (default: from the current context)")
	}
	return f
}

// open creates a client that prints its notifications through say.
func (f *kubeFlags) open(cmd *cobra.Command, say func(string)) (*client.Client, error) {
	if err := command.NotEmpty(cmd.Flags(), "kubeconfig", "context", "namespace"); err != nil {
		return nil, err
	}
	f.Namespace = cmd.Flags().Lookup("namespace").Value.String()
	f.Notify = say
	c, err := client.Open(f.Options)
	if err == nil {
		c.Kubectl = strings.Join(append([]string{"kubectl"}, f.clusterFlags()...), " ")
	}
	return c, err
}

// clusterFlags returns the flags that chose the cluster, quoted for a shell.
func (f *kubeFlags) clusterFlags() (words []string) {
	for _, flag := range [][2]string{{"--context", f.Context}, {"--kubeconfig", f.Kubeconfig}} {
		if flag[1] != "" {
			words = append(words, flag[0], usage.Quote(flag[1]))
		}
	}
	return words
}

// k8sHint returns a k8s command line for the same cluster and namespace, ready to paste.
func (e *env) k8sHint(f *kubeFlags, words ...string) string {
	if f.Namespace != "" {
		words = append(words, "--namespace", usage.Quote(f.Namespace))
	}
	return e.Program + " k8s " + strings.Join(append(words, f.clusterFlags()...), " ")
}

func (e *env) k8sRunCommand() *cobra.Command {
	out, quiet := "", false
	order := new(study.Order)
	cmd := &cobra.Command{
		Use:   "run FILE [flags]",
		Short: "Run a scenario or a sweep on Kubernetes and fetch its results",
		Long: `Applies the manifests of k8s render with kubectl's kubeconfig, follows the job, fetches its results and prints its summary.

Ctrl-C leaves the job running, and k8s results --wait follows it again. The same command continues it after k8s stop.

The name stands for a study, which outlasts its Job. With another image, other resources, ranks or replications,
with a later end of a run, or after a failure, the command replaces the Job and continues the study. More --parts or
another --parallelism need no new Job. Another scenario, seed or --set is refused, unless a sweep has ended or stopped:
a new sweep then starts. --fresh starts over.

After an edit of your own Go model, the command computes anew and keeps the stored work aside; --resume uses that work.
A study that is still running with another program is left alone, and so is another user's without --take-over.

The pods refuse to run if the image has another model than this program. With --build DIR, the main package in DIR is
compiled, takes over this command, and travels to the pods through the store, so any image of simnode will do.

Exit codes: 0 done, 1 the run failed, 2 bad usage or scenario, 3 the API server is unreachable,
75 the job was stopped and can be continued, 130 interrupted.`,
		Args:              command.OneFile,
		ValidArgsFunction: command.ScenarioFiles,
	}
	f := e.releaseFlags(cmd)
	format := command.FormatFlag(cmd)
	e.AddSummaryFlags(cmd)
	f.design.AddRunsCSV(cmd.Flags())
	cmd.Flags().StringVar(&out, "out", "", "fetch the results to `DIR` (default out/NAME)")
	cmd.Flags().BoolVar(&quiet, "no-progress", false, "do not show progress")
	cmd.Flags().BoolVar(&order.Fresh, "fresh", false, "delete the checkpoints and results of this study and start over")
	cmd.Flags().BoolVar(&order.TakeOver, "take-over", false, "replace the study even if it is another user's")
	e.k8sClientCommand(cmd, func(ctx context.Context, c *client.Client, kube *kubeFlags, args []string) error {
		if err := command.NotEmpty(cmd.Flags(), "out"); err != nil {
			return err
		}
		if f.resume && order.Fresh {
			return usage.Errorf("--resume uses the stored work, and --fresh deletes it: use only one")
		}
		f.namespace, f.run.Out = c.Namespace, out
		order.Command = func(words ...string) string { return e.k8sHint(kube, words...) }
		f.base.client = c
		defer f.base.close()
		r, err := e.release(cmd, f, args)
		if err != nil {
			return err
		}
		if out != "" { // detect an unusable directory before the run, not after it
			lock, err := saved.LockOutput(out)
			if err != nil {
				return err
			}
			lock.Close()
		}
		if err := e.BeginRepeat(f.run, f.design, cmp.Or(out, filepath.Join("out", r.Name)), true); err != nil {
			return err
		}
		if err := e.startRelease(ctx, c, order, r, f, kube.Notify); err != nil {
			return err
		}
		j, err := c.FollowOrder(ctx, order, r.Name, !quiet)
		if err == nil {
			err = e.k8sResults(ctx, c, order, j, out, format.Text)
		}
		if err == nil {
			err = f.design.WriteRunsCSV(resultsDir(out, j))
		}
		if errors.Is(err, context.Canceled) || errors.As(err, new(*client.UnreachableError)) {
			kube.Notify(e.leftRunning(kube, r.Name, out))
		}
		return err
	})
	return e.addBuildFlags(cmd, &f.build)
}

// leftRunning says how to return to a job that a command has ceased to follow. Unlike k8s run, that
// command works whatever has been edited meanwhile.
func (e *env) leftRunning(kube *kubeFlags, name, out string) string {
	follow := []string{"results", name, "--wait"}
	if out != "" {
		follow = append(follow, "--out", usage.Quote(out))
	}
	return fmt.Sprintf("job %s stays on the cluster; follow it with: %s; or stop it with: %s",
		name, e.k8sHint(kube, follow...), e.k8sHint(kube, "stop", name))
}

// planUpload gives a bundle that is too large for a ConfigMap its place in the store. It returns
// nil for any other bundle. args are those of an existing job.
func (r *k8sRelease) planUpload(name string, args []string) (*client.Upload, error) {
	if !r.tooLarge {
		return nil, nil
	}
	dir, err := uploadDir(r.packed, args)
	if err != nil {
		return nil, err
	}
	upload := &client.Upload{Name: dir + name + ".simnode", Data: r.packed, Tables: r.tables}
	k8s.Set(r.Values, "scenario.location", r.path()+"/"+upload.Name)
	return upload, nil
}

func (e *env) k8sResultsCommand() *cobra.Command {
	out, waits := "", false
	cmd := &cobra.Command{
		Use:   "results NAME [flags]",
		Short: "Fetch the results of a job on Kubernetes from its store",
		Long: `Fetches the files of a finished run or sweep from its store, and prints its summary. The job may also have been
created with k8s render or Helm. If it failed, the exit code is that of its run. For a job that has failed or is
stopped, the command fetches the results of the last job that finished at the same path, and still fails. After
simnode stop, it fetches the results so far and exits with 130. With --wait, it first follows the job until it ends.

A sweep that is not done gives the partial results of its stored runs, and is not disturbed. The command still fails.

` + k8sGoneHelp + k8sCodes,
		Args: oneRelease,
	}
	format, store := command.FormatFlag(cmd), newStoreFlags(cmd, true)
	e.AddSummaryFlags(cmd)
	design := command.NewSweepFlags()
	design.AddRunsCSV(cmd.Flags())
	cmd.Flags().StringVar(&out, "out", "", "fetch the results to `DIR` (default out/NAME)")
	cmd.Flags().BoolVar(&waits, "wait", false, "wait for the job to end, and show its progress")
	return e.k8sClientCommand(cmd, func(ctx context.Context, c *client.Client, kube *kubeFlags, args []string) error {
		if err := cmp.Or(command.NotEmpty(cmd.Flags(), "out", "runs-csv"), design.CheckRunsCSV()); err != nil {
			return err
		}
		j, err := store.inspect(ctx, c, args[0])
		if err != nil {
			return err
		}
		if cmd.Flags().Changed("runs-csv") && j.Shape != "sweep" {
			return usage.Errorf("--runs-csv does not apply to job %s, which is a single run: omit it", j.Name)
		}
		if waits && !j.Gone && j.State != client.Done && j.State != client.Failed {
			if j, err = c.Follow(ctx, j.Name, true); err != nil {
				return err
			}
		}
		if j.State != client.Failed {
			for _, m := range j.Messages {
				e.Notify(m)
			}
		}
		if lack := e.lackOfResults(kube, j); lack != nil {
			return errors.Join(e.fetchInsteadOfResults(ctx, c, j, resultsDir(out, j), format.Text, design), lack)
		}
		if err := e.k8sResults(ctx, c, nil, j, out, format.Text); err != nil {
			return err
		}
		return design.WriteRunsCSV(resultsDir(out, j))
	})
}

// lackOfResults says why a job has no results of its own, or returns nil if it may have some.
func (e *env) lackOfResults(kube *kubeFlags, j *client.Job) error {
	switch {
	case j.State == client.Done, j.State == client.Failed && j.ExitCode == command.Interrupted:
		return nil
	case j.State == client.Failed:
		return failureOf(j)
	case j.Gone:
		return fmt.Errorf("the work of job %s is %s and has no final results yet; k8s run with the same store and path continues it", j.Name, j.State)
	case j.State == client.Stopped:
		return fmt.Errorf("job %s is stopped and has no final results yet; the k8s run command that started it continues it", j.Name)
	}
	return fmt.Errorf("job %s is %s and has no final results yet; add --wait, or see %s", j.Name, j.State, e.k8sHint(kube, "status", j.Name))
}

// fetchInsteadOfResults fetches what there is of a job that has no results: those of an earlier job,
// and the partial ones of a sweep. It prints only the first summary. The command must fail all the
// same, so that no script takes these files for the job's results.
func (e *env) fetchInsteadOfResults(
	ctx context.Context, c *client.Client, j *client.Job, dir, format string, design *command.SweepFlags,
) error {
	if j.State == client.Failed {
		defer e.hintRestart(nil, j)
	}
	// A helper pod could not restore a run that needs the memory of several ranks.
	if j.Shape == "run" && (j.State == client.Running || j.State == client.Stopped) {
		e.Notify("for the results so far, fetch the latest checkpoint with k8s checkpoint, " +
			"and pass its directory to simnode results")
	}
	hasEarlier, err := e.fetchEarlierResults(ctx, c, j, dir, format, design)
	if err != nil {
		return err
	}
	text, dir, err := c.FetchSoFar(ctx, j, dir)
	if err != nil || text == nil {
		return err
	}
	e.Notify(fmt.Sprintf("%s has the partial results of job %s", dir, j.Name))
	if hasEarlier {
		return nil
	}
	return cmp.Or(e.printFetchedSweep(ctx, text, dir, format, nil), design.WriteRunsCSV(dir))
}

// fetchEarlierResults fetches the results that an earlier job has left at the place of a failed or
// stopped job, and reports whether there are any.
func (e *env) fetchEarlierResults(
	ctx context.Context, c *client.Client, j *client.Job, dir, format string, design *command.SweepFlags,
) (found bool, err error) {
	if j.State != client.Failed && j.State != client.Stopped {
		return false, nil
	}
	c.ReadStore(ctx, j)
	if j.Stored == nil || (!j.Stored.HasResults && j.Stored.State != client.Done) {
		return false, nil
	}
	earlier := *j
	earlier.Shape = j.Stored.Shape
	e.Notify(fmt.Sprintf("job %s has no results of its own: fetching those of the last job that "+
		"finished at its path to %s", j.Name, dir))
	err = e.fetchK8sResults(ctx, c, &earlier, dir, format)
	if err == nil && earlier.Shape == "sweep" {
		err = design.WriteRunsCSV(dir)
	}
	return true, err
}

// resultsDir returns --out or its default.
func resultsDir(out string, j *client.Job) string { return cmp.Or(out, filepath.Join("out", j.Name)) }

// k8sResults fetches and prints the results of a job that has ended, or returns an error that
// explains why it has none. order is nil unless this command has started or attached to the job.
func (e *env) k8sResults(ctx context.Context, c *client.Client, order *study.Order, j *client.Job, dir, format string) error {
	dir = resultsDir(dir, j)
	switch {
	case j.State == client.Stopped:
		return &session.StoppedError{State: "job " + j.Name + " is stopped", Command: sameCommand(order)}
	case j.State == client.Done:
		return e.fetchK8sResults(ctx, c, j, dir, format)
	case j.ExitCode != command.Interrupted:
		e.hintRestart(order, j)
		return failureOf(j)
	}
	if err := e.fetchK8sResults(ctx, c, j, dir, format); err != nil {
		if ctx.Err() != nil || errors.As(err, new(*client.UnreachableError)) {
			return err
		}
		e.Notify(err.Error())
		e.hintRestart(order, j)
		return failureOf(j)
	}
	e.hintRestart(order, j)
	return &command.ExitError{
		Err:  fmt.Errorf("job %s was stopped early by simnode stop; %s contains its results so far", j.Name, dir),
		Code: command.Interrupted,
	}
}

func (e *env) fetchK8sResults(ctx context.Context, c *client.Client, j *client.Job, dir, format string) error {
	var author *study.Program
	askAuthor := func(ask study.Ask) (err error) {
		if j.State == client.Done {
			author = new(study.Program)
			err = ask(author, "program-of", j.Shape, j.Results)
		}
		return err
	}
	text, err := c.FetchAfter(ctx, askAuthor, j, dir)
	if err != nil {
		return err
	}
	if j.Shape != "sweep" {
		s, err := summary.Parse(text)
		if err != nil {
			return err
		}
		s.AddWarnings(e.authorWarnings(s.Model, author)...)
		err = e.ToPrint(s, format).Print(e.Stdout, e.SummaryFormat(format))
		return cmp.Or(err, e.EndRun(ctx, s, repeat.Results{Where: dir}))
	}
	return e.printFetchedSweep(ctx, text, dir, format, author)
}

// printFetchedSweep prints the summary of a sweep whose results are in dir. author may be nil.
func (e *env) printFetchedSweep(ctx context.Context, text []byte, dir, format string, author *study.Program) error {
	var s sweep.Summary
	if err := json.Unmarshal(text, &s); err != nil {
		return fmt.Errorf("%s is not the summary of a sweep: %w", filepath.Join(dir, summary.File), err)
	}
	s.AddWarnings(e.authorWarnings(s.Model, author)...)
	err := e.PrintSweep(&s, format)
	if err == nil && format != "json" {
		err = cmp.Or(e.Printf("\n%s has %s\n", dir, strings.Join(s.Files(), ", ")), e.NameReport(dir))
	}
	return cmp.Or(err, e.EndSweep(ctx, &s, repeat.Results{Where: dir}))
}

// failureOf returns the error of a failed job.
func failureOf(j *client.Job) error {
	code := command.Failed
	if slices.Contains([]int{command.BadUsage, command.Interrupted}, j.ExitCode) {
		code = j.ExitCode
	}
	why := j.Reason
	if why == "" && len(j.Messages) > 0 {
		why = j.Messages[0]
	}
	return &command.ExitError{Err: fmt.Errorf("job %s failed: %s", j.Name, cmp.Or(why, "no reason was recorded")), Code: code}
}
