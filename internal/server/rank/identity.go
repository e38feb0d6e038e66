package rank

import (
	"bytes"
	"cmp"
	"context"
	"errors"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/rankwork"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/internal/server/internal/archiving"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/usage"
)

// match returns an error unless a stored run is the rank's own, or can be continued to the rank's
// later end. read returns that run's bundle.
func (s *store) match(
	ctx context.Context, run *saved.Settings, read func(context.Context) ([]byte, error),
) error {
	if _, known := s.matched.Load(run.Hash); known || run.Hash == s.given.Hash {
		return nil
	}
	bundle, err := read(ctx)
	if err != nil {
		return err
	}
	note, err := scenario.Match(run.Identity(bundle), s.given, scenario.SameResults)
	if err != nil && plan.DiffersInEndAlone(run.Identity(bundle), s.given, s.until) {
		return s.matchLaterEnd(run, bundle)
	}
	if err != nil {
		return s.otherRun("a different scenario (" + err.Error() + ")")
	}
	s.matched.Store(run.Hash, false)
	if note != "" {
		s.log.Warn(note)
	}
	return nil
}

var errOtherEnd = errors.New("cannot be continued")

// matchLaterEnd is match for a run that differs in its end alone.
func (s *store) matchLaterEnd(run *saved.Settings, bundle []byte) error {
	unpacker, spec := plan.Unpacker{Tables: s.given.Options.Tables}, run.Spec()
	was, err := unpacker.UnpackOutline(run.Name, bundle, s.given.Options.Models, spec)
	if err != nil {
		return usage.Errorf("%s contains a run that %w by this program: %w", s, errOtherEnd, err)
	}
	spec.End = plan.EndText(s.until)
	later, err := unpacker.UnpackOutline(run.Name, bundle, s.given.Options.Models, spec)
	if err == nil {
		err = cmp.Or(checkStoredHash(was, run, bundle), plan.CheckLaterEnd(was, later))
	}
	if err != nil {
		return usage.Errorf("%s contains a run that ends at %v, and %w to %v: %v: keep that end, or use %w",
			s, was.Program.End, errOtherEnd, s.until, err, otherArchive())
	}
	s.matched.Store(run.Hash, true)
	return nil
}

// checkStoredHash is CheckStored, unless a correction may have changed the setup since an earlier
// release began the run.
func checkStoredHash(p *plan.Plan, run *saved.Settings, bundle []byte) error {
	if run.Rules < ruleset.Spared && p.IsAffected(&spotcheck.Sample{Rules: run.Rules}) {
		return nil
	}
	return p.CheckStored(run.Identity(bundle))
}

// endsEarlier reports whether match has found that the run with a hash ends before the rank's.
func (s *store) endsEarlier(hash string) bool {
	earlier, _ := s.matched.Load(hash)
	return earlier == true
}

// matchEnding returns an error unless an ending is that of the rank's run, perhaps with an earlier
// end.
func (s *store) matchEnding(ctx context.Context, e *rankwork.Ending) error {
	if _, known := s.matched.Load(e.Hash); known || e.Hash == s.given.Hash {
		return nil
	}
	runs, err := s.runs(ctx)
	if err != nil {
		return err
	}
	if e.Run == nil {
		noBundle := func(context.Context) ([]byte, error) { return nil, nil }
		err = s.match(ctx, &saved.Settings{Hash: e.Hash}, noBundle)
	} else {
		err = s.match(ctx, e.Run, func(ctx context.Context) ([]byte, error) { return s.scenarioOf(ctx, e) })
	}
	if len(runs) > 0 && usage.Is(err) && !errors.Is(err, errOtherEnd) {
		return nil // Archived runs have the defaults that the results were computed with.
	}
	return err
}

// putScenario stores the bundle that the final ending names.
func (s *store) putScenario(ctx context.Context) error {
	bundle := bytes.NewReader(s.given.Bundle)
	_, err := archiving.Call(ctx, archiving.CopyTimeout, func(ctx context.Context) error {
		return s.Put(ctx, scenariosDir+"/"+s.settings.Bundle, bundle, bundle.Size())
	})
	return err
}

// scenarioOf reads the bundle that an ending names.
func (s *store) scenarioOf(ctx context.Context, e *rankwork.Ending) ([]byte, error) {
	var bundle bytes.Buffer
	err := s.Get(ctx, scenariosDir+"/"+e.Run.Bundle, &bundle)
	return bundle.Bytes(), err
}

// storedRun returns the run of the checkpoint from (RUN@NUMBER), or else that of the ending. Either
// may be missing, and so may the Bundle of the result.
func (s *store) storedRun(ctx context.Context, from string, end *rankwork.Ending) (none scenario.Identity, _ error) {
	if from == "" && end != nil && end.Run != nil && end.Run.Bundle != s.settings.Bundle {
		bundle, err := s.scenarioOf(ctx, end)
		return end.Run.Identity(bundle), err
	}
	if from == "" {
		return none, nil
	}
	name, _, _ := api.ParseFrom(from) // store.newest has written it
	a, settings, err := archiving.OpenRun(ctx, s.Archive, name)
	if err != nil {
		return none, err
	}
	bundle, err := a.Bundle(ctx)
	return settings.Identity(bundle), err
}

// storedPlan returns the plan of the stored run, which may have other defaults and corrections than
// the rank's own. rules is the version of the checkpoint from. It returns own if nothing is stored,
// and after an error.
func (r *rank) storedPlan(
	ctx context.Context, own *plan.Plan, from string, rules ruleset.Version, end *rankwork.Ending,
) (*plan.Plan, error) {
	run, err := r.store.storedRun(ctx, from, end)
	if run.Bundle == nil {
		run = own.Identity(r.config.Models)
	}
	if end != nil && end.Sample != nil {
		rules = end.Sample.RuleVersion()
	}
	isLatest := rules.OrLatest() == ruleset.Latest
	if err != nil || (isLatest && bytes.Equal(run.Bundle, own.Bundle)) {
		return own, err
	}
	spec := own.Spec
	spec.Rules = rules
	spec.Seed = run.Options.Seed
	spec.End = run.Options.End
	spec.Set = run.Options.Set
	unpacker := plan.Unpacker{Tables: r.node.Tables}
	p, err := unpacker.UnpackOutline(own.Name, run.Bundle, r.config.Models, spec)
	if err != nil {
		return own, usage.Errorf("%s contains a run that this program cannot continue: %w", r.store, err)
	}
	return p, nil
}

// spotCheck returns an error if this program computes differently from the one that wrote the
// archive's ending or newest checkpoint. end is nil unless the run has finished, and is returned
// with this program's results. If end is nil, spotCheck keeps a sample for the ending to come.
func (r *rank) spotCheck(ctx context.Context, p *plan.Plan, end *rankwork.Ending) (*rankwork.Ending, error) {
	from, newest, err := r.store.newest(ctx, nil, end)
	was := saved.PointOf(newest).Sample
	rules := was.RuleVersion()
	if r.store.isUncorrected(newest) || (newest == nil && r.store.corrected != "") {
		was = nil // The job starts from its scenario.
		rules = ruleset.Spared
		r.run.Spec.Rules = rules
	}
	if err == nil && from == "" && end == nil && r.store.corrected == "" && p.Refusal != nil {
		return nil, p.Refusal
	}
	asked := p.Program.Interval
	if err == nil {
		p, err = r.storedPlan(ctx, p, from, rules, end)
	}
	if err == nil && asked > 0 && asked != p.Program.Interval {
		err = usage.Errorf("%s contains a run that keeps the intervals of its timeline, so record.interval "+
			"cannot become %v: leave that setting as it was, or use %w", r.store, asked, otherArchive())
	}
	switch {
	case usage.Is(err):
		return nil, err
	case end == nil && err != nil: // a finished run does not need its checkpoints
		return nil, &Error{err}
	case errors.Is(err, archive.ErrUnavailable) && end.Sample != nil && !end.Sample.HasOwnResults():
		return nil, &Error{err}
	case end == nil:
		note, err := p.SpotCheckOn(ctx, r.config.JobNodes, was, false)
		r.store.sample = p.Sample()
		return nil, r.reportCheck(p, note, err)
	case end.Sample == nil || end.Sample.HasOwnResults():
		return end, r.reportCheck(p, "", nil)
	case err != nil || newest == nil || !newest.Closing:
		from = ""
	}
	return r.withOwnResults(ctx, p, end, from)
}
