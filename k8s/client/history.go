package client

import (
	"context"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/run/study"
)

// This file finds out whose work is stored at a place, from the records of its attempts. It runs in
// a transfer pod.

// worked returns the attempts that may have changed a place, oldest first: all but those of jobs
// whose pods have refused their settings or the stored work.
func worked(records []attempts.Record) []attempts.Record {
	isRefusal := func(r attempts.Record) bool { return r.End != nil && r.End.Code == codeBadUsage }
	refused := map[string]bool{}
	for _, r := range records {
		if isRefusal(r) && r.Job != "" {
			refused[r.Job] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(records), func(r attempts.Record) bool {
		return isRefusal(r) || refused[r.Job]
	})
}

func programOf(r attempts.Record) study.Program {
	return study.Program{Builds: r.Builds, Commit: r.Commit, Resumed: r.Resume}
}

// ownerOf returns the last owner that the attempts name, or "".
func ownerOf(records []attempts.Record) study.Owner {
	for _, r := range slices.Backward(records) {
		if r.Owner != "" {
			return study.Owner(r.Owner)
		}
	}
	return ""
}

// awaitsResults reports whether the last job has yet to store its results, so that those at the
// place are an earlier job's. The attempts of earlier releases do not tell. code is the exit code
// of a pod that has stored or found them.
func awaitsResults(records []attempts.Record, code int) bool {
	if len(records) == 0 || records[len(records)-1].Builds == nil {
		return false
	}
	last := records[len(records)-1]
	history := attempts.History{Records: records}
	return !slices.ContainsFunc(history.Latest(last.Job), func(r attempts.Record) bool {
		hasResults := r.End != nil && r.End.Code == code && (!r.Unmerged || r.Complete)
		return hasResults && programOf(r).Is(programOf(last))
	})
}

// attempts returns those of the ranks or of the parts, whichever have been at the place last.
func (c *content) attempts(ctx context.Context) (last *attempts.History, err error) {
	last = new(attempts.History)
	for _, dir := range []string{checkpointsDir, resultsDir} {
		h, err := attempts.Read(ctx, archive.Join(c.where, dir))
		if err != nil {
			return nil, err
		}
		if len(h.Records) > 0 && !startOf(h).Before(startOf(last)) {
			last = h
		}
	}
	return last, nil
}

// startOf returns the start of the newest attempt, or zero.
func startOf(h *attempts.History) time.Time {
	if len(h.Records) == 0 {
		return time.Time{}
	}
	return h.Records[len(h.Records)-1].Started.UTC()
}
