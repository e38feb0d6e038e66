package command

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/fileurl"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// This file is status and results for a single run, in its run directory or its archive.

// withRunIn calls read if a place without a sweep may have a run.
func withRunIn(where string, read func(where string) error) (err error) {
	if strings.HasPrefix(where, "file://") { // Opening that as an archive would create it.
		if where, err = fileurl.Path(where); err != nil {
			return usage.Wrap(err)
		}
	}
	if !saved.HoldsWork(where) {
		return noWorkIn(where)
	}
	if err = read(where); errors.Is(err, archive.ErrNone) {
		return diagnosis.NothingStored.Wrap(usage.Errorf("there is no sweep, and %w", err))
	}
	return err
}

// runStatusJSON is the output of status -o json for such a run. Its keys are stable.
type runStatusJSON struct {
	State      string  `json:"state"`
	Checkpoint uint64  `json:"checkpoint,omitempty"`
	Written    string  `json:"written,omitempty"`
	At         float64 `json:"at_s,omitempty"`
	End        float64 `json:"end_s,omitempty"`
	Wall       float64 `json:"wall_s,omitempty"`
}

func (e *Env) statusOfRun(ctx context.Context, where, format string) error {
	s, err := saved.ReadStanding(ctx, where)
	if err != nil {
		return err
	}
	c := cmp.Or(s.Checkpoint, new(saved.Entry))
	if c.End == sim.Never {
		c.End = 0
	}
	switch {
	case format == "json":
		return e.PrintJSON(runStatusJSON{s.State, c.Number, c.Written, c.At, c.End.Seconds(), c.Wall.Seconds()})
	case s.State == saved.Finished:
		return e.Printf("the run has finished\n")
	case s.Checkpoint == nil:
		return e.Printf("the run is %s, and has no checkpoint yet\n", s.State)
	}
	reached := wording.SpokenTime(c.Time).String()
	if c.End > 0 {
		reached += " of at most " + c.End.String()
	}
	if c.Wall > 0 {
		reached += " after " + c.Wall.Round(time.Second).String() + " of wall time"
	}
	return e.Printf("the run is %s, and has reached %s (checkpoint %d of %s)\n", s.State, reached, c.Number, c.Written)
}

func (e *Env) resultsOfRun(ctx context.Context, where, out, format string) error {
	s, err := session.ResultsSoFar(ctx, e.Models, where, out)
	if err != nil {
		return err
	}
	return cmp.Or(e.ToPrint(s, format).Print(e.Stdout, e.SummaryFormat(format)), e.CheckStrict(s.Warnings))
}
