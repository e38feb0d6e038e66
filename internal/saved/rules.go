package saved

import (
	"context"
	"slices"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/saved/spotcheck"
)

// RulesOf returns the rule version of a checkpoint's run, or 0 if m is nil.
func RulesOf(m *checkpoint.Manifest) ruleset.Version { return PointOf(m).Sample.RuleVersion() }

// FindRules sets Settings.Rules for a run of a release that did not store it, from the run's end or
// its newest checkpoint. If neither can be read, the version stays 0.
func (d *Dir) FindRules() {
	s := &d.Settings
	if s.Rules == 0 {
		s.Rules = d.FinalSample().RuleVersion()
	}
	if s.Rules != 0 {
		return
	}
	if d.store == nil {
		if d.OpenStore(true) != nil {
			return // Whoever needs the checkpoints reports the error.
		}
		defer d.closeStore()
	}
	newest, _ := d.pick(Latest) // Latest is never refused.
	s.Rules = RulesOf(newest)
}

// archivedSample returns the sample of a checkpoint in an archive, or nil. For Latest it takes the
// newest intact manifest.
func archivedSample(ctx context.Context, a *archive.Archive, wanted uint64) (*spotcheck.Sample, error) {
	numbers, err := a.Numbers(ctx)
	if err != nil {
		return nil, err
	}
	for _, number := range slices.Backward(numbers) {
		if wanted != Latest && number != wanted {
			continue
		}
		c, err := a.Checkpoint(ctx, number)
		if err == nil {
			return PointOf(c.Manifest).Sample, nil
		}
		if !isLost(err) { // fetchCheckpoint reports a lost one.
			return nil, err
		}
	}
	return nil, nil
}
