package command

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// The commands status and results take the job of a cluster, or a place: a directory or an object
// store, which they only read.

// placeFunc is the body of a command for a place.
type placeFunc func(ctx context.Context, where string, f *clientFlags) error

// jobOrPlaceCommand is clientCommand for a command that also takes a place.
func (e *Env) jobOrPlaceCommand(cmd *cobra.Command, ofPlace placeFunc, ofJob clientFunc) *cobra.Command {
	f := e.clientFlags(cmd)
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 || !isPlace(cmd, args[0]) {
			return f.call(cmd, args, ofJob)
		}
		return interrupted(cmd.Context(), ofPlace(cmd.Context(), args[0], f))
	})
	return cmd
}

// isPlace reports whether an argument names a place. A bare name stays that of a job if it is only
// the folder with the job's fetched results, and so does a name with a slash that is no path here.
func isPlace(cmd *cobra.Command, arg string) bool {
	if cmd.Flags().Changed("cluster") {
		return false
	}
	if archive.IsURL(arg) || arg == "." || arg == ".." {
		return true
	}
	parent, _ := filepath.Split(arg)
	if parent == "" {
		return holdsWork(arg)
	}
	_, err := os.Stat(parent)
	return err == nil || filepath.IsAbs(arg)
}

// holdsWork reports whether a directory has work that status and results can read.
func holdsWork(dir string) bool {
	info, err := os.Stat(filepath.Join(dir, attempts.LedgerDir))
	isSweep := err == nil && info.IsDir()
	return dir != "" && (isSweep || saved.HoldsWork(dir))
}

func noWorkIn(where string) error {
	return diagnosis.NothingStored.Wrap(usage.Errorf("%s has neither a sweep nor a run: specify the --out "+
		"of a sweep, or the --data or --archive of a run", archive.Shown(where)))
}

// statusOfPlace implements "status WHERE". usageCSV is the value of --usage-csv.
func (e *Env) statusOfPlace(ctx context.Context, where, format, usageCSV string) error {
	if err := checkUsageCSV(usageCSV); err != nil {
		return err
	}
	w, err := sweep.Watch(ctx, where, e.Models)
	if err != nil {
		return err
	}
	defer w.Close()
	status, err := w.Status(ctx)
	if errors.Is(err, sweep.ErrNoSweep) {
		return withRunIn(where, func(where string) error {
			if usageCSV != "" {
				return usage.Errorf("--usage-csv applies to a sweep, and %s has none", archive.Shown(where))
			}
			return e.statusOfRun(ctx, where, format)
		})
	}
	if err == nil && usageCSV != "" {
		err = w.WriteUsage(ctx, usageCSV)
	}
	if err != nil {
		return err
	}
	if format == "json" {
		return e.PrintJSON(status)
	}
	return status.Print(e.Stdout)
}

func checkUsageCSV(file string) error {
	if file == "" {
		return nil
	}
	if filepath.Ext(file) != ".csv" {
		return usage.Errorf("--usage-csv %q: the name must end in .csv", file)
	}
	if info, err := os.Stat(filepath.Dir(file)); err != nil || !info.IsDir() {
		return usage.Errorf("--usage-csv %q: create its directory first", file)
	}
	return written.CheckFile(file)
}

// resultsOfPlace implements "results WHERE". dir is the value of --out.
func (e *Env) resultsOfPlace(ctx context.Context, where, dir, format string) error {
	w, err := sweep.Watch(ctx, where, e.Models)
	if err != nil {
		return err
	}
	defer w.Close()
	s, err := w.WriteResults(ctx, dir, e.Notify)
	if errors.Is(err, sweep.ErrNoSweep) {
		return withRunIn(where, func(where string) error { return e.resultsOfRun(ctx, where, dir, format) })
	}
	if err != nil {
		return err
	}
	return cmp.Or(e.printWatchedSweep(s, format, dir), e.CheckStrict(s.Warnings))
}

// printWatchedSweep prints the summary of WriteResults. dir has its files, unless it is empty.
func (e *Env) printWatchedSweep(s *sweep.Summary, format, dir string) error {
	if format != "json" || dir == "" {
		return e.printFetchedSweep(s, format, dir)
	}
	file, err := os.Open(filepath.Join(cmp.Or(s.KeptIn, dir), summary.File)) // s is brief
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = io.Copy(e.Stdout, file)
	return err
}
