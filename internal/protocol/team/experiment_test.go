package team_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// sample holds one figure of each job for which there is one.
type sample []float64

func (s sample) quantile(q float64) float64 {
	return slices.Sorted(slices.Values(s))[int(q*float64(len(s)-1))]
}

func (s sample) mean() (mean float64) {
	for _, x := range s {
		mean += x / float64(len(s))
	}
	return mean
}

// figures describes the jobs of some streams. Errors are in per cent, and times in minutes.
type figures struct {
	// timeError is that of the run time, given the mean number of nodes that the job really had.
	timeError sample
	// startError leaves out the jobs that were rightly predicted to start at once.
	startError sample
	// endError is that at the submission, and laterError that after a quarter of the work. Both are
	// relative to the time that was left.
	endError, laterError   sample
	wait, result, nodeTime sample
}

func (f *figures) add(j *streamJob) {
	off := func(predicted, actual float64) float64 { return 100 * math.Abs(predicted-actual) / actual }
	wait, result := j.started-j.submitted, j.ended-j.submitted
	f.wait = append(f.wait, wait/60)
	f.result = append(f.result, result/60)
	f.nodeTime = append(f.nodeTime, j.nodeTime/60)
	if j.left != nil {
		nodes := int(math.Round(j.nodeTime / j.spent))
		f.timeError = append(f.timeError, off(j.left(nodes).Seconds(), j.spent))
	}
	if o := j.outlook; o.Starts && (o.Start > 0 || wait > 0) {
		f.startError = append(f.startError, math.Abs(o.Start.Seconds()-wait)/60)
	}
	if j.outlook.Ends {
		f.endError = append(f.endError, off(j.outlook.End.Seconds(), result))
	}
	if j.laterEnd > 0 {
		f.laterError = append(f.laterError, off(j.laterEnd-j.later, j.ended-j.later))
	}
}

// column returns the cells of the table for f.
func (f *figures) column() []string {
	errors := func(s sample) string {
		if len(s) == 0 {
			return "none"
		}
		return fmt.Sprintf("%.1f / %.1f", s.quantile(0.5), s.quantile(0.9))
	}
	times := func(s sample) string { return fmt.Sprintf("%.1f / %.1f", s.mean(), s.quantile(0.9)) }
	return []string{
		fmt.Sprintf("%.0f", 100*float64(len(f.endError))/float64(len(f.wait))),
		errors(f.timeError), errors(f.startError), errors(f.endError), errors(f.laterError),
		times(f.wait), fmt.Sprintf("%.0f", f.wait.quantile(1)), times(f.result),
		fmt.Sprintf("%.1f", f.nodeTime.mean()),
	}
}

func tableOf(kinds []knowledge, all map[knowledge]*figures) string {
	rows := []string{
		"jobs whose end is predicted at submission, %",
		"error of the run time, %, median / 90th",
		"error of the start, min, median / 90th",
		"error of the end at submission, %, median / 90th",
		"error of the end after a quarter, %, median / 90th",
		"wait, min, mean / 90th",
		"longest wait, min",
		"time to result, min, mean / 90th",
		"node time of a job, min, mean",
	}
	head := "predictions from"
	for _, k := range kinds {
		head += " | " + string(k)
		for i, cell := range all[k].column() {
			rows[i] += " | " + cell
		}
	}
	return "| " + strings.Join(append([]string{head}, rows...), " |\n| ") + " |"
}

// This plays generated streams of jobs through the schedule and the history, on a virtual clock.
// With -v, it prints the errors and waits for predictions from finished jobs, from the costs of
// plan, from nothing, and from times that are wrong by up to a factor of 100.
//
// The slow tier has ten streams of 400 jobs on eight nodes. Four owners repeat twelve studies in
// four sizes. Times vary by a tenth, one job in thirty takes four times as long, one model becomes
// ten times slower halfway, and a change of nodes costs 16 s.
//
// There, the end that is predicted at submission has a median error of 18%, against 40% with the
// costs of plan alone. Learning saves 16% of the node time. It does not shorten the waits, since
// jobs give back their spare nodes in any case, and results come 2% later.
func TestLearningOnAStreamOfRepeatedStudies(t *testing.T) {
	kinds, all := []knowledge{learning, costsOnly, nothing, misled}, map[knowledge]*figures{}
	for _, k := range kinds {
		all[k] = &figures{}
		for seed := range uint64(tier.Sizes(1, 1, 10)) {
			jobs := drawStream(seed, 400)
			if !playStream(k, jobs) {
				t.Fatalf("predictions from %s, seed %d: some jobs never end", k, seed)
			}
			span := jobs[len(jobs)-1].submitted
			for _, j := range jobs {
				all[k].add(j)
				if wait := j.started - j.submitted; wait > span/4 {
					t.Errorf("predictions from %s, seed %d: %s waits for %.0f s of %.0f", k, seed, j.id, wait, span)
				}
			}
		}
	}
	t.Log("\n" + tableOf(kinds, all))
	learnt, planned := all[learning], all[costsOnly]
	blind, wrong := all[nothing], all[misled]
	if 10*len(learnt.endError) < 9*len(learnt.wait) || learnt.timeError.quantile(0.5) > 20 {
		t.Error("learning should predict nine jobs in ten, and half of those within a fifth")
	}
	for _, r := range []struct {
		what       string
		less, more float64
	}{
		{"error of the run time", learnt.timeError.quantile(0.5), planned.timeError.quantile(0.5)},
		{"error of the end", learnt.endError.quantile(0.5), planned.endError.quantile(0.5)},
		{"error of the end after a quarter", learnt.laterError.quantile(0.5), planned.laterError.quantile(0.5)},
		{"node time", learnt.nodeTime.mean(), 0.95 * blind.nodeTime.mean()},
		{"node time by plan's costs", planned.nodeTime.mean(), blind.nodeTime.mean()},
		// Jobs give back spare nodes with or without predictions, so those save nodes and not time.
		{"wait", learnt.wait.mean(), 1.1 * blind.wait.mean()},
		{"time to result", learnt.result.mean(), 1.1 * blind.result.mean()},
		{"longest wait with wrong predictions", wrong.wait.quantile(1), 1.5 * blind.wait.quantile(1)},
	} {
		if r.less >= r.more {
			t.Errorf("%s: got %.1f, want less than %.1f", r.what, r.less, r.more)
		}
	}
}
