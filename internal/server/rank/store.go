package rank

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/rankwork"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/internal/server/internal/archiving"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// scenariosDir holds the bundles that endings name, by their hashes.
const scenariosDir = "ranks/scenarios"

// summaryOf returns the summary of an ending, or its failure as an error.
func summaryOf(e *rankwork.Ending) (*summary.Summary, error) {
	if e.Summary == "" {
		return nil, e.Diagnosis.Wrap(errors.New(summary.OneLine(e.Failure)))
	}
	return summary.Parse([]byte(e.Summary))
}

// withAttempt makes sure that ctx carries an attempt. The command line has begun its own. For any
// other caller of Run it begins one, and end records how Run has ended.
func withAttempt(ctx context.Context, c Config) (_ context.Context, end func(error)) {
	if attempts.FromContext(ctx) != nil || c.Archive == "" {
		return ctx, func(error) {}
	}
	// The error is ignored because openStore reports an archive that cannot be used.
	a, _ := attempts.Begin(ctx, attempts.Options{Where: c.Archive, Name: c.Name, Progress: attempts.RunProgress})
	return attempts.NewContext(ctx, a), func(err error) {
		switch {
		case err == nil:
			a.End(0, "done")
		case errors.As(err, new(*session.StoppedError)):
			a.End(attempts.CodeStopped, err.Error())
		case errors.As(err, new(*Error)):
			a.End(attempts.CodeStorage, err.Error())
		default:
			a.End(1, err.Error())
		}
	}
}

// store is the archive as ranks use it. It belongs to one run, and holds an archived run for
// each job that was submitted for it, until pruned.
type store struct {
	*archive.Archive
	log  *slog.Logger
	name string
	// program is Config.Program.
	program team.Program
	// given is the run that the rank's command describes.
	given scenario.Identity
	// settings are those of given.
	settings saved.Settings
	model    sim.Model
	// uses and bundled are what compat.Decide needs of the rank's program and its bundle.
	uses    *sim.Program
	bundled []string
	// corrected is the line that says why the ranks replace the results of a finished run, or empty.
	corrected string
	// request says whether the user has asked to adopt the work of other programs.
	request turns.Request
	// turn says whose work counts, if the model is a user's.
	turn turns.Turn
	// aside marks the archived runs of which nothing counted at the rank's start.
	aside map[string]bool
	// matched holds the other hashes under which the run has been found; see endsEarlier.
	matched sync.Map
	// until is the scenario's end time.
	until sim.Time
	// sample identifies this program. It is stored in the ending, for the spot check of later
	// ranks.
	sample *spotcheck.Sample
	// attempt is the record of this process.
	attempt *attempts.Attempt
}

// openStore opens the archive. It checks that the archive and the output are usable, so that a
// problem shows before the run and not at its end.
func openStore(ctx context.Context, c Config, p *plan.Plan, out string, r turns.Request) (*store, error) {
	for _, where := range []string{c.Archive, out} {
		if err := checkWritable(ctx, where, c.Name); err != nil {
			return nil, &Error{err}
		}
	}
	a, err := archive.Open(ctx, c.Archive)
	if err != nil {
		return nil, &Error{err}
	}
	s := &store{
		Archive: a, log: c.Log, name: c.Name, program: c.Program, given: p.Identity(c.Models),
		settings: p.Saved(saved.Policy{}).Settings, until: p.Program.End,
		model: p.Program.Model, request: r, attempt: attempts.FromContext(ctx),
	}
	s.uses = &sim.Program{
		Model: p.Model, Series: p.Program.Series, Features: p.Program.Features, Unaffected: p.Program.Unaffected,
	}
	s.bundled = scenario.BundledCorrections(p.Bundle)
	if err = s.chooseWork(ctx); err == nil {
		_, err = s.ending(ctx, "")
	}
	if err == nil {
		_, err = s.runs(ctx)
	}
	if err == nil {
		err = a.CheckWrites(ctx)
	}
	if err == nil {
		err = s.keepUncorrected(ctx, out)
	}
	if errors.Is(err, archive.ErrOverwrites) { // another rank would fare no better
		err = usage.Wrap(err)
	}
	if err != nil {
		return nil, errors.Join(unlessUsage(err), a.Close())
	}
	if _, err := a.Run(ctx); err == nil {
		s.log.Warn("the archive holds a run of run --archive, which ranks do not continue: to continue "+
			"that run, move it into an empty directory and give the ranks that directory", "archive", s.String())
	}
	return s, nil
}

func checkWritable(ctx context.Context, where, name string) error {
	if !archive.IsURL(where) {
		if err := os.MkdirAll(where, 0o777); err != nil {
			return fmt.Errorf("%w: all ranks need write access to it", err)
		}
	}
	a, err := archive.OpenResults(ctx, where)
	if err != nil {
		return err
	}
	defer a.Close()
	return callWithShortTimeout(ctx, func(ctx context.Context) error {
		key := ".probe-" + name
		return cmp.Or(a.Put(ctx, key, strings.NewReader(""), 0), a.Delete(ctx, key))
	})
}

// key returns the prefix of the keys of this run's jobs. With a user's model, the prefix differs
// with --resume, so that ranks with and without that flag do not share a job.
func (s *store) key() string {
	if s.hasUsersModel() && s.request.Resume {
		return keyPrefix + s.given.Hash + "-resumed/"
	}
	return keyPrefix + s.given.Hash + "/"
}

// isOwn reports whether a job belongs to this rank's run and, if it is bound to programs, this
// program is one of them. There may be several, since ranks that start together may have different
// builds.
func (s *store) isOwn(job *control.Job) bool {
	hasProgram := len(job.Programs) == 0 || slices.Contains(job.Programs, s.program)
	return hasProgram && strings.HasPrefix(job.Key, s.key())
}

func (s *store) otherRun(how string) error {
	return usage.Errorf("%s contains a run with %s: use the original settings, or %w", s, how, otherArchive())
}

func otherArchive() error {
	return diagnosis.OtherArchive.As("another --archive (on Kubernetes, another --name, or k8s run --fresh to start over)")
}

// callWithShortTimeout calls f with the timeout for archive calls that transfer little data.
func callWithShortTimeout(ctx context.Context, f func(context.Context) error) error {
	_, err := archiving.Call(ctx, archiving.LookTimeout, f)
	return err
}

// ending returns the run's final ending, or else the ending of the rank's own cluster, or else nil.
// own is "" if the rank has no cluster.
func (s *store) ending(ctx context.Context, own string) (*rankwork.Ending, error) {
	e, err := s.readEnding(ctx, rankwork.Finished)
	if err != nil {
		return nil, err
	}
	if e != nil && own != "" && e.Cluster == own {
		return e, nil
	}
	if e != nil && s.countsEnding(e) {
		if err := s.matchEnding(ctx, e); err != nil {
			return nil, err
		}
		if !s.endsEarlier(e.Hash) {
			return e, nil
		}
	}
	return s.readEnding(ctx, own) // It has no results to protect, and a corrected scenario may follow.
}

// endingOfRival is like ending, but for another cluster. That cluster may run another program, so
// its ending is returned only if countsEnding accepts it.
func (s *store) endingOfRival(ctx context.Context, cluster string) (*rankwork.Ending, error) {
	if e, err := s.ending(ctx, ""); e != nil || err != nil {
		return e, err
	}
	e, err := s.readEnding(ctx, cluster)
	if e == nil || !s.countsEnding(e) {
		return nil, err
	}
	return e, nil
}

// readEnding returns the ending of the given name, or nil if there is none.
func (s *store) readEnding(ctx context.Context, name string) (*rankwork.Ending, error) {
	if name == "" {
		return nil, nil
	}
	var data bytes.Buffer
	err := callWithShortTimeout(ctx, func(ctx context.Context) error {
		all, err := s.List(ctx, rankwork.EndingsDir)
		if _, ok := all[name]; ok {
			return s.Get(ctx, rankwork.EndingsDir+"/"+name, &data)
		}
		return err
	})
	if err != nil || data.Len() == 0 {
		return nil, err
	}
	e := new(rankwork.Ending)
	if err := stored.Unseal(rankwork.EndingHeader, data.Bytes(), e); err != nil {
		return nil, usage.Errorf("a file in %s/%s is damaged: %v; remove it to repeat the end of the run", s, rankwork.EndingsDir, err)
	}
	return e, nil
}

// reopen removes a final ending that does not count for this rank, so that the archive no longer
// passes for finished. The result files stay until new ones replace them.
func (s *store) reopen(ctx context.Context) error {
	stale, err := s.readEnding(ctx, rankwork.Finished)
	if stale == nil || (s.countsEnding(stale) && !s.endsEarlier(stale.Hash)) {
		return err
	}
	return callWithShortTimeout(ctx, func(ctx context.Context) error { return s.Delete(ctx, rankwork.EndingsDir+"/"+rankwork.Finished) })
}

func (s *store) end(ctx context.Context, cluster string, e *rankwork.Ending) error {
	e.Hash = s.given.Hash
	e.Sample = s.sample
	e.Cluster = cluster
	if e.Final {
		cluster = rankwork.Finished
		e.Run = &s.settings
		if err := s.putScenario(ctx); err != nil {
			return err
		}
	}
	data, err := stored.Seal(rankwork.EndingHeader, e)
	if err != nil {
		return err
	}
	return callWithShortTimeout(ctx, func(ctx context.Context) error {
		return s.Put(ctx, rankwork.EndingsDir+"/"+cluster, bytes.NewReader(data), int64(len(data)))
	})
}

// runs returns the archived runs by name, except those that are set aside. It fails unless all have
// this scenario and recording level.
func (s *store) runs(ctx context.Context) (map[string]*archive.Archive, error) {
	names, err := s.Dirs(ctx, "")
	if err != nil {
		return nil, err
	}
	runs := map[string]*archive.Archive{}
	for _, name := range names {
		a, err := s.Sub(name)
		if err != nil || s.aside[name] {
			continue
		}
		run, err := a.Run(ctx)
		if errors.Is(err, archive.ErrNone) { // the directory holds something else, or was pruned
			continue
		}
		if err != nil {
			return nil, err
		}
		settings, err := saved.ArchivedSettings(a, run)
		if err != nil {
			return nil, usage.Wrap(err)
		}
		if settings.Model == s.model.Name {
			counts, err := s.hasWorkThatCounts(ctx, name)
			if err != nil {
				return nil, err
			}
			if !counts {
				continue
			}
		}
		if err := s.match(ctx, &settings, a.Bundle); err != nil {
			return nil, err
		}
		if settings.Record != s.settings.Record {
			return nil, s.otherRun("another --record")
		}
		runs[name] = a
	}
	return runs, nil
}

// newest returns RUN@NUMBER and the manifest of the checkpoint with the latest simulated time
// before the scenario's end, or "" and nil. It skips damaged checkpoints, and any that a job in
// jobs found unreadable. Unless end is nil, the checkpoint is one that has led to that ending.
func (s *store) newest(ctx context.Context, jobs []*control.Job, end *rankwork.Ending) (from string, best *checkpoint.Manifest, err error) {
	runs, err := s.runs(ctx)
	if err != nil {
		return "", nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(runs)) {
		list, err := runs[name].Checkpoints(ctx)
		if errors.As(err, new(*archive.DamageError)) {
			s.log.Warn("skipping a damaged checkpoint", "error", err)
		} else if err != nil {
			return "", nil, err
		}
		for _, c := range list {
			m := c.Manifest
			if !s.countsCheckpoint(name, m) || (end != nil && !s.hasLedTo(m, end)) {
				continue
			}
			unreadable := slices.ContainsFunc(jobs, func(j *control.Job) bool {
				return j.Unreadable && j.From != nil && j.From.Run == name && j.From.Checkpoint.Number == m.Number
			})
			if !unreadable && m.At < cmp.Or(saved.PlannedEnd(m), s.until) && (best == nil || s.isFurther(m, best)) {
				best, from = m, fmt.Sprintf("%s@%d", name, m.Number)
			}
		}
	}
	return from, best, nil
}

// hasLedTo reports whether a checkpoint may belong to the run that wrote the final ending e. It
// must not be from a run with an earlier end, and with a user's model, one of the ending's builds
// must have written it.
func (s *store) hasLedTo(m *checkpoint.Manifest, e *rankwork.Ending) bool {
	isAuthor := func(b spotcheck.Build) bool { return b.Hash == saved.PointOf(m).Sample.Build }
	if s.hasUsersModel() && e.Sample != nil && !slices.ContainsFunc(e.Sample.Builds(), isAuthor) {
		return false
	}
	return !s.endsEarlier(m.Scenario)
}

// prune removes the runs that earlier clusters named state.Cluster have archived, if the run from,
// which the new job resumes, supersedes them. Errors are only logged.
func (s *store) prune(ctx context.Context, state *control.State, from string) {
	earlier := regexp.MustCompile(`^` + regexp.QuoteMeta(state.Cluster) + `-([a-z2-7]{8})-job-\d+$`)
	runs, err := s.runs(ctx)
	for name, a := range runs {
		if m := earlier.FindStringSubmatch(name); m == nil || m[1] == state.ID || name == from {
			continue
		}
		isSuperseded, failure := s.supersedes(ctx, from, name)
		if isSuperseded {
			failure = a.Clear(ctx)
		}
		err = errors.Join(err, failure)
	}
	if err != nil {
		s.log.Warn("cannot remove superseded checkpoints", "error", err)
	}
}

// noteStop stores a note in the archive for later clusters.
func (s *store) noteStop(note string) { s.attempt.Note(note) }

// noteWork records whether the rank has work in job, which may be nil. A rank without work is not
// to blame if the run does not advance.
func (s *store) noteWork(job *control.Job) {
	s.attempt.SetWaiting(job == nil || job.Phase == control.Paused || !slices.Contains(job.Members, s.name))
}

// stops returns the most recent stop notes, or none if they cannot be read.
func (s *store) stops(ctx context.Context) (notes []string) {
	ctx, cancel := context.WithTimeout(ctx, archiving.LookTimeout)
	defer cancel()
	h, err := attempts.ReadFrom(ctx, s.Archive)
	if err != nil {
		s.log.Warn("cannot read why ranks have stopped", "error", err)
		return nil
	}
	notes = slices.DeleteFunc(h.Notes, func(note string) bool { return note == "" || len(note) > control.MaxStop })
	return notes[max(len(notes)-control.KeptStops, 0):]
}
