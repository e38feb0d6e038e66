package attempts

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/diagnosis"
)

// A scheduler cannot tell why a process was evicted: the work may need more than any machine has,
// or another workload may have displaced it. The store shows the difference, because only displaced
// work advances between attempts. So each attempt compares the stored progress with what its
// predecessor found.

// fruitlessAfter computes the value for r.Fruitless, given the previous attempt of the same name.
func (r *Record) fruitlessAfter(previous *Record) int {
	switch {
	case previous.Job != r.Job || previous.final():
		return 0
	case r.Rebuilt: // whatever the previous attempt has stored is of no use
		return previous.Fruitless + 1
	case r.Progress == "" || previous.Progress != r.Progress:
		return 0
	case previous.Waiting:
		return previous.Fruitless
	}
	return previous.Fruitless + 1
}

// isRebuilt computes the value for r.Rebuilt, given the earlier attempts of the same name.
func (o Options) isRebuilt(ctx context.Context, store *archive.Archive, r Record, earlier []Record) bool {
	previous := earlier[len(earlier)-1]
	adoptsPrevious := o.Resume && (o.ResumeBuild == "" || slices.Contains(previous.Builds, o.ResumeBuild))
	isThisProgram := func(e Record) bool { return turns.Alone(r.Builds).IsOf(e.Builds) }
	if adoptsPrevious || slices.ContainsFunc(earlier, isThisProgram) {
		return false
	}
	// A built-in model has no turns, since all its builds share their work.
	files, _ := store.List(ctx, o.Turns) // the work will meet the same error and report it
	return slices.ContainsFunc(slices.Collect(maps.Keys(files)), func(name string) bool {
		return path.Ext(name) == turns.Suffix
	})
}

// IsRebuilt reports whether this attempt is a new program, which cannot use the work of the attempt
// before.
func (a *Attempt) IsRebuilt() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.record.Rebuilt
}

// Fruitless returns the number of attempts just before this one that ended early with no progress
// stored.
func (a *Attempt) Fruitless() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.record.Fruitless
}

// EarlierEnds says in one line how the last few of the attempts that Fruitless counts ended, the
// newest first. The error carries their remedies.
func (a *Attempt) EarlierEnds() error {
	const maxOutcome = 300
	var outcomes []string
	var all diagnosis.Diagnosis
	a.mu.Lock()
	defer a.mu.Unlock()
	times, left := map[string]int{}, a.record.Fruitless
	for _, r := range slices.Backward(a.earlier) {
		if r.Waiting || left == 0 {
			continue
		}
		left--
		if r.End != nil {
			all = all.Join(r.End.Diagnosis)
		}
		outcome := shorten(strings.Join(strings.Fields(r.Outcome()), " "), maxOutcome)
		if times[outcome]++; times[outcome] == 1 {
			outcomes = append(outcomes, outcome)
		}
	}
	for i, outcome := range outcomes {
		outcomes[i] = fmt.Sprintf("%d x (%s)", times[outcome], outcome)
	}
	return all.Wrap(errors.New(strings.Join(outcomes, ", ")))
}

// RunProgress describes the progress in the archive of ranks. It changes with the simulated time of
// the newest checkpoint, and when the run has finished. The number of a checkpoint says nothing,
// since a rank that is asked to stop takes one wherever it is.
func RunProgress(ctx context.Context, a *archive.Archive) (string, error) {
	endings, err := a.List(ctx, "ranks/ended")
	if _, finished := endings["finished"]; finished || err != nil {
		return "finished", err
	}
	newest, err := LastCheckpoint(ctx, a)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("checkpoint at %d ns", int64(newest.At)), nil
}

// LastCheckpoint returns the manifest that ranks have written last to their archive, or zero. That
// of another program may have a later simulated time.
func LastCheckpoint(ctx context.Context, a *archive.Archive) (newest checkpoint.Manifest, _ error) {
	names, err := a.Names(ctx)
	if err != nil {
		return newest, err
	}
	for _, name := range names {
		run, _ := a.Sub(name) // Names returns only valid names
		numbers, err := run.Numbers(ctx)
		if err != nil {
			return newest, err
		}
		for _, number := range slices.Backward(numbers) {
			c, err := run.Checkpoint(ctx, number)
			if err == nil {
				if !c.Manifest.Written.Before(newest.Written) {
					newest = *c.Manifest
				}
				break
			}
			if !isGone(err) {
				return newest, err
			}
		}
	}
	return newest, nil
}

// LedgerDir is the directory in the output of a sweep that has its runs and its turns.
const LedgerDir = "ledger"

// CheckpointSuffix ends the name of a run's checkpoint in LedgerDir. A later checkpoint has another
// name.
const CheckpointSuffix = ".checkpoint"

// SweepProgress describes the progress in the output of a sweep. It changes with each run and each
// checkpoint that any part stores, and with each part that finishes.
func SweepProgress(ctx context.Context, a *archive.Archive) (string, error) {
	sizes, err := a.List(ctx, LedgerDir)
	var rows, done int64
	var checkpoints uint32
	for name, size := range sizes {
		switch path.Ext(name) {
		case ".rows":
			rows += size
		case ".done":
			done++
		case CheckpointSuffix:
			checkpoints += crc32.ChecksumIEEE([]byte(name))
		}
	}
	progress := fmt.Sprintf("%d bytes of runs, %d parts done", rows, done)
	if checkpoints != 0 {
		progress += fmt.Sprintf(", checkpoints %08x", checkpoints)
	}
	return progress, err
}
