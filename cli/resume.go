package cli

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// resumeFlags are the flags of resume for a run in a folder.
type resumeFlags struct {
	at               string
	regions, workers count
	nodes            count
	end, out, pace   string
	balance          balanceFlag
	record           word
	set              []string
	quiet            bool
	saving           savingText
	format           string
	// data is the folder for a run that goes on from an archive.
	data string
}

// resumeCommand is two commands with one name: it goes on with the run in a folder, or with a paused job.
func (e *env) resumeCommand() *cobra.Command {
	f := &resumeFlags{regions: count{most: node.MaxRegions}, workers: count{most: node.MaxRegions}, nodes: count{most: mostChildren},
		record: word{allowed: record.Levels(), name: "LEVEL"}}
	cmd := e.moveCommand("resume", control.Running, "Resume a run from a checkpoint, or a paused or suspended job", "")
	cmd.Use = "resume DIR|WHERE|JOB [flags]"
	cmd.Long = `Resumes the run in DIR (created by run --data) from its newest checkpoint and continues checkpointing.
The results and recorded files are bit-identical to those of an uninterrupted run, on any number of regions
and nodes. Use --nodes to resume in several processes, or --regions without --nodes to resume in one.

Given an archive WHERE (a directory or URL used with --archive), restores the run into the new directory
--data and continues archiving to WHERE.

Given a cluster JOB, resumes that job if it is paused or suspended. JOB is optional if only one job is
unfinished. The argument is treated as a directory if it exists or contains a slash.

Exit codes: 0 done, 1 the run failed, 2 bad usage or unusable directory, 3 cluster unreachable,
74 checkpoint disk unresponsive, 75 stopped with a checkpoint, 130 interrupted.`
	job := cmd.RunE
	flags := cmd.Flags()
	flags.StringVar(&f.at, "at", "latest", "resume from checkpoint `N`, or latest; later checkpoints are abandoned")
	flags.Var(&f.nodes, "nodes", "number of node processes, which share the workers (default: as in the original run; a single process with --regions)")
	flags.Var(&f.regions, "regions", "number of regions (default: as in the original run)")
	flags.Var(&f.workers, "workers", "number of regions to run in parallel (default: as in the original run)")
	flags.StringVar(&f.end, "end", "", "new end time `T`, such as \"6 h\"")
	flags.StringVar(&f.pace, "pace", "", "new pace: at most `X` simulated seconds per second, or none")
	flags.Var(&f.record, "record", "recording level from this point on: "+strings.Join(record.Levels(), ", "))
	flags.StringArrayVar(&f.set, "set", nil, "override end, pace or a record setting, as `path=value` (repeatable)")
	flags.StringVar(&f.data, "data", "", "new or empty directory `DIR` to restore an archived run into")
	flags.StringVar(&f.out, "out", "", "new output directory `DIR`; the output recorded so far is copied there")
	flags.BoolVar(&f.quiet, "no-progress", false, "do not show progress")
	f.balance.add(flags, "as last given for this run, or auto")
	f.saving.add(flags)
	if err := cmd.RegisterFlagCompletionFunc("record", f.record.complete); err != nil {
		panic(err) // the flag is missing above
	}
	cmd.RunE = e.begin(func(cmd *cobra.Command, args []string) error {
		mine, err := runFolderMeant(flags, args)
		switch {
		case err != nil:
			return err
		case !mine:
			return noFolder(args, job(cmd, args))
		}
		for _, name := range []string{"end", "pace", "out", "data"} {
			if flags.Changed(name) && flags.Lookup(name).Value.String() == "" {
				return usagef("--%s must not be empty: set a value or omit the flag", name)
			}
		}
		f.format = flags.Lookup("output").Value.String()
		return e.resume(cmd.Context(), args[0], f, flags)
	})
	return cmd
}

// runFolderMeant tells whether the argument of resume is a folder; a flag of the other meaning is refused.
func runFolderMeant(flags *pflag.FlagSet, args []string) (bool, error) {
	var ofJob, ofRun string
	flags.Visit(func(f *pflag.Flag) {
		switch {
		case f.Name == "output":
		case slices.Contains([]string{"cluster", "token", "ca", "cert", "key"}, f.Name):
			ofJob = f.Name
		case ofRun == "":
			ofRun = f.Name
		}
	})
	isFolder := false
	if len(args) == 1 {
		info, err := os.Stat(args[0])
		isFolder = err == nil && info.IsDir() || strings.ContainsRune(filepath.ToSlash(args[0]), '/')
	}
	switch {
	case flags.Changed("balance") && !isFolder:
		return false, usagef("--balance needs the directory or archive of a run, and none was found: a job in a cluster keeps the setting it was submitted with")
	case ofJob != "" && ofRun != "":
		return false, usagef("--%s applies to a cluster job and --%s to a run directory: use only one", ofJob, ofRun)
	case ofRun != "" && !isFolder && len(args) == 0:
		return false, usagef("--%s applies to a run directory: specify the directory", ofRun)
	}
	return ofRun != "" || isFolder && ofJob == "", nil
}

// noFolder adds to an error of a cluster that does not answer, or does not know a job, that no folder was meant either.
func noFolder(args []string, err error) error {
	var none *api.Unreachable
	var told *api.Error
	if len(args) == 1 && (errors.As(err, &none) || errors.As(err, &told) && told.Kind == api.NotFound) {
		return fmt.Errorf("no directory %s; as a cluster job: %w", shown(args[0]), err)
	}
	return err
}

// resume goes on with the run in a folder, or from an archive.
func (e *env) resume(ctx context.Context, dir string, f *resumeFlags, flags *pflag.FlagSet) error {
	if err := needsUnix(runtime.GOOS, "resuming from a directory or archive"); err != nil {
		return err
	}
	switch {
	case isArchive(dir):
		return e.resumeArchive(ctx, dir, f, flags)
	case f.data != "":
		return usagef("--data applies only to archives, and %s is not one: a run directory is resumed in place", dir)
	}
	return e.resumeIn(ctx, dir, f, flags)
}

// resumeIn goes on with the run in a run folder.
func (e *env) resumeIn(ctx context.Context, dir string, f *resumeFlags, flags *pflag.FlagSet) error {
	return e.unlessHung(ctx, dir, func(ctx context.Context) error { return e.goOnIn(ctx, dir, f, flags) })
}

func (e *env) goOnIn(ctx context.Context, dir string, f *resumeFlags, flags *pflag.FlagSet) error {
	d, err := openRunDir(dir, true)
	if err != nil {
		return err
	}
	d.disk = e.disk
	r := &savedRun{folder: d, archiveNamed: flags.Changed("archive")}
	if d.hasEnded() {
		err := e.resumeEnded(d, f)
		return joined(err, d.release())
	}
	if f.out != "" {
		if err = outOutside(f.out, d.dir); err == nil {
			f.out, err = filepath.Abs(f.out)
		}
		if err != nil {
			return joined(err, d.release())
		}
	}
	if err := e.takeOver(ctx, d, f.out, f.at != "latest"); err != nil {
		return joined(e.stoppedEarly(ctx, d, err), d.release())
	}
	if r.job, err = e.resumedJob(ctx, d, f, flags); err != nil {
		return joined(e.stoppedEarly(ctx, d, err), d.release())
	}
	r.saved, r.data = true, d.dir
	return r.ended(r.resume(ctx, f))
}

// resumeArchive makes a run folder of an archive and goes on in it.
func (e *env) resumeArchive(ctx context.Context, where string, f *resumeFlags, flags *pflag.FlagSet) error {
	if f.data == "" {
		return usagef("%s is an archive: use --data to specify a directory to restore it into", where)
	}
	number, err := checkpointNumber(f.at)
	if err != nil {
		return err
	}
	place, err := archivePlace(where)
	if err != nil {
		return err
	}
	m, err := fetchRun(ctx, where, number, f.data, func(d *runDir) error {
		d.settings.Saving.Archive = place
		trial := *d // nothing is changed yet
		_, err := e.resumedJob(ctx, &trial, f, flags)
		return err
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(e.stderr, "%s: checkpoint %d at %v restored from %s into %s\n", e.program, m.Number, m.At, where, f.data)
	in := *f
	in.at = "latest"
	return e.resumeIn(ctx, f.data, &in, flags)
}

// checkpointNumber reads the number of a checkpoint; 0 is the newest.
func checkpointNumber(at string) (uint64, error) {
	if at == "latest" {
		return 0, nil
	}
	n, err := strconv.ParseUint(at, 10, 64)
	if err != nil || n == 0 {
		return 0, usagef("checkpoint %q: expected a checkpoint number, or latest", at)
	}
	return n, nil
}

func (d *runDir) hasEnded() bool {
	_, err := os.Stat(d.path(endFile))
	return err == nil
}

func (e *env) resumeEnded(d *runDir, f *resumeFlags) error {
	if f.end != "" || f.record.text != "" || len(f.set) > 0 || f.at != "latest" {
		return folderf(d.dir, "the run has finished and its files are in %s: it cannot be continued; start a new one with run", d.out())
	}
	if f.out != "" {
		within, err := isInside(f.out, d.out())
		around, more := isInside(d.out(), f.out)
		if err = joined(err, more); err != nil {
			return err
		}
		if !within || !around {
			return folderf(d.dir, "the run has finished and its files are in %s: copy them to %s from there", d.out(), f.out)
		}
	}
	return e.tellEnd(d, f.format)
}

// resumedJob is the run that goes on, with what is to change; the folder's settings are changed in memory only.
func (e *env) resumedJob(ctx context.Context, d *runDir, f *resumeFlags, flags *pflag.FlagSet) (*job, error) {
	s := &d.settings
	if s.Arch != runtime.GOARCH {
		return nil, folderf(d.dir, "the run started on architecture %s, but this machine is %s: floating-point results may differ, so resume it on %s", s.Arch, runtime.GOARCH, s.Arch)
	}
	saving, err := f.saving.over(flags, s.Saving)
	if err != nil {
		return nil, err
	}
	if saving.Archive, err = archiveOutside(saving.Archive, d.dir); err != nil {
		return nil, err
	}
	s.Saving, s.Balance = saving, cmp.Or(f.balance.text, s.Balance)
	defer e.whileLoading(f.quiet)()
	loaded, err := e.loadSaved(ctx, d, f)
	if err != nil {
		return nil, err
	}
	rf := &runFlags{
		file: s.Name, regions: count{n: s.Regions}, workers: count{n: s.Workers}, dir: d.out(), quiet: f.quiet,
		record: &word{}, format: &word{text: f.format}, nodes: count{n: s.Nodes}, balance: balanceFlag{s.Balance},
	}
	if f.regions.n > 0 {
		rf.regions, rf.nodes = f.regions, count{}
	}
	if f.nodes.n > 0 {
		rf.nodes = f.nodes
	}
	if f.workers.n > 0 {
		rf.workers = f.workers
	}
	if f.out != "" {
		rf.dir = f.out
	}
	return e.jobOf(rf, loaded)
}

// loadSaved loads the scenario of a run folder, with the changes that are allowed.
func (e *env) loadSaved(ctx context.Context, d *runDir, f *resumeFlags) (*scenario.Scenario, error) {
	s := &d.settings
	data, err := d.bundle()
	if err != nil {
		return nil, err
	}
	load := func(o scenario.Options) (*scenario.Scenario, error) {
		return inBackground(ctx, s.Name, func() (*scenario.Scenario, error) { return scenario.LoadBundle(data, o) })
	}
	o := scenario.Options{Models: e.models, Set: slices.Clone(s.Set), Seed: s.Seed, End: s.End, Pace: s.Pace}
	if s.Record != "" {
		o.Set = append(o.Set, levelPath+s.Record) // so that a later one wins
	}
	was, err := load(o)
	if err != nil {
		return nil, err
	}
	if v := was.Program.Model.Version; v != s.ModelVersion {
		return nil, folderf(d.dir, "the run started with version %d of model %s, but this program has version %d: resume with the program that started it", s.ModelVersion, s.Model, v)
	}
	if hash := hex.EncodeToString(was.Hash[:]); hash != s.Hash {
		return nil, folderf(d.dir, "this program sets the scenario up differently (hash %.12s, not %.12s): resume with the program that started the run", hash, s.Hash)
	}
	if f.end == "" && f.pace == "" && f.record.text == "" && len(f.set) == 0 {
		return was, nil
	}
	f.change(&o)
	now, err := load(o)
	if err != nil {
		return nil, err
	}
	if err := sameRun(was, now); err != nil {
		return nil, folderf(d.dir, "%v: only end, pace, record and the number of regions and workers may change; for other changes, start a new run", err)
	}
	now.Record.Level = cmp.Or(f.record.text, now.Record.Level)
	s.Seed, s.Set, s.End, s.Pace, s.Record, s.Hash = o.Seed, o.Set, o.End, o.Pace, f.record.text, hex.EncodeToString(now.Hash[:])
	return now, nil
}

// levelPath begins an override of the level of the recording.
const levelPath = "record.level="

// change puts what the flags change into the options of a scenario. Flags are stronger than --set, and that is stronger
// than the flags with which the run began.
func (f *resumeFlags) change(o *scenario.Options) {
	for _, set := range f.set {
		path, _, _ := strings.Cut(set, "=")
		switch strings.TrimSpace(path) {
		case "end":
			o.End = ""
		case "pace":
			o.Pace = ""
		case "seed":
			o.Seed = "" // so that another one is noticed
		}
	}
	o.Set = append(o.Set, f.set...)
	o.End, o.Pace = cmp.Or(f.end, o.End), cmp.Or(f.pace, o.Pace)
}

// sameRun says what of a scenario differs that must not.
func sameRun(was, now *scenario.Scenario) error {
	var list []string
	differs := func(what string, a, b any) {
		if a != b {
			list = append(list, fmt.Sprintf("%s was %v and is now %v", what, a, b))
		}
	}
	differs("model", was.Model.Name, now.Model.Name)
	differs("title", strconv.Quote(was.Title), strconv.Quote(now.Title))
	differs("seed", was.Seed, now.Seed)
	differs("space", was.Space, now.Space)
	for i, s := range was.Settings {
		if i < len(now.Settings) {
			differs("params."+s.Name, s.Text, now.Settings[i].Text)
		}
	}
	if len(list) > 0 {
		return errors.New(strings.Join(list, "; "))
	}
	if was.Program.End != now.Program.End && !sameSetup(was.Program, now.Program) {
		return fmt.Errorf("with end %v instead of %v, model %s has different initial entities or events", now.Program.End, was.Program.End, was.Model.Name)
	}
	return nil
}

// sameSetup tells whether two programs begin with the same entities and events, those at or after the earlier end
// left out.
func sameSetup(a, b *sim.Program) bool {
	if a.Limits != b.Limits || a.StopEvery != b.StopEvery || !slices.Equal(a.EntityKind, b.EntityKind) || !slices.Equal(a.EntityPos, b.EntityPos) {
		return false
	}
	if !slices.Equal(a.Initial, b.Initial) {
		return false
	}
	var x, y []byte
	for i, kind := range a.EntityKind {
		x = a.Kinds[kind].InitialStore().Append(x[:0], a.EntityState[i])
		y = b.Kinds[kind].InitialStore().Append(y[:0], b.EntityState[i])
		if !bytes.Equal(x, y) {
			return false
		}
	}
	return true
}

// resume opens the checkpoints, chooses one and goes on from it.
func (r *savedRun) resume(ctx context.Context, f *resumeFlags) (err error) {
	if err := r.look(ctx, f); err != nil {
		return r.env.stoppedEarly(ctx, r.folder, err)
	}
	if r.level >= record.Summary {
		if err := r.lock(); err != nil {
			return err
		}
	}
	if r.store, err = r.folder.store(false); err != nil {
		return err
	}
	if f.out != "" {
		r.moveOut(f.out)
	}
	r.change = func() error { return r.takeDown() }
	return r.refuseDamage(ctx, r.play(ctx))
}

// look chooses the checkpoint and sees that it is whole, without a change to the folder.
func (r *savedRun) look(ctx context.Context, f *resumeFlags) (err error) {
	if r.store, err = r.folder.store(true); err != nil {
		return err
	}
	defer func() {
		err = joined(err, r.store.Close())
		r.store = nil
	}()
	if r.start, err = r.choose(f.at); err != nil || r.start == nil {
		return err
	}
	state, err := readRecording(r.store, r.start)
	if err != nil {
		return r.refuseDamage(ctx, err)
	}
	var change *record.ChangeError
	if err := record.CheckResume(r.program, r.recordOptions(), state); errors.As(err, &change) {
		return usageError{err}
	}
	if f.out != "" {
		r.folder.locate(f.out, state)
	}
	return r.refuseDamage(ctx, r.checkIntact(ctx, r.start))
}

// moveOut makes another folder that of the results.
func (r *savedRun) moveOut(out string) {
	if old, err := filepath.Abs(r.folder.savedOut); err == nil && old != out && r.level >= record.Summary {
		r.moved = old
	}
	r.folder.settings.Out = out
}

// takeDown writes what the resume has changed of the settings.
func (r *savedRun) takeDown() error {
	s := &r.folder.settings
	if newest := r.store.Latest(); newest != nil && r.start != nil && r.start.Number < newest.Number {
		if gone := (dropped{r.start.Number + 1, newest.Number}); !slices.Contains(s.Dropped, gone) {
			s.Dropped = append(s.Dropped, gone)
		}
	}
	var was settings
	if err := r.folder.read(settingsFile, &was); err != nil {
		return err
	}
	before, err := json.Marshal(was)
	if err != nil {
		return err
	}
	after, err := json.Marshal(s)
	if err != nil || bytes.Equal(before, after) {
		return err
	}
	return r.folder.write(settingsFile, s)
}

// choose returns the checkpoint to go on from; nil is the beginning, where there is none.
func (r *savedRun) choose(at string) (*checkpoint.Manifest, error) {
	m, err := r.folder.pick(r.store, at)
	if err != nil || m == nil || m.At < r.program.End {
		return m, err
	}
	remedy := "choose a later end"
	for _, older := range slices.Backward(r.store.Manifests()) {
		if older.At < r.program.End && !r.folder.settings.isDropped(older.Number) {
			remedy += fmt.Sprintf(", or resume from checkpoint %d (at %v) with --at %d", older.Number, older.At, older.Number)
			break
		}
	}
	return nil, folderf(r.folder.dir, "checkpoint %d is at %v, but the run would end at %v: %s", m.Number, m.At, r.program.End, remedy)
}

// pick returns the checkpoint that a user names, or the newest; nil if there is none at all.
func (d *runDir) pick(s *checkpoint.Store, at string) (*checkpoint.Manifest, error) {
	var list []*checkpoint.Manifest
	var numbers []string
	for _, m := range s.Manifests() {
		if !d.settings.isDropped(m.Number) {
			list = append(list, m)
			numbers = append(numbers, strconv.FormatUint(m.Number, 10))
		}
	}
	if at == "latest" {
		if len(list) == 0 {
			return nil, nil
		}
		return list[len(list)-1], nil
	}
	n, err := strconv.ParseUint(at, 10, 64)
	if err != nil {
		return nil, usagef("checkpoint %q: expected a checkpoint number, or latest", at)
	}
	for _, m := range list {
		if m.Number == n {
			return m, nil
		}
	}
	kept := "there is none yet"
	if len(list) > 0 {
		kept = "available: " + strings.Join(numbers, ", ")
	}
	if d.settings.isDropped(n) {
		return nil, folderf(d.dir, "checkpoint %d was abandoned when the run resumed from an older one: %s", n, kept)
	}
	return nil, folderf(d.dir, "no checkpoint %d (it may have been pruned); %s", n, kept)
}

// refuseDamage refuses a checkpoint that is damaged and names the newest one that is not.
func (r *savedRun) refuseDamage(ctx context.Context, err error) error {
	if !isDamage(err) || r.start == nil || r.store == nil {
		return err // or nil
	}
	for _, m := range slices.Backward(r.store.Manifests()) {
		if m.Number >= r.start.Number || r.folder.settings.isDropped(m.Number) {
			continue
		}
		if r.checkIntact(ctx, m) == nil {
			return usagef("checkpoint %d cannot be used: %w; the newest intact checkpoint is %d at %v: use %s resume %s --at %d",
				r.start.Number, err, m.Number, m.At, r.env.program, shown(r.folder.dir), m.Number)
		}
	}
	return usagef("checkpoint %d cannot be used: %w; no older checkpoint is intact: start over with run --fresh, or import a copy", r.start.Number, err)
}

// checkIntact says whether all of a checkpoint and of its recording is there.
func (r *savedRun) checkIntact(ctx context.Context, m *checkpoint.Manifest) error {
	if err := readWhole(ctx, r.store, m); err != nil {
		return err
	}
	state, err := readRecording(r.store, m)
	if err != nil {
		return err
	}
	return r.folder.checkRecorded(state)
}
