//go:build !nok8s

package k8scmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/k8s/client"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// This file answers a client's questions about a sweep that is not done. It runs in a pod.

// sweepQuestions returns the commands of "k8s store" that read the ledger of a sweep.
func (e *env) sweepQuestions() []*cobra.Command {
	status := &cobra.Command{
		Use: "sweep-status WHERE DURATION", Args: cobra.ExactArgs(2),
		Short: "Print the status of the sweep in WHERE as lines of JSON: once, or for some time",
		RunE: e.WrapRun(func(cmd *cobra.Command, args []string) error {
			duration, err := time.ParseDuration(args[1])
			if err != nil {
				return usage.Wrap(err)
			}
			return whileMemoryIsSpare(cmd.Context(), limits.MemoryGauge(), func(ctx context.Context) error {
				return e.reportSweep(ctx, args[0], time.Now().Add(duration))
			})
		}),
	}
	soFar := &cobra.Command{
		Use: "get-so-far WHERE", Short: "Like get, for the partial results of a sweep", Args: cobra.ExactArgs(1),
		RunE: e.WrapRun(func(cmd *cobra.Command, args []string) error {
			if err := e.sendSoFar(cmd.Context(), args[0]); err != nil {
				return fmt.Errorf("%w%s", err, diagnosis.Of(err).Line())
			}
			return nil
		}),
	}
	return []*cobra.Command{status, soFar}
}

var errNoSpareMemory = errors.New("the pod has no memory to spare")

// whileMemoryIsSpare calls read, and cancels it once less than a tenth of the memory is free, or
// less than 64 MiB. In the pod of a part, the runs need that memory more.
func whileMemoryIsSpare(
	ctx context.Context, gauge func() (used, limit int64), read func(context.Context) error,
) error {
	isShort := func() bool {
		used, limit := gauge()
		return limit > 0 && limit-used < max(limit/10, 64<<20)
	}
	if isShort() {
		return errNoSpareMemory
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var err error
	done := wait.Go(func() { err = read(ctx) })
	for !wait.Within(context.Background(), 50*time.Millisecond, done) {
		if isShort() {
			cancel()
			// The loading of a large table ignores ctx, and ends only with the process.
			wait.Within(context.Background(), 200*time.Millisecond, done)
			return errNoSpareMemory
		}
	}
	return err
}

// reportSweep prints a client.SweepReport, and further ones until the given time.
func (e *env) reportSweep(ctx context.Context, where string, until time.Time) error {
	w, err := sweep.Watch(ctx, where, e.Models)
	if err != nil {
		return err
	}
	defer w.Close()
	for isFirst := true; ; isFirst = false {
		began := time.Now()
		report, err := readReport(ctx, w)
		if err == nil {
			err = json.NewEncoder(e.Stdout).Encode(report)
		}
		if err != nil || time.Now().After(until) {
			return err
		}
		// The readings share a pod's processors with its runs. Only the first one fetches all rows.
		pause := command.LineEvery
		if !isFirst {
			pause = max(pause, 10*time.Since(began))
		}
		if err := wait.Sleep(ctx, min(pause, time.Until(until))); err != nil {
			return err
		}
	}
}

func readReport(ctx context.Context, w *sweep.Watcher) (none client.SweepReport, _ error) {
	status, err := w.Status(ctx)
	if errors.Is(err, sweep.ErrNoSweep) {
		return none, nil
	} else if err != nil {
		return none, err
	}
	data, err := json.Marshal(status)
	return client.SweepReport{Status: data, Line: status.Line(), IsFinished: status.State == sweep.Finished}, err
}

// sendSoFar writes the partial results of the sweep in where to standard output, as a tar stream.
func (e *env) sendSoFar(ctx context.Context, where string) error {
	w, err := sweep.Watch(ctx, where, e.Models)
	if err != nil {
		return err
	}
	defer w.Close()
	status, err := w.Status(ctx)
	if err != nil && !errors.Is(err, sweep.ErrNoSweep) {
		return err
	}
	// A finished sweep may be that of an earlier job.
	if err != nil || status.Runs == 0 || status.State == sweep.Finished {
		return diagnosis.NothingStored.Wrap(errors.New("there are no runs of an unfinished sweep"))
	}
	temporary, err := os.MkdirTemp("", "simnode-so-far-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temporary)
	dir := filepath.Join(temporary, "results")
	if _, err := w.WriteResults(ctx, dir, func(string) {}); err != nil {
		return err
	}
	return client.SendResults(ctx, dir, nil, e.Stdout)
}
