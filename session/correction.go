package session

import (
	"context"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// This file computes a stored run again if a correction of simnode can affect it.

// askRepeat sets w.uncorrected if the run in the directory is to be computed again, and then gives
// the directory the settings of the repeat, in memory only.
func (w *workspace) askRepeat(ctx context.Context, how saved.Resume) error {
	d := w.dir
	was, hasWork := d.StoredWork()
	bundle, err := d.Bundle()
	if err != nil {
		return err
	}
	mayBeAffected := func(m sim.Model) bool {
		return m.Name == d.Settings.Model && compat.MayAffect(was.Stored(m, scenario.BundledCorrections(bundle)), m)
	}
	if !slices.ContainsFunc(w.Models, mayBeAffected) {
		return nil
	}
	p, err := outlines(w.Models).Load(ctx, d)
	if err != nil || !p.IsAffected(was) {
		return err
	}
	if err := d.MergePending(ctx, how, w.Notify); err != nil {
		return err
	}
	work, err := d.ReadUncorrected(how.Out)
	if err != nil {
		return err
	}
	decision := p.Decide(was, work.Gate.HasRolled())
	if decision.Action != compat.Repeat {
		return nil // The spot check says that the results are mixed.
	}
	s := &d.Settings
	s.Rules = max(s.Rules, ruleset.Spared)
	s.Hash = p.HexHash()
	s.Declarations = p.Declarations
	if hasWork {
		s.Corrected = decision.Line(work.Folder)
		w.uncorrected = work
	}
	return nil
}

// announceStart says from where a resumed run goes on. Nothing may be refused afterwards.
func (w *workspace) announceStart() error {
	switch {
	case w.uncorrected != nil:
		w.Notify(fmt.Sprintf("%s: %s: %s", w.Program, w.Data, w.dir.Settings.Corrected))
	case w.continues != nil:
		return w.reopen()
	default:
		w.Notify(w.describeStart())
	}
	return nil
}

// checkCorrected refuses to replay a run that is to be computed again.
func checkCorrected(d *saved.Dir, p *plan.Plan, hasRolled bool) error {
	was, hasWork := d.StoredWork()
	decision := p.Decide(was, hasRolled)
	if !hasWork || decision.Action != compat.Repeat {
		return nil
	}
	return d.Errorf("it cannot be replayed, because %s: compute it again with resume %s, which keeps its "+
		"earlier results", decision.Cause(), usage.Quote(d.Path))
}
