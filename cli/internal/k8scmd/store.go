//go:build !nok8s

package k8scmd

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/k8s/client"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

const k8sGoneHelp = `If the Job has been deleted, the command looks for its data in the claim NAME-store. For another store, pass the
same --claim or --store, and --path, as for k8s run.

`

// storeFlags holds the flags that lead to a store without a Job.
type storeFlags struct {
	k8sFlags
	flags *pflag.FlagSet
	names []string
}

// newStoreFlags adds the flags that lead to a store and, if place is set, to a place in it.
func newStoreFlags(cmd *cobra.Command, place bool) *storeFlags {
	f := &storeFlags{flags: cmd.Flags()}
	own := pflag.NewFlagSet("", pflag.ContinueOnError)
	own.SortFlags = false
	own.String("claim", "", "`NAME` of the claim used as the store")
	own.String("store", "", "`URL` of the object store")
	own.String("store-secret", "", "`NAME` of a Secret with the credentials for --store")
	if place {
		own.String("path", "", "path `PLACE` within the store (default: the job's)")
	}
	own.String("image", "", "container `IMAGE` of the pod that reads the store (default: the job's, or SIMNODE_IMAGE)")
	own.StringArrayVar(&f.files, "values", nil, "YAML `FILE` with values of the Helm chart for that pod (repeatable)")
	own.StringArrayVar(&f.values, "value", nil, "set a value of the Helm chart with `key=value`, such as serviceAccountName=sim (repeatable)")
	own.VisitAll(func(flag *pflag.Flag) { f.names = append(f.names, flag.Name) })
	f.flags.AddFlagSet(own)
	return f
}

func (f *storeFlags) access() (client.Access, error) {
	values, err := f.chartValues(f.flags)
	a := client.Access{Values: values, DefaultImage: os.Getenv("SIMNODE_IMAGE")}
	// The variable must not replace the image with which the job is known to work.
	if !f.flags.Changed("image") && values["image"] == a.DefaultImage {
		delete(values, "image")
	}
	return a, err
}

func (f *storeFlags) locate(ctx context.Context, c *client.Client, name string) (*client.Job, error) {
	access, err := f.access()
	if err != nil {
		return nil, err
	}
	return c.Locate(ctx, name, access)
}

// inspect returns the status of a job, from its store if need be.
func (f *storeFlags) inspect(ctx context.Context, c *client.Client, name string) (*client.Job, error) {
	j, err := f.locate(ctx, c, name)
	if err != nil {
		return nil, err
	}
	return j, c.Inspect(ctx, j)
}

func storedSize(s *client.Stored) string {
	return fmt.Sprintf("%s in %s", bytesize.Format(uint64(max(s.Bytes, 0))), wording.Counted(s.Files, "file"))
}

func (e *env) k8sCheckpointCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "checkpoint NAME [flags]",
		Short: "Fetch a checkpoint of a run on Kubernetes, to fork or resume it",
		Long: `Fetches one checkpoint of a run from its store, with the scenario and its tables. The run may still be going on.
The new directory is an archive for sweep --from, submit --fork, resume and results.

` + k8sGoneHelp + k8sCodes,
		Args: oneRelease,
	}
	store := newStoreFlags(cmd, true)
	at := cmd.Flags().String("at", "latest", "the `CHECKPOINT`: its number, or its time such as 30d")
	out := cmd.Flags().String("out", "", "new directory `DIR` (default out/NAME-checkpoint)")
	fetch := func(ctx context.Context, c *client.Client, _ *kubeFlags, args []string) error {
		if err := command.NotEmpty(cmd.Flags(), "out"); err != nil {
			return err
		}
		j, err := store.locate(ctx, c, args[0])
		if err != nil {
			return err
		}
		dir := cmp.Or(*out, filepath.Join("out", j.Name+"-checkpoint"))
		m, err := c.FetchCheckpoint(ctx, j, *at, dir)
		if err != nil {
			return explainMissing(j, err)
		}
		return e.Printf("%s has checkpoint %d at %v; fork it with: %s sweep FILE --from %s@%[2]d\n",
			dir, m.Number, m.At, e.Program, usage.Quote(dir))
	}
	return e.k8sClientCommand(cmd, fetch)
}

func (e *env) k8sListCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "list [flags]",
		Short: "List the runs and sweeps in the stores on Kubernetes",
		Long: `Lists the runs and sweeps in stores, whether or not their Jobs still exist. It searches the claims that simnode has
created in the namespace and the stores of its jobs, or only the store specified with --claim or --store. It starts
a short-lived pod for each store. SIZE includes the programs of --build that a study keeps.

Exit codes: 0 done, 1 a store cannot be read, 2 bad usage or missing permission, 3 the API server is unreachable.`,
		Args: command.NoArguments,
	}
	format, store := command.FormatFlag(cmd), newStoreFlags(cmd, false)
	return e.k8sClientCommand(cmd, func(ctx context.Context, c *client.Client, _ *kubeFlags, _ []string) error {
		access, err := store.access()
		if err != nil {
			return err
		}
		all, unread := c.Survey(ctx, access)
		switch {
		case len(all) == 0 && unread != nil:
		case format.Text == "json":
			err = e.PrintJSON(map[string]any{"stored": all})
		case len(all) == 0:
			_, err = fmt.Fprintln(e.Stdout, "no stored runs or sweeps; use --claim or --store for another store")
		default:
			rows := [][]string{{"STORE", "PATH", "SHAPE", "STATE", "SIZE", "PROGRAMS", "LAST START", "OWNER", "USED BY"}}
			for _, w := range all {
				rows = append(rows, []string{
					w.Claim + w.URL, w.Path, w.Shape, string(w.State), bytesize.Format(uint64(max(w.Bytes, 0))),
					strconv.Itoa(w.Programs.Files), command.Stamp(w.Last.Started), string(w.Owner), strings.Join(w.Jobs, ","),
				})
			}
			err = e.Table(rows)
		}
		return cmp.Or(unread, err)
	})
}

func (e *env) k8sDeleteCommand() *cobra.Command {
	dryRun := false
	cmd := &cobra.Command{
		Use:   "delete NAME [flags]",
		Short: "Delete the checkpoints and results of a job on Kubernetes",
		Long: `Permanently deletes the checkpoints and results of a run or a sweep from its store, and then its Job if that still
exists. Nothing is deleted while pods are using that path. Other paths, other files and the claim itself are kept.
Large tables and programs go too, unless another run or sweep in the store uses them.

` + k8sGoneHelp + k8sCodes,
		Args: oneRelease,
	}
	format, store := command.FormatFlag(cmd), newStoreFlags(cmd, true)
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "only show what would be deleted")
	takesOver := cmd.Flags().Bool("take-over", false, "delete the study even if it is another user's")
	return e.k8sClientCommand(cmd, func(ctx context.Context, c *client.Client, _ *kubeFlags, args []string) error {
		j, err := store.locate(ctx, c, args[0])
		if err != nil {
			return err
		}
		if !dryRun && !*takesOver {
			if err := checkOwnerOfWork(ctx, c, j, "delete"); err != nil {
				return err
			}
		}
		erased, err := c.Erase(ctx, j, dryRun)
		switch {
		case erased == nil:
			return err
		case format.Text == "json":
			return cmp.Or(e.PrintJSON(erased), err)
		}
		_, unprinted := fmt.Fprint(e.Stdout, summary.Printable(describeErased(c, erased, dryRun)))
		return cmp.Or(err, unprinted)
	})
}

// checkOwnerOfWork refuses to delete or prune the study of another user, whose Job may be gone.
func checkOwnerOfWork(ctx context.Context, c *client.Client, j *client.Job, verb string) error {
	if j.Gone {
		if err := c.Inspect(ctx, j); err != nil {
			return err
		}
	}
	return checkOwner(ctx, c, j, verb)
}

func describeErased(c *client.Client, erased *client.Erased, dryRun bool) string {
	var b strings.Builder
	verb := "deleted"
	if dryRun {
		verb = "would delete"
	}
	if s := erased.Stored; s == nil {
		fmt.Fprintf(&b, "nothing is stored at %s\n", erased.Place)
	} else {
		fmt.Fprintf(&b, "%s the %s at %s (%s): %s\n", verb, s.Shape, erased.Place, s.State, storedSize(s))
		if s.Others > 0 {
			fmt.Fprintf(&b, "keeping %s there that simnode did not write\n", wording.Counted(s.Others, "file"))
		}
	}
	b.WriteString(sharedLine(verb, erased.Shared.Programs, "executable"))
	b.WriteString(sharedLine(verb, erased.Shared.Tables, "large input file"))
	if len(erased.Objects) > 0 {
		fmt.Fprintf(&b, "%s %s\n", verb, strings.Join(erased.Objects, ", "))
	}
	if erased.OwnClaim != "" {
		fmt.Fprintf(&b, "the claim is kept; if nothing else needs it: %s delete pvc %s --namespace %s\n",
			c.Kubectl, erased.OwnClaim, c.Namespace)
	}
	return b.String()
}

// sharedLine says what becomes of some shared files, or is empty if there are none.
func sharedLine(verb string, files tablestore.Amount, noun string) string {
	if files.Files == 0 {
		return ""
	}
	return fmt.Sprintf("%s %s that no other study uses: %s\n",
		verb, wording.Counted(files.Files, noun), bytesize.Format(uint64(max(files.Bytes, 0))))
}

// k8sStoreCommand returns the hidden command that the transfer pods of package k8s/client run.
func (e *env) k8sStoreCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "store", Short: "Work on a store, inside a pod", Hidden: true, Args: command.KnownCommand}
	add := func(verb, short string, run func(ctx context.Context, where string) error) {
		cmd.AddCommand(&cobra.Command{
			Use: verb + " WHERE", Short: short, Args: cobra.ExactArgs(1),
			RunE: e.WrapRun(func(cmd *cobra.Command, args []string) error { return run(cmd.Context(), args[0]) }),
		})
	}
	answer := func(v any, err error) error {
		if err != nil {
			return err
		}
		return e.PrintJSON(v)
	}
	cmd.AddCommand(&cobra.Command{
		Use: "wait", Short: "Do nothing until interrupted", Args: command.NoArguments,
		RunE: e.WrapRun(func(cmd *cobra.Command, _ []string) error {
			<-cmd.Context().Done()
			return nil
		}),
	})
	cmd.AddCommand(&cobra.Command{
		Use: "get WHERE [SHA256...]", Args: cobra.MinimumNArgs(1),
		Short: "Write the results in WHERE to standard output as a tar stream, without these tables",
		RunE: e.WrapRun(func(cmd *cobra.Command, args []string) error {
			return client.SendResults(cmd.Context(), args[0], args[1:], e.Stdout)
		}),
	})
	add("inputs", "List the large input files of the results in WHERE", func(ctx context.Context, where string) error {
		return answer(tablestore.LargeInputs(ctx, where))
	})
	add("put", "Store the file of the tar stream on standard input at WHERE", func(ctx context.Context, where string) error {
		return client.ReceiveFile(ctx, where, cmd.InOrStdin())
	})
	add("put-table", "Like put, for the table WHERE", func(ctx context.Context, where string) error {
		return client.ReceiveTable(ctx, where, cmd.InOrStdin())
	})
	cmd.AddCommand(&cobra.Command{
		Use: "get-checkpoint WHERE AT", Short: "Like get, for a checkpoint", Args: cobra.ExactArgs(2),
		RunE: e.WrapRun(func(cmd *cobra.Command, args []string) error {
			if err := client.SendCheckpoint(cmd.Context(), args[0], args[1], e.Stdout); err != nil {
				return fmt.Errorf("%w%s", err, diagnosis.Of(err).Line())
			}
			return nil
		}),
	})
	cmd.AddCommand(&cobra.Command{
		Use: "use WHERE FILES", Short: "Use shared files at the place WHERE, and list the missing ones",
		Args: cobra.ExactArgs(2),
		RunE: e.WrapRun(func(cmd *cobra.Command, args []string) error {
			return answer(tablestore.UseShared(cmd.Context(), args[0], args[1]))
		}),
	})
	add("tidy", "Delete the unused files of the shared place WHERE", func(ctx context.Context, where string) error {
		return answer(tablestore.TidyShared(ctx, where))
	})
	add("held-alone", "Measure the shared files that only the place WHERE uses", func(ctx context.Context, where string) error {
		return answer(tablestore.HeldAlone(ctx, where))
	})
	add("get-scenario", "Write the packed scenario WHERE in JSON", func(ctx context.Context, where string) error {
		return answer(readPacked(ctx, where))
	})
	cmd.AddCommand(e.programQuestions()...)
	cmd.AddCommand(e.sweepQuestions()...)
	cmd.AddCommand(e.storePruneCommand())
	add("list", "Describe the places below WHERE in JSON", func(ctx context.Context, where string) error {
		return answer(client.SurveyStore(ctx, where))
	})
	add("show", "Describe the place WHERE in JSON", func(ctx context.Context, where string) error {
		return answer(client.DescribePlace(ctx, where))
	})
	add("delete", "Delete the work at the place WHERE, and describe it in JSON", func(ctx context.Context, where string) error {
		return answer(client.ErasePlace(ctx, where))
	})
	return cmd
}
