package sweep

import (
	"cmp"
	"context"
	"io"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/sweep/internal/workers"
	"github.com/simnode/simnode/usage"
)

// Options say where and how a sweep runs on this machine. None of them changes a result.
type Options struct {
	// Out is the directory or object store for the ledger and the results.
	Out  string
	Part Part
	// Merge says that all parts have the same Out. They then claim their runs there, in place of
	// having fixed shares, and one of them writes the results.
	Merge bool
	// LostAfter is how long a part with Merge must be silent until others take its runs. All parts
	// should have the same value. The default is a minute.
	LostAfter time.Duration
	// Grace is how long the runs in progress may take to store checkpoints when the sweep is stopped.
	// The default is 15 s.
	Grace time.Duration
	// Workers is the number of replications that run at once. The default is as many as there are
	// processors for.
	Workers int
	// Regions is the number of regions in each replication. The default is 1.
	Regions int
	// Fresh discards the rows that Out has.
	Fresh bool
	// Resume continues this program's rows in Out, with those that it has adopted. A program without
	// any adopts those of the newest other program, provided that one of its runs repeats. Resume
	// matters only for a user's own model or part: the rows of a built-in model are always used.
	Resume bool
	// ResumeBuild, unless empty, adopts the rows of that build instead. It implies Resume.
	ResumeBuild string
	// Brief saves memory: the returned Summary has Params and Outputs only for the points that Page
	// and the text form of Print show. The files are complete.
	Brief bool
	// JSON, unless nil, gets a copy of summary.json once that is written, also by another part.
	JSON io.Writer
	// Progress is called several times a second and at the end.
	Progress func(Progress)
	// Notify is called with messages for the user, one at a time.
	Notify func(string)
	// Spares, unless nil, supplies the workers of earlier sweeps, and keeps those of this one.
	Spares *Spares
	// Advise, unless nil, gets the messages that name a flag, in place of Notify. It is for simnode's
	// own commands, and no promise.
	Advise func(text string, remedy diagnosis.Remedy)

	// counted says whose rows count. Run and Merge set it once, for all their executions.
	counted *counted
	// cheapRound, schedule and measureCost are zero except in tests.
	cheapRound  time.Duration
	schedule    *checkpointSchedule
	measureCost func(reply) runCost
}

// shownOut returns Out without the parameters of a URL.
func (o Options) shownOut() string { return archive.Shown(o.Out) }

func (o Options) withDefaults() Options {
	o.Resume = o.Resume || o.ResumeBuild != ""
	o.Regions = max(o.Regions, 1)
	o.Workers = cmp.Or(o.Workers, max(limits.Processors()/o.Regions, 1))
	if o.LostAfter <= 0 {
		o.LostAfter = defaultLostAfter
	}
	if o.Grace <= 0 {
		o.Grace = defaultGrace
	}
	o.Merge = o.Merge && o.Part.Of > 0
	if o.Progress == nil {
		o.Progress = func(Progress) {}
	}
	notify, mu := o.Notify, new(sync.Mutex)
	o.Notify = func(text string) {
		mu.Lock()
		defer mu.Unlock()
		if notify != nil {
			notify(text)
		}
	}
	if o.Advise == nil {
		o.Advise = func(text string, _ diagnosis.Remedy) { o.Notify(text) }
	}
	return o
}

// Run runs the replications that o.Out lacks and writes the results. The summary of a part is nil
// unless it has merged. If a whole sweep ends early, because ctx is done or with a *Failure, Run
// writes partial results and returns their summary along with the error.
func (s *Sweep) Run(ctx context.Context, o Options) (*Summary, error) {
	o = s.completeOptions(o)
	if err := s.checkOptions(o, false); err != nil {
		return nil, err
	}
	s, counted, err := s.asStored(ctx, o)
	if err != nil {
		return nil, err
	}
	s.announceSeeds(o)
	o.counted = counted
	if o.Merge {
		return (&crewPart{Sweep: s, Options: o, found: -1}).run(ctx)
	}
	return s.newExecution(o).run(ctx, nil, o.Part.Of == 0)
}

// checkOptions refuses, before anything is written, what a sweep cannot do. stored is as for
// checkOutput.
func (s *Sweep) checkOptions(o Options, stored bool) error {
	if o.Fresh && o.Resume {
		return usage.Errorf("--fresh discards the stored runs, and --resume uses them: choose one")
	}
	if o.Fresh && o.Part.Of > 0 {
		return usage.Errorf("--fresh would discard the rows of other parts too: remove %s/%s before starting them", o.Out, ledgerDir)
	}
	return cmp.Or(workers.CheckGuardVariable(), s.checkOutput(o.Out, stored))
}
