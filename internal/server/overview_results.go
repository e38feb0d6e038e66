package server

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/server/internal/sweeps"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
)

// mostOverviewSummary is the size in bytes of the largest summary that a node decodes for a page.
const mostOverviewSummary = 32 << 20

// sweepOutcome is what the page shows of a sweep that has ended. web/src/cluster/answers.ts mirrors it.
type sweepOutcome struct {
	Decision  sweep.Decision     `json:"decision"`
	IsPartial bool               `json:"partial,omitempty"`
	Failures  []sweeps.FailedRun `json:"failures,omitempty"`
}

// SweepOverview answers the API's path /overview/sweep. It starts from the job's summary, as the
// command results does, so it also serves the jobs of earlier releases.
func (b backend) SweepOverview(ctx context.Context, id string) ([]byte, error) {
	text, err := b.summaryForPage(ctx, id)
	if err != nil {
		return nil, err
	}
	var s sweep.Summary
	if err := json.Unmarshal(text, &s); err != nil || s.Design == "" {
		return nil, api.Errorf(api.NotFound, "%s has no summary of a sweep", id)
	}
	outcome := sweepOutcome{Decision: sweep.NewDecision(&s), IsPartial: s.Partial}
	for _, f := range s.Failures {
		run := sweeps.FailedRun{Point: f.Point, Replication: f.Replication, Error: f.Reason, Command: f.Command}
		i := slices.IndexFunc(s.Points, func(p sweep.Point) bool { return p.Point == f.Point })
		if i >= 0 {
			run.Label = s.Points[i].Label()
		}
		outcome.Failures = append(outcome.Failures, run)
	}
	return json.Marshal(outcome)
}

// summaryForPage returns the summary of a job that has ended, unless it is too large.
func (b backend) summaryForPage(ctx context.Context, id string) ([]byte, error) {
	results, err := b.Results(ctx, id)
	if err != nil || len(results.Summary) > 0 {
		return results.Summary, err
	}
	isTooLarge := func(f api.File) bool { return f.Name == summary.File && f.Size > mostOverviewSummary }
	if slices.ContainsFunc(results.Files, isTooLarge) {
		return nil, api.Errorf(api.Invalid, "%s has too many results for this page: %s has their table",
			id, summary.Page)
	}
	file, err := b.OpenFile(ctx, id, summary.File)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, mostOverviewSummary))
	if err != nil {
		return nil, fmt.Errorf("reading the summary of %s: %w", id, err)
	}
	return text, nil
}
