package command

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/textfile"
	"github.com/simnode/simnode/usage"
)

func (e *Env) submitCommand() *cobra.Command {
	f := e.NewRunFlags()
	name := ""
	watch := false
	maxNodes := Count{Most: control.MaxMembers}
	design, once := NewSweepFlags(), false
	f.nodes.Most, f.keep.Most = node.MaxRegions, control.MostKept
	cmd := &cobra.Command{
		Use:   "submit FILE [flags]",
		Short: "Submit a scenario to a cluster",
		Long: `Validates the scenario in FILE, bundles it with the files it reads, submits it to a cluster and prints the job ID.
With --watch, follows the job until it finishes; Ctrl-C stops watching and leaves the job running.

A scenario with a sweep section, or any with --replications, --vary or --fork, is submitted as a sweep: the nodes
share its runs, and the results are those of the sweep command. --once submits a single run instead.

With --from NAME, resumes a run from the cluster's archive instead, on any number of nodes and regions. It uses
the newest checkpoint, or the one selected with NAME@NUMBER; simnode archives lists the runs. With a
later --end, a finished run continues too.

Results do not depend on nodes, regions, workers or checkpoints. A job that loses a node resumes on the
remaining nodes from its last checkpoint, or from the beginning if it has none.

` + strings.Replace(watchCodes, "bad usage", "bad usage or scenario", 1),
		Args:              submitted,
		ValidArgsFunction: ScenarioFiles,
	}
	flags := cmd.Flags()
	flags.StringVar(&name, "name", "", "display `NAME` of the job (default: derived from FILE)")
	f.AddOverrides(flags)
	f.addRecord(cmd)
	addAgentShorthands(flags)
	flags.Var(&f.regions, "regions", "number of regions (default: two per worker; 1 with zero lookahead or in a sweep)")
	flags.Var(&f.nodes, "nodes", "least number of nodes for the job (default 1, once the cluster has had its expected size)")
	flags.Var(&maxNodes, "max-nodes", "greatest number of nodes for the job (default: as many as pay)")
	flags.Var(&f.workers, "workers", "number of regions, or runs of a sweep, each node runs in parallel (default: its number of CPUs)")
	f.addTuning(flags, defaultOfSubmit)
	f.addSchedule(flags)
	f.addParticipants(flags)
	flags.StringVar(&f.From, "from", "", "resume archived run `NAME`; NAME@N selects checkpoint N")
	design.AddDesign(flags)
	flags.StringVar(&design.Spec.From, "fork", "", "start every run of a sweep from the newest checkpoint in `DIR`, or from DIR@N or DIR@TIME")
	flags.StringSliceVar(&f.NodesBuilds, "nodes-build", nil,
		"run your own model as the nodes have it, if they have `BUILD` and not this program; a refusal names that build")
	flags.BoolVar(&once, "once", false, "submit a single run even if the scenario has a sweep section")
	flags.Var((*priority)(&f.Priority), "priority",
		"priority from -1000 to 1000: a higher-priority job runs first, and takes nodes from jobs of lower priority (default 0)")
	flags.Func("time-limit",
		"stop the job, with its results so far, after it has used the nodes for wall time `T` (default: no limit)", f.parseTimeLimit)
	flags.BoolVar(&watch, "watch", false, "follow the job until it finishes and print its summary instead of its ID")
	flags.BoolVar(&f.quiet, "no-progress", false, "do not show progress with --watch")
	flags.StringVar(&f.Out, "out", "", "with --watch, download the results to `DIR` when the job has finished")
	flags.StringVar(&f.Key, "job-key", "", "make retries safe: if the cluster has a job with key `K`, use that one; "+
		"--key K does the same unless --cert or SIMNODE_CERT is set")
	e.AddSummaryFlags(cmd)
	client := e.clientFlags(cmd)
	client.addWait(flags, "the cluster to become available")
	submit := func(ctx context.Context, c *api.Client, cf *clientFlags, args []string) error {
		if len(args) > 0 {
			f.File = e.Locate(args[0])
		}
		if err := f.Parse(flags); err != nil {
			return err
		}
		f.MaxNodes = maxNodes.N
		f.Notify = e.Notify
		f.Warn = e.Warn
		e.refuseIfStrict(&f.Options)
		f.Patience = cf.wait
		if err := e.BeginRepeat(f, design, f.Out, true); err != nil {
			return err
		}
		job, err := e.submitJob(cmd, c, name, f, design, once)
		switch {
		case err != nil:
			return err
		case watch:
			p := e.NewProgress(f.quiet)
			if !f.quiet {
				p.Say(submittedText(job.ID, f.Key))
			}
			return e.watch(ctx, job, f.File, cf.format.Text, f.Out, p)
		case cf.format.Text == "json":
			return e.PrintJSON(map[string]string{"job": job.ID})
		}
		return e.Printf("%s\n", summary.OneLine(job.ID))
	}
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		if err := cmp.Or(NotEmpty(flags, "job-key", "key"), checkOut(flags, f.Out, watch)); err != nil {
			return err
		}
		if isJobKey(flags, client.key) {
			f.Key = client.key
			client.key = ""
			flags.Lookup("key").Changed = false
		}
		return client.call(cmd, args, submit)
	})
	return cmd
}

// submittedText announces a job. The cluster does not say whether a job with a key is new.
func submittedText(id, key string) string {
	if key == "" {
		return summary.OneLine(id) + " submitted"
	}
	return fmt.Sprintf("%s submitted with the key %q, now or earlier", summary.OneLine(id), key)
}

// priority is the value of --priority.
type priority int

func (p *priority) String() string { return "" }
func (p *priority) Type() string   { return "N" }

func (p *priority) Set(text string) error {
	n, err := strconv.Atoi(text)
	if err != nil || n < -control.MaxPriority || n > control.MaxPriority {
		return fmt.Errorf("use a whole number from %d to %d; higher priorities run first", -control.MaxPriority, control.MaxPriority)
	}
	*p = priority(n)
	return nil
}

func (f *RunFlags) parseTimeLimit(text string) error {
	d, err := sim.ParseDuration(text)
	if err != nil || d <= 0 || time.Duration(d) > control.MaxTimeLimit {
		return errors.New("use a wall time with its unit, such as 90m or 2h, of at most 100 years")
	}
	f.TimeLimit = time.Duration(d)
	return nil
}

// isJobKey reports whether --key is a job key rather than a private key. A private key needs a
// certificate, and names a key file.
func isJobKey(flags *pflag.FlagSet, key string) bool {
	if !flags.Changed("key") || flags.Changed("job-key") || flags.Changed("cert") || os.Getenv("SIMNODE_CERT") != "" {
		return false
	}
	data, _ := textfile.ReadFile(key)
	return !bytes.Contains(data, []byte("PRIVATE KEY"))
}

// checkOut rejects an unusable --out before the job is submitted, rather than after it has run.
func checkOut(flags *pflag.FlagSet, out string, watch bool) error {
	switch {
	case flags.Changed("out") && !watch:
		return usage.Errorf("--out needs --watch; without it, fetch the files later with results --out")
	case out == "" || archive.IsURL(out):
		return nil
	}
	lock, err := saved.LockOutput(out)
	if err != nil {
		return err
	}
	return lock.Close()
}

// submitted accepts a scenario as the only argument, or no argument with --from.
func submitted(cmd *cobra.Command, args []string) error {
	flags := cmd.Flags()
	if !flags.Changed("from") {
		return OneFile(cmd, args)
	}
	if len(args) > 0 {
		return fmt.Errorf("specify either a scenario (%q) or --from, not both", args[0])
	}
	fixed := append(setting.NamesWith(setting.ChangesOutput), "inputs", "agents", "agent-sample", "set")
	fixed = slices.DeleteFunc(fixed, func(name string) bool { return name == "end" })
	if name := FirstGiven(flags, fixed...); name != "" {
		return fmt.Errorf("--%s cannot be used with --from: the run keeps its original settings", name)
	}
	return nil
}
