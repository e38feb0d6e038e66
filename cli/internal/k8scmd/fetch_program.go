//go:build !nok8s

package k8scmd

import (
	"cmp"
	"context"
	"debug/buildinfo"
	"fmt"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/k8s/client"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

func (e *env) k8sProgramCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "program NAME [BUILD] [flags]",
		Short: "Fetch the program of a job on Kubernetes, to repeat its results",
		Long: `Fetches the executables that --build has put into the store of a run or a sweep, checks their hashes, and says how
to repeat the study. It takes BUILD, or else the programs that computed the results, or without results the newest.

` + k8sGoneHelp + k8sCodes,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) != 2 {
				return oneRelease(cmd, args)
			}
			return nil
		},
	}
	store := newStoreFlags(cmd, true)
	out := cmd.Flags().String("out", "", "new directory `DIR` (default out/NAME-program)")
	fetch := func(ctx context.Context, c *client.Client, _ *kubeFlags, args []string) error {
		if err := command.NotEmpty(cmd.Flags(), "out"); err != nil {
			return err
		}
		j, err := store.locate(ctx, c, args[0])
		if err != nil {
			return err
		}
		dir := cmp.Or(*out, filepath.Join("out", j.Name+"-program"))
		fetched, err := c.FetchPrograms(ctx, j, strings.Join(args[1:], ""), dir)
		if err != nil {
			return err
		}
		return e.Printf("%s", summary.Printable(describeFetched(j.Name, fetched)))
	}
	return e.k8sClientCommand(cmd, fetch)
}

// describeFetched lists the executables of a job, each with the command that repeats the study.
func describeFetched(job string, f client.Fetched) string {
	var b strings.Builder
	results := filepath.Join("out", job)
	for _, file := range f.Files {
		role := "computed the stored results"
		if !file.IsOfResults {
			role = "did not compute the stored results, if there are any"
		}
		platform := platformOf(file.Path)
		fmt.Fprintf(&b, "%s is build %s for %s, whose program %s\n", file.Path, file.Build, platform, role)
		where := "repeat the study with"
		if platform != runtime.GOOS+"/"+runtime.GOARCH {
			where = "on such a machine, " + where
		}
		variable := ""
		if len(file.Program) > 1 { // The results name all these builds, and so must a repeat.
			variable = version.BuildsVariable + "=" + usage.Quote(strings.Join(file.Program, ",")) + " "
		}
		fmt.Fprintf(&b, "  %s: %s%s %s %s --out %s\n",
			where, variable, usage.Quote(file.Path), f.Shape, results, results+"-again")
	}
	if len(f.Lacking) > 0 {
		fmt.Fprintf(&b, "the store lacks build %s, which computed results too\n", strings.Join(f.Lacking, ", "))
	}
	fmt.Fprintf(&b, "%s stands for the directory to which k8s results fetches the results\n", results)
	return b.String()
}

// platformOf returns the system and the architecture of an executable, without starting it.
func platformOf(file string) string {
	info, err := buildinfo.ReadFile(file)
	if err != nil {
		return "an unknown platform"
	}
	settings := map[string]string{}
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	return settings["GOOS"] + "/" + settings["GOARCH"]
}

// storeExecutableCommand returns the command of "k8s store" that sends a program to its client.
func (e *env) storeExecutableCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "get-executable WHERE SHA256",
		Short: "Write a program of the place WHERE to standard output",
		Args:  cobra.ExactArgs(2),
		RunE: e.WrapRun(func(cmd *cobra.Command, args []string) error {
			return tablestore.SendExecutable(cmd.Context(), args[0], args[1], e.Stdout)
		}),
	}
}
