//go:build !nok8s

package k8scmd

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/rankwork"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/sweep"
)

// This file answers a client's questions about programs. It runs in a transfer pod.

// programQuestions returns the commands of "k8s store" that are about programs.
func (e *env) programQuestions() (all []*cobra.Command) {
	add := func(use, short string, words int, answer func(context.Context, []string) (any, error)) {
		all = append(all, &cobra.Command{
			Use: use, Short: short + " in JSON", Args: cobra.MinimumNArgs(words),
			RunE: e.WrapRun(func(cmd *cobra.Command, args []string) error {
				v, err := answer(cmd.Context(), args)
				if err != nil {
					return fmt.Errorf("looking for a program: %w", err)
				}
				return e.PrintJSON(v)
			}),
		})
	}
	add("architecture", "Print the architecture of this node", 0,
		func(context.Context, []string) (any, error) { return runtime.GOARCH, nil })
	add("program", "Describe the program of this image", 0,
		func(context.Context, []string) (any, error) { return study.ThisProgram(), nil })
	add("program-of SHAPE WHERE", "Describe the program of the results in WHERE", 2,
		func(ctx context.Context, args []string) (any, error) {
			if args[0] == "sweep" {
				return authorOfSweep(ctx, args[1])
			}
			return authorOfRun(ctx, args[1])
		})
	add("programs SHAPE WHERE", "List the work and the turns of a run's archive or a sweep's output", 2,
		func(ctx context.Context, args []string) (any, error) {
			if tablestore.IsMissingDir(args[1]) {
				return turns.Store{}, nil
			}
			if args[0] == "sweep" {
				return sweep.ReadPrograms(ctx, args[1])
			}
			return programsOfRanks(ctx, args[1])
		})
	add("stored-run WHERE BUILD...", "Describe the run of these builds beside the results in WHERE", 1,
		func(ctx context.Context, args []string) (any, error) {
			return findStoredRun(ctx, args[0], study.Program{Builds: args[1:]})
		})
	add("stored-rows WHERE BUILD...", "Print a row of each sweep of these builds in WHERE", 1,
		func(ctx context.Context, args []string) (any, error) {
			return findStoredRows(ctx, args[0], study.Program{Builds: args[1:]})
		})
	add("executables WHERE", "List the stored programs of the place WHERE", 1,
		func(ctx context.Context, args []string) (any, error) { return tablestore.ListExecutables(ctx, args[0]) })
	return append(all, e.storeExecutableCommand())
}

// openCheckpoints opens the archive of the ranks whose results are at a location.
func openCheckpoints(ctx context.Context, results string) (*archive.Archive, error) {
	location := archive.Shown(results)
	return archive.Open(ctx, strings.TrimSuffix(location, "results")+"checkpoints"+results[len(location):])
}

func programsOfRanks(ctx context.Context, where string) (turns.Store, error) {
	a, err := archive.Open(ctx, where)
	if err != nil {
		return turns.Store{}, err
	}
	defer a.Close()
	listing, err := rankwork.List(ctx, a)
	return listing.Store, err
}

// authorOfRun returns the program that has computed the results of a run. It reads that from the
// ending, which ranks store with their checkpoints; see rankwork.Ending.
func authorOfRun(ctx context.Context, results string) (none study.Program, _ error) {
	a, err := openCheckpoints(ctx, results)
	if err != nil {
		return none, err
	}
	defer a.Close()
	endings, err := a.List(ctx, rankwork.EndingsDir)
	if _, ok := endings[rankwork.Finished]; !ok {
		return none, err
	}
	var data bytes.Buffer
	if err := a.Get(ctx, rankwork.EndingsDir+"/"+rankwork.Finished, &data); err != nil {
		return none, err
	}
	var ending struct {
		Sample spotcheck.Sample `json:"sample"`
	}
	if err := stored.Unseal(rankwork.EndingHeader, data.Bytes(), &ending); err != nil {
		return none, err
	}
	build := spotcheck.Build{Hash: ending.Sample.Build, Commit: ending.Sample.Commit}
	if ending.Sample.ResultsBy != nil {
		build = *ending.Sample.ResultsBy
	}
	author := study.Program{Builds: []string{build.Hash}, Commit: build.Commit}
	history, err := attempts.ReadFrom(ctx, a)
	if err != nil {
		return none, err
	}
	for _, r := range history.Records { // they know the other builds of that program
		if slices.Contains(r.Builds, build.Hash) {
			author.Builds = r.Builds
		}
	}
	return author, nil
}

// authorOfSweep returns the program of the part that has merged last. If the records of late parts
// have displaced that part's, they stand in for it. If the results also have runs of other programs,
// the sweep's summary says so itself.
func authorOfSweep(ctx context.Context, results string) (author study.Program, _ error) {
	history, err := attempts.Read(ctx, results)
	if err != nil {
		return author, err
	}
	for _, r := range slices.Backward(history.Records) {
		switch {
		case r.End == nil || r.End.Code != command.Done:
		case !r.Unmerged:
			return study.Program{Builds: r.Builds, Commit: r.Commit}, nil
		case r.Complete:
			author = study.Program{Builds: r.Builds, Commit: r.Commit}
		}
	}
	return author, nil
}

// storedRun is what the spot check needs of a run that ranks have archived.
type storedRun struct {
	Sample *spotcheck.Sample `json:"sample"`
	// Bundle has the defaults that the run has started with.
	Bundle []byte `json:"bundle"`
}

// findStoredRun returns a run whose newest checkpoint is from a program, or nil.
func findStoredRun(ctx context.Context, results string, by study.Program) (*storedRun, error) {
	a, err := openCheckpoints(ctx, results)
	if err != nil {
		return nil, err
	}
	defer a.Close()
	names, err := a.Names(ctx)
	for _, name := range names {
		run, _ := a.Sub(name) // Names returns only valid names
		list, err := run.Checkpoints(ctx)
		if err != nil && !saved.IsDamage(err) { // the ranks remove checkpoints meanwhile
			return nil, err
		}
		for _, c := range slices.Backward(list) {
			// The builds of an earlier release are not known.
			if sample := saved.PointOf(c.Manifest).Sample; by.Has(sample.Build) || len(by.Builds) == 0 {
				bundle, err := run.Bundle(ctx)
				return &storedRun{Sample: sample, Bundle: bundle}, err
			}
		}
	}
	return nil, err
}

// findStoredRows returns the first successful row of each sweep that a program has worked on. The
// files of a ledger are described in sweep/store.go.
func findStoredRows(ctx context.Context, results string, by study.Program) (rows []sweep.Row, _ error) {
	a, err := archive.OpenResults(ctx, results)
	if err != nil {
		return nil, err
	}
	defer a.Close()
	sizes, err := a.List(ctx, "ledger")
	found := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(sizes)) {
		id, rest, _ := strings.Cut(name, "-")
		build, _, _ := strings.Cut(rest, "-")
		if !strings.HasSuffix(name, ".rows") || found[id] || (len(by.Builds) > 0 && !by.Has(build)) {
			continue
		}
		if row, ok := firstRow(ctx, a, "ledger/"+name); ok {
			found[id] = true
			rows = append(rows, row)
		}
	}
	return rows, errors.Join(err, ctx.Err())
}

// firstRow returns the first successful row in a file of a ledger, if one can be read.
func firstRow(ctx context.Context, a *archive.Archive, key string) (sweep.Row, bool) {
	r, w := io.Pipe()
	defer r.Close()
	go func() { w.CloseWithError(a.Get(ctx, key, w)) }()
	for lines := bufio.NewReader(r); ; {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return sweep.Row{}, false
		}
		var row sweep.Row
		start := max(bytes.IndexByte(line, '{'), 0)
		if json.Unmarshal(line[start:], &row) == nil && row.Error == "" {
			return row, true
		}
	}
}
