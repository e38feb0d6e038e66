package command

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/saved/rankwork"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// PruneHelp says what prune and k8s prune keep.
const PruneHelp = `After each rebuild of your own Go model, the runs and checkpoints of the earlier program are kept. This command
removes them permanently, once a newer program has finished the same runs or if you name their BUILD. It always keeps
the results, the runs behind a sweep's results, and all work that the program which started last uses: its own, and
what it has adopted with --resume.
`

func (e *Env) pruneCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "prune WHERE [BUILD...] [flags]",
		Short: "Remove the work of earlier programs from a sweep or an archive of ranks",
		Long: "WHERE is the --out of a sweep, or the --archive of ranks.\n\n" + PruneHelp +
			"Use it while no part of the sweep, and no rank of another program, is running.",
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 || args[0] == "" {
				return usage.Errorf("expected one directory or object store: the --out of a sweep, or the --archive of ranks")
			}
			return CheckBuilds(args[1:])
		},
	}
	format := FormatFlag(cmd)
	onlyShow := cmd.Flags().Bool("dry-run", false, "only list the programs and what would be removed")
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		p, err := Prune(cmd.Context(), args[0], args[1:], *onlyShow)
		if err != nil {
			return err
		}
		return e.PrintPruning(p, archive.Shown(args[0]), format.Text, *onlyShow)
	})
	return cmd
}

// CheckBuilds refuses further arguments of prune that are not the names of builds.
func CheckBuilds(args []string) error {
	for _, arg := range args {
		if !turns.IsBuild(arg) {
			return usage.Errorf("%q is not a build: expected 16 hexadecimal digits, as --dry-run lists them", arg)
		}
	}
	return nil
}

// Prune removes the work of other programs from the output of a sweep or the archive of ranks. named
// lists the builds whose work goes even if nothing has replaced it.
func Prune(ctx context.Context, where string, named []string, onlyShow bool) (none turns.Pruning, _ error) {
	noWork := diagnosis.NothingStored.Wrap(usage.Errorf("%s has no work of a sweep or of ranks: specify "+
		"the --out of a sweep, or the --archive of ranks", archive.Shown(where)))
	switch info, err := os.Stat(where); {
	case archive.IsURL(where):
	case errors.Is(err, fs.ErrNotExist), err == nil && !info.IsDir():
		return none, noWork
	case err != nil:
		return none, err
	}
	a, err := archive.Open(ctx, where)
	if err != nil {
		return none, usage.Wrap(err)
	}
	defer a.Close()
	switch dirs, err := a.Dirs(ctx, ""); {
	case err != nil:
		return none, err
	case slices.Contains(dirs, attempts.LedgerDir):
		return sweep.Prune(ctx, where, named, onlyShow)
	case slices.ContainsFunc(dirs, func(dir string) bool { return strings.HasPrefix(turns.RanksDir, dir+"/") }):
		return rankwork.Prune(ctx, a, named, onlyShow)
	}
	return none, noWork
}

// PrintPruning prints what has been removed from a store, or with onlyShow what would be.
func (e *Env) PrintPruning(p turns.Pruning, where, format string, onlyShow bool) error {
	if format == "json" {
		return e.PrintJSON(p)
	}
	if len(p.Removed) == 0 && len(p.Unreplaced) == 0 {
		err := e.Printf("%s has no unused work of another program\n", summary.OneLine(where))
		if err != nil || !onlyShow || len(p.Kept) == 0 {
			return err
		}
	}
	verb := "removed"
	if onlyShow {
		verb = "would be removed"
	}
	row := func(p turns.Program, fate string) []string {
		return []string{p.Whose(), Stamp(p.Started), bytesize.Format(uint64(max(p.Bytes, 0))), fate}
	}
	rows := [][]string{{"BUILD", "LAST START", "SIZE", "WORK"}}
	for _, program := range p.Kept {
		rows = append(rows, row(program, "kept"))
	}
	for _, program := range p.Removed {
		rows = append(rows, row(program, verb))
	}
	if err := e.Table(rows); err != nil || len(p.Unreplaced) == 0 {
		return err
	}
	return e.Printf("\nno newer program has finished in place of %s: to remove such work all the same, "+
		"add its build to this command\n", summary.OneLine(strings.Join(p.Unreplaced, ", ")))
}
