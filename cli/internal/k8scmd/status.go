//go:build !nok8s

package k8scmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/k8s/client"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

const k8sCodes = `Exit codes: 0 done, 1 the job's state does not allow it, 2 bad usage, unknown job or missing permission,
3 the API server is unreachable.`

// oneRelease accepts the name of a Kubernetes job as the only argument.
func oneRelease(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return fmt.Errorf("%s needs the name of a job, as listed by k8s status: %s", cmd.Name(), cmd.UseLine())
	}
	return command.AtMostOneName(cmd, args)
}

// k8sClientCommand gives cmd the Kubernetes flags, and makes it open a client and call run.
func (e *env) k8sClientCommand(cmd *cobra.Command, run func(context.Context, *client.Client, *kubeFlags, []string) error) *cobra.Command {
	kube := newKubeFlags(cmd)
	if cmd.ValidArgsFunction == nil {
		cmd.ValidArgsFunction = cobra.NoFileCompletions
	}
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		return e.withClient(cmd, kube, func(c *client.Client) error {
			return run(cmd.Context(), c, kube, args)
		})
	})
	return cmd
}

// withClient calls use with a client of the cluster that the flags select.
func (e *env) withClient(cmd *cobra.Command, kube *kubeFlags, use func(*client.Client) error) error {
	c, err := kube.open(cmd, e.NewProgress(true).Say)
	if err == nil {
		defer c.Close()
		err = use(c)
	}
	if errors.As(err, new(*client.UnreachableError)) {
		return &command.ExitError{Err: err, Code: command.Unreachable}
	}
	return err
}

func (e *env) k8sStatusCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "status [NAME] [flags]",
		Short: "List the jobs on Kubernetes, or show one with its pods",
		Long: `Lists the runs and sweeps in a namespace. With NAME, shows how far that job has come, what it is waiting for, and its
pods with their exit codes and termination messages. For a sweep that is not done, it adds what simnode status shows:
the runs of all parts, the time left and the estimates so far.

` + k8sGoneHelp + k8sCodes,
		Args: command.AtMostOneName,
	}
	format, store := command.FormatFlag(cmd), newStoreFlags(cmd, true)
	return e.k8sClientCommand(cmd, func(ctx context.Context, c *client.Client, _ *kubeFlags, args []string) error {
		if len(args) == 0 {
			if flag := command.FirstGiven(cmd.Flags(), store.names...); flag != "" {
				return usage.Errorf("--%s needs the name of a job; k8s list shows the contents of a store", flag)
			}
			return e.listK8sJobs(ctx, c, format.Text)
		}
		j, err := store.inspect(ctx, c, args[0])
		if err != nil {
			return err
		}
		if j.State == client.Stopped && j.Shape == "run" { // it has no pod to tell how far it has come
			c.ReadStore(ctx, j)
		}
		c.ReadSweep(ctx, j)
		if format.Text == "json" {
			return e.PrintJSON(j)
		}
		if err := e.showK8sJob(j); err != nil || j.Sweep == nil {
			return err
		}
		var whole sweep.Status
		if err := json.Unmarshal(j.Sweep, &whole); err != nil {
			return fmt.Errorf("the status of the sweep cannot be read: %w", err)
		}
		fmt.Fprintln(e.Stdout)
		return whole.Print(e.Stdout)
	})
}

func (e *env) listK8sJobs(ctx context.Context, c *client.Client, format string) error {
	jobs, err := c.List(ctx)
	switch {
	case err != nil:
		return err
	case format == "json":
		return e.PrintJSON(map[string]any{"jobs": jobs})
	case len(jobs) == 0:
		return e.Printf("no jobs in namespace %s; k8s list shows what earlier jobs have stored\n", c.Namespace)
	}
	rows := [][]string{{"NAME", "SHAPE", "STATE", "ACTIVE", "DONE", "CREATED", "OWNER"}}
	for _, j := range jobs {
		rows = append(rows, []string{j.Name, j.Shape, string(j.State), strconv.Itoa(j.Active), fmt.Sprintf("%d/%d", j.Succeeded, j.Ranks), command.Stamp(j.Created), string(j.Owner)})
	}
	return e.Table(rows)
}

func (e *env) showK8sJob(j *client.Job) error {
	facts := [][]string{{"job", j.Name}, {"namespace", j.Namespace}, {"shape", j.Shape}, {"state", string(j.State)}}
	if j.Gone {
		facts[0][1] += " (deleted; this status comes from its store)"
	} else {
		facts = append(facts, []string{j.Unit() + "s", fmt.Sprintf("%d, %d active, %d done", j.Ranks, j.Active, j.Succeeded)}, []string{"created", command.Stamp(j.Created)})
	}
	if j.Progress != "" && j.Sweep == nil {
		facts = append(facts, []string{"progress", j.Progress})
	}
	if j.Stored != nil && j.Stored.CheckpointAt != "" {
		facts = append(facts, []string{"checkpoint", "at " + j.Stored.CheckpointAt})
	}
	if j.Owner != "" {
		facts = append(facts, []string{"owner", string(j.Owner)})
	}
	facts = append(facts, []string{"results", j.Results})
	if j.Stored != nil {
		facts = append(facts, []string{"stored", storedSize(j.Stored)})
	}
	for _, m := range j.Messages {
		facts = append(facts, []string{"why", e.Named(m)})
	}
	if j.Reason != "" && !slices.Contains(j.Messages, j.Reason) {
		for line := range strings.Lines(e.Named(j.Reason)) {
			facts = append(facts, []string{"why", strings.TrimSpace(line)})
		}
	}
	if err := e.Table(facts); err != nil || len(j.Pods) == 0 {
		return err
	}
	rows := [][]string{{strings.ToUpper(j.Unit()), "POD", "STATE", "NODE", "EXIT", "MESSAGE"}}
	for _, p := range j.Pods {
		exit := ""
		if p.ExitCode != nil {
			exit = strconv.Itoa(*p.ExitCode)
		}
		state := string(p.State)
		if p.Lost {
			state = "lost"
		}
		rows = append(rows, []string{strconv.Itoa(p.Rank), p.Name, state, p.Node, exit, strings.ReplaceAll(e.Named(p.Why()), "\n", "; ")})
	}
	fmt.Fprintln(e.Stdout)
	return e.Table(rows)
}

// checkOwner refuses to do what verb says to the study of another user.
func checkOwner(ctx context.Context, c *client.Client, j *client.Job, verb string) error {
	if j.Owner == "" {
		return nil
	}
	user, err := c.User(ctx)
	if err != nil || j.Owner.Admits(user) {
		return err
	}
	return usage.Errorf("job %s in namespace %s belongs to %s, and you are %s, so it stays as it is: "+
		"add --take-over if you mean to %s it", j.Name, j.Namespace, j.Owner, user, verb)
}

func (e *env) k8sStopCommand() *cobra.Command {
	remove := false
	cmd := &cobra.Command{
		Use:   "stop NAME [flags]",
		Short: "Stop a job on Kubernetes with a checkpoint, or delete it",
		Long: `Suspends a job and waits until its pods have saved their work. To continue the job, repeat the k8s run command that
started it.

--delete also removes the job and the other objects of its release. The claim stays, with the checkpoints and results;
k8s delete removes those.

` + k8sCodes,
		Args: oneRelease,
	}
	cmd.Flags().BoolVar(&remove, "delete", false, "remove the job and its other objects, but not the claim")
	takesOver := cmd.Flags().Bool("take-over", false, "stop the job even if it is another user's")
	return e.k8sClientCommand(cmd, func(ctx context.Context, c *client.Client, _ *kubeFlags, args []string) error {
		// Without a Job, the command itself says what is wrong.
		if j, err := c.Status(ctx, args[0]); err == nil && !*takesOver {
			if err := checkOwner(ctx, c, j, "stop"); err != nil {
				return err
			}
		}
		if remove {
			removed, err := c.Delete(ctx, args[0])
			if err == nil {
				err = e.Printf("deleted %s\nthe store keeps the checkpoints and results\n", summary.OneLine(strings.Join(removed, ", ")))
			}
			return err
		}
		state, err := c.Stop(ctx, args[0])
		if err != nil {
			return err
		}
		next := "--delete removes it"
		if state == client.Stopped {
			next = "continue it with the k8s run command that started it"
		}
		return e.Printf("job %s is %s; %s\n", args[0], state, next)
	})
}
