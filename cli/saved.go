package cli

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/pflag"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// checkSaving refuses flags of checkpoints without a folder for them.
func (f *runFlags) checkSaving(flags *pflag.FlagSet) error {
	switch {
	case f.data != "":
		return nil
	case f.nodes.n > 0:
		return checkNodesSaving(flags)
	}
	for _, name := range append(savingNames(), "fresh") {
		if flags.Changed(name) {
			return usagef("--%s needs --data, the directory for checkpoints", name)
		}
	}
	return nil
}

// savedRun is a run that takes checkpoints.
type savedRun struct {
	*job
	folder *runDir
	store  *checkpoint.Store
	saver  *saver
	// start is the checkpoint that it goes on from; nil is the beginning.
	start *checkpoint.Manifest
	// moved is the folder from which the files of the recording are to be copied; empty if they are in place.
	moved string
	// archiver copies the checkpoints to an archive; nil if there is none, or when it was closed.
	archiver *archiver
	// archiveNamed says that the archive was named now, and not when the run began; leftCopy that a copy to it was
	// left behind, which uses the store.
	archiveNamed, leftCopy bool
	// change, if not nil, writes down what a resume has changed, when all is known to be sound.
	change func() error
}

// runEnd is what is kept of a run that has ended.
type runEnd struct {
	// At is the simulated time of the end.
	At sim.Time `json:"at"`
	// Summary is its JSON, as it was printed.
	Summary string `json:"summary"`
}

// runSaved is the run command with --data.
func (e *env) runSaved(ctx context.Context, f *runFlags, flags *pflag.FlagSet) error {
	saving, err := f.saving.over(flags, defaultSaving())
	if err != nil {
		return err
	}
	if saving.Archive, err = archiveOutside(saving.Archive, f.data); err != nil {
		return err
	}
	j, bundle, err := e.validatePacked(ctx, f)
	if err != nil {
		return err
	}
	if err := outOutside(j.dir, f.data); err != nil {
		return err
	}
	if saving.Archive != "" {
		if err := archiveIsFree(ctx, saving.Archive, runID(hex.EncodeToString(j.scenario.Hash[:]), hashOf(bundle))); err != nil {
			return err
		}
	}
	return e.unlessHung(ctx, f.data, func(ctx context.Context) error {
		j.data = f.data
		folder, err := newRunDir(f.data, f.fresh, j.canOpen)
		if err != nil {
			return joined(err, j.unlock())
		}
		folder.disk = e.disk
		j.saved = true
		r := &savedRun{job: j, folder: folder}
		return r.ended(r.fresh(ctx, saving, bundle))
	})
}

// outOutside refuses an output folder among the run's own files, where a later run would take it for somebody else's.
func outOutside(out, data string) error {
	in, err := isInside(out, data)
	if err != nil || !in {
		return err
	}
	if in, err = isInside(out, filepath.Join(data, resultsName)); err != nil || in {
		return err
	}
	return usagef("--out %s is inside the run directory %s: choose %s or a location outside it", out, data, filepath.Join(data, resultsName))
}

// ended lets go of the folders. When the run itself was left behind the process ends with it.
func (r *savedRun) ended(err error) error {
	if errors.Is(err, errLeft) {
		return errStopped
	}
	defer watchSlow("run directory "+r.folder.dir+" is being closed", "", r.progress.say)()
	err = joined(err, r.closeArchive(0))
	if r.store != nil && !r.leftCopy {
		err = joined(err, r.store.Close())
	}
	return joined(err, joined(r.unlock(), r.folder.release()))
}

// validatePacked is validate, and packs the scenario.
func (e *env) validatePacked(ctx context.Context, f *runFlags) (*job, []byte, error) {
	defer e.whileLoading(f.quiet)()
	bundle, err := inBackground(ctx, f.file, func() (*scenario.Bundle, error) {
		return scenario.Pack(f.file, f.overrides(e.models))
	})
	if err != nil {
		return nil, nil, err
	}
	j, err := e.jobOf(f, bundle.Scenario)
	if err != nil {
		return nil, nil, err
	}
	return j, bundle.Data, nil
}

// fresh begins a run.
func (r *savedRun) fresh(ctx context.Context, saving savingFlags, bundle []byte) error {
	out, err := filepath.Abs(r.dir)
	if err != nil {
		return err
	}
	f := r.flags
	r.store, err = r.folder.begin(settings{
		Name: f.file, Model: r.program.Model.Name, ModelVersion: r.program.Model.Version,
		Hash: hex.EncodeToString(r.scenario.Hash[:]), Arch: runtime.GOARCH,
		Seed: f.seed, End: f.end, Set: f.set, Record: f.record.text, Pace: f.pace, Balance: f.balance.text, Out: out,
		Regions: f.regions.n, Workers: f.workers.n, Nodes: f.nodes.n, Saving: saving,
	}, bundle)
	if err != nil {
		return err
	}
	r.archiveNamed = true
	return r.play(ctx)
}

// openArchive opens the archive, if there is to be one. One that cannot be reached when a run goes on is told, and
// tried at each checkpoint.
func (r *savedRun) openArchive(ctx context.Context) (err error) {
	where := r.folder.settings.Saving.Archive
	if where == "" {
		return nil
	}
	a, err := newArchiver(ctx, where, r.folder, r.store, r.dir, r.recording, r.progress.say)
	if err != nil {
		return err
	}
	if err := a.begin(ctx); err != nil {
		if r.archiveNamed || mustRefuse(err) {
			return errors.Join(err, a.archive.Close())
		}
		r.progress.say(fmt.Sprintf("archive %s cannot be used: %v; the run continues and will retry at each checkpoint", a.archive, err))
	}
	r.archiver = a
	go a.run()
	return nil
}

// closeArchive waits so long for the copy of the newest checkpoint.
func (r *savedRun) closeArchive(within time.Duration) error {
	a := r.archiver
	if a == nil {
		return nil
	}
	r.archiver = nil
	done, err := a.close(within)
	r.leftCopy = !done
	return err
}

// noteStop notes when ctx is done. What it returns is to be called once, and returns what is left of the grace then.
func noteStop(ctx context.Context) (left func(grace time.Duration) time.Duration) {
	var at time.Time
	noted := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		at = time.Now()
		close(noted)
	})
	return func(grace time.Duration) time.Duration {
		if stop() {
			return grace
		}
		<-noted
		return grace - time.Since(at)
	}
}

// play is the run from the opening of its files to its summary.
func (r *savedRun) play(ctx context.Context) error {
	if r.flags.nodes.n > 0 {
		return r.playOnNodes(ctx)
	}
	if err := r.prepare(ctx); err != nil {
		return r.env.stoppedEarly(ctx, r.folder, usageError{err}) // nothing has run
	}
	defer r.announceStop(ctx)()
	grace := r.folder.settings.Saving.Grace
	graceLeft := noteStop(ctx)
	runErr := r.runWithin(ctx, grace)
	if errors.Is(runErr, errLeft) {
		r.progress.close()
		r.tellStop(fmt.Sprintf("stopped; the final checkpoint was not written within %v", r.folder.settings.Saving.Grace), r.saver.kept())
		return runErr
	}
	// The files of the recording are completed, and what only a resume needs is removed, when all is copied.
	if err := r.closeArchive(graceLeft(grace)); err != nil {
		r.progress.say(fmt.Sprintf("archive %s: %v", r.folder.settings.Saving.Archive, err))
	}
	var unsaved saveError
	switch {
	case errors.Is(runErr, errEarly):
		r.progress.close()
		err := r.giveUp()
		r.tellStop("stopped before the first event", r.saver.kept())
		return joined(errStopped, err)
	case errors.As(runErr, &unsaved):
		return r.stop(fmt.Sprintf("stopped at %v; no final checkpoint was written: %v", r.outcome.End, unsaved.error))
	case runErr != nil:
		return errors.Join(runErr, r.close())
	case r.outcome.Interrupted:
		return r.stop("")
	}
	return r.finish()
}

// prepare opens the files and says how the run is to be done.
func (r *savedRun) prepare(ctx context.Context) (err error) {
	if r.start != nil {
		if err := r.goOn(); err != nil {
			return err
		}
	}
	if err := r.open(); err != nil {
		return err
	}
	if err := r.openArchive(ctx); err != nil {
		return errors.Join(err, r.giveUp())
	}
	s := &r.folder.settings
	began := time.Now()
	r.saver = &saver{
		store: r.store, settings: s, model: modelName(r.program), end: r.program.End, level: r.level, seed: r.program.Seed,
		archiver: r.archiver, recorder: r.recorder, schedule: newSchedule(s.Saving, time.Now), say: r.progress.say,
		stopping: func() bool { return ctx.Err() != nil },
		wall:     func() time.Duration { return r.before + time.Since(began) },
		newest:   r.start,
	}
	if r.start != nil {
		r.saver.parent = r.start.Number
	}
	r.progress.start = r.progress.start.Add(-r.before)
	if r.change != nil {
		if err := r.change(); err != nil {
			return errors.Join(err, r.giveUp())
		}
	}
	r.options.Checkpoints = r.saver.checkpoints()
	return nil
}

// giveUp ends a run that was refused when its files were open already.
func (r *savedRun) giveUp() error {
	if r.start != nil {
		return errors.Join(r.recorder.Close(), r.closeProfile())
	}
	return errors.Join(r.recorder.Discard(), r.closeProfile())
}

func modelName(p *sim.Program) string { return fmt.Sprintf("%s %d", p.Model.Name, p.Model.Version) }

// goOn takes from the checkpoint what the run goes on with.
func (r *savedRun) goOn() (err error) {
	meta, err := metaOf(r.start)
	if err != nil {
		return err
	}
	r.before, r.from = meta.Wall, r.start.At
	if r.recording, err = readRecording(r.store, r.start); err != nil {
		return err
	}
	if r.moved != "" {
		if err := r.lock(); err != nil {
			return err
		}
		if err := copyRecording(r.moved, r.dir, r.recording); err != nil {
			return err
		}
	}
	r.options.Restore, err = restoreFrom(r.store, r.start)
	return err
}

// errLeft says that a run was left behind that did not end in time.
var errLeft = errors.New("the run did not stop within the grace period")

// runWithin runs the simulation, which it leaves to itself when it has not ended in time after an interrupt.
func (j *job) runWithin(ctx context.Context, grace time.Duration) error {
	type ending struct {
		out  *node.Outcome
		wall time.Duration
		err  error
	}
	apart := *j // what it sets is not looked at if it is left behind
	done := make(chan ending, 1)
	go func() {
		err := apart.run(ctx)
		done <- ending{apart.outcome, apart.wall, err}
	}()
	asked := ctx.Done()
	var expired <-chan time.Time
	for {
		select {
		case end := <-done:
			j.outcome, j.wall = end.out, end.wall
			return end.err
		case <-asked:
			timer := time.NewTimer(grace)
			defer timer.Stop()
			asked, expired = nil, timer.C
		case <-expired:
			return errLeft
		}
	}
}

// stop ends a run that can be resumed; what says how it stopped if not with a last checkpoint.
func (r *savedRun) stop(what string) error {
	r.progress.close()
	err := errors.Join(r.recorder.Close(), r.closeProfile())
	r.tellStop(what, r.saver.kept())
	return joined(errStopped, err)
}

// stoppedEarly tells how to go on, where a signal ended a command before the run in a folder began or went on. Any other
// error it passes on.
func (e *env) stoppedEarly(ctx context.Context, d *runDir, err error) error {
	if !errors.Is(early(ctx, err), errEarly) {
		return err
	}
	fmt.Fprintf(e.stderr, "%s: stopped before the run resumed; resume with: %s resume %s\n", e.program, e.program, shown(d.dir))
	return errStopped
}

// tellStop says how to go on; newest is the newest checkpoint.
func (r *savedRun) tellStop(what string, newest *checkpoint.Manifest) {
	switch {
	case newest == nil:
		what += "; there is no checkpoint yet, so the run will start over"
	case what == "":
		what = fmt.Sprintf("stopped at %v, checkpoint %d", newest.At, newest.Number)
	default:
		what += fmt.Sprintf("; the newest checkpoint is %d at %v", newest.Number, newest.At)
	}
	r.progress.say(fmt.Sprintf("%s; resume with: %s resume %s", what, r.env.program, shown(r.folder.dir)))
}

// kept returns the newest checkpoint.
func (s *saver) kept() *checkpoint.Manifest {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.newest
}

// finish completes the files of a run that has ended, and takes down its end.
func (r *savedRun) finish() error {
	if err := r.close(); err != nil {
		return err
	}
	s, err := r.summarise()
	if err != nil {
		return err
	}
	data, err := s.JSON()
	if err != nil {
		return err
	}
	if err := r.writeEnd(r.outcome.End, string(data)); err != nil {
		return err
	}
	return s.Print(r.env.stdout, r.flags.format.text)
}

// writeEnd takes down the end of a run whose files are complete, and removes what only a resume needs.
func (r *savedRun) writeEnd(at sim.Time, summary string) error {
	defer watchSlow("the run's final state is being written", "", r.progress.say)()
	if err := removeTrials(r.dir); err != nil {
		return err
	}
	end := runEnd{At: at, Summary: summary}
	err := r.folder.write(endFile, end)
	if errors.Is(err, syscall.ENOSPC) && r.store == nil && checkpoint.GiveSpace(r.folder.path(checkpointsName)) == nil {
		err = r.folder.write(endFile, end) // It is small, and the run is over.
	}
	if err != nil || r.level < record.Summary {
		return err
	}
	return record.Release(r.dir)
}

// removeTrials removes the files that a process which was killed may have left when it tried whether the folder can be
// written to, or when it fetched results.
func removeTrials(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil // level off has no folder
	}
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), ".probe-") && strings.HasSuffix(e.Name(), partialEnd) || strings.HasSuffix(e.Name(), fetchedEnd) {
			if err := os.Remove(filepath.Join(dir, e.Name())); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}
	}
	return nil
}

// readEnd reads the end of a run that has ended.
func (d *runDir) readEnd() (end runEnd, s *summary.Summary, err error) {
	if err := d.read(endFile, &end); err != nil {
		return end, nil, err
	}
	if s, err = summary.Parse([]byte(end.Summary)); err != nil {
		return end, nil, folderf(d.dir, "file %s: %v", endFile, err)
	}
	return end, s, nil
}

// hasResults reports whether the results of the run that has ended so are still in its output folder.
func (d *runDir) hasResults(end *summary.Summary) bool {
	data, err := os.ReadFile(filepath.Join(d.out(), summary.File))
	if err != nil {
		return false
	}
	there, err := summary.Parse(data)
	return err == nil && there.Digest == end.Digest
}

// tidy removes from the output folder of a run that has ended what only a resume needs: a process that was killed when it had
// taken the end down has left it there, beside the complete files.
func (d *runDir) tidy(outputs []string) error {
	for _, o := range outputs {
		err := os.Remove(filepath.Join(d.out(), filepath.Base(o)+partialEnd))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return folderf(d.dir, "the run has finished, but a partial file cannot be removed: %v", err)
		}
	}
	return record.Release(d.out())
}

// tellEnd tells the end of a run that has ended before.
func (e *env) tellEnd(d *runDir, format string) error {
	end, s, err := d.readEnd()
	if err != nil {
		return err
	}
	where := "its results are in " + d.out()
	switch {
	case len(s.Outputs) == 0:
		where = "it recorded nothing"
	case d.hasResults(s):
		if err := d.tidy(s.Outputs); err != nil {
			return err
		}
	default:
		where = "its results are not in " + d.out() + " any more"
	}
	fmt.Fprintf(e.stderr, "%s: the run in %s already finished at %v; %s\n", e.program, d.dir, end.At, where)
	return s.Print(e.stdout, format)
}
