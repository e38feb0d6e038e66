package command

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/server"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/usage"
)

// These settings have no flags, so that one chart or script also serves programs that lack them.
const (
	// batchJobVariable holds the scheduler's ID of the job. Starts are counted for each ID.
	batchJobVariable = "SIMNODE_BATCH_JOB"
	// maxStartsVariable holds the number of starts in a row without progress after which a rank or
	// part fails, or 0 for no limit.
	maxStartsVariable = "SIMNODE_MAX_STARTS"
	defaultMaxStarts  = 20
)

// beginRank records the start of a rank, and returns the context for server.RunRank.
func (l *lifecycle) beginRank(
	ctx context.Context, c server.Config, run session.Options, notify func(string),
) (context.Context, error) {
	if c.Archive == "" {
		return ctx, l.earlierExit()
	}
	o := attempts.Options{
		Where: c.Archive, Name: c.Name, Resume: run.Resume, ResumeBuild: run.ResumeBuild,
		Turns: turns.RanksDir, Progress: attempts.RunProgress,
	}
	err := l.beginAttempt(ctx, o, "no newer checkpoint was stored", "use more ranks or checkpoint more often", notify)
	return attempts.NewContext(ctx, l.attempt), err
}

// beginPart is like beginRank, for a part of a sweep. It does nothing for any other sweep.
func (l *lifecycle) beginPart(ctx context.Context, f *SweepFlags, notify func(string)) (context.Context, error) {
	if f.options.Part.Of == 0 || f.options.Out == "" || f.only != "" {
		return ctx, l.earlierExit()
	}
	name := fmt.Sprint("part-", f.options.Part.Index)
	o := attempts.Options{
		Where: f.options.Out, Name: name, Resume: f.options.Resume, ResumeBuild: f.options.ResumeBuild,
		Turns: attempts.LedgerDir, Progress: attempts.SweepProgress,
	}
	err := l.beginAttempt(ctx, o, "no further run or checkpoint was stored", "use fewer --workers", notify)
	return attempts.NewContext(ctx, l.attempt), err
}

// beginAttempt records a start of a rank or part. It fails if the model has made the previous
// process exit, or if too many starts in a row have made no progress. In the latter error, lacking
// names the missing progress and remedy says what to do.
func (l *lifecycle) beginAttempt(ctx context.Context, o attempts.Options, lacking, remedy string, notify func(string)) (err error) {
	o.Job = os.Getenv(batchJobVariable)
	if l.attempt, err = attempts.Begin(ctx, o); err != nil && ctx.Err() == nil {
		notify(fmt.Sprintf("cannot record this start: %v", err))
	}
	if err := l.earlierExit(); err != nil {
		return err
	}
	most := defaultMaxStarts
	if text := os.Getenv(maxStartsVariable); text != "" {
		if most, err = strconv.Atoi(text); err != nil || most < 0 {
			return usage.Errorf("%s=%q: expected a number of starts such as %d, or 0 for no limit", maxStartsVariable, text, defaultMaxStarts)
		}
	}
	switch n := l.attempt.Fruitless(); {
	case most == 0 || n < most:
		return nil
	case l.attempt.IsRebuilt():
		return diagnosis.TooManyStarts.Wrap(fmt.Errorf("giving up: %s was started %s in a row without lasting "+
			"progress, because its program was rebuilt between starts, and each new program computes anew: %s, "+
			"or add %w; then start the job again; %s sets this limit",
			o.Name, wording.Counted(n, "time"), rebuildRemedy(), diagnosis.Flag("--resume"), maxStartsVariable))
	default:
		return diagnosis.TooManyStarts.Wrap(fmt.Errorf("giving up: %s was started %s in a row and %s; the last attempts ended as follows: %w; "+
			"give it more memory, disk space or time, %s, and start the job again; %s sets this limit",
			o.Name, wording.Counted(n, "time"), lacking, l.attempt.EarlierEnds(), remedy, maxStartsVariable))
	}
}

// rebuildRemedy advises on how to make all starts of a job run the same build.
func rebuildRemedy() string {
	const once = "build the program once, before the job"
	if version.IsStamped() {
		return once + ", or with -buildvcs=false, so that a commit alone changes nothing"
	}
	return once
}

// endAttempt records the end of a rank or part.
func (l *lifecycle) endAttempt(ctx context.Context, cmd *cobra.Command, code int, message string) {
	if l.attempt == nil && code != Done {
		l.attempt = beginRefusedRank(ctx, cmd)
	}
	l.attempt.End(code, message)
}

// beginRefusedRank records the start of a rank that has failed before its settings were known. It
// returns nil for any other command, and without a scheduler: then the user has seen the error.
func beginRefusedRank(ctx context.Context, cmd *cobra.Command) *attempts.Attempt {
	flags, job := cmd.Flags(), os.Getenv(batchJobVariable)
	if job == "" || cmd.Name() != "node" || !flags.Changed("job") {
		return nil
	}
	setting := func(name string) string {
		return cmp.Or(flags.Lookup(name).Value.String(), os.Getenv(server.Setting{Name: name}.Env()))
	}
	host, _ := os.Hostname()
	o := attempts.Options{Where: setting("archive"), Name: cmp.Or(setting("name"), host), Job: job,
		Turns: turns.RanksDir, Progress: attempts.RunProgress}
	if o.Where == "" {
		return nil
	}
	a, _ := attempts.Begin(ctx, o) // the rank's own error has been printed, and matters more
	return a
}
